/** Lists the fields of a sample object that sequences edit, and gives the object with another value of one. */
import type { ScriptObject } from "#model/events/steps.ts"
import { builtInResourceOf } from "#model/kinds/catalogue.ts"
import { isRecord } from "#model/objects/record.ts"
import { knownTypeOf } from "#harness/modes/controller/trials/sequences/known-types.ts"
import { entrySchemaOf, type FieldSchema, inferred } from "#harness/modes/controller/trials/sequences/schemas.ts"
import { childSlot, completed, itemSlot, type Slot } from "#harness/modes/controller/trials/sequences/values.ts"

/** A field, or the first item of a list. */
interface Part {
  readonly key: string | 0
  readonly slot: Slot
}

export interface Field {
  /** "spec.ports[].name". */
  readonly path: string
  readonly parts: ReadonlyArray<Part>
  readonly slot: Slot
  readonly isRequired: boolean
  /** True if its description says that it is read only when the object is created. */
  readonly isFixed: boolean
  /** True inside one of Kubernetes' own types, which a controller mostly copies. */
  readonly isEmbedded: boolean
}

const depth_max = 10
const fixedDescriptions = [
  /immutable|(can ?not|can't|may not|must not|should not) be (changed|updated|modified)/i,
  /only (be )?(\w+ ){0,2}(at|on|during|when) (the )?(\w+ )?(creat|initiali|bootstrap|first)/i
]
const switchName = /^(enabled?|create)$/

export const isAnnotation = (path: string): boolean => path.startsWith("metadata.annotations.")

const pathOf = (parts: ReadonlyArray<Part>): string =>
  parts.map(({ key }, index) => (key === 0 ? "[]" : index === 0 ? key : `.${key}`)).join("")

const innerParts = (slot: Slot): ReadonlyArray<Part> => {
  const { current, schema } = slot
  const known = knownTypeOf(schema)
  if (known !== undefined && known.fields === undefined) return []
  if (schema.type === "array") return [{ key: 0, slot: itemSlot(slot) }]
  const entry = entrySchemaOf(schema)
  if (entry !== undefined) {
    const keys = Object.keys(isRecord(current) ? current : {})
    const shown = keys.length === 0 && entry.properties !== undefined ? ["alpha"] : keys.slice(0, 4)
    return shown.map((key) => ({ key, slot: childSlot(slot, key, entry) }))
  }
  return Object.entries(schema.properties ?? {})
    .filter(([key]) => (known?.fields?.includes(key) ?? true) && key !== "status")
    .map(([key, inner]) => ({ key, slot: childSlot(slot, key, inner) }))
}

function* fieldsBelow(parent: Field): Iterable<Field> {
  if (parent.parts.length >= depth_max) return
  for (const part of innerParts(parent.slot)) {
    const parts = [...parent.parts, part]
    const { description = "", type } = part.slot.schema
    const field: Field = {
      path: pathOf(parts),
      parts,
      slot: part.slot,
      isRequired: part.key === 0 || parent.slot.schema.required?.includes(part.key) === true,
      isFixed:
        parent.isFixed ||
        (type !== "object" && fixedDescriptions.some((pattern) => pattern.test(description)) && !parent.isEmbedded),
      isEmbedded: parent.isEmbedded || knownTypeOf(parent.slot.schema)?.fields !== undefined
    }
    // The list itself stands for a new item, or one that is a struct.
    const isItem = part.key === 0 && (part.slot.current === undefined || type === "object")
    // Without its containers, or with made-up ones, a pod template is only a bad value.
    const holdsContainers = type === "object" && JSON.stringify(part.slot.current ?? "").includes('"containers":')
    if (!isItem && !holdsContainers) yield field
    yield* fieldsBelow(field)
  }
}

/** A controller of a built-in kind is usually told what to do by labels and annotations. */
const metadataSchema = (object: ScriptObject, keys: ReadonlyArray<string>): FieldSchema => {
  const { annotations = {}, labels = {} } = object.metadata as { annotations?: object; labels?: object }
  const all = [...keys.map((key) => [key, ""] as const), ...Object.entries(annotations)]
  const own = Object.fromEntries(all.filter(([key]) => !key.startsWith("plimsoll/")))
  const isBuiltIn = builtInResourceOf(object.apiVersion, object.kind) !== undefined
  return inferred({
    ...(Object.keys(own).length > 0 && { annotations: own }),
    ...(isBuiltIn && Object.keys(labels).length > 0 && { labels })
  })
}

/** `annotations` are keys that the object need not have. */
export const rootSlot = (object: ScriptObject, schema: FieldSchema, annotations: ReadonlyArray<string> = []): Slot => {
  const { apiVersion: _apiVersion, kind: _kind, status: _status, ...content } = schema.properties ?? {}
  const required = (schema.required ?? []).filter((key) => key in content && key !== "metadata")
  const properties = { ...content, metadata: metadataSchema(object, annotations) }
  return { name: "", schema: { type: "object", properties, required }, current: object }
}

export const fieldsOf = (
  object: ScriptObject,
  schema: FieldSchema,
  annotations: ReadonlyArray<string> = []
): ReadonlyArray<Field> => {
  const root = {
    path: "",
    parts: [],
    slot: rootSlot(object, schema, annotations),
    isRequired: true,
    isFixed: false,
    isEmbedded: false
  }
  const isBuiltIn = builtInResourceOf(object.apiVersion, object.kind) !== undefined
  // Most fields of a built-in kind mean nothing to a controller, so those that the sample lacks are left out.
  return [...fieldsBelow(root)].filter(
    ({ path, slot }) =>
      path !== "metadata" &&
      (slot.current !== undefined || isAnnotation(path) || (!isBuiltIn && path !== "metadata.annotations"))
  )
}

/** How a field is set. A webhook or a rule may refuse the usual way. */
export interface Manner {
  /** Chooses other values for the structs that are created on the way. */
  readonly variant?: number
  /** If true, a new field replaces its optional siblings, as in a struct that allows only one of them. */
  readonly isAlone?: boolean
}

/** A struct that the field needs and the object lacks is created, and switched on if it has a switch. */
const filled = (slot: Slot, value: unknown, { variant }: Manner): Readonly<Record<string, unknown>> => {
  const struct = isRecord(value) ? value : completed({ ...slot, current: undefined }, variant)
  const own = Object.entries(slot.schema.properties ?? {}).find(
    ([key, { type }]) => switchName.test(key) && type === "boolean"
  )
  return {
    ...(isRecord(struct) && entrySchemaOf(slot.schema) === undefined ? struct : (value as object)),
    ...(own && { [own[0]]: true })
  }
}

/** Undefined omits the field. */
export const withValue = (object: ScriptObject, field: Field, wanted: unknown, manner: Manner = {}): ScriptObject => {
  const replaced = (parent: Slot, value: unknown, [part, ...rest]: ReadonlyArray<Part>): unknown => {
    if (part === undefined) return wanted
    if (part.key === 0) {
      const [first, ...others] = Array.isArray(value) ? (value as ReadonlyArray<unknown>) : []
      return [replaced(part.slot, first, rest), ...others]
    }
    const { [part.key]: inner, ...all } = filled(parent, value, manner)
    const isAlone = manner.isAlone === true && inner === undefined && isRecord(value) && value !== object
    const others = Object.entries(all).filter(([key]) => !isAlone || parent.schema.required?.includes(key))
    const next = replaced(part.slot, inner, rest)
    return Object.fromEntries(next === undefined ? others : [...others, [part.key, next]])
  }
  return replaced({ name: "", schema: {}, current: object }, object, field.parts) as ScriptObject
}
