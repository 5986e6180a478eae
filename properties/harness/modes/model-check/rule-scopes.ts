/** Searches a scope of the components' rules, and gives its result the form that the scopes of charts have. */
import { settles } from "#model/composition/properties.ts"
import type { RuleProperty, RuleScope } from "#model/composition/scope.ts"
import type { Sliced } from "#harness/processes/slices.ts"
import { isSometimes } from "#harness/model-check/declared/properties.ts"
import type { Counterexample, Report, Verdict } from "#harness/model-check/explore.ts"
import {
  type RuleSearchOptions,
  type RuleVerdict,
  type RuleViolation,
  searchRules
} from "#harness/model-check/explore/composition.ts"
import { pathStepText } from "#harness/model-check/explore/composition/turns.ts"
import { WholeCluster } from "#harness/model-check/explore/whole-cluster.ts"
import { type ClusterNotes, notesOf } from "#harness/modes/model-check/abstractions.ts"
import { type Activity, activityOf } from "#harness/modes/model-check/step-counts.ts"

/** One list may be missing, so that the validation can name it. */
export const isRuleScope = (value: unknown): value is RuleScope => {
  const { movers, name, objects, properties, sequences } = Object(value) as Partial<RuleScope>
  return typeof name === "string" && [movers, objects, properties, sequences].filter(Array.isArray).length >= 3
}

export const claimKindOf = (property: RuleProperty): Verdict["kind"] => {
  if (isSometimes(property)) return "sometimes"
  return property.kind === "eventually" ? "leadsTo" : "always"
}

const counterexampleOf = (property: RuleProperty, { loop, path, problem }: RuleViolation): Counterexample => {
  const moves = path.map((step) => ({ action: pathStepText(step), changed: {} }))
  const prefix = moves.slice(0, moves.length - loop)
  return {
    initial: {},
    prefix,
    problem,
    ...(claimKindOf(property) === "leadsTo" && { loop: moves.slice(prefix.length) })
  }
}

/** The bounds that a scope's sentence does not give. */
export const boundsText = ({ change, crashes = 0, lag = {}, objects, without }: RuleScope): string => {
  const lags = Object.entries(lag).map(([process, commits]) => `${process} ${commits}`)
  return [
    `nodes: ${objects.filter(({ kind }) => kind === "Node").length}`,
    lags.length === 0 ? "fresh views" : `lag: ${lags.join(", ")}`,
    ...(crashes > 0 ? [`crashes: ${crashes}`] : []),
    ...(change === undefined ? [] : [`with the change ${change.id}`]),
    ...(without === undefined ? [] : [`without ${without}`])
  ].join("; ")
}

export interface RuleReport extends Report {
  /** The ids of the properties that are undecided because some fair run has writes without end. */
  readonly endless?: ReadonlyArray<string>
  readonly activity?: Activity
  /** For a user's design. */
  readonly cluster?: ClusterNotes | undefined
  /** The verdicts with a path. */
  readonly found?: ReadonlyArray<RuleVerdict> | undefined
}

const presumesEnd = (property: RuleProperty): boolean => "presumesEnd" in property
/** It is searched beside the properties that presume it, and is no claim of the scope. */
const writesEnd: RuleProperty = { ...settles, id: "plimsoll.writes-end", isWarning: true }

/** A user's design is searched beside the whole cluster. A built-in scope has just its own movers. */
export function* searchRuleScope(given: RuleScope, options: RuleSearchOptions, isDesign = false): Sliced<RuleReport> {
  const properties = [...given.properties, ...(given.properties.some(presumesEnd) ? [writesEnd] : [])]
  const cluster = isDesign ? new WholeCluster({ ...given, properties }) : undefined
  // A change may read the name of a pod.
  const { result, scope } =
    cluster === undefined
      ? { scope: given, result: yield* searchRules(given, options) }
      : yield* cluster.search(given.change === undefined ? options : { ...options, disabled: ["anonymity"] })
  const { end, states, steps, transitions } = result
  const isEndless = result.verdicts.some(({ property, violation }) => property === writesEnd && violation !== undefined)
  const endless = result.verdicts.filter((one) => isEndless && presumesEnd(one.property) && !one.violation)
  const verdicts = result.verdicts
    .filter(({ property }) => property !== writesEnd)
    .map((one) => (endless.includes(one) ? { ...one, violation: undefined, premises: 0 } : one))
  const complete = end === "complete"
  const described = verdicts.map(({ premises, property, violation }): Verdict => {
    const { id, says } = property
    const known = { id, says, sentence: says, kind: claimKindOf(property) }
    if (violation !== undefined)
      return { ...known, verdict: "broken", counterexample: counterexampleOf(property, violation) }
    return complete || (isSometimes(property) && premises > 0)
      ? { ...known, verdict: premises > 0 ? "holds" : "unknown", premises }
      : { ...known, verdict: "unknown" }
  })
  const report = {
    scope: scope.name,
    states,
    transitions,
    cut: 0,
    tables: {},
    verdicts: described,
    complete,
    activity: activityOf(scope, steps),
    cluster: cluster && notesOf(cluster, scope, steps.movers),
    found: verdicts.filter(({ violation }) => violation !== undefined)
  }
  return {
    ...report,
    ...(endless.length > 0 && { endless: endless.map(({ property }) => property.id) })
  }
}
