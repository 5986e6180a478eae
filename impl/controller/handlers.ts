/**
 * controller/handlers: informer event handlers that enqueue keys and lower expectations.
 * Source: pkg/controller/replicaset/replica_set.go addPod, updatePod, deletePod, updateRS, deleteRS, v1.36; the other
 * controllers of owned objects have the same handlers.
 */
import { controllerOf } from "#impl/controller/references.ts"
import type { Handlers, Informer } from "#impl/informer.ts"
import { type ApiObject, kinds, type Resource } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"

export interface HandlerContext<O extends ApiObject> {
  readonly of: Resource
  readonly objects: Informer<O>
  /** A controller with expectations takes each update of a terminating object as its deletion. */
  readonly expects: boolean
  /** Whether the object may adopt the orphan. */
  readonly selects: (object: O, orphan: ApiObject) => boolean
  /** `isNew`: added or deleted, or the generation changed. Otherwise its status or an owned object changed. */
  readonly enqueue: (object: O, isNew?: boolean) => void
  readonly created: (object: O, owned: ApiObject) => void
  readonly deleted: (object: O, owned: ApiObject) => void
  /** Called when the object was deleted, or replaced by one with another UID. */
  readonly gone: (object: O) => void
}

/** Handlers for the controller's primary resource. */
export const objectHandlers = <O extends ApiObject>({ enqueue, gone }: HandlerContext<O>): Handlers<O> => ({
  added: (object) => enqueue(object, true),
  updated: (before, object) => {
    const isReplaced = before.metadata.uid !== object.metadata.uid
    if (isReplaced) gone(before)
    enqueue(object, isReplaced || before.metadata.generation !== object.metadata.generation)
  },
  deleted: (object) => {
    gone(object)
    enqueue(object, true)
  }
})

/** Handlers for the owned resource. */
export const ownedHandlers = <O extends ApiObject>(context: HandlerContext<O>): Handlers<ApiObject> => {
  const { enqueue, objects, of, selects } = context
  /** Returns the controlling owner, if the informer cache has it with the referenced UID. */
  const ownerOf = (owned: ApiObject): O | undefined => {
    const reference = controllerOf(owned)
    if (reference === undefined || reference.kind !== kinds[of].kind) return undefined
    const { namespace } = owned.metadata
    const found = objects.get(kinds[of].namespaced && namespace !== undefined ? `${namespace}/${reference.name}`
      : reference.name)
    return found?.metadata.uid === reference.uid ? found : undefined
  }
  /** Enqueues every object that selects the orphan, since any of them may adopt it. */
  const enqueueAdopters = (orphan: ApiObject): void => {
    for (const object of objects.values()) {
      if (object.metadata.namespace === orphan.metadata.namespace && selects(object, orphan)) enqueue(object)
    }
  }
  const deleted = (owned: ApiObject): void => {
    const owner = ownerOf(owned)
    if (owner === undefined) return
    context.deleted(owner, owned)
    enqueue(owner)
  }
  const added = (owned: ApiObject): void => {
    // After a restart or a delay, an object can already be terminating when the informer first observes it.
    if (owned.metadata.deletionTimestamp !== undefined) return deleted(owned)
    if (controllerOf(owned) === undefined) return enqueueAdopters(owned)
    const owner = ownerOf(owned)
    if (owner === undefined) return
    context.created(owner, owned)
    enqueue(owner)
  }
  const changed = (before: ApiObject, owned: ApiObject): void => {
    const hasControllerChanged = !equal(controllerOf(before), controllerOf(owned))
    const formerOwner = hasControllerChanged ? ownerOf(before) : undefined
    if (formerOwner !== undefined) enqueue(formerOwner)
    if (controllerOf(owned) !== undefined) {
      const owner = ownerOf(owned)
      if (owner !== undefined) enqueue(owner)
    } else if (hasControllerChanged || !equal(before.metadata.labels, owned.metadata.labels)) enqueueAdopters(owned)
  }
  return {
    added,
    updated: (before, owned) => {
      if (before.metadata.resourceVersion === owned.metadata.resourceVersion) return
      if (before.metadata.uid !== owned.metadata.uid) {
        deleted(before)
        added(owned)
      } else if (context.expects && owned.metadata.deletionTimestamp !== undefined) {
        deleted(owned)
        if (!equal(before.metadata.labels, owned.metadata.labels)) deleted(before)
      } else changed(before, owned)
    },
    deleted
  }
}
