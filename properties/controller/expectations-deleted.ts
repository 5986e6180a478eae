/**
 * A controller deletes an object's expectations only after that same object is deleted.
 * Exemption: expectations are keyed by name, and the delete handler may run after the first sync of a new object with
 * that name.
 * Source: pkg/controller/replicaset/replica_set.go deleteRS and syncReplicaSet, v1.36.
 */
import type { Line } from "#model/events.ts"
import { type ApiObject, keyOf, type Resource } from "#model/kinds.ts"
import { ByActor } from "#properties/by-actor.ts"
import { keyIn } from "#properties/controller/description.ts"
import type { History } from "#properties/history.ts"

export const heardByForgetting = (of: Resource): ReadonlyArray<string> => [`${of}.deleted`, "sync.began",
  "expectations.set", "expectations.forgotten", "process.crashed", "process.stopped"]

export const forgetsOnlyTheGone = ({ of, queue }: { readonly of: Resource; readonly queue: string }) =>
  ({ now }: History): ((line: Line) => string | undefined) => {
    const looked = new ByActor<string>()
    /** `isFirst` is true for the process's first expectations for that uid. */
    const expected = new ByActor<{ readonly uid: string; readonly isFirst: boolean }>()
    const vacated = new Set<string>()
    return ({ actor, entity, event }) => {
      if (event.type === "process.crashed" || event.type === "process.stopped") {
        looked.forget(event.process)
        return void expected.forget(event.process)
      }
      if (event.type === "object.deleted") return void vacated.add(keyOf(event.object as ApiObject))
      const key = keyIn(queue, entity)
      if (key === undefined) return undefined
      if (event.type === "sync.began") return void looked.set(actor, key, event.uid)
      const last = expected.get(actor, key)
      if (event.type === "expectations.set") {
        const uid = looked.get(actor, key) ?? ""
        return void expected.set(actor, key, { uid, isFirst: last?.uid !== uid })
      }
      return last === undefined || now[of].get(last.uid) === undefined || (last.isFirst && vacated.has(key)) ? undefined
        : `${actor} deleted the expectations of ${key}, which still exists`
    }
  }
