/** Finds the fields of an object that Plimsoll does not model. */
import { type Struct, structOf } from "#model/objects/fields/tree.ts"
import { builtInKind, builtInResources, locate } from "#model/kinds/catalogue.ts"
import { kindsWithoutRows } from "#model/objects/fields/cluster.ts"
import type { FieldOwner, Gap, Row } from "#model/objects/fields/row.ts"
import { defaultRelease, type Gate, gates, isOn } from "#model/kinds/releases.ts"
import { gateStatuses } from "#model/kinds/releases/gate-statuses.ts"

export interface FoundGap {
  /** The path as the API server writes it, such as `spec.containers[0].restartPolicy`. */
  readonly field: string
  readonly gap: Omit<Gap, "when">
}

type Fields = Readonly<Record<string, unknown>>
interface WithMetadata {
  readonly metadata?: { readonly annotations?: Fields; readonly labels?: Fields }
}

/** True if the gap can decide whether a pod is admitted, scheduled or started. */
export const decidesPods = ({ decides, isAssumption }: Gap): boolean =>
  isAssumption !== true && (decides === "admission" || decides === "scheduling" || decides === "start")

const hasGaps = (row: Row | undefined): boolean => row !== undefined && row.gaps.length > 0

/** Returns the gaps to search for in a field, which is named as "PodSpec.volumes". */
type GapsOf = (name: string, row: Row | undefined) => ReadonlyArray<Gap>

/** Keeps only the paths that lead to a gap, because every commit of a recording is searched. */
const pruned = (struct: Struct, gapsOf: GapsOf): Struct | undefined => {
  const fields = struct.fields
    .map((field) => ({
      ...field,
      row: field.row && { ...field.row, gaps: gapsOf(`${struct.type}.${field.name}`, field.row) },
      inner: field.inner && pruned(field.inner, gapsOf)
    }))
    .filter(({ inner, row }) => inner !== undefined || hasGaps(row))
  const annotations = Object.entries(struct.annotations).filter(([, row]) => hasGaps(row))
  if (fields.length + annotations.length + Object.keys(struct.labels).length === 0) return undefined
  return { ...struct, fields, annotations: Object.fromEntries(annotations) }
}

const schemas: ReadonlyMap<string, string> = new Map(
  builtInResources
    .map((resource) => builtInKind(resource)!)
    .filter(({ kind }) => !(kind in kindsWithoutRows))
    .map(({ kind, schema }) => [kind, schema])
)

const gatedFields = gates.flatMap((gate) => (gateStatuses[gate]?.fields ?? []).map((field) => ({ ...field, gate })))

/** Charts often write `resources: {}` or `limits: null`, which mean the same as an absent field. */
const isSet = (value: unknown): boolean => {
  if (value === undefined || value === null || value === "") return false
  return typeof value !== "object" || Object.values(value).some(isSet)
}

class Search {
  readonly found: Array<FoundGap> = []
  readonly #owner: FieldOwner

  constructor(owner: FieldOwner) {
    this.#owner = owner
  }

  visit(struct: Struct, parent: unknown, prefix: string): void {
    if (typeof parent !== "object" || parent === null) return
    this.#visitMetadata("annotations", struct, parent, prefix)
    this.#visitMetadata("labels", struct, parent, prefix)
    for (const { inner, name, row } of struct.fields) {
      const value = (parent as Fields)[name]
      if (value === undefined) continue
      const path = prefix + name
      this.#test(row, value, parent, path)
      if (inner === undefined) continue
      if (Array.isArray(value)) value.forEach((item, index) => this.visit(inner, item, `${path}[${index}].`))
      else this.visit(inner, value, `${path}.`)
    }
  }

  #visitMetadata(part: "annotations" | "labels", struct: Struct, parent: WithMetadata, prefix: string): void {
    const [given, rows] = [parent.metadata?.[part], struct[part]]
    for (const key in given) {
      const name = Object.hasOwn(rows, key) ? key : key.slice(0, key.indexOf("/") + 1)
      this.#test(rows[name], given[key], parent, `${prefix}metadata.${part}[${key}]`)
    }
  }

  #test(row: Row | undefined, value: unknown, parent: object, field: string): void {
    for (const gap of row?.gaps ?? []) {
      if (!this.#applies(gap, value, parent, field)) continue
      const { when: _when, ...data } = gap
      this.found.push({ field, gap: data })
    }
  }

  #applies({ when }: Gap, value: unknown, parent: object, field: string): boolean {
    try {
      if (when !== undefined && !when(value as never, parent as never, this.#owner as never, field)) return false
    } catch (error) {
      // The value has the wrong type, which the API server reports in its own words.
      if (error instanceof TypeError) return false
      throw error
    }
    return isSet(value)
  }
}

/** By the name of a search and a kind. */
const structs = new Map<string, Struct | undefined>()

const search = (object: FieldOwner, name: string, gapsOf: GapsOf): ReadonlyArray<FoundGap> => {
  const { apiVersion, kind = "" } = object
  const schema = schemas.get(kind)
  if (schema === undefined || (apiVersion !== undefined && locate(apiVersion, kind) === undefined)) return []
  const key = `${name} ${kind}`
  if (!structs.has(key)) structs.set(key, pruned(structOf(schema), gapsOf))
  const struct = structs.get(key)
  if (struct === undefined) return []
  const visitor = new Search(object)
  visitor.visit(struct, object, "")
  return visitor.found
}

/** The object need not be valid. The result is plain data. */
export const gapsIn = (object: FieldOwner, release: string = defaultRelease): ReadonlyArray<FoundGap> =>
  search(object, release, (name, row) => [
    ...(row?.gaps ?? []),
    ...gatedFields
      .filter((field) => field.name === name && isOn(field.gate, release) !== isOn(field.gate))
      .flatMap(({ gap, when }) => (gap === undefined ? [] : { ...gap, ...(when && { when }) }))
  ])

export interface LaterField {
  readonly field: string
  readonly gate: Gate
}

/** Without a model of the gate, Plimsoll drops its fields only if the default release does. */
const isDropped = (gate: Gate, release: string): boolean =>
  !isOn(gate, release) && (!isOn(gate) || gateStatuses[gate]?.support === "modelled")

/** The fields that this release drops or refuses, and whose gate is on in a later one. */
export const laterFieldsIn = (object: FieldOwner, release: string): ReadonlyArray<LaterField> =>
  gatedFields
    .filter(({ gate }) => isDropped(gate, release))
    .flatMap(({ gate, name, when }) => {
      const marker: Gap = { decides: "admission", says: gate, ...(when && { when }) }
      const found = search(object, name, (other) => (other === name ? [marker] : []))
      // The search also finds the gaps of annotations and labels.
      return found.filter(({ gap }) => gap.says === gate).map(({ field }) => ({ field, gate }))
    })
