/**
 * Charts put random text, and its checksums, into annotations, names and settings. That would change the names of pods
 * and with them the run of a seed. Two renderings show which words are random, and those get numbered stand-ins.
 */
import { isDefinition } from "#model/kinds/catalogue.ts"
import { isRecord } from "#model/objects/record.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"

/** The words and separators of a string. A random word is undefined. */
type Pattern = ReadonlyArray<string | undefined>

const standIn_max = 64

const wordsOf = (text: string): ReadonlyArray<string> => text.split(/([A-Za-z0-9+/=]+)/)

/** The key of a field. That of an environment variable's value includes the variable. */
const keyIn = (parent: Readonly<Record<string, unknown>>, key: string): string =>
  key === "value" ? `value of ${String(parent["name"])}` : key

const textsIn = (value: unknown, key = ""): ReadonlyArray<{ readonly key: string; readonly text: string }> => {
  if (typeof value === "string") return [{ key, text: value }]
  if (Array.isArray(value)) return value.flatMap((item) => textsIn(item, key))
  return isRecord(value) ? Object.entries(value).flatMap(([name, child]) => textsIn(child, keyIn(value, name))) : []
}

const matches = (pattern: Pattern, words: ReadonlyArray<string>): boolean =>
  pattern.length === words.length && pattern.every((word, index) => word === undefined || word === words[index])

const mustKeepForm = (object: ManifestObject): boolean =>
  isDefinition(object) || String(object["type"]).startsWith("kubernetes.io/docker")

export class RandomValues {
  readonly #patterns = new Map<string, Array<Pattern>>()
  readonly #stable = new Set<string>()
  readonly #standIns = new Map<string, string>()

  /**
   * Compares two renderings of one chart. A word is random if the second has it nowhere, because a loop over Sprig's
   * `keys` gives objects and items another order each time.
   */
  learn(first: ReadonlyArray<ManifestObject>, second: ReadonlyArray<ManifestObject>): void {
    const others = textsIn(second)
    const otherWords = new Set(others.flatMap(({ text }) => wordsOf(text)))
    for (const { key, text } of textsIn(first.filter((object) => !mustKeepForm(object)))) {
      const pattern = wordsOf(text).map((word) => (otherWords.has(word) ? word : undefined))
      if (!pattern.includes(undefined)) {
        this.#stable.add(text)
        continue
      }
      const recurs = others.some((other) => other.key === key && matches(pattern, wordsOf(other.text)))
      this.#patterns.set(key, [...(this.#patterns.get(key) ?? []), recurs ? pattern : []])
    }
  }

  /** Equal random words get equal stand-ins. `key` is the field that holds the value. */
  replaced<T>(value: T, key = ""): T {
    if (this.#patterns.size === 0) return value
    if (typeof value === "string") return this.#inText(value, key) as T
    if (Array.isArray(value)) return value.map((item) => this.replaced(item, key)) as T
    if (!isRecord(value)) return value
    const entries = Object.entries(value).map(([name, child]) => [name, this.replaced(child, keyIn(value, name))])
    return Object.fromEntries(entries)
  }

  #inText(text: string, key: string): string {
    const patterns = this.#patterns.get(key)
    if (patterns === undefined || this.#stable.has(text)) return text
    const words = wordsOf(text)
    const pattern = patterns.find((one) => matches(one, words))
    if (pattern !== undefined) return words.map((word, index) => pattern[index] ?? this.#standInFor(word)).join("")
    return patterns.some(({ length }) => length === 0) ? this.#standInFor(text) : text
  }

  /** It is valid in a name, and as base64 if the word is. */
  #standInFor(word: string): string {
    const number = String(this.#standIns.size + 1)
    if (!this.#standIns.has(word)) this.#standIns.set(word, number.padStart(Math.min(word.length, standIn_max), "f"))
    return this.#standIns.get(word)!
  }
}
