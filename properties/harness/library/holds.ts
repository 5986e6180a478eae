/** Predicates for fast-check that run the cluster on an input. */
import * as fc from "fast-check"
import { identified, type Property } from "#properties/framework/property.ts"
import * as option from "#harness/library/options.ts"
import { Inconclusive, Violated } from "#harness/library/verdict-errors.ts"
import { mistakeName } from "#harness/checks/callbacks/guard.ts"
import { runCandidate } from "#harness/search/campaign/arbitrary.ts"
import { isBuiltIn, isUsers } from "#harness/checks/built-in.ts"
import { type CaseCounts, checkedOf, unexercisedReason } from "#harness/checks/cases.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { findingOf } from "#harness/report/report.ts"
import type { Broken, Options } from "#harness/run.ts"
import { aimNewestInputsAt, followPredicate } from "#harness/search/guided/arbitrary.ts"
import { withReadResources } from "#harness/manifests/application/read-resources.ts"

const inconclusive = (messages: ReadonlyArray<string>): Inconclusive =>
  new Inconclusive(
    messages.join("\n"),
    messages.map((message) => ({ message }))
  )

/**
 * `holds`, with a function that returns further lines for the report of a violation. The predicate returns the cases,
 * except for a candidate of the shrinker.
 */
export const holdsWith =
  (all: Options, explain?: (input: RunInput, broken: Broken) => string) =>
  (input: RunInput): CaseCounts | undefined => {
    const adapt = (given: RunInput): RunInput => withReadResources(given, (all.properties ?? []).filter(isUsers))
    const { broken, cases, undecided } = runCandidate(input, all, adapt)
    if (broken === undefined) {
      if (undecided.length === 0) return cases
      throw inconclusive(undecided)
    }
    if (broken.exception?.name === mistakeName) throw new TypeError(broken.exception.message)
    const numbers = broken.invariants.length === 0 ? "" : ` (invariant ${broken.invariants.join(", ")})`
    const more = explain === undefined ? "" : `\n${explain(adapt(input), broken)}`
    const message = `violated ${broken.id}: ${broken.says}${numbers}\n${broken.message}${more}`
    throw new Violated(message, [findingOf(broken)])
  }

type HoldsOptions = Omit<Options, "controllers" | "isGenerated" | "properties" | "safetyEvents_max">
const holdsOptions: option.OptionTypes<HoldsOptions> = {
  record: option.callback,
  patient: option.boolean,
  parts: option.record,
  allowingWebhooks: option.texts,
  collect: option.boolean,
  director: option.record,
  findsTargets: option.boolean,
  freeze: option.boolean,
  hides: option.text,
  judge: option.callback,
  listen: option.callback,
  profiles: option.texts,
  waitsFor: option.propertyList
}

/**
 * A predicate for fast-check: runs the cluster, and throws Violated or Inconclusive unless the properties hold.
 *
 * It throws Inconclusive if a run leaves one of your properties undecided, or gives none of them a case, or if one has
 * had no case so far. fast-check skips such an input, and fails if it skips too many.
 *
 * Three options are stable. `record` is a function that gets every event. `patient` runs each phase to its time limit.
 * `parts` replaces parts of components, whose types are internal.
 */
export const holds = (properties: ReadonlyArray<Property>, options: HoldsOptions = {}): ((input: RunInput) => void) => {
  option.validateValue("holds()", "the first argument", properties, option.propertyList)
  option.validateOptions("holds()", options, holdsOptions)
  const checked = properties.map(identified)
  if (checked.length > 0 && checked.every(({ kind }) => kind === "sometimes")) {
    throw new TypeError("holds(): one run cannot decide a sometimes property; give it to check()")
  }
  // The deadlines of the built-in properties, and a planted bug, need the phases of an ordinary run.
  const isUsersOnly = !checked.some(isBuiltIn) && Object.keys(options).length === 0
  const aim = isUsersOnly ? checked : []
  aimNewestInputsAt(aim)
  const ofUser = checked.filter(isUsers)
  const check = holdsWith({ ...options, properties: checked, isGenerated: ofUser.length === 0 })
  const required = ofUser.filter(({ isOptional, kind }) => isOptional !== true && kind !== "sometimes")
  const exercised = new Set<string>()
  return (input) => {
    followPredicate(input, aim)
    const cases = check(input)
    if (cases === undefined) return
    const idle = required.filter(({ id }) => cases[id] === undefined || checkedOf(cases[id]) === 0)
    for (const property of required) if (!idle.includes(property)) exercised.add(property.id)
    const unshown = idle.length === required.length ? idle : idle.filter(({ id }) => !exercised.has(id))
    if (unshown.length === 0) return
    const reasons = unshown.map(({ id }) => `${id} was never exercised: ${unexercisedReason(cases[id])}`)
    // fast-check skips an input whose error has the fields of this one, and fails if it skips too many.
    const { footprint, interruptExecution } = new fc.PreconditionFailure() as unknown as Record<string, unknown>
    throw Object.assign(inconclusive(reasons), { footprint, interruptExecution })
  }
}
