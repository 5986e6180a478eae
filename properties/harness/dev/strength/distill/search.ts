/** Chooses the inputs of a distillation: generated ones, and variations of those that have rare features. */
import { Chance, type Stream } from "#impl/sim/draws.ts"
import { KeptInputs } from "#harness/search/campaign/kept-inputs.ts"
import type { Pairs } from "#harness/search/campaign/pairs.ts"
import { generateRun, generateVariation } from "#harness/generate.ts"
import { withAbstractStore } from "#harness/generate/abstract-store.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { withoutElections, withoutIdleComponents } from "#harness/generate/trimmed.ts"
import { interfered, wayCount, type Write } from "#harness/dev/strength/distill/interference.ts"
import { type Candidate, weightOf } from "#harness/dev/strength/distill/pool.ts"

/** The share of interferences with a write, while some are left to try. */
const interferingShare = 0.7 // ASSUMED
/** The shares of the sources of the other inputs; the rest are generated. All are ASSUMED. */
const shares = { pressed: 0.15, varied: 0.1, reduced: 0.25 }
/** The rarest of this many random features is chosen. */
const tournament = 40 // ASSUMED
/** The events of a typical small run. */
const typicalCost = 2_000

/** A cheaper input that may still have the rare features of this one. */
const reduced = (input: RunInput, random: Stream): RunInput => {
  const some = <T>(all: ReadonlyArray<T>, share: number): ReadonlyArray<T> => all.filter(() => random.unit() < share)
  const until_ms = Math.round(input.safety_ms * (random.unit() < 0.5 ? 1 : 0.4 + 0.5 * random.unit()))
  const early = <T extends { readonly at_ms: number }>(all: ReadonlyArray<T>): ReadonlyArray<T> =>
    all.filter(({ at_ms }) => at_ms < until_ms)
  const isOfEtcd = input.swarm.includes("about:elections") || random.unit() < 0.3
  const cut = withoutIdleComponents({
    ...input, safety_ms: until_ms, endsEarly: true,
    operations: some(early(input.operations), [1, 1, 0.8][random.below(3)]!),
    faults: some(early(input.faults), [1, 0.7, 0.3, 0][random.below(4)]!)
  })
  const stored = isOfEtcd ? cut : withAbstractStore(cut)
  return random.unit() < 0.5 ? stored : withoutElections(stored)
}

export class Search {
  readonly #seed: number
  readonly #kept: KeptInputs
  readonly #ids: Array<number> = []
  /** By feature: the number of runs that had it or were made for it, and the cheapest that had it. */
  readonly #features = new Map<number, { runs: number; cheapest: Candidate }>()
  /** By kind of write: the cheapest run that made it, and the number of ways of interference that were tried. */
  readonly #writes = new Map<string, { tried: number; write: Write; cheapest: Candidate }>()

  constructor(seed: number, pool: ReadonlyArray<Candidate>) {
    this.#seed = seed
    this.#kept = new KeptInputs(seed)
    for (const candidate of pool) this.#count(candidate)
  }

  next(index: number): RunInput {
    const random = new Chance(this.#seed).stream("distill", String(index))
    const interfering = random.unit() < interferingShare ? this.#interfering(random) : undefined
    if (interfering !== undefined) return interfering
    const draw = this.#ids.length === 0 ? 1 : random.unit()
    const input = draw < shares.pressed ? this.#kept.variation(index)?.input
      : draw < shares.pressed + shares.varied ? generateVariation(this.#seed, this.#rare(random), index)
      : draw < shares.pressed + shares.varied + shares.reduced ? reduced(this.#rare(random).input, random) : undefined
    return input ?? generateRun(this.#seed, index)
  }

  learn(candidate: Candidate, pairs: Pairs): void {
    this.#count(candidate)
    if (candidate.cost < 3 * typicalCost) this.#kept.add(candidate.name, candidate.input, pairs)
  }

  #count(candidate: Candidate): void {
    for (const id of candidate.features) {
      let known = this.#features.get(id)
      if (known === undefined) {
        this.#features.set(id, known = { runs: 0, cheapest: candidate })
        if (weightOf(id) === 1) this.#ids.push(id)
      } else if (candidate.cost < known.cheapest.cost) known.cheapest = candidate
      known.runs++
    }
    for (const write of candidate.writes ?? []) {
      const { cheapest, tried = 0 } = this.#writes.get(write.kind) ?? {}
      if (candidate.cost < (cheapest?.cost ?? Infinity)) {
        this.#writes.set(write.kind, { tried, write, cheapest: candidate })
      }
    }
  }

  /** Each way of interference is tried on all kinds of writes before the next. */
  #interfering(random: Stream): RunInput | undefined {
    for (;;) {
      const all = [...this.#writes.values()]
      const way = Math.min(...all.map(({ tried }) => tried))
      if (way >= wayCount) return undefined
      const due = all.filter(({ tried }) => tried === way)
      const one = due[random.below(due.length)]!
      const input = interfered(one.cheapest.input, one.write, one.tried++)
      if (input !== undefined) return input
    }
  }

  #rare(random: Stream): Candidate {
    const rarest = Array.from({ length: tournament }, () =>
      this.#features.get(this.#ids[random.below(this.#ids.length)]!)!).reduce((a, b) => b.runs < a.runs ? b : a)
    rarest.runs++
    return rarest.cheapest
  }
}
