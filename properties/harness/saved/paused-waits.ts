/** Saves the run with the longest wait of each deadline that was met only because it paused. */
import type { PausedWait } from "#harness/checks/cases.ts"
import { traceOf } from "#harness/options/checks.ts"
import { writeText } from "#harness/report/outcome.ts"
import { type OutputDirectory, writtenIfPossible } from "#harness/report/output-directory.ts"
import type { Report } from "#harness/report/report.ts"
import { make as makeRecorder } from "#traces/recorder.ts"

/** The file is private, because an input has the user's objects. */
const saved = (id: string, { input, ...wait }: PausedWait, out: OutputDirectory): PausedWait => {
  if (input === undefined) return wait
  const file = out.pathsFor(`paused-${id}`).trace
  const about = { why: `the longest wait of ${id}`, ...(input.script && { isInputOnly: true }) }
  const text = traceOf(makeRecorder(), out.storable(input), undefined, about)
  const trace = writtenIfPossible(file, () => writeText(file, text, true))
  return { ...wait, trace }
}

export const withPausedTraces = (report: Report, out: OutputDirectory): Report => ({
  ...report,
  claims: report.claims.map((claim) =>
    claim.paused ? { ...claim, paused: saved(claim.id, claim.paused, out) } : claim
  )
})
