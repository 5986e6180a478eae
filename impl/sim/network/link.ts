/** One direction of the link between two machines: whether it is blocked, its extra latency and its loss rate. */
import type { Stream } from "#impl/sim/draws.ts"
import * as limits from "#model/limits/hardware.ts"

/** One direction of a connection, notified when the link changes. */
export interface LinkListener {
  readonly linkBlocked: () => void
  readonly linkFreed: (blocked_us: number) => void
  readonly lossEnded: () => void
}

export class Link {
  readonly from: string
  readonly to: string
  /** True within one machine. A loopback link is fast and unaffected by network faults. */
  readonly loopback: boolean
  blocked = false
  blockedSince_us = 0
  extra_us = 0
  loss = 0
  readonly listeners = new Set<LinkListener>()

  constructor(from: string, to: string) {
    this.from = from
    this.to = to
    this.loopback = from === to
  }

  /**
   * The latency of the next packet. Extra latency also adds jitter, so that datagrams are reordered. Leaves
   * `draws.second` for other decisions about the packet.
   */
  latency_us(draws: Stream): number {
    const u = draws.next() / 4_294_967_296
    if (this.loopback) {
      return limits.loopback_us_min + Math.floor((limits.loopback_us_max - limits.loopback_us_min) * u * u * u)
    }
    return limits.latency_us_min + Math.floor((limits.latency_us_max - limits.latency_us_min) * u * u * u)
      + Math.floor(this.extra_us * (0.5 + u))
  }

  change(blocked: boolean, extra_us: number, loss: number, now_us: number): void {
    this.extra_us = extra_us
    if (this.loss > 0 && loss === 0) for (const listener of this.listeners) listener.lossEnded()
    this.loss = loss
    if (blocked === this.blocked) return
    this.blocked = blocked
    if (blocked) {
      this.blockedSince_us = now_us
      for (const listener of this.listeners) listener.linkBlocked()
    } else {
      for (const listener of this.listeners) listener.linkFreed(now_us - this.blockedSince_us)
    }
  }
}

/** The path from one process to another: the underlying link, and a random stream for each kind of message. */
export class Path {
  readonly from: string
  readonly to: string
  readonly link: Link
  readonly #kinds = new Map<string, Stream>()
  readonly #draws: (kind: string) => Stream

  constructor(from: string, to: string, link: Link, draws: (kind: string) => Stream) {
    this.from = from
    this.to = to
    this.link = link
    this.#draws = draws
  }

  kind(kind: string): Stream {
    let found = this.#kinds.get(kind)
    if (found === undefined) this.#kinds.set(kind, found = this.#draws(kind))
    return found
  }
}
