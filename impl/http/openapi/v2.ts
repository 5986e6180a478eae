/**
 * The OpenAPI v2 document, converted from the parts of the v3 documents on first use. kubectl validates the items of a
 * List with it, and Helm validates and patches with it.
 *
 * Source: apiextensions-apiserver pkg/controller/openapi/v2/conversion.go, v1.36.
 * Deviates: OpenAPI v2 lacks what the v3 documents lack. Parameters are repeated, not shared by reference. No property
 * sees this, because it changes only a response to a read.
 */
import type { ApiResource } from "#impl/http/api-resources.ts"
import { partOf, refPrefix } from "#impl/http/openapi.ts"
import { defaultRelease } from "#model/kinds/releases.ts"
import { isRecord } from "#model/objects/record.ts"

export interface Schema {
  readonly $ref?: string
  readonly type?: string
  readonly required?: ReadonlyArray<string>
  readonly items?: Schema
  readonly properties?: Readonly<Record<string, Schema>>
  readonly additionalProperties?: Schema | boolean
  readonly [keyword: string]: unknown
}

export interface Parameter {
  readonly name: string
  readonly in: "body" | "path" | "query"
  readonly required?: boolean
  /** The body has a schema, and other parameters have a type. */
  readonly schema?: Schema
  readonly type?: string
}

export interface Operation {
  readonly consumes: ReadonlyArray<string>
  readonly produces: ReadonlyArray<string>
  readonly parameters: ReadonlyArray<Parameter>
  readonly responses: Readonly<Record<string, { readonly description: string; readonly schema: Schema }>>
}

export type PathItem = { readonly parameters: ReadonlyArray<Parameter> }
  & Partial<Readonly<Record<"get" | "put" | "post" | "delete" | "patch", Operation>>>

export interface Document {
  readonly swagger: "2.0"
  readonly info: { readonly title: string; readonly version: string }
  readonly paths: Readonly<Record<string, PathItem>>
  readonly definitions: Readonly<Record<string, Schema>>
}

interface Content {
  readonly description: string
  readonly content: Readonly<Record<string, { readonly schema: Schema }>>
}
interface OperationV3 {
  readonly parameters: ReadonlyArray<Parameter>
  readonly requestBody?: Content
  readonly responses: Readonly<Record<string, Content>>
}

const mapValues = <A, B>(object: Readonly<Record<string, A>>, convert: (value: A) => B): Record<string, B> =>
  Object.fromEntries(Object.entries(object).map(([key, value]) => [key, convert(value)]))

/** Leaves a schema untyped where kubectl would otherwise reject a valid value. */
const schemaOf = (given: Schema): Schema => {
  const { $ref, additionalProperties: values, allOf, anyOf: _anyOf, default: _default, items, not: _not, nullable,
    oneOf: _oneOf, properties, required, type, ...rest } = given
  // v3 wraps a reference that has siblings.
  const target = $ref ?? (allOf as ReadonlyArray<Schema | null> | undefined)?.[0]?.$ref
  if (target?.startsWith(refPrefix)) return { ...rest, $ref: target.replace(refPrefix, "#/definitions/") }
  const isOpen = nullable === true || rest["x-kubernetes-preserve-unknown-fields"] === true
  if (isOpen || (type === "array" && !isRecord(items))) return rest
  const needed = isRecord(values) && values["nullable"] === true ? []
    : required?.filter((name) => properties?.[name]?.["nullable"] !== true) ?? []
  const embedded = rest["x-kubernetes-embedded-resource"] !== true ? {}
    : { apiVersion: { type: "string" }, kind: { type: "string" }, metadata: { type: "object" } }
  return {
    ...rest, ...type && { type }, ...needed.length > 0 && { required: needed }, ...items && { items: schemaOf(items) },
    ...properties && { properties: { ...mapValues(properties, schemaOf), ...embedded } },
    ...values !== undefined && { additionalProperties: typeof values === "boolean" ? values : schemaOf(values) }
  }
}

/** A Quantity and an IntOrString are strings in v2, and kubectl accepts a number for a string. */
const definitionOf = (given: Schema): Schema =>
  schemaOf(given["oneOf"] !== undefined && given.type === undefined ? { ...given, type: "string" } : given)

const parameterOf = ({ schema, ...rest }: Parameter): Parameter => ({ ...rest, type: schema!.type! })
const contentSchema = ({ content }: Content): Schema => schemaOf(Object.values(content)[0]!.schema)

const operationOf = ({ parameters, requestBody, responses, ...extensions }: OperationV3): Operation => ({
  consumes: Object.keys(requestBody?.content ?? { "*/*": {} }), produces: ["application/json", "application/yaml"],
  parameters: [...parameters.map(parameterOf),
    ...requestBody === undefined ? [] : [{ name: "body", in: "body", schema: contentSchema(requestBody) } as const]],
  responses: mapValues(responses, (one) => ({ description: one.description, schema: contentSchema(one) })),
  ...extensions
})

const pathItemOf = ({ parameters, ...operations }: Pick<PathItem, "parameters">): PathItem =>
  ({ parameters: parameters.map(parameterOf), ...mapValues(operations as Record<string, OperationV3>, operationOf) })

const documents = new WeakMap<object, Document>()

/** Returns the same document for the same array, which must belong to one cluster. */
export const openApiV2 = (resources: ReadonlyArray<ApiResource>, release: string = defaultRelease): Document => {
  if (!documents.has(resources)) {
    const parts = resources.map((resource) => partOf(resource, release))
    documents.set(resources, {
      swagger: "2.0", info: { title: "Kubernetes", version: release },
      paths: mapValues(Object.fromEntries(parts.flatMap(({ paths }) => paths)) as Document["paths"], pathItemOf),
      definitions:
        mapValues(Object.fromEntries(parts.flatMap(({ schemas }) => schemas)) as Document["definitions"], definitionOf)
    })
  }
  return documents.get(resources)!
}
