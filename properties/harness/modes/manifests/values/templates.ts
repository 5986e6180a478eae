/** What a chart's templates say about its values. It steers the generation, and decides no violation. */
import { join } from "node:path"
import { globSync } from "tinyglobby"
import { type KeyPath, keyText } from "#harness/modes/manifests/values/setting.ts"
import { anyItem, type Condition } from "#harness/modes/manifests/values/template-expressions.ts"
import { parseTemplate, type Statement, TemplateUses, type Use } from "#harness/modes/manifests/values/template-uses.ts"
import { readText } from "#harness/files/text.ts"

export interface Template {
  /** Relative to the chart. */
  readonly file: string
  /** Its text, and the actions of named templates in which it uses a value. */
  readonly text: string
  readonly uses: ReadonlyArray<Use>
  /** What each of its objects needs. */
  readonly guards: ReadonlyArray<ReadonlyArray<Condition>>
}

/** The condition of a `fail` is a few lines above it, and the value of a field a few lines below its key. */
const nearLines = 3
/** ASSUMED: a template uses the result of a `lookup` within so many lines. */
const lookupLines = 10

/** True if one path leads into the other. `pattern` is the path of a use. */
export const overlaps = (pattern: KeyPath, path: KeyPath): boolean =>
  pattern.every((key, index) => index >= path.length || key === anyItem || key === path[index])

/** False if the use only tests or loops over something that contains the path. */
export const reads = ({ consumer, path: pattern }: Use, path: KeyPath): boolean =>
  overlaps(pattern, path) && (pattern.length >= path.length || !["if", "range"].includes(consumer))

const distinct = (uses: ReadonlyArray<Use>): ReadonlyArray<Use> => {
  const identityOf = ({ consumer, literal, path, statement }: Use): string =>
    `${statement.file}:${statement.line} ${consumer} ${literal} ${path.join(".")}`
  return [...Map.groupBy(uses, identityOf).values()].map((same) =>
    same.reduce((best, use) => (use.conditions.length < best.conditions.length ? use : best))
  )
}

export class Templates {
  /** Those that render objects. */
  readonly all: ReadonlyArray<Template>
  /** Also those of NOTES.txt. */
  readonly uses: ReadonlyArray<Use>
  readonly notes: ReadonlyArray<Use>
  /** The API versions for which a template asks the cluster. */
  readonly askedVersions: ReadonlyArray<string>
  readonly #text: string
  readonly #lookups: ReadonlyArray<Statement>

  constructor(chart: string) {
    const files = globSync(["templates/**", "charts/*/templates/**/_*"], { cwd: chart }).toSorted()
    const parsed = files.map((file) => {
      const text = readText(join(chart, file))
      return { file, text, ...parseTemplate(text, file) }
    })
    const definitions = new Map(parsed.flatMap((one) => [...one.definitions]))
    const templates = parsed
      .filter(({ file }) => !/\/_[^/]*$/.test(file))
      .map(({ body, file, text }): Template => {
        const { guards, uses } = new TemplateUses(body, definitions)
        const actions = uses.map(({ statement }) => statement.tokens.map((token) => token.text).join(" "))
        return { file, text: [text, ...new Set(actions)].join("\n"), uses: distinct(uses), guards }
      })
    const notes = templates.find(({ file }) => file === "templates/NOTES.txt")
    this.#text = parsed.map(({ text }) => text).join("\n")
    const asked = [...this.#text.matchAll(/APIVersions\.Has "([\w./-]+)"/g)]
    this.askedVersions = [...new Set(asked.map(([, version]) => version!))]
    this.#lookups = parsed
      .flatMap(({ body, definitions: own }) => [body, ...own.values()].flat())
      .filter(({ tokens }) => tokens.some(({ text }) => text === "lookup"))
    this.all = templates.filter((template) => template !== notes)
    this.uses = distinct(templates.flatMap(({ uses }) => uses))
    this.notes = notes?.uses ?? []
  }

  /** True if the template writes values and has no object of its own. */
  passesOn(file: string): boolean {
    return this.all.some((one) => one.file === file && one.guards.length === 0 && one.uses.length > 0)
  }

  /** True if the text of a template has the whole path, even where no use was found. */
  spellsOut(path: KeyPath): boolean {
    return this.#text.includes(`.${keyText(path)}`)
  }

  /** True if a `lookup` comes shortly before the line, or without a line, anywhere in the file. */
  looksUpBefore(file: string, line: number | undefined): boolean {
    const isBefore = (other: number): boolean => line === undefined || (other <= line && line - other <= lookupLines)
    return this.#lookups.some((lookup) => lookup.file === file && isBefore(lookup.line))
  }

  /** The uses of exactly this value. */
  usesOf(path: KeyPath): ReadonlyArray<Use> {
    return this.uses.filter((use) => use.path.length === path.length && overlaps(use.path, path))
  }

  /** The uses of its parts. */
  usesBelow(path: KeyPath): ReadonlyArray<Use> {
    return this.uses.filter((use) => use.path.length > path.length && overlaps(use.path, path))
  }

  usesNear(file: string, line: number): ReadonlyArray<Use> {
    return this.uses.filter(({ statement }) => statement.file === file && Math.abs(statement.line - line) <= nearLines)
  }

  /** True if a template copies the value, or each of its items, into an object as it is. */
  isCopied(path: KeyPath): boolean {
    const uses = [...this.usesOf(path), ...this.usesOf([...path, anyItem])]
    return uses.some(({ consumer }) => /^(?:must)?[tT]o(?:Yaml|Json)/.test(consumer))
  }
}
