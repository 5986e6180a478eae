/** Parses EDN as Jepsen writes it, and converts JSON to the same values. */
import { EDNListParser } from "edn-data/dist/parse.js"
import { BadHistory, EdnSplitter } from "#harness/modes/judge/jepsen/edn-split.ts"

export type Edn = null | boolean | number | bigint | string | Date | ReadonlyArray<Edn> | { readonly key: string } |
  { readonly sym: string } | { readonly char: string } | { readonly list: ReadonlyArray<Edn> } |
  { readonly set: ReadonlyArray<Edn> } | { readonly map: ReadonlyArray<readonly [Edn, Edn]> } |
  { readonly tag: string; readonly val: Edn }

/** Parses text that an EdnSplitter has checked. */
export const parseChecked = (text: string, where: string): ReadonlyArray<Edn> => {
  const parser = new EDNListParser()
  try {
    const values = parser.next(`(${text}\n)`) as Array<Edn>
    if (parser.isDone() && parser.stack.length === 0) return values
  } catch (error) {
    throw new BadHistory(`${where} is not valid EDN: ${error instanceof Error ? error.message : String(error)}`)
  }
  throw new BadHistory(`${where} is not valid EDN: it is cut short`)
}

/** All values in one line of the file `name`. */
export const valuesOf = (text: string, name: string, line = 1): ReadonlyArray<Edn> => {
  const splitter = new EdnSplitter(name, false, () => undefined)
  splitter.take(text, line)
  splitter.end()
  return parseChecked(text, `line ${line}`)
}

export const fromJson = (value: unknown): Edn => {
  if (Array.isArray(value)) return value.map(fromJson)
  if (typeof value !== "object" || value === null) return value as Edn
  return { map: Object.entries(value).map(([key, member]) => [key, fromJson(member)]) }
}

type Wrapped = Exclude<Edn, null | boolean | number | bigint | string | Date | ReadonlyArray<Edn>>
const isRecord = <K extends string>(value: Edn, name: K): value is Extract<Wrapped, Readonly<Record<K, unknown>>> =>
  typeof value === "object" && value !== null && Object.hasOwn(value, name)

/** A Clojure record such as #jepsen.history.Op{…} counts as its map. */
const untagged = (value: Edn): Edn => isRecord(value, "tag") ? untagged(value.val) : value

/** The name of a keyword. JSON has a string in its place, with or without the colon. */
export const nameOf = (value: Edn | undefined): string | undefined =>
  typeof value === "string" ? value.replace(/^:/, "")
    : value !== undefined && isRecord(value, "key") ? value.key : undefined

export const vectorOf = (value: Edn | undefined): ReadonlyArray<Edn> | undefined => {
  if (value === undefined) return undefined
  const plain = untagged(value)
  return Array.isArray(plain) ? plain as ReadonlyArray<Edn> : isRecord(plain, "list") ? plain.list : undefined
}

/** The members of a map by name, or undefined if the value is not a map. */
export const fieldsOf = (value: Edn): ReadonlyMap<string, Edn> | undefined => {
  const plain = untagged(value)
  if (!isRecord(plain, "map")) return undefined
  return new Map(plain.map.flatMap(([key, one]) => nameOf(key) === undefined ? [] : [[nameOf(key)!, one]]))
}

/** Canonical text: two values have the same text if and only if they are equal. */
export const textOf = (value: Edn): string => {
  if (value === null) return "nil"
  if (typeof value === "number") {
    if (Math.abs(value) > Number.MAX_SAFE_INTEGER) {
      throw new BadHistory(`${value} is too large to be compared exactly`)
    }
    return String(value)
  }
  if (typeof value === "boolean" || typeof value === "bigint") return String(value)
  if (typeof value === "string") return JSON.stringify(value)
  if (value instanceof Date) {
    if (Number.isNaN(value.getTime())) throw new BadHistory("an #inst is not a valid timestamp")
    return `#inst "${value.toISOString()}"`
  }
  if (Array.isArray(value)) return `[${(value as ReadonlyArray<Edn>).map(textOf).join(" ")}]`
  if (isRecord(value, "key")) return `:${value.key}`
  if (isRecord(value, "sym")) return value.sym
  if (isRecord(value, "char")) return `\\${value.char}`
  if (isRecord(value, "list")) return `[${value.list.map(textOf).join(" ")}]`
  if (isRecord(value, "set")) return `#{${value.set.map(textOf).sort().join(" ")}}`
  if (isRecord(value, "tag")) return textOf(value.val)
  if (isRecord(value, "map")) {
    return `{${value.map.map(([key, one]) => `${textOf(key)} ${textOf(one)}`).sort().join(" ")}}`
  }
  throw new BadHistory("a value has an unknown type")
}
