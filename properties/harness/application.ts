/**
 * The campaign of `check -f`: it deploys the application, measures it under single disruptions, runs generated steps,
 * and shrinks each violation. One seed gives one result, whatever the number of workers.
 */
import * as fc from "fast-check"
import { Effect } from "effect"
import type { RequirementName, Step } from "#model/events/steps.ts"
import { disruptions, type Trial } from "#properties/harness/application/disruptions.ts"
import type { Condition, FaultBudget, Requirements } from "#properties/harness/application/flags.ts"
import type { Application } from "#properties/harness/application/prepare.ts"
import { randomSteps, withinBudget } from "#properties/harness/application/random-steps.ts"
import { resilienceOf, type Row } from "#properties/harness/application/resilience.ts"
import { shrinkSteps } from "#properties/harness/application/shrink-steps.ts"
import type { Outcome, Violation } from "#properties/harness/application/trial.ts"
import { pool } from "#properties/harness/processes/pool.ts"
import { withGrace, withTimeLimit } from "#properties/harness/processes/signals.ts"
import { subjectOf } from "#properties/harness/run/script/apply.ts"

/** One run. `trace` is the file for its trace, and `only` the violation that the trace is about. */
export interface Task {
  readonly steps: ReadonlyArray<Step>
  readonly seed: number
  readonly requires?: ReadonlyArray<RequirementName>
  readonly measuring?: ReadonlyArray<RequirementName>
  readonly only?: string
  /** With `broken`, a run that is stopped still writes its input and that violation. */
  readonly trace?: { readonly file: string; readonly why: string; readonly broken?: Violation["broken"] }
}

export interface Plan {
  readonly application: Application
  readonly seed: number
  readonly budget: FaultBudget
  readonly requirements: Requirements
  /** The most generated runs. */
  readonly runs: number
  /** The time limit for everything but shrinking. */
  readonly limit_ms: number
  readonly shrink_ms: number
  /** Stops at the first violation, even among the single disruptions, and reports only that one. */
  readonly failFast?: boolean
  /** The runs at one time. */
  readonly width: number
  readonly run: (task: Task, signal: AbortSignal) => Promise<Outcome>
  readonly traceFile: (name: string, folder?: "resilience") => string
  readonly signal: AbortSignal
  readonly progress: (done: number, text: string) => void
}

export interface Counterexample extends Violation {
  readonly steps: ReadonlyArray<Step>
  readonly seed: number
  readonly requires: ReadonlyArray<RequirementName>
  /** The number of steps before shrinking. */
  readonly before: number
  readonly isMinimal: boolean
  readonly outcome: Outcome
  readonly trace: string
}
export interface Result {
  readonly findings: ReadonlyArray<Counterexample>
  readonly resilience: ReadonlyArray<Row>
  /** Of every run except those for shrinking; the first is the deployment alone. */
  readonly outcomes: ReadonlyArray<Outcome>
  /** The single disruptions and the generated runs. */
  readonly disturbed: ReadonlyArray<Ran & { readonly condition: Condition }>
  readonly generated: number
  /** The number of violations beyond the findings. */
  readonly omitted: number
  /** The stage that the signal or the time limit cut short. Generated runs are meant to end at the limit. */
  readonly unfinished?: "the deployment" | "the single disruptions" | undefined
}

interface Ran extends Pick<Trial, "steps" | "seed"> {
  readonly requires: ReadonlyArray<RequirementName>
  readonly outcome: Outcome
}
/** Violations with the same key are one finding. */
export const keyOf = ({ broken, subject }: Violation): string =>
  `${broken.id} ${broken.id.startsWith("app.") ? subject : ""}`
/** More findings than this are left to the next campaign, after these have been fixed. */
const findings_max = 5

const requiredUnder = ({ requirements }: Plan, condition: Condition): ReadonlyArray<RequirementName> =>
  [...new Set(requirements.filter(({ under }) => under === condition).map(({ name }) => name))]

/** The tasks `work(0)`, `work(1)` and so on, while `goesOn`. */
function* tasksWhile<A>(
  goesOn: (index: number) => boolean, work: (index: number) => Promise<A>
): Iterable<Effect.Effect<A>> {
  for (let index = 0; goesOn(index); index++) yield Effect.promise(() => work(index))
}

/** A stopped run counts only for its violations. */
const counts = ({ outcome }: Ran): boolean => !outcome.isStopped || outcome.violations.length > 0

interface Stops {
  readonly shrinking: AbortSignal
  readonly tracing: AbortSignal
}

const shrunk = async (ran: Ran, violation: Violation, plan: Plan, stops: Stops): Promise<Counterexample> => {
  const { broken: { id, kind }, subject } = violation
  const requires = ran.requires.filter((one) => `app.${one}` === id)
  const task = (steps: ReadonlyArray<Step>): Task => ({ steps, seed: ran.seed, requires })
  const matching = ({ violations }: Outcome): Violation | undefined =>
    violations.find((one) => keyOf(one) === keyOf(violation))
  const { failure, isMinimal, steps } = await shrinkSteps(ran.steps, ran.outcome, {
    topology: plan.application.topology, width: plan.width,
    isOver: () => stops.shrinking.aborted,
    guess: ran.steps.filter((step) => !("target" in step)
      || subjectOf({ kind: step.target.kind, metadata: step.target }).split(" ")[1] === subject?.split(" ")[1]),
    test: async (candidate) => {
      plan.progress(1, `shrinking ${id}`)
      if (withinBudget(candidate, plan.budget).length < candidate.length) return undefined
      const tried = await plan.run(task(candidate), stops.shrinking)
      return matching(tried) && tried
    }
  })
  const trace = plan.traceFile(id)
  const why = `plimsoll check -f found it with --seed ${plan.seed}`
  const traced = await plan.run({ ...task(steps), trace: { file: trace, why, broken: matching(failure)!.broken },
    ...kind === "safety" && { only: id } }, stops.tracing)
  const outcome = traced.isStopped ? failure : traced
  return { ...matching(outcome) ?? violation, steps, seed: ran.seed, requires, before: ran.steps.length, isMinimal,
    outcome, trace }
}

const findingsOf = async (all: ReadonlyArray<Ran>, plan: Plan): Promise<ReadonlyArray<Counterexample>> => {
  const firsts = new Map<string, readonly [Ran, Violation]>()
  for (const ran of all) {
    for (const one of ran.outcome.violations) if (!firsts.has(keyOf(one))) firsts.set(keyOf(one), [ran, one])
  }
  const end_ms = performance.now() + plan.shrink_ms
  const tracing = withGrace(plan.signal)
  const chosen = [...firsts.values()].slice(0, plan.failFast === true ? 1 : findings_max)
  const findings: Array<Counterexample> = []
  for (const [index, [ran, violation]] of chosen.entries()) {
    const share_ms = (end_ms - performance.now()) / (chosen.length - index)
    findings.push(await shrunk(ran, violation, plan, { shrinking: withTimeLimit(plan.signal, share_ms), tracing }))
  }
  return findings
}

/** After a violation in one stage, the later stages are left out: they would mostly find it again. */
export const checkApplication = async (plan: Plan): Promise<Result> => {
  const { application, budget, progress, seed, width } = plan
  const end_ms = performance.now() + plan.limit_ms
  const stop = withTimeLimit(plan.signal, plan.limit_ms)
  const run = (task: Task): Promise<Outcome> => plan.run(task, stop)
  progress(0, "deploying")
  const deployed: Ran = { steps: [], seed, requires: [], outcome: await run({ steps: [], seed }) }
  const { isStopped, placement, rejections, violations } = deployed.outcome
  if (isStopped || violations.length + rejections.length > 0) {
    const findings = rejections.length > 0 ? [] : await findingsOf([deployed], plan)
    return { findings, resilience: [], outcomes: [deployed.outcome], disturbed: [], generated: 0, omitted: 0,
      unfinished: isStopped ? "the deployment" : undefined }
  }
  const trials = disruptions(application, placement, budget, seed)
  const total = trials.length + plan.runs
  let lastTrial = trials.length - 1
  const single = tasksWhile((index) => index <= lastTrial && !stop.aborted, async (index) => {
    const { condition, name, steps } = trials[index]!
    const [requires, trace] = [requiredUnder(plan, condition), plan.traceFile(name, "resilience")]
    progress(index / total, `disruption ${index + 1} of ${trials.length}: ${name}`)
    const why = `plimsoll check -f measured the disruption ${name} with --seed ${seed}`
    const outcome = await run({ steps, seed, measuring: requires, trace: { file: trace, why } })
    if (plan.failFast === true && outcome.violations.length > 0) lastTrial = Math.min(lastTrial, index)
    return { condition, steps, seed, requires, trace, outcome }
  })
  const measured = (await Effect.runPromise(pool(width, single))).slice(0, lastTrial + 1).filter(counts)
  const [arbitrary, requires] = [randomSteps(application, budget), requiredUnder(plan, "mixed")]
  let last = measured.some(({ outcome }) => outcome.violations.length > 0) ? -1 : plan.runs - 1
  const mixed = tasksWhile((index) => index <= last && !stop.aborted,
    async (index): Promise<Ran> => {
      const own = (seed + 1_000_003 * (index + 1)) % 0x7fff_ffff
      const steps = fc.sample(arbitrary, { seed: own, numRuns: 1 })[0]!
      progress(Math.max((trials.length + index) / total, 1 - (end_ms - performance.now()) / plan.limit_ms || 0),
        `generated run ${index + 1}`)
      const outcome = await run({ steps, seed: own, requires })
      if (outcome.violations.length > 0) last = Math.min(last, index)
      return { steps, seed: own, requires, outcome }
    })
  const generated = (await Effect.runPromise(pool(width, mixed))).slice(0, last + 1).filter(counts)
  const findings = await findingsOf([...measured, ...generated], plan)
  const keys = new Set([...measured, ...generated].flatMap(({ outcome }) => outcome.violations.map(keyOf)))
  return {
    findings, omitted: keys.size - findings.length, resilience: resilienceOf(measured),
    unfinished: measured.length <= lastTrial ? "the single disruptions" : undefined,
    disturbed: [...measured, ...generated.map((ran) => ({ ...ran, condition: "mixed" as const }))],
    outcomes: [deployed, ...measured, ...generated].map(({ outcome }) => outcome), generated: generated.length
  }
}
