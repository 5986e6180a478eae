/**
 * What wakes an unschedulable pod may help it.
 *
 * Source: the plugins' queueing hints (isSchedulableAfterNodeChange and the like: QueueSkip unless the node passes and
 * what the plugin reads of it has changed), scheduling_queue.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import { hasClaims } from "#model/controllers/volume-protection.ts"
import type { Pod } from "#model/objects/pod.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { committed, type History } from "#properties/history.ts"
import { ByActor } from "#properties/by-actor.ts"
import { domainOf, keysOf, mattersTo, movesCompany, nobody } from "#properties/scheduler/around.ts"
import { priorityOf, type Sums } from "#properties/scheduler/fit.ts"
import { type KnownNode, plugins } from "#properties/scheduler/plugins.ts"
import { podsSince, sameRecord, Snapshots, taintText } from "#properties/scheduler/snapshot.ts"

interface Happening {
  readonly kind: "nodeAdded" | "nodeUpdated" | "nodeDeleted" | "assignedPodAdded" | "assignedPodDeleted"
  readonly at_ms: number
  readonly before?: KnownNode | undefined
  readonly after?: KnownNode
  /** The pod that came or went. */
  readonly pod?: Pod | undefined
  /** It never came: a node was kept for it, which kept off only those that are no more urgent. */
  readonly isNominee?: boolean
  /** Its informer showed it. Else it is the copy that was placed, or nominated, however long ago. */
  readonly isShown?: boolean
}

/** The spread of pods compares taints whole: one that went and came again is another (DeepEqual in its hint). */
const taintsOf = ({ node }: KnownNode): string =>
  (node.spec.taints ?? []).map((taint) => `${taintText(taint)}@${taint.timeAdded ?? ""}`).join(",")
/** There is more of something that the pod asks for. */
const hasGrown = ({ spec }: Pod, before: KnownNode, after: KnownNode): boolean =>
  Object.entries(requestsOf(spec)).some(([resource, amount]) => amount > 0
    && (after.allocatable[resource] ?? 0) > (before.allocatable[resource] ?? 0))
const empty: Sums = new Map()
const looksAtPods: ReadonlySet<string> = new Set(["PodTopologySpread", "InterPodAffinity"])

/** What the plugins say that look at the pods around: another node is another domain, or another place in one. */
const changesDomains = ({ after, before, kind }: Happening, plugin: string, pod: Pod): boolean => {
  if (kind === "nodeDeleted") return plugin === "PodTopologySpread"
  if (after === undefined) return true
  if (plugin === "InterPodAffinity") return movesCompany(pod, before?.node, after.node)
  return before === undefined || taintsOf(before) !== taintsOf(after) ||
    [...keysOf(pod)].some((key) => domainOf(before.node, key) !== domainOf(after.node, key))
}

/** May it help a pod that this plugin refused? What the judge cannot tell counts as help. */
const mayHelp = (happening: Happening, plugin: string, pod: Pod): boolean => {
  const { after, before, isNominee, kind, pod: other } = happening
  if (kind === "assignedPodAdded" || kind === "assignedPodDeleted") {
    if (other === undefined) return true
    return !(isNominee === true && priorityOf(other) < priorityOf(pod))
      && mattersTo(plugin, pod, other, kind === "assignedPodAdded")
  }
  if (after?.node.metadata.uid === "" || before?.node.metadata.uid === "") return true
  if (looksAtPods.has(plugin)) return changesDomains(happening, plugin, pod)
  const says = plugins.get(plugin)
  if (after === undefined || says === undefined || says(pod, nobody)(after, empty).length > 0) return false
  // A node that did not refuse the pod before cannot help it now.
  return before === undefined || (plugin === "NodeResourcesFit" ? hasGrown(pod, before, after)
    : says(pod, nobody)(before, empty).length > 0)
}

interface Preempted {
  readonly uid: string
  readonly at_ms: number
  readonly hasFailed: boolean
  readonly meanwhile: ReadonlyArray<Happening>
}

interface Preempting {
  readonly since_ms: number
  /** What has happened since the pod was taken, and how much of it before others were asked to go. */
  readonly seen: Array<Happening>
  readonly before: number
}

/** What happens before the eyes of each scheduler that may wake pods. */
class Happenings {
  readonly #now: History["now"]
  readonly snapshots: Snapshots
  /** Pods as they were before and after their labels changed: a scheduler says no line of when it sees that. */
  readonly #relabelled: Array<{ readonly revision: number; readonly pods: ReadonlyArray<Pod> }> = []
  /** By scheduler: the revision of its last cycle. By pod: what that was when it was taken; nothing older is news. */
  readonly #shown = new Map<string, number>()
  readonly taken = new ByActor<number>()
  readonly last = new Map<string, Happening>()
  /** Of whose victims it was heard last that they were asked to go. */
  readonly preempted = new Map<string, Preempted>()
  /** By the pod for which others are being asked to go. */
  readonly #preempting = new ByActor<Preempting>()
  /** Since the pod in its cycle was taken. */
  readonly inFlight = new Map<string, Array<Happening>>()

  constructor(history: History) {
    this.#now = history.now
    this.snapshots = new Snapshots(history)
  }

  line(line: Line): void {
    const { actor, at_ms, entity, event } = line
    const pod = committed(line, "pods")
    if (pod?.type === "object.updated") {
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
        this.#add(actor, { kind: "nodeDeleted", at_ms, before })
        return
      case "schedulerCache.confirmed":
      case "schedulerCache.corrected":
        this.#add(actor, { kind: "assignedPodAdded", at_ms, pod: this.#now.pods.known(entity),
          isShown: event.type === "schedulerCache.confirmed" })
        return
      case "schedulerCache.removed":
      case "schedulerCache.forgotten":
      case "podNomination.ended":
      case "podBinding.failed":
        this.#add(actor, { kind: "assignedPodDeleted", at_ms, pod: this.#now.pods.known(entity),
          isNominee: event.type === "podNomination.ended", isShown: event.type === "schedulerCache.removed" })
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
      // What was kept for it until its preemption began is not what it waits for. What the API shows of that before, or
      // later, is news like any other.
      case "podNomination.began": {
        const own = this.#preempting.get(actor, entity)
        if (own?.since_ms !== at_ms || own.seen.length === own.before) return
        if (own.seen.at(-1)!.pod?.metadata.uid === entity) own.seen.pop()
        return
      }
      case "scheduling.began":
        this.#shown.set(actor, event.revision)
        return
      case "schedulingQueue.popped":
        this.inFlight.set(actor, [])
        this.taken.set(actor, entity, this.#shown.get(actor) ?? 0)
        return
      case "schedulingQueue.removed":
        this.taken.take(actor, entity)
        return
      case "process.crashed":
      case "process.stopped":
        this.last.delete(event.process)
        this.inFlight.delete(event.process)
        this.#shown.delete(event.process)
        for (const known of [this.#preempting, this.taken]) known.forget(event.process)
        return
      default:
    }
  }

  /** The pod has other labels, or one that matters to it has: it may be nearer to others, or farther from them. */
  areLabelsNewTo(actor: string, pod: Pod, plugins: ReadonlyArray<string>): boolean {
    const looking = plugins.filter((plugin) => looksAtPods.has(plugin))
    const shown = this.taken.get(actor, pod.metadata.uid) ?? 0
    const matters = (other: Pod): boolean => other.metadata.uid === pod.metadata.uid
      || looking.some((plugin) => mattersTo(plugin, pod, other, true) || mattersTo(plugin, pod, other, false))
    return looking.length > 0 && this.#relabelled.some(({ pods, revision }) => revision > shown && pods.some(matters))
  }

  #add(actor: string, happening: Happening): void {
    this.last.set(actor, happening)
    this.inFlight.get(actor)?.push(happening)
    for (const [, { seen }] of this.#preempting.of(actor)) seen.push(happening)
  }
}

/** "an unschedulable pod is woken only by what may help it". */
export const wokenByWhatHelps = (history: History): (line: Line) => string | undefined => {
  const { now } = history
  const happenings = new Happenings(history)
  const refused = new ByActor<ReadonlyArray<string>>()
  /** By labels that it or the other has had since it was taken: its informer may show them so still. */
  const mightHaveHelped = (actor: string, last: Happening, by: ReadonlyArray<string>, pod: Pod): boolean => {
    const taken = happenings.taken.get(actor, pod.metadata.uid) ?? 0
    const others = last.pod === undefined ? [] : podsSince(history, last.pod, last.isShown === true ? taken : 0)
    return others.some((other) => podsSince(history, pod, taken).some((one) =>
      by.some((plugin) => mayHelp({ ...last, pod: other }, plugin, one))))
  }
  const helps = (actor: string, one: Happening, by: ReadonlyArray<string>, pod: Pod): boolean =>
    by.some((plugin) => mayHelp(one, plugin, pod)) || mightHaveHelped(actor, one, by, pod)
  const isMoreTolerant = (actor: string, { metadata: { uid }, spec: { tolerations = [] } }: Pod): boolean => {
    const tried = history.at(happenings.taken.get(actor, uid) ?? 0).pods.get(uid) ?? now.pods.first(uid)?.object
    return tolerations.length > (tried?.spec.tolerations?.length ?? 0)
  }
  return (line) => {
    const { actor, at_ms, entity, event } = line
    happenings.line(line)
    switch (event.type) {
      case "process.crashed":
      case "process.stopped":
        refused.forget(event.process)
        return undefined
      case "schedulingQueue.returned": {
        refused.set(actor, entity, event.plugins)
        if (event.reason === "error" || !event.woken) return undefined
        const pod = now.pods.get(entity)
        const seen = happenings.inFlight.get(actor) ?? []
        if (pod === undefined || hasClaims(pod) || happenings.areLabelsNewTo(actor, pod, event.plugins)
          || isMoreTolerant(actor, pod) || seen.some((one) => helps(actor, one, event.plugins, pod))) {
          return undefined
        }
        return `${actor} tries ${pod.metadata.name} again, refused by ${event.plugins}, though nothing helped meanwhile`
      }
      case "schedulingQueue.woken": {
        const last = happenings.last.get(actor)
        const pod = now.pods.get(entity)
        // What becomes of claims no line of a scheduler says; who has just gone had some, too.
        const known = now.pods.known(entity)
        if (known !== undefined && hasClaims(known)) return undefined
        if (event.by === "assignedPodUpdated" || event.by === "podUpdated") {
          return pod === undefined || happenings.areLabelsNewTo(actor, pod, refused.get(actor, entity) ?? [])
            || isMoreTolerant(actor, pod) ? undefined
            : `${actor} wakes ${entity} by ${event.by}, which cannot help it`
        }
        if (event.by === "preemptionEnded") {
          const ended = happenings.preempted.get(actor)
          if (ended?.uid !== entity || ended.at_ms !== at_ms) {
            return `${actor} wakes ${entity} after its preemption, which has not ended`
          }
          const by = refused.get(actor, entity) ?? []
          return ended.hasFailed || pod === undefined || happenings.areLabelsNewTo(actor, pod, by)
            || isMoreTolerant(actor, pod) || ended.meanwhile.some((one) => helps(actor, one, by, pod)) ? undefined
            : `${actor} wakes ${pod.metadata.name} before those have gone whom it pushes out, though nothing helped`
        }
        if (last === undefined || last.at_ms !== at_ms || last.kind !== event.by) {
          return `${actor} wakes ${entity} by ${event.by}, which has not happened`
        }
        const by = refused.get(actor, entity) ?? []
        return pod === undefined || helps(actor, last, by, pod) ? undefined
          : `${actor} wakes ${pod.metadata.name}, refused by ${by}, by ${event.by}, which cannot help it`
      }
      default:
        return undefined
    }
  }
}
