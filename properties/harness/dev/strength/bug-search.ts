/**
 * Searches for one planted bug with a campaign, until a run violates a property that the catalogue names for the bug.
 * A violation counts only if its input holds without the bug. Several processes can share a search, as the workers of a
 * campaign do.
 */
import type { Parts } from "#impl/cluster/options.ts"
import { generateRun } from "#harness/generate.ts"
import { indexAt } from "#harness/options/shard.ts"
import { campaignHere, type InProcessOptions } from "#harness/search/campaign/in-process.ts"
import { nameOf, type Ran } from "#harness/search/tally.ts"
import type { Bug } from "#harness/bugs/bug.ts"
import { Run, run, type Broken, type Options } from "#harness/run.ts"
import { reduce } from "#harness/shrink/counterexample.ts"
import type { Weights } from "#harness/generate/swarm.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { stopwatch } from "#harness/dev/strength/stopwatch.ts"

/** The index of the first run and the step to the next. */
export interface Share {
  readonly first: number
  readonly every: number
}
const alone: Share = { first: 0, every: 1 }

export interface Detection {
  /** The run's number from 1, as a single process would count it. */
  readonly run: number
  /** What the campaign calls the run, such as "run 7" or the name of a corpus entry. */
  readonly name: string
  readonly input: RunInput
  readonly broken: Broken
  /** Whether the catalogue names the violated property for this bug. */
  readonly isNamed: boolean
}
/** A violation that the bug causes, of a property that the catalogue does not name for it. */
export interface SideEffect {
  readonly run: number
  readonly id: string
}
/** A violation that also occurs without the bug. Each is a defect of Plimsoll. */
export interface Alarm {
  readonly run: number
  readonly broke: string
}
export interface Search {
  /** The violation of a named property, or else the first side effect. */
  readonly found: Detection | undefined
  readonly sideEffect?: SideEffect | undefined
  readonly alarms?: ReadonlyArray<Alarm>
  readonly runs: number
  /** CPU time, without the runs that have no bug planted. */
  readonly seconds: number
}

/** Whether the catalogue names the violated property or chart for the bug. */
export const isNamed = ({ charts = [], names }: Bug, broken: Broken): boolean =>
  names.some((name) => typeof name === "number" ? broken.invariants.includes(name) : broken.id === name)
  || (broken.kind === "conformance" && charts.some((prefix) => broken.id.startsWith(prefix)))

const alarmOf = (number: number, { id, kind }: Broken): Alarm => ({ run: number, broke: `${kind} ${id}` })

export interface SearchPlan {
  /** The campaign, with the bug planted in all its runs. */
  readonly campaign: InProcessOptions
  /** The options of a run without the bug. */
  readonly healthy: Options
  readonly find_s: number
  /** Called from time to time with the runs finished and the CPU seconds used so far. */
  readonly onProgress?: (runs: number, seconds: number) => void
}

/** The first violation in the whole run of a property that the catalogue names, as long as `hasTime` allows. */
export const namedIn = (bug: Bug, input: RunInput, healthy: Options, hasTime: () => boolean): Broken | undefined => {
  const one = new Run(input, { ...healthy, parts: bug.parts, collect: true })
  const named = (): Broken | undefined => one.result().all.find((broken) => isNamed(bug, broken))
  while (hasTime() && one.step() && named() === undefined) { /* The run does the work. */ }
  return named()
}

/**
 * Searches until `find_s` CPU seconds are used, even in the middle of a run. A run's first violation may be a distant
 * consequence of the bug, so the run and the search continue until a named property is violated.
 */
export const search = async (bug: Bug, plan: SearchPlan): Promise<Search> => {
  const { campaign: options, find_s, healthy, onProgress } = plan
  const { shard = { index: 1, count: 1 } } = options
  const [total_s, stop] = [stopwatch(), new AbortController()]
  const falseAlarms: Array<Alarm> = []
  let [runs, healthy_s] = [0, 0]
  let found: Detection | undefined
  let sideEffect: SideEffect | undefined
  const seconds = (): number => total_s() - healthy_s
  const hasTime = (): boolean => {
    onProgress?.(runs, seconds())
    if (seconds() >= find_s) stop.abort()
    return !stop.signal.aborted
  }
  const examine = (ran: Ran, input: RunInput, firstBroken: Broken): void => {
    const named = isNamed(bug, firstBroken) ? firstBroken : namedIn(bug, input, healthy, hasTime)
    if (named === undefined && sideEffect?.id === firstBroken.id) return
    const [number, without_s] = [indexAt(shard, runs - 1) + 1, stopwatch()]
    const { broken: alarm } = run(input, healthy)
    healthy_s += without_s()
    if (alarm !== undefined) return void falseAlarms.push(alarmOf(number, alarm))
    const detection = { run: number, name: nameOf(ran), input, broken: named ?? firstBroken, isNamed: !!named }
    if (named === undefined) sideEffect ??= { run: number, id: firstBroken.id }
    else stop.abort()
    if (named !== undefined || found === undefined) found = detection
  }
  if (hasTime()) {
    await campaignHere({ ...options, runs: Infinity, signal: stop.signal, onProgress: hasTime, each: (ran) => {
      runs++
      if (ran.broken !== undefined) examine(ran, ran.input!, ran.broken)
      hasTime()
    } })
  }
  return { found, sideEffect, alarms: falseAlarms, runs, seconds: seconds() }
}

/** A greedy selection of bugs that replace different override points, so that they can be planted together. */
const plantable = (bugs: ReadonlyArray<Bug>): ReadonlyArray<Bug> => {
  const taken = new Set<string>()
  return bugs.filter(({ parts }) => {
    const own = Object.entries(parts).flatMap(([component, replaced]) =>
      Object.keys(replaced).map((part) => `${component}.${part}`))
    if (own.some((part) => taken.has(part))) return false
    for (const part of own) taken.add(part)
    return true
  })
}
const allParts = (bugs: ReadonlyArray<Bug>): Parts => {
  const all: Record<string, object> = {}
  for (const { parts } of bugs) {
    for (const [component, replaced] of Object.entries(parts)) all[component] = { ...all[component], ...replaced }
  }
  return all
}

const runTimeLimit_s = 10 // ASSUMED: several bugs together may keep a cluster busy for ever.
/** All violations in the run, or in as much of it as fits in `runTimeLimit_s`. */
const violations = (input: RunInput, options: Options): ReadonlyArray<Broken> => {
  const one = new Run(input, { ...options, collect: true })
  const seconds = stopwatch()
  while (one.step() && seconds() < runTimeLimit_s) { /* goes on */ }
  return one.result().all
}

/**
 * Searches for several bugs that are planted in one cluster. If a violation matches a bug, the run is repeated with
 * that bug alone, and the bug counts as found if it fails again. `found` is called for each, with `seconds` excluding
 * those repeats. Returns the bugs that were not found.
 */
export const searchTogether = (
  bugs: ReadonlyArray<Bug>, seed: number, options: Options, find_s: number, found: (bug: Bug, one: Search) => void
): { readonly left: ReadonlyArray<Bug>; readonly runs: number; readonly seconds: number } => {
  const seconds = stopwatch()
  let remaining = bugs
  let runs = 0
  let confirming_s = 0
  while (remaining.length > 0 && seconds() - confirming_s < find_s) {
    const input = generateRun(seed, runs++)
    const planted = plantable(remaining)
    const all = violations(input, { ...options, parts: allParts(planted) })
    const until_s = seconds()
    for (const bug of planted.filter((one) => all.some((broken) => isNamed(one, broken)))) {
      const broken = violations(input, { ...options, parts: bug.parts }).find((one) => isNamed(bug, one))
      if (broken === undefined) continue
      remaining = remaining.filter((one) => one !== bug)
      const detection = { run: runs, name: `run ${runs}`, input, broken, isNamed: true }
      found(bug, { found: detection, runs, seconds: until_s - confirming_s })
    }
    confirming_s += seconds() - until_s
  }
  return { left: remaining, runs, seconds: seconds() - confirming_s }
}

export interface FirstViolation {
  /** Absent if nothing was found within the budget. */
  readonly broken?: Broken
  readonly runs: number
  /** CPU time. */
  readonly seconds: number
}
/** The first violation that occurs with these override points and not without them. */
export const firstViolation = (
  parts: Parts, seed: number, options: Options, find_s: number, weights: Weights
): FirstViolation => {
  const seconds = stopwatch()
  let runs = 0
  while (seconds() < find_s) {
    const input = generateRun(seed, runs++, { weights })
    const { broken } = run(input, { ...options, parts })
    if (broken !== undefined && run(input, options).broken === undefined) return { broken, runs, seconds: seconds() }
  }
  return { runs, seconds: seconds() }
}

export const shrunk = (bug: Bug, { broken, input }: Detection, options: Options, shrink_ms: number): RunInput =>
  shrink_ms === 0 ? input : reduce(input, broken, { ...options, parts: bug.parts }, shrink_ms).input

/** The violations in the first `runs` runs of `searchTogether` without a planted bug. */
export const alarms = (seed: number, options: Options, runs: number, share: Share = alone): ReadonlyArray<Alarm> => {
  const found: Array<Alarm> = []
  for (let index = share.first; index < runs; index += share.every) {
    const { broken } = run(generateRun(seed, index), options)
    if (broken !== undefined) found.push(alarmOf(index + 1, broken))
  }
  return found
}
