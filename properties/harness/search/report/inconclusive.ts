/** Saves the inputs of a campaign's inconclusive runs, as traces without events. */
import type { RunInput } from "#harness/generate/run-input.ts"
import type { Campaign } from "#harness/search/results.ts"
import { type About, aboutChecks, traceOf } from "#harness/options/checks.ts"
import { runInputOf } from "#harness/saved/stored.ts"
import { commandText } from "#harness/report/command-text.ts"
import { writeText } from "#harness/report/outcome.ts"
import { type OutputDirectory, writtenIfPossible } from "#harness/report/output-directory.ts"
import { make as makeRecorder } from "#traces/recorder.ts"

export interface SavedRun {
  readonly name: string
  readonly reasons: ReadonlyArray<string>
  /** The file with the input, and the command that runs it again. Absent if the input could not be saved. */
  readonly trace?: string
  readonly replay?: string
}

/** Returns the file, or undefined if it could not be written. */
export const saveInput = (input: RunInput, name: string, about: About, out: OutputDirectory): string | undefined => {
  const file = out.pathsFor(name.replaceAll(" ", "-")).trace
  return writtenIfPossible(file, () => writeText(file, traceOf(makeRecorder(), input, undefined, about)))
}

/** Throws BadInput if a stored input is invalid. */
export const saveInconclusive = ({ bug, selected, summary }: Campaign, out: OutputDirectory): ReadonlyArray<SavedRun> =>
  summary.inconclusive.map(({ input, name, reasons }) => {
    if (input === undefined) return { name, reasons }
    const why = `${name} of plimsoll check --seed ${summary.seed} was inconclusive`
    const trace = saveInput(
      runInputOf(input, `the result of ${name}`),
      `inconclusive ${name}`,
      { why, ...aboutChecks(selected, selected?.properties), ...(bug && { bug }) },
      out
    )
    if (trace === undefined) return { name, reasons }
    const replay = commandText(["replay", trace], { properties: selected?.properties })
    return { name, reasons, trace, replay }
  })
