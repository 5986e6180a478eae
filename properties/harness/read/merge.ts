/** Merges the sorted events of several files by revision. */
import { type Observation, positionOf } from "#properties/harness/read/observations.ts"

export type Pieces = AsyncGenerator<ReadonlyArray<Observation>>

class Cursor {
  readonly pieces: Pieces
  #piece: ReadonlyArray<Observation> = []
  #next = 0
  /** Undefined at the end. */
  head: Observation | undefined

  constructor(pieces: Pieces) {
    this.pieces = pieces
  }
  async advance(): Promise<void> {
    while (this.#next >= this.#piece.length) {
      const next = await this.pieces.next()
      if (next.done === true) break
      this.#piece = next.value
      this.#next = 0
    }
    this.head = this.#piece[this.#next++]
  }
}

/** An event without a revision goes at once. */
const placeOf = (heard: Observation): number => "revision" in heard ? positionOf(heard) : -Infinity

const goesFirst = (request: Observation, change: Observation, hasTimes: boolean): boolean =>
  placeOf(request) < placeOf(change) &&
  !(hasTimes && request.what === "told" && request.isPlacedByTime === true && request.at_ms > change.at_ms)

/** `requests` come from the audit logs. Those beyond the end of the other files are skipped. */
export async function* merged(watches: ReadonlyArray<Pieces>, requests: Pieces | undefined, hasTimes: boolean): Pieces {
  const cursors = watches.map((pieces) => new Cursor(pieces))
  const audit = requests === undefined ? undefined : new Cursor(requests)
  const all = audit === undefined ? cursors : [...cursors, audit]
  const into: Array<Observation> = []
  let revision = 0
  try {
    for (const cursor of all) await cursor.advance()
    for (;;) {
      let least: Cursor | undefined
      for (const cursor of cursors) {
        if (cursor.head !== undefined && (least === undefined || placeOf(cursor.head) < placeOf(least.head!))) {
          least = cursor
        }
      }
      const request = audit?.head
      const isRequest = request !== undefined && (least === undefined || goesFirst(request, least.head!, hasTimes))
      const cursor = isRequest ? audit : least
      if (cursor === undefined) break
      const heard = cursor.head!
      if (!isRequest) revision = Math.max(revision, placeOf(heard))
      if (least === undefined && placeOf(heard) > revision) heard.account?.skip("outside", heard.where)
      else into.push(heard)
      await cursor.advance()
      if (into.length >= 500) yield into.splice(0)
    }
    yield into
  } finally {
    for (const { pieces } of all) await pieces.return(undefined)
  }
}
