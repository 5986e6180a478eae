/** Finds the file and line of an object in the user's manifests. */
import type { Warning as ObjectWarning } from "#model/events/steps.ts"
import type { Prepared } from "#harness/manifests/application/prepare.ts"
import type { Outcome, Violation } from "#harness/manifests/application/trial.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { type SourceLine, sourceText, type Warning } from "#harness/report/report.ts"
import type { Header } from "#traces/format.ts"
import { laterFieldId } from "#harness/manifests/kubernetes-release.ts"

export type Sources = Pick<Prepared, "sources">

/** The line of the field, or else of the object. `subject` is as "Deployment shop/web". */
export const sourceOf = (
  { sources }: Sources,
  subject: string | undefined,
  field: string | undefined
): SourceLine | undefined => {
  const manifest = sources.get(subject ?? "")
  return manifest && { file: manifest.file, line: field === undefined ? manifest.line : manifest.lineOf(field) }
}

/** The violation's line and field, as the header of a trace has them. */
export const tracedSourceOf = (sources: Sources, { field, subject }: Violation): Header["source"] => {
  const source = sourceOf(sources, subject, field)
  return source && { ...source, ...(field !== undefined && { field }) }
}

/** False for the size limit of `kubectl apply` if Helm installs the object, because Helm writes no such annotation. */
export const isRelevant = ({ id, subject }: ObjectWarning, { sources }: Sources): boolean =>
  id !== "manifest.apply-size" || sources.get(subject)?.chart === undefined

/** Each distinct warning with its line. */
export const placedWarnings = (warnings: ReadonlyArray<ObjectWarning>, sources: Sources): ReadonlyArray<Warning> => {
  const placed = warnings
    .filter((warning) => isRelevant(warning, sources))
    .map(({ field, id, message, subject }) => ({
      id,
      message: subject ? `${subject}: ${message}` : message,
      source: sourceOf(sources, subject, field)
    }))
  return [...new Map(placed.map((warning) => [JSON.stringify(warning), warning])).values()]
}

/** Throws BadInput with the file, the line and the API server's message for each refused object. */
export const refuseInvalid = (
  { rejections }: Pick<Outcome, "rejections">,
  sources: Sources & Partial<Pick<Prepared, "warnings">>
): void => {
  const lines = rejections.map(({ field, message, subject }) => {
    const source = sourceOf(sources, subject, field)
    const hint = sources.sources.get(subject)?.hint ?? ""
    const ofRelease = (sources.warnings ?? [])
      .filter((warning) => warning.id === laterFieldId && warning.subject === subject)
      .map((warning) => `; ${warning.message}`)
    return `${source === undefined ? subject : sourceText(source)}: ${message}${hint}${ofRelease.join("")}`
  })
  if (lines.length > 0) throw new BadInput({ message: lines.join("\n") })
}
