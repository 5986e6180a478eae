/**
 * Decodes a request body by the published schemas, to the JSON that Go would write after reading it. Spec:
 * model/api-server.ts.
 *
 * A wrong type is rejected, an unknown field is dropped and reported, and null counts as absent. A field that is not a
 * pointer in Go gets its zero value, an empty omitempty field is dropped, and quantities become canonical. A value that
 * is already canonical keeps its identity and is cached, so that the pods of one template keep sharing their parts.
 * Source: encoding/json as sigs.k8s.io/json has it; k8s.io/api types.go at v1.36 (omitempty, pointers).
 */
import schemas from "#model/objects/schemas.json" with { type: "json" }
import { canonical } from "#model/objects/quantity.ts"
import { microTimeOf, millisOf, timeOf } from "#model/objects/time.ts"

export interface Problems {
  /** "unknown field \"spec.colour\"" */
  readonly unknown: Array<string>
  /** The message for the first wrong type, which rejects the body. */
  wrong: string | undefined
  /** Whether to build paths. That is done only in a second pass over a body that has a problem. */
  readonly withPaths: boolean
}
const below = (path: string, key: string, { withPaths }: Problems): string =>
  !withPaths ? "" : path === "" ? key : `${path}.${key}`
/** `base`: the canonical value at the same place in an older version. A value identical to it is skipped. */
type Clean = (value: unknown, path: string, problems: Problems, base?: unknown) => unknown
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
const byName = new Map<string, Clean>()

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
/** String fields that are pointers, so that "" is kept. A name is qualified if it is not a pointer in other schemas. */
const pointers: ReadonlySet<string> = new Set(["holderIdentity", "volumeName", "storageClassName", "runtimeClassName",
  "failedIndexes", "io.k8s.api.discovery.v1.EndpointPort.name", "io.k8s.api.core.v1.HostPathVolumeSource.type"])

const wrong = (problems: Problems, path: string, value: unknown, expected: string): undefined => {
  const given = value === null ? "null" : Array.isArray(value) ? "array" : typeof value
  problems.wrong ??= `json: cannot unmarshal ${given} into Go struct field ${path} of type ${expected}`
  return undefined
}

const scalar = (is: (value: unknown) => boolean, expected: string): Clean => (value, path, problems) =>
  is(value) ? value : wrong(problems, path, value, expected)

const text = scalar((value) => typeof value === "string", "string")
const whole = scalar((value) => Number.isSafeInteger(value), "int64")
const whole32 = scalar((value) => Number.isInteger(value) && Math.abs(value as number) <= 2 ** 31 - 1, "int32")
const number = scalar((value) => typeof value === "number", "float64")
const flag = scalar((value) => typeof value === "boolean", "bool")
/** Base64-encoded bytes. Source: encoding/base64 decodeQuantum. */
const bytes: Clean = (value, path, problems) => {
  if (typeof value !== "string") return wrong(problems, path, value, "[]uint8")
  const invalidAt = value.search(/[^A-Za-z0-9+/=]/)
  if (invalidAt < 0 && value.length % 4 === 0) return value
  problems.wrong ??= `illegal base64 data at input byte ${invalidAt < 0 ? value.length - value.length % 4 : invalidAt}`
  return undefined
}
const wholeOrText = scalar((value) => typeof value === "string" || Number.isInteger(value), "intstr.IntOrString")
const anything: Clean = (value) => value
/** Converts a timestamp to UTC and truncates it to its resolution, as Go writes it. */
const stamp = (pattern: RegExp, isCanonical: (value: string) => boolean, write: (wall_ms: number) => string): Clean =>
  (value, path, problems) => {
    if (typeof value !== "string" || !pattern.test(value) || !isDayAndTime(value)) {
      return wrong(problems, path, value, "time.Time")
    }
    return isCanonical(value) ? value : write(millisOf(value))
  }

const two = (value: string, at: number): number => (value.charCodeAt(at) - 48) * 10 + value.charCodeAt(at + 1) - 48
/** Whether the month, day, hour, minute and second of a well-formed timestamp are in range. */
const isDayAndTime = (value: string): boolean => {
  const [month, day] = [two(value, 5), two(value, 8)]
  return month >= 1 && month <= 12 && day >= 1 && day <= 31 && two(value, 11) < 24 && two(value, 14) < 60
    && two(value, 17) < 61
}
const time = stamp(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)$/,
  (value) => value[19] === "Z", timeOf)
/** MicroTime is parsed with exactly six digits. */
const microTime =
  stamp(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}(Z|[+-]\d\d:\d\d)$/, (value) => value[26] === "Z", microTimeOf)
const quantity: Clean = (value, path, problems) => {
  const made = typeof value === "string" || typeof value === "number" ? canonical(String(value)) : undefined
  return made ?? wrong(problems, path, value, "resource.Quantity")
}

const isRecord = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value)
const isEmpty = (value: unknown, { isPointer, schema }: Field): boolean => Array.isArray(value) ? value.length === 0
  : schema.additionalProperties !== undefined ? isRecord(value) && Object.keys(value).length === 0
  : value === "" && !isPointer

/** The schemas whose values are worth caching. For smaller ones the cache costs more than decoding again. */
const isLarge = (schemaName: string): boolean => /\.Pod(Template)?Spec$/.test(schemaName)
/** Caches the values that decoding leaves unchanged. */
const remembering = (inner: Clean): Clean => {
  const known = new WeakSet<object>()
  return (value, path, problems, base) => {
    if (typeof value !== "object" || value === null) return inner(value, path, problems)
    if (known.has(value)) return value
    const before = problems.unknown.length
    const result = inner(value, path, problems, base)
    if (problems.wrong === undefined && problems.unknown.length === before && typeof result === "object"
      && result !== null) known.add(result)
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

const list = (item: Clean, zero: unknown): Clean => (value, path, problems, base) => {
  if (!Array.isArray(value)) return wrong(problems, path, value, "slice")
  if (value === base) return value
  const known = Array.isArray(base) ? base : []
  let changed: Array<unknown> | undefined
  for (const [i, given] of value.entries()) {
    const made = item(given ?? zero, problems.withPaths ? `${path}[${i}]` : "", problems, known[i])
    if (made !== given) (changed ??= [...value])[i] = made
  }
  return changed ?? value
}

const record = (item: Clean, zero: unknown): Clean => (value, path, problems, base) => {
  if (!isRecord(value)) return wrong(problems, path, value, "map")
  if (value === base) return value
  let changed: Record<string, unknown> | undefined
  for (const key in value) {
    const given = value[key]
    const made = item(given ?? zero, below(path, key, problems), problems)
    if (made !== given) (changed ??= { ...value })[key] = made
  }
  return changed ?? value
}

interface Field {
  readonly name: string
  readonly schema: Schema
  readonly clean: Clean
  readonly isKept: boolean
  readonly isPointer: boolean
  /** Creates Go's zero value, for a field that is always written. */
  readonly zero: (() => unknown) | undefined
}
type Kept = Field & { readonly zero: () => unknown }

const struct = (schema: Schema, schemaName: string): Clean => {
  let fields: ReadonlyMap<string, Field> | undefined
  /** The fields that are written even if they are zero. */
  let kept: ReadonlyArray<Kept> = []
  const nullable = nulls[schemaName] ?? []
  const make = (): ReadonlyMap<string, Field> => new Map(Object.entries(schema.properties ?? {}).map(([name, one]) => {
    const cleaner = compile(one)
    const isStruct = isRecord(one.default)
    // A required list or port has no default in the schema, but Go gives it a zero value, which validation reports.
    const isRequired = schema.required?.includes(name) === true
    const zero = nullable.includes(name) ? () => null : isRequired && one.type === "array" ? () => []
      : isRequired && cleaner === wholeOrText ? () => 0 : one.default === undefined ? undefined
      : isStruct ? () => cleaner({}, "", { unknown: [], wrong: undefined, withPaths: false }) : () => one.default
    const isPointer = pointers.has(name) || pointers.has(`${schemaName}.${name}`)
    return [name, { name, schema: one, clean: cleaner, isKept: zero !== undefined, isPointer, zero }]
  }))
  const clean: Clean = (value, path, problems, base) => {
    if (!isRecord(value)) return wrong(problems, path, value, "struct")
    if (value === base) return value
    const known = isRecord(base) ? base : undefined
    if (fields === undefined) {
      fields = make()
      kept = [...fields.values()].filter((field): field is Kept => field.zero !== undefined)
    }
    let changed: Record<string, unknown> | undefined
    for (const key in value) {
      const field = fields.get(key)
      if (field === undefined) {
        problems.unknown.push(below(path, key, problems))
        delete (changed ??= { ...value })[key]
        continue
      }
      const given = value[key]
      const made = given === null || given === undefined ? undefined
        : field.clean(given, below(path, key, problems), problems, known?.[key])
      if (made === given && (field.isKept || !isEmpty(made, field))) continue
      changed ??= { ...value }
      if (made === undefined || (!field.isKept && isEmpty(made, field))) delete changed[key]
      else changed[key] = made
    }
    for (const field of kept) {
      if ((changed ?? value)[field.name] !== undefined) continue
      if (changed === undefined && value[field.name] === null && field.zero() === null) continue
      (changed ??= { ...value })[field.name] = field.zero()
    }
    return changed === undefined || sameFields(changed, value) ? value : changed
  }
  return isLarge(schemaName) ? remembering(clean) : clean
}

const sameFields = (a: Fields, b: Fields): boolean => {
  const keys = Object.keys(a)
  return keys.length === Object.keys(b).length && keys.every((key) => a[key] === b[key])
}

const named = (name: string): Clean => {
  const known = byName.get(name)
  if (known !== undefined) return known
  const made = name === quantityName ? quantity : name === timeName ? time : name === microTimeName ? microTime
    : published[name]!.properties !== undefined ? struct(published[name]!, name) : compile(published[name]!)
  byName.set(name, made)
  return made
}

const compile = (schema: Schema): Clean => {
  const ref = schema.$ref ?? schema.allOf?.[0]?.$ref
  if (ref !== undefined) return named(ref.slice(prefix.length))
  if (schema.format === "int-or-string") return wholeOrText
  if (schema.properties !== undefined) return struct(schema, "")
  const values = schema.additionalProperties
  if (values !== undefined) return record(compile(values), zeroElementOf(values))
  switch (schema.type) {
    case "array": return list(compile(schema.items ?? {}), zeroElementOf(schema.items ?? {}))
    case "string": return schema.format === "byte" ? bytes : text
    case "integer": return schema.format === "int32" ? whole32 : whole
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
export const decodeBody = (schema: string, body: unknown, stored?: object): Decoded => {
  const cleaner = named(schema)
  let problems: Problems = { unknown: [], wrong: undefined, withPaths: false }
  let object = cleaner(body, "", problems, stored)
  if (problems.unknown.length > 0 || problems.wrong !== undefined) {
    problems = { unknown: [], wrong: undefined, withPaths: true }
    object = cleaner(body, "", problems, stored)
  }
  return { object, unknown: problems.unknown, wrong: problems.wrong }
}
