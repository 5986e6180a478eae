/**
 * A controller deletes an object's expectations when, and only when, that same object is deleted.
 * Source: pkg/controller/replicaset/replica_set.go deleteRS and syncReplicaSet, v1.36.
 */
import { Iterable } from "effect"
import { type ApiObject, keyOf } from "#model/kinds.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { type Controller, keyIn, objectsOf } from "#properties/kubernetes/controller/description.ts"
import { PendingExpectations } from "#properties/kubernetes/controller/waiting.ts"
import { retried_ms } from "#properties/framework/history/bounds.ts"
import {
  always, type Always, satisfied, leadsTo, type LeadsTo, needing, type Obligation, type Property
} from "#properties/framework/property.ts"

/** Expectations are kept by name, and the handler of a deletion may run after the first sync of a namesake. */
const reusedName = { name: "reused-name", aliasOf: "name-reused" }

const processEnds = ["process.crashed", "process.stopped"]

const keptUntilDeletion = ({ of, queue }: Controller): Always["make"] => ({ now }) => {
  const synced = new ByActor<string>()
  /** `isFirst` is true for the process's first expectations for that uid. */
  const expected = new ByActor<{ readonly uid: string; readonly isFirst: boolean }>()
  return ({ actor, entity, event }) => {
    if (event.type === "process.crashed" || event.type === "process.stopped") {
      synced.forget(event.process)
      return void expected.forget(event.process)
    }
    const key = keyIn(queue, entity)
    if (key === undefined) return undefined
    if (event.type === "sync.began") return void synced.set(actor, key, event.uid)
    const last = expected.get(actor, key)
    if (event.type === "expectations.set") {
      const uid = synced.get(actor, key) ?? ""
      return void expected.set(actor, key, { uid, isFirst: last?.uid !== uid })
    }
    if (last === undefined || now[of].get(last.uid) === undefined) return satisfied
    // Expectations are keyed by name, and the delete handler may run after the first sync of a new object.
    return last.isFirst && Iterable.some(objectsOf(now, of).history(key), ({ object }) => object === undefined)
      ? reusedName : `${actor} deleted the expectations of ${key}, which still exists`
  }
}

const eventuallyDeleted = ({ of, queue }: Controller): LeadsTo["make"] => (history) => {
  const waits = history.part(PendingExpectations)
  const open = new Map<string, Obligation & { readonly isOpen: () => boolean }>()
  return {
    line: ({ at_ms, event, seq }) => {
      const by = history.able.actor("controller-manager")
      if (event.type !== "object.deleted" || by === undefined) return 0
      const entity = `${queue}:${keyOf(event.object as ApiObject)}`
      const since = waits.since(by, entity)
      if (since === undefined) return 0
      open.set(entity, { objects: [event.object as ApiObject],
        entity, since_ms: at_ms, within_ms: retried_ms, seq, by, reads: [of],
        detail: `${by} still has the expectations that it set at ${Math.round(since.at_ms)} ms`,
        isOpen: () => waits.since(by, entity) === since })
      return 1
    },
    open: () => [...open.values()].filter(({ isOpen }) => isOpen())
  }
}

export const expectationsDeleted = (controller: Controller): ReadonlyArray<Property> => {
  const { component, name, of } = controller
  return [
    always(`${component}.expectations-kept-until-deletion`,
      `the expectations of ${name} are deleted only after it is deleted`, [], keptUntilDeletion(controller),
      ["sync.began", "expectations.set", "expectations.forgotten", ...processEnds], {
        trust: { taken: "which ReplicaSet it was syncing when it set expectations: that must be the one in its "
          + "informer cache" }
      }),
    needing([of, "controllers", "processes"], leadsTo(`${component}.expectations-deleted`,
      `the expectations of ${name} that was deleted are eventually deleted`, [], eventuallyDeleted(controller),
      [`${of}.deleted`], {
        trust: { unchecked: "that it deleted its expectations: no other event shows its memory; it must report "
          + "setting them before it writes" }, within: retried_ms }))
  ]
}
