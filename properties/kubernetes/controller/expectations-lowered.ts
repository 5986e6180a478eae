/**
 * A controller lowers its expectations for each write that fails, and for each other write that its informer observes.
 * Otherwise one failure would block it until the expectations expire five minutes later.
 * Source: pkg/controller/replicaset/replica_set.go manageReplicas, addPod, updatePod, deletePod, v1.36; the Job
 * controller has the same.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { type Controller, keyIn, objectsOf } from "#properties/kubernetes/controller/description.ts"
import { objectOfInstance } from "#properties/framework/event-objects.ts"
import type { History } from "#properties/framework/history.ts"
import type { View } from "#properties/framework/history/versioned.ts"
import {
  about, always, type Always, type Exemption, type MonitorResult, satisfied, type Violation
} from "#properties/framework/property.ts"
import type { CountExemption } from "#properties/framework/property/kinds.ts"

const namespaceTerminating: Exemption = {
  name: "namespace-terminating",
  reason: "A creation that a terminating namespace rejects stays expected. The owner is deleted with the namespace."
}

/**
 * The informer may have observed a deletion by another client before the expectation was set. It may also observe a pod
 * only when that is terminating, removed or released, and then does not count the pod for its owner.
 */
const observationUncertain: Exemption = { name: "observation-uncertain" }

/** A paused process cannot report within the instant. */
const processPaused: Exemption = { name: "process-paused" }

interface Expected {
  uid: string
  readonly since_ms: number
  isSyncing: boolean
  /** The revision of each creation that the informer has not observed yet. */
  readonly created: Map<string, number>
  readonly deleted: Set<string>
  /** When the last write was observed or failed. The controller must report satisfied expectations in that instant. */
  due_ms: number
}

type Expecting = Pick<Controller, "of" | "owns" | "queue">

class Lowered {
  readonly #controller: Expecting
  readonly #history: History
  readonly #exempted: CountExemption | undefined
  readonly #open = new ByActor<Expected>()
  readonly #uids = new ByActor<string>()

  constructor(controller: Expecting, history: History, exempted: CountExemption | undefined) {
    this.#controller = controller
    this.#exempted = exempted
    this.#history = history
  }

  line(line: Line): MonitorResult {
    const { at_ms, entity, event } = line
    const late = this.#late(at_ms)
    if (event.type === "process.crashed" || event.type === "process.stopped") {
      this.#open.forget(event.process)
      this.#uids.forget(event.process)
    } else if (event.type === "process.paused") {
      for (const [, expected] of this.#open.of(event.process)) {
        if (expected.due_ms < Infinity) this.#exempted?.(processPaused)
        expected.due_ms = Infinity
      }
    } else if (event.type === "reflector.listed" || event.type === "reflector.reported") {
      if (entity === this.#controller.owns) this.#observed(line, event.resourceVersion)
    } else if (keyIn(this.#controller.queue, entity) !== undefined) this.#onSync(line)
    return late ?? (event.type === "expectations.met" && keyIn(this.#controller.queue, entity) ? satisfied : undefined)
  }

  #onSync({ actor, at_ms, entity, event }: Line): void {
    switch (event.type) {
      case "sync.began":
        this.#uids.set(actor, entity, event.uid)
        return
      case "expectations.set":
        if (event.creates + event.deletes === 0) return
        this.#open.set(actor, entity, { uid: this.#uids.get(actor, entity) ?? "", since_ms: at_ms, isSyncing: true,
          created: new Map(), deleted: new Set(), due_ms: Infinity })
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
      if (event.reason === "NamespaceTerminating") this.#exempt(actor, entity, namespaceTerminating)
    } else if (event.type === "sync.ended") {
      expected.isSyncing = false
      if (expected.created.size + expected.deleted.size === 0) expected.due_ms = at_ms
    } else if (event.type === "sync.wrote" && event.resource === this.#controller.owns) {
      if (event.verb === "create") expected.created.set(event.uid, event.revision ?? Infinity)
      else if (event.verb === "delete") expected.deleted.add(event.uid)
    }
  }

  #observed({ actor, at_ms, seq }: Line, revision: number): void {
    const { of, owns } = this.#controller
    const owned = this.#history.view(actor, owns) as View<ApiObject>
    for (const [entity, expected] of [...this.#open.of(actor)]) {
      if (expected.isSyncing) continue
      // The event handlers ignore the dependents of a deleted owner.
      if ([this.#history.at(revision), this.#history.now].some((store) => store[of].get(expected.uid) === undefined)) {
        this.#open.take(actor, entity)
        continue
      }
      let isPredictable = true
      for (const [uid, createdAt] of expected.created) {
        if (createdAt > revision) continue
        const object = owned.get(uid)
        // If it was deleted, terminating or reassigned by now, the informer may never have observed its creation.
        if (object === undefined || hasDeletionTimestamp(object)
          || controllerOf(object)?.uid !== expected.uid) isPredictable = false
        else expected.created.delete(uid)
      }
      for (const uid of expected.deleted) {
        const object = owned.get(uid)
        if (object !== undefined && !hasDeletionTimestamp(object)) continue
        expected.deleted.delete(uid)
        const last = object ?? this.#history.view(actor, owns, { seq: seq - 1 }).get(uid)
        const final = object ?? owned.versions(uid).findLast((version) => version.object !== undefined)?.object
        const wasItsOwn = [last, final]
          .every((one) => one !== undefined && controllerOf(one)?.uid === expected.uid)
        if (!wasItsOwn || this.#wasDeletedBy(uid, expected.since_ms)) isPredictable = false
      }
      if (!isPredictable) this.#exempt(actor, entity, observationUncertain)
      else if (expected.created.size + expected.deleted.size === 0) expected.due_ms = Math.min(expected.due_ms, at_ms)
    }
  }

  #exempt(actor: string, entity: string, exemption: Exemption): void {
    this.#open.take(actor, entity)
    this.#exempted?.(exemption)
  }

  #wasDeletedBy(uid: string, at_ms: number): boolean {
    return objectsOf(this.#history.now, this.#controller.owns).versions(uid).some((version) => version.at_ms <= at_ms
      && (version.object === undefined || hasDeletionTimestamp(version.object)))
  }

  #late(at_ms: number): Violation | undefined {
    for (const [actor, entity, { due_ms }] of this.#open) {
      if (due_ms < at_ms) {
        return about([objectOfInstance(this.#history.now, { chart: "controller.expectations", entity })],
          `${actor} still waits for ${entity}, although every write was observed or had failed at ${due_ms} ms`)
      }
    }
    return undefined
  }
}

export const expectationsLowered = (
  { component, name, ...controller }: Expecting & Pick<Controller, "component" | "name">
): Always =>
  always(`${component}.expectations-lowered-correctly`,
    `the expectations of ${name} are lowered by failed writes and by changes that its informer observes`, [80],
    (history, _, exempted) => {
      const lowered = new Lowered(controller, history, exempted)
      return (line) => lowered.line(line)
    }, ["sync.began", "sync.wrote", "sync.failed", "sync.ended", "expectations.", "reflector.listed",
      "reflector.reported", "process.crashed", "process.stopped", "process.paused"], {
        trust: { taken: "its expectations, writes and failures: it must set expectations before it writes, and its "
          + "client reports the rest" }
      })
