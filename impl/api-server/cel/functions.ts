/**
 * The operators and the functions on strings, lists, sets and optional values that the CEL library lacks, or has with
 * another meaning than in Kubernetes.
 *
 * Source: apiserver pkg/cel/library/{lists,regex}.go, v1.36; cel-go ext/{strings,lists,sets,formatting}.go.
 */
import { builtIn, library } from "#impl/api-server/cel/library.ts"
import {
  asInt, asList, asText, concatenated, contains, equals, fail, type Functions, isOptional, type List, noOverload,
  Opaque, toDuration
} from "#impl/api-server/cel/values.ts"
import { compiled } from "#model/objects/custom-schema.ts"

/** ASSUMED. It stands in for the cost limit of a rule. */
const range_max = 1_000_000

const optional = (value: unknown): unknown => library().Optional.of(value)
const unwrapped = (value: unknown): unknown => !isOptional(value) ? fail(noOverload)
  : value.hasValue() ? value.value() : undefined
const order = (a: unknown, b: unknown): number => builtIn("a < b", a, b) ? -1 : builtIn("a < b", b, a) ? 1 : 0
const extreme = (name: string, sign: number) => (list: unknown): unknown => asList(list).length === 0
  ? fail(`${name} called on empty list`) : asList(list).reduce((best, one) => order(one, best) === sign ? one : best)
const add = (a: unknown, b: unknown): unknown => Array.isArray(a) ? concatenated(a, asList(b)) : builtIn("a + b", a, b)
const includesAll = (a: unknown, b: unknown): boolean => asList(b).every((one) => contains(asList(a), one))
const entriesOf = (value: unknown): ReadonlyArray<List> =>
  value instanceof Map ? [...value] : asList(value).map((one, i) => [BigInt(i), one])

/** Undefined if there is no such key or index. */
const lookUp = (container: unknown, key: unknown): unknown =>
  container instanceof Map ? container.get(key) : asList(container)[asInt(key)]
const lookUpOptional = (container: unknown, key: unknown): unknown => {
  const inner = isOptional(container) ? unwrapped(container) : container
  return inner === undefined ? undefined : lookUp(inner, key)
}
const select = (container: unknown, key: unknown): unknown => {
  if (isOptional(container)) return optional(lookUpOptional(container, key))
  const found = lookUp(container, key)
  return found !== undefined ? found
    : fail(`${container instanceof Map ? "no such key" : "index out of bounds"}: ${String(key)}`)
}

const findAll = (text: unknown, pattern: unknown, limit = -1): ReadonlyArray<string> => {
  const expression = compiled(asText(pattern))
  const matcher = typeof expression === "string" ? fail(expression) : expression.matcher(asText(text))
  const found: Array<string> = []
  while (found.length !== limit && matcher.find()) found.push(matcher.group() ?? "")
  return found
}

const replace = (text: unknown, old: unknown, replacement: unknown, limit: unknown = -1n): string => {
  let left = asInt(limit)
  return asText(text).replaceAll(asText(old), (found) => left-- === 0 ? (left = 0, found) : asText(replacement))
}

const isTimestamp = (value: unknown): value is { getTime(): number; toISOString(): string } =>
  typeof value === "object" && value !== null && "getTime" in value
const isDuration = (value: unknown): value is { readonly seconds: bigint; readonly nanos: number } =>
  typeof value === "object" && value !== null && "nanos" in value
const toText = (value: unknown): string => value instanceof Opaque ? value.text
  : isTimestamp(value) ? value.toISOString().replace(/\.?0*Z$/, "Z")
  : isDuration(value) ? `${Number(value.seconds) + value.nanos / 1e9}s` : builtIn("string(a)", value) as string

const shown = (value: unknown): string => value === null ? "null"
  : Array.isArray(value) ? `[${value.map(quoted).join(", ")}]`
  : value instanceof Map ? `{${[...value].map((entry) => entry.map(quoted).join(":")).sort().join(", ")}}`
  : toText(value)
const quoted = (value: unknown): string => typeof value === "string" ? JSON.stringify(value) : shown(value)
const radixes: Readonly<Record<string, number>> = { b: 2, o: 8, d: 10, x: 16, X: 16 }
const format = (template: unknown, args: unknown): string => {
  let next = 0
  return asText(template).replace(/%(?:\.(\d+))?(.)/g, (_, digits: string | undefined, verb: string) => {
    if (verb === "%") return "%"
    const value = select(args, BigInt(next++))
    if (verb === "s") return shown(value)
    if (verb === "f" || verb === "e") return Number(value)[verb === "f" ? "toFixed" : "toExponential"](+(digits ?? 6))
    const text = asInt(value).toString(radixes[verb] ?? fail(`unrecognized formatting clause "${verb}"`))
    return verb === "X" ? text.toUpperCase() : text
  })
}

const slice = (list: unknown, start: unknown, end: unknown): List =>
  asInt(start) >= 0 && asInt(start) <= asInt(end) && asInt(end) <= asList(list).length
    ? asList(list).slice(asInt(start), asInt(end)) : fail(`cannot slice(${asInt(start)}, ${asInt(end)})`)

/** The names that begin with "@" stand for syntax. */
export const functions: Functions = {
  "@==/2": equals,
  "@+/2": add,
  "@in/2": (value, container) => container instanceof Map ? container.has(value) : contains(asList(container), value),
  "@select/2": select,
  "@selectOptional/2": (container, key) => optional(lookUpOptional(container, key)),
  "@has/2": (container, key) => lookUpOptional(container, key) !== undefined,
  "@entries/1": entriesOf,
  "@keys/1": (value) => value instanceof Map ? [...value.keys()] : asList(value),
  "@map/1": (entries) => new Map(entries as ReadonlyArray<[unknown, unknown]>),
  "@merge/1": (maps) => new Map(asList(maps).flatMap(entriesOf) as Array<[unknown, unknown]>),
  "@sortByKey/1": (pairs) => (pairs as ReadonlyArray<List>).toSorted(([a], [b]) => order(a, b)).map(([, one]) => one),

  "string/1": toText,
  "int/1": (value) => isTimestamp(value) ? BigInt(Math.floor(value.getTime() / 1000))
    : typeof value === "object" ? BigInt(toText(value)) : builtIn("int(a)", value),
  "timestamp/1": (value) => isTimestamp(value) ? value : builtIn("timestamp(a)", value),
  "duration/1": (value) => isDuration(value) ? value : toDuration(value),

  "optional.of/1": optional,
  "optional.none/0": () => optional(undefined),
  "hasValue/1": (value) => unwrapped(value) !== undefined,
  "value/1": (value) => isOptional(value) && value.hasValue() ? value.value() : fail("optional.none() dereference"),

  "matches/2": (text, pattern) => findAll(text, pattern, 1).length > 0,
  "find/2": (text, pattern) => findAll(text, pattern, 1)[0] ?? "",
  "findAll/2": (text, pattern) => findAll(text, pattern),
  "findAll/3": (text, pattern, limit) => findAll(text, pattern, asInt(limit)),
  "charAt/2": (text, index) => select([...Array.from(asText(text)), ""], index),
  "lowerAscii/1": (text) => asText(text).replace(/[A-Z]+/g, (letters) => letters.toLowerCase()),
  "upperAscii/1": (text) => asText(text).replace(/[a-z]+/g, (letters) => letters.toUpperCase()),
  "replace/3": replace,
  "replace/4": replace,
  "format/2": format,
  "strings.quote/1": (text) => JSON.stringify(asText(text)),
  "join/1": (list) => asList(list).map(asText).join(""),
  "join/2": (list, separator) => asList(list).map(asText).join(asText(separator)),

  "indexOf/2": (a, b) => Array.isArray(a) ? BigInt(a.findIndex((one) => equals(one, b)))
    : builtIn("a.indexOf(b)", a, b),
  "lastIndexOf/2": (a, b) => Array.isArray(a) ? BigInt(a.findLastIndex((one) => equals(one, b)))
    : builtIn("a.lastIndexOf(b)", a, b),
  "isSorted/1": (list) => asList(list).every((one, i, all) => i === 0 || order(all[i - 1], one) <= 0),
  "sum/1": (list) => asList(list).length === 0 ? 0n : asList(list).reduce(add),
  "min/1": extreme("min", -1),
  "max/1": extreme("max", 1),
  "first/1": (list) => optional(asList(list)[0]),
  "last/1": (list) => optional(asList(list).at(-1)),
  "sort/1": (list) => asList(list).toSorted(order),
  "reverse/1": (value) => typeof value === "string" ? Array.from(value).reverse().join("") : asList(value).toReversed(),
  "distinct/1": (list) => asList(list).filter((one, i, all) => !contains(all.slice(0, i), one)),
  "flatten/1": (list) => asList(list).flat(),
  "flatten/2": (list, depth) => asList(list).flat(asInt(depth)),
  "slice/3": slice,
  "lists.range/1": (length) => asInt(length) > range_max ? fail("operation cancelled: actual cost limit exceeded")
    : Array.from({ length: asInt(length) }, (_, i) => BigInt(i)),

  "sets.contains/2": includesAll,
  "sets.equivalent/2": (a, b) => includesAll(a, b) && includesAll(b, a),
  "sets.intersects/2": (a, b) => asList(b).some((one) => contains(asList(a), one))
}
