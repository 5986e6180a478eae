/**
 * Kubernetes' controllers handle any update of a terminating pod as its deletion, and look only at the new owner
 * references. So the owner that such a pod has just left is not synced, neither then nor when the pod is gone.
 */
import { controllerOf } from "#model/controller.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { History } from "#properties/framework/history.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const controllers = {
  daemonsets: "daemonset-controller",
  jobs: "job-controller",
  replicasets: "replicaset-controller"
} as const

type Owners = keyof typeof controllers

/** True if the last sync of the owner may have had a pod that left it later, while it was terminating. */
const hasMissedOrphan = ({ at_ms, holders, now, views }: History, of: Owners, uid: string): boolean => {
  const isOwned = (pod: Pod | undefined): boolean => pod !== undefined && controllerOf(pod)?.uid === uid
  let synced_ms = Math.max(
    now[of].versions(uid).at(-1)!.at_ms,
    holders.of("kube-controller-manager", at_ms)?.since_ms ?? 0
  )
  const orphans: Array<Pod> = []
  for (const pod of now.pods.changedBy("owner", uid, 0)) {
    const versions = now.pods.versions(pod)
    const last = versions.findLastIndex(({ object }) => isOwned(object))
    const next = versions[last + 1]
    const isMissed = next?.object?.metadata.deletionTimestamp !== undefined
    if (isMissed) orphans.push(next.object!)
    synced_ms = Math.max(synced_ms, (isMissed ? versions[last] : (next ?? versions[last]))?.at_ms ?? 0)
  }
  if (orphans.length === 0) return false
  const since = views.between(views.clientOf(controllers[of]), synced_ms, at_ms)
  return orphans.some(({ metadata }) => since.versions("pods", `${metadata.namespace}/${metadata.name}`).some(isOwned))
}

const cause = (finding: Finding, history: History): boolean =>
  (Object.keys(controllers) as ReadonlyArray<Owners>).some((of) => {
    const owner = objectOf(finding, history, of)
    return owner !== undefined && hasMissedOrphan(history, of, owner.metadata.uid)
  })

export const orphanedWhileTerminating: KnownDefect = {
  name: "orphaned-while-terminating",
  says: "a DaemonSet, Job or ReplicaSet still counts a terminating pod that has lost its owner reference",
  requires: "The terminating pod lost the reference after the last sync",
  source: "pkg/controller/daemon/daemon_controller.go updatePod",
  scenario: "examples/known-defects/orphaned-while-terminating.scenario.yaml",
  isSimulated: true,
  breaks: [
    "daemon-set.pods-managed-promptly",
    "daemon-set.status-updated-promptly",
    "daemon-set.converges",
    "daemon-set.rolled-out",
    "job.pods-managed-promptly",
    "job.outcome-reported",
    "job.status-updated-promptly",
    "job.missing-pods-created",
    "job.finite-job-finishes",
    "job.converges",
    "replica-set.converges-promptly",
    "replica-set.desired-count-reached",
    "replica-set.converges"
  ],
  cause
}
