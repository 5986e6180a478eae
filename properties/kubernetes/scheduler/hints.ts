/**
 * An unschedulable pod is requeued only by an event that may help it.
 *
 * Source: the plugins' queueing hints (isSchedulableAfterNodeChange and the like: QueueSkip unless the node passes and
 * what the plugin reads of it has changed), scheduling_queue.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import type { Pod } from "#model/objects/pod.ts"
import { heldRequestsOf, mayBeResized } from "#model/objects/pod/resize.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { hasAnyClaims } from "#model/scheduler/devices/inventory.ts"
import { priorityOf, type Sums } from "#model/scheduler/fit.ts"
import { changesAffinity, domainOf, keysOf, mattersTo, noNeighbours } from "#model/scheduler/inter-pod-constraints.ts"
import { type KnownNode, plugins } from "#model/scheduler/plugins.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { type Exemption, type MonitorResult, satisfied } from "#properties/framework/property.ts"
import { podsSince, sameRecord, Snapshots, taintText } from "#properties/kubernetes/scheduler/snapshot.ts"

interface ClusterEvent {
  readonly kind: "nodeAdded" | "nodeUpdated" | "nodeDeleted" | "assignedPodAdded" | "assignedPodDeleted"
  readonly at_ms: number
  readonly before?: KnownNode | undefined
  readonly after?: KnownNode
  /** The pod that was added or deleted. */
  readonly pod?: Pod | undefined
  /** The pod was only nominated to the node, which blocked only pods of equal or lower priority. */
  readonly isNominee?: boolean
  /** The pod came from the informer. Otherwise it is the version that was placed or nominated, however old. */
  readonly isFromInformer?: boolean
}

/** PodTopologySpread compares whole taints, so a re-added taint counts as a change (DeepEqual in its hint). */
const taintsOf = ({ node }: KnownNode): string =>
  (node.spec.taints ?? []).map((taint) => `${taintText(taint)}@${taint.timeAdded ?? ""}`).join(",")
/** True if the node has more of a resource that the pod requests. */
const hasGrown = ({ spec }: Pod, before: KnownNode, after: KnownNode): boolean =>
  Object.entries(requestsOf(spec)).some(([resource, amount]) => amount > 0
    && (after.allocatable[resource] ?? 0) > (before.allocatable[resource] ?? 0))
const empty: Sums = new Map()
const interPodPlugins: ReadonlySet<string> = new Set(["PodTopologySpread", "InterPodAffinity"])
/** Each other plugin gets a hint that always requeues for a change of taints (buildQueueingHintMap in scheduler.go). */
const taintPlugins: ReadonlySet<string> = new Set(["NodeUnschedulable", "PodTopologySpread", "TaintToleration"])

/** The hint of the inter-pod plugins: a node event may add a domain or move a node between domains. */
const changesDomains = ({ after, before, kind }: ClusterEvent, plugin: string, pod: Pod): boolean => {
  if (kind === "nodeDeleted") return plugin === "PodTopologySpread"
  if (after === undefined) return true
  if (plugin === "InterPodAffinity") return changesAffinity(pod, before?.node, after.node)
  return before === undefined || taintsOf(before) !== taintsOf(after) ||
    [...keysOf(pod)].some((key) => domainOf(before.node, key) !== domainOf(after.node, key))
}

/** True if the event may make a pod schedulable that this plugin rejected, or if that cannot be decided. */
const queueingHint = (change: ClusterEvent, plugin: string, pod: Pod): boolean => {
  const { after, before, isNominee, kind, pod: other } = change
  if (kind === "assignedPodAdded" || kind === "assignedPodDeleted") {
    if (other === undefined) return true
    return !(isNominee === true && priorityOf(other) < priorityOf(pod))
      && mattersTo(plugin, pod, other, kind === "assignedPodAdded")
  }
  if (after?.node.metadata.uid === "" || before?.node.metadata.uid === "") return true
  const changesTaints = before !== undefined && after !== undefined && taintsOf(before) !== taintsOf(after)
  if (changesTaints && !taintPlugins.has(plugin)) return true
  if (interPodPlugins.has(plugin)) return changesDomains(change, plugin, pod)
  const filter = plugins.get(plugin)
  if (after === undefined || filter === undefined || filter(pod, noNeighbours)(after, empty).length > 0) return false
  // A node that did not reject the pod before cannot help it now.
  return before === undefined || (plugin === "NodeResourcesFit" ? hasGrown(pod, before, after)
    : filter(pod, noNeighbours)(before, empty).length > 0)
}

interface Preempted {
  readonly uid: string
  readonly at_ms: number
  readonly hasFailed: boolean
  readonly meanwhile: ReadonlyArray<ClusterEvent>
}

interface Preempting {
  readonly since_ms: number
  /** The events since the pod was popped, and how many of them preceded the preemption. */
  readonly seen: Array<ClusterEvent>
  readonly before: number
}

/** Tracks the cluster events that each scheduler observes and that may requeue pods. */
class ClusterEvents {
  readonly #now: History["now"]
  readonly snapshots: Snapshots
  /** Pods before and after a label change. A scheduler emits no event when it observes one. */
  readonly #relabelled: Array<{ readonly revision: number; readonly pods: ReadonlyArray<Pod> }> = []
  /** The pods whose requests a resize has lowered. */
  readonly #shrunk: Array<{ readonly revision: number; readonly pod: Pod; readonly resources: Array<string> }> = []
  /** `#cycleRevisions`: by scheduler, its last cycle's revision. `taken`: by pod, that revision when it was popped. */
  readonly #cycleRevisions = new Map<string, number>()
  readonly taken = new ByActor<number>()
  readonly last = new Map<string, ClusterEvent>()
  /** By scheduler: the preemption that ended last. */
  readonly preempted = new Map<string, Preempted>()
  /** By preemptor: the preemptions in progress. */
  readonly #preempting = new ByActor<Preempting>()
  /** By scheduler: the events since the pod in its cycle was popped. */
  readonly inFlight = new Map<string, Array<ClusterEvent>>()

  constructor(history: History) {
    this.#now = history.now
    this.snapshots = new Snapshots(history)
  }

  line(line: Line): void {
    const { actor, at_ms, entity, event } = line
    const pod = committed(line, "pods")
    if (pod?.type === "object.updated") {
      this.#noteShrinking(pod.previous, pod.object, pod.revision)
      const { labels = {} } = pod.object.metadata
      const { labels: before } = pod.previous.metadata
      if (before !== labels && !sameRecord(before, labels)) {
        this.#relabelled.push({ revision: pod.revision, pods: [pod.previous, pod.object] })
      }
      return
    }
    const before = event.type.startsWith("schedulerNode.") ? this.snapshots.of(actor).nodes.get(entity) : undefined
    this.snapshots.line(line)
    switch (event.type) {
      case "schedulerNode.changed": {
        const after = this.snapshots.of(actor).nodes.get(entity)!
        this.#add(actor, before === undefined ? { kind: "nodeAdded", at_ms, after }
          : { kind: "nodeUpdated", at_ms, before, after })
        return
      }
      case "schedulerNode.removed":
        return this.#add(actor, { kind: "nodeDeleted", at_ms, before })
      case "schedulerCache.confirmed":
      case "schedulerCache.corrected":
        this.#add(actor, { kind: "assignedPodAdded", at_ms, pod: this.#now.pods.known(entity),
          isFromInformer: event.type === "schedulerCache.confirmed" })
        return
      case "schedulerCache.removed":
      case "schedulerCache.forgotten":
      case "podNomination.ended":
      case "podBinding.failed":
        this.#add(actor, { kind: "assignedPodDeleted", at_ms, pod: this.#now.pods.known(entity),
          isNominee: event.type === "podNomination.ended", isFromInformer: event.type === "schedulerCache.removed" })
        return
      case "preemption.began": {
        const seen = [...this.inFlight.get(actor) ?? []]
        this.#preempting.set(actor, entity, { since_ms: at_ms, seen, before: seen.length })
        return
      }
      case "preemption.ended":
        this.preempted.set(actor, { uid: entity, at_ms, hasFailed: event.hasFailed,
          meanwhile: this.#preempting.take(actor, entity)?.seen ?? [] })
        return
      // The end of the pod's own previous nomination, as its preemption begins, cannot help it. Changes to the
      // nomination that are observed earlier or later count like any other event.
      case "podNomination.began": {
        const own = this.#preempting.get(actor, entity)
        if (own?.since_ms !== at_ms || own.seen.length === own.before) return
        if (own.seen.at(-1)!.pod?.metadata.uid === entity) own.seen.pop()
        return
      }
      case "scheduling.began":
        this.#cycleRevisions.set(actor, event.revision)
        return
      case "schedulingQueue.popped":
        this.inFlight.set(actor, [])
        this.taken.set(actor, entity, this.#cycleRevisions.get(actor) ?? 0)
        return
      case "schedulingQueue.removed":
        this.taken.take(actor, entity)
        return
      case "process.crashed":
      case "process.stopped":
        this.last.delete(event.process)
        this.inFlight.delete(event.process)
        this.#cycleRevisions.delete(event.process)
        for (const table of [this.#preempting, this.taken]) table.forget(event.process)
        return
      default:
    }
  }

  /** True if the labels of the pod, or of a pod that matters to it, have changed since it was popped. */
  areLabelsNewTo(actor: string, pod: Pod, plugins: ReadonlyArray<string>): boolean {
    const interPod = plugins.filter((plugin) => interPodPlugins.has(plugin))
    const poppedRevision = this.taken.get(actor, pod.metadata.uid) ?? 0
    const matters = (other: Pod): boolean => other.metadata.uid === pod.metadata.uid
      || interPod.some((plugin) => mattersTo(plugin, pod, other, true) || mattersTo(plugin, pod, other, false))
    return interPod.length > 0
      && this.#relabelled.some(({ pods, revision }) => revision > poppedRevision && pods.some(matters))
  }

  #noteShrinking(before: Pod, pod: Pod, revision: number): void {
    if (!mayBeResized(pod)) return
    const held = heldRequestsOf(pod)
    const resources = Object.entries(heldRequestsOf(before))
      .flatMap(([resource, amount]) => (held[resource] ?? 0) < amount ? resource : [])
    if (resources.length > 0) this.#shrunk.push({ revision, pod, resources })
  }

  /** True if the pod itself has shrunk since it was popped, or a bound pod in a resource that it requests. */
  isResizeNewTo(actor: string, { metadata: { uid }, spec }: Pod, plugins: ReadonlyArray<string>): boolean {
    const poppedRevision = this.taken.get(actor, uid) ?? 0
    return plugins.includes("NodeResourcesFit") && this.#shrunk.some(({ pod, resources, revision }) =>
      revision > poppedRevision && (pod.metadata.uid === uid || resources.some((name) => requestsOf(spec)[name]! > 0)))
  }

  #add(actor: string, change: ClusterEvent): void {
    this.last.set(actor, change)
    this.inFlight.get(actor)?.push(change)
    for (const [, { seen }] of this.#preempting.of(actor)) seen.push(change)
  }
}

/** The scheduler records no events about claims, so the cause of such a pod's wake-up is unknown. */
const claimEvents: Exemption = { name: "pod-with-claims" }
/** The pod has been deleted, so the trace no longer shows what it waited for. */
const podDeleted: Exemption = { name: "pod-deleted" }

export const wakeUpIsJustified = (history: History): (line: Line) => MonitorResult => {
  const { now } = history
  const clusterEvents = new ClusterEvents(history)
  const rejectingPlugins = new ByActor<ReadonlyArray<string>>()
  /** Tries every version of the pod since it was popped, and of the event's pod: the informer may have any of them. */
  const hintQueuesAnyVersion = (actor: string, last: ClusterEvent, by: ReadonlyArray<string>, pod: Pod): boolean => {
    const taken = clusterEvents.taken.get(actor, pod.metadata.uid) ?? 0
    const since = last.isFromInformer === true ? taken : 0
    const others = last.pod === undefined ? [undefined] : podsSince(history, last.pod, since)
    return others.some((other) => podsSince(history, pod, taken).some((one) =>
      by.some((plugin) => queueingHint({ ...last, pod: other }, plugin, one))))
  }
  const hintQueues = (actor: string, one: ClusterEvent, by: ReadonlyArray<string>, pod: Pod): boolean =>
    by.some((plugin) => queueingHint(one, plugin, pod)) || hintQueuesAnyVersion(actor, one, by, pod)
  const isMoreTolerant = (actor: string, { metadata: { uid }, spec: { tolerations = [] } }: Pod): boolean => {
    const tried = history.at(clusterEvents.taken.get(actor, uid) ?? 0).pods.get(uid) ?? now.pods.first(uid)?.object
    return tolerations.length > (tried?.spec.tolerations?.length ?? 0)
  }
  /** `events`: the cluster events that the scheduler may have acted on. */
  const check = ({ actor, entity }: Line, events: ReadonlyArray<ClusterEvent>, mayBeUpdate: boolean, what: string) => {
    const pod = now.pods.get(entity)
    const by = rejectingPlugins.get(actor, entity) ?? []
    if (pod === undefined) return podDeleted
    return events.some((one) => hintQueues(actor, one, by, pod))
      || (mayBeUpdate && (clusterEvents.areLabelsNewTo(actor, pod, by) || isMoreTolerant(actor, pod)
        || clusterEvents.isResizeNewTo(actor, pod, by))) ? satisfied
      : `${actor} requeued pod ${pod.metadata.name}, rejected by ${by}, ${what}`
  }
  return (line) => {
    const { actor, at_ms, entity, event } = line
    clusterEvents.line(line)
    if (event.type === "process.crashed" || event.type === "process.stopped") rejectingPlugins.forget(event.process)
    else if (event.type === "schedulingQueue.returned") rejectingPlugins.set(actor, entity, event.plugins)
    const isRequeued = event.type === "schedulingQueue.woken"
      || (event.type === "schedulingQueue.returned" && event.reason !== "error" && event.woken)
    if (!isRequeued) return undefined
    const known = now.pods.known(entity)
    if (known !== undefined && hasAnyClaims(known)) return claimEvents
    const useless = "although no event could help it"
    const inFlight = clusterEvents.inFlight.get(actor) ?? []
    if (event.type !== "schedulingQueue.woken") return check(line, inFlight, true, useless)
    if (event.by === "preemptionEnded") {
      const ended = clusterEvents.preempted.get(actor)
      if (ended?.uid !== entity || ended.at_ms !== at_ms) {
        return `${actor} requeued pod ${entity} for the end of its preemption, which has not ended`
      }
      return ended.hasFailed ? satisfied
        : check(line, ended.meanwhile, true, `before its victims were removed, ${useless}`)
    }
    const what = `on ${event.by}, which cannot help it`
    if (["assignedPodUpdated", "podUpdated", "podResized"].includes(event.by)) return check(line, [], true, what)
    const last = clusterEvents.last.get(actor)
    return last?.at_ms === at_ms && last.kind === event.by ? check(line, [last], false, what)
      : `${actor} requeued pod ${entity} on ${event.by}, which did not happen`
  }
}
