/**
 * Encodes a response as `application/vnd.kubernetes.protobuf`: the inverse of impl/http/protobuf.ts.
 *
 * Source: apimachinery pkg/runtime/serializer/protobuf and pkg/util/framer, v1.36.
 * Deviates: A protobuf response omits the absent fields that Go sends with their zero value. The decoded objects are
 * the same. No property sees this, because it changes only the encoding of a message.
 */
import type { Field, Type } from "protobufjs"
import { protobuf } from "#impl/http/protobuf/library.ts"
import { type GoField, magic, messageNamed, messageOfKind } from "#impl/http/protobuf/descriptors.ts"
import { bigintOf, exactJson, isLargeInteger } from "#model/objects/large-integers.ts"
import { millisOf } from "#model/objects/time.ts"

type Fields = Readonly<Record<string, unknown>>

const secondsOf = (time: unknown): number => Math.floor(millisOf(time as string) / 1_000)
const nanosOf = (time: unknown): number => Number((/\.(\d{1,9})/.exec(time as string)?.[1] ?? "").padEnd(9, "0"))
const embedded = (value: unknown): Buffer => Buffer.from(exactJson(value))
const schemaOf = (value: unknown): object => messageOf(messageNamed("apiextensions_v1_JSONSchemaProps"), value)

/** The types that do not appear in JSON as an object of their fields. */
const ownFormats = new Map<string, (value: unknown) => object>([
  ["meta_v1_Time", (time) => ({ seconds: secondsOf(time), nanos: 0 })],
  ["meta_v1_MicroTime", (time) => ({ seconds: secondsOf(time), nanos: nanosOf(time) })],
  ["meta_v1_FieldsV1", (value) => ({ Raw: embedded(value) })],
  ["pkg_runtime_RawExtension", (value) => ({ raw: embedded(value) })],
  ["api_resource_Quantity", (value) => ({ string: String(value) })],
  ["util_intstr_IntOrString", (value) =>
    typeof value === "number" ? { type: 0, intVal: value } : { type: 1, strVal: value }],
  ["apiextensions_v1_JSON", (value) => ({ raw: embedded(value) })],
  ["apiextensions_v1_JSONSchemaPropsOrArray", (value) =>
    Array.isArray(value) ? { jSONSchemas: value.map(schemaOf) } : { schema: schemaOf(value) }],
  ["apiextensions_v1_JSONSchemaPropsOrBool", (value) =>
    typeof value === "boolean" ? { allows: value } : { allows: true, schema: schemaOf(value) }],
  ["apiextensions_v1_JSONSchemaPropsOrStringArray", (value) =>
    Array.isArray(value) ? { property: value } : { schema: schemaOf(value) }]
])

/** protobufjs takes bytes in base64, as JSON has them, and a large integer as its digits. */
const valueOf = ({ resolvedType }: Field, value: unknown, hasZeros: boolean): unknown => {
  if (resolvedType instanceof protobuf().Type) return messageOf(resolvedType, value, hasZeros)
  return isLargeInteger(value) ? String(bigintOf(value)) : value
}

/** What Go sends for an absent field, except for a struct with a format of its own. */
const zeroOf = (field: Field): unknown => {
  const { pointer }: GoField = field.options ?? {}
  if (pointer === true || field.repeated || field.map || field.type === "bytes") return undefined
  if (field.resolvedType !== null) return ownFormats.has(field.resolvedType.name) ? undefined : {}
  return field.type === "string" ? "" : field.type === "bool" ? false : 0
}

const messageOf = (type: Type, json: unknown, hasZeros = false): object => {
  if (json === null) return {}
  const ownFormat = ownFormats.get(type.name)
  if (ownFormat !== undefined) return ownFormat(json)
  const object = (type.options?.["list"] === true ? { items: json } : json) as Fields
  const message: Record<string, unknown> = {}
  for (const field of type.fieldsArray) {
    const { json: tag, name = field.name }: GoField = field.resolve().options ?? {}
    const value = tag === "inline" ? object : object[name] ?? (hasZeros ? zeroOf(field) : undefined)
    if (value === undefined || value === null) continue
    const convert = (one: unknown): unknown => valueOf(field, one, hasZeros)
    message[field.name] = field.repeated ? (value as ReadonlyArray<unknown>).map(convert)
      : field.map ? Object.fromEntries(Object.entries(value).map(([key, one]) => [key, convert(one)]))
      : convert(value)
  }
  return message
}

/**
 * Undefined if the kind has no protobuf message. Discovery documents of the core group name no apiVersion. With
 * `hasZeros`, the message has the zero values that client-go sends for absent fields.
 */
export const encodeProtobuf = (object: object, { hasZeros = false } = {}): Buffer | undefined => {
  const { apiVersion = "v1", kind = "" } = object as { readonly apiVersion?: string; readonly kind?: string }
  const type = messageOfKind(apiVersion, kind)
  if (type === undefined) return undefined
  const raw = type.encode(messageOf(type, object, hasZeros)).finish()
  const envelope = messageNamed("pkg_runtime_Unknown").encode({ typeMeta: { apiVersion, kind }, raw }).finish()
  return Buffer.concat([magic, envelope])
}

/** One frame of a watch: the length, and a WatchEvent without an envelope that holds the object with one. */
export const encodeWatchEvent = (type: string, object: object): Buffer => {
  const event = messageNamed("meta_v1_WatchEvent").encode({ type, object: { raw: encodeProtobuf(object) } }).finish()
  const length = Buffer.alloc(4)
  length.writeUInt32BE(event.length)
  return Buffer.concat([length, event])
}
