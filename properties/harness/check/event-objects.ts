/** The API objects that an event is about, and who is responsible for it. */
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { isChange } from "#properties/history.ts"
import { type ObjectRef, refOf } from "#properties/object-ref.ts"

export const objectsAt = ({ event }: Line): ReadonlyArray<ObjectRef> =>
  isChange(event) ? [refOf(event.object as ApiObject)] : []

export const actorAt = ({ actor, event }: Line): string => ("writer" in event ? event.writer : actor)
