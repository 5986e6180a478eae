/** Refuses the fields and annotations that fields.ts does not list, and notes those that are only assumed. */
import { isRecord } from "#model/objects/record.ts"
import { nearestHint } from "#properties/framework/nearest-name.ts"
import type { ManifestObject } from "#harness/objects/exported.ts"
import { annotationsOf, type ToolName, wordsOf } from "#harness/objects/marks.ts"
import { syncOptionsKey } from "#harness/objects/tools.ts"
import { subjectOf } from "#harness/run/script/awaiting.ts"
import { annotationsByTool, type KnownFields, syncOptionNames } from "#harness/manifests/gitops/fields.ts"
import type { Context } from "#harness/manifests/gitops/release.ts"

/** The paths that a pattern stands for. Its braces must be balanced. */
export const expanded = (pattern: string): ReadonlyArray<string> => {
  const start = pattern.indexOf("{")
  if (start < 0) return [pattern]
  const choices = [""]
  let depth = 0
  let index = start + 1
  for (; depth > 0 || pattern[index] !== "}"; index++) {
    const character = pattern[index]!
    if (character === "{") depth++
    if (character === "}") depth--
    if (character === "," && depth === 0) choices.push("")
    else choices[choices.length - 1] += character
  }
  return choices.flatMap((choice) => expanded(pattern.slice(0, start) + choice + pattern.slice(index + 1)))
}

interface Entry {
  readonly treatment: keyof KnownFields
  readonly text?: string
}

const entriesByFields = new WeakMap<KnownFields, ReadonlyMap<string, Entry>>()

/** The entries of the lists, by path. */
export const entriesOf = (fields: KnownFields): ReadonlyMap<string, Entry> => {
  const cached = entriesByFields.get(fields)
  if (cached !== undefined) return cached
  const entries = new Map<string, Entry>()
  for (const treatment of ["understood", "inert"] as const) {
    for (const path of fields[treatment].flatMap(expanded)) entries.set(path, { treatment })
  }
  for (const treatment of ["assumed", "unsupported"] as const) {
    for (const [pattern, text] of Object.entries(fields[treatment] ?? {})) {
      for (const path of expanded(pattern)) entries.set(path, { treatment, text })
    }
  }
  entriesByFields.set(fields, entries)
  return entries
}

type Reporter = Pick<Context, "assume" | "refuse">

const remedy = "remove or correct it, or render the release with its own tool and give the result to -f"

/** Every Application names a project, and the one called default permits everything. */
const isDefault = (value: unknown): boolean =>
  !value || value === "default" || (Array.isArray(value) && value.length === 0)

/** `lead` begins the name of each field in a message, as "spec." does. */
export const checkFields = (spec: unknown, fields: KnownFields, lead: string, reporter: Reporter): void => {
  const entries = entriesOf(fields)
  const paths = [...entries.keys()]
  const visit = (value: unknown, prefix: string): void => {
    if (Array.isArray(value)) return value.forEach((item) => visit(item, prefix))
    if (!isRecord(value)) return
    for (const [key, child] of Object.entries(value)) {
      const path = prefix + key
      const entry = entries.get(path)
      if (entry?.treatment === "assumed" && !isDefault(child)) reporter.assume(entry.text!)
      if (entry?.treatment === "unsupported" && !isDefault(child)) {
        reporter.refuse(`Plimsoll does not support ${lead}${path}; ${entry.text}`)
      }
      if (entry !== undefined || child === null) continue
      if (paths.some((known) => known.startsWith(`${path}.`))) visit(child, `${path}.`)
      else reporter.refuse(`Plimsoll does not know ${lead}${path}${nearestHint("field", path, paths) || `; ${remedy}`}`)
    }
  }
  visit(spec, "")
}

const knownSyncOptions = expanded(syncOptionNames)

export const checkSyncOptions = (options: ReadonlyArray<string>, owner: string, reporter: Reporter): void => {
  const unknown = options.find((option) => !knownSyncOptions.includes(option.split("=")[0]!))
  if (unknown !== undefined) reporter.refuse(`Plimsoll does not know the sync option ${unknown} of ${owner}; ${remedy}`)
}

/** Another tool's annotations mean nothing to the one that deploys the object. */
export const checkToolAnnotations = (object: ManifestObject, tool: ToolName, reporter: Reporter): void => {
  for (const [prefix, names] of Object.entries(annotationsByTool[tool] ?? {})) {
    const unknown = Object.keys(annotationsOf(object)).find(
      (key) => key.startsWith(prefix) && !expanded(names).includes(key.slice(prefix.length))
    )
    if (unknown === undefined) continue
    reporter.refuse(`Plimsoll does not know the annotation ${unknown} of ${subjectOf(object)}; ${remedy}`)
  }
  if (tool === "Argo CD") checkSyncOptions(wordsOf(object, syncOptionsKey), subjectOf(object), reporter)
}
