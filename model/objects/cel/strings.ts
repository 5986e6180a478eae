/**
 * CEL's functions on strings and bytes. A position counts code points.
 *
 * Source: cel-go ext/strings.go, version 2; apiserver pkg/cel/library/regex.go, v1.36.
 */
import type { Functions } from "#model/objects/cel/library.ts"
import { format, textOf } from "#model/objects/cel/text.ts"
import { fail, type List, noOverload, utf8 } from "#model/objects/cel/values.ts"
import { compiled } from "#model/objects/custom-schema.ts"

const lengthOf = (text: string): bigint => BigInt(Array.from(text).length)

/** The offset in UTF-16 units of a position. */
const offsetOf = (text: string, position: bigint): number => {
  const points = Array.from(text)
  if (position < 0 || position > points.length) return fail(`index out of range: ${position}`)
  return points.slice(0, Number(position)).join("").length
}
const positionOf = (text: string, offset: number): bigint => (offset < 0 ? -1n : lengthOf(text.slice(0, offset)))

const search =
  (method: "indexOf" | "lastIndexOf") =>
  (text: string, part: string, from?: bigint): bigint => {
    if (from === undefined) return positionOf(text, text[method](part))
    if (part === "") return from
    return from >= lengthOf(text) ? -1n : positionOf(text, text[method](part, offsetOf(text, from)))
  }

const substring = (text: string, start: bigint, end: bigint = lengthOf(text)): string => {
  const part = text.slice(offsetOf(text, start), offsetOf(text, end))
  return start <= end ? part : fail(`invalid substring range. start: ${start}, end: ${end}`)
}

/** The last of `limit` parts is the rest of the text. */
const limited = (parts: ReadonlyArray<string>, separator: string, limit: bigint): ReadonlyArray<string> => {
  if (limit === 0n) return []
  if (limit < 0 || limit >= parts.length) return parts
  const last = Number(limit) - 1
  return [...parts.slice(0, last), parts.slice(last).join(separator)]
}

const split = (text: string, separator: string, limit: bigint = -1n): List =>
  limited(separator === "" ? Array.from(text) : text.split(separator), separator, limit)

const replace = (text: string, old: string, replacement: string, limit: bigint = -1n): string => {
  const parts = old === "" ? ["", ...Array.from(text), ""] : text.split(old)
  return (limit < 0 ? parts : limited(parts, old, limit + 1n)).join(replacement)
}

const findAll = (text: string, pattern: string, limit: bigint = -1n): ReadonlyArray<string> => {
  const expression = compiled(pattern)
  const matcher = typeof expression === "string" ? fail(expression) : expression.matcher(text)
  const found: Array<string> = []
  while (found.length !== Number(limit) && matcher.find()) found.push(matcher.group() ?? "")
  return found
}
const matches = (text: string, pattern: string): boolean => findAll(text, pattern, 1n).length > 0

export const strings: Functions = {
  "string(string|bool|int|uint|double|bytes|duration|timestamp|ip|cidr): string": textOf,
  "bytes(string): bytes": utf8,
  "bytes(bytes): bytes": (bytes: Uint8Array) => bytes,
  "_+_(string, string): string": (a: string, b: string) => a + b,
  "_+_(bytes, bytes): bytes": (a: Uint8Array, b: Uint8Array) => Uint8Array.from([...a, ...b]),
  "size(string): int": lengthOf,
  ".size(string): int": lengthOf,
  ".contains(string, string): bool": (text: string, part: string) => text.includes(part),
  ".startsWith(string, string): bool": (text: string, part: string) => text.startsWith(part),
  ".endsWith(string, string): bool": (text: string, part: string) => text.endsWith(part),
  "matches(string, string): bool": matches,
  ".matches(string, string): bool": matches,
  ".find(string, string): string": (text, pattern) => findAll(text, pattern, 1n)[0] ?? "",
  ".findAll(string, string, int?): list<string>": findAll,
  ".charAt(string, int): string": (text, position) => Array.from(substring(text, position))[0] ?? "",
  ".indexOf(string, string, int?): int": search("indexOf"),
  ".lastIndexOf(string, string, int?): int": search("lastIndexOf"),
  ".substring(string, int, int?): string": substring,
  ".split(string, string, int?): list<string>": split,
  ".replace(string, string, string, int?): string": replace,
  ".trim(string): string": (text: string) => text.trim(),
  ".lowerAscii(string): string": (text: string) => text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase()),
  ".upperAscii(string): string": (text: string) => text.replace(/[a-z]+/g, (letters) => letters.toUpperCase()),
  ".format(string, list): string": format,
  "strings.quote(string): string": (text: string) => JSON.stringify(text),
  ".join(list, string?): string": (list: List, separator: string = "") =>
    list.every((item) => typeof item === "string") ? list.join(separator) : noOverload()
}
