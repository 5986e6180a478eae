/**
 * The uids of pods that a client other than the kubelet force-deleted (grace period 0), from API server
 * events. The client is a user or the garbage collector, whose deletions other properties check.
 *
 * No event has the options of a deletecollection, which apply to each listed pod (DeleteCollection in apiserver
 * registry/generic/registry/store.go, v1.36). A user's counts as forced for the pods whose grace period it sets to 0.
 * The namespace controller's never does: it sends no grace period.
 */
import type { Line } from "#model/events.ts"
import type { Pod } from "#model/objects/pod.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import type { History } from "#properties/framework/history.ts"
import { isByControllerManager, type Request } from "#properties/framework/history/requests.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"

const isUsersCollectionDeletion = (request: Request): boolean =>
  request.event.verb === "deletecollection" && !isByControllerManager(request)

export class Forced {
  readonly hears = ["write.requested", "write.done", "write.refused", "write.outcomeUnknown", "object.created",
    "object.seen", "object.updated", "object.deleted", "process.crashed", "process.stopped"] as const
  readonly #moment: Moment
  readonly #history: History
  readonly #present = new Map<string, string>()
  /** The keys of in-flight deletions without a UID precondition: they affect whichever pod has the name. */
  readonly #open = new ByActor<string>()
  /** By uid: the sequence number of the first forced deletion. */
  readonly #since = new Map<string, number>()

  constructor(moment: Moment, history: History) {
    this.#moment = moment
    this.#history = history
  }

  onEvent(line: Line): void {
    const { actor, entity, event, seq } = line
    switch (event.type) {
      case "write.requested": {
        if (event.verb !== "delete" || event.resource !== "pods") return
        if (event.grace !== 0 || event.agent === "kubelet") return
        const uid = this.#present.get(event.key)
        if (event.uid === "") this.#open.set(actor, entity, event.key)
        return uid === undefined || (event.uid !== "" && event.uid !== uid) ? undefined : this.#mark(uid, seq)
      }
      case "object.seen":
      case "object.created":
        if (event.resource !== "pods") return
        this.#present.set(event.key, entity)
        // Every deletion of such a pod has the grace period 0.
        if ((event.object as Pod).spec.terminationGracePeriodSeconds === 0) this.#mark(entity, seq)
        for (const [, , key] of this.#open) if (key === event.key) this.#mark(entity, seq)
        return
      case "object.updated":
        if (event.resource !== "pods" || (event.object as Pod).metadata.deletionGracePeriodSeconds !== 0) return
        return this.#history.requests.of(line).some(isUsersCollectionDeletion) ? this.#mark(entity, seq) : undefined
      case "object.deleted":
        if (this.#present.get(event.key) === entity) this.#present.delete(event.key)
        return
      case "process.crashed":
      case "process.stopped":
        return this.#open.forget(event.process)
      default:
        this.#open.take(actor, entity)
    }
  }
  #mark(uid: string, seq: number): void {
    if (!this.#since.has(uid)) this.#since.set(uid, seq)
  }

  has(uid: string): boolean {
    return (this.#since.get(uid) ?? Infinity) <= this.#moment.seq
  }
}
