/**
 * Decodes a request body by the published schemas, to the JSON that Go would write after reading it. Spec:
 * model/api-server.ts.
 *
 * A wrong type is rejected, an unknown field is dropped and reported, and null counts as absent. A field that is not a
 * pointer in Go gets its zero value, an empty omitempty field is dropped, and quantities become canonical. A value that
 * is already canonical keeps its identity and is cached, so that the pods of one template keep sharing their parts.
 * Source: encoding/json as sigs.k8s.io/json has it; k8s.io/api types.go at v1.36 (omitempty, pointers).
 *
 * A JSON Schema validator cannot replace this, because it does not transform the body.
 */
import zeroFields from "#impl/api-server/zero-fields.json" with { type: "json" }
import { approximated, bigintOf, isLargeInteger } from "#model/objects/large-integers.ts"
import schemas from "#model/objects/schemas.json" with { type: "json" }
import { canonical, roundedToMilli } from "#model/objects/quantity.ts"
import { microTimeOf, millisOf, timeOf } from "#model/objects/time.ts"
import { type Gate, isAtLeast } from "#model/kinds/releases.ts"
import { addedFields, areOn } from "#model/kinds/releases/additions.ts"
import { isRecord } from "#model/objects/record.ts"

export interface Problems {
  /** "unknown field \"spec.colour\"" */
  readonly unknown: Array<string>
  /** The message for the first wrong type, which rejects the body. */
  wrong: string | undefined
  /** Whether to build paths. That is done only in a second pass over a body that has a problem. */
  readonly withPaths: boolean
  /** The release of the API server, if it is not the default one. */
  readonly release?: string | undefined
}
const childPath = (path: string, key: string, { withPaths }: Problems): string =>
  !withPaths ? "" : path === "" ? key : `${path}.${key}`
/** `base`: the canonical value at the same place in an older version. A value identical to it is skipped. */
type Decoder = (value: unknown, path: string, problems: Problems, base?: unknown) => unknown
interface Schema {
  readonly type?: string
  readonly format?: string
  readonly $ref?: string
  readonly allOf?: ReadonlyArray<Schema>
  readonly oneOf?: ReadonlyArray<Schema>
  readonly properties?: Readonly<Record<string, Schema>>
  readonly additionalProperties?: Schema
  readonly items?: Schema
  readonly default?: unknown
  readonly required?: ReadonlyArray<string>
}
type Fields = Readonly<Record<string, unknown>>

const published = schemas as unknown as Readonly<Record<string, Schema>>
const prefix = "#/components/schemas/"
const byName = new Map<string, Decoder>()

const quantityName = "io.k8s.apimachinery.pkg.api.resource.Quantity"
const timeName = "io.k8s.apimachinery.pkg.apis.meta.v1.Time"
const microTimeName = "io.k8s.apimachinery.pkg.apis.meta.v1.MicroTime"
/** Non-pointer timestamps and lists without omitempty, whose zero value is written as null. */
const nulls: Readonly<Record<string, ReadonlyArray<string>>> = {
  "io.k8s.api.core.v1.PodCondition": ["lastProbeTime", "lastTransitionTime"],
  "io.k8s.api.core.v1.PersistentVolumeClaimCondition": ["lastProbeTime", "lastTransitionTime"],
  "io.k8s.api.batch.v1.JobCondition": ["lastProbeTime", "lastTransitionTime"],
  "io.k8s.api.apps.v1.DeploymentCondition": ["lastUpdateTime", "lastTransitionTime"],
  "io.k8s.api.core.v1.NodeCondition": ["lastHeartbeatTime", "lastTransitionTime"],
  "io.k8s.api.core.v1.ContainerStateRunning": ["startedAt"],
  "io.k8s.api.core.v1.ContainerStateTerminated": ["startedAt", "finishedAt"],
  "io.k8s.api.discovery.v1.EndpointSlice": ["endpoints", "ports"]
}
/** Besides pointers, these fields differ from absent ones when they are empty. */
const keptWhenEmpty: ReadonlySet<string> = new Set(["ObjectMeta.managedFields", "JSONSchemaProps.default",
  "JSONSchemaProps.example", "JSONSchemaProps.dependencies", "HPAScalingRules.policies"])
/** The fields of the default release whose feature gates are off in it. Those of later releases name their own. */
const gatesOfFields: ReadonlyMap<string, ReadonlyArray<Gate>> = new Map([
  ["PodSpec.schedulingGroup", ["GenericWorkload"]], ["Lifecycle.stopSignal", ["ContainerStopSignals"]],
  ["VolumeProjection.clusterTrustBundle", ["ClusterTrustBundleProjection"]],
  ["VolumeProjection.podCertificate", ["PodCertificateRequest"]],
  ["CSIDriverSpec.preventPodSchedulingIfMissing", ["VolumeLimitScaling"]]
])

const goFields: Readonly<Record<string, Readonly<Record<"kept" | "omitted", ReadonlyArray<string>>>>> = zeroFields

/** Returns the test for the values of a field that count as absent. */
const absenceTest = (schemaName: string, name: string, schema: Schema): Field["isAbsent"] => {
  const parts = schemaName.split(".")
  const qualified = `${parts.at(-1)}.${name}`
  const go = goFields[parts.slice(-3).join("_")]
  // A lifecycle that had only a stop signal is dropped with it.
  if (name === "lifecycle") return (_decoded, given) => Object.keys(given as Fields).join() === "stopSignal"
  if (keptWhenEmpty.has(qualified) || go?.kept.includes(name)) return () => false
  if (go?.omitted.includes(name)) return (value) => !value
  if (schema.type === "array") return (value) => (value as ReadonlyArray<unknown>).length === 0
  if (schema.additionalProperties !== undefined) return (value) => Object.keys(value as Fields).length === 0
  return schema.type === "string" ? (value) => value === "" : () => false
}

const reportWrongType = (problems: Problems, path: string, value: unknown, expected: string): undefined => {
  const given = value === null ? "null" : Array.isArray(value) ? "array" : typeof approximated(value)
  problems.wrong ??= `json: cannot unmarshal ${given} into Go struct field ${path} of type ${expected}`
  return undefined
}

const scalar = (is: (value: unknown) => boolean, expected: string): Decoder => (value, path, problems) =>
  is(approximated(value)) ? approximated(value) : reportWrongType(problems, path, value, expected)

const text = scalar((value) => typeof value === "string", "string")
/** The largest number within int64. */
const int64_max = 2 ** 63 - 1024
/**
 * Deviates: An int64 field of a built-in kind, except a ControllerRevision's number, is rounded beyond 2^53. No
 * property sees this, because a property reads numbers with the same precision.
 */
const int64: Decoder = (value, path, problems) => {
  if (isLargeInteger(value)) return Math.max(-int64_max, Math.min(int64_max, Number(bigintOf(value))))
  return Number.isInteger(value) && Math.abs(value as number) <= int64_max ? value
    : reportWrongType(problems, path, value, "int64")
}
const exactInt64: Decoder = (value, path, problems) => isLargeInteger(value) ? value : int64(value, path, problems)
const isInt32 = (value: unknown): boolean => typeof value === "number" && (value | 0) === value
const int32 = scalar(isInt32, "int32")
const number = scalar((value) => typeof value === "number", "float64")
const flag = scalar((value) => typeof value === "boolean", "bool")
/** Base64-encoded bytes. Source: encoding/base64 decodeQuantum. */
const bytes: Decoder = (value, path, problems) => {
  if (typeof value !== "string") return reportWrongType(problems, path, value, "[]uint8")
  const invalidAt = value.search(/[^A-Za-z0-9+/=]/)
  if (invalidAt < 0 && value.length % 4 === 0) return value
  problems.wrong ??= `illegal base64 data at input byte ${invalidAt < 0 ? value.length - value.length % 4 : invalidAt}`
  return undefined
}
const intOrString = scalar((value) => typeof value === "string" || isInt32(value), "intstr.IntOrString")
const anything: Decoder = (value) => value
/** Converts a timestamp to UTC and truncates it to its resolution, as Go writes it. */
const timestampDecoder =
  (pattern: RegExp, isCanonical: (value: string) => boolean, write: (wall_ms: number) => string): Decoder =>
  (value, path, problems) => {
    if (typeof value !== "string" || !pattern.test(value) || !isDayAndTime(value)) {
      return reportWrongType(problems, path, value, "time.Time")
    }
    return isCanonical(value) ? value : write(millisOf(value))
  }

const twoDigitsAt = (value: string, at: number): number =>
  (value.charCodeAt(at) - 48) * 10 + value.charCodeAt(at + 1) - 48
/** Whether the month, day, hour, minute and second of a well-formed timestamp are in range. */
const isDayAndTime = (value: string): boolean => {
  const [month, day] = [twoDigitsAt(value, 5), twoDigitsAt(value, 8)]
  return month >= 1 && month <= 12 && day >= 1 && day <= 31 && twoDigitsAt(value, 11) < 24
    && twoDigitsAt(value, 14) < 60
    && twoDigitsAt(value, 17) < 61
}
const time = timestampDecoder(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/,
  (value) => value[19] === "Z", timeOf)
/** MicroTime is parsed with exactly six digits. */
const microTime =
  timestampDecoder(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}(Z|[+-]\d\d:\d\d)$/, (value) =>
    value[26] === "Z", microTimeOf)
const quantity: Decoder = (value, path, problems) => {
  if (isLargeInteger(value)) return canonical(String(bigintOf(value)))
  const decoded = typeof value === "string" || typeof value === "number" ? canonical(String(value).trim()) : undefined
  return decoded ?? reportWrongType(problems, path, value, "resource.Quantity")
}
const listedQuantity: Decoder = (value, path, problems) => {
  const decoded = quantity(value, path, problems) as string | undefined
  return decoded && roundedToMilli(decoded)
}

/** The schemas whose values are worth caching. For smaller ones the cache costs more than decoding again. */
const isLarge = (schemaName: string): boolean => /\.Pod(Template)?Spec$/.test(schemaName)
/** Caches the values that decoding leaves unchanged. */
const memoize = (inner: Decoder): Decoder => {
  const byRelease = new Map<string | undefined, WeakSet<object>>()
  return (value, path, problems, base) => {
    if (typeof value !== "object" || value === null) return inner(value, path, problems)
    let canonicalValues = byRelease.get(problems.release)
    if (canonicalValues === undefined) byRelease.set(problems.release, canonicalValues = new WeakSet())
    if (canonicalValues.has(value)) return value
    const before = problems.unknown.length
    const result = inner(value, path, problems, base)
    if (problems.wrong === undefined && problems.unknown.length === before && typeof result === "object"
      && result !== null) canonicalValues.add(result)
    return result
  }
}

/** Go reads a null element of a list or map as the zero value of its type. */
const zeroElementOf = (schema: Schema): unknown => {
  const name = (schema.$ref ?? schema.allOf?.[0]?.$ref)?.slice(prefix.length)
  if (name === quantityName) return "0"
  if (name === timeName || name === microTimeName) return "0001-01-01T00:00:00Z"
  const { type } = name === undefined ? schema : published[name]!
  return type === "string" ? "" : type === "object" ? {} : type === "array" ? [] : type === "boolean" ? false : 0
}

const list = (item: Decoder, zero: unknown): Decoder => (value, path, problems, base) => {
  if (!Array.isArray(value)) return reportWrongType(problems, path, value, "slice")
  if (value === base) return value
  const baseItems = Array.isArray(base) ? base : []
  let changed: Array<unknown> | undefined
  for (const [i, given] of value.entries()) {
    const decoded = item(given ?? zero, problems.withPaths ? `${path}[${i}]` : "", problems, baseItems[i])
    if (decoded !== given) (changed ??= [...value])[i] = decoded
  }
  return changed ?? value
}

const record = (item: Decoder, zero: unknown): Decoder => (value, path, problems, base) => {
  if (!isRecord(value)) return reportWrongType(problems, path, value, "map")
  if (value === base) return value
  let changed: Record<string, unknown> | undefined
  for (const key in value) {
    const given = value[key]
    const decoded = item(given ?? zero, childPath(path, key, problems), problems)
    if (decoded !== given) (changed ??= { ...value })[key] = decoded
  }
  return changed ?? value
}

interface Field {
  readonly name: string
  readonly clean: Decoder
  readonly isAbsent: (decoded: unknown, given: unknown) => boolean
  /** Creates Go's zero value, for a field that is always written. */
  readonly zero: (() => unknown) | undefined
  /** The first release that has the field, if the default one lacks it. */
  readonly since: string | undefined
  /** The API server drops the field unless these feature gates are on. */
  readonly gates: ReadonlyArray<string> | undefined
}
type Kept = Field & { readonly zero: () => unknown }

const struct = (schema: Schema, schemaName: string): Decoder => {
  let fields: ReadonlyMap<string, Field> | undefined
  /** The fields that are written even if they are zero. */
  let kept: ReadonlyArray<Kept> = []
  const nullable = nulls[schemaName] ?? []
  const make = (): ReadonlyMap<string, Field> => new Map(Object.entries(schema.properties ?? {}).map(([name, one]) => {
    const decoder = name === "revision" && schemaName.endsWith(".ControllerRevision") ? exactInt64 : compile(one)
    const isStruct = isRecord(one.default)
    // A required list or port has no default in the schema, but Go gives it a zero value, which validation reports.
    const isRequired = schema.required?.includes(name) === true
    // A declared default of 0 is omitted like any other 0.
    const hasDefault = one.default !== undefined && !(one.default === 0 && absenceTest(schemaName, name, one)(0, 0))
    const zero = nullable.includes(name) ? () => null : isRequired && one.type === "array" ? () => []
      : isRequired && decoder === intOrString ? () => 0 : !hasDefault ? undefined
      : isStruct ? () => decoder({}, "", { unknown: [], wrong: undefined, withPaths: false }) : () => one.default
    // An empty string gives way to a default such as "TCP".
    const isKept = zero !== undefined && (typeof one.default !== "string" || one.default === "")
    const isAbsent = isKept ? () => false : absenceTest(schemaName, name, one)
    const added = addedFields.get(`${schemaName}.${name}`)
    const gates = added?.gates ?? gatesOfFields.get(`${schemaName.split(".").at(-1)}.${name}`)
    // A field of a later release is not written unless a client gives it.
    return [name, { name, clean: decoder, isAbsent, zero: added ? undefined : zero, since: added?.since, gates }]
  }))
  const clean: Decoder = (value, path, problems, base) => {
    if (!isRecord(value)) return reportWrongType(problems, path, value, "struct")
    if (value === base) return value
    const baseFields = isRecord(base) ? base : undefined
    if (fields === undefined) {
      fields = make()
      kept = [...fields.values()].filter((field): field is Kept => field.zero !== undefined)
    }
    let changed: Record<string, unknown> | undefined
    for (const key in value) {
      const field = fields.get(key)
      if (field === undefined || (field.since !== undefined && !isAtLeast(problems.release, field.since))) {
        problems.unknown.push(childPath(path, key, problems))
        delete (changed ??= { ...value })[key]
        continue
      }
      const given = value[key]
      const decoded = given === null || given === undefined ? undefined
        : field.clean(given, childPath(path, key, problems), problems, baseFields?.[key])
      const isAbsent = decoded !== undefined
        && (field.isAbsent(decoded, given) || (field.gates !== undefined && !areOn(field.gates, problems.release)))
      if (decoded === given && !isAbsent) continue
      changed ??= { ...value }
      if (decoded === undefined || isAbsent) delete changed[key]
      else changed[key] = decoded
    }
    for (const field of kept) {
      if ((changed ?? value)[field.name] !== undefined) continue
      if (changed === undefined && value[field.name] === null && field.zero() === null) continue
      (changed ??= { ...value })[field.name] = field.zero()
    }
    return changed === undefined || sameFields(changed, value) ? value : changed
  }
  return isLarge(schemaName) ? memoize(clean) : clean
}

const sameFields = (a: Fields, b: Fields): boolean => {
  const keys = Object.keys(a)
  return keys.length === Object.keys(b).length && keys.every((key) => a[key] === b[key])
}

/** The `items` and `additionalProperties` of a CRD's schema. Go drops their unknown fields even when it is strict. */
const nestedSchema = (name: string): Decoder => (value, path, problems) => {
  if (name.endsWith("OrBool") ? typeof value === "boolean" : Array.isArray(value)) return value
  if (name.endsWith("OrArray") && !isRecord(value)) return undefined
  const inner = { ...problems, unknown: [] }
  const decoded = named(name.replace(/Or\w+$/, ""))(value, path, inner)
  problems.wrong = inner.wrong
  return decoded
}

const named = (name: string): Decoder => {
  const cached = byName.get(name)
  if (cached !== undefined) return cached
  if (/JSONSchemaPropsOr(Array|Bool)$/.test(name)) return nestedSchema(name)
  const decoded = name === quantityName ? quantity : name === timeName ? time : name === microTimeName ? microTime
    : published[name]!.properties !== undefined ? struct(published[name]!, name) : compile(published[name]!)
  byName.set(name, decoded)
  return decoded
}

const compile = (schema: Schema): Decoder => {
  const ref = schema.$ref ?? schema.allOf?.[0]?.$ref
  if (ref !== undefined) return named(ref.slice(prefix.length))
  if (schema.format === "int-or-string") return intOrString
  if (schema.properties !== undefined) return struct(schema, "")
  const values = schema.additionalProperties
  if (values !== undefined) {
    const item = compile(values)
    return record(item === quantity ? listedQuantity : item, zeroElementOf(values))
  }
  switch (schema.type) {
    case "array": return list(compile(schema.items ?? {}), zeroElementOf(schema.items ?? {}))
    case "string": return schema.format === "byte" ? bytes : text
    case "integer": return schema.format === "int32" ? int32 : int64
    case "number": return number
    case "boolean": return flag
    default: return anything
  }
}

export interface Decoded {
  readonly object: unknown
  readonly unknown: ReadonlyArray<string>
  readonly wrong: string | undefined
}

/** Decodes the body by the named schema. `stored`: the object that it was derived from, if any. */
export const decodeBody = (schema: string, body: unknown, stored?: object, release?: string): Decoded => {
  const decoder = named(schema)
  let problems: Problems = { unknown: [], wrong: undefined, withPaths: false, release }
  let object = decoder(body, "", problems, stored)
  if (problems.unknown.length > 0 || problems.wrong !== undefined) {
    problems = { unknown: [], wrong: undefined, withPaths: true, release }
    object = decoder(body, "", problems, stored)
  }
  return { object, unknown: problems.unknown, wrong: problems.wrong }
}
