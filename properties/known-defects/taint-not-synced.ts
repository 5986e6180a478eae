/**
 * A change of a node enqueues a DaemonSet only if the node lacks a pod, may not keep its pod, or has one while the
 * status reports a misscheduled pod. So the controller can miss a NoSchedule taint, or a Node that returns to its pod,
 * even if that pod has failed. A Node's deletion has no handler at all.
 */
import { due } from "#model/controllers/daemon-set/due.ts"
import { targetOf } from "#model/controllers/daemon-set/view.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { objectsIn } from "#properties/controllers/daemon-set/component.ts"
import { type DaemonSet, runsOn } from "#properties/controllers/daemon-set/pods.ts"
import type { History } from "#properties/framework/history.ts"
import { sync_ms } from "#properties/framework/history/bounds.ts"
import { viewsSinceLastSync } from "#properties/known-defects/causes/last-sync.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

/** The controller creates a pod only for a node that it has observed. Returns when that name first had a Node. */
const nodeRevisionShownBy = ({ now }: History, pod: Pod): number => {
  const first = [...now.nodes.history(targetOf(pod) ?? "")].at(-1)
  return first !== undefined && first.seq < now.pods.first(pod.metadata.uid)!.seq ? first.revision : 0
}

/** True if the controller enqueues the DaemonSet when it observes this version of a Node. */
const causesSync = (set: DaemonSet, owned: ReadonlyArray<Pod>, node: Node): boolean => {
  const { mayKeepRunning, shouldRun } = runsOn(set, node)
  const hasPod = owned.some(({ spec }) => spec.nodeName === node.metadata.name)
  return hasPod ? !mayKeepRunning || (set.status.numberMisscheduled ?? 0) > 0 : shouldRun
}

/** The last sync left no work for the Nodes that it observed, and no later change of a Node has caused a sync. */
const cause = (finding: Finding, history: History): boolean => {
  const set = objectOf(finding, history, "daemonsets")
  if (set === undefined) return false
  const { at_ms, epoch_ms, now } = history
  const owned = now.pods.by("owner", set.metadata.uid)
  const differs = (before: Node, after: Node): boolean => !equal(runsOn(set, before), runsOn(set, after))
  const changesSince = (seen: ReadonlyArray<Node>): ReadonlyArray<Node> =>
    now.nodes.all().filter((node) => !seen.some((old) => old.metadata.uid === node.metadata.uid && !differs(old, node)))
  // Work that waits for a timer has not caused a sync yet.
  const hasWork = (nodes: ReadonlyArray<Node>): boolean =>
    [...due({ ...objectsIn(now, set), nodes })].some(({ from_ms = 0 }) => from_ms + sync_ms <= epoch_ms + at_ms)
  const atLeast = Math.max(0, ...owned.map((pod) => nodeRevisionShownBy(history, pod)))
  const isExplained = viewsSinceLastSync(history, "daemonsets", set, sync_ms).allow(
    { nodes: { atLeast, differs } },
    ({ nodes }) => !hasWork(nodes.all()) && !changesSince(nodes.all()).some((node) => causesSync(set, owned, node))
  )
  return isExplained === true
}

export const taintNotSynced: KnownDefect = {
  name: "taint-not-synced",
  says: "a DaemonSet misses a change of a node, such as a NoSchedule taint or its return to a failed pod",
  requires: "The change is newer than the last sync. The node lacks no pod, and may keep those that it has",
  source: "pkg/controller/daemon/daemon_controller.go syncNodeUpdate",
  upstream: "kubernetes/kubernetes#132459, fixed in part by kubernetes/kubernetes#132477",
  scenario: "examples/known-defects/taint-not-synced.scenario.yaml",
  isSimulated: true,
  breaks: [
    "daemon-set.converges",
    "daemon-set.status-updated-promptly",
    "daemon-set.pods-managed-promptly",
    "daemon-set.failed-pod-deleted"
  ],
  cause
}
