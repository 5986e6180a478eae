/**
 * Properties of the DaemonSet controller. They use committed objects alone, to check recorded clusters.
 *
 * The controller acts on slightly stale caches. Exemptions: a second pod during a surge; a duplicate created by two
 * leaders, until the younger pod is deleted; a node that is added, removed or tainted meanwhile.
 * Source: pkg/controller/daemon/daemon_controller.go (podsShouldBeOnNode, nodeShouldRunDaemonPod,
 * updateDaemonSetStatus), util/daemonset_util.go (AddOrUpdateDaemonPodTolerations, GetTargetNodeName), v1.36;
 * invariant 87.
 */
import { controllerOf, isNamedAfter, isSelected } from "#model/controller.ts"
import type { Line } from "#model/events.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"
import { matchesTerm } from "#model/objects/node-selector.ts"
import type { NodeSelectorTerm, Pod, Toleration } from "#model/objects/pod.ts"
import { toleratesTaint } from "#model/objects/taints.ts"
import type { ObservedObjects } from "#model/observed.ts"
import { isActive, isOver, isReady } from "#model/pod/phase.ts"
import { isReportedOn, createdForExistingOwner, reportsInOrder } from "#properties/controller/dependents.ts"
import { mayBePredecessorsStatus } from "#properties/controller/reused-names.ts"
import { lag_ms, revisionsLately } from "#properties/controller/recent.ts"
import { WriteOrigins } from "#properties/controller/staleness.ts"
import { rejections } from "#properties/controller/rejections.ts"
import { committed, type History } from "#properties/history.ts"
import {
  alsoReading, always, eventually, kept, leadsTo, needing, type Obligation, type Property, type Said, sometimes
} from "#properties/property.ts"

type DaemonSet = ObservedObjects["daemonsets"]
const isSurging = ({ spec }: DaemonSet): boolean => {
  const surge = spec.updateStrategy?.rollingUpdate?.maxSurge ?? 0
  return surge !== 0 && surge !== "0%"
}

/** The node that the pod is bound to, or is pinned to by node affinity. */
const targetOf = ({ spec }: Pod): string | undefined => {
  const { nodeSelectorTerms = [] } = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? {}
  const named = nodeSelectorTerms.flatMap(({ matchFields = [] }) => matchFields)
    .find(({ key, operator }) => key === "metadata.name" && operator === "In")
  return spec.nodeName ?? named?.values?.[0]
}
const podsFor = ({ now }: History, set: string, node: string): ReadonlyArray<Pod> =>
  now.pods.by("owner", set).filter((pod) => isActive(pod) && targetOf(pod) === node)

const setOf = ({ now }: History, pod: Pod): DaemonSet | undefined => {
  const reference = controllerOf(pod)
  return reference?.kind === "DaemonSet" ? now.daemonsets.get(reference.uid) : undefined
}

/** Every cache is assumed to contain a pod that is this old. */
const old_ms = 60_000 // ASSUMED

/** Invariant 87, for a controller that acts on its own cache. */
const makesNoSecond = (history: History) => {
  const eyes = history.part(WriteOrigins)
  return (line: Line): Said => {
    const change = committed(line, "pods")
    if (change?.type !== "object.created") return undefined
    const set = setOf(history, change.object)
    const node = targetOf(change.object)
    if (set === undefined || node === undefined || isSurging(set) || !eyes.areClear(line, set.metadata.uid)) {
      return undefined
    }
    const { pods } = history.now
    const other = podsFor(history, set.metadata.uid, node).find(({ metadata: { uid } }) => uid !== line.entity
      && line.at_ms - (pods.since(uid, (a, b) => isActive(a) === isActive(b))?.at_ms ?? line.at_ms) > old_ms)
    return other === undefined ? kept : `${change.object.metadata.name} was created for ${node}, where `
      + `${other.metadata.name} has been active for more than ${old_ms} ms`
  }
}

/** Allows for a new leader, its informers and a sync. */
const prunes_ms = 60_000 // ASSUMED

/** Invariant 87, regardless of which client created the pods. */
const prunesTheSecond = (history: History) => {
  const open = new Map<string, Obligation>()
  return {
    line: ({ at_ms, event }: Line): number | void => {
      if (!("object" in event) || event.resource !== "pods") return
      const pod = event.object as Pod
      const [set, node] = [setOf(history, pod), targetOf(pod)]
      if (controllerOf(pod)?.kind !== "DaemonSet" || node === undefined) return
      const key = `${controllerOf(pod)!.uid} ${node}`
      const count = set === undefined || set.metadata.deletionTimestamp !== undefined ? 0
        : podsFor(history, set.metadata.uid, node).length
      if (count <= (set !== undefined && isSurging(set) ? 2 : 1)) open.delete(key)
      else if (!open.has(key)) {
        open.set(key, { entity: `${count} pods on ${node}`, since_ms: at_ms, within_ms: prunes_ms })
        return 1
      }
    },
    open: () => open.values()
  }
}

/** The tolerations that every DaemonSet pod has. */
const tolerated = (hostNetwork: boolean): ReadonlyArray<Toleration> => [
  ...["not-ready", "unreachable"].map((key) => [key, "NoExecute"]),
  ...["disk-pressure", "memory-pressure", "pid-pressure", "unschedulable",
    ...(hostNetwork ? ["network-unavailable"] : [])].map((key) => [key, "NoSchedule"])
].map(([key, effect]) => ({ key: `node.kubernetes.io/${key}`, operator: "Exists", effect }) as Toleration)

/** `is`: the node should have a pod. `stays`: an existing pod may remain. */
const runsOn = ({ spec: { template } }: DaemonSet, { metadata, spec }: Node): { is: boolean; stays: boolean } => {
  const { affinity, hostNetwork, nodeName, nodeSelector = {}, tolerations = [] } = template.spec ?? {}
  const { labels = {}, name } = metadata
  const { nodeSelectorTerms } = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? {}
  const fits = (nodeName === undefined || nodeName === name)
    && Object.entries(nodeSelector).every(([key, value]) => labels[key] === value)
    && (nodeSelectorTerms === undefined
      || (nodeSelectorTerms as ReadonlyArray<NodeSelectorTerm>).some((term) => matchesTerm(term, labels, name)))
  const all = [...tolerations, ...tolerated(hostNetwork === true)]
  const untolerated = (spec.taints ?? []).filter((taint) => taint.effect !== "PreferNoSchedule"
    && !all.some((one) => toleratesTaint(one, taint)))
  const stays = fits && !untolerated.some(({ effect }) => effect === "NoExecute")
  return { is: fits && untolerated.length === 0, stays }
}

/** Tests whether a pod's labels match the newest ControllerRevision, which is the target of the rollout. */
const isUpdated = ({ now }: History, set: DaemonSet): ((pod: Pod) => boolean) | undefined => {
  const [newest] = now.controllerrevisions.by("owner", set.metadata.uid).toSorted((a, b) => b.revision - a.revision)
  if (newest === undefined) return undefined
  const [hash, count] = ["controller-revision-hash", "pod-template-generation"]
  const generation = set.metadata.annotations?.["deprecated.daemonset.template.generation"]
  return ({ metadata: { labels = {} } }) => labels[hash] === newest.metadata.labels?.[hash]
    || (generation !== undefined && labels[count] === generation)
}

/** Computes the status counts, node by node. Ignores pods that have both finished and been deleted. */
const figuresOf = (
  set: DaemonSet, nodes: ReadonlyArray<Node>, pods: ReadonlyArray<Pod>, isOfNow: ((pod: Pod) => boolean) | undefined
): Readonly<Record<string, number>> => {
  const figures = { desiredNumberScheduled: 0, currentNumberScheduled: 0, numberMisscheduled: 0, numberReady: 0 }
  let updated = 0
  for (const node of nodes) {
    const { is } = runsOn(set, node)
    const there = pods.filter((pod) => targetOf(pod) === node.metadata.name
      && !(isOver(pod) && pod.metadata.deletionTimestamp !== undefined))
    if (is) figures.desiredNumberScheduled++
    if (there.length === 0) continue
    if (!is) figures.numberMisscheduled++
    else {
      figures.currentNumberScheduled++
      const oldest = there.reduce((a, b) => b.metadata.creationTimestamp < a.metadata.creationTimestamp ? b : a)
      if (isReady(oldest)) figures.numberReady++
      if (isOfNow?.(oldest) === true) updated++
    }
  }
  return isOfNow === undefined ? figures : { ...figures, updatedNumberScheduled: updated }
}
const isSaid = ({ status }: DaemonSet, figures: Readonly<Record<string, number>>): boolean =>
  Object.entries(figures).every(([field, figure]) =>
    ((status as unknown as Readonly<Record<string, unknown>>)[field] ?? 0) === figure)

/** The status matches the pods at one recent revision and the nodes at one recent revision. */
const saysWhatWas = (history: History) => {
  const eyes = history.part(WriteOrigins)
  return (line: Line): Said => {
    const change = committed(line, "daemonsets")
    if (change?.type !== "object.updated" || !eyes.areClear(line, line.entity)) return undefined
    if (mayBePredecessorsStatus(history, line)) return undefined
    const { metadata, status } = change.object
    if (equal(change.previous.status, status) || status.observedGeneration !== metadata.generation) return undefined
    const { nodes } = history.now
    const before = history.at(Number(change.previous.metadata.resourceVersion)).nodes.all()
    const all = new Set([...nodes.all(), ...before].map((node) => node.metadata.uid))
    const isLate = (version: { readonly at_ms: number }): boolean => line.at_ms - version.at_ms <= lag_ms
    // A node's spec and labels rarely change.
    const ofNodes = new Set([change.revision, ...[...all].flatMap((uid) => {
      const last = nodes.since(uid, (a, b) => equal(a.spec, b.spec) && equal(a.metadata.labels, b.metadata.labels))
      return last !== undefined && isLate(last) ? [last.revision - 1] : []
    })])
    const seen = [...ofNodes].map((revision) => history.at(revision).nodes.all())
    const isOfNow = isUpdated(history, change.object)
    for (const revision of revisionsLately(history, "pods", line)) {
      const pods = history.at(revision).pods.by("owner", line.entity)
      if (seen.some((there) => isSaid(change.object, figuresOf(change.object, there, pods, isOfNow)))) return kept
    }
    return `${metadata.name} has status ${JSON.stringify(status)}, matching no recent state of its pods and nodes`
  }
}

const wrongPods = (history: History, set: DaemonSet, mayBeRejected: boolean): string | undefined => {
  for (const node of history.now.nodes.all()) {
    const { name } = node.metadata
    const { is, stays } = runsOn(set, node)
    const pods = podsFor(history, set.metadata.uid, name)
    if (is && pods.length === 0 && !mayBeRejected && !isHindered(history, set, name)) return `has no pod for ${name}`
    if (!stays && pods.length > 0) return `still has ${pods[0]!.metadata.name} on ${name}`
    if (pods.length > 1 && !isSurging(set)) return `has ${pods.length} pods on ${name}`
  }
  return undefined
}
/** The controller deletes a failed pod and recreates it after a backoff, and waits for a terminating pod. */
const isHindered = ({ now }: History, { metadata }: DaemonSet, node: string): boolean =>
  now.pods.by("owner", metadata.uid).some((pod) => targetOf(pod) === node && !isActive(pod))

const wrongAtRest = (history: History, set: DaemonSet, mayBeRejected: boolean): string | undefined => {
  const pods = history.now.pods.by("owner", set.metadata.uid)
  const figures = figuresOf(set, history.now.nodes.all(), pods, isUpdated(history, set))
  return wrongPods(history, set, mayBeRejected) ?? (isSaid(set, figures) ? undefined
    : `has status ${JSON.stringify(set.status)}, expected ${JSON.stringify(figures)}`)
}
const isTrueAtRest = (history: History) => {
  const { mayBeRejected } = rejections(history)
  return {
    holds: (): Said => {
      let held = 0
      for (const set of history.now.daemonsets.all()) {
        if (set.metadata.deletionTimestamp !== undefined) continue
        const wrong = wrongAtRest(history, set, mayBeRejected(set))
        if (wrong !== undefined) return `${set.metadata.namespace}/${set.metadata.name} ${wrong}`
        held++
      }
      return held
    }
  }
}

/** A new pod matches the selector, is named after the DaemonSet, targets one node and has a revision hash. */
const wrongPod = (owner: unknown, object: unknown): string | undefined => {
  const [set, pod] = [owner as DaemonSet, object as Pod]
  const { labels = {}, name } = pod.metadata
  if (!isNamedAfter(set, pod)) return `${name} is not named after its DaemonSet`
  if (!isSelected(set.spec.selector, pod)) return `${name} is not selected by its DaemonSet`
  if (targetOf(pod) === undefined) return `${name} targets no node`
  return labels["controller-revision-hash"] === undefined ? `${name} lacks controller-revision-hash` : undefined
}

const ofPods = ["daemonsets", "pods", "leases", "times"] as const
export const properties: ReadonlyArray<Property> = [
  needing(["daemonsets", "pods", "times"], always("daemon-set.pod-has-owner-and-node",
    "a DaemonSet's pod is created for an existing DaemonSet and for one node",
    [81], createdForExistingOwner("daemonsets", "pods", wrongPod), ["pods.created"])),
  needing(ofPods, always("daemon-set.no-duplicate-pod-created",
    "a DaemonSet creates no second pod for a node that has one", [87], makesNoSecond, ["pods.created"])),
  needing(["daemonsets", "pods", "times"], leadsTo("daemon-set.duplicate-pod-deleted",
    "if a node has two pods of a DaemonSet, one is eventually deleted", [87],
    prunesTheSecond, ["pods.", "object.seen"])),
  needing([...ofPods, "nodes"], alsoReading(["controllerrevisions"], always("daemon-set.status-matches-recent-state",
    "a DaemonSet's status matches its pods and the nodes at some recent revision",
    [], saysWhatWas, ["daemonsets.updated"]))),
  needing(["daemonsets", "leases", "times"], always(
    "daemon-set.observed-generation-monotonic", "a DaemonSet's observedGeneration never decreases",
    [], reportsInOrder("daemonsets"), ["daemonsets.updated"])),
  needing(["daemonsets"], alsoReading(["pods"], leadsTo("daemon-set.generation-observed",
    "a DaemonSet's observedGeneration eventually reaches its generation", [],
    isReportedOn("daemonsets"), ["daemonsets.", "object.seen"]))),
  needing(["daemonsets", "pods", "nodes"], alsoReading(["controllerrevisions"], eventually("daemon-set.converges",
    "at quiescence a DaemonSet's status is correct and each eligible node has its pod",
    [], isTrueAtRest, ["daemonsets."])))
]

export const situations: ReadonlyArray<Property> = [
  sometimes("daemon-set.pod-created-for-new-node", "a DaemonSet creates a pod for a new node", (history) => (line) => {
    const change = committed(line, "pods")
    const set = change?.type === "object.created" ? setOf(history, change.object) : undefined
    const node = set === undefined ? undefined : history.now.nodes.named(targetOf(change!.object) ?? "")
    return node !== undefined && history.now.nodes.first(node.metadata.uid)!.revision
      > history.now.daemonsets.first(set!.metadata.uid)!.revision
  }, ["pods.created"]),
  sometimes("daemon-set.rolled-out", "a DaemonSet rolls out a new template", () => (line) => {
    const change = committed(line, "daemonsets")
    const of = ({ status }: DaemonSet): number => status.updatedNumberScheduled ?? 0
    return change?.type === "object.updated" && of(change.object) < of(change.previous)
  }, ["daemonsets.updated"])
]
