/**
 * Finds the cases whose outcomes need only API requests. A case is written for a cluster with simulated kubelets and
 * storage, and for the scheduler without most controllers. So each confined case is first played on a simulated cluster
 * that is like a user's: it has every controller, and a Node and a storage driver that the case must not use.
 */
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isChange } from "#properties/framework/history.ts"
import { CaseLog } from "#harness/modes/component/whole-cluster/case-log.ts"
import { type Admitted, admittedIn } from "#harness/modes/component/whole-cluster/interference.ts"
import { Run } from "#harness/run.ts"
import type { Case } from "#properties/cases/case.ts"
import { capacity, start_ms } from "#properties/cases/setting.ts"
import { inputOf, lengthOf_ms } from "#harness/suite/input.ts"
import { noProgress, noteProgress } from "#harness/suite/results.ts"
import { pause } from "#harness/processes/slices.ts"

/** ASSUMED: the simulated clients are rate-limited, so a larger cluster would delay its cases. */
const casesPerRun = 12
/** ASSUMED: how long a case may go on after its last step, for a back-off or a periodic sync. */
const overtime_max_ms = 45_000
/** ASSUMED: a real cluster is slower, so an outcome must last for this long. */
const stable_ms = 10_000
const sample_ms = 5_000

const usersNode = "node-of-the-user"

/** What a case has done on the simulator. */
export interface Rehearsal {
  /** The time from its change until its outcome was reached. */
  readonly reached_ms: number
  readonly admitted: Admitted
}

/** A case that is absent cannot be played. */
export type Rehearsed = ReadonlyMap<Case, Rehearsal>

export const afterChange_ms = (one: Case): number => lengthOf_ms(one) - one.change_ms

/** When the outcome is first reached and then lasts, counted from the change. */
const reachedAfter_ms = (one: Case, log: CaseLog): number | undefined => {
  const change_ms = start_ms + one.change_ms
  const isMet = (after_ms: number): boolean => {
    const { awaited, violated } = log.unmetAt(change_ms + after_ms, change_ms)
    return awaited.length + violated.length === 0
  }
  for (let overtime_ms = 0; overtime_ms <= overtime_max_ms; overtime_ms += sample_ms) {
    const after_ms = afterChange_ms(one) + overtime_ms
    if (isMet(after_ms) && isMet(after_ms + stable_ms)) return after_ms
  }
  return undefined
}

/** The API server removes such a pod in its next write. An outcome must not rest on that instant. */
const isBeingRemoved = ({ kind, metadata }: ApiObject): boolean =>
  kind === "Pod" && metadata.deletionGracePeriodSeconds === 0 && (metadata.finalizers ?? []).length === 0

/** The pod of a DaemonSet names its Node in an affinity, even if no scheduler binds it. */
const isForUsersNode = ({ spec }: Pod): boolean =>
  spec.nodeName === usersNode || JSON.stringify(spec.affinity ?? {}).includes(usersNode)

/** The namespace of a pod that is for the user's Node, or of a PVC for which the driver has made a volume. */
const strayNamespaceOf = (object: ApiObject): string | undefined => {
  if (object.kind === "Pod" && isForUsersNode(object)) return object.metadata.namespace
  const isProvisioned = object.kind === "PersistentVolume" && object.metadata.name.startsWith("pvc-")
  return isProvisioned ? object.spec.claimRef?.namespace : undefined
}

const rehearseTogether = (cases: ReadonlyArray<Case>, release: string | undefined): Rehearsed => {
  const logs = cases.map((one) => new CaseLog(one, release))
  const progress = noProgress()
  const strays = new Set<string>()
  const listen = (line: Line): void => {
    noteProgress(progress, line)
    const { at_ms, event } = line
    if (!isChange(event)) return
    const object = event.object as ApiObject
    const change = {
      at_ms,
      resource: event.resource,
      object,
      isDeleted: event.type === "object.deleted" || isBeingRemoved(object)
    }
    for (const log of logs) log.add(change)
    const namespace = strayNamespaceOf(object)
    if (namespace !== undefined) strays.add(namespace)
  }
  const workers = [{ name: usersNode, zone: "zone-a", capacity }]
  const cluster = { workers, events: true, hasStorage: true, ...(release !== undefined && { kubernetes: release }) }
  const inOneCluster = cases.map((one) => ({ ...one, cluster }))
  const run = new Run(inputOf(inOneCluster, 1), { properties: [], listen })
  run.advanceTo(start_ms + Math.max(...cases.map(lengthOf_ms)) + overtime_max_ms + stable_ms)

  const rehearsed = new Map<Case, Rehearsal>()
  for (const [position, one] of cases.entries()) {
    if (position in progress.refusals || [...strays].some((namespace) => namespace.startsWith(one.id))) continue
    const log = logs[position]!
    const reached_ms = reachedAfter_ms(one, log)
    if (reached_ms !== undefined) rehearsed.set(one, { reached_ms, admitted: admittedIn(one, log.changes) })
  }
  return rehearsed
}

/** Yields the results of a few cases at a time, so that the caller can show progress and stop. */
export async function* rehearse(
  cases: ReadonlyArray<Case>,
  release: string | undefined
): AsyncIterable<{ readonly cases: ReadonlyArray<Case>; readonly rehearsed: Rehearsed }> {
  const byLength = cases.toSorted((a, b) => lengthOf_ms(b) - lengthOf_ms(a))
  for (let first = 0; first < byLength.length; first += casesPerRun) {
    const some = byLength.slice(first, first + casesPerRun)
    yield { cases: some, rehearsed: rehearseTogether(some, release) }
    await pause()
  }
}
