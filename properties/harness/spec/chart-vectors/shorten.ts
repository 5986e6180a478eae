/** Removes from a sequence the moves and the fields that it does not need. */
import { keysOf, type Path, patternOf, replaced, valueAt } from "#harness/spec/chart-vectors/paths.ts"
import { asSeen, isAboutObject, linked, type Sequence } from "#harness/spec/chart-vectors/sequence.ts"
import { identifying } from "#harness/spec/chart-vectors/vocabulary.ts"

type Holds = (moves: Sequence) => boolean

/** Fields without which an object would be hard to read, although its chart may not need them. */
const readable = /^event\.object\.(apiVersion|kind|metadata)$|\.\*\.(type|status|name|image|key)$|\.containers$/

/** Removes runs of moves before the last one, the longest runs first. An object may begin at any version. */
const withoutMoves = (given: Sequence, holds: Holds): Sequence => {
  let moves = given
  for (let size = Math.min(moves.length - 1, 64); size > 0; size = size > 6 ? size >> 1 : size - 1) {
    for (let from = moves.length - 1 - size; from >= 0; from = Math.min(from - 1, moves.length - 1 - size)) {
      const rest = linked(moves.toSpliced(from, size))
      const shorter = from === 0 && rest.length > 1 && isAboutObject(rest[0]!) ? rest.with(0, asSeen(rest[0]!)) : rest
      if (holds(shorter)) moves = shorter
    }
  }
  return moves.length < given.length ? withoutMoves(moves, holds) : moves
}

/** Removes each part below the path from all the moves at these indexes, or else the parts of that part. */
const withoutParts = (given: Sequence, indexes: ReadonlyArray<number>, path: Path, holds: Holds): Sequence => {
  let moves = given
  const keys = [...new Set(indexes.flatMap((i) => keysOf(valueAt(moves[i], path))))]
  for (const key of keys.toReversed()) {
    const part = [...path, key]
    const pattern = patternOf(part)
    const isKept = readable.test(pattern) || identifying.test(pattern) || part.slice(-2).join() === "containers,0"
    const smaller = linked(moves.map((move, i) => indexes.includes(i) ? replaced(move, part, undefined) : move))
    moves = !isKept && pattern !== "event.type" && holds(smaller) ? smaller : withoutParts(moves, indexes, part, holds)
  }
  return moves
}

/** A sequence of which `holds` is still true, and from which no single move can be removed. */
export const shorten = (given: Sequence, holds: Holds): Sequence => {
  const moves = withoutMoves(given, holds)
  const indexes = [...moves.keys()]
  // The versions of an object lose a field together, so that each update changes only what it changed before.
  const smaller = isAboutObject(moves[0]!) ? withoutParts(moves, indexes, ["event", "object"], holds)
    : indexes.reduce((all, i) => withoutParts(all, [i], ["event"], holds), moves)
  return withoutMoves(smaller, holds)
}
