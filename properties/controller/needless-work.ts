/** A controller plans no work for an object that, according to its informer cache, needs none. */
import type { Objects, Resource } from "#model/kinds.ts"
import { ByActor } from "#properties/by-actor.ts"
import { keyIn } from "#properties/controller/description.ts"
import { type Always, satisfied } from "#properties/property.ts"

export const needlessWorkEvents = ["sync.began", "sync.planned"]

/** `reasonToSkip` returns the reason that the object needs no work, or undefined if it may need some. */
export const noNeedlessWork = <R extends Resource>(
  queue: string, resource: R, reasonToSkip: (object: Objects[R]) => string | undefined
): Always["make"] => (history) => {
  const began = new ByActor<{ readonly seq: number; readonly uid: string }>()
  return ({ actor, entity, event, seq }) => {
    if (keyIn(queue, entity) === undefined) return undefined
    if (event.type === "sync.began") return void began.set(actor, entity, { seq, uid: event.uid })
    const sync = began.get(actor, entity)
    const object = sync && history.view(actor, resource, sync).get(sync.uid) as Objects[R] | undefined
    const reason = object && reasonToSkip(object)
    return reason === undefined ? satisfied : `${actor} planned work for ${entity}, which ${reason}`
  }
}
