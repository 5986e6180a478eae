/** Reads Kubernetes' OpenAPI documents, and joins the schemas of several releases. */
import { readdirSync, readFileSync } from "node:fs"
import { join } from "node:path"
import type { KubernetesSource } from "#harness/dev/kubernetes/source.ts"
import type { AddedField, AddedKind } from "#model/kinds/releases/additions.ts"

export interface Schema {
  readonly properties?: Record<string, Schema>
  readonly items?: Schema
  readonly additionalProperties?: Schema
  enum?: ReadonlyArray<string>
}
export type Schemas = Record<string, Schema>

interface Operation {
  readonly "x-kubernetes-action"?: string
  readonly "x-kubernetes-group-version-kind"?: {
    readonly group: string
    readonly version: string
    readonly kind: string
  }
}

interface OpenApi {
  readonly paths: Record<string, Record<string, Operation>>
  readonly components?: { readonly schemas?: Schemas }
}

/** The documents of the stable group versions, which a cluster serves by default. */
const documentsOf = (source: KubernetesSource): ReadonlyArray<OpenApi> =>
  readdirSync(join(source.directory(), "api/openapi-spec/v3"))
    .filter((name) => /^api.*\.json$/.test(name) && !/alpha|beta/.test(name))
    .map((name) => JSON.parse(source.text(`api/openapi-spec/v3/${name}`), withoutDescription) as OpenApi)

/** A property with the name "description" has a schema, not a string. */
const withoutDescription = (key: string, value: unknown): unknown =>
  key === "description" && typeof value === "string" ? undefined : value

/** "core_v1_Pod" for "io.k8s.api.core.v1.Pod". */
const goName = (schemaName: string): string => schemaName.split(".").slice(-3).join("_")

/** The repository's documents omit the enums that an API server publishes, so they come from the generated Go code. */
const addEnums = (schemas: Schemas, source: KubernetesSource): void => {
  const byGoName = new Map(Object.entries(schemas).map(([name, schema]) => [goName(name), schema]))
  for (const definition of source.text("pkg/generated/openapi/zz_generated.openapi.go").split("\nfunc schema_")) {
    const name = definition.slice(0, definition.indexOf("(")).split("_").slice(-3).join("_")
    for (const [, field, text] of definition.matchAll(/^\t{5}"(\w+)": \{\n([^]*?)^\t{5}\},/gm)) {
      const property = byGoName.get(name)?.properties?.[field!]
      const values = /^\t+Enum: +\[\]interface\{\}\{(.*)\},$/m.exec(text!)?.[1]
      if (property === undefined || values === undefined) continue
      const element = property.items ?? property.additionalProperties ?? property
      element.enum = JSON.parse(`[${values}]`) as ReadonlyArray<string>
    }
  }
}

export const schemasOf = (source: KubernetesSource): Schemas => {
  const schemas: Schemas = Object.assign({}, ...documentsOf(source).map(({ components }) => components?.schemas))
  addEnums(schemas, source)
  return schemas
}

/** The methods of each path, as in "GET POST". */
export const operationsOf = (source: KubernetesSource): Record<string, string> => {
  const all = documentsOf(source).flatMap(({ paths }) => Object.entries(paths))
  // A group without a stable version is not served.
  const paths = all.filter(([path]) => all.some(([other]) => other.startsWith(path) && /\/v\d+\//.test(other)))
  const methodsOf = (item: object): string =>
    Object.keys(item)
      .filter((key) => key !== "parameters")
      .toSorted()
      .join(" ")
      .toUpperCase()
  return Object.fromEntries(paths.map(([path, item]) => [path, methodsOf(item)]))
}

/** The kinds that can be listed. */
const kindsOf = (source: KubernetesSource): ReadonlyArray<AddedKind> => {
  const paths = documentsOf(source).flatMap(({ paths }) => Object.entries(paths))
  return paths.flatMap(([path, { get }]) => {
    if (get?.["x-kubernetes-action"] !== "list" || path.includes("{namespace}")) return []
    const { group, kind, version } = get["x-kubernetes-group-version-kind"]!
    const apiVersion = group === "" ? version : `${group}/${version}`
    const plural = path.split("/").at(-1)!
    const namespaced = paths.some(([other]) => other === path.replace(/\w+$/, "namespaces/{namespace}/$&"))
    return { apiVersion, plural, kind, namespaced, since: source.release }
  })
}

/** The kinds that the first source lacks, each with the first release that has it. */
export const addedKinds = (sources: ReadonlyArray<KubernetesSource>): ReadonlyArray<AddedKind> => {
  const all = sources.flatMap(kindsOf)
  return all
    .filter((one) => one === all.find(({ apiVersion, kind }) => apiVersion === one.apiVersion && kind === one.kind))
    .filter(({ since }) => since !== sources[0]!.release)
}

/** The gates in the +featureGate comments of k8s.io/api, by the names of a schema and its field. */
export const gatesOfFields = (
  schemas: Schemas,
  source: KubernetesSource
): ReadonlyMap<string, ReadonlyArray<string>> => {
  const gates = new Map<string, ReadonlyArray<string>>()
  const packages = new Set(Object.keys(schemas).flatMap((name) => /^io\.k8s\.api\.(\w+\.\w+)/.exec(name)?.[1] ?? []))
  for (const name of packages) {
    const directory = join(source.directory("api"), ...name.split("."))
    const files = readdirSync(directory).filter((file) => /^types(?!.*(generated|test)).*\.go$/.test(file))
    const code = files.map((file) => readFileSync(join(directory, file), "utf8")).join("\n")
    for (const [, type, body] of code.matchAll(/^type (\w+) struct \{\n([^]*?)^\}/gm)) {
      for (const [, comment, field] of body!.matchAll(/((?:^\t\/\/.*\n)+)\t\w.*json:"(\w+)/gm)) {
        const named = Array.from(comment!.matchAll(/\+featureGate=(\S+)/g), ([, list]) => list!.split(","))
        if (named.length > 0) gates.set(`io.k8s.api.${name}.${type}.${field}`, named.flat())
      }
    }
  }
  return gates
}

export interface Joined {
  readonly schemas: Schemas
  readonly fields: Readonly<Record<string, AddedField>>
}

/**
 * Returns the schemas of the first source, with the fields that the later ones add to them. Nothing is removed or
 * changed, because users' programs depend on the types, and their stored runs on the decoding.
 */
export const joinedSchemas = (sources: ReadonlyArray<KubernetesSource>): Joined => {
  const schemas = schemasOf(sources[0]!)
  const fields: Record<string, AddedField> = {}
  for (const source of sources) {
    const own = schemasOf(source)
    const gates = gatesOfFields(own, source)
    // The loop also visits the types that it adds.
    const names = new Set(Object.keys(schemas))
    for (const name of names) {
      schemas[name] ??= own[name]!
      for (const [field, property] of Object.entries(own[name]?.properties ?? {})) {
        const key = `${name}.${field}`
        const isAdded = schemas[name].properties![field] === undefined
        schemas[name].properties![field] ??= property
        if (isAdded) fields[key] = { since: source.release, gates: gates.get(key) ?? [] }
        for (const [, type] of JSON.stringify(schemas[name].properties![field]).matchAll(/schemas\/([^"]+)/g)) {
          names.add(type!)
        }
      }
    }
  }
  return { schemas, fields }
}
