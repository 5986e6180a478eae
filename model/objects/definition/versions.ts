/**
 * Validates the versions of a CustomResourceDefinition.
 *
 * Source: apiextensions-apiserver pkg/apis/apiextensions/{v1/conversion.go,validation}, v1.36.
 */
import { type Causes, duplicate, invalidValue, required, tooMany, unfit } from "#model/objects/causes.ts"
import { type CustomSchema, fieldOf } from "#model/objects/custom-schema.ts"
import { checkLabel } from "#model/objects/definition/names.ts"
import type { Part } from "#model/objects/definition/parts.ts"
import { validateSchema } from "#model/objects/definition/schema.ts"
import { equal } from "#model/objects/equality.ts"
import type { Schemas } from "#model/objects/metadata.ts"

type Version = Schemas["io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionVersion"]
type Versions = ReadonlyArray<Version>
type Column = NonNullable<Version["additionalPrinterColumns"]>[number]
interface Placed {
  readonly version: Version
  readonly field: string
}

/** Kubernetes reports what all versions share once, as a field of the spec. */
const placesOf = (versions: Versions, key: keyof Version): ReadonlyArray<Placed> => {
  if (versions.every((version) => equal(version[key], versions[0]![key]))) {
    return versions.slice(0, 1).map((version) => ({ version, field: `spec.${key === "schema" ? "validation" : key}` }))
  }
  return versions.map((version, i) => ({ version, field: `spec.versions[${i}].${key}` }))
}

export const schemasOf = (versions: Versions): ReadonlyArray<Part & Placed> =>
  placesOf(versions, "schema").flatMap(({ field, version }) => {
    const schema = version.schema?.openAPIV3Schema as CustomSchema | undefined
    return schema === undefined ? [] : [{ schema, version, field: `${field}.openAPIV3Schema` }]
  })

const checkPath = (field: string, path: string, ...parents: ReadonlyArray<string>): Causes => {
  if (!path) return [required(field)]
  if (!path.startsWith(".")) return [invalidValue(field, path, "must be a simple json path starting with .")]
  if (parents.length === 0 || parents.some((parent) => path.startsWith(`${parent}.`))) return []
  return [
    invalidValue(
      field,
      path,
      `should be a json path under ${parents.length > 1 ? "either " : ""}${parents.join(" or ")}`
    )
  ]
}

const checkScale = ({ field, version }: Placed): Causes => {
  if (version.subresources?.scale === undefined) return []
  const { labelSelectorPath, specReplicasPath, statusReplicasPath } = version.subresources.scale
  return [
    ...checkPath(`${field}.scale.specReplicasPath`, specReplicasPath, ".spec"),
    ...checkPath(`${field}.scale.statusReplicasPath`, statusReplicasPath, ".status"),
    ...(labelSelectorPath ? checkPath(`${field}.scale.labelSelectorPath`, labelSelectorPath, ".spec", ".status") : [])
  ]
}

const columnTypes = ["boolean", "date", "integer", "number", "string"]
const columnFormats = ["byte", "date", "date-time", "double", "float", "int32", "int64", "password"]
const checkChoice = (field: string, value: string, choices: ReadonlyArray<string>): Causes => {
  if (choices.includes(value)) return []
  const detail = `must be one of ${choices.join(",")}`
  return [value ? invalidValue(field, value, detail) : required(field, detail)]
}

const checkColumn = ({ format, jsonPath, name, type }: Column, field: string): Causes => [
  ...(name ? [] : [required(`${field}.name`)]),
  ...checkChoice(`${field}.type`, type, columnTypes),
  ...(format ? checkChoice(`${field}.format`, format, columnFormats) : []),
  ...checkPath(`${field}.JSONPath`, jsonPath)
]

const whyNotSelectable = (root: CustomSchema | undefined, path: string): string | undefined => {
  if (!/^(\.[^.[\]]+)+$/.test(path)) return "is an invalid path: expected field names, each after a dot"
  const names = path.split(".").slice(1)
  const schema = names.reduce((parent, name) => parent && fieldOf(parent, name), root)
  if (schema === undefined) return "is an invalid path: does not refer to a valid field"
  if (names[0] === "metadata") return "must not point to fields in metadata"
  if (["string", "boolean", "integer"].includes(schema.type ?? "")) return undefined
  return "must point to a field of type string, boolean or integer"
}

const selectable_max = 8
const checkSelectable = ({ field, version: { schema, selectableFields = [] } }: Placed): Causes => {
  const paths = selectableFields.map(({ jsonPath }) => jsonPath)
  const causes = paths.flatMap((path, i) => {
    const at = `${field}[${i}].jsonPath`
    if (!path) return [required(at)]
    const reason = whyNotSelectable(schema?.openAPIV3Schema as CustomSchema | undefined, path)
    if (reason !== undefined) return [invalidValue(at, path, reason)]
    return paths.indexOf(path) < i ? [duplicate(at, path)] : []
  })
  const count = new Set(paths).size
  return count > selectable_max ? [...causes, tooMany(field, count, selectable_max)] : causes
}

const checkVersion = ({ deprecated, deprecationWarning: warning, name, schema }: Version, i: number): Causes => {
  const field = `spec.versions[${i}]`
  const causes = [...checkLabel(`${field}.name`, name), ...(i === 0 && name ? checkLabel("spec.version", name) : [])]
  if (schema?.openAPIV3Schema === undefined) causes.push(required(`${field}.schema.openAPIV3Schema`))
  if (warning === undefined || (deprecated && /^\P{C}{1,256}$/u.test(warning))) return causes
  const detail = deprecated ? "must have 1 to 256 printable characters" : "can only be set for deprecated versions"
  return [...causes, invalidValue(`${field}.deprecationWarning`, warning, detail)]
}

export const validateVersions = (versions: Versions): Causes => {
  const causes = versions.flatMap(checkVersion)
  if (new Set(versions.map(({ name }) => name)).size < versions.length) {
    causes.push(unfit("spec.versions", "must contain unique version names"))
  }
  if (versions.filter(({ storage }) => storage).length !== 1) {
    causes.push(unfit("spec.versions", "must have exactly one version marked as storage version"))
  }
  return [
    ...causes,
    ...schemasOf(versions).flatMap((root) => validateSchema(root, root.version.subresources?.status !== undefined)),
    ...placesOf(versions, "subresources").flatMap(checkScale),
    ...placesOf(versions, "additionalPrinterColumns").flatMap(({ field, version }) =>
      (version.additionalPrinterColumns ?? []).flatMap((column, i) => checkColumn(column, `${field}[${i}]`))
    ),
    ...placesOf(versions, "selectableFields").flatMap(checkSelectable)
  ]
}
