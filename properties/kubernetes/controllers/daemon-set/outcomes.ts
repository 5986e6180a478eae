/**
 * What the DaemonSet controller may do to pods, from committed objects.
 * Source: pkg/controller/daemon/daemon_controller.go podsShouldBeOnNode, update.go rollingUpdate, v1.36; invariant 87.
 */
import { targetOf } from "#model/controllers/daemon-set/view.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive, isOver } from "#model/pod/phase.ts"
import type { Past } from "#properties/kubernetes/controller/past.ts"
import { hashOf, hasTemplate } from "#properties/kubernetes/controller/revisions.ts"
import { type DaemonSet, runsOn } from "#properties/kubernetes/controllers/daemon-set/pods.ts"

const hasTemplateOf = (past: Past, set: DaemonSet, { metadata: { labels } }: Pod): boolean =>
  past.dependents("controllerrevisions", set).some(([revision]) =>
    hashOf(revision!) === labels?.["controller-revision-hash"] && hasTemplate(revision!, set.spec.template))

/** True if the DaemonSet had another pod for that node which was active while this one existed. */
const hadSibling = (past: Past, set: DaemonSet, pod: Pod): boolean => {
  const { pods } = past.history.now
  const { revision } = pods.first(pod.metadata.uid)!
  return past.dependents("pods", set).some((versions) => {
    const { uid } = versions[0]!.metadata
    return uid !== pod.metadata.uid && versions.some((one) => isActive(one) && targetOf(one) === targetOf(pod))
      && isActive(past.history.at(Math.max(revision, pods.first(uid)!.revision)).pods.known(uid)!)
      && (pods.get(uid) !== undefined || pods.versions(uid).at(-1)!.revision > revision)
  })
}

/** True if the pod has finished, its node excludes it or has another, or a rolling update replaces it. */
export const isSurplusOfDaemonSet = (past: Past, pod: Pod): boolean => past.owner("daemonsets", pod).some((set) =>
  isOver(pod) || past.named("nodes", targetOf(pod) ?? "").some((node) => !node || !runsOn(set, node).mayKeepRunning)
  || (set.spec.updateStrategy.type !== "OnDelete" && !hasTemplateOf(past, set, pod)) || hadSibling(past, set, pod))
