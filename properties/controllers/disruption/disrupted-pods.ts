/**
 * Invariant 104: checks when the permits of evictions (the entries in status.disruptedPods) are removed.
 *
 * Exemptions: a permit that was unused for two minutes, by synchronized clocks; a pod that the budget no longer covers,
 * or that is so new that the controller may not have observed it.
 */
import { conditionOf } from "#model/api-server/status-laws.ts"
import { isSelected } from "#model/controller.ts"
import { epoch_ms } from "#model/limits.ts"
import { deletion_ms } from "#model/limits/controllers/disruption.ts"
import { ownValue } from "#model/objects/own.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { PodDisruptionBudget as Budget } from "#model/objects/pod-disruption-budget.ts"
import { millisOf } from "#model/objects/time.ts"
import { lag_ms, lately } from "#properties/controller/recent.ts"
import type { Committed, History } from "#properties/history.ts"
import type { LeadsTo, Obligation } from "#properties/property.ts"

/** An absent selector matches no pod, and an empty one matches every pod. */
export const covers = ({ metadata: { namespace }, spec: { selector } }: Budget, pod: Pod): boolean =>
  selector !== undefined && pod.metadata.namespace === namespace
  && (((selector.matchExpressions ?? []).length === 0 && Object.keys(selector.matchLabels ?? {}).length === 0)
    || isSelected(selector, pod))

/** After a failed sync the budget allows no evictions, reports SyncFailed and keeps its old counts. */
export const hasFailed = (budget: unknown): boolean =>
  conditionOf((budget as Budget).status.conditions, "DisruptionAllowed")?.reason === "SyncFailed"

/** DeletionTimeout, less the precision that timestamps lose. */
const expires_ms = 118_000

type Updated = Extract<Committed<"poddisruptionbudgets">, { readonly type: "object.updated" }>
interface RemovedEntry {
  readonly name: string
  /** The revision at which the pod began terminating; undefined if it has not. */
  readonly goneSince: number | undefined
}
/** Yields the permits that this change removes, except the exempt ones. */
export function* forgotten(
  history: History, { object, previous }: Pick<Updated, "object" | "previous">, at_ms: number
): Generator<RemovedEntry> {
  const { poddisruptionbudgets, pods } = history.now
  const now = object.status.disruptedPods ?? {}
  for (const [name, stamp] of Object.entries(previous.status.disruptedPods ?? {})) {
    if (ownValue(now, name) !== undefined || !history.calm.doClocksAgree) continue
    const taken = poddisruptionbudgets.versions(object.metadata.uid)
      .find((version) => version.object?.status.disruptedPods?.[name] === stamp)
    // The timestamp is that of the budget lookup. A paused etcd member may commit it later.
    if (taken === undefined || at_ms + epoch_ms - millisOf(stamp) >= expires_ms) continue
    let goneSince: number | undefined
    for (const version of pods.history(`${object.metadata.namespace}/${name}`)) {
      // An eviction takes a permit for the pod as it read it. The pod may have begun terminating since.
      const wasGoing = goneSince !== undefined && version.object?.metadata.deletionTimestamp !== undefined
      if (version.revision <= taken.revision && !wasGoing) {
        // The controller drops the permit of a pod that it has not observed, whether or not it is terminating.
        const made_ms = version.object === undefined ? at_ms : pods.first(version.object.metadata.uid)?.at_ms ?? at_ms
        if (at_ms - made_ms <= lag_ms) goneSince = undefined
        break
      }
      const isGoing = version.object === undefined || version.object.metadata.deletionTimestamp !== undefined
      if (isGoing) goneSince = version.revision
    }
    const pod = pods.named(`${object.metadata.namespace}/${name}`)
    const isTheirs = pod !== undefined && [...lately(pods, pod.metadata.uid, at_ms)].every((one) =>
      one !== undefined && one.metadata.deletionTimestamp === undefined && covers(object, one))
    if (goneSince !== undefined || isTheirs) yield { name, goneSince }
  }
}

/** Allows 21 s for a new leader, plus time for its informers. */
const counts_ms = 60_000 // ASSUMED

/** A permit is eventually removed: its pod terminates within two minutes, or counts as healthy again. */
export const entryIsRemoved: LeadsTo["make"] = ({ calm }) => {
  const open = new Map<string, Obligation>()
  return {
    line: ({ at_ms, entity, event }) => {
      const { object } = event as Updated
      const { metadata: { name, namespace }, status } = object
      const isJudged = event.type !== "object.deleted" && !hasFailed(object)
      const stamps = isJudged ? Object.values(status.disruptedPods ?? {}) : []
      if (stamps.length === 0) return void open.delete(entity)
      // The oldest permit sets the deadline.
      const since_ms = Math.min(...stamps.map(millisOf)) - epoch_ms
      const before = open.get(entity)
      if (before?.since_ms === since_ms) return 0
      open.set(entity, { entity: `budget ${namespace}/${name}`, since_ms: Math.min(since_ms, at_ms),
        within_ms: deletion_ms + counts_ms })
      return 1
    },
    open: () => calm.doClocksAgree ? open.values() : []
  }
}
