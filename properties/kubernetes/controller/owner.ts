/** Connects the specification of a controller whose objects own pods to the facts of a run. */
import { controllerOf } from "#model/controller.ts"
import { ownerSelects } from "#model/controller/owner-selector.ts"
import { cachedIn, idleView, type OwnerView, type OwnerWrite } from "#model/controller/owner-view.ts"
import type { Line } from "#model/events.ts"
import { type ApiObject, keyOf, kinds } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { Specification, Work } from "#model/specification.ts"
import { backoff_ms } from "#model/work-queue.ts"
import { isClaimable, namesakeOfOrphan } from "#properties/kubernetes/controller/decisions.ts"
import { type OwnWrite, OwnWrites } from "#properties/kubernetes/controller/owner/own-writes.ts"
import {
  ExactSync,
  possibleViewsOf,
  type Sources,
  stableLeaderOf,
  type Timeless,
  type Workload
} from "#properties/kubernetes/controller/owner/views.ts"
import {
  isTakenAsOwn,
  ownerOfWrite,
  type Workloads,
  type Write,
  writeAt
} from "#properties/kubernetes/controller/owner/writes.ts"
import { delayedWrite, leaderChange } from "#properties/framework/specification/staleness.ts"
import { committed, type History, isChange } from "#properties/framework/history.ts"
import { viewLag_ms } from "#properties/framework/history/bounds.ts"
import { writerOf } from "#properties/framework/history/clients.ts"
import { Clocks } from "#properties/framework/history/clocks.ts"
import { PendingExpectations } from "#properties/kubernetes/controller/waiting.ts"
import type { Period } from "#properties/framework/history/periods.ts"
import type { Request } from "#properties/framework/history/requests.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import type { Sync } from "#properties/framework/history/syncs.ts"
import { isNamespaceTerminating, namespaceTerminating } from "#properties/framework/obstacles/creation.ts"
import type { Exemption } from "#properties/framework/property/kinds.ts"
import { atSomeTime } from "#properties/framework/specification/clock.ts"
import type { Component, Decision, Observer, Postponement } from "#properties/framework/specification/component.ts"

/** Where a view comes from. */
export interface Origin {
  /** The caches; undefined if the sync may have read those of other objects later. */
  readonly caches: Pick<Stored, "pods" | "replicasets"> | undefined
  /** Equal for two writes of one process. Undefined if the process is not known. */
  readonly process: string | undefined
  readonly isExact: boolean
}

/** The part of a view that is the controller's own, in one run. */
export interface Memory<Owner, View> {
  /** `origin` is absent for the view of the committed state. */
  readonly viewOf: (view: OwnerView<Owner>, origin?: Origin) => View
  /** Receives each write that a view allows. */
  readonly remember?: (view: View, own: OwnWrite, origin: Origin) => void
}

export interface OwnerController<Owner, View> extends Workloads {
  readonly name: string
  readonly queues: Component<View, never>["queues"]
  readonly reaction_ms: number
  readonly specification: Specification<View, OwnerWrite<Owner>>
  readonly ownerOf?: (object: never) => Owner
  /** The Unix times at which the rules begin to give other results. */
  readonly instantsOf: (view: View) => ReadonlyArray<number>
  /** The same pods in each other order that can change a decision. An informer lists them in any order. */
  readonly reordered?: (view: View) => ReadonlyArray<View>
  readonly memory: (history: History) => Memory<Owner, View>
}

/** A controller creates and deletes no pods until it has observed its last such writes, or they have expired. */
const unobservedWrite: Exemption = { name: "unobserved-write" }
/** A sync does this work even while its expectations are unsatisfied. */
const unconditional: ReadonlyArray<string> = ["status", "availability", "adoption", "release"]

type Allows<View> = (view: View) => boolean

class OwnerObserver<Owner, View> implements Observer<View, OwnerWrite<Owner>> {
  readonly #controller: OwnerController<Owner, View>
  readonly #history: History
  readonly #clocks: Clocks
  readonly #sources: Sources
  readonly #memory: Memory<Owner, View>
  readonly #syncs = new WeakMap<Sync<Request>, ExactSync>()

  constructor(history: History, controller: OwnerController<Owner, View>) {
    this.#controller = controller
    this.#history = history
    this.#clocks = history.part(Clocks)
    history.part(PendingExpectations)
    this.#memory = controller.memory(history)
    const ownerOf = (object: ApiObject): Workload => (controller.ownerOf?.(object as never) ?? object) as Workload
    this.#sources = { history, workloads: controller, ownWrites: new OwnWrites(history, controller.of), ownerOf }
  }

  readonly decisionAt = (line: Line): Decision<View, OwnerWrite<Owner>> | Exemption | undefined => {
    const { now, requests } = this.#history
    const { of, queues } = this.#controller
    const { event } = line
    if (!isChange(event) || (event.resource !== "pods" && event.resource !== of)) return undefined
    if (event.type === "object.deleted" && event.resource === of) this.#sources.ownWrites.forget(line.entity)
    const request = requests.at(line)
    const sync = request?.sync
    if (sync === undefined ? requests.wouldNameSync(line) : !queues.includes(sync.queue)) return undefined
    const write = writeAt(this.#history, line, this.#controller)
    if (write === undefined) return undefined
    const own: OwnWrite = { write, revision: event.revision, at_ms: line.at_ms, request }
    if (sync !== undefined) return this.#exactDecision(own, sync)
    const uid = ownerOfWrite(of, write) ?? namesakeOfOrphan(of, this.#history, line)?.metadata.uid
    if (uid === undefined || !isTakenAsOwn(this.#history, line, this.#controller, write)) return undefined
    return this.#possibleDecision(line, own, now[of].known(uid))
  }

  #typed(write: Write): OwnerWrite<Owner> {
    const { ownerOf } = this.#sources
    if (write.type !== "status.written") return write
    return { ...write, owner: ownerOf(write.owner) as Owner, previous: ownerOf(write.previous) as Owner }
  }

  #exactDecision(own: OwnWrite, sync: Sync<Request>): Decision<View, OwnerWrite<Owner>> | undefined {
    const { of, queues } = this.#controller
    const { at_ms, epoch_ms, views } = this.#history
    const caches = views.cachesOf(sync)
    const isOwnQueue = sync.queue === queues[0]
    const object = isOwnQueue ? caches[of].named(sync.key) : caches[of].get(ownerOfWrite(of, own.write) ?? "")
    // The other queue removes the finalizers of pods that have no owner.
    if (object === undefined && !isOwnQueue) return undefined
    const subject = object ?? ("pod" in own.write ? own.write.pod : (own.write as { owner: ApiObject }).owner)
    const someView = (allows: Allows<View>): boolean => {
      if (object === undefined) return false
      const state = this.#syncs.get(sync) ?? this.#begin(sync, caches, object)
      const view = state.viewFor(own.request!)
      const origin = { caches: state.hasClaimed ? undefined : caches, process: sync.process, isExact: true }
      const { ahead_ms, behind_ms } = this.#clocks.skew()
      const later = { from_ms: sync.wall_ms - behind_ms, to_ms: epoch_ms + at_ms + ahead_ms }
      const clock = state.hasClaimed ? later : { from_ms: sync.wall_ms, to_ms: sync.wall_ms }
      const isAllowed = this.#atSomeTime(view, clock, origin, own, allows)
      state.add(own)
      if (isOwnQueue) this.#sources.ownWrites.add(object, own)
      return isAllowed
    }
    return { write: this.#typed(own.write), subject, isExact: true, someView }
  }

  #begin(sync: Sync<Request>, caches: Stored, object: ApiObject): ExactSync {
    const state = new ExactSync(this.#sources, sync, cachedIn(caches.pods, this.#sources.ownerOf(object)))
    this.#syncs.set(sync, state)
    return state
  }

  #possibleDecision(
    line: Line,
    own: OwnWrite,
    subject: ApiObject | undefined
  ): Decision<View, OwnerWrite<Owner>> | Exemption {
    const history = this.#history
    const write = this.#typed(own.write)
    if (subject === undefined)
      return { write, subject: (own.write as { pod: Pod }).pod, isExact: false, someView: () => false }
    const someView = (allows: Allows<View>): boolean | Exemption => {
      const result = this.#somePossibleView(line, own, subject, allows)
      this.#sources.ownWrites.add(subject, own)
      if (result !== false || writerOf(line) !== undefined) return result
      // A recording does not show what came before it, nor which leader wrote.
      return (
        delayedWrite(history, line, subject.metadata.uid) ?? (stableLeaderOf(history) === undefined && leaderChange)
      )
    }
    return { write, subject, isExact: false, someView }
  }

  #somePossibleView(line: Line, own: OwnWrite, subject: ApiObject, allows: Allows<View>): boolean | Exemption {
    const history = this.#history
    const { of } = this.#controller
    const { write } = own
    const views = history.views.of(line, { isUntilCommit: true })
    const viewsWith = possibleViewsOf(this.#sources, line, views, { owner: subject, write })
    const { ahead_ms, behind_ms } = this.#clocks.skew()
    // The clock of an external process may be slightly ahead of the simulator's.
    const clock = {
      from_ms: history.epoch_ms + views.observedUntil_ms("pods") - behind_ms,
      to_ms: history.epoch_ms + history.at_ms + viewLag_ms + ahead_ms
    }
    const process = writerOf(line) === undefined ? stableLeaderOf(history) : views.process
    const isSibling = (other: ApiObject): boolean =>
      controllerOf(other) !== undefined && controllerOf(other)?.uid === controllerOf(subject)?.uid
    const isRanked = write.type === "pod.deleted" && controllerOf(subject) !== undefined
    // A Job's status is written on the condition that the Job is unchanged.
    const known = write.type === "status.written" && of === "jobs" ? write.previous : undefined
    const reads = {
      [of as "replicasets"]: {
        only: (other: ApiObject) => !known && (keyOf(other) === keyOf(subject) || (isRanked && isSibling(other)))
      },
      pods: {
        only: isRanked ? (pod: Pod) => pod.metadata.namespace === subject.metadata.namespace : isClaimable(subject)
      }
    }
    const result = views.allow(reads, (caches) => {
      const owners = (caches as Stored)[of]
      // After a conflict, Kubernetes writes a status to the object that then has the name.
      const byName = write.type === "status.written" ? owners.named(keyOf(subject)) : undefined
      const object = known ?? byName ?? owners.get(subject.metadata.uid)
      if (object === undefined) return false
      const origin = { caches, process, isExact: false }
      for (const view of viewsWith(this.#sources.ownerOf(object), caches.pods)) {
        if (this.#atSomeTime(view, clock, origin, own, allows)) return true
      }
      return false
    })
    return result
  }

  #atSomeTime(timeless: Timeless, clock: Period, origin: Origin, own: OwnWrite, allows: Allows<View>): boolean {
    const viewAt = (now_ms: number): View => this.#memory.viewOf({ ...timeless, now_ms } as OwnerView<Owner>, origin)
    const accepts = (view: View): boolean => {
      if (!allows(view) && this.#controller.reordered?.(view).some(allows) !== true) return false
      this.#memory.remember?.(view, own, origin)
      return true
    }
    return atSomeTime(clock, viewAt, this.#controller.instantsOf, accepts)
  }

  readonly viewOf = (store: Stored, subject: ApiObject): View => {
    const { at_ms, epoch_ms } = this.#history
    const view = idleView(cachedIn(store.pods, this.#sources.ownerOf(subject)), epoch_ms + at_ms)
    return this.#memory.viewOf(view as OwnerView<Owner>)
  }

  /** The pod's controller, or the workloads that may adopt it. */
  #ownersOf(pod: Pod): ReadonlyArray<ApiObject> {
    const { of } = this.#controller
    const owners = this.#history.now[of]
    const reference = controllerOf(pod)
    if (reference !== undefined)
      return reference.kind === kinds[of].kind ? [owners.get(reference.uid) ?? []].flat() : []
    return owners
      .by("namespace", pod.metadata.namespace)
      .filter((owner) => ownerSelects(this.#sources.ownerOf(owner).spec.selector, pod))
  }

  readonly subjectsAt = (line: Line): ReadonlyArray<string> => {
    if (committed(line, this.#controller.of) !== undefined) return [line.entity]
    const change = committed(line, "pods")
    if (change === undefined) return []
    const before = change.type === "object.updated" ? change.previous : change.object
    const isSame = before.metadata.ownerReferences === change.object.metadata.ownerReferences && controllerOf(before)
    const owners = new Set([...this.#ownersOf(change.object), ...(isSame ? [] : this.#ownersOf(before))])
    return Array.from(owners, ({ metadata }) => metadata.uid)
  }

  readonly keysOf = ({ event: { key, resource } }: Request): ReadonlyArray<string> => {
    const { now } = this.#history
    if (resource !== "pods") return [key]
    const [last] = [...now.pods.history(key)].flatMap(({ object }) => object ?? [])
    // The request for a pod with a generated name has only its namespace.
    const owners =
      last === undefined ? now[this.#controller.of].by("namespace", key.split("/")[0]!) : this.#ownersOf(last)
    return owners.map(keyOf)
  }

  /** A controller takes a creation that a terminating namespace refuses for done, and waits for it. */
  readonly waits = (owner: ApiObject, { name }: Work): ReadonlyArray<Postponement> => {
    if (unconditional.includes(name)) return []
    if (isNamespaceTerminating(this.#history, owner.metadata.namespace)) {
      return [{ exemption: namespaceTerminating, until_ms: Infinity }]
    }
    const { part, queues } = this.#controller
    const until_ms = this.#history.views.isReal(part)
      ? this.#sources.ownWrites.awaitedUntil_ms(owner)
      : this.#history.part(PendingExpectations).blockedUntil_ms(`${queues[0]}:${keyOf(owner)}`)
    return [{ exemption: unobservedWrite, until_ms }]
  }
}

export const ownerComponent = <Owner, View>(
  controller: OwnerController<Owner, View>
): Component<View, OwnerWrite<Owner>> => ({
  ...controller,
  process: "controller-manager",
  reads: [controller.of, "pods"],
  liveReads: [controller.of],
  backoff_ms: (failures) => backoff_ms(controller.queues[0], failures),
  observer: (history) => new OwnerObserver(history, controller)
})
