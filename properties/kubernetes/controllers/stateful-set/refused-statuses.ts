/**
 * Tracks the StatefulSets whose status the API server keeps refusing as invalid, among those that choose a new pod's
 * revision by that status and do not wait for the pod: Parallel, and RollingUpdate without `rollingUpdate`.
 */
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import type { StatefulSet } from "#properties/kubernetes/controllers/stateful-set/pods.ts"
import { committed, type Part } from "#properties/framework/history.ts"

const invalid = 422

/** The refusals without an accepted status between them. The bounds are the `seq` of events. */
export interface Refusals {
  readonly set: StatefulSet
  readonly first: number
  /** Infinity until the status changes, or the StatefulSet is deleted. */
  until: number
  count: number
}

const dependsOnStatus = ({ spec, status }: StatefulSet): boolean =>
  spec.podManagementPolicy === "Parallel" &&
  spec.updateStrategy.type === "RollingUpdate" &&
  spec.updateStrategy.rollingUpdate === undefined &&
  (status.currentReplicas ?? 0) > 0

export class RefusedStatuses implements Part {
  readonly hears = ["object.created", "object.updated", "object.deleted", "request.sent", "request.answered"] as const
  /** By key: the StatefulSets that depend on their status. */
  readonly #sets = new Map<string, StatefulSet>()
  /** By request: the key of the StatefulSet whose status it writes. */
  readonly #writing = new ByActor<string>()
  readonly #all: Array<Refusals> = []

  /** Returns the refusals that the event adds to, if any. */
  onEvent(line: Line): Refusals | undefined {
    const { actor, entity, event, seq } = line
    const change = committed(line, "statefulsets")
    if (change !== undefined) {
      const key = keyOf(change.object)
      const isTracked = change.type !== "object.deleted" && dependsOnStatus(change.object)
      if (isTracked) this.#sets.set(key, change.object)
      else this.#sets.delete(key)
      const open = this.#openOf(key)
      if (open !== undefined && (!isTracked || !equal(open.set.status, change.object.status))) open.until = seq
    } else if (event.type === "request.sent") {
      const isStatus = event.resource === "statefulsets" && event.subresource === "status"
      if (isStatus && !actor.startsWith("user/")) this.#writing.set(actor, entity, event.key)
    } else if (event.type === "request.answered") {
      const set = this.#sets.get(this.#writing.take(actor, entity) ?? "")
      if (set !== undefined && event.code === invalid) return this.#add(set, seq)
    }
    return undefined
  }

  #openOf(key: string): Refusals | undefined {
    return this.#all.find(({ set, until }) => until === Infinity && keyOf(set) === key)
  }

  #add(set: StatefulSet, seq: number): Refusals {
    let refusals = this.#openOf(keyOf(set))
    if (refusals === undefined) {
      refusals = { set, first: seq, until: Infinity, count: 0 }
      this.#all.push(refusals)
    }
    refusals.count++
    return refusals
  }

  /** The StatefulSets whose status was being refused at the event `seq`. */
  at(seq: number): ReadonlyArray<StatefulSet> {
    return this.#all.filter(({ first, until }) => first <= seq && seq <= until).map(({ set }) => set)
  }
}
