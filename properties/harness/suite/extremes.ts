/**
 * Sets one field of a created object to an extreme value that validation accepts: absent, empty, zero, negative or the
 * largest. The fields come from the table of fields, so a new row needs no generator.
 */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { type Field, type Struct, structOf } from "#model/objects/fields/tree.ts"
import { builtInKind } from "#model/kinds/catalogue.ts"
import { isRecord } from "#model/objects/record.ts"
import { resolved } from "#model/objects/zero-values.ts"
import { createdBy, creating, type Fields, isAcceptedFor } from "#harness/generate/sessions/created-objects.ts"

export const extremeKinds = ["absent", "empty", "zero", "negative", "largest"] as const
type Values = Partial<Record<(typeof extremeKinds)[number], unknown>>

export interface Extreme {
  readonly kind: keyof Values
  /** The path has no indexes. It stands for that field in every item of each list on the way. */
  readonly path: ReadonlyArray<string>
  /** Undefined removes the field. */
  readonly value: unknown
  /**
   * Whether the object has the field. Validation accepts some fields only beside others, and the values in several
   * items may be added up or compared.
   */
  readonly presence: "absent" | "once" | "repeated"
}

const largestInt32 = 2 ** 31 - 1
/** The largest int64 that a JavaScript number holds. */
const largestInt64 = 2 ** 63 - 1024
/** The largest value of these would ask for billions of pods. */
const podCounts: ReadonlySet<string> = new Set(["replicas", "minReplicas", "maxReplicas", "parallelism", "completions"])

const largestOf = ({ name, schema }: Field): Values => {
  // A run would have to wait for 68 years to decide a property with such a deadline.
  if (podCounts.has(name) || name.includes("Seconds")) return {}
  return { largest: "format" in schema && schema.format === "int64" ? largestInt64 : largestInt32 }
}

const valuesFor = (field: Field): Values => {
  const schema = resolved(field.schema)
  if (schema.type === "integer") return { zero: 0, negative: -1, ...largestOf(field) }
  if (schema.type === "boolean") return { zero: false, largest: true }
  if (schema.type === "string") return { empty: "" }
  if (schema.type === "array") return { empty: [] }
  // The schemas without a type are quantities, and values that are a number or a percentage.
  return schema.type === "object" ? { empty: {} } : { zero: 0, largest: "100%" }
}

/** An empty value of an absent field mostly means the same as its absence, so only a number or a flag is added. */
const extremesOf = (field: Field, parents: ReadonlyArray<Fields>): Values => {
  const { name, row, schema } = field
  if (row?.support !== "modelled" || row.gaps.length > 0) return {}
  if (parents.some((parent) => parent[name] !== undefined)) return { absent: undefined, ...valuesFor(field) }
  return schema.type === "integer" || schema.type === "boolean" ? valuesFor(field) : {}
}

const extremesBelow = (struct: Struct, parents: ReadonlyArray<Fields>): ReadonlyArray<Extreme> =>
  struct.fields.flatMap((field) => {
    const { inner, name } = field
    const children = parents.flatMap((parent) => parent[name]).filter(isRecord)
    const below = inner === undefined || children.length === 0 ? [] : extremesBelow(inner, children)
    const values = extremesOf(field, parents)
    const having = parents.filter((parent) => parent[name] !== undefined).length
    const presence = having === 0 ? "absent" : having === 1 ? "once" : "repeated"
    const own = extremeKinds.filter((kind) => kind in values)
    return [
      ...own.map((kind): Extreme => ({ kind, path: [name], value: values[kind], presence })),
      ...below.map((extreme) => ({ ...extreme, path: [name, ...extreme.path] }))
    ]
  })

/** The extremes of the step's object, whether or not validation accepts them. */
export const extremesIn = (step: SessionStep): ReadonlyArray<Extreme> => {
  const kind = builtInKind(step.request.resource)
  const object = createdBy(step)
  return kind === undefined || object === undefined ? [] : extremesBelow(structOf(kind.schema), [object])
}

export const withValue = (parent: unknown, [name, ...path]: Extreme["path"], value: unknown): unknown => {
  if (name === undefined) return value
  if (Array.isArray(parent)) return parent.map((item) => withValue(item, [name, ...path], value))
  if (!isRecord(parent)) return parent
  const { [name]: before, ...others } = parent
  const after = withValue(before, path, value)
  return after === undefined ? others : { ...others, [name]: after }
}

/** The largest accepted number up to `limit`, if the accepted ones are a range that includes 1. */
const largestAccepted = (limit: number, isAccepted: (value: number) => boolean): number => {
  if (isAccepted(limit)) return limit
  let accepted = 1
  let refused = Math.min(limit, Number.MAX_SAFE_INTEGER)
  while (refused - accepted > 1) {
    const middle = Math.floor((accepted + refused) / 2)
    if (isAccepted(middle)) accepted = middle
    else refused = middle
  }
  return accepted
}

/** Undefined if validation refuses the extreme. */
export const withExtreme = (step: SessionStep, { kind, path, value }: Extreme): SessionStep | undefined => {
  const objectWith = (given: unknown): unknown => withValue(createdBy(step), path, given)
  const isAccepted = (given: unknown): boolean => isAcceptedFor(step, objectWith(given))
  const chosen = kind === "largest" && typeof value === "number" ? largestAccepted(value, isAccepted) : value
  return isAccepted(chosen) ? creating(step, objectWith(chosen)) : undefined
}
