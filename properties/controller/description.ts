/** Describes a controller to the shared properties: what it reconciles, what it owns and which writes are valid. */
import { controllerOf, type Written } from "#model/controller.ts"
import type { Line } from "#model/events.ts"
import { type ApiObject, keyOf, type Objects, type Resource } from "#model/kinds.ts"

/** A numeric status field, and the dependents that it counts. */
export interface Figure<O, W> {
  readonly name: string
  readonly said: (object: O) => number
  readonly counts: (owned: W, object: O) => boolean
  /** True if the value also depends on elapsed time. It is then checked only at quiescence. */
  readonly isSlow?: (object: O) => boolean
}

export interface Controller<R extends Resource, W extends Resource> {
  /** The component in the ids of its properties: "replica-set". */
  readonly component: string
  /** In a sentence: "a ReplicaSet". */
  readonly name: string
  readonly queue: string
  readonly of: R
  readonly owns: W
  /** Returns the key of a dependent's owner. By default the owner is the uid in the controller reference. */
  readonly ownerOf?: (owned: Objects[W]) => string | undefined
  /** The controller may sync again before its informers have observed its writes. */
  readonly isForgetful?: true
  readonly counts: (owned: Objects[W]) => boolean
  /** Whether the owner may adopt and keep the dependent. If absent, it neither adopts nor releases. */
  readonly selects?: (object: Objects[R], owned: Objects[W]) => boolean
  /** The desired number of active dependents. Never called for a terminating owner. */
  readonly wants: (object: Objects[R]) => number
  /** How long a pod must be Ready before the status counts it as available. */
  readonly minReadySeconds?: (object: Objects[R]) => number | undefined
  readonly status: ReadonlyArray<Figure<Objects[R], Objects[W]>>
  /** Returns why the latest write is invalid, given the owner and its dependents in the informer caches. */
  readonly lawful: (
    object: Objects[R], owned: ReadonlyArray<Objects[W]>, written: Written<Objects[W]>
  ) => string | undefined
  /** The simulated time at which a dependent requires a sync of its owner even if nothing changes. */
  readonly due_ms?: (object: Objects[R], owned: Objects[W]) => number | undefined
  /** The delay between an event and the sync that it triggers. */
  readonly delay_ms?: number
}

export const ownerOf = <R extends Resource, W extends Resource>(
  ruled: Controller<R, W>, owned: Objects[W]
): string | undefined => ruled.ownerOf === undefined ? controllerOf(owned)?.uid : ruled.ownerOf(owned)

/** The value that `ownerOf` returns for this object's dependents. */
export const identityOf = <R extends Resource, W extends Resource>(
  ruled: Controller<R, W>, object: ApiObject
): string => ruled.ownerOf === undefined ? object.metadata.uid : keyOf(object)

export interface Change {
  readonly resource: string
  readonly revision: number
  /** Undefined for a deletion. */
  readonly object: ApiObject | undefined
  readonly previous: ApiObject | undefined
}
/** Returns the committed change that the event records, if any. */
export const changeOf = ({ event }: Line): Change | undefined => {
  if (event.type === "object.created") {
    return { resource: event.resource, revision: event.revision, object: event.object, previous: undefined }
  }
  if (event.type === "object.updated") {
    return { resource: event.resource, revision: event.revision, object: event.object, previous: event.previous }
  }
  // The object existed before the trace began, so this is neither a creation nor an adoption.
  if (event.type === "object.seen") {
    return { resource: event.resource, revision: event.revision, object: event.object, previous: event.object }
  }
  if (event.type !== "object.deleted") return undefined
  return { resource: event.resource, revision: event.revision, object: undefined, previous: event.object }
}

/** Returns "default/web" for "replicaset:default/web", or undefined for another queue. */
export const keyIn = (queue: string, entity: string): string | undefined =>
  entity[queue.length] === ":" && entity.startsWith(queue) ? entity.slice(queue.length + 1) : undefined

/** True for the garbage collector's queues. Their keys are uids, and a live read precedes each sync. */
export const isCollectors = (entity: string): boolean => entity.startsWith("garbage_collector_")
