/**
 * Decodes an `application/vnd.kubernetes.protobuf` request body to the JSON that Go writes for the same object.
 *
 * Protobuf sends every field that is not a nil pointer, zero or not, while JSON follows the struct tags. So the
 * descriptors carry those tags; .toolchain/protobuf-messages.js generates them and explains their options.
 *
 * Source: apimachinery pkg/runtime/serializer/protobuf, and MarshalJSON of the types in `ownFormats`, v1.36.
 * Deviates: In protobuf, embedded documents (RawExtension, FieldsV1) must be JSON, not CBOR. (row client-requests)
 */
import type { Field, Type } from "protobufjs"
import { protobuf } from "#impl/http/protobuf/library.ts"
import { type GoField, magic, messageNamed, messageOfKind } from "#impl/http/protobuf/descriptors.ts"
import { integerValue, parseExactJson } from "#model/objects/large-integers.ts"
import { timeOf } from "#model/objects/time.ts"

/** As protobufjs decodes it: the fields that were sent are own properties, and the others inherit their zero value. */
type Message = Readonly<Record<string, unknown>>

/** protobufjs gives an int64 as a Long, and absent bytes as an empty array. */
const numberOf = (value: unknown): number => Number(String(value))
const bufferOf = (value: unknown): Buffer => Buffer.from(value as Uint8Array)

const year1_s = -62_135_596_800
const year10000_s = 253_402_300_800

/** Null for Go's zero time, which is sent as an empty message. */
const timeFrom = (time: Message, fraction = ""): string | null => {
  const seconds = numberOf(time["seconds"])
  if (Object.keys(time).length === 0 || seconds === year1_s) return null
  if (seconds < year1_s || seconds >= year10000_s) throw new Error("a timestamp is outside the years 1 to 9999")
  return timeOf(seconds * 1_000).replace("Z", `${fraction}Z`)
}

/** Does not use `microTimeOf`, because milliseconds since 1970 in a double do not hold microseconds exactly. */
const microTimeFrom = (time: Message): string | null => {
  const nanos = numberOf(time["nanos"])
  if (nanos < 0 || nanos >= 1e9) throw new Error(`a timestamp has ${nanos} nanoseconds`)
  return timeFrom(time, `.${String(Math.floor(nanos / 1_000)).padStart(6, "0")}`)
}

const embeddedJson = (raw: unknown): unknown => {
  const text = bufferOf(raw).toString("utf8")
  try {
    return text === "" ? null : parseExactJson(text)
  } catch {
    throw new Error("an embedded document is not JSON")
  }
}

/** The types that do not appear in JSON as an object of their fields. */
const ownFormats = new Map<string, (message: Message, field: (name: string) => unknown) => unknown>([
  ["meta_v1_Time", (time) => timeFrom(time)],
  ["meta_v1_MicroTime", microTimeFrom],
  ["meta_v1_FieldsV1", ({ Raw }) => embeddedJson(Raw)],
  ["pkg_runtime_RawExtension", ({ raw }) => embeddedJson(raw)],
  ["api_resource_Quantity", ({ string }) => string === "" ? "0" : string],
  ["util_intstr_IntOrString", ({ intVal, strVal, type }) => numberOf(type) === 0 ? intVal : strVal],
  ["apiextensions_v1_JSON", ({ raw }) => embeddedJson(raw)],
  ["apiextensions_v1_JSONSchemaPropsOrArray", ({ schema }, field) =>
    field("jSONSchemas") ?? (schema && field("schema"))],
  ["apiextensions_v1_JSONSchemaPropsOrBool", ({ allows, schema }, field) => schema ? field("schema") : allows],
  ["apiextensions_v1_JSONSchemaPropsOrStringArray", ({ schema }, field) =>
    field("property") ?? (schema && field("schema"))]
])

/** Converts a singular field, an element of a list or a value of a map. An absent message is its zero value. */
const valueToJson = ({ name, resolvedType, type }: Field, value: unknown): unknown => {
  if (resolvedType instanceof protobuf().Type) {
    return messageToJson(resolvedType, (value ?? resolvedType.create()) as Message)
  }
  if (type === "double" && !Number.isFinite(value)) throw new Error(`${name} is not a finite number`)
  if (type.endsWith("64")) return integerValue(BigInt(String(value)))
  return type === "bytes" ? bufferOf(value).toString("base64") : value
}

/** Null for a nil pointer, and for an empty list or map, which protobuf does not distinguish from nil. */
const fieldToJson = (field: Field, message: Message): unknown => {
  const value = message[field.name]
  if (field.repeated) {
    const items = value as ReadonlyArray<unknown>
    return items.length === 0 ? null : items.map((item) => valueToJson(field, item))
  }
  if (field.map) {
    const entries = Object.entries(value as Message)
    return entries.length === 0 ? null : Object.fromEntries(entries.map(([key, one]) => [key, valueToJson(field, one)]))
  }
  const isNil = ((field.options as GoField | undefined)?.pointer === true || field.type === "bytes")
    && !Object.hasOwn(message, field.name)
  return isNil ? null : valueToJson(field, value)
}

/** `omitempty` keeps a pointer to a zero value, and a struct even if that is written as null, like the zero time. */
const isOmitted = (field: Field, message: Message, value: unknown): boolean => {
  const { json, pointer }: GoField = field.options ?? {}
  if (json === undefined) return false
  if (pointer === true) return !Object.hasOwn(message, field.name)
  const isStruct = field.resolvedType !== null && !field.repeated && !field.map
  return isStruct ? json === "omitzero" && value === null : !value
}

const messageToJson = (type: Type, message: Message): unknown => {
  const named = (name: string): unknown => fieldToJson(type.fields[name]!, message)
  const ownFormat = ownFormats.get(type.name)
  if (ownFormat !== undefined) return ownFormat(message, named)
  if (type.options?.["list"] === true) return named("items") ?? []
  const object: Record<string, unknown> = {}
  for (const field of type.fieldsArray) {
    const value = fieldToJson(field, message)
    const { json, name = field.name }: GoField = field.options ?? {}
    if (json === "inline") Object.assign(object, value)
    else if (!isOmitted(field, message, value)) object[name] = value
  }
  return object
}

/** Adds what was being decoded to the message of an error. */
const decoding = <T>(what: string, decode: () => T): T => {
  try {
    return decode()
  } catch (cause) {
    throw new Error(`cannot decode the protobuf ${what}: ${(cause as Error).message}`, { cause })
  }
}

/** The object in a request body, with its apiVersion and kind. Throws an Error if the body is malformed. */
export const decodeProtobuf = (body: Uint8Array): object => {
  if (!magic.equals(body.subarray(0, magic.length))) {
    throw new Error("the body is not Kubernetes protobuf: it does not start with the bytes 6b 38 73 00")
  }
  const { raw, typeMeta }: Message =
    decoding("envelope", () => messageNamed("pkg_runtime_Unknown").decode(body.subarray(magic.length)) as Message)
  const { apiVersion = "", kind = "" } = (typeMeta ?? {}) as { readonly apiVersion?: string; readonly kind?: string }
  const type = messageOfKind(apiVersion, kind)
  if (type === undefined) {
    throw new Error(`no protobuf message is known for kind "${kind}" in version "${apiVersion}"; send JSON instead`)
  }
  return decoding(kind, () =>
    ({ apiVersion, kind, ...messageToJson(type, type.decode(bufferOf(raw)) as Message) as object }))
}
