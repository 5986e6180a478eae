/**
 * Encodes the OpenAPI v2 document as gnostic's protobuf message, the only form that client-go reads.
 *
 * Source: the field numbers are those of google/gnostic-models openapiv2/OpenAPIv2.proto.
 */
import type { Writer } from "protobufjs"
import { protobuf } from "#impl/http/protobuf/library.ts"
import type { Document, Operation, Parameter, PathItem, Schema } from "#impl/http/openapi/v2.ts"
import { exactJson } from "#model/objects/large-integers.ts"

/** A message is a list of its fields by number. A bigint is an int64, a number is a double, undefined is not sent. */
type Message = ReadonlyArray<readonly [id: number, value: string | boolean | number | bigint | Message | undefined]>

const write = (writer: Writer, message: Message): Writer => {
  for (const [id, value] of message) {
    if (typeof value === "string") writer.uint32(id << 3 | 2).string(value)
    else if (typeof value === "number") writer.uint32(id << 3 | 1).double(value)
    else if (typeof value === "object") write(writer.uint32(id << 3 | 2).fork(), value).ldelim()
    else if (value !== undefined) writer.uint32(id << 3).int64(Number(value))
  }
  return writer
}

const repeated = (id: number, values: ReadonlyArray<string | Message> = []): Message => values.map((one) => [id, one])
/** gnostic has no maps, but lists of names and values. */
const named = <T>(id: number, object: Readonly<Record<string, T>>, convert: (value: T) => Message): Message =>
  Object.entries(object).map(([name, value]) => [id, [[1, name], [2, convert(value)]]])
/** Any value is sent as YAML, which includes JSON. */
const any = (value: unknown): Message => [[2, exactJson(value)]]
const extensions = (id: number, object: object): Message =>
  named(id, Object.fromEntries(Object.entries(object).filter(([key]) => key.startsWith("x-"))), any)

const scalars = Object.entries({ $ref: 1, format: 2, title: 3, description: 4, multipleOf: 6, maximum: 7,
  exclusiveMaximum: 8, minimum: 9, exclusiveMinimum: 10, pattern: 13, uniqueItems: 16 })
const counts =
  Object.entries({ maxLength: 11, minLength: 12, maxItems: 14, minItems: 15, maxProperties: 17, minProperties: 18 })

const schema = (given: Schema): Message => {
  const { additionalProperties: values, items, properties, required, type } = given
  return [
    ...scalars.map(([key, id]) => [id, (given[key] ?? undefined) as string | number | boolean | undefined] as const),
    ...counts.flatMap(([key, id]) => Number.isInteger(given[key]) ? [[id, BigInt(given[key] as number)] as const] : []),
    ...repeated(19, required), ...repeated(20, (given["enum"] as ReadonlyArray<unknown> | undefined)?.map(any)),
    [21, values === undefined ? undefined : typeof values === "boolean" ? [[2, values]] : [[1, schema(values)]]],
    [22, type && [[1, type]]], [23, items && [[1, schema(items)]]], [25, properties && named(1, properties, schema)],
    ...extensions(31, given)
  ]
}

const parameter = ({ in: place, name, required, schema: body, type }: Parameter): Message => {
  if (body !== undefined) return [[1, [[1, [[2, name], [3, place], [4, required], [5, schema(body)]]]]]]
  const [id, typeId] = place === "query" ? [3, 6] : [4, 5]
  return [[1, [[2, [[id, [[1, required], [2, place], [4, name], [typeId, type]]]]]]]]
}

const operation = (given: Operation | undefined): Message | undefined => given && [
  ...repeated(6, given.produces), ...repeated(7, given.consumes), ...repeated(8, given.parameters.map(parameter)),
  [9, named(1, given.responses, (one) => [[1, [[1, one.description], [2, [[1, schema(one.schema)]]]]]])],
  ...extensions(13, given)
]

const pathItem = (item: PathItem): Message => [
  [2, operation(item.get)], [3, operation(item.put)], [4, operation(item.post)], [5, operation(item.delete)],
  [8, operation(item.patch)], ...repeated(9, item.parameters.map(parameter))
]

const encoded = new WeakMap<Document, Uint8Array>()

export const gnosticOf = (document: Document): Uint8Array => {
  const { definitions, info, paths, swagger } = document
  if (!encoded.has(document)) {
    encoded.set(document, write(protobuf().Writer.create(), [[1, swagger], [2, [[1, info.title], [2, info.version]]],
      [8, named(2, paths, pathItem)], [9, named(1, definitions, schema)]]).finish())
  }
  return encoded.get(document)!
}
