/** A controller plans no work for an object that, according to its informer cache, needs none. */
import type { Objects, Resource } from "#model/kinds.ts"
import type { Line } from "#model/events.ts"
import { ByActor } from "#properties/by-actor.ts"
import { keyIn } from "#properties/controller/description.ts"
import type { History } from "#properties/history.ts"
import type { Always } from "#properties/property.ts"
import { kept } from "#properties/property.ts"

export const needlessWorkEvents = ["reflector.listed", "reflector.reported", "sync.began", "sync.planned"]

/** `why` returns the reason that the object needs no work, or undefined if it may need some. */
export const noNeedlessWork = <R extends Resource>(
  queue: string, resource: R, why: (object: Objects[R]) => string | undefined
): Always["make"] => (history: History) => {
  const shown = new ByActor<number>()
  const seen = new ByActor<string | undefined>()
  return ({ actor, entity, event }: Line): string | number | undefined => {
    if (event.type === "reflector.listed" || event.type === "reflector.reported") {
      if (entity === resource) shown.set(actor, entity, event.resourceVersion)
      return undefined
    }
    if (keyIn(queue, entity) === undefined) return undefined
    if (event.type === "sync.began") {
      const objects = history.at(shown.get(actor, resource) ?? 0)[resource]
      const object = objects.get(event.uid) as Objects[R] | undefined
      seen.set(actor, entity, object === undefined ? undefined : why(object))
    }
    if (event.type !== "sync.planned") return undefined
    const reason = seen.get(actor, entity)
    return reason === undefined ? kept : `${actor} planned work for ${entity}, which ${reason}`
  }
}
