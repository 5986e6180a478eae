/**
 * One end of a connection. Frames keep their order. While the link is blocked they wait, and they are retransmitted
 * some time after it recovers. The peer's kernel sends a reset when its process dies; a machine without power sends
 * nothing, and only the keep-alive detects that. The keep-alive timer is armed only while the connection is known to be
 * impaired, for the time at which the next ping would be due, so a healthy connection needs no timer. A paused process
 * neither sends nor answers pings, although its kernel still accepts frames for it.
 * Deviates: Both ends of a connection send keep-alive pings, timed by simulated time instead of their machine's clock.
 * In Kubernetes only the client does. (row outage-timing)
 */
import type { Connection, ConnectionHandler, Socket } from "#impl/ports.ts"
import type { Timer } from "#impl/sim/kernel.ts"
import type { Path, LinkListener } from "#impl/sim/network/link.ts"
import { type Parcel, Parcels, type Reason } from "#impl/sim/network/parcels.ts"
import type { ProcessScheduler } from "#impl/sim/scheduler.ts"
import { http2PingTimeout_ms, http2ReadIdle_ms } from "#model/limits.ts"
import * as limits from "#model/limits/hardware.ts"

/** Selects the frames to withhold from a process, given the `kind` they were sent with. */
export type Hold = (frame: object, kind: string) => boolean

/** Lets faults act on single frames. */
export interface Interceptor {
  readonly isUsed: boolean
  readonly refuses: (end: End, frame: object) => boolean
  /** Returns true if it has taken over the frame, which is then not sent. */
  readonly takes: (end: End, frame: object, kind: string) => boolean
}

/** The network operations that a connection end depends on. */
export interface Wire {
  readonly interceptor: Interceptor
  /** Whether the machine responds to packets. */
  readonly answers: (machine: string) => boolean
  readonly freeze: ((frame: object) => void) | undefined
  readonly isHeld: (process: string, frame: object, kind: string) => boolean
  readonly isHastened: (process: string, kind: string) => boolean
  readonly forget: (end: End) => void
}

/** The kind of the frames that carry the TCP of real processes. */
export const segmentKind = "tcp"

const readIdle_us = http2ReadIdle_ms * 1_000
const pingTimeout_us = http2PingTimeout_ms * 1_000

export class End implements Connection, LinkListener {
  readonly owner: ProcessScheduler
  /** Towards the peer. */
  readonly path: Path
  other!: End
  isOpen = true
  /** True if this end vanished with its machine's memory, without notifying the peer. */
  lost = false
  readonly #wire: Wire
  readonly #socket: Socket
  #handler: ConnectionHandler | undefined
  readonly #outbox = new Parcels()
  #outTimer: Timer | undefined
  #lastArrive_us = 0
  #severed = false
  /** True once the process knows that the connection is closed. */
  #isCloseKnown = false
  readonly #inbox = new Parcels()
  /** Frames that have arrived but that a fault withholds from the process. */
  #held: Array<Parcel> = []
  #lastReceived_us: number
  #keepAlive: Timer | undefined

  constructor(owner: ProcessScheduler, path: Path, wire: Wire, socket: Socket) {
    this.owner = owner
    this.path = path
    this.#wire = wire
    this.#socket = socket
    this.#lastReceived_us = owner.kernel.now_us
    path.link.listeners.add(this)
  }

  get peer(): string {
    return this.path.to
  }

  readonly handle = (handler: ConnectionHandler): void => {
    this.#handler = handler
    for (let parcel = this.#inbox.first; parcel !== undefined; parcel = parcel.next) this.owner.schedule(this.#receive)
  }

  readonly send = (frame: object, kind: string): void => {
    const { interceptor } = this.#wire
    if (!interceptor.isUsed || (this.isOpen && !interceptor.takes(this, frame, kind))) this.post(frame, kind)
  }

  refuses(frame: object): boolean {
    return this.#wire.interceptor.isUsed && this.#wire.interceptor.refuses(this, frame)
  }

  /** Sends the frame past the interceptor. */
  post(frame: object, kind: string): void {
    if (!this.isOpen) return
    this.#wire.freeze?.(frame)
    this.#post(frame, undefined, kind)
  }

  readonly close = (): void => {
    this.#isCloseKnown = true
    this.end("closed")
  }

  /** Closes this end (by its process, keep-alive or process death). The peer is notified after the pending frames. */
  end(peerReason: Reason): void {
    if (!this.isOpen) return
    this.isOpen = false
    this.#keepAlive?.cancel()
    this.#post(undefined, peerReason, "close")
    this.#settle()
  }

  /** Drops this end with its machine's memory. Frames waiting on a blocked link are lost; the peer is not notified. */
  lose(): void {
    this.isOpen = false
    this.lost = true
    this.#keepAlive?.cancel()
    if (this.path.link.blocked) this.#dropOutbox()
    this.#settle()
    this.other.suspect()
  }

  /** Breaks the connection without notifying either end. */
  sever(): void {
    if (this.#socket === "unix") return
    this.#severed = true
    this.#dropOutbox()
    this.suspect()
  }

  /** Resets this end immediately, regardless of the state of the link. */
  reset(): void {
    this.#dropOutbox()
    this.#breakOff("reset")
  }

  linkBlocked(): void {
    this.suspect()
    this.other.suspect()
  }

  linkFreed(blocked_us: number): void {
    const { first } = this.#outbox
    if (first === undefined) return
    const { kernel } = this.owner
    const draws = this.path.kind("retransmission")
    const wait_us = Math.floor(draws.unit() * Math.min(blocked_us, limits.retransmission_ms_max * 1_000))
    const resume_us = kernel.now_us + this.path.link.latency_us(draws) + wait_us
    for (let parcel: Parcel | undefined = first; parcel !== undefined; parcel = parcel.next) {
      if (parcel.arrive_us < resume_us) parcel.arrive_us = resume_us
    }
    if (this.#lastArrive_us < resume_us) this.#lastArrive_us = resume_us
    this.#outTimer?.cancel()
    this.#outTimer = kernel.at(first.arrive_us, this.#arrive)
  }

  /**
   * The next retransmission of a real process's segment gets through.
   * Deviates: A simulated component's frame keeps the delay that it got when it was sent, up to 51 s.
   * (row outage-timing)
   */
  lossEnded(): void {
    const { first } = this.#outbox
    if (first?.kind !== segmentKind) return
    const { kernel } = this.owner
    const latest_us = kernel.now_us + limits.retransmission_ms_max * 1_000
    for (let parcel: Parcel | undefined = first; parcel !== undefined; parcel = parcel.next) {
      parcel.arrive_us = Math.min(parcel.arrive_us, latest_us)
    }
    this.#lastArrive_us = Math.min(this.#lastArrive_us, latest_us)
    if (this.#outTimer === undefined) return
    this.#outTimer.cancel()
    this.#outTimer = kernel.at(first.arrive_us, this.#arrive)
  }

  #post(frame: object | undefined, end: Reason | undefined, kind: string): void {
    if (this.#severed) return
    const { kernel } = this.owner
    // Only frames are counted, so that a process aborted for a livelock can still close its connections.
    if (frame !== undefined) kernel.sentMessage(this.owner.name)
    const { link } = this.path
    const draws = this.path.kind(kind)
    let arrive_us = kernel.now_us + link.latency_us(draws)
    if (this.#wire.isHastened(this.peer, kind)) arrive_us = kernel.now_us
    if (link.loss > 0 && !link.loopback) arrive_us += this.#resending_us(draws.second / 4_294_967_296)
    if (arrive_us <= this.#lastArrive_us) arrive_us = this.#lastArrive_us
    this.#lastArrive_us = arrive_us
    this.#outbox.push({ frame, end, kind, arrive_us, cause: kernel.cause, next: undefined })
    if (this.#outTimer === undefined && !link.blocked) this.#outTimer = kernel.at(arrive_us, this.#arrive)
  }

  /** Each loss costs a retransmission timeout, which doubles every time. Later frames queue behind it. */
  #resending_us(u: number): number {
    let delay_us = 0
    let timeout_us = limits.retransmission_ms * 1_000
    for (let p = this.path.link.loss; u < p && delay_us < 30_000_000; p *= this.path.link.loss) {
      delay_us += timeout_us
      timeout_us *= 2
    }
    return delay_us
  }

  /** Delivers the parcels that are due to the other machine. If the link is blocked, they wait until it recovers. */
  readonly #arrive = (): void => {
    this.#outTimer = undefined
    if (this.path.link.blocked) return
    const { kernel } = this.owner
    const { other } = this
    const outbox = this.#outbox
    while (outbox.first !== undefined && outbox.first.arrive_us <= kernel.now_us) other.#accept(outbox.shift()!)
    if (outbox.first !== undefined) this.#outTimer = kernel.at(outbox.first.arrive_us, this.#arrive)
    else if (!this.isOpen) this.#settle()
  }

  #accept(parcel: Parcel): void {
    if (this.lost && this.#wire.answers(this.path.link.from)) {
      // The machine has rebooted and no longer knows this connection.
      this.other.#breakOff("reset")
      return
    }
    if (!this.isOpen) return
    this.#lastReceived_us = this.owner.kernel.now_us
    if (parcel.frame !== undefined && this.#wire.isHeld(this.path.from, parcel.frame, parcel.kind)) {
      this.#held.push(parcel)
    } else this.#deliver(parcel)
  }

  #deliver(parcel: Parcel): void {
    this.#inbox.push(parcel)
    if (this.#handler !== undefined) this.owner.kernel.enqueue(this.#receive, this.owner, parcel.cause)
  }

  /** Replaces each held frame by those that `replace` returns. */
  replaceHeld(replace: (frame: object, kind: string) => ReadonlyArray<object>): void {
    this.#held = this.#held.flatMap((parcel) =>
      replace(parcel.frame!, parcel.kind).map((frame) => ({ ...parcel, frame })))
  }

  /** Re-evaluates the held frames after the hold changed. Frames still held when the connection ends are lost. */
  reviewHeld(): void {
    const held = this.#held
    this.#held = []
    for (const parcel of held) {
      if (this.#wire.isHeld(this.path.from, parcel.frame!, parcel.kind)) this.#held.push(parcel)
      else this.#deliver(parcel)
    }
  }

  /** Runs as a task of the owner: handles the next parcel, continuing its sender's causal chain. */
  readonly #receive = (): void => {
    const parcel = this.#inbox.shift()
    if (parcel === undefined) return
    this.owner.kernel.cause = parcel.cause
    if (parcel.end === undefined) {
      if (this.isOpen) this.#handler!.frame(parcel.frame)
      return
    }
    if (this.#isCloseKnown) return
    this.#isCloseKnown = true
    this.isOpen = false
    this.#keepAlive?.cancel()
    this.#settle()
    this.#handler!.closed(parcel.end)
  }

  /** Closes this end and notifies its process. After a timeout the kernel also sends a reset to the peer. */
  #breakOff(reason: Reason): void {
    if (!this.isOpen) return
    if (reason === "timeout") this.#post(undefined, "reset", "close")
    this.isOpen = false
    this.#keepAlive?.cancel()
    this.#settle()
    this.#inbox.push({ frame: undefined, end: reason, kind: "close", arrive_us: 0, cause: this.owner.kernel.cause,
      next: undefined })
    if (this.#handler !== undefined) this.owner.schedule(this.#receive)
  }

  // The keep-alive, armed on demand.

  /** The process at this end was paused, so its peer's next ping will go unanswered. */
  ownerPaused(): void {
    this.other.suspect()
  }
  ownerResumed(): void {
    if (this.#isImpaired) this.suspect()
  }

  get #isImpaired(): boolean {
    return this.#severed || this.other.lost || this.path.link.blocked || this.other.path.link.blocked
      || this.other.owner.paused
  }

  /** Arms the keep-alive for the next ping that is due, because the connection may be impaired. */
  suspect(): void {
    if (!this.isOpen || this.#socket === "unix" || (this.#keepAlive !== undefined && this.#keepAlive.index >= 0)) return
    const { kernel } = this.owner
    const idle_us = kernel.now_us - this.#lastReceived_us
    const periods = Math.max(1, Math.ceil(idle_us / readIdle_us))
    this.#keepAlive = kernel.at(this.#lastReceived_us + periods * readIdle_us, this.#ping)
  }

  readonly #ping = (): void => {
    // A paused process sends no ping. `ownerResumed` arms the keep-alive again.
    if (!this.isOpen || !this.#isImpaired || this.owner.paused) return
    const { kernel } = this.owner
    if (kernel.now_us - this.#lastReceived_us < readIdle_us) return this.suspect()
    const isResetByPeer = this.other.lost && !this.#severed && !this.path.link.blocked && !this.other.path.link.blocked
      && this.#wire.answers(this.path.link.to)
    if (isResetByPeer) return this.#breakOff("reset")
    this.#keepAlive = kernel.at(kernel.now_us + pingTimeout_us, this.#pingTimedOut)
  }

  readonly #pingTimedOut = (): void => {
    if (this.isOpen && this.#isImpaired && !this.owner.paused) this.#breakOff("timeout")
  }

  #dropOutbox(): void {
    this.#outbox.clear()
    this.#outTimer?.cancel()
    this.#outTimer = undefined
  }

  /** Unregisters a closed end, from its link too once it has nothing left to send. */
  #settle(): void {
    this.#wire.forget(this)
    if (this.#outbox.first === undefined) this.path.link.listeners.delete(this)
  }
}
