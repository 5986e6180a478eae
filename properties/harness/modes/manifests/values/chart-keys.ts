/** The keys of a chart with the values to try, from values.yaml, its comments, the schema and the chart's tests. */
import { existsSync } from "node:fs"
import { join } from "node:path"
import { isDeepStrictEqual } from "node:util"
import { globSync } from "tinyglobby"
import { groupBy } from "#properties/group-by.ts"
import { commentedExamples } from "#properties/harness/modes/manifests/values/commented-examples.ts"
import {
  type Combination,
  isEmpty,
  type KeyPath,
  keyText,
  leavesOf,
  merged,
  type Setting,
  startsWith,
  valueAt
} from "#properties/harness/modes/manifests/values/setting.ts"
import { Templates } from "#properties/harness/modes/manifests/values/templates.ts"
import { typicalValues } from "#properties/harness/modes/manifests/values/typical-values.ts"
import { BadInput } from "#properties/harness/read/files/bad-input.ts"
import { isMapping, parseDocuments } from "#properties/harness/read/files/documents.ts"
import { readText } from "#properties/harness/read/files/text.ts"
import { listAt, textAt } from "#properties/harness/read/gitops/release.ts"

export interface Key {
  readonly path: KeyPath
  readonly candidates: ReadonlyArray<Setting>
  /** True if values.yaml has it, so that users expect it to have an effect. */
  readonly isDeclared: boolean
}

export interface ChartKeys {
  readonly keys: ReadonlyArray<Key>
  readonly defaults: unknown
  readonly templates: Templates
  /** The chart's own test values, one combination for each file. */
  readonly tests: ReadonlyArray<Combination>
}

const schemaDepth_max = 8
const testFiles = ["ci/*.yaml", "{test,tests}/values/*.yaml", "{test,tests}/*values*.yaml", "examples/**/*values*.yaml"]

/** True for an example that its reader must edit, such as `secret (or "configMap")` or `<name>`. */
const hasProse = (value: unknown): boolean => /\w \((?:or|e\.g\.) |<[\w -]+>/.test(JSON.stringify(value))

const valuesIn = (file: string): unknown =>
  existsSync(file) ? (parseDocuments(readText(file), file, "kubectl")[0]?.value ?? {}) : {}

const schemaSettings = (root: unknown, node: unknown, path: KeyPath): ReadonlyArray<Setting> => {
  const pointer = textAt(node, "$ref")
  const schema = Object(pointer?.startsWith("#/") ? valueAt(root, pointer.split("/").slice(1)) : node)
  if (path.length > schemaDepth_max) return []
  const choices = schema.type === "boolean" ? [true, false] : listAt(schema, "enum")
  const own = [
    ...choices.map((value): Setting => ({ path, value, trust: "choice" })),
    ...listAt(schema, "examples").map((value): Setting => ({ path, value, trust: "example" }))
  ]
  const children = Object.entries(Object(schema.properties)).flatMap(([key, child]) =>
    schemaSettings(root, child, [...path, key])
  )
  return [...(path.length === 0 ? [] : own.filter(({ value }) => !isEmpty(value))), ...children]
}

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

/** The paths to vary. A mapping that a template copies is varied as a whole: its fields are Kubernetes' concern. */
const pathsOf = (
  value: unknown,
  path: KeyPath,
  templates: Templates,
  read: ReadonlyArray<KeyPath>
): ReadonlyArray<KeyPath> => {
  if (!isMapping(value) || isEmpty(value)) return path.length === 0 ? [] : [path]
  const children = Object.keys(value).flatMap((key) => pathsOf(value[key], [...path, key], templates, read))
  const isCopied = path.length > 0 && (/securityContext$|resources$/i.test(path.at(-1)!) || templates.isCopied(path))
  if (!isCopied) return children
  return [
    path,
    ...children.filter((child) => child.at(-1) === "enabled" || read.some((other) => startsWith(other, child)))
  ]
}

/** `files` are the user's values, which replace the defaults. Throws BadInput. */
export const chartKeys = (chart: string, files: ReadonlyArray<string>): ChartKeys => {
  const file = join(chart, "values.yaml")
  const own = valuesIn(file)
  const defaults = files.map(valuesIn).reduce(merged, own)
  const templates = new Templates(chart)
  const read = templates.references
  const dependencies = listAt(valuesIn(join(chart, "Chart.yaml")), "dependencies")
  const subcharts = dependencies.map((dependency) => textAt(dependency, "alias") ?? textAt(dependency, "name"))
  const conditions = dependencies.flatMap((dependency) => textAt(dependency, "condition")?.split(",") ?? [])
  const isRead = (path: KeyPath): boolean => read.some((other) => startsWith(other, path))
  const isOwn = (path: KeyPath): boolean =>
    isRead(path) ||
    conditions.includes(keyText(path)) ||
    !(subcharts.includes(path[0]) || (path[0] === "global" && subcharts.length > 0))
  const isField = (parent: KeyPath, name: string): boolean =>
    parent.length > 0 && isRead(parent) && !templates.isRanged(parent) && templates.mentions(`.${name}`)
  const isKey = (path: KeyPath): boolean =>
    valueAt(defaults, path) !== undefined || isRead(path) || isField(path.slice(0, -1), path.at(-1)!)

  const declared = pathsOf(defaults, [], templates, read)
  const isLeaf = (path: KeyPath): boolean =>
    !read.some((other) => other.length > path.length && startsWith(other, path))
  const undeclared = read.filter((path) => valueAt(defaults, path) === undefined && isLeaf(path))
  const tests = globSync(testFiles, { cwd: chart })
    .toSorted()
    .map((name) => testCombination(join(chart, name), defaults))
    .filter(({ length }) => length > 0)
  const schema = valuesIn(join(chart, "values.schema.json"))
  const examples = existsSync(file) ? commentedExamples(readText(file), own, isKey) : []
  const settings: ReadonlyArray<Setting> = [
    ...schemaSettings(schema, schema, []).filter(
      ({ path }) => isRead(path) || declared.some((other) => keyText(other) === keyText(path))
    ),
    ...[...declared, ...undeclared].flatMap((path) => {
      const literals = templates.literalsOf(path).map((value): Setting => ({ path, value, trust: "choice" }))
      const held = valueAt(defaults, path)
      const isText = typeof (held ?? "") === "string"
      return literals.length > 0 && isText ? literals : typicalValues(path, held, templates.isCopied(path))
    }),
    ...examples.map(({ path, value }): Setting => ({
      path,
      value,
      trust: hasTypeOf(value, valueAt(defaults, path)) && !hasProse(value) ? "example" : "guess"
    })),
    ...tests.flat().filter(({ path }) => isRead(path))
  ]
  const useful = settings.filter(({ path, value }) => isOwn(path) && !isDeepStrictEqual(value, valueAt(defaults, path)))
  const keys = [...groupBy(useful, ({ path }) => keyText(path)).values()].map((all) => ({
    path: all[0]!.path,
    candidates: [...groupBy(all, ({ value }) => JSON.stringify(value)).values()].map(([first]) => first!),
    isDeclared: valueAt(own, all[0]!.path) !== undefined
  }))
  return { keys, defaults, templates, tests }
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
