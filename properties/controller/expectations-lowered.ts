/**
 * A controller lowers its expectations for each write that fails, and for each other write that its informer observes.
 * Otherwise one failure would block it until the expectations expire five minutes later.
 * Exemptions:
 * - A creation that a terminating namespace rejects stays expected. The owner is deleted with the namespace.
 * - The informer may have observed a deletion by another client before the expectation was set.
 * - If the controller adopts and deletes a pod and observes only the removal, it never sees the pod as its own.
 * - A pod that was released before its deletion has no owner.
 * Source: pkg/controller/replicaset/replica_set.go manageReplicas, addPod, updatePod, deletePod, v1.36; the Job
 * controller has the same.
 */
import { isGoing } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import type { Line } from "#model/events.ts"
import type { ApiObject, Objects, Resource } from "#model/kinds.ts"
import { ByActor } from "#properties/by-actor.ts"
import { keyIn, type Controller } from "#properties/controller/description.ts"
import type { History } from "#properties/history.ts"
import type { View } from "#properties/history/kept.ts"
import type { Served } from "#properties/history/store.ts"

interface Expected {
  uid: string
  readonly since_ms: number
  isSyncing: boolean
  /** The revision of each creation that the informer has not observed yet. */
  readonly made: Map<string, number>
  readonly deleted: Set<string>
  /** When the last write was observed or failed. The controller must report satisfied expectations in that instant. */
  due_ms: number
}

type Expecting<R extends Resource, W extends Resource> = Pick<Controller<R, W>, "of" | "owns" | "queue">

class Lowered<R extends Resource, W extends Resource> {
  readonly #ruled: Expecting<R, W>
  readonly #history: History
  readonly #open = new ByActor<Expected>()
  readonly #uids = new ByActor<string>()
  /** By actor: the revision of its informer cache of dependents. */
  readonly #shownTo = new Map<string, number>()

  constructor(ruled: Expecting<R, W>, history: History) {
    this.#ruled = ruled
    this.#history = history
  }

  line(line: Line): string | undefined {
    const { actor, at_ms, entity, event } = line
    const late = this.#late(at_ms)
    if (event.type === "process.crashed" || event.type === "process.stopped") {
      this.#open.forget(event.process)
      this.#uids.forget(event.process)
      this.#shownTo.delete(event.process)
    } else if (event.type === "process.paused") {
      // A paused process cannot report within the instant.
      for (const [, expected] of this.#open.of(event.process)) expected.due_ms = Infinity
    } else if (event.type === "reflector.listed" || event.type === "reflector.reported") {
      if (entity === this.#ruled.owns) this.#shown(actor, event.resourceVersion, at_ms)
    } else if (keyIn(this.#ruled.queue, entity) !== undefined) this.#told(line)
    return late
  }

  #told({ actor, at_ms, entity, event }: Line): void {
    switch (event.type) {
      case "sync.began":
        this.#uids.set(actor, entity, event.uid)
        return
      case "expectations.set":
        if (event.creates + event.deletes === 0) return
        this.#open.set(actor, entity, { uid: this.#uids.get(actor, entity) ?? "", since_ms: at_ms, isSyncing: true,
          made: new Map(), deleted: new Set(), due_ms: Infinity })
        return
      case "expectations.met":
      case "expectations.expired":
      case "expectations.forgotten":
        this.#open.take(actor, entity)
        return
    }
    const expected = this.#open.get(actor, entity)
    if (expected === undefined) return
    if (event.type === "sync.failed") {
      if (event.reason === "NamespaceTerminating") this.#open.take(actor, entity)
    } else if (event.type === "sync.ended") {
      expected.isSyncing = false
      if (expected.made.size + expected.deleted.size === 0) expected.due_ms = at_ms
    } else if (event.type === "sync.wrote" && event.resource === this.#ruled.owns) {
      if (event.verb === "create") expected.made.set(event.uid, event.revision ?? Infinity)
      else if (event.verb === "delete") expected.deleted.add(event.uid)
    }
  }

  #shown(actor: string, revision: number, at_ms: number): void {
    const { of, owns } = this.#ruled
    const then: Served = this.#history.at(revision)
    const owned = then[owns] as View<Objects[W], "owner" | "node">
    const before = this.#shownTo.get(actor) ?? 0
    this.#shownTo.set(actor, revision)
    for (const [entity, expected] of [...this.#open.of(actor)]) {
      if (expected.isSyncing) continue
      // The event handlers ignore the dependents of a deleted owner.
      if (then[of].get(expected.uid) === undefined || this.#history.now[of].get(expected.uid) === undefined) {
        this.#open.take(actor, entity)
        continue
      }
      let isKnown = true
      for (const [uid, made] of expected.made) {
        if (made > revision) continue
        const object = owned.get(uid) as ApiObject | undefined
        // If it was deleted, terminating or reassigned by now, the informer may never have observed its creation.
        if (object === undefined || isGoing(object) || controllerOf(object)?.uid !== expected.uid) isKnown = false
        else expected.made.delete(uid)
      }
      for (const uid of expected.deleted) {
        const object = owned.get(uid) as ApiObject | undefined
        if (object !== undefined && !isGoing(object)) continue
        expected.deleted.delete(uid)
        const last = object ?? this.#as(uid, before)
        this.#history.at(revision)
        const went = object ?? owned.versions(uid).findLast((version) => version.object !== undefined)?.object
        const wasItsOwn = [last, went as ApiObject | undefined]
          .every((one) => one !== undefined && controllerOf(one)?.uid === expected.uid)
        if (!wasItsOwn || this.#wentBefore(uid, expected.since_ms)) isKnown = false
      }
      if (!isKnown) this.#open.take(actor, entity)
      else if (expected.made.size + expected.deleted.size === 0) expected.due_ms = Math.min(expected.due_ms, at_ms)
    }
  }

  #as(uid: string, revision: number): ApiObject | undefined {
    return this.#history.at(revision)[this.#ruled.owns].get(uid) as ApiObject | undefined
  }

  #wentBefore(uid: string, at_ms: number): boolean {
    const now: Served = this.#history.now
    const owned = now[this.#ruled.owns] as View<Objects[W], "owner" | "node">
    return owned.versions(uid).some((version) => version.at_ms <= at_ms
      && (version.object === undefined || isGoing(version.object as ApiObject)))
  }

  #late(at_ms: number): string | undefined {
    for (const [actor, entity, { due_ms }] of this.#open) {
      if (due_ms < at_ms) {
        return `${actor} still waits for ${entity}, although every write was observed or had failed at ${due_ms} ms`
      }
    }
    return undefined
  }
}

export const heardByLowered = ["sync.began", "sync.wrote", "sync.failed", "sync.ended", "expectations.",
  "reflector.listed", "reflector.reported", "process.crashed", "process.stopped", "process.paused"]

/** Expectations are lowered by failed writes and by the changes that the informer observes. */
export const lowersWhatFailed = <R extends Resource, W extends Resource>(ruled: Expecting<R, W>) =>
  (history: History): ((line: Line) => string | undefined) => {
    const lowered = new Lowered(ruled, history)
    return (line) => lowered.line(line)
  }
