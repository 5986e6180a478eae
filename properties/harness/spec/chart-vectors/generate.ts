/**
 * Generates the vectors of one chart, with the chart as the oracle. A transition gets its stored sequence if that is
 * still valid, else the shortest candidate, else the result of a search. A guard gets the near misses of those.
 */
import type { Transition } from "#harness/checks/conformance/structure.ts"
import type { Accepted, ChartVectors, Missing, Rejected } from "#harness/spec/chart-vectors.ts"
import { reasonFor } from "#harness/spec/chart-vectors/missing.ts"
import { NearMisses } from "#harness/spec/chart-vectors/near-misses.ts"
import { variantsOf } from "#harness/spec/chart-vectors/other-limits.ts"
import { fitted } from "#harness/spec/chart-vectors/proposals.ts"
import { Search } from "#harness/spec/chart-vectors/search.ts"
import {
  asSeen, isAboutObject, isRejected, linked, pathTo, Player, type Position, type Sequence
} from "#harness/spec/chart-vectors/sequence.ts"
import { shorten } from "#harness/spec/chart-vectors/shorten.ts"
import { acceptedVector, moveOf, nameOf, rejectedVector } from "#harness/spec/chart-vectors/steps.ts"
import { Vocabulary } from "#harness/spec/chart-vectors/vocabulary.ts"

type Goal = (position: Position) => boolean

const attempts = 12_000
/** A longer sequence is replaced if a brief search finds a shorter one. */
const moves_long = 5

const byLength = (a: Position, b: Position): number => a.moves.length - b.moves.length

class Generator {
  readonly accepted: Array<Accepted> = []
  readonly rejected: Array<Rejected> = []
  readonly missing: Array<Missing> = []
  readonly #player: Player
  readonly #vocabulary: Vocabulary
  readonly #search: Search
  readonly #nearMisses: NearMisses
  readonly #candidates: ReadonlyArray<Position>
  readonly #stored: ReadonlyMap<string, Position>
  /** The sequence of each covered transition. */
  readonly #witnesses: Array<Position> = []

  constructor(player: Player, sequences: ReadonlyArray<Sequence>, stored: ChartVectors | undefined) {
    const types = [...new Set(player.chart.structure.transitions.map(({ descriptor }) => descriptor))]
    const observations = sequences.flatMap((moves) => isAboutObject(moves[0]!) ? [[asSeen(moves.at(-1)!)]] : [])
    this.#player = player
    this.#vocabulary = new Vocabulary(player.name, types, sequences)
    this.#nearMisses = new NearMisses(player, this.#vocabulary)
    this.#candidates = [...sequences, ...observations].flatMap((moves) => player.play(linked(moves)) ?? [])
      .filter((position) => !isRejected(position)).toSorted(byLength)
    this.#stored = new Map([
      ...stored?.accepted.map(({ name, steps }) => [name, steps] as const) ?? [],
      ...stored?.rejected.map(({ event, name, steps }) => [name, [...steps, event]] as const) ?? []
    ].flatMap(([name, steps]) => {
      const position = player.play(steps.map(moveOf))
      return position === undefined ? [] : [[name, position] as const]
    }))
    this.#search = new Search(player, this.#vocabulary, [...this.#candidates, ...this.#stored.values()])
  }

  #shortened({ moves }: Position, isGoal: Goal): Position {
    return this.#player.play(shorten(moves, (shorter) => {
      const position = this.#player.play(shorter)
      return position !== undefined && isGoal(position)
    }))!
  }

  /** A short sequence that meets the goal. A stored one of this name stays, so that a second run changes nothing. */
  #find(name: string, near: ReadonlyArray<Transition>, isGoal: Goal, tries = attempts): Position | undefined {
    const stored = this.#stored.get(name)
    if (stored !== undefined && isGoal(stored)) return stored
    const known = [...this.#candidates, ...this.#stored.values()].filter(isGoal).slice(0, 3)
    const found = known.length > 0 ? known : [this.#search.find(near, isGoal, tries) ?? []].flat()
    let best = found.map((one) => this.#shortened(one, isGoal)).toSorted(byLength)[0]
    for (let round = 0; round < 3 && best !== undefined && best.moves.length > moves_long; round++) {
      const other = this.#search.find(near, isGoal, attempts / 20)
      if (other !== undefined) best = [best, this.#shortened(other, isGoal)].toSorted(byLength)[0]
    }
    return best
  }

  cover(transition: Transition): void {
    const name = nameOf(transition)
    const takes: Goal = ({ taken }) => taken.includes(transition)
    // The checker delivers a process's event only to an instance that exists, so another event should come first.
    const isDeliverable: Goal = (one) => takes(one) && !this.#player.isDelivered(one.moves[0]!.event.type)
    const witness = this.#find(name, [transition], isDeliverable) ?? this.#find(name, [transition], takes)
    if (witness === undefined) {
      this.missing.push({ transition: transition.index, reason: reasonFor(this.#player.name, name) })
      return
    }
    this.#witnesses.push(witness)
    this.accepted.push(acceptedVector(name, witness))
  }

  #accept(name: string, position: Position): void {
    const vector = acceptedVector(name, position)
    const steps = JSON.stringify(vector.steps)
    if (!this.accepted.some((other) => JSON.stringify(other.steps) === steps)) this.accepted.push(vector)
  }

  falsify(guard: string): void {
    const player = this.#player
    const near = player.chart.structure.transitions.filter((one) => one.guard === guard)
    const misses = this.#nearMisses.of(guard, [...this.#witnesses, ...this.#candidates])
    for (const { atBound, change, rejected } of misses) {
      this.rejected.push(rejectedVector(player, `${guard}: ${change}`, guard, rejected))
      if (atBound === undefined) continue
      this.#accept(`${guard}: ${change.replace(/too (low|high)$/, "at its $1est")}`, atBound)
    }
    if (misses.length > 0) return
    const name = `${guard}: false`
    const isFalse: Goal = ({ falseGuards }) => falseGuards.includes(guard)
    const rejected = this.#find(name, near, (one) => isFalse(one) && isRejected(one))
    if (rejected !== undefined) {
      this.rejected.push(rejectedVector(player, name, guard, rejected))
      return
    }
    const selecting = this.#find(name, near, (one) => isFalse(one) && !isRejected(one))
    if (selecting !== undefined) this.accepted.push(acceptedVector(name, selecting, guard))
    this.missing.push({ guard, reason: reasonFor(player.name, guard)
      + (selecting === undefined ? "" : ` It is false in the accepted vector "${name}".`) })
  }

  /** For each limit, vectors that the chart would fail with twice or half the value, if the search finds them. */
  showLimits(): void {
    const player = this.#player
    const reached = [...this.accepted.map(({ steps }) => steps),
      ...this.rejected.map(({ event, steps }) => [...steps, event])]
      .flatMap((steps) => pathTo(player.play(steps.map(moveOf))!))
    for (const { diverges, follow, name } of variantsOf(player, reached)) {
      const found = reached.some(diverges) ? undefined
        : this.#find(name, player.chart.structure.transitions, diverges, attempts / 2)
      if (found === undefined) continue
      reached.push(found)
      if (!isRejected(found)) this.accepted.push(acceptedVector(name, found))
      else this.rejected.push(rejectedVector(player, name, follow(found)!.taken[0]!.guard as string, found))
    }
  }

  /** For each state, an event of the chart for which the state has no transition, if there is one. */
  rejectUnexpected(): void {
    const player = this.#player
    const { nodes, transitions } = player.chart.structure
    const types = [...new Set(transitions.map(({ descriptor }) => descriptor))]
      .filter((type) => !player.isDelivered(type) && this.#vocabulary.examples(type).length > 0)
    const positions = [player.start, ...this.#witnesses.flatMap(pathTo)].toSorted(byLength)
    for (const leaf of nodes.filter(({ children }) => children.length === 0)) {
      const isGoal: Goal = (one) => isRejected(one) && one.falseGuards.length === 0 && one.configuration.nodes.has(leaf)
      // The events of the state's own region come first.
      const isNear = (type: string): number =>
        Number(transitions.some(({ descriptor, source }) => descriptor === type && source.parent === leaf.parent))
      const found = positions.filter(({ configuration }) => configuration.nodes.has(leaf)).slice(0, 3)
        .flatMap((before) => types.toSorted((a, b) => isNear(b) - isNear(a)).flatMap((type) =>
          player.advance(before, fitted(before, this.#vocabulary.examples(type)[0]!, type)) ?? [])).find(isGoal)
      if (found === undefined) continue
      const name = `${leaf.path}: no transition for ${found.moves.at(-1)!.event.type}`
      this.rejected.push(rejectedVector(player, name, null, this.#shortened(found, isGoal)))
    }
  }
}

/** Appends " (2)", " (3)" and so on to repeated names. */
const named = <T extends { readonly name: string }>(vectors: ReadonlyArray<T>): ReadonlyArray<T> =>
  vectors.map((vector, i) => {
    const earlier = vectors.slice(0, i).filter(({ name }) => name === vector.name).length
    return earlier === 0 ? vector : { ...vector, name: `${vector.name} (${earlier + 1})` }
  })

/** `sequences` are the candidates. They and the stored vectors may be invalid, since the chart may have changed. */
export const generate = (chart: string, sequences: ReadonlyArray<Sequence>, stored?: ChartVectors): ChartVectors => {
  const player = new Player(chart)
  const generator = new Generator(player, sequences, stored)
  const { transitions } = player.chart.structure
  for (const transition of transitions) generator.cover(transition)
  for (const guard of new Set(transitions.flatMap((one) => one.guard as string | undefined ?? []))) {
    generator.falsify(guard)
  }
  generator.showLimits()
  generator.rejectUnexpected()
  const { limits } = (player.start.context ?? {}) as Pick<ChartVectors, "limits">
  return { format: 1, chart, ...limits === undefined ? {} : { limits }, accepted: named(generator.accepted),
    rejected: named(generator.rejected), missing: generator.missing }
}
