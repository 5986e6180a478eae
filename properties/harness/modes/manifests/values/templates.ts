/** What the text of a chart's templates says about its values. It steers the generation, and decides no verdict. */
import { join } from "node:path"
import { globSync } from "tinyglobby"
import { type KeyPath, keyText } from "#properties/harness/modes/manifests/values/setting.ts"
import { readText } from "#properties/harness/read/files/text.ts"

export interface Template {
  /** Relative to the chart. */
  readonly file: string
  /** Its text, and that of the named templates that it includes. */
  readonly text: string
  /** The values that it reads, as a whole or in parts. */
  readonly reads: ReadonlyArray<KeyPath>
  /** The values that its first conditions need to be set. */
  readonly guards: ReadonlyArray<KeyPath>
}

const reference = String.raw`\.Values((?:\.\w+)+)`

const pathsIn = (text: string, pattern: string): ReadonlyArray<KeyPath> => {
  const paths = [...text.matchAll(new RegExp(pattern, "g"))].map(([, path]) => path!.slice(1).split("."))
  return [...new Map(paths.map((path) => [keyText(path), path])).values()]
}

/** Spells out the variables that stand for a value, and removes the brackets that guard against nil. */
const withoutAliases = (text: string): string => {
  let plain = text.replace(
    /\(+(\$?\.Values[\w.]*)((?:\)\.[\w.]+)+)/g,
    (_, start, rest) => start + rest.replaceAll(")", "")
  )
  for (const [, name, path] of plain.matchAll(/\{\{-? *\$(\w+) := \$?(\.Values[\w.]+) *-?\}\}/g)) {
    plain = plain.replace(new RegExp(String.raw`\$${name}\b(?! :?=)`, "g"), path!)
  }
  return plain
}

const guardsOf = (text: string): ReadonlyArray<KeyPath> => {
  const head = text.slice(0, Math.max(0, text.search(/^(?:apiVersion|kind):/m)))
  const conditions = [...head.matchAll(/\{\{-? *(?:if|with|range) (.*?)\}\}/gs)].map(([, condition]) => condition!)
  return pathsIn(conditions.join(" ").replace(/\b(?:not|empty) \(?[$.\w]+/g, ""), reference)
}

export class Templates {
  /** Those that render objects. */
  readonly all: ReadonlyArray<Template>
  readonly notes: string
  readonly #text: string

  constructor(chart: string) {
    const files = globSync("templates/**", { cwd: chart }).toSorted()
    const texts = new Map(files.map((file) => [file, withoutAliases(readText(join(chart, file)))]))
    this.#text = [...texts.values()].join("\n")
    this.notes = texts.get("templates/NOTES.txt") ?? ""
    const definitions = [...texts.values()].flatMap((text) => text.split(/(?=\{\{-? *define )/))
    const named = new Map(definitions.map((text) => [/^\{\{-? *define "([^"]+)"/.exec(text)?.[1], text]))
    const withIncluded = (own: string): string => {
      const parts = new Set([own])
      for (const part of parts) {
        for (const [, name] of part.matchAll(/\b(?:include|template) "([^"]+)"/g)) parts.add(named.get(name) ?? "")
      }
      return [...parts].join("\n")
    }
    this.all = [...texts]
      .filter(([file]) => !/\/_[^/]*$|NOTES\.txt$/.test(file))
      .map(([file, own]) => {
        const text = withIncluded(own)
        return { file, text, reads: pathsIn(text, reference), guards: guardsOf(own) }
      })
  }

  get references(): ReadonlyArray<KeyPath> {
    return pathsIn(this.#text, reference)
  }

  /** The values that a template passes to `required`. */
  get required(): ReadonlyArray<KeyPath> {
    return [
      ...pathsIn(this.#text, String.raw`required "[^"]*" \$?${reference}`),
      ...pathsIn(this.#text, String.raw`${reference} \| required`)
    ]
  }

  /** The API versions for which a template asks the cluster. */
  get askedVersions(): ReadonlyArray<string> {
    return [...new Set([...this.#text.matchAll(/APIVersions\.Has "([\w./-]+)"/g)].map(([, version]) => version!))]
  }

  /** True if two renderings with the same values may differ. */
  get isRandom(): boolean {
    return /\b(?:rand[A-Z]|gen[A-Z]|now\b|uuidv4|htpasswd|bcrypt|shuffle|encryptAES)/.test(this.#text)
  }

  mentions(word: string): boolean {
    return this.#text.includes(word)
  }

  /** The strings with which a template compares the value. */
  literalsOf(path: KeyPath): ReadonlyArray<string> {
    const value = this.#patternOf(path)
    const keepsText = "(?:lower|upper|trim|toString|print|quote)"
    const operand = String.raw`\(?(?:${keepsText} )?${value}(?: \| ${keepsText})?\)?`
    const comparison = String.raw`\b(?:eq|ne) (?:${operand} "([^"]+)"|"([^"]+)" ${value})`
    return [
      ...new Set([...this.#text.matchAll(new RegExp(comparison, "g"))].map(([, after, before]) => after ?? before!))
    ]
  }

  /** True if a template copies the value into an object as it is. */
  isCopied(path: KeyPath): boolean {
    const value = this.#patternOf(path)
    const inBlock = String.raw`with ${value}(?:.*\n){0,3}?.*(?:toYaml \.(?!\w)|\. \| toYaml)`
    const copy = String.raw`toYaml ${value}|${value} \| toYaml|${inBlock}`
    return new RegExp(copy).test(this.#text)
  }

  /** True if a template loops over the value, so that its keys are names that the user chooses. */
  isRanged(path: KeyPath): boolean {
    return new RegExp(String.raw`range [^}]*${this.#patternOf(path)}`).test(this.#text)
  }

  #patternOf(path: KeyPath): string {
    return String.raw`\$?\.Values\.${path.map((key) => key.replace(/\W/g, ".")).join("\\.")}(?![\w.])`
  }
}
