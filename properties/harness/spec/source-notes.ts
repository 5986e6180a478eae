/** Reads the comments of the source, which .toolchain/source-notes.js extracts: an installed package has no source. */
import { readBuiltFile } from "#harness/files/built-file.ts"
import type { DeviationSpec, HeaderSpec, Json } from "#harness/spec/shape.ts"
import { withoutFileNames } from "#harness/spec/text.ts"

type Texts = Readonly<Record<string, string>>

/** A type of the exported data. */
export interface DeclaredType {
  readonly doc: string
  /** The types whose keys it also has. */
  readonly bases: ReadonlyArray<string>
  readonly keys: ReadonlyArray<{
    readonly name: string; readonly type: string; readonly isOptional: boolean; readonly doc: string
  }>
  /** Present if it stands for another type, such as a union. */
  readonly alias?: string
  /** The other declared types that it names. */
  readonly uses: ReadonlyArray<string>
}

export interface SourceNotes {
  /** By name. */
  readonly types: Readonly<Record<string, DeclaredType>>
  /** By the type of a fault of the simulator: what it does. */
  readonly faults: Texts
  /** By model file: its opening comment. */
  readonly headers: Texts
  /** By chart: the file that defines it, and the comments on the fields of its context. */
  readonly charts: Readonly<Record<string, { readonly file: string; readonly context: Texts }>>
  /** By event type. `group` is the latest `//` comment before it in its file. */
  readonly events: Readonly<Record<string, {
    readonly file: string; readonly doc: string; readonly group: string; readonly fields: Texts
  }>>
  /** The comments on the fields of a trace's line, header and footer. */
  readonly records: Readonly<Record<string, Texts>>
  /** `doc` is the comment above the constant, `note` the one after it, and `users` the files that import it. */
  readonly limits: ReadonlyArray<{
    readonly file: string; readonly name: string; readonly value: Json; readonly doc: string; readonly note: string
    readonly users: ReadonlyArray<string>
  }>
  readonly deviations: ReadonlyArray<DeviationSpec>
  /** One for each place that defines an exemption. `files` has that file and those that import it. */
  readonly exemptions: ReadonlyArray<{
    readonly name: string; readonly aliasOf?: string; readonly reason: string; readonly files: ReadonlyArray<string>
  }>
}

let notes: SourceNotes | undefined
export const sourceNotes = (): SourceNotes =>
  notes ??= JSON.parse(readBuiltFile("source-notes.json").toString()) as SourceNotes

export const limitId = ({ file, name }: SourceNotes["limits"][number]): string =>
  `${file === "model/limits.ts" ? "shared" : /([\w-]+)\.ts$/.exec(file)![1]!}.${name}`

/** Splits an opening comment at its labels. The summary loses the name with which it begins. */
export const headerOf = (comment: string): HeaderSpec => {
  const [summary = "", ...rest] = comment.split(/^(States|Time|Errors|Source):/m)
    .map((part) => withoutFileNames(part.replace(/\s+/g, " ").trim()))
  const labelled = (label: string): string => rest.includes(label) ? rest[rest.indexOf(label) + 1]! : ""
  return { summary: capitalized(summary.replace(/^[\w./-]+: /, "")), states: labelled("States"),
    time: labelled("Time"), errors: labelled("Errors"), source: labelled("Source") }
}

const capitalized = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1)
