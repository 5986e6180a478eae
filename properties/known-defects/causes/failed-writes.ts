/** The writes of an external process that failed with a server error, or got no response. */
import type { Line } from "#model/events.ts"
import type { History, Part } from "#properties/framework/history.ts"
import { externalActor } from "#properties/framework/history/clients.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"

export interface FailedWrite {
  readonly seq: number
  readonly at_ms: number
  readonly verb: string
  readonly resource: string
  /** "<namespace>/<name>". */
  readonly key: string
}

const serverError = 500
/** A check may run for days. */
const kept_max = 1_000

export class FailedWrites implements Part {
  readonly hears = ["request.answered", "request.outcomeUnknown"] as const
  readonly #moment: Moment
  readonly #history: History
  #writes: ReadonlyArray<FailedWrite> = []

  constructor(moment: Moment, history: History) {
    this.#moment = moment
    this.#history = history
  }

  onEvent(line: Line): void {
    const { actor, at_ms, event, seq } = line
    if (actor !== externalActor || (event.type === "request.answered" && event.code < serverError)) return
    const sent = this.#history.requests.at(line)?.event
    if (sent === undefined) return
    const { key, resource, verb } = sent
    this.#writes = [...this.#writes.slice(-kept_max), { seq, at_ms, verb, resource, key }]
  }

  /** Up to the current event. */
  since(from_ms: number): ReadonlyArray<FailedWrite> {
    return this.#writes.filter(({ at_ms, seq }) => at_ms >= from_ms && seq <= this.#moment.seq)
  }
}
