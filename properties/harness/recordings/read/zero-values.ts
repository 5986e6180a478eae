/** Gives the objects of an external event the zero values that charts and properties rely on. */
import type { Line } from "#model/events.ts"
import { withZeroValues } from "#model/objects/zero-values.ts"
import { kindOf } from "#model/observed.ts"
import { isChange } from "#properties/framework/history.ts"

/** An object is completed once, although it occurs again as the `previous` of the next change. */
const cache = new WeakMap<object, object>()
const complete = <T extends object>(schema: string, object: T): T => {
  let completeObject = cache.get(object)
  if (completeObject === undefined) cache.set(object, completeObject = withZeroValues(schema, object))
  return completeObject as T
}

/** Returns the same line if its objects lack nothing. */
export const withCompleteObjects = (line: Line): Line => {
  const { event } = line
  // Events have two schemas, and only their metadata is read.
  const schema = isChange(event) && event.resource !== "events" ? kindOf(event.resource)?.schema : undefined
  if (schema === undefined || !isChange(event)) return line
  const object = complete(schema, event.object)
  if (event.type !== "object.updated") return object === event.object ? line : { ...line, event: { ...event, object } }
  const previous = complete(schema, event.previous)
  return object === event.object && previous === event.previous ? line
    : { ...line, event: { ...event, object, previous } }
}
