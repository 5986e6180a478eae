/** Says what a trial exercised. The trial decides the controller's properties, so no monitor counts their cases. */
import type { CaseCount, CaseCounts } from "#harness/checks/cases.ts"
import { sumOf } from "#harness/counts.ts"
import type { StepRecord } from "#harness/modes/controller/trials/reference.ts"
import { hasRbac } from "#harness/modes/controller/trials/trial-input.ts"
import type { Workload } from "#harness/modes/controller/trials/workload.ts"
import { type ControllerFault, isOrdinary } from "#harness/scenario/controller-faults.ts"
import type { OperatorProperty } from "#properties/operator.ts"

const isOutput = (call: string): boolean => !/^(GET|HEAD) /.test(call)

/** Of the API server's objects, and of those of other servers. */
export const writesIn = (records: ReadonlyArray<StepRecord>): number =>
  sumOf(records, ({ calls, writes }) => writes.length + [...(calls?.counts.keys() ?? [])].filter(isOutput).length)

/** The objects that had a finalizer after one step, and were gone after the next. */
const finalizedIn = (records: ReadonlyArray<StepRecord>): number =>
  sumOf([...records.entries()].slice(1), ([index, { state }]) => {
    const remaining = new Set(state.map(({ key }) => key))
    return records[index - 1]!.state.filter(
      ({ fields, key }) => fields.has("metadata.finalizers[]") && !remaining.has(key)
    ).length
  })

export interface Played {
  readonly workload: Workload
  readonly records: ReadonlyArray<StepRecord>
  readonly injected: ReadonlyArray<ControllerFault>
  /** The pauses in which a second replica took the Lease. */
  readonly takeovers: number
  /** The cases that the trial has counted itself, and the controller's requests. */
  readonly own: Partial<Record<OperatorProperty, number>> & { readonly requests: number }
}

export const operatorCases = ({ injected, own, records, takeovers, workload }: Played): CaseCounts => {
  const counted = (premises: number, whyUnexercised: string): CaseCount => ({ premises, exempted: {}, whyUnexercised })
  const steps = counted(records.length, "no step was completed")
  const ownCases = (id: OperatorProperty, whyUnexercised: string): Partial<Record<OperatorProperty, CaseCount>> => ({
    [id]: counted(own[id] ?? 0, whyUnexercised)
  })
  const writes = counted(writesIn(records), "the controller wrote nothing")
  const authorized = counted(hasRbac(workload) ? own.requests : 0, "the controller acted as an administrator")
  const compared = counted(injected.every(({ type }) => isOrdinary(type)) ? 0 : records.length, "no fault took place")
  const hasLease = records.some(({ holdsLease }) => holdsLease)
  return {
    "operator.converges": steps,
    "operator.keeps-running": steps,
    "operator.end-state-matches": compared,
    "operator.nothing-created-twice": compared,
    "operator.nothing-leaked": compared,
    "operator.no-extra-deletion": compared,
    "operator.deletes-observed-uid": counted(records.at(-1)?.deletions.size ?? 0, "the controller deleted nothing"),
    "operator.finalizer-removed": counted(finalizedIn(records), "no step deleted an object with a finalizer"),
    "operator.no-hot-loop": writes,
    "operator.requests-valid": writes,
    "operator.validates-spec": writes,
    "operator.no-panic": steps,
    "operator.requests-allowed": authorized,
    "operator.nothing-denied": authorized,
    "operator.permissions-used": authorized,
    ...ownCases("operator.history-independent", "no edit could be compared with a creation"),
    ...ownCases("operator.nothing-retained", "no edit could be compared with a creation"),
    ...ownCases("operator.corrected-spec-recovers", "the controller had a problem with no spec that was corrected"),
    ...ownCases("operator.restart-changes-nothing", "no trial without faults came to its end"),
    ...ownCases("operator.deleted-child-returns", "no step deleted a child"),
    ...ownCases("operator.children-deleted", "no step deleted an object with children"),
    ...ownCases("operator.objects-independent", "no step changed one of several objects of a kind"),
    ...ownCases("operator.generation-observed", "no healthy object had an observedGeneration"),
    ...ownCases("operator.scale-kept", "the controller wrote no workload that a step had scaled"),
    ...ownCases("operator.no-feedback-loop", "no step without faults was completed with a write"),
    ...ownCases("operator.workload-can-start", "the controller created no workload without an error"),
    ...ownCases("operator.workload-ready", "the controller created no workload for the samples"),
    ...ownCases("operator.rollout-finishes", "no workload of the samples was ready for a rollout"),
    ...ownCases("operator.drain-finishes", "no workload of the samples was ready for a drain"),
    ...ownCases("operator.no-needless-roll", "no object with a workload was edited"),
    ...ownCases("operator.idle-writes-nothing", "the controller was never idle"),
    "operator.deposed-leader-stops": counted(
      injected.filter(({ type }) => type === "lose-lease").length + takeovers,
      hasLease ? "no trial took the Lease away" : "the controller holds no Lease"
    )
  }
}

/** The object's name in a request or a key, such as "create secrets default/db". */
const nameIn = (request: string): string => request.split(/[ /]/).at(-1)!

/**
 * True if the controller's writes may all belong to its own start. Later steps changed objects and caused no write, and
 * no write of the first step was to a sample object or to one that has an owner.
 */
export const ignoresWorkload = ([first, ...later]: ReadonlyArray<StepRecord>, { initial }: Workload): boolean => {
  if (first === undefined || writesIn(later) > 0 || later.every(({ changed }) => changed.length === 0)) return false
  if (initial.length === 0) return true
  const isWritten = (name: string): boolean => first.writes.some((write) => nameIn(write) === name)
  const owned = first.state.filter(({ fields }) => fields.has("metadata.owners[]")).map(({ key }) => nameIn(key))
  return ![...initial.map(({ metadata }) => metadata.name), ...owned].some(isWritten)
}
