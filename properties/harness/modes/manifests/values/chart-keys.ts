/** The keys of a chart with the values to try, from values.yaml, its comments, the schema and the chart's tests. */
import { existsSync } from "node:fs"
import { join } from "node:path"
import { isDeepStrictEqual } from "node:util"
import { globSync } from "tinyglobby"
import { isRecord } from "#model/objects/record.ts"
import { commentedExamples, type Example } from "#harness/modes/manifests/values/commented-examples.ts"
import { derivedValues } from "#harness/modes/manifests/values/derived-values.ts"
import {
  type Combination,
  isEmpty,
  type KeyPath,
  keyText,
  leavesOf,
  merged,
  type Setting,
  trustOrder,
  valueAt
} from "#harness/modes/manifests/values/setting.ts"
import { anyItem } from "#harness/modes/manifests/values/template-expressions.ts"
import type { Use } from "#harness/modes/manifests/values/template-uses.ts"
import { reads, Templates } from "#harness/modes/manifests/values/templates.ts"
import { ValuesSchema } from "#harness/modes/manifests/values/values-schema.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { type Located, parseDocuments } from "#harness/files/documents.ts"
import { readText } from "#harness/files/text.ts"
import { listAt, textAt } from "#harness/manifests/gitops/release.ts"

export interface Key {
  readonly path: KeyPath
  readonly candidates: ReadonlyArray<Setting>
  /** True if values.yaml has it, so that users expect it to have an effect. */
  readonly isDeclared: boolean
  /** False if no template, and no other value, seems to read it. */
  readonly isRead: boolean
}

export interface ChartKeys {
  readonly directory: string
  /** The line of a key in values.yaml. */
  readonly lineOf: Located["lineAt"]
  readonly keys: ReadonlyArray<Key>
  readonly defaults: unknown
  readonly templates: Templates
  /** The chart's own test values, one combination for each file. */
  readonly tests: ReadonlyArray<Combination>
}

type PathTest = (path: KeyPath) => boolean

const loopEntries_max = 2
/** Below a value, such a field is a mistake of the template, which a key of that name would hide. */
const builtInObjects = ["Values", "Release", "Chart", "Capabilities", "Files", "Template"]
const testFiles = ["ci/*.yaml", "{test,tests}/values/*.yaml", "{test,tests}/*values*.yaml", "examples/**/*values*.yaml"]

/** True for an example that its reader must edit, such as `secret (or "configMap")` or `<name>`. */
const hasProse = (value: unknown): boolean => /\w \((?:or|e\.g\.) |<[\w -]+>/.test(JSON.stringify(value))

const documentIn = (file: string): Located | undefined =>
  existsSync(file) ? parseDocuments(readText(file), file, "kubectl")[0] : undefined

const valuesIn = (file: string): unknown => documentIn(file)?.value ?? {}

/** A file that is no YAML may be a template for another tool. */
const testCombination = (file: string, defaults: unknown): Combination => {
  try {
    return leavesOf(valuesIn(file))
      .filter(([path, value]) => !isDeepStrictEqual(valueAt(defaults, path), value))
      .map(([path, value]) => ({ path, value, trust: typeof value === "boolean" ? "choice" : "example" }))
  } catch (error) {
    if (error instanceof BadInput) return []
    throw error
  }
}

/** True if a template names the key, or one of its parts. */
const isNamed = (path: KeyPath, templates: Templates): boolean =>
  templates.usesOf(path).length + templates.usesBelow(path).length > 0

/** The paths to vary. A mapping that a template copies is varied as a whole: its fields are Kubernetes' concern. */
const pathsOf = (value: unknown, path: KeyPath, templates: Templates): ReadonlyArray<KeyPath> => {
  if (!isRecord(value) || isEmpty(value)) return path.length === 0 ? [] : [path]
  const children = Object.keys(value).flatMap((key) => pathsOf(value[key], [...path, key], templates))
  const isCopied = path.length > 0 && (/securityContext$|resources$/i.test(path.at(-1)!) || templates.isCopied(path))
  if (!isCopied) return children
  return [path, ...children.filter((child) => child.at(-1) === "enabled" || isNamed(child, templates))]
}

/** The paths that a use means. A loop over a mapping of the defaults stands for its first entries. */
const instancesOf = (pattern: KeyPath, defaults: unknown): ReadonlyArray<KeyPath> => {
  const index = pattern.indexOf(anyItem)
  if (index < 0) return [pattern]
  const entries = valueAt(defaults, pattern.slice(0, index))
  const names = isRecord(entries) ? Object.keys(entries).filter((name) => isRecord(entries[name])) : []
  const first = names.filter((name) => name !== anyItem).slice(0, loopEntries_max)
  return first.flatMap((name) => instancesOf(pattern.with(index, name), defaults))
}

/** The keys that the templates use and the defaults lack. */
const undeclaredPaths = (defaults: unknown, templates: Templates): ReadonlyArray<KeyPath> => {
  const all = templates.uses.flatMap(({ path }) => instancesOf(path, defaults))
  const hasOnlyMappingsAbove = (path: KeyPath): boolean =>
    path.every((_, length) => isRecord(valueAt(defaults, path.slice(0, length)) ?? {}))
  // A template may ask whether the user's labels have a key. That tells nothing about its value.
  const isTestedEntry = (path: KeyPath): boolean =>
    path.at(-1) !== "enabled" &&
    templates.isCopied(path.slice(0, -1)) &&
    templates.usesOf(path).every(({ consumer }) => consumer === "if")
  const isLeaf = (path: KeyPath): boolean => templates.usesBelow(path).every((use) => use.path[path.length] === anyItem)
  return [...new Map(all.map((path) => [keyText(path), path])).values()].filter(
    (path) =>
      valueAt(defaults, path) === undefined &&
      !path.some((key) => builtInObjects.includes(key)) &&
      !isTestedEntry(path) &&
      hasOnlyMappingsAbove(path) &&
      isLeaf(path)
  )
}

/** Says whether a path is the chart's own, and not that of a subchart. */
const ownership = (chart: string, templates: Templates): { isOwn: PathTest; isCondition: PathTest } => {
  const dependencies = ["Chart.yaml", "requirements.yaml"].flatMap((name) =>
    listAt(valuesIn(join(chart, name)), "dependencies")
  )
  const subcharts = [
    ...dependencies.map((dependency) => textAt(dependency, "alias") ?? textAt(dependency, "name")),
    ...globSync("*/Chart.yaml", { cwd: join(chart, "charts") }).map((file) => file.split("/")[0])
  ]
  const conditions = dependencies.flatMap((dependency) => textAt(dependency, "condition")?.split(",") ?? [])
  const isCondition = (path: KeyPath): boolean => conditions.includes(keyText(path)) || path[0] === "tags"
  const isOfSubchart = ([first]: KeyPath): boolean =>
    subcharts.includes(first) || (first === "global" && subcharts.length > 0)
  return { isCondition, isOwn: (path) => isNamed(path, templates) || isCondition(path) || !isOfSubchart(path) }
}

/** `files` are the user's values, which replace the defaults. Throws BadInput. */
export const chartKeys = (chart: string, files: ReadonlyArray<string>): ChartKeys => {
  const file = join(chart, "values.yaml")
  const document = documentIn(file)
  const own = document?.value ?? {}
  const ownText = existsSync(file) ? readText(file) : ""
  const defaults = files.map(valuesIn).reduce(merged, own)
  const templates = new Templates(chart)
  const { isCondition, isOwn } = ownership(chart, templates)
  const isLoopedOver = (path: KeyPath): boolean => templates.usesOf(path).some(({ consumer }) => consumer === "range")
  const isKey = (path: KeyPath): boolean =>
    valueAt(defaults, path) !== undefined || (isNamed(path, templates) && !isLoopedOver(path.slice(0, -1)))
  const isRead = (path: KeyPath): boolean =>
    templates.uses.some((use) => reads(use, path)) ||
    templates.spellsOut(path) ||
    isCondition(path) ||
    ownText.includes(`.Values.${keyText(path)}`)

  const declared = pathsOf(defaults, [], templates)
  const declaredTexts = new Set(declared.map(keyText))
  const tests = globSync(testFiles, { cwd: chart })
    .toSorted()
    .map((name) => testCombination(join(chart, name), defaults))
    .filter(({ length }) => length > 0)
  const schema = new ValuesSchema(valuesIn(join(chart, "values.schema.json")))
  const listed = schema.paths().filter((path) => !declaredTexts.has(keyText(path)) && isNamed(path, templates))
  const settings: ReadonlyArray<Setting> = [
    ...listed.flatMap((path) => schema.settingsOf(path, valueAt(defaults, path))),
    ...[...declared, ...undeclaredPaths(defaults, templates)].flatMap((path) => [
      ...schema.settingsOf(path, valueAt(defaults, path)),
      ...derivedValues(path, valueAt(defaults, path), templates)
    ]),
    ...commentedExamples(ownText, own, isKey).map((example) => exampleSetting(example, defaults, templates)),
    ...tests.flat().filter(({ path }) => isKey(path))
  ]
  const useful = settings
    .filter((one) => isOwn(one.path) && schema.admits(one))
    .filter(({ path, value }) => !isDeepStrictEqual(value, valueAt(defaults, path)))
  const keys = [...Map.groupBy(useful, ({ path }) => keyText(path)).values()].map((all): Key => {
    const { path } = all[0]!
    const trusted = all.toSorted((a, b) => trustOrder.indexOf(a.trust) - trustOrder.indexOf(b.trust))
    return {
      path,
      candidates: [...Map.groupBy(trusted, ({ value }) => JSON.stringify(value)).values()].map(([first]) => first!),
      isDeclared: valueAt(own, path) !== undefined,
      isRead: isRead(path)
    }
  })
  return { directory: chart, lineOf: (path) => document?.lineAt(path) ?? 1, keys, defaults, templates, tests }
}

/** A sentence in a comment can read as a key with a string. */
const hasTypeOf = (value: unknown, held: unknown): boolean => {
  if (typeof value === "string" && /\s/.test(value) && !value.includes("\n")) return false
  return (
    held === undefined ||
    held === null ||
    (typeof value === typeof held && Array.isArray(value) === Array.isArray(held))
  )
}

/** A comment may belong to another key than the one before it. */
const exampleSetting = ({ isDoubtful, path, value }: Example, defaults: unknown, templates: Templates): Setting => {
  const written = templates.usesOf(path).filter(({ consumer }) => consumer !== "if")
  const isText = ({ consumer, statement }: Use): boolean => statement.isInline && ["output", "quote"].includes(consumer)
  const isMisplaced = typeof value === "object" && written.length > 0 && written.every(isText)
  const isUsable = !isDoubtful && !isMisplaced && hasTypeOf(value, valueAt(defaults, path)) && !hasProse(value)
  return { path, value, trust: isUsable ? "example" : "guess" }
}
