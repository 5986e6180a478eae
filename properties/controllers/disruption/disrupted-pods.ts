/**
 * Invariant 104: checks when the permits of evictions (the entries in status.disruptedPods) are removed.
 *
 * Exemptions: a permit that was unused for two minutes, by synchronized clocks; a pod that the budget no longer covers,
 * or that is so new that the controller may not have observed it.
 */
import { conditionOf } from "#model/api-server/status-laws.ts"
import { isSelected } from "#model/controller.ts"
import { deletion_ms } from "#model/limits/controllers/disruption.ts"
import { ownValue } from "#model/objects/own.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { PodDisruptionBudget as Budget } from "#model/objects/pod-disruption-budget.ts"
import { millisOf } from "#model/objects/time.ts"
import { lag_ms, recentStates } from "#properties/controller/recent.ts"
import { clockSkew } from "#properties/exemptions.ts"
import { retried_ms, slow } from "#properties/history/bounds.ts"
import type { Committed, History } from "#properties/history.ts"
import { leadsTo } from "#properties/property.ts"

/** An absent selector matches no pod, and an empty one matches every pod. */
export const covers = ({ metadata: { namespace }, spec: { selector } }: Budget, pod: Pod): boolean =>
  selector !== undefined && pod.metadata.namespace === namespace
  && (((selector.matchExpressions ?? []).length === 0 && Object.keys(selector.matchLabels ?? {}).length === 0)
    || isSelected(selector, pod))

/** After a failed sync the budget allows no evictions, reports SyncFailed and keeps its old counts. */
export const hasFailed = ({ status }: Budget): boolean =>
  conditionOf(status.conditions, "DisruptionAllowed")?.reason === "SyncFailed"

/** DeletionTimeout, less the precision that timestamps lose. */
const expires_ms = 118_000

type Updated = Extract<Committed<"poddisruptionbudgets">, { readonly type: "object.updated" }>
interface RemovedEntry {
  readonly name: string
  /** The revision at which the pod began terminating; undefined if it has not. */
  readonly goneSince: number | undefined
}
/** Yields the permits that this change removes, except the exempt ones. */
export function* removedEntries(
  history: History, { object, previous }: Pick<Updated, "object" | "previous">, at_ms: number
): Generator<RemovedEntry> {
  const { poddisruptionbudgets, pods } = history.now
  const currentEntries = object.status.disruptedPods ?? {}
  for (const [name, timestamp] of Object.entries(previous.status.disruptedPods ?? {})) {
    if (ownValue(currentEntries, name) !== undefined || !history.faultFree.doClocksAgree) continue
    const taken = poddisruptionbudgets.versions(object.metadata.uid)
      .find((version) => version.object?.status.disruptedPods?.[name] === timestamp)
    // The timestamp is that of the budget lookup. A paused etcd member may commit it later.
    if (taken === undefined || at_ms + history.epoch_ms - millisOf(timestamp) >= expires_ms) continue
    let goneSince: number | undefined
    for (const version of pods.history(`${object.metadata.namespace}/${name}`)) {
      // An eviction takes a permit for the pod as it read it. The pod may have begun terminating since.
      const wasTerminating = goneSince !== undefined && version.object?.metadata.deletionTimestamp !== undefined
      if (version.revision <= taken.revision && !wasTerminating) {
        // The controller drops the permit of a pod that it has not observed, whether or not it is terminating.
        const made_ms = version.object === undefined ? at_ms : pods.first(version.object.metadata.uid)?.at_ms ?? at_ms
        if (at_ms - made_ms <= lag_ms) goneSince = undefined
        break
      }
      const isTerminating = version.object === undefined || version.object.metadata.deletionTimestamp !== undefined
      if (isTerminating) goneSince = version.revision
    }
    const pod = pods.named(`${object.metadata.namespace}/${name}`)
    const isCovered = pod !== undefined && [...recentStates(pods, pod.metadata.uid, at_ms)].every((one) =>
      one !== undefined && one.metadata.deletionTimestamp === undefined && covers(object, one))
    if (goneSince !== undefined || isCovered) yield { name, goneSince }
  }
}

/** The oldest permit sets the deadline. */
const oldest_ms = ({ status }: Budget): number =>
  Math.min(...Object.values(status.disruptedPods ?? {}).map(millisOf))

export const entryIsRemoved = leadsTo({
  id: "disruption.disrupted-pod-entry-removed",
  says: "a disruptedPods entry is eventually removed, at the latest after its timeout of two minutes",
  trust: { unchecked: "that a sync failed, which allows a backoff: a read or a stale cache may be the cause, and no "
    + "event shows it" },
  invariants: [104], each: "poddisruptionbudgets", unless: [clockSkew],
  while: (budget) => !hasFailed(budget) && oldest_ms(budget) < Infinity,
  restarts: (budget, previous) => oldest_ms(budget) !== oldest_ms(previous),
  by: "controller-manager", reads: ["poddisruptionbudgets", "pods"], queue: "disruption",
  within_ms: slow(deletion_ms) + retried_ms,
  detail: ({ status }) => `it still has the disruptedPods ${JSON.stringify(status.disruptedPods)}`
})
