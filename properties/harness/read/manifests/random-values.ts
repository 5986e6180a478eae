/**
 * Charts put random text, and its checksums, into annotations, names and settings. That would change the names of pods
 * and with them the run of a seed. Two renderings show which words are random, and those get numbered stand-ins.
 */
import { isDefinition } from "#model/kinds/catalogue.ts"
import { isMapping } from "#properties/harness/read/files/documents.ts"
import type { ManifestObject } from "#properties/harness/read/manifests/exported.ts"

/** The words and separators of a string. A random word is undefined. */
type Pattern = ReadonlyArray<string | undefined>

const standIn_max = 64

const wordsOf = (text: string): ReadonlyArray<string> => text.split(/([A-Za-z0-9+/=]+)/)

/** The key of a field. That of an environment variable's value includes the variable. */
const keyIn = (parent: Readonly<Record<string, unknown>>, key: string): string =>
  key === "value" ? `value of ${String(parent["name"])}` : key

export class RandomValues {
  readonly #patterns = new Map<string, Array<Pattern>>()
  readonly #stable = new Set<string>()
  readonly #standIns = new Map<string, string>()

  /** Compares two renderings of one chart. Definitions and Docker configurations must keep their form. */
  learn(first: ReadonlyArray<ManifestObject>, second: ReadonlyArray<ManifestObject>): void {
    for (const [index, object] of first.entries()) {
      const isKept = isDefinition(object) || String(object["type"]).startsWith("kubernetes.io/docker")
      if (!isKept && object.kind === second[index]?.kind) this.#compare(object, second[index], "")
    }
  }

  /** Equal random words get equal stand-ins. `key` is the field that holds the value. */
  replaced<T>(value: T, key = ""): T {
    if (this.#patterns.size === 0) return value
    if (typeof value === "string") return this.#inText(value, key) as T
    if (Array.isArray(value)) return value.map((item) => this.replaced(item, key)) as T
    if (!isMapping(value)) return value
    const entries = Object.entries(value).map(([name, child]) => [name, this.replaced(child, keyIn(value, name))])
    return Object.fromEntries(entries)
  }

  #compare(first: unknown, second: unknown, key: string): void {
    if (Array.isArray(first) && Array.isArray(second)) {
      for (const [index, item] of first.entries()) this.#compare(item, second[index], key)
    } else if (isMapping(first) && isMapping(second)) {
      for (const [name, child] of Object.entries(first)) this.#compare(child, second[name], keyIn(first, name))
    } else if (typeof first === "string" && typeof second === "string") {
      if (first === second) return void this.#stable.add(first)
      const words = wordsOf(first)
      const others = wordsOf(second)
      const pattern = words.map((word, index) => (word === others[index] ? word : undefined))
      this.#patterns.set(key, [...(this.#patterns.get(key) ?? []), words.length === others.length ? pattern : []])
    }
  }

  #inText(text: string, key: string): string {
    const patterns = this.#patterns.get(key)
    if (patterns === undefined || this.#stable.has(text)) return text
    const words = wordsOf(text)
    const pattern = patterns.find(
      (one) => one.length === words.length && one.every((word, index) => (word ?? words[index]) === words[index])
    )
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
