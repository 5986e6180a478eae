/**
 * Finds events that a guard rejects although they differ from an accepted event in one field only. A number is moved
 * to the guard's bound, so that the accepted and the rejected value are neighbours.
 */
import { type Path, patternOf, replaced, valueAt } from "#harness/spec/chart-vectors/paths.ts"
import {
  isAboutObject, isRejected, type Move, type Player, type Position, type Sequence
} from "#harness/spec/chart-vectors/sequence.ts"
import { shorten } from "#harness/spec/chart-vectors/shorten.ts"
import type { Vocabulary } from "#harness/spec/chart-vectors/vocabulary.ts"

export interface NearMiss {
  /** The changed field, and for a number the direction: "clock_ms too low". */
  readonly change: string
  readonly rejected: Position
  /** For a number: the same sequence with the nearest value that the guard accepts. */
  readonly atBound: Position | undefined
}
interface Candidate {
  readonly accepted: Position
  readonly path: Path
  readonly value: unknown
  readonly change: string
}

const misses_max = 8

const passes = (position: Position | undefined, guard: string): position is Position =>
  position?.taken.some((one) => one.guard === guard) === true
const fails = (position: Position | undefined, guard: string): position is Position =>
  position !== undefined && isRejected(position) && position.falseGuards.includes(guard)

const changeOf = (move: Move, path: Path, value: unknown): string => {
  const field = patternOf(path).replace(/^event\./, "")
  const current = valueAt(move, path)
  if (typeof value === "number" && typeof current === "number") {
    return `${field} too ${value < current ? "low" : "high"}`
  }
  return `${field} ${value === undefined ? "removed" : current === undefined ? "added" : "changed"}`
}

export class NearMisses {
  readonly #player: Player
  readonly #vocabulary: Vocabulary
  /** The guards of an object's chart share most of their conditions, so each reason is shown for one guard only. */
  readonly #shown = new Set<string>()

  constructor(player: Player, vocabulary: Vocabulary) {
    this.#player = player
    this.#vocabulary = vocabulary
  }

  #with({ before, moves }: Position, path: Path, value: unknown): Position | undefined {
    return this.#player.advance(before!, replaced(moves.at(-1)!, path, value))
  }

  /** Every change of one field of the last move, with its result. */
  *#changes(accepted: Position): Generator<readonly [Path, unknown, Position | undefined]> {
    const move = accepted.moves.at(-1)!
    for (const path of this.#vocabulary.sites(move)) {
      for (const value of this.#vocabulary.values(accepted.before!, move, path)) {
        yield [path, value, this.#with(accepted, path, value)]
      }
    }
    // After an earlier move, an event with another entity would belong to another instance.
    if (accepted.moves.length === 1) yield [["entity"], "other", this.#with(accepted, ["entity"], "other")]
  }

  /** The first candidate for each field and direction; for an object, for each reason and each part of the object. */
  #candidates(guard: string, bases: ReadonlyArray<Position>): ReadonlyArray<Candidate> {
    const found = new Map<string, Candidate>()
    for (const accepted of bases) {
      const move = accepted.moves.at(-1)!
      for (const [path, value, result] of this.#changes(accepted)) {
        if (!fails(result, guard)) continue
        const [change, reason] = [changeOf(move, path, value), this.#player.reason(result)]
        const key = isAboutObject(move) ? `${reason.replace(/\d+/g, "")} ${path.slice(0, 3).join(".")}` : change
        if (!found.has(key)) found.set(key, { accepted, path, value, change })
      }
    }
    if (!bases.some(({ moves }) => isAboutObject(moves[0]!))) return [...found.values()].slice(0, misses_max)
    // A change of the content says more about this guard than a change of the metadata, which all guards check.
    const isOfContent = ({ path }: Candidate): number => Number(path.length > 3 && path[2] !== "metadata")
    const all = [...found].toSorted(([, a], [, b]) => isOfContent(b) - isOfContent(a))
    const fresh = all.filter(([key]) => !this.#shown.has(key)).slice(0, misses_max)
    for (const [key] of fresh) this.#shown.add(key)
    return (fresh.length > 0 ? fresh : all.slice(0, 1)).map(([, candidate]) => candidate)
  }

  /** Bisects between the accepted and the rejected number. */
  #narrowed(guard: string, candidate: Candidate): Candidate {
    let { accepted, value: bad } = candidate
    let good = valueAt(accepted.moves.at(-1), candidate.path)
    while (typeof good === "number" && typeof bad === "number" && Math.abs(good - bad) > 1) {
      const middle = Math.round((good + bad) / 2)
      const result = this.#with(accepted, candidate.path, middle)
      if (fails(result, guard)) bad = middle
      else if (passes(result, guard)) [accepted, good] = [result, middle]
      else break
    }
    return { ...candidate, accepted, value: bad }
  }

  #shortened(guard: string, { accepted, change, path, value }: Candidate): NearMiss {
    const player = this.#player
    const reason = player.reason(this.#with(accepted, path, value)!)
    const holds = (moves: Sequence): boolean => {
      const base = player.play(moves)
      if (!passes(base, guard) || changeOf(moves.at(-1)!, path, value) !== change) return false
      const result = this.#with(base, path, value)
      return fails(result, guard) && player.reason(result) === reason
    }
    const base = player.play(shorten(accepted.moves, holds))!
    const good = valueAt(base.moves.at(-1), path)
    const isBound = typeof good === "number" && typeof value === "number" && Math.abs(good - value) <= 1
      && (path[0] === "clock_ms" || !isAboutObject(base.moves[0]!))
    return { change, rejected: this.#with(base, path, value)!, atBound: isBound ? base : undefined }
  }

  /** Other events that the guard accepts after the same moves: each has another flag or word. */
  #variants(guard: string, accepted: Position): ReadonlyArray<Position> {
    if (isAboutObject(accepted.moves[0]!)) return []
    return [...this.#changes(accepted)].flatMap(([path, value, result]) =>
      path.length === 2 && typeof value !== "number" && passes(result, guard) ? [result] : []).slice(0, 12)
  }

  /** The same moves, with the last few before the final one moved back in time, so that the final one can be too. */
  #hurried(guard: string, { moves }: Position): ReadonlyArray<Position> {
    return moves.slice(0, -2).map(({ clock_ms }, from) =>
      this.#player.play(moves.map((move, i) => i > from && i < moves.length - 1 ? { ...move, clock_ms } : move)))
      .filter((position) => passes(position, guard)).toReversed().slice(0, 6)
  }

  /** The near misses of those positions whose last move passes the guard. */
  of(guard: string, positions: ReadonlyArray<Position>): ReadonlyArray<NearMiss> {
    const passing = positions.filter((position) => passes(position, guard))
    const bases = passing.slice(0, passing.some(({ moves }) => isAboutObject(moves[0]!)) ? 10 : 30)
    const others = bases.slice(0, 3).flatMap((one) => [...this.#variants(guard, one), ...this.#hurried(guard, one)])
    return this.#candidates(guard, [...bases, ...others])
      .map((candidate) => this.#shortened(guard, this.#narrowed(guard, candidate)))
  }
}
