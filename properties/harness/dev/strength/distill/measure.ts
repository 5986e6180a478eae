/** Runs inputs in a process whose impl/ is instrumented, and returns their features. */
import type { Director } from "#harness/generate/directed/director.ts"
import { Pairs } from "#harness/search/campaign/pairs.ts"
import { exemptedOf } from "#harness/checks/cases.ts"
import type { Coverage } from "#harness/checks/conformance/coverage.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { type Options, Run, type RunResult } from "#harness/run.ts"
import { type Counters, countersName } from "#harness/dev/strength/branch-coverage/instrument.ts"
import { instrumentAll, keysOf } from "#harness/dev/strength/branch-coverage/measurement.ts"
import { EventFeatures } from "#harness/dev/strength/distill/features.ts"
import { type Write, Writes } from "#harness/dev/strength/distill/interference.ts"
import { idOf } from "#harness/dev/strength/distill/pool.ts"

export interface Measured {
  /** With the steps that a director has added. */
  readonly input: RunInput
  readonly result: RunResult
  readonly features: Uint32Array
  readonly pairs: Pairs
  /** Those of the safety phase, or all in a run without faults. */
  readonly writes: ReadonlyArray<Write>
}

/** A longer run would never be selected. */
const events_max = 60_000 // ASSUMED

export class Meter {
  /** By file: the ids of its branches as features, in a run with faults and in one without. */
  readonly #branches = new Map([...instrumentAll()].map(([file, { branches }]) => [file,
    keysOf(branches.map((site) => ({ ...site, file }))).map((key) => [idOf(`branch ${key}`), idOf(`faultFree ${key}`)])
  ]))
  readonly #options: Options
  readonly #coverage: Coverage
  #transitions: ReadonlyArray<number> = []

  /** `options` count into `coverage`. */
  constructor(options: Options, coverage: Coverage) {
    this.#options = options
    this.#coverage = coverage
  }

  measure(input: RunInput, director?: Director): Measured {
    const [events, pairs, writes] = [new EventFeatures(), new Pairs(), new Writes()]
    // The generators execute some of impl/ too.
    this.#takeBranches(false)
    const run = new Run(input, { ...this.#options, ...director && { director }, record: (line) => {
      events.onEvent(line)
      pairs.onEvent(line)
      if (line.at_ms < input.safety_ms || input.faults.length === 0) writes.onEvent(line)
    } })
    for (let steps = 1; run.step() && (steps % 20 > 0 || run.result().counts.lines < events_max);) steps++
    const result = run.result()
    const checked = Object.entries(run.cases()).filter(([, count]) => count.premises > exemptedOf(count))
    const named = [...events.found, ...this.#takeTransitions().map((name) => `transition ${name}`),
      ...[...result.reached].map((id) => `sometimes ${id}`), ...checked.map(([id]) => `checked ${id}`),
      ...[...pairs.sightings.keys()].map((key) => `pair ${key}`)]
    const branches = this.#takeBranches(Object.keys(result.counts.faults).length === 0)
    const features = Uint32Array.from(new Set([...named.map(idOf), ...branches]))
    return { input: director === undefined ? input : run.input, result, pairs, features,
      writes: [...writes.first.values()] }
  }

  /** The transitions taken since the last call. */
  #takeTransitions(): ReadonlyArray<string> {
    const [all, before] = [this.#coverage.taken(), this.#transitions]
    this.#transitions = all.map(({ count }) => count)
    return all.filter(({ count }, i) => count > (before[i] ?? 0)).map(({ name }) => name)
  }

  /** The branches taken since the last call. It resets their counters. */
  #takeBranches(isFaultFree: boolean): ReadonlyArray<number> {
    const taken: Array<number> = []
    for (const [file, { b }] of Object.entries(Reflect.get(globalThis, countersName) as Record<string, Counters>)) {
      const ids = this.#branches.get(file)!
      let index = 0
      for (const arms of Object.values(b) as Array<Array<number>>) {
        for (let arm = 0; arm < arms.length; arm++, index++) {
          if (arms[arm]! > 0) taken.push(...ids[index]!.slice(0, isFaultFree ? 2 : 1))
          arms[arm] = 0
        }
      }
    }
    return taken
  }
}
