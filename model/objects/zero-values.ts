/**
 * Restores the fields that Go reads as zero values when they are absent. kube-apiserver always writes them (`lastState:
 * {}`, `status: {}`), and the model's types rely on that, but other servers, exporters and editors may leave them out.
 * A field is restored if its published schema gives it a default or requires it.
 */
import schemas from "#model/objects/schemas.json" with { type: "json" }

export interface Schema {
  readonly $ref?: string
  readonly allOf?: ReadonlyArray<Schema>
  readonly type?: string
  readonly default?: unknown
  readonly required?: ReadonlyArray<string>
  readonly properties?: Readonly<Record<string, Schema>>
  readonly items?: Schema
}
const published: ReadonlyMap<string, Schema> = new Map(Object.entries(schemas as Record<string, Schema>))

/** Follows a reference to a published schema. */
export const resolved = (schema: Schema): Schema => {
  const ref = schema.$ref ?? schema.allOf?.[0]?.$ref
  return ref === undefined ? schema : published.get(ref.slice(ref.lastIndexOf("/") + 1)) ?? {}
}

/** What to restore in a struct, and which of its fields are structs or lists of structs. */
interface Plan {
  readonly zeros: ReadonlyArray<readonly [field: string, zero: unknown]>
  readonly inner: ReadonlyMap<string, Schema>
}
const plans = new Map<Schema, Plan>()

const zeroOf = (field: Schema, isRequired: boolean): unknown => field.default
  ?? (!isRequired ? undefined : field.type === "array" ? [] : resolved(field).properties === undefined ? undefined : {})

const planOf = (struct: Schema): Plan => {
  let plan = plans.get(struct)
  if (plan !== undefined) return plan
  const fields = Object.entries(struct.properties ?? {})
  plans.set(struct, plan = {
    zeros: fields.map(([name, field]) => [name, zeroOf(field, struct.required?.includes(name) === true)] as const)
      .filter(([, zero]) => zero !== undefined),
    inner: new Map(fields.map(([name, field]) => [name, resolved(field.items ?? field)] as const)
      .filter(([, { properties }]) => properties !== undefined))
  })
  return plan
}

const restored = (value: unknown, struct: Schema): unknown => {
  if (typeof value !== "object" || value === null) return value
  if (Array.isArray(value)) {
    const items = value.map((item) => restored(item, struct))
    return items.every((item, i) => item === value[i]) ? value : items
  }
  const { inner, zeros } = planOf(struct)
  let fields = value as Readonly<Record<string, unknown>>
  for (const [name, zero] of zeros) if (fields[name] === undefined) fields = { ...fields, [name]: zero }
  for (const name in fields) {
    const schema = inner.get(name)
    const restoredValue = schema === undefined ? fields[name] : restored(fields[name], schema)
    if (restoredValue !== fields[name]) fields = { ...fields, [name]: restoredValue }
  }
  return fields
}

/** The object with its zero values; the same object if it lacks none. `schema`: a name in schemas.json. */
export const withZeroValues = <T>(schema: string, object: T): T => restored(object, published.get(schema) ?? {}) as T
