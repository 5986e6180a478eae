/** Finds out whether a user's property is about objects that the components of a simulated run do not write. */
import { unwrittenReasonIn } from "#properties/framework/expectations/event-reasons.ts"
import type { Property } from "#properties/framework/property.ts"
import { withoutComments } from "#properties/framework/property/callback-source.ts"
import { callbacksOf } from "#properties/framework/property/observation.ts"
import { needsOf } from "#properties/framework/required-events.ts"
import { type RunInput, type Topology, unwrittenIn } from "#harness/generate/run-input.ts"

export const codeOf = (property: Property): string => {
  const { check, while: premise } = callbacksOf(property) ?? { check: property.make }
  return property.expectation?.source ?? withoutComments([premise, check].join("\n"))
}

/** A user's controller, or a program in the place of a component, may write any Event. */
export const hasOtherWriters = ({ customControllers, replaced }: Topology): boolean =>
  customControllers !== undefined || replaced !== undefined

/** A session without nodes stands for a control plane without those components, as envtest's does. */
export const omittedIn = ({ external, topology }: RunInput): ReturnType<typeof unwrittenIn> =>
  external !== undefined && topology.workers.length === 0 ? [] : unwrittenIn(topology)

/** Returns why no run of this cluster can decide the property. */
export const whyUnwritten = (property: Property, input: RunInput): string | undefined => {
  const read: ReadonlyArray<string> = [...needsOf(property), ...(property.optional ?? [])]
  const resource = omittedIn(input).find((one) => read.includes(one))
  if (resource !== undefined) return `the components of its runs did not write the ${resource} that Kubernetes does`
  const hasProgram = input.external !== undefined || hasOtherWriters(input.topology)
  const readsEvents = read.includes("events") || property.expectation?.kind === "Event"
  return readsEvents && !hasProgram ? unwrittenReasonIn(codeOf(property)) : undefined
}
