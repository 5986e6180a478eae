/**
 * What each component is for and how it works, for a reader who has yet to see its rules. A guide binds no
 * implementation: the numbered steps, the rules and the properties do.
 */
import { specifiedControllers } from "#model/controllers/registry.ts"
import { stepsOf } from "#model/steps/citations.ts"
import { cloudGuides } from "#harness/spec/guides/cloud.ts"
import { foundationGuides } from "#harness/spec/guides/foundations.ts"
import { nodeGuides } from "#harness/spec/guides/node.ts"
import { schedulerGuide } from "#harness/spec/guides/scheduler.ts"
import type { Guide, GuideSpec } from "#harness/spec/shape.ts"
import { unwrapped } from "#harness/spec/text.ts"

const guides: Readonly<Record<string, Guide>> = {
  ...foundationGuides,
  scheduler: schedulerGuide,
  ...Object.fromEntries(Object.entries(specifiedControllers).map(([name, { purpose }]) => [name, { purpose }])),
  ...cloudGuides,
  ...nodeGuides
}

export const guideOf = (component: string): GuideSpec => {
  const guide = guides[component]
  if (guide === undefined) throw new TypeError(`the component ${component} needs a guide in spec/guides/`)
  const topics = (guide.topics ?? []).map((topic) => ({ ...topic, text: unwrapped(topic.text) }))
  const steps = guide.steps ?? stepsOf(component).map(({ text }) => text)
  return { purpose: unwrapped(guide.purpose), steps: steps.map(unwrapped), topics }
}
