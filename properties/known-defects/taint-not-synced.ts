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
import { objectsIn } from "#properties/kubernetes/controllers/daemon-set/component.ts"
import { type DaemonSet, runsOn } from "#properties/kubernetes/controllers/daemon-set/pods.ts"
import type { History } from "#properties/framework/history.ts"
import { sync_ms } from "#properties/framework/history/bounds.ts"
import { viewsSinceLastSync } from "#properties/known-defects/causes/last-sync.ts"
import { endOfCase, type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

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

/** The names of the work that is due with these Nodes. Work that waits for a timer has not caused a sync yet. */
const dueWith = (
  { at_ms, epoch_ms, now }: History,
  set: DaemonSet,
  nodes: ReadonlyArray<Node>
): ReadonlyArray<string> =>
  [...due({ ...objectsIn(now, set), nodes })]
    .filter(({ from_ms = 0 }) => from_ms <= epoch_ms + at_ms)
    .map(({ name }) => name)

const isAboutStatus = (work: string): boolean => work === "status" || work === "availability"

/**
 * With the Nodes that the last sync observed, the status is right and the missing work is not due. No later change of a
 * Node has caused a sync. Other work may be due with both, such as a deletion that waits for its back-off.
 */
const cause = (finding: Finding, history: History): boolean => {
  const set = objectOf(finding, history, "daemonsets")
  if (set === undefined) return false
  const owned = history.now.pods.by("owner", set.metadata.uid)
  const current = history.now.nodes.all()
  const isOfStatus = finding.field === "status" || finding.id === endOfCase
  const missing = dueWith(history, set, current).filter((work) => isAboutStatus(work) === isOfStatus)
  const differs = (before: Node, after: Node): boolean => !equal(runsOn(set, before), runsOn(set, after))
  const explains = (observed: ReadonlyArray<Node>): boolean => {
    const isObserved = (node: Node): boolean =>
      observed.some((old) => old.metadata.uid === node.metadata.uid && !differs(old, node))
    if (current.some((node) => !isObserved(node) && causesSync(set, owned, node))) return false
    const earlier = dueWith(history, set, observed)
    return !earlier.includes("status") && missing.some((work) => !earlier.includes(work))
  }
  const atLeast = Math.max(0, ...owned.map((pod) => nodeRevisionShownBy(history, pod)))
  const views = viewsSinceLastSync(history, "daemonsets", set, sync_ms)
  return views.allow({ nodes: { atLeast, differs } }, ({ nodes }) => explains(nodes.all())) === true
}

export const taintNotSynced: KnownDefect = {
  name: "taint-not-synced",
  says: "a DaemonSet misses a NoSchedule taint, a deleted Node, or a Node that returns while its pod still exists",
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
