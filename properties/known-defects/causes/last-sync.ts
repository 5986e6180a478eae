/**
 * The StatefulSet and DaemonSet controllers of Kubernetes read objects whose changes trigger no sync. At quiescence
 * their work reflects those objects only as the last sync observed them.
 */
import type { ApiObject } from "#model/kinds.ts"
import type { History } from "#properties/framework/history.ts"
import type { PossibleViews } from "#properties/framework/history/possible-views.ts"

const controllers = { statefulsets: "statefulset-controller", daemonsets: "daemonset-controller" } as const

/** The time of the last change of the owner, of one of its pods, or of the leader. Each of them causes a sync. */
export const lastChange_ms = (
  { at_ms, holders, now }: History,
  of: keyof typeof controllers,
  { metadata: { uid } }: ApiObject
): number => {
  let changed_ms = Math.max(
    now[of].versions(uid).at(-1)!.at_ms,
    holders.of("kube-controller-manager", at_ms)?.since_ms ?? 0
  )
  for (const pod of now.pods.changedBy("owner", uid, changed_ms)) {
    changed_ms = Math.max(changed_ms, now.pods.versions(pod).at(-1)?.at_ms ?? 0)
  }
  return changed_ms
}

/** The views since that change. */
export const viewsSinceLastSync = (
  history: History,
  of: keyof typeof controllers,
  owner: ApiObject,
  margin_ms = 0
): PossibleViews =>
  history.views.between(
    history.views.clientOf(controllers[of]),
    lastChange_ms(history, of, owner) - margin_ms,
    history.at_ms
  )
