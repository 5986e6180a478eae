/** A seeded random search for a sequence with a given last step. It extends the positions that it has reached. */
import { Chance } from "#impl/sim/draws.ts"
import type { Node, Transition } from "#harness/checks/conformance/structure.ts"
import { type Pick, proposal } from "#harness/spec/chart-vectors/proposals.ts"
import { isOver, pathTo, type Player, type Position } from "#harness/spec/chart-vectors/sequence.ts"
import type { Vocabulary } from "#harness/spec/chart-vectors/vocabulary.ts"

/** The positions kept for each state. The first half stays, and later positions replace the second half. */
const positions_max = 80
const moves_max = 40

export class Search {
  readonly #player: Player
  readonly #vocabulary: Vocabulary
  readonly #byState = new Map<Node, Array<Position>>()
  readonly #known = new Set<string>()
  readonly #pick: Pick

  constructor(player: Player, vocabulary: Vocabulary, reached: ReadonlyArray<Position>) {
    this.#player = player
    this.#vocabulary = vocabulary
    const stream = new Chance(1).stream("chart-vectors", player.name)
    this.#pick = (values) => values[stream.below(values.length)]!
    for (const position of [player.start, ...reached.flatMap(pathTo)]
      .toSorted((a, b) => a.moves.length - b.moves.length)) this.#keep(position)
  }

  #keep(position: Position): void {
    const { configuration, context, moves } = position
    if (isOver(position)) return
    const key = JSON.stringify([configuration.id, context, moves.at(-1)?.event.object, moves.length === 0])
    if (this.#known.has(key)) return
    this.#known.add(key)
    for (const node of configuration.nodes) {
      const positions = this.#byState.get(node) ?? []
      this.#byState.set(node, positions)
      if (positions.length < positions_max) positions.push(position)
      else positions[this.#pick([...positions.keys()].slice(positions_max / 2))] = position
    }
  }

  /** Offers one event of the transition's type to a position in the transition's source. */
  #attempt({ descriptor, source }: Transition): Position | undefined {
    const positions = this.#byState.get(source)
    if (positions === undefined) return undefined
    const before = this.#pick(positions)
    const move = proposal(this.#vocabulary, before, descriptor, this.#pick)
    const after = move && this.#player.advance(before, move)
    if (after !== undefined && after.moves.length < moves_max) this.#keep(after)
    return after
  }

  /** Tries the events of these transitions, and others to reach new positions, until a position meets the goal. */
  find(
    near: ReadonlyArray<Transition>, isGoal: (position: Position) => boolean, attempts: number
  ): Position | undefined {
    const { transitions } = this.#player.chart.structure
    const entering = transitions.filter((one) => near.some(({ source }) =>
      (one.target ?? one.source) === source || (one.target ?? one.source).isWithin(source)))
    const choices = [near, near, transitions, ...entering.length === 0 ? [] : [entering]]
    for (let i = 0; i < attempts; i++) {
      const position = this.#attempt(this.#pick(this.#pick(choices)))
      if (position !== undefined && isGoal(position)) return position
    }
    return undefined
  }
}
