/** Finds out whether a user's property is about objects that the components of a simulated run do not write. */
import { unwrittenReasonIn } from "#properties/framework/expectations/event-reasons.ts"
import type { Property } from "#properties/framework/property.ts"
import { withoutComments } from "#properties/framework/property/callback-source.ts"
import { callbacksOf } from "#properties/framework/property/observation.ts"
import { needsOf } from "#properties/framework/required-events.ts"
import { type RunInput, type Topology, unwrittenIn } from "#harness/generate/run-input.ts"
import { isUniversal, missingFrom } from "#properties/framework/expectations/partial-kinds.ts"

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

const hasProgram = ({ external, topology }: RunInput): boolean => external !== undefined || hasOtherWriters(topology)

/** Returns why no run of this cluster can decide the property. */
export const whyUnwritten = (property: Property, input: RunInput): string | undefined => {
  const read: ReadonlyArray<string> = [...needsOf(property), ...(property.optional ?? [])]
  const resource = omittedIn(input).find((one) => read.includes(one))
  if (resource !== undefined) return `the components of its runs did not write the ${resource} that Kubernetes does`
  const readsEvents = read.includes("events") || property.expectation?.select.kind === "Event"
  return readsEvents && !hasProgram(input) ? unwrittenReasonIn(codeOf(property)) : undefined
}

interface Doubt {
  readonly why: string
  /** True if an object that the run has can still violate the property. */
  readonly isRefutable: boolean
}

/** Present if the property is about objects of which a simulated cluster has only some. */
export const doubtAbout = (property: Property, input: RunInput): Doubt | undefined => {
  const { expectation, kind } = property
  const select = expectation?.select ?? (needsOf(property).includes("events") ? { kind: "Event" } : undefined)
  if (select === undefined || kind === "sometimes" || hasProgram(input)) return undefined
  const code = codeOf(property)
  const why = missingFrom(select, code)
  const isAboutEach = expectation === undefined ? !/\.events\b/.test(code) : isUniversal(code)
  return why === undefined ? undefined : { why, isRefutable: kind === "always" && isAboutEach }
}
