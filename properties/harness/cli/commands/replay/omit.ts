/**
 * `replay --omit`: plays a run with and without one step, fault or planted bug, and compares the two. This simulator
 * plays both, so a trace of another version shows no differences that are due to the version.
 */
import type { Line } from "#model/events.ts"
import { refText } from "#properties/framework/object-ref.ts"
import {
  outcomeText,
  prepared,
  type ReplayFlags,
  rerunForVerdict,
  type Source
} from "#harness/cli/commands/replay/rerun.ts"
import { actionText, stepsIn, timedStepText } from "#harness/explain/steps.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import type { Recorded } from "#harness/options/checks.ts"
import { runInputOf, type SavedInput, type StoredTrace, traceIn } from "#harness/saved/stored.ts"
import { namesIn } from "#harness/report/explanation.ts"
import { BadInput, exitCodes, probeFile, writeText } from "#harness/report/outcome.ts"
import { withoutSecretValues } from "#harness/report/secret-values.ts"
import { coloured, row } from "#harness/report/terminal.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"
import { type Divergence, firstDifferentEvent, firstDifferentWrite } from "#traces/divergence.ts"
import { explainedRows } from "#traces/timeline.ts"

interface Omission {
  readonly source: Source
  readonly says: string
}

const invalid = (omit: string, problem: string): BadInput => new BadInput({ message: `--omit ${omit}: ${problem}` })

const inputWithout = (input: RunInput, { entity, event }: Line): RunInput => {
  const { faults, operations, script } = input
  if (event.type === "operation.invoked")
    return { ...input, operations: operations.filter(({ id }) => id !== event.operation.id) }
  if (event.type === "fault.injected") return { ...input, faults: faults.filter(({ id }) => id !== event.fault.id) }
  // The deployment is the entity 0, and is not in the list.
  return { ...input, script: { ...script!, steps: script!.steps.filter((_, index) => index + 1 !== Number(entity)) } }
}

const sizeOf = ({ faults, operations, script }: RunInput): number =>
  faults.length + operations.length + (script?.steps.length ?? 0)

const withoutStep = (omit: string, source: Source, input: RunInput, lines: ReadonlyArray<Line>): Omission => {
  const steps = stepsIn(lines)
  const step = steps[Number(omit) - 1]
  if (step === undefined) {
    const listed = steps.map((line, index) => `\n  ${index + 1}. ${timedStepText(line, lines)}`)
    throw invalid(omit, steps.length === 0 ? "the run has no steps" : `the run has these steps:${listed.join("")}`)
  }
  const smaller = inputWithout(input, step)
  if (sizeOf(smaller) === sizeOf(input)) {
    throw invalid(
      omit,
      `the run cannot be played without "${actionText(step, lines)}", which is no separate part of its input`
    )
  }
  return { source: { ...source, input: smaller }, says: `step ${omit} (${actionText(step, lines)})` }
}

const withoutBug = ({ bug, ...source }: Source): Omission => ({ source, says: `the planted bug ${bug}` })

const shownTrace = ({ text }: Recorded): StoredTrace => withoutSecretValues(traceIn(text, "the replay"))

const divergenceLines = (
  divergence: Divergence,
  original: StoredTrace,
  changed: StoredTrace
): ReadonlyArray<string> => {
  const side = (label: string, events: ReadonlyArray<Line>, { lines }: StoredTrace): string => {
    const rows = explainedRows(events, undefined, namesIn(lines)).slice(1)
    return row(`  ${label}`, ...(rows.length === 0 ? ["none until the end of the run"] : rows))
  }
  return [side("with", divergence.original, original), side("without", divergence.changed, changed)]
}

/** Returns the exit code of the new run's verdict. */
export const replayWithout = (omit: string, stored: StoredTrace | SavedInput, flags: ReplayFlags): number => {
  const { file, json, to } = flags
  if (!/^(bug|\d+)$/.test(omit)) throw invalid(omit, 'expected the number of a step, or "bug"')
  const source = "header" in stored ? stored.header : stored
  if (omit === "bug" && source.bug === undefined) throw invalid(omit, `${file} has no planted bug`)
  const input = runInputOf(source.input, file)
  if (input.external !== undefined) {
    throw invalid(omit, `${file} has the requests of external programs, and a replay cannot tell how those would react`)
  }
  if (to !== undefined) probeFile(to)

  const before = rerunForVerdict(source, source.broke, flags)
  const original = shownTrace(before)
  const { says, source: smaller } =
    omit === "bug" ? withoutBug(source) : withoutStep(omit, source, input, original.lines)
  // A liveness violation pins the end of its run, which would leave the new run too little time for a verdict.
  const { until_ms: _, ...unpinned } = runInputOf(smaller.input, file)
  const without = { ...smaller, input: unpinned, why: `${file} without ${says}` }
  // The properties of an upgrade exist only in a script that has one.
  const isGone = prepared(without, before.result.broken, flags).lacksProperty
  const after = rerunForVerdict(without, isGone ? undefined : before.result.broken, flags)
  const changed = shownTrace(after)
  if (to !== undefined) writeText(to, after.text, !knownSecrets.isEmpty)

  const { broken, undecided, verdict } = after.result
  const objects = before.result.broken?.objects ?? []
  const firstEvent = firstDifferentEvent(original.lines, changed.lines)
  const firstWrite = firstDifferentWrite(original.lines, changed.lines, objects)
  const sameVerdict = verdict === before.result.verdict && broken?.id === before.result.broken?.id
  const section = (what: string, divergence: Divergence | undefined): ReadonlyArray<string> =>
    divergence === undefined
      ? [`No ${what} differs.`, ""]
      : [`The first ${what} that differs:`, ...divergenceLines(divergence, original, changed), ""]
  const text = [
    row("Omitted", says),
    row("With it", outcomeText(before.result.broken, before.result.verdict)),
    row(
      "Without it",
      outcomeText(broken, verdict),
      ...(changed.header.broke ? [changed.header.broke.message] : undecided)
    ),
    ...(to === undefined ? [] : [row("Trace", to)]),
    "",
    ...section("event", firstEvent),
    ...section(objects.length === 0 ? "write" : `write of ${objects.map(refText).join(" or ")}`, firstWrite),
    coloured(
      verdict,
      `${outcomeText(broken, verdict)}: the verdict ${sameVerdict ? "is the same" : "changes"} without ${says}`
    )
  ]
  const document = { omitted: says, verdict, id: broken?.id, sameVerdict, undecided, firstEvent, firstWrite, trace: to }
  console.log(json ? JSON.stringify(document) : text.join("\n"))
  return exitCodes[verdict]
}
