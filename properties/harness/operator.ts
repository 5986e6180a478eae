/** A campaign against a real controller: two reference trials, the enumerated faults, and then random combinations. */
import { Effect } from "effect"
import { Chance } from "#impl/sim/draws.ts"
import { plural } from "#properties/harness/counts.ts"
import { combination, enumerated } from "#properties/harness/operator/enumeration.ts"
import { Reference } from "#properties/harness/operator/reference.ts"
import { runTrial, type TrialPlan, type TrialResult } from "#properties/harness/operator/trial.ts"
import type { Workload } from "#properties/harness/operator/workload.ts"
import { abortable, pool } from "#properties/harness/processes/pool.ts"
import { withTimeLimit } from "#properties/harness/processes/signals.ts"
import type { Broken } from "#properties/harness/run.ts"
import type { ControllerFault, FaultType } from "#properties/harness/scenario/controller-faults.ts"
import { refText } from "#properties/object-ref.ts"

export interface CampaignOptions {
  readonly workload: Workload
  readonly seed: number
  readonly types: ReadonlyArray<FaultType>
  /** A scenario's own faults. They replace the enumeration, and are tried as often as a finding is. */
  readonly faults: ReadonlyArray<ControllerFault> | undefined
  /** The limits. If both are Infinity, the campaign ends with the enumeration. */
  readonly trials_max: number
  readonly limit_ms: number
  readonly shrink_ms: number
  /** How many trials run side by side. */
  readonly width: number
  readonly failFast: boolean
  readonly signal: AbortSignal
  readonly progress: (done: number, text: string) => void
}

type Failed = TrialResult & { readonly broken: Broken }
export interface Counterexample {
  readonly trial: Failed
  /** When the first trial with this violation ended, and how many had it. */
  readonly found_ms: number
  readonly count: number
  /** The steps and faults of that first trial. */
  readonly before: { readonly steps: number; readonly faults: number }
  /** Of the reruns with a live process. */
  readonly tries: number
  readonly repeated: number
}

export interface Campaign {
  readonly findings: ReadonlyArray<Counterexample>
  /** The first reference trial. */
  readonly first: TrialResult
  readonly reference: Reference | undefined
  /** The trials with faults that ran to their end, and the faults that took place in them. */
  readonly trials: number
  readonly injected: ReadonlyArray<ControllerFault>
  /** The trials in which no fault took place. */
  readonly missed: number
  readonly enumerated: number
  readonly enumeratedTried: number
  /** Of each trial that ran to its end, with or without faults. */
  readonly exercised: ReadonlyArray<TrialResult["exercised"]>
}

const tries = 3
const hasFailed = (result: TrialResult): result is Failed => result.broken !== undefined
/** Two trials have the same finding if they violate a property with the same first object, whatever the values. */
const causeOf = ({ broken: { field, id, objects } }: Failed): string =>
  [id, objects[0] && refText(objects[0]), field].join(" ")

/** An interruption ends the trial as the signal does, and waits until its process has ended. */
const trialOf = (plan: TrialPlan, signal: AbortSignal): Effect.Effect<TrialResult> =>
  abortable((interrupted) => runTrial(plan, AbortSignal.any([signal, interrupted])))

/** The seeds differ, so that what is random differs too. */
const referenceTrials = (
  workload: Workload, first: number, width: number, signal: AbortSignal
): Effect.Effect<ReadonlyArray<TrialResult>> =>
  pool(width, [first, first + 1].map((seed) => trialOf({ workload, seed, faults: [] }, signal)))
const referenceOf = ([first, second]: ReadonlyArray<TrialResult>): Reference | undefined =>
  [first!, second!].some((one) => hasFailed(one) || one.isCut || one.rejections.length > 0) ? undefined
    : new Reference(first!.records, second!.records)

/** The plan without a step, which counts from 1. Undefined if a fault needs that step. */
const withoutStep = ({ faults, seed, workload }: TrialPlan, step: number): TrialPlan | undefined => {
  const isNeeded = faults.some((one) => one.step === step || ("behind" in one && one.behind === step)
    || (one.type === "merge-steps" && one.step + 1 === step))
  const moved = (number: number): number => number > step ? number - 1 : number
  return isNeeded ? undefined : { seed, workload: { ...workload, steps: workload.steps.toSpliced(step - 2, 1) },
    faults: faults.map((one) =>
      ({ ...one, step: moved(one.step), ..."behind" in one && { behind: moved(one.behind) } })) }
}

/** Removes faults and steps for as long as the same property is violated. Fewer steps need a new reference. */
const shrunk = async (given: Failed, width: number, signal: AbortSignal): Promise<Failed> => {
  const { plan: { workload, ...rest }, step } = given
  const plan = { ...rest, workload: { ...workload, steps: workload.steps.slice(0, step - 1) }, faults: given.injected }
  const attempt = (candidate: TrialPlan): Effect.Effect<TrialResult | undefined> => Effect.gen(function* () {
    if (signal.aborted) return undefined
    if (candidate.reference !== undefined || candidate.faults.length === 0) return yield* trialOf(candidate, signal)
    const reference = referenceOf(yield* referenceTrials(candidate.workload, candidate.seed, width, signal))
    return reference && (yield* trialOf({ ...candidate, reference }, signal))
  })
  const candidates = [
    ...plan.faults.length < 2 ? [] : plan.faults.map((_, i) => ({ ...plan, faults: plan.faults.toSpliced(i, 1) })),
    ...plan.workload.steps.flatMap((_, i) => withoutStep(plan, i + 2) ?? [])
  ]
  const smaller = (await Effect.runPromise(pool(Math.ceil(width / 2), candidates.map(attempt))))
    .find((one) => one?.broken?.id === given.broken.id)
  return smaller === undefined ? { ...given, plan } : shrunk(smaller as Failed, width, signal)
}

const concluded = async (
  first: Pick<Counterexample, "count" | "found_ms" | "trial">, { progress, signal, width }: CampaignOptions,
  shrinking: AbortSignal
): Promise<Counterexample> => {
  const { broken: { id }, plan: { faults, workload } } = first.trial
  progress(1, `shrinking ${id}`)
  const trial = await shrunk(first.trial, width, shrinking)
  progress(1, `repeating ${id}`)
  // The two reference trials have shown a violation that needs no fault to come back.
  const isShown = faults.length === 0 && first.count === 2
  function* repetitions(): Iterable<Effect.Effect<TrialResult>> {
    for (let count = 0; count < tries && !signal.aborted; count++) yield trialOf(trial.plan, signal)
  }
  const ended = isShown ? [first.trial] : await Effect.runPromise(pool(width, repetitions()))
  const reruns = ended.filter((rerun) => !rerun.isCut || hasFailed(rerun))
  return { ...first, trial, before: { steps: workload.steps.length + 1, faults: faults.length }, tries: reruns.length,
    repeated: reruns.filter((one) => one?.broken?.id === id).length }
}

/** Yields the faults of each trial. */
function* plansOf({ faults, limit_ms, seed, trials_max }: CampaignOptions, listed: ReadonlyArray<ControllerFault>) {
  if (faults !== undefined) return yield* Array.from({ length: tries }, () => faults)
  yield* listed.map((one) => [one])
  const stream = new Chance(seed).stream("operator", "faults")
  const isUnlimited = limit_ms === Infinity && trials_max === Infinity
  while (!isUnlimited && listed.length > 0) yield combination(listed, (bound) => stream.below(bound))
}

/** Throws BadInput if the command cannot be started. */
export const checkOperator = async (options: CampaignOptions): Promise<Campaign> => {
  const { failFast, limit_ms, progress, seed, signal, trials_max, types, width, workload } = options
  const began_ms = performance.now()
  const found = new Map<string, Pick<Counterexample, "count" | "found_ms" | "trial">>()
  const exercised: Array<TrialResult["exercised"]> = []
  const note = (trial: TrialResult): void => {
    if (!trial.isCut) exercised.push(trial.exercised)
    if (!hasFailed(trial)) return
    const known = found.get(causeOf(trial)) ?? { trial, count: 0, found_ms: performance.now() - began_ms }
    found.set(causeOf(trial), { ...known, count: known.count + 1 })
  }
  progress(0, "two trials without faults")
  const failedFast = new AbortController()
  const stop = AbortSignal.any([withTimeLimit(signal, limit_ms), failedFast.signal])
  const references = await Effect.runPromise(referenceTrials(workload, seed, width, stop))
  const reference = referenceOf(references)
  if (references[0]!.rejections.length === 0) references.forEach(note)
  const listed = reference === undefined || options.faults !== undefined ? []
    : enumerated(workload, reference).filter(({ type }) => types.includes(type))
  const injected: Array<ControllerFault> = []
  const planned =
    Math.min(trials_max, limit_ms === Infinity && trials_max === Infinity ? listed.length || tries : Infinity)
  let [begun, trials, missed, enumeratedTried] = [0, 0, 0, 0]
  const count = (trial: TrialResult, isListed: boolean): void => {
    if (trial.isCut && !hasFailed(trial)) return
    note(trial)
    trials++
    enumeratedTried += Number(isListed)
    missed += Number(trial.injected.length === 0)
    injected.push(...trial.injected)
    if (failFast && found.size > 0) failedFast.abort()
    const violated = found.size === 0 ? "" : `; ${plural(found.size, "finding")}`
    progress(Math.max(trials / planned, (performance.now() - began_ms) / limit_ms),
      `${trials}${planned === Infinity ? "" : ` of ${planned}`} trials${violated}`)
  }
  function* faultTrials(): Iterable<Effect.Effect<void>> {
    for (const faults of plansOf(options, listed)) {
      if (reference === undefined || stop.aborted || begun >= trials_max) return
      const isListed = begun++ < listed.length
      const plan = { workload, faults, reference, seed: isListed ? seed : seed + begun }
      yield Effect.map(trialOf(plan, stop), (trial) => count(trial, isListed))
    }
  }
  await Effect.runPromise(pool(width, faultTrials()))
  const shrinking = withTimeLimit(signal, options.shrink_ms)
  const findings: Array<Counterexample> = []
  for (const one of found.values()) findings.push(await concluded(one, options, shrinking))
  return { findings, first: references[0]!, reference, trials, injected, missed, enumerated: listed.length,
    enumeratedTried, exercised }
}
