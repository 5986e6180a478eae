/**
 * Searches for one planted bug. It generates runs until one violates a property that the catalogue names for the bug,
 * and runs the same inputs without the bug, where all must hold. Several processes can share a search, each taking
 * every n-th run.
 */
import type { Parts } from "#impl/cluster.ts"
import { generateRun } from "#properties/harness/generators.ts"
import { onlyAbout } from "#properties/harness/generators/focus-areas.ts"
import type { Bug } from "#properties/harness/strength/bugs/bug.ts"
import { Run, run, type Broken, type Options } from "#properties/harness/run.ts"
import { reduce } from "#properties/harness/shrink/counterexample.ts"
import type { Weights } from "#properties/harness/generators/swarm.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"

/** This process's CPU seconds, so that other load does not change the measured cost of a search. */
const used_s = (): number => {
  const { system, user } = process.cpuUsage()
  return (user + system) / 1e6
}
const stopwatch = (): (() => number) => {
  const began = used_s()
  return () => used_s() - began
}

/** The index of the first run and the step to the next. */
export interface Share {
  readonly first: number
  readonly every: number
}
const alone: Share = { first: 0, every: 1 }

/** The input of run `index` in a search with this seed. */
const searchRun = ({ about }: Bug, seed: number, index: number): RunInput =>
  generateRun(seed, index, about === undefined ? {} : { weights: onlyAbout(about) })

export interface Detection {
  /** The run's number from 1, as a single process would count it. */
  readonly run: number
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
export interface Search {
  /** The violation of a named property, or else the first side effect. */
  readonly found: Detection | undefined
  readonly sideEffect?: SideEffect | undefined
  readonly runs: number
  /** CPU time. */
  readonly seconds: number
}

/** Whether the catalogue names the violated property or chart for the bug. */
export const isNamed = ({ charts = [], names }: Bug, broken: Broken): boolean =>
  names.some((name) => typeof name === "number" ? broken.invariants.includes(name) : broken.id === name)
  || charts.some((prefix) => broken.property.startsWith(prefix))

/** Called between two slices of a run with the runs begun and the CPU seconds used so far. */
export type OnProgress = (runs: number, seconds: number) => void

/**
 * Searches until `find_s` CPU seconds are used, even in the middle of a run. A run's first violation may be a distant
 * consequence of the bug, so the run and the search continue until a named property is violated.
 */
export const search = (
  bug: Bug, seed: number, options: Options, find_s: number, share: Share = alone, onProgress?: OnProgress
): Search => {
  const planted: Options = { ...options, parts: bug.parts }
  const seconds = stopwatch()
  let runs = 0
  const violationsOf = (input: RunInput, given: Options): ReadonlyArray<Broken> => {
    const one = new Run(input, given)
    for (let now_s = 0; now_s < find_s && one.step();) {
      now_s = seconds()
      onProgress?.(runs, now_s)
      if (given.collect === true && one.result().all.some((broken) => isNamed(bug, broken))) break
    }
    return one.result().all
  }
  let other: Detection | undefined
  const result = (found: Detection | undefined): Search =>
    ({ found, sideEffect: other && { run: other.run, id: other.broken.id }, runs, seconds: seconds() })
  for (let index = share.first; seconds() < find_s; index += share.every) {
    const input = searchRun(bug, seed, index)
    runs++
    const [broken] = violationsOf(input, planted)
    if (broken === undefined) continue
    const all = isNamed(bug, broken) ? [broken] : violationsOf(input, { ...planted, collect: true })
    const fitting = all.find((one) => isNamed(bug, one))
    if (fitting !== undefined) return result({ run: index + 1, input, broken: fitting, isNamed: true })
    // A run that also fails without the bug is a false alarm, which `alarms` looks for afterwards.
    if (other === undefined && violationsOf(input, options).length === 0 && seconds() < find_s) {
      other = { run: index + 1, input, broken, isNamed: false }
    }
  }
  return result(other)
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
      found(bug, { found: { run: runs, input, broken, isNamed: true }, runs, seconds: until_s - confirming_s })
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

export interface Alarm {
  readonly run: number
  readonly broke: string
}
/** The violations in the first `runs` runs of that search without a planted bug. Each is a defect of Plimsoll. */
export const alarms = (
  bug: Bug, seed: number, options: Options, runs: number, share: Share = alone
): ReadonlyArray<Alarm> => {
  const found: Array<Alarm> = []
  for (let index = share.first; index < runs; index += share.every) {
    const { broken } = run(searchRun(bug, seed, index), options)
    if (broken !== undefined) found.push({ run: index + 1, broke: `${broken.kind} ${broken.property}` })
  }
  return found
}
