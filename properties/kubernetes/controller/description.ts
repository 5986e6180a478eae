/** Describes a controller to the shared properties: what it reconciles, and what it owns. */
import { controllerOf } from "#model/controller.ts"
import type { Line } from "#model/events.ts"
import { type ApiObject, type Objects, type Resource } from "#model/kinds.ts"
import { type History, isChange } from "#properties/framework/history.ts"
import type { View } from "#properties/framework/history/versioned.ts"

export interface Controller<R extends Resource = Resource, W extends Resource = Resource> {
  /** The component in the ids of its properties: "replica-set". */
  readonly component: string
  /** How the sentences of properties refer to the owner: "a ReplicaSet". */
  readonly name: string
  readonly queue: string
  readonly of: R
  readonly owns: W
  /** Returns the key of a dependent's owner. By default the owner is the uid in the controller reference. */
  readonly ownerOf?: (owned: Objects[W]) => string | undefined
  /** Whether the owner may adopt and keep the dependent. If absent, it neither adopts nor releases. */
  readonly selects?: (object: Objects[R], owned: Objects[W]) => boolean
  /** The Unix time at which a dependent requires a sync of its owner even if nothing changes. */
  readonly due_ms?: (object: Objects[R], owned: Objects[W]) => number | undefined
}

/** The objects of a resource that is known only at run time. */
export const objectsOf = (stored: History["now"], resource: Resource) =>
  stored[resource] as View<ApiObject, "owner" | "namespace">

/** The identity of the dependent's owner: its uid, or its key if dependents do not refer to a uid. */
const ownerOf = (controller: Controller, owned: ApiObject): string | undefined =>
  controller.ownerOf === undefined ? controllerOf(owned)?.uid : controller.ownerOf(owned)

/** The owner with that identity. */
const ownerIn = (controller: Controller, owners: View<ApiObject>, identity: string): ApiObject | undefined =>
  controller.ownerOf === undefined ? owners.get(identity) : owners.named(identity)

/** The existing owners that a committed change concerns: the object itself, or its owners before and after. */
export const ownersAffected = (controller: Controller, { now }: History, { event }: Line): ReadonlyArray<ApiObject> => {
  if (!isChange(event)) return []
  const object = event.object as ApiObject
  if (event.resource === controller.of) return event.type === "object.deleted" ? [] : [object]
  if (event.resource !== controller.owns) return []
  const after = ownerOf(controller, object)
  const before = event.type === "object.updated" ? ownerOf(controller, event.previous as ApiObject) : after
  return (before === after ? [after] : [before, after]).flatMap((identity) =>
    identity === undefined ? [] : ownerIn(controller, objectsOf(now, controller.of), identity) ?? [])
}

/** Returns "default/web" for "replicaset:default/web", or undefined for another queue. */
export const keyIn = (queue: string, entity: string): string | undefined =>
  entity[queue.length] === ":" && entity.startsWith(queue) ? entity.slice(queue.length + 1) : undefined

/** True for the garbage collector's queues. Their keys are uids, and a live read precedes each sync. */
export const isCollectors = (entity: string): boolean => entity.startsWith("garbage_collector_")
