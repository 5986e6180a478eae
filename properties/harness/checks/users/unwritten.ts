/** Finds out whether a user's property is about objects that the components of a simulated run do not write. */
import { unwrittenEventsFor, unwrittenReasonIn } from "#properties/framework/expectations/event-reasons.ts"
import type { Property } from "#properties/framework/property.ts"
import { withoutComments } from "#properties/framework/property/callback-source.ts"
import { callbacksOf } from "#properties/framework/property/observation.ts"
import type { Context } from "#properties/framework/property/declaration.ts"
import { needsOf } from "#properties/framework/required-events.ts"
import { type RunInput, type Topology, unwrittenIn } from "#harness/generate/run-input.ts"
import { isUniversal, lacksEvents, missingFrom } from "#properties/framework/expectations/partial-kinds.ts"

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

const unknownContext = new Proxy({} as Context, {
  get: (): never => {
    throw new Error("the context of an unwritten Event is unknown")
  }
})

/** True if the reason of each unwritten Event alone makes the premise false, or the check true. */
const ignoresUnwrittenEvents = (property: Property, code: string): boolean => {
  const { check, each, while: premise } = callbacksOf(property) ?? {}
  if (typeof each !== "string" || !/^events\b/.test(each)) return false
  const ignores = (event: object): boolean =>
    (premise !== undefined && !premise(event, unknownContext)) || check?.(event, unknownContext) === true
  try {
    return unwrittenEventsFor(code).every(ignores)
  } catch {
    return false
  }
}

/** A list of Events that is searched for one reason, as in `.events.all().some((e) => e.reason === "BackOff")`. */
const searchByReason = new RegExp(
  [
    /\.events\s*\.\w+\([^()]*\)\s*\.(?:some|find|findLast|filter)\(\s*\(?[^()]*\)?\s*=>/.source,
    // The other operands of the test can only narrow it.
    /[^|?()!]*\breason ===? ["'`]\w+["'`][^|?()]*\)/.source
  ].join(""),
  "g"
)

/** Present if the property is about objects of which a simulated cluster has only some. */
export const doubtAbout = (property: Property, input: RunInput): Doubt | undefined => {
  const { expectation, kind } = property
  if (kind === "sometimes" || hasProgram(input)) return undefined
  const code = codeOf(property)
  if (expectation !== undefined) {
    const why = missingFrom(expectation.select, code)
    return why === undefined ? undefined : { why, isRefutable: kind === "always" && isUniversal(code) }
  }
  if (![...needsOf(property), ...(property.optional ?? [])].includes("events")) return undefined
  const listsEvents = /\.events\b/.test(code)
  const isDecided = listsEvents
    ? !/\.events\b/.test(code.replace(searchByReason, "")) && !/^events\b/.test(String(callbacksOf(property)?.each))
    : ignoresUnwrittenEvents(property, code)
  return isDecided ? undefined : { why: lacksEvents, isRefutable: kind === "always" && !listsEvents }
}
