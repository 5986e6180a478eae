/**
 * The campaign of `check -f`: it deploys the application, measures it under single disruptions, runs generated steps,
 * and shrinks each violation. One seed gives one result, whatever the number of workers.
 */
import * as fc from "fast-check"
import type { RequirementName, Step } from "#model/events/steps.ts"
import { disruptions, type Trial } from "#properties/harness/application/disruptions.ts"
import type { Condition, FaultBudget, Requirements } from "#properties/harness/application/flags.ts"
import type { Application } from "#properties/harness/application/prepare.ts"
import { randomSteps, withinBudget } from "#properties/harness/application/random-steps.ts"
import { resilienceOf, type Row } from "#properties/harness/application/resilience.ts"
import { shrinkSteps } from "#properties/harness/application/shrink-steps.ts"
import type { Outcome, Violation } from "#properties/harness/application/trial.ts"
import { subjectOf } from "#properties/harness/run/script/apply.ts"

/** One run. `trace` is the file for its trace, and `only` the violation that the trace is about. */
export interface Task {
  readonly steps: ReadonlyArray<Step>
  readonly seed: number
  readonly requires?: ReadonlyArray<RequirementName>
  readonly measuring?: ReadonlyArray<RequirementName>
  readonly only?: string
  readonly trace?: { readonly file: string; readonly why: string }
}

export interface Plan {
  readonly application: Application
  readonly seed: number
  readonly budget: FaultBudget
  readonly requirements: Requirements
  /** The generated runs: their most, and their time limit. */
  readonly runs: number
  readonly limit_ms: number
  readonly shrink_ms: number
  /** Stops at the first violation, even among the single disruptions, and reports only that one. */
  readonly failFast?: boolean
  /** The runs at one time. */
  readonly width: number
  readonly run: (task: Task) => Promise<Outcome>
  readonly traceFile: (name: string, folder?: "resilience") => string
  readonly isStopped: () => boolean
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

/** Calls `work` for 0, 1, 2 … while `goesOn`, `width` at a time, and returns the results in order. */
const inParallel = async <A>(
  width: number, goesOn: (index: number) => boolean, work: (index: number) => Promise<A>
): Promise<ReadonlyArray<A>> => {
  const results: Array<A> = []
  let next = 0
  await Promise.all(Array.from({ length: width }, async () => {
    while (goesOn(next)) {
      const index = next++
      results[index] = await work(index)
    }
  }))
  return results
}

const shrunk = async (ran: Ran, violation: Violation, plan: Plan, end_ms: number): Promise<Counterexample> => {
  const { broken: { id, kind }, subject } = violation
  const requires = ran.requires.filter((one) => `app.${one}` === id)
  const task = (steps: ReadonlyArray<Step>): Task => ({ steps, seed: ran.seed, requires })
  const matching = ({ violations }: Outcome): Violation | undefined =>
    violations.find((one) => keyOf(one) === keyOf(violation))
  const { isMinimal, steps } = await shrinkSteps(ran.steps, violation, {
    topology: plan.application.topology, width: plan.width,
    isOver: () => plan.isStopped() || performance.now() >= end_ms,
    guess: ran.steps.filter((step) => !("target" in step)
      || subjectOf({ kind: step.target.kind, metadata: step.target }).split(" ")[1] === subject?.split(" ")[1]),
    test: async (candidate) => {
      plan.progress(1, `shrinking ${id}`)
      const isValid = withinBudget(candidate, plan.budget).length === candidate.length
      return isValid ? matching(await plan.run(task(candidate))) : undefined
    }
  })
  const trace = plan.traceFile(id)
  const why = `plimsoll check -f found it with --seed ${plan.seed}`
  const outcome = await plan.run({ ...task(steps), trace: { file: trace, why }, ...kind === "safety" && { only: id } })
  return { ...matching(outcome) ?? violation, steps, seed: ran.seed, requires, before: ran.steps.length, isMinimal,
    outcome, trace }
}

const findingsOf = async (all: ReadonlyArray<Ran>, plan: Plan): Promise<ReadonlyArray<Counterexample>> => {
  const firsts = new Map<string, readonly [Ran, Violation]>()
  for (const ran of all) {
    for (const one of ran.outcome.violations) if (!firsts.has(keyOf(one))) firsts.set(keyOf(one), [ran, one])
  }
  const end_ms = performance.now() + plan.shrink_ms
  const chosen = [...firsts.values()].slice(0, plan.failFast === true ? 1 : findings_max)
  const findings: Array<Counterexample> = []
  for (const [index, [ran, violation]] of chosen.entries()) {
    const share_ms = (end_ms - performance.now()) / (chosen.length - index)
    findings.push(await shrunk(ran, violation, plan, performance.now() + share_ms))
  }
  return findings
}

/** After a violation in one stage, the later stages are left out: they would mostly find it again. */
export const checkApplication = async (plan: Plan): Promise<Result> => {
  const { application, budget, isStopped, progress, run, seed, width } = plan
  progress(0, "deploying")
  const deployed: Ran = { steps: [], seed, requires: [], outcome: await run({ steps: [], seed }) }
  const { placement, rejections, violations } = deployed.outcome
  if (violations.length + rejections.length > 0) {
    const findings = rejections.length > 0 ? [] : await findingsOf([deployed], plan)
    return { findings, resilience: [], outcomes: [deployed.outcome], disturbed: [], generated: 0, omitted: 0 }
  }
  const trials = disruptions(application, placement, budget, seed)
  const total = trials.length + plan.runs
  let lastTrial = trials.length - 1
  const tried = await inParallel(width, (index) => index <= lastTrial && !isStopped(), async (index) => {
    const { condition, name, steps } = trials[index]!
    const [requires, trace] = [requiredUnder(plan, condition), plan.traceFile(name, "resilience")]
    progress(index / total, `disruption ${index + 1} of ${trials.length}: ${name}`)
    const why = `plimsoll check -f measured the disruption ${name} with --seed ${seed}`
    const outcome = await run({ steps, seed, measuring: requires, trace: { file: trace, why } })
    if (plan.failFast === true && outcome.violations.length > 0) lastTrial = Math.min(lastTrial, index)
    return { condition, steps, seed, requires, trace, outcome }
  })
  const measured = tried.slice(0, lastTrial + 1)
  const [arbitrary, requires] = [randomSteps(application, budget), requiredUnder(plan, "mixed")]
  const end_ms = performance.now() + plan.limit_ms
  let last = measured.some(({ outcome }) => outcome.violations.length > 0) ? -1 : plan.runs - 1
  const all = await inParallel(width, (index) => index <= last && !isStopped() && performance.now() < end_ms,
    async (index): Promise<Ran> => {
      const own = (seed + 1_000_003 * (index + 1)) % 0x7fff_ffff
      const steps = fc.sample(arbitrary, { seed: own, numRuns: 1 })[0]!
      progress(Math.max((trials.length + index) / total, 1 - (end_ms - performance.now()) / plan.limit_ms || 0),
        `generated run ${index + 1}`)
      const outcome = await run({ steps, seed: own, requires })
      if (outcome.violations.length > 0) last = Math.min(last, index)
      return { steps, seed: own, requires, outcome }
    })
  const generated = all.filter((_, index) => index <= last)
  const findings = await findingsOf([...measured, ...generated], plan)
  const keys = new Set([...measured, ...generated].flatMap(({ outcome }) => outcome.violations.map(keyOf)))
  return {
    findings, omitted: keys.size - findings.length, resilience: resilienceOf(measured),
    disturbed: [...measured, ...generated.map((ran) => ({ ...ran, condition: "mixed" as const }))],
    outcomes: [deployed, ...measured, ...generated].map(({ outcome }) => outcome), generated: generated.length
  }
}
