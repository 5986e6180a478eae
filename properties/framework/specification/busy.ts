/**
 * When a component waited for a response or for its client's rate limiter. Only a request that its work needs counts.
 * A component that repeats a request without committing anything makes no progress, so its clock runs on.
 */
import type { Line } from "#model/events.ts"
import { controllerRate_per_s } from "#model/limits/client.ts"
import { request_ms, slow } from "#properties/framework/history/bounds.ts"
import type { Period } from "#properties/framework/history/periods.ts"

/** How often the syncs of one subject may need the same request without a commit between. */
const repeats_max = 3 // ASSUMED: a read, and two retries after conflicts.
/** After this time a subject may need its requests again. */
const resync_ms = 15_000 // the shortest resync period, of the volume binder and of autoscalers
const periods_max = 4_096

/** The requests of one subject since its last commit. */
interface Repeats {
  readonly since_ms: number
  readonly counts: Map<string, number>
}

/** Requests with the same target repeat each other. The reads of one resource do, whatever their keys. */
const targetOf = ({ event }: Line): string => {
  if (event.type === "request.sent") return `${event.verb} ${event.resource} ${event.key}`
  if (event.type === "cloudCall.sent") return JSON.stringify(event.call)
  return event.type === "liveRead.began" ? event.resource : ""
}

export class Busy {
  perRequest_ms = 1_000 / controllerRate_per_s
  readonly #periods: Array<Period> = []
  /** By the key of a subject. The requests of an external process name none, and count under the empty key. */
  readonly #repeats = new Map<string, Repeats>()
  /** The names of the needed requests in flight. */
  readonly #needed = new Set<string>()
  /** By name: the other requests in flight. One that takes long is held up by the servers, and counts from then on. */
  readonly #repeated = new Map<string, Period>()
  readonly #heldUp: Array<Period> = []
  /** When the client's token bucket has made up for all its tokens. */
  #refilled_ms = 0
  #swept_ms = 0

  get periods(): ReadonlyArray<Period> {
    if (this.#repeated.size + this.#heldUp.length === 0) return this.#periods
    return [...this.#periods, ...this.#heldUp, ...this.#repeated.values()]
  }

  /** `name` identifies the request until it ends. A request that `isInBatch` repeats no other. */
  begin(name: string, line: Line, subject = "", isInBatch = false): void {
    const { at_ms } = line
    this.#refilled_ms = Math.max(this.#refilled_ms, at_ms) + slow(this.perRequest_ms)
    if (this.#needed.has(name)) return
    if (!isInBatch && this.#count(subject, line) > repeats_max) {
      this.#repeated.set(name, this.#repeated.get(name) ?? { from_ms: at_ms + request_ms, to_ms: Infinity })
      return
    }
    this.#needed.add(name)
    const last = this.#periods.at(-1)
    if (last !== undefined && last.to_ms >= at_ms) last.to_ms = Infinity
    else this.#periods.push({ from_ms: at_ms, to_ms: Infinity })
    if (this.#periods.length > 2 * periods_max) this.#periods.splice(0, periods_max)
  }

  end(name: string, at_ms: number): void {
    const repeated = this.#repeated.get(name)
    this.#repeated.delete(name)
    if (repeated !== undefined && repeated.from_ms < at_ms) this.#heldUp.push({ ...repeated, to_ms: at_ms })
    if (!this.#needed.delete(name) || this.#needed.size > 0) return
    // While the client is throttled, it sends one request for each token.
    const nextToken_ms = Math.min(this.#refilled_ms, at_ms + slow(this.perRequest_ms))
    this.#periods.at(-1)!.to_ms = Math.max(at_ms, nextToken_ms)
  }

  /** Call it when a request for the subject has been committed. */
  noteProgress(subject = ""): void {
    this.#repeats.delete(subject)
  }

  #count(subject: string, line: Line): number {
    const { at_ms } = line
    const isCurrent = ({ since_ms }: Repeats): boolean => at_ms - since_ms < resync_ms
    if (at_ms - this.#swept_ms >= resync_ms) {
      this.#swept_ms = at_ms
      for (const [key, repeats] of this.#repeats) if (!isCurrent(repeats)) this.#repeats.delete(key)
    }
    const known = this.#repeats.get(subject)
    const repeats = known !== undefined && isCurrent(known) ? known : { since_ms: at_ms, counts: new Map() }
    this.#repeats.set(subject, repeats)
    const target = targetOf(line)
    const count = (repeats.counts.get(target) ?? 0) + 1
    repeats.counts.set(target, count)
    return count
  }
}
