/** Saves the inputs of the violations that are Plimsoll's own, so that a user can send them in. */
import type { Broken } from "#harness/checks/violation.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { traceOf } from "#harness/options/checks.ts"
import { writeText } from "#harness/report/outcome.ts"
import { type OutputDirectory, writtenIfPossible } from "#harness/report/output-directory.ts"
import { ownFailureOf } from "#harness/report/own-failures.ts"
import { findingOf, type OwnFailure } from "#harness/report/report.ts"
import { make as makeRecorder } from "#traces/recorder.ts"

export interface OwnViolation {
  readonly broken: Broken
  readonly why: OwnFailure["why"]
  /** An input that reproduces the violation, and does not need the user's program. */
  readonly input: RunInput
}

/** The file is private, because an input has the user's objects. */
export const savedOwnFailure = (violation: OwnViolation, runs: number, out: OutputDirectory): OwnFailure => {
  const { broken, why } = violation
  const input = out.storable(violation.input)
  const file = out.pathsFor(`own-failure-${broken.id}`).trace
  const about = { why: `Plimsoll's own violation of ${broken.id}` }
  const trace = writtenIfPossible(file, () => writeText(file, traceOf(makeRecorder(), input, undefined, about), true))
  return ownFailureOf({ ...findingOf(broken), runs, trace }, why)
}

/** Returns one failure for each property, with the input of its first violation. */
export const savedOwnFailures = (all: ReadonlyArray<OwnViolation>, out: OutputDirectory): ReadonlyArray<OwnFailure> =>
  Array.from(Map.groupBy(all, ({ broken }) => broken.id).values(), (same) =>
    savedOwnFailure(same[0]!, same.length, out)
  )
