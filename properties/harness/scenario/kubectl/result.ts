/** Judges what a kubectl command has done. */
import type { KubectlRecording } from "#model/events/kubectl.ts"
import { describeExit, type ExitStatus } from "#harness/processes/child.ts"
import { timeText } from "#harness/run/script/narration.ts"
import type { Cause } from "#harness/scenario/kubectl/cause.ts"
import type { End } from "#harness/scenario/kubectl/conversation.ts"
import { excerptOf } from "#harness/scenario/kubectl/excerpt.ts"
import type { Invocation } from "#harness/scenario/kubectl/invocation.ts"
import {
  absentEventsIn,
  omittedKindIn,
  omittedNameIn,
  unwrittenOutputOf
} from "#harness/scenario/kubectl/omitted-objects.ts"
import type { PausedRun } from "#harness/scenario/kubectl/paused-run.ts"
import { awaitedObject } from "#harness/scenario/kubectl/requests.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"

const quotedLines_max = 20
const quoted_max = 100_000

export interface Result {
  readonly end: End
  readonly exit: ExitStatus | undefined
  readonly output: string
  /** Without its last line breaks, as a shell assigns it. */
  readonly stdout: string
  readonly isOutputCut: boolean
  /** Present if it has exited, but not with 0. */
  readonly cause: Cause | undefined
}

const lastLines = (lines: ReadonlyArray<string>): ReadonlyArray<string> =>
  lines.length > quotedLines_max ? ["…", ...lines.slice(-quotedLines_max)] : lines

/** kubectl prints its errors last. */
export const quoted = (output: string, shorten = lastLines): string => {
  if (output === "") return ", and printed nothing"
  return `, and printed:\n${shorten(output.split("\n")).join("\n").slice(-quoted_max)}`
}

/** Returns why the result says nothing about the cluster, although the step is well written. */
export const doubtOf = ({ prints, step }: Invocation, result: Result, isSimulated: boolean): string | undefined => {
  const { cause, end, exit, isOutputCut, output, stdout } = result
  if (end === "stalled") return "kubectl neither ended nor waited for the cluster"
  if (end === "cut") return "the run reached its time limit while kubectl was waiting"
  if (end === "slow request") return "a response took longer than --request-timeout, which Plimsoll cannot repeat"
  if (cause === "signal") return `kubectl was killed or has crashed: it ended ${describeExit(exit!)}`
  const missing = prints.filter((text) => !output.includes(text))
  if (isOutputCut && missing.length > 0) return 'kubectl printed too much to check "prints"'
  const absentEvents = isSimulated && missing.length === 0 ? absentEventsIn(step.command, prints) : undefined
  if (absentEvents !== undefined) return absentEvents
  if (missing.length === 0 && exit?.code === 0 && stdout === "") return omittedKindIn(step.command)
  if (missing.length === 0 && (exit?.code === 0 || cause === "command")) return undefined
  const unwritten = isSimulated ? unwrittenOutputOf(step.command, missing, output) : undefined
  return omittedNameIn(step.command, missing) ?? unwritten
}

/** Returns undefined if the command did what its step expects. */
const problemOf = ({ fails, isEndless, prints, step }: Invocation, { exit, output, stdout }: Result) => {
  const hasFailed = exit === undefined ? !isEndless : exit.code !== 0
  const how = exit === undefined ? `timed out after ${timeText(step.timeout_ms)}` : `exited with code ${exit.code}`
  if (hasFailed !== fails) return fails ? "kubectl succeeded, although the step expects it to fail" : `kubectl ${how}`
  if (step.assigns !== undefined && !fails && stdout === "") return `kubectl gave ${step.assigns} no value; it ${how}`
  const missing = prints.find((text) => !output.includes(text))
  return missing === undefined ? undefined : `kubectl did not print ${JSON.stringify(missing)}; it ${how}`
}

export const recordingOf = (
  invocation: Invocation,
  result: Result,
  { actions, objects }: PausedRun
): KubectlRecording => {
  const problem = problemOf(invocation, result)
  const output = knownSecrets.mask(result.output.trimEnd())
  const hasWaitedInVain = problem !== undefined && result.exit?.code !== 0
  const subject = hasWaitedInVain ? awaitedObject(invocation.command, actions, objects) : undefined
  return {
    actions,
    ...(subject && { subject }),
    output: result.isOutputCut ? `${output}…` : output,
    ...(problem !== undefined && { failure: problem + quoted(output, result.exit?.code === 0 ? excerptOf : lastLines) })
  }
}
