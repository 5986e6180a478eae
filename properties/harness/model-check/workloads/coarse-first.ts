/** Searches a workload's coarse scope, and the exact one only for what that leaves open. */
import type { RuleProperty, RuleScope } from "#model/composition/scope.ts"
import type { Sliced } from "#harness/processes/slices.ts"
import {
  modelOf,
  type RuleResult,
  type RuleSearchOptions,
  type RuleVerdict,
  searchRules
} from "#harness/model-check/explore/composition.ts"
import { Checker } from "#harness/model-check/explore/composition/checker.ts"
import { violationOnWalks } from "#harness/model-check/explore/composition/walks.ts"
import { coarseScopeOf, spreadWarningId } from "#harness/model-check/workloads/coarse.ts"
import type { WorkloadScope } from "#harness/model-check/workloads/scopes.ts"

export interface WorkloadVerdict extends RuleVerdict {
  /** True for a warning whose own search was incomplete. */
  readonly isUndecided?: boolean
}

export interface WorkloadResult extends RuleResult {
  readonly verdicts: ReadonlyArray<WorkloadVerdict>
  /** True if the states are those of the coarse scope. */
  readonly isCoarse?: boolean
}

/** A warning changes no verdict, so its search may not take as long as the others. */
const warningStates_max = 30_000

function* decideWarning(scope: RuleScope, property: RuleProperty, options: RuleSearchOptions): Sliced<WorkloadVerdict> {
  const model = modelOf({ ...scope, properties: [property] }, options.disabled)
  const violation = yield* violationOnWalks(model, property)
  if (violation !== undefined) return { property, premises: 1, violation }
  const states_max = Math.min(warningStates_max, options.states_max ?? Infinity)
  const { end, verdicts } = yield* new Checker(model, "mover").run({ ...options, states_max })
  return { ...verdicts[0]!, isUndecided: end !== "complete" }
}

export function* searchCoarseFirst(exact: WorkloadScope, options: RuleSearchOptions = {}): Sliced<WorkloadResult> {
  const { scope } = exact
  const coarseScope = coarseScopeOf(exact)
  if (coarseScope === undefined) return yield* searchRules(scope, options)
  const coarse = yield* new Checker(modelOf(coarseScope, options.disabled), "cluster").run(options)
  const held = coarse.verdicts.filter(({ violation }) => violation === undefined)
  const heldVerdictOf = (property: RuleProperty): RuleVerdict | undefined =>
    held.find((verdict) => verdict.property === property)
  const isOpen = (property: RuleProperty): boolean => property.id !== spreadWarningId && !heldVerdictOf(property)
  if (coarse.end !== "complete" || scope.properties.some(isOpen)) return yield* searchRules(scope, options)
  const verdicts: Array<WorkloadVerdict> = []
  for (const property of scope.properties) {
    verdicts.push(heldVerdictOf(property) ?? (yield* decideWarning(scope, property, options)))
  }
  return { ...coarse, verdicts, isCoarse: true }
}
