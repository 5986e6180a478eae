/** Gives a field that a property reads another value. The fields and their values come from the table of fields. */
import { type Field, type Struct, structOf } from "#model/objects/fields/tree.ts"
import { builtInKind, builtInResourceOf } from "#model/kinds/catalogue.ts"
import { isRecord } from "#model/objects/record.ts"
import { resolved } from "#model/objects/zero-values.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import { withValue } from "#harness/suite/extremes.ts"
import type { Fields, Fragment } from "#harness/search/recipes/feature.ts"

const smallNumbers = [0, 1, 2, 3, 10, 60]

const valuesOf = (field: Field): ReadonlyArray<unknown> => {
  const schema: { readonly type?: string; readonly enum?: ReadonlyArray<string> } = resolved(field.schema)
  if (schema.type === "integer") return field.name.includes("Seconds") ? smallNumbers : smallNumbers.slice(0, 4)
  if (schema.type === "boolean") return [true, false]
  return schema.enum ?? []
}

const fieldAt = ({ fields }: Struct, [name, ...below]: ReadonlyArray<string>): Field | undefined => {
  const field = fields.find((candidate) => candidate.name === name)
  if (below.length > 0) return field?.inner && fieldAt(field.inner, below)
  return field?.row?.support === "modelled" && field.row.gaps.length === 0 ? field : undefined
}

const nested = (path: ReadonlyArray<string>, value: unknown): Fields =>
  path.reduceRight((inner, name) => ({ [name]: inner }), value) as Fields

interface Variable {
  /** As the property has read it: "Job spec.suspend". */
  readonly name: string
  readonly kind: string
  readonly path: ReadonlyArray<string>
  readonly values: ReadonlyArray<unknown>
}

const variableOf = (name: string, manifests: ReadonlyArray<Fields>): ReadonlyArray<Variable> => {
  const [kind = "", dotted = ""] = name.split(" ")
  const apiVersion = kind === "Pod" ? "v1" : manifests.find((manifest) => manifest["kind"] === kind)?.["apiVersion"]
  const resource = builtInResourceOf(String(apiVersion), kind)
  const path = dotted.replaceAll("[]", "").split(".")
  const field = resource && fieldAt(structOf(builtInKind(resource)!.schema), path)
  const values = field === undefined ? [] : valuesOf(field)
  // Of the items of lists, only a pod's main container has a place in a fragment.
  const isInList = dotted.replace(/^spec\.containers\[]/, "").includes("[]")
  return values.length === 0 || isInList ? [] : [{ name, kind, path, values }]
}

const withParents = (manifest: Fields, path: ReadonlyArray<string>): unknown =>
  path.slice(0, -1).reduce((changed: unknown, _, index) => {
    const parents = path.slice(0, index + 1)
    const parent = parents.reduce((inner, name) => (isRecord(inner) ? inner[name] : undefined), changed)
    return parent === undefined ? withValue(changed, parents, {}) : changed
  }, manifest)

const fragmentOf = ({ kind, path }: Variable, value: unknown, manifests: ReadonlyArray<Fields>): Fragment => {
  if (kind === "Pod") {
    return path[1] === "containers"
      ? { container: nested(path.slice(2), value) }
      : { pod: nested(path.slice(1), value) }
  }
  const manifest = manifests.findLast((candidate) => candidate["kind"] === kind)!
  if (manifest === manifests.at(-1)) return { spec: nested(path.slice(1), value) }
  return { objects: [withValue(withParents(manifest, path), path, value) as Fields] }
}

/** A feature that sets one of the fields. Undefined if the manifests have none that can vary. */
export const fieldFeature = (
  fieldsRead: Iterable<string>,
  manifests: ReadonlyArray<Fields>,
  random: Random
): Readonly<Record<string, Fragment>> | undefined => {
  const variables = [...fieldsRead]
    .filter((name) => name.includes(" spec."))
    .flatMap((name) => variableOf(name, manifests))
  if (variables.length === 0) return undefined
  const variable = random.pick(variables)
  return { [variable.name]: fragmentOf(variable, random.pick(variable.values), manifests) }
}
