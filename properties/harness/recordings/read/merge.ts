/** Merges the sorted events of several files by revision. */
import { type Observation, positionOf } from "#harness/recordings/read/observations.ts"

export type ObservationBatches = AsyncGenerator<ReadonlyArray<Observation>>

class Cursor {
  readonly batches: ObservationBatches
  #batch: ReadonlyArray<Observation> = []
  #next = 0
  /** Undefined at the end. */
  head: Observation | undefined

  constructor(batches: ObservationBatches) {
    this.batches = batches
  }
  async advance(): Promise<void> {
    while (this.#next >= this.#batch.length) {
      const next = await this.batches.next()
      if (next.done === true) break
      this.#batch = next.value
      this.#next = 0
    }
    this.head = this.#batch[this.#next++]
  }
}

/** The position in the merged order. An event without a revision is passed on at once. */
const mergePosition = (observation: Observation): number =>
  "revision" in observation ? positionOf(observation) : -Infinity

const goesFirst = (request: Observation, change: Observation, hasTimes: boolean): boolean =>
  mergePosition(request) < mergePosition(change) &&
  !(hasTimes && request.what === "told" && request.isPlacedByTime === true && request.at_ms > change.at_ms)

/** `requests` come from the audit logs. Those beyond the end of the other files are skipped. */
export async function* mergeByRevision(watches: ReadonlyArray<ObservationBatches>,
  requests: ObservationBatches | undefined, hasTimes: boolean): ObservationBatches {
  const cursors = watches.map((batches) => new Cursor(batches))
  const audit = requests === undefined ? undefined : new Cursor(requests)
  const all = audit === undefined ? cursors : [...cursors, audit]
  const into: Array<Observation> = []
  let revision = 0
  try {
    for (const cursor of all) await cursor.advance()
    for (;;) {
      let earliest: Cursor | undefined
      for (const cursor of cursors) {
        if (cursor.head !== undefined
          && (earliest === undefined || mergePosition(cursor.head) < mergePosition(earliest.head!))) {
          earliest = cursor
        }
      }
      const request = audit?.head
      const isRequest = request !== undefined
        && (earliest === undefined || goesFirst(request, earliest.head!, hasTimes))
      const cursor = isRequest ? audit : earliest
      if (cursor === undefined) break
      const observation = cursor.head!
      if (!isRequest) revision = Math.max(revision, mergePosition(observation))
      if (earliest === undefined && mergePosition(observation) > revision) observation.account?.skip("outside",
        observation.where)
      else into.push(observation)
      await cursor.advance()
      if (into.length >= 500) yield into.splice(0)
    }
    yield into
  } finally {
    for (const { batches } of all) await batches.return(undefined)
  }
}
