/** Turns the failures of a campaign into findings. On virtual time each is shrunk against the process, and recorded. */
import { Effect, Struct } from "effect"
import type { Line } from "#model/events.ts"
import { type Broken, keyOf } from "#properties/harness/check/violation.ts"
import { plural } from "#properties/harness/counts.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"
import { campaignFinding, sizeOf } from "#properties/harness/modes/campaign/finding.ts"
import type { Plan } from "#properties/harness/modes/component/campaign.ts"
import { componentFlags } from "#properties/harness/modes/component/flags.ts"
import type { Play, Player } from "#properties/harness/modes/component/player.ts"
import type { Failure } from "#properties/harness/modes/component/tally.ts"
import type { ModeContext } from "#properties/harness/modes/mode.ts"
import { liveFinding } from "#properties/harness/modes/serve/report.ts"
import { pool } from "#properties/harness/processes/pool.ts"
import { withGrace, withTimeLimit } from "#properties/harness/processes/signals.ts"
import { commandText } from "#properties/harness/report/command-text.ts"
import { type Finding, findingOf, optionalRow } from "#properties/harness/report/report.ts"
import { duration } from "#properties/harness/report/terminal.ts"
import { writePageBeside } from "#properties/harness/report/write-pages.ts"
import { Shrinker } from "#properties/harness/shrink.ts"
import { failureOf, pinned } from "#properties/harness/shrink/counterexample.ts"
import { Stalled } from "#properties/harness/virtual-time/stall.ts"
import type { Fact } from "#traces/page-data/campaign.ts"

interface Shrunk {
  readonly failure: Failure
  readonly input: RunInput
  /** Undefined if the input was not shrunk. */
  readonly isMinimal: boolean | undefined
}

export interface Players {
  /** For the candidates, which may go to workers. */
  readonly play: Play
  /** For the recordings, whose events the findings quote. */
  readonly local: Player
}

const sameViolation = (violations: ReadonlyArray<Broken>, wanted: Broken): Broken | undefined =>
  violations.find((broken) => keyOf(broken) === keyOf(wanted))

const ignoreStall = (error: unknown): undefined => {
  if (!(error instanceof Stalled)) throw error
}

/** A candidate that stalls, or is unfinished when the signal aborts, counts as held. */
const shrink = async (failure: Failure, play: Play, signal: AbortSignal, onStep: () => void): Promise<Shrunk> => {
  const first = failureOf(failure.broken)
  const shrinker = new Shrinker(pinned(failure.input, failure.broken), first)
  const candidates = shrinker.candidates(first)
  let input = failure.input
  let next = candidates.next()
  while (next.done !== true && !signal.aborted) {
    const candidate = next.value
    const outcome = await play({ source: candidate }, signal).catch(ignoreStall)
    const broken = sameViolation(outcome?.violations ?? [], failure.broken)
    // The shrinker cuts its best input at the violation, which this run has not tried.
    if (broken !== undefined) input = candidate
    next = candidates.next(broken && failureOf(broken))
    onStep()
  }
  return { failure, input, isMinimal: next.done === true }
}

const shrinkAll = (
  failures: ReadonlyArray<Failure>,
  { flags, given, jobs }: Plan,
  play: Play,
  { progress, signal }: ModeContext
): Promise<ReadonlyArray<Shrunk>> => {
  const budget_ms = flags.shrinkSeconds * 1_000
  const began_ms = performance.now()
  const elapsed_ms = (): number => performance.now() - began_ms
  const tasks = failures.map((failure, index) =>
    Effect.promise(async (): Promise<Shrunk> => {
      if (budget_ms === 0 || given?.mayShrink === false || failure.broken.kind === "crash") {
        return { failure, input: failure.input, isMinimal: undefined }
      }
      const share_ms = (budget_ms - elapsed_ms()) / Math.ceil((failures.length - index) / jobs)
      const text = `shrinking ${failure.broken.id}`
      return shrink(failure, play, withTimeLimit(signal, share_ms), () =>
        progress.update(elapsed_ms() / budget_ms, text)
      )
    })
  )
  return Effect.runPromise(pool(jobs, tasks))
}

/** The command that plays the file against the process. It has the flags that change what a run does. */
const rerunCommand = (file: string, { cast, flags }: Plan): string => {
  const keys = ["go", "clock", "turnSeconds", "properties", "require"] as const
  const changed = keys.filter((key) => String(flags[key]) !== String(componentFlags[key].default))
  const { command } = flags
  return commandText(["check"], { without: cast.replaced, filename: file, ...Struct.pick(flags, changed), command })
}

const listedRuns_max = 10

const runRow = ({ broken, count, indexes, run }: Failure, { given, seed }: Plan): Fact => {
  const listed = indexes.slice(1, listedRuns_max).join(", ") + (count > listedRuns_max ? ", …" : "")
  const others = count === 1 ? "" : `, and ${plural(count - 1, "more run")} (${listed})`
  const origin = given === undefined ? `${run.index} of seed ${seed}` : `${run.about} with seed ${seed + run.index}`
  return ["Run", `${origin}, at ${duration(broken.at_ms)}${others}`]
}

const recordedFinding = async (shrunk: Shrunk, plan: Plan, player: Player, context: ModeContext): Promise<Finding> => {
  const { failure, input, isMinimal } = shrunk
  const before = sizeOf(failure.input)
  const after = sizeOf(input)
  const sizes = {
    operations: [before.operations, after.operations],
    faults: [before.faults, after.faults],
    choices: [before.choices, after.choices]
  } as const
  const { id } = failure.broken
  const why = `plimsoll check --without ${plan.cast.replaced} --seed ${plan.seed} found it in run ${failure.run.index}`
  const request = { path: context.out.pathsFor(id).trace, id, why, shrunk: sizes }
  const lines: Array<Line> = []
  const onEvent = (line: Line): void => void lines.push(line)
  const signal = withGrace(context.signal)
  const { isInterrupted, trace, violations } = await player.play({ source: input, trace: request }, signal, onEvent)

  const broken = sameViolation(violations, failure.broken)
  const upToViolation = broken === undefined ? [] : lines.filter(({ at_ms }) => at_ms <= broken.at_ms)
  const found = { run: failure.run.index, count: failure.count, seed: plan.seed, before, after, trace }
  const finding = campaignFinding({
    ...found,
    broken: broken ?? failure.broken,
    isMinimal: isMinimal === true,
    lines: upToViolation,
    properties: plan.flags.properties,
    page: broken && trace && writePageBeside(trace)
  })
  const whyMissing = isInterrupted
    ? "the recording was interrupted, so the trace ends before the violation"
    : "the violation did not recur, so the process is not deterministic; --self-check tests that"
  return {
    ...finding,
    details: [
      runRow(failure, plan),
      ...finding.details.filter(([label]) => label === "Shrunk" && isMinimal !== undefined),
      ...optionalRow("Note", broken === undefined && failure.broken.kind !== "crash" ? whyMissing : undefined)
    ],
    replay: trace && rerunCommand(trace, plan)
  }
}

/** A run in real time cannot be repeated, so its own trace is the evidence. */
const realTimeFinding = (failure: Failure, plan: Plan): Finding => {
  const { broken, count, run } = failure
  const { trace, violations } = run
  const finding =
    trace === undefined ? findingOf(broken) : liveFinding(broken, { trace, violations }, plan.flags.properties)
  return { ...finding, runs: count, details: [runRow(failure, plan)] }
}

const optionalFinding = (failure: Failure, plan: Plan): Finding => {
  const profile = plan.optional.get(failure.broken.id)
  const waiver = `the profile ${profile} is optional; --require ${profile} makes this a violation`
  return { ...findingOf(failure.broken), runs: failure.count, details: [runRow(failure, plan)], waiver }
}

export const findingsOf = async (
  all: ReadonlyArray<Failure>,
  plan: Plan,
  { local, play }: Players,
  context: ModeContext
): Promise<ReadonlyArray<Finding>> => {
  const failures = all.filter(({ broken }) => !plan.optional.has(broken.id))
  const waived = all.filter((failure) => !failures.includes(failure)).map((failure) => optionalFinding(failure, plan))
  if (plan.cast.clock === "real") return [...failures.map((failure) => realTimeFinding(failure, plan)), ...waived]
  const findings: Array<Finding> = []
  for (const shrunk of await shrinkAll(failures, plan, play, context)) {
    context.progress.update(1, `recording ${shrunk.failure.broken.id}`)
    findings.push(await recordedFinding(shrunk, plan, local, context))
  }
  return [...findings, ...waived]
}
