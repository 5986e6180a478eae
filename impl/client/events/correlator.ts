/**
 * Decides which Event an occurrence is written to. It counts repetitions, combines similar messages, and limits the
 * rate for each object.
 * Source: client-go tools/record/events_cache.go EventCorrelator, v0.37.
 */
import * as limits from "#model/limits/event-recorder.ts"
import { timeOf } from "#model/objects/time.ts"

export interface Reference {
  readonly apiVersion: string
  readonly kind: string
  readonly name: string
  readonly namespace?: string
  readonly uid: string
  readonly fieldPath?: string
}

export interface Occurrence {
  readonly source: { readonly component: string; readonly host?: string }
  readonly involvedObject: Reference
  readonly type: "Normal" | "Warning"
  readonly reason: string
  readonly message: string
}

export interface Correlated extends Occurrence {
  readonly metadata: { readonly name: string; readonly namespace: string }
  readonly count: number
  readonly firstTimestamp: string
  readonly lastTimestamp: string
}

/** Sets the entry, and drops the least recently set one if there are too many. */
const remember = <V>(cache: Map<string, V>, key: string, value: V): void => {
  cache.delete(key)
  cache.set(key, value)
  if (cache.size > limits.rememberedEvents_max) cache.delete(cache.keys().next().value!)
}

export class Correlator {
  readonly #similar = new Map<string, { readonly messages: Set<string>; readonly at_ms: number }>()
  readonly #events = new Map<string, Correlated>()
  readonly #buckets = new Map<string, { readonly tokens: number; readonly at_ms: number }>()
  readonly #offset_ns: bigint
  #last_ns = 0n

  /** A name ends with the time in nanoseconds. `offset_ns` distinguishes processes within a millisecond. */
  constructor(offset_ns: number) {
    this.#offset_ns = BigInt(offset_ns)
  }

  /** Returns the Event to write. An occurrence above the rate limit is only counted. */
  correlate(occurrence: Occurrence, wall_ms: number): Correlated | undefined {
    const { involvedObject: { fieldPath, name, namespace = "default", uid }, reason, source, type } = occurrence
    const subject = `${source.component} ${uid} ${type}`
    const isCombined = this.#isCombined(`${subject} ${reason}`, occurrence.message, wall_ms)
    const key = isCombined ? `${subject} ${reason}` : `${subject} ${reason} ${fieldPath} ${occurrence.message}`
    const [before, now] = [this.#events.get(key), timeOf(wall_ms)]
    const event = {
      ...occurrence, message: `${isCombined ? "(combined from similar events): " : ""}${occurrence.message}`,
      metadata: before?.metadata ?? { name: `${name}.${this.#suffix(wall_ms)}`, namespace },
      count: (before?.count ?? 0) + 1, firstTimestamp: before?.firstTimestamp ?? now, lastTimestamp: now
    }
    remember(this.#events, key, event)
    return this.#takeToken(subject, wall_ms) ? event : undefined
  }

  #suffix(wall_ms: number): string {
    const now_ns = BigInt(Math.floor(wall_ms)) * 1_000_000n + this.#offset_ns
    this.#last_ns = now_ns > this.#last_ns ? now_ns : this.#last_ns + 1n
    return this.#last_ns.toString(16)
  }

  #isCombined(key: string, message: string, at_ms: number): boolean {
    const before = this.#similar.get(key)
    const isRecent = before !== undefined && at_ms - before.at_ms <= limits.similarEvents_ms
    const messages = (isRecent ? before.messages : new Set<string>()).add(message)
    remember(this.#similar, key, { messages, at_ms })
    return messages.size >= limits.similarEvents_max && messages.delete(messages.values().next().value!)
  }

  #takeToken(key: string, at_ms: number): boolean {
    const before = this.#buckets.get(key) ?? { tokens: limits.eventBurst, at_ms }
    const gained = Math.max(0, at_ms - before.at_ms) / limits.eventInterval_ms
    const tokens = Math.min(limits.eventBurst, before.tokens + gained)
    remember(this.#buckets, key, { tokens: tokens >= 1 ? tokens - 1 : tokens, at_ms })
    return tokens >= 1
  }
}
