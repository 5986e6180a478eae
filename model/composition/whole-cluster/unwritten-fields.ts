/**
 * The fields that Kubernetes writes and the search may not. A design that reads one would silently get undefined. So
 * its functions get copies of the objects in which each such field, while it is absent, has a getter that reports it.
 */
import type { Stored } from "#model/composition/requests.ts"
import { type WrittenFields, writtenFields } from "#model/composition/written-fields.ts"

export interface UnwrittenField {
  /** Its name in model/default-components.ts. */
  readonly component: string
  readonly kind: string
  readonly path: string
}

/** The getters are not enumerable, so copying or comparing the object reports nothing. */
export const withGetters = (object: Stored, onRead: (field: UnwrittenField) => void): Stored => {
  const { kind } = object
  const rows = (writtenFields[kind] ?? []).filter(({ written }) => written === "if read" || written === "rarely")
  if (rows.length === 0) return object
  const copy = { ...object } as Partial<Record<WrittenFields["part"], object>>
  for (const { part } of rows) copy[part] = { ...copy[part] }
  for (const { component, fields, part } of rows) {
    for (const field of fields.filter((name) => Reflect.get(copy[part]!, name) === undefined)) {
      const get = (): void => onRead({ component, kind, path: `${part}.${field}` })
      Object.defineProperty(copy[part], field, { get, enumerable: false })
    }
  }
  for (const { part } of rows) Object.freeze(copy[part])
  return Object.freeze(copy) as Stored
}
