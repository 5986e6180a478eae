/** The values that a field is given: meaningful ones first, then its bounds, and bad ones that the schema allows. */
import * as fc from "fast-check"
import { type CustomSchema, validateValue } from "#model/objects/custom-schema.ts"
import { equal } from "#model/objects/equality.ts"
import { isRecord } from "#model/objects/record.ts"
import { knownTypeOf } from "#harness/modes/controller/trials/sequences/known-types.ts"
import { absentName, exampleCertificate } from "#harness/modes/controller/trials/sequences/references.ts"
import { entrySchemaOf, type FieldSchema, schemaWith } from "#harness/modes/controller/trials/sequences/schemas.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

/** What the choice of values goes by. */
export interface Slot {
  /** The last keys of the field's path, as "service.type". */
  readonly name: string
  readonly schema: FieldSchema
  /** Its value in the sample. */
  readonly current: unknown
}

const depth_max = 8
/** More pods than this cost much and show nothing new. */
const count_max = 8
const text_max = 300

const textsByName: ReadonlyArray<readonly [RegExp, ReadonlyArray<string>]> = [
  [/pullPolicy$/i, ["Always", "IfNotPresent"]],
  [/service\.?type$/i, ["NodePort", "ClusterIP", "LoadBalancer"]],
  [/sessionAffinity$/i, ["ClientIP", "None"]],
  [/accessModes?$/i, ["ReadWriteOnce", "ReadWriteOncePod"]],
  [/protocol$/i, ["TCP", "UDP"]],
  [/(image|repository|image\.name)$/i, ["example.com/alpha:1.0", "example.com/beta:2.0"]],
  [/(version|tag)$/i, ["1.2.3", "1.2.4"]],
  [/(schedule|cron)\w*$/i, ["0 3 * * *", "30 4 * * 1"]],
  [/time.?zone$/i, ["Europe/Paris", "UTC"]],
  [/(duration|interval|timeout|ttl|period|delay|retention|after|before)$/i, ["20m", "2h"]],
  [/cpu$/i, ["100m", "200m"]],
  [/(memory|size|storage|capacity)$/i, ["2Gi", "3Gi"]],
  [/storageClass(Name)?$/i, ["standard"]],
  [/priorityClass(Name)?$/i, ["system-cluster-critical", "system-node-critical"]],
  [/namespaces?$/i, ["alpha", "beta"]],
  [/(url|uri|endpoint)s?$/i, ["https://alpha.example.com/a", "https://beta.example.com/b"]],
  [/(host|hostname|domain|dnsName|fqdn)s?$/i, ["alpha.example.com", "beta.example.com"]],
  [/(cidr|range)s?$/i, ["192.0.2.0/24", "198.51.100.0/24"]],
  [/(^|[a-z.])IPs?$|(^|\.)ips?$|address(es)?$/, ["192.0.2.1", "192.0.2.2"]],
  [/(path|dir|directory)s?$/i, ["/alpha", "/beta"]],
  [/e?mail$/i, ["alpha@example.com", "beta@example.com"]],
  [/level$/i, ["debug", "info"]],
  [/(pem|bundle|certificate|inline)$/i, [exampleCertificate("alpha"), exampleCertificate("beta")]]
]

const textsByFormat: Readonly<Record<string, ReadonlyArray<string>>> = {
  "date-time": ["2026-01-01T00:00:00Z", "2036-01-01T00:00:00Z"],
  duration: ["20m", "2h"],
  byte: ["YWxwaGE=", "YmV0YQ=="]
}

/** A schema often lists its values only in its description. */
const describedTexts = ({ description = "" }: FieldSchema): ReadonlyArray<string> => {
  const list = /(?:one of|(?:valid|possible|allowed|supported) (?:values|options)|can be|either)(.*)/is.exec(
    description
  )
  return [...(list?.[1] ?? "").matchAll(/["`']([\w-]+)["`']/g)].map(([, text]) => text!)
}

/** A text like the given one: with another number at its end, or the opposite truth value. */
const similarTexts = (current: unknown): ReadonlyArray<string> => {
  if (typeof current !== "string" || current.includes("BEGIN ") || /^\S+( \S+){4}$/.test(current)) return []
  if (current === "true" || current === "false") return [String(current === "false")]
  if (!/\d\D{0,10}$/.test(current) || current.includes("@sha256:")) return []
  return [1, 2].map((step) => current.replace(/\d+(?=\D*$)/, (digits) => String(Number(digits) + step)))
}

const meaningfulTexts = ({ current, name, schema }: Slot): ReadonlyArray<string> => [
  ...similarTexts(current ?? schema.default),
  ...(textsByFormat[schema.format ?? ""] ?? []),
  ...describedTexts(schema),
  ...(textsByName.find(([pattern]) => pattern.test(name))?.[1] ?? []),
  ...(schema["x-kubernetes-int-or-string"] === true ? ["2Gi", "3Gi"] : ["alpha", "beta"])
]

const timeName = /second|minute|hour|day|time|ttl|period/i
const settingName = /port|percent|priority|weight|threshold|level|mode|user|group|id$|bytes/i

/** True of a number that may count pods. */
const isCount = (name: string): boolean => !timeName.test(name) && !settingName.test(name)

const meaningfulNumbers = ({ current, name, schema }: Slot): ReadonlyArray<number> => {
  const usual = /port$/i.test(name) ? 8080 : isCount(name) ? 1 : 30
  const start = Number(current ?? schema.default ?? Math.max(usual, schema.minimum ?? 0))
  return Number.isFinite(start) ? [start + 1, start - 1, start + 2, start].filter((value) => value > 0) : [2, 3]
}

const bounds = ({ name, schema }: Slot): ReadonlyArray<unknown> => {
  const { maximum, maxLength = Infinity, minimum = 0, type } = schema
  if (type === "string") return maxLength <= text_max ? ["a".repeat(maxLength)] : []
  if (type === "array") return [[]]
  if (type !== "integer" && type !== "number") return []
  const hasMaximum = maximum !== undefined && (maximum <= count_max || !isCount(name))
  return [Math.max(minimum, 0), ...(hasMaximum ? [maximum] : [])]
}

export const isValid = ({ schema }: Slot, value: unknown): boolean =>
  validateValue(schema as CustomSchema, value).length === 0

export const distinct = <A>(values: ReadonlyArray<A>, but: ReadonlyArray<unknown> = []): ReadonlyArray<A> =>
  values.filter((value, index) => ![...but, ...values.slice(0, index)].some((other) => equal(other, value)))

/** Texts that fit a pattern which no meaningful text fits. */
const matching = ({ pattern }: FieldSchema): fc.Arbitrary<string> | undefined => {
  try {
    return pattern === undefined ? undefined : fc.stringMatching(new RegExp(pattern), { size: "xsmall" })
  } catch {
    // RE2 has syntax that JavaScript or fast-check lacks.
    return undefined
  }
}

export const childSlot = (parent: Slot, key: string, given: FieldSchema): Slot => {
  const current = isRecord(parent.current) ? parent.current[key] : undefined
  return { name: `${parent.name.split(".").at(-1)}.${key}`, schema: schemaWith(given, current), current }
}

export const itemSlot = ({ current, name, schema }: Slot): Slot => {
  const first: unknown = Array.isArray(current) ? current[0] : undefined
  return { name, schema: schemaWith(schema.items ?? {}, first), current: first }
}

/** Schemas often call the spec of a template optional, and the name in a reference. Without it, the value is bad. */
const requiredKeysOf = ({ current, name, schema }: Slot): ReadonlyArray<string> => {
  const { properties = {}, required = [] } = schema
  const isReference = /(ref|reference|secret|configmap)s?$/i.test(name)
  const implied = "metadata" in properties && !isReference ? ["spec"] : isReference ? ["name", "key"] : []
  return isRecord(current) ? required : [...new Set([...required, ...implied.filter((key) => key in properties)])]
}

/** The slot's value with every required field, or else its first meaningful value. `variant` chooses another. */
export const completed = (slot: Slot, variant = 0, depth = 0): unknown => {
  const { current, schema } = slot
  const isAbsent = current === undefined || current === null
  const known = knownTypeOf(schema)?.values
  if (isAbsent && known !== undefined) return known[variant % known.length]
  if (schema.properties === undefined || depth > depth_max) {
    const values = isAbsent ? meaningful(slot, depth + 1) : [current]
    return values[variant % values.length] ?? {}
  }
  const required = requiredKeysOf(slot).filter((key) => schema.properties![key]?.default === undefined)
  const fields = required.map((key) => [
    key,
    completed(childSlot(slot, key, schema.properties![key] ?? {}), variant, depth + 1)
  ])
  return { ...(isRecord(current) ? current : {}), ...Object.fromEntries(fields) }
}

const meaningfulItems = (slot: Slot, depth: number): ReadonlyArray<unknown> => {
  const item = { ...itemSlot(slot), current: undefined }
  const name = item.schema.properties?.["name"]
  const named = (value: unknown, variant: number): unknown =>
    name === undefined || !isRecord(value)
      ? value
      : { name: completed(childSlot(item, "name", name), variant), ...value }
  const [first, second] = [0, 1].map((variant) => named(completed(item, variant, depth), variant))
  const items = distinct([first, second], Array.isArray(slot.current) ? slot.current : [])
  if (!Array.isArray(slot.current) || slot.current.length === 0) return [items.slice(0, 1), items, items.slice(1)]
  return [[...slot.current, ...items.slice(0, 1)], slot.current.slice(1), slot.current.toReversed()]
}

const meaningfulMaps = (slot: Slot, entry: FieldSchema, depth: number): ReadonlyArray<unknown> => {
  const current = isRecord(slot.current) ? slot.current : {}
  const isOfNodes = /nodeSelector$/i.test(slot.name)
  if (isOfNodes) return [{ "kubernetes.io/os": "linux" }, { "kubernetes.io/arch": "amd64" }]
  const key = /(limits|requests|resources)$/i.test(slot.name) ? "memory" : "alpha"
  const entryAt = (name: string): Slot => childSlot(slot, name, entry)
  const added = [0, 1].map((variant) => ({
    ...current,
    [key]: completed({ ...entryAt(key), current: undefined }, variant, depth)
  }))
  return Object.keys(current).length === 0 ? added : added.slice(0, 1)
}

/** Those that the schema allows, other than the current one. */
export const meaningful = (slot: Slot, depth = 0): ReadonlyArray<unknown> => {
  const { current, schema } = slot
  const entry = entrySchemaOf(schema)
  const all = (): ReadonlyArray<unknown> => {
    if (schema.enum !== undefined) return schema.enum.filter((value) => value !== "" && value !== schema.default)
    if (schema.type === "boolean") return [schema.default !== true, schema.default === true]
    if (schema.type === "integer" || schema.type === "number") return meaningfulNumbers(slot)
    if (schema.type === "array") return depth > depth_max ? [[]] : meaningfulItems(slot, depth)
    if (entry !== undefined) return depth > depth_max ? [{}] : meaningfulMaps(slot, entry, depth)
    if (schema.type === "object" && (schema.properties === undefined || depth > depth_max)) return [{}]
    if (schema.type === "object") {
      return knownTypeOf(schema)?.values ?? [0, 1].map((n) => completed({ ...slot, current: undefined }, n, depth))
    }
    const isNumber = schema["x-kubernetes-int-or-string"] === true && schema.pattern === undefined
    return isNumber
      ? [...meaningfulNumbers({ ...slot, current: Number(current) || undefined }), "50%"]
      : meaningfulTexts(slot)
  }
  const valid = [...all(), ...(schema.enum ? [schema.default] : [])].filter(
    (one) => one !== undefined && isValid(slot, one)
  )
  const arbitrary = valid.length === 0 ? matching(schema) : undefined
  const drawn = arbitrary === undefined ? [] : drawValues(arbitrary, { seed: 1, numRuns: 8 })
  return distinct([...valid, ...drawn.filter((text) => text !== "" && isValid(slot, text))], [current])
}

export const atBounds = (slot: Slot): ReadonlyArray<unknown> =>
  distinct(bounds(slot), [slot.current]).filter((value) => slot.schema.enum === undefined && isValid(slot, value))

/** Values that the schema allows, and that the controller or Kubernetes probably does not. */
export const bad = (slot: Slot): ReadonlyArray<unknown> => {
  const { name, schema } = slot
  const texts = /image$/i.test(name) ? ["missing/image:1.0"] : ["Not valid!", absentName]
  const ofReference = /(name|ref|secret|configmap)$/i.test(name) ? [absentName] : []
  const values = schema.type === "string" ? [...ofReference, ...texts, ""] : schema.type === "integer" ? [-1] : []
  return distinct(
    values.filter((value) => isValid(slot, value)),
    [slot.current]
  ).slice(0, 2)
}

/** Any value of the slot, for the sequences that follow the listed ones. Undefined omits the field. */
export const arbitraryOf = (slot: Slot, isRequired: boolean): fc.Arbitrary<unknown> => {
  const { maximum = Infinity, minimum = 0, type } = slot.schema
  const listed = [...meaningful(slot), ...atBounds(slot), isRequired ? completed(slot) : undefined]
  const max = Math.min(maximum, isCount(slot.name) ? count_max : 60_000)
  const numbers =
    type === "integer" && minimum <= max ? fc.integer({ min: Math.ceil(minimum), max: Math.floor(max) }) : undefined
  const drawn: fc.Arbitrary<unknown> | undefined =
    slot.schema.enum === undefined ? (numbers ?? matching(slot.schema)) : undefined
  const known = fc.constantFrom(...listed)
  return drawn === undefined ? known : fc.oneof({ arbitrary: known, weight: 3 }, { arbitrary: drawn, weight: 1 })
}
