/** Names the objects of one run so that a scenario finds their counterparts in another. */
import type { Line } from "#model/events.ts"
import type { Step } from "#model/events/steps.ts"
import { isRecord } from "#model/objects/record.ts"
import { isChange } from "#properties/framework/history.ts"

/** A generated name differs in the scenario's run, so the step takes the first object with its prefix. */
export const withPrefix = (step: Step, lines: ReadonlyArray<Line>): Step => {
  if (!("target" in step)) return step
  const { name, resource } = step.target
  const isGenerated = lines.some(({ event }) => {
    const metadata = isChange(event) && event.resource === resource ? Object(event.object).metadata : undefined
    return isRecord(metadata) && metadata["name"] === name && "ownerReferences" in metadata && /-\w{5,}$/.test(name)
  })
  return isGenerated
    ? { ...step, target: { ...step.target, name: `${name.replace(/(-\w{8,10})?-\w{5,}$/, "")}*` } }
    : step
}
