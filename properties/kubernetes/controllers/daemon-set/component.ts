/** The DaemonSet controller as the checks see it. */
import { controllerOf } from "#model/controller.ts"
import { instantsOf, type Objects } from "#model/controllers/daemon-set/due.ts"
import { targetOf, viewOf } from "#model/controllers/daemon-set/view.ts"
import { specification, type View, type Write } from "#model/controllers/daemon-set/writes.ts"
import { type ApiObject, keyOf } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { beginsDeletion, isClaimable, keyOfOwner, podSetsOf } from "#properties/kubernetes/controller/decisions.ts"
import { missedByRelist, missedPodsWait } from "#properties/kubernetes/controller/missed.ts"
import { PendingExpectations } from "#properties/kubernetes/controller/waiting.ts"
import { ownCreations, ownDeletions } from "#properties/kubernetes/controller/own-batch.ts"
import { currentRevisionOf, hashOf, revisionsWithTemplate } from "#properties/kubernetes/controller/revisions.ts"
import { FailedPods } from "#properties/kubernetes/controllers/daemon-set/failed-pods.ts"
import type { DaemonSet } from "#properties/kubernetes/controllers/daemon-set/pods.ts"
import type { History } from "#properties/framework/history.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { isNamespaceTerminating, namespaceTerminating } from "#properties/framework/obstacles/creation.ts"
import { cachedComponent, type Commit, type Origin } from "#properties/framework/specification/cached.ts"
import type { Component, Postponement } from "#properties/framework/specification/component.ts"

const part = "daemonset-controller"
const hashLabel = "controller-revision-hash"

const ownerKeys = (object: ApiObject): ReadonlyArray<string> => {
  const owner = controllerOf(object)
  return owner?.kind === "DaemonSet" ? [`${object.metadata.namespace}/${owner.name}`] : []
}

const changesFit = (before: Node, after: Node): boolean =>
  !equal(before.metadata.labels, after.metadata.labels) || !equal(before.spec.taints, after.spec.taints)

const writeOf = ({ change, line, object, previous, resource }: Commit, history: History): Write | undefined => {
  if (resource === "daemonsets") {
    if (change !== "updated") return undefined
    const [{ status }, before] = [object as DaemonSet, (previous as DaemonSet).status]
    // The write after a collision of hashes repeats the cached counts.
    const isReport = status.collisionCount === before.collisionCount && !equal(status, before)
    return isReport ? { type: "status.written", status, previous: before } : undefined
  }
  if (resource !== "pods") return undefined
  if (change === "created") return { type: "pod.created", node: targetOf(object as Pod) ?? "", pod: object as Pod }
  return beginsDeletion(history, line) ? { type: "pod.deleted", pod: object.metadata.name, clock_ms: 0 } : undefined
}

/** What the rules read of a state. */
export const objectsIn = (store: Stored, set: DaemonSet): Objects => {
  const current = currentRevisionOf(store, set)
  const pods = podSetsOf(set, set.spec.selector, store.pods)[0]!
  return { set, hash: current && hashOf(current), nodes: store.nodes.all(), pods }
}

const possibleHashes = (
  set: DaemonSet,
  pods: ReadonlyArray<Pod>,
  { history }: Origin<Write>
): ReadonlyArray<string | undefined> => {
  const hashes = revisionsWithTemplate(history, set).map(hashOf)
  if (history.requests.hasFaults && hashes.length > 0) return hashes
  // A recorded cluster may store the template with other defaults, and a recording may lack the revisions.
  return [...new Set([...hashes, undefined, ...pods.map(({ metadata }) => metadata.labels?.[hashLabel])])]
}

const viewsOf = ({ nodes, pods: cached }: Stored, set: DaemonSet, origin: Origin<Write>): ReadonlyArray<View> => {
  const { earlier, history, line, now_ms, write } = origin
  const own = { owner: set, views: history.views.of(line!, { isUntilCommit: true }) }
  const created =
    write!.type === "pod.created" ? ownCreations(history, own)(cached).map((pod) => targetOf(pod) ?? "") : []
  const deleted =
    write!.type === "pod.deleted" ? ownDeletions(history, own)(cached).map((pod) => pod.metadata.name) : []
  const creations = [
    ...new Set([...created, ...earlier.flatMap((one) => (one.type === "pod.created" ? one.node : []))])
  ]
  const deletions = [...new Set([...deleted, ...earlier.flatMap((one) => (one.type === "pod.deleted" ? one.pod : []))])]
  return podSetsOf(set, set.spec.selector, cached, origin.history.now.pods).flatMap((pods) =>
    possibleHashes(set, pods, origin).map((hash) => {
      const objects = { set, hash, nodes: nodes.all(), pods }
      return { ...objects, view: viewOf({ ...objects, wall_ms: now_ms }), creations, deletions, backOffs: [] }
    })
  )
}

const waits = (history: History, failedPods: FailedPods, set: DaemonSet, work: string): ReadonlyArray<Postponement> => {
  if (isNamespaceTerminating(history, set.metadata.namespace)) {
    return [{ exemption: namespaceTerminating, until_ms: Infinity }]
  }
  if (work === "status" || work === "availability") return []
  const recorded_ms = history.part(PendingExpectations).blockedUntil_ms(`daemonset:${keyOf(set)}`)
  const unobserved = history.views.isReal(part)
    ? missedPodsWait(history, part, set)
    : { exemption: missedByRelist, until_ms: recorded_ms }
  return [unobserved, ...(work === "failure" ? [failedPods.waitOf(set)] : [])]
}

export const daemonSetController: Component<View, Write> = cachedComponent<View, Write>({
  name: "the DaemonSet controller",
  part,
  queues: ["daemonset"],
  of: "daemonsets",
  reads: ["daemonsets", "pods", "nodes", "controllerrevisions"],
  liveReads: ["daemonsets", "controllerrevisions"],
  optional: ["controllerrevisions"],
  reaction_ms: 0,
  specification,
  viewOf: (store, set: DaemonSet, { now_ms }) => {
    const objects = objectsIn(store, set)
    return { ...objects, view: viewOf({ ...objects, wall_ms: now_ms }), creations: [], deletions: [], backOffs: [] }
  },
  viewsOf,
  instantsOf,
  readsAfterLiveRead: true,
  subjectsOf: {
    pods: ownerKeys,
    controllerrevisions: ownerKeys,
    nodes: (_, { daemonsets }) => daemonsets.all().map(keyOf)
  },
  matters: ({ object, previous, resource }) => resource !== "nodes" || changesFit(previous as Node, object as Node),
  writeOf,
  madeFor: (_, { line, object, resource }, history) =>
    resource === "daemonsets" ? keyOf(object) : keyOfOwner("daemonsets", history, line),
  readsFor: (set: DaemonSet) => ({
    pods: { only: isClaimable(set) },
    nodes: { differs: changesFit },
    controllerrevisions: { only: () => false }
  }),
  waits: (history) => {
    const failedPods = history.part(FailedPods)
    history.part(PendingExpectations)
    return (set, work) => waits(history, failedPods, set as DaemonSet, work.name)
  }
})
