/** Writes CEL values as text, for `string` and `format`. Source: cel-go common/types, ext/formatting.go. */
import { durationText, timestampText } from "#model/objects/cel/times.ts"
import { fail, keyOf, type List, Typed, typeNameOf, utf8 } from "#model/objects/cel/values.ts"

const withExponent = (value: number, digits?: number): string =>
  value.toExponential(digits).replace(/(?<=e.)\d$/, "0$&")

/** Go's %g. */
const doubleText = (value: number): string => {
  const size = Math.abs(value)
  if (size === Infinity) return value > 0 ? "+Inf" : "-Inf"
  return size >= 1e6 || (size > 0 && size < 1e-4) ? withExponent(value) : String(value)
}

const decoded = (bytes: Uint8Array): string => {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes)
  } catch {
    return fail("invalid UTF-8 in bytes, cannot convert to string")
  }
}

const itemText = (value: unknown): string => {
  if (typeof value === "number") return value.toFixed(6)
  return typeof value === "string" ? JSON.stringify(value) : textOf(value)
}

export const textOf = (value: unknown): string => {
  if (typeof value === "number") return doubleText(value)
  if (value instanceof Uint8Array) return decoded(value)
  if (Array.isArray(value)) return `[${value.map(itemText).join(", ")}]`
  if (value instanceof Map)
    return `{${[...value]
      .map((entry) => entry.map(itemText).join(":"))
      .sort()
      .join(", ")}}`
  if (!(value instanceof Typed)) return String(value)
  if (value.type === "duration") return durationText(value)
  return value.type === "timestamp" ? timestampText(value) : String(value.value)
}

export const hexOf = (bytes: Uint8Array): string =>
  Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("")

const radixes: Readonly<Record<string, number>> = { b: 2, o: 8, d: 10, x: 16 }
/** The limit of Intl.NumberFormat. */
const digits_max = 100

const clause = (verb: string, digits: number, value: unknown): string => {
  const type = typeNameOf(value)
  if (verb === "s") return textOf(value)
  if (verb === "X") return clause("x", digits, value).toUpperCase()
  if (verb === "x" && typeof value === "string") return hexOf(utf8(value))
  if (verb === "x" && value instanceof Uint8Array) return hexOf(value)
  if (verb === "b" && type === "bool") return String(Number(value))
  if (verb === "e" && typeof value === "number") return withExponent(value, digits)
  if (verb === "f" && typeof value === "number") {
    return value.toLocaleString("en-US", { minimumFractionDigits: digits, maximumFractionDigits: digits })
  }
  if (verb in radixes && (type === "int" || type === "uint")) return (keyOf(value) as bigint).toString(radixes[verb])
  return fail(`error during formatting: the clause %${verb} cannot format a value of type ${type}`)
}

export const format = (template: string, args: List): string => {
  let next = 0
  return template.replace(/%(?:\.(\d+))?(.?)/g, (_, digits: string | undefined, verb: string) => {
    if (verb === "%") return "%"
    if (next >= args.length) return fail(`index ${next} out of range`)
    return clause(verb, Math.min(Number(digits ?? 6), digits_max), args[next++])
  })
}
