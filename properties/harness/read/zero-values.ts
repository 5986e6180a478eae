/** Gives the objects of an external event the zero values that charts and properties rely on. */
import type { Line } from "#model/events.ts"
import { withZeroValues } from "#model/objects/zero-values.ts"
import { kindOf } from "#model/observed.ts"
import { isChange } from "#properties/history.ts"

/** An object is completed once, although it occurs again as the `previous` of the next change. */
const done = new WeakMap<object, object>()
const completed = <T extends object>(schema: string, object: T): T => {
  let whole = done.get(object)
  if (whole === undefined) done.set(object, whole = withZeroValues(schema, object))
  return whole as T
}

/** Returns the same line if its objects lack nothing. */
export const withCompleteObjects = (line: Line): Line => {
  const { event } = line
  // Events have two schemas, and only their metadata is read.
  const schema = isChange(event) && event.resource !== "events" ? kindOf(event.resource)?.schema : undefined
  if (schema === undefined || !isChange(event)) return line
  const object = completed(schema, event.object)
  if (event.type !== "object.updated") return object === event.object ? line : { ...line, event: { ...event, object } }
  const previous = completed(schema, event.previous)
  return object === event.object && previous === event.previous ? line
    : { ...line, event: { ...event, object, previous } }
}
