/**
 * Keeps the inputs that reach new blocks of the program, and varies them as a campaign of the simulated cluster does.
 * A block takes the place of a chart's state. For a program without counters the (fault, state) pairs decide.
 */
import { isNodeAgent } from "#model/events/replaceable.ts"
import { type KeptInput, KeptInputs, keyOf } from "#harness/search/campaign/kept-inputs.ts"
import type { Sighting } from "#harness/search/campaign/pairs.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import { relaysOf, type RunInput, type Topology } from "#harness/generate/run-input.ts"
import { type Code, type Distance, distances } from "#harness/modes/component/code.ts"
import type { Entry } from "#harness/modes/component/corpus-entries.ts"
import type { Reached } from "#harness/modes/component/player.ts"
import { simulatedProcess, withSimulatedProcesses } from "#harness/external/server/without-input.ts"

/** ASSUMED: the chance that a variation is made at the nearest distance that has an input, and so on outwards. */
const nearerShare = 0.75
const anyStep = "any step"

/** The type of the last operation or fault that had begun by then. */
const lastStepAt = ({ faults, operations }: RunInput, began: Reached["began"], at_ms: number): string => {
  const steps = [
    ...operations.map(({ id, type }) => ({ type, began_ms: began.operations[id] ?? Infinity })),
    ...faults.map(({ id, type }) => ({ type, began_ms: began.faults[id] ?? Infinity }))
  ]
  const earlier = steps.filter(({ began_ms }) => began_ms <= at_ms).sort((a, b) => a.began_ms - b.began_ms)
  return earlier.at(-1)?.type ?? anyStep
}

/** For each command, the simulated process that a variation interrupts. A node agent's counters are of all workers. */
const actorsOf = (topology: Topology): ReadonlyArray<string> =>
  isNodeAgent(topology.replaced)
    ? [`${topology.replaced}/${topology.workers[0]?.name}`]
    : relaysOf(topology).map(simulatedProcess)

export class KeptRuns {
  readonly #code: Code | undefined
  readonly #byDistance: Readonly<Record<Distance, KeptInputs>>

  constructor(seed: number, code: Code | undefined) {
    this.#code = code
    this.#byDistance = { line: new KeptInputs(seed), function: new KeptInputs(seed), package: new KeptInputs(seed) }
  }

  /** Returns the entry of the run, if it reached something new. */
  add(name: string, input: RunInput, reached: Reached): KeptInput | undefined {
    const { began } = reached
    const all = this.#sightingsOf(input, reached)
    const varied = withSimulatedProcesses(input)
    const pairs = distances.flatMap((distance) => {
      const sightings = new Map(all[distance].map((sighting) => [keyOf(sighting), sighting]))
      return this.#byDistance[distance].add(name, varied, { began, sightings })?.pairs ?? []
    })
    return pairs.length === 0 ? undefined : { name, input, began, pairs }
  }

  /** Undefined while nothing is kept. */
  variation(index: number, random: Random): Entry | undefined {
    const held = distances.map((distance) => this.#byDistance[distance]).filter(({ isEmpty }) => !isEmpty)
    return (held.find(() => random.chance(nearerShare)) ?? held[0])?.variation(index)
  }

  /** A changed line is new again after each kind of step, because its bugs depend on how it was reached. */
  #sightingsOf(input: RunInput, { began, pairs, readings }: Reached): Record<Distance, ReadonlyArray<Sighting>> {
    if (this.#code === undefined) return { line: [], function: [], package: pairs }
    const sightings: Record<Distance, Array<Sighting>> = { line: [], function: [], package: [] }
    const actors = actorsOf(input.topology)
    for (const { at_ms, blocks, process } of readings) {
      for (const block of blocks) {
        const target = this.#code.targets.get(block)
        if (target === undefined) continue
        const fault = target.distance === "line" ? lastStepAt(input, began, at_ms) : anyStep
        sightings[target.distance].push({ fault, state: target.key, at_ms, actor: actors[process]! })
      }
    }
    return sightings
  }
}
