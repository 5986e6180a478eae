/** Variants of a chart with one limit doubled or halved. A vector that a variant fails shows what the limit does. */
import { partsOf, replaced } from "#harness/spec/chart-vectors/paths.ts"
import { Player, type Position } from "#harness/spec/chart-vectors/sequence.ts"

interface Variant {
  /** "renewDeadline_ms: not doubled" */
  readonly name: string
  /** The variant's position after the same moves. */
  readonly follow: (position: Position) => Position | undefined
  /** True if the last move is the first that the variant treats differently. */
  readonly diverges: (position: Position) => boolean
}

const outcomeOf = (position: Position | undefined): string =>
  JSON.stringify([position?.taken.length === 0, position?.configuration.value, position?.emits])

const variant = (name: string, player: Player): Variant => {
  const followed = new WeakMap<Position, Position | undefined>()
  const agrees = (position: Position): boolean => outcomeOf(follow(position)) === outcomeOf(position)
  const follow = (position: Position): Position | undefined => {
    const { before, moves } = position
    if (before === undefined) return player.start
    if (!followed.has(position)) {
      followed.set(position, agrees(before) ? player.advance(follow(before)!, moves.at(-1)!) : undefined)
    }
    return followed.get(position)
  }
  return { name, follow, diverges: (position) => follow(position) !== undefined && !agrees(position) }
}

/** Charts share their tables of limits, so this leaves out each limit that can be NaN without effect on `reached`. */
export const variantsOf = ({ name, start }: Player, reached: ReadonlyArray<Position>): ReadonlyArray<Variant> => {
  const limits: unknown = start.context?.limits
  return partsOf(limits).flatMap(([path, value]) => {
    const changed = (how: string, other: number): Variant =>
      variant(`${path.join(".")}: not ${how}`, new Player(name, replaced(limits, path, other)))
    return typeof value === "number" && reached.some(changed("a number", NaN).diverges)
      ? [changed("doubled", value * 2), changed("halved", value / 2)] : []
  })
}
