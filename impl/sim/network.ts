/**
 * The network: datagrams, connections, a load balancer and link faults. Processes on one machine can always reach each
 * other. Between machines a fault may block either direction, add latency or drop packets.
 */
import { Effect } from "effect"
import type { Connection, ConnectionRefused, DialTimedOut, Socket } from "#impl/ports.ts"
import type { Chance } from "#impl/sim/draws.ts"
import type { Kernel } from "#impl/sim/kernel.ts"
import { End, type Hold, type Wire } from "#impl/sim/network/connection.ts"
import { Dial } from "#impl/sim/network/dial.ts"
import { Link, Path } from "#impl/sim/network/link.ts"
import { RequestFaults } from "#impl/sim/network/request-faults.ts"
import type { ProcessScheduler } from "#impl/sim/scheduler.ts"
import * as limits from "#model/limits/hardware.ts"

/** A process's network address. It persists across incarnations. */
export interface Address {
  readonly name: string
  readonly machine: string
  scheduler: ProcessScheduler | undefined
  accept: ((connection: Connection) => void) | undefined
  receive: ((from: string, message: any) => void) | undefined
  readonly ends: Set<End>
  readonly paths: Map<string, Path>
}

export interface NetworkParts {
  /** Whether the kernel of the machine answers packets. */
  readonly answers: (machine: string) => boolean
  /** Whether the load balancer's health checks reach the machine. */
  readonly reachable: (machine: string) => boolean
  /** The current effect of faults on a link. */
  readonly condition: (link: Link) => { readonly blocked: boolean; readonly extra_ms: number; readonly loss: number }
}

/** Freezes what crosses a process boundary, so that a receiver that mutates a shared message fails at once. */
export const deepFreeze = (value: object): void => {
  if (Object.isFrozen(value)) return
  Object.freeze(value)
  for (const field of Object.values(value)) {
    if (typeof field === "object" && field !== null) deepFreeze(field)
  }
}

export class SimNetwork {
  readonly requests: RequestFaults
  readonly #kernel: Kernel
  readonly #chance: Chance
  readonly #parts: NetworkParts
  readonly #wire: Wire
  readonly #freeze: boolean
  readonly #addresses = new Map<string, Address>()
  readonly #links = new Map<string, Map<string, Link>>()
  readonly #balancers = new Map<string, ReadonlyArray<string>>()
  /** Backends that a fault pins; the last one wins. */
  pins: ReadonlyArray<string> = []
  /** Selects the frames that a fault withholds, by receiving process. */
  /** The processes whose watch events take no time, and are never held. */
  readonly hastened = new Set<string>()
  readonly #holds = new Map<string, Hold>()

  constructor(kernel: Kernel, chance: Chance, freeze: boolean, parts: NetworkParts) {
    this.#kernel = kernel
    this.#chance = chance
    this.#freeze = freeze
    this.#parts = parts
    this.requests = new RequestFaults(kernel)
    this.#wire = {
      interceptor: this.requests,
      answers: parts.answers,
      freeze: freeze ? deepFreeze : undefined,
      isHastened: (process, kind) => this.hastened.size > 0 && this.hastened.has(process) && kind.startsWith("watch "),
      isHeld: (process, frame, kind) => this.#holds.size > 0 && this.#holds.get(process)?.(frame, kind) === true,
      forget: (end) => this.#addresses.get(end.path.from)?.ends.delete(end)
    }
  }

  addAddress(name: string, machine: string): Address {
    const address: Address = {
      name, machine, scheduler: undefined, accept: undefined, receive: undefined, ends: new Set(), paths: new Map()
    }
    this.#addresses.set(name, address)
    return address
  }

  addBalancer(name: string, backends: ReadonlyArray<string>): void {
    this.#balancers.set(name, backends)
  }

  /** The Network port for one incarnation of a process. */
  port(address: Address, owner: ProcessScheduler) {
    return {
      listen: (accept: (connection: Connection) => void) => {
        if (!owner.dead) address.accept = accept
      },
      unlisten: () => {
        if (!owner.dead) address.accept = undefined
      },
      dial: (to: string, over: Socket = "tcp") => this.#dial(address, owner, to, over),
      send: (to: string, message: object, kind: string) => this.#send(address, to, message, kind),
      receive: (handler: (from: string, message: any) => void) => {
        if (!owner.dead) address.receive = handler
      }
    }
  }

  /** Resets the connections of an exited process. If the whole machine is lost, its peers are not notified. */
  processEnded(address: Address, machineIsLost: boolean): void {
    address.scheduler = undefined
    address.accept = undefined
    address.receive = undefined
    for (const end of address.ends) {
      if (machineIsLost) end.lose()
      else end.end("reset")
    }
    address.ends.clear()
  }

  processPaused(address: Address): void {
    for (const end of address.ends) end.ownerPaused()
  }
  processResumed(address: Address): void {
    for (const end of address.ends) end.ownerResumed()
  }

  /** Recomputes the condition of every known link after a fault began or ended. */
  reviewLinks(): void {
    for (const links of this.#links.values()) for (const link of links.values()) this.#review(link)
  }

  /** Resets, or silently severs, every connection between two machines. */
  breakConnections(a: string, b: string, how: "reset" | "sever"): void {
    const affectedEnds =
      [...this.#addresses.values()].flatMap((address) => address.machine !== a && address.machine !== b
      ? [] : [...address.ends].filter(({ path: { link } }) =>
        (link.from === a && link.to === b) || (link.from === b && link.to === a)))
    for (const end of affectedEnds) end[how]()
  }

  /** The process's ends of its connections. */
  endsOf(process: string): Iterable<End> {
    return this.#addresses.get(process)?.ends ?? []
  }

  /** Withholds matching frames from the process, in order. Held frames that no longer match are delivered. */
  hold(process: string, hold: Hold | undefined): void {
    if (hold === undefined || this.hastened.has(process)) this.#holds.delete(process)
    else this.#holds.set(process, hold)
    for (const end of this.endsOf(process)) end.reviewHeld()
  }

  #review(link: Link): void {
    if (link.loopback) return
    const { blocked, extra_ms, loss } = this.#parts.condition(link)
    link.change(blocked, Math.round(extra_ms * 1_000), loss, this.#kernel.now_us)
  }

  /** The link from one machine to another, with the active faults applied. */
  link(from: string, to: string): Link {
    let links = this.#links.get(from)
    if (links === undefined) this.#links.set(from, links = new Map())
    let link = links.get(to)
    if (link === undefined) {
      links.set(to, link = new Link(from, to))
      this.#review(link)
    }
    return link
  }

  #path(from: Address, to: Address): Path {
    let path = from.paths.get(to.name)
    if (path === undefined) {
      path = new Path(from.name, to.name, this.link(from.machine, to.machine),
        this.#chance.identities(`network/${from.name}→${to.name}`))
      from.paths.set(to.name, path)
    }
    return path
  }

  // Datagrams.

  #send(from: Address, to: string, message: object, kind: string): void {
    this.#kernel.sentMessage(from.name)
    const target = this.#addresses.get(to)
    if (target === undefined) return
    if (this.#freeze) deepFreeze(message)
    const path = this.#path(from, target)
    const { link } = path
    if (link.blocked) return
    const draws = path.kind(kind)
    const latency_us = link.latency_us(draws)
    const u = draws.second / 4_294_967_296
    if (!link.loopback) {
      if (u < link.loss) return
      // One draw decides both loss and duplication: above the loss threshold it is still uniform.
      if (u > 1 - limits.duplicationProbability * (1 - link.loss)) {
        const delay_us = 1 + draws.below(limits.duplicateDelay_us_max + link.extra_us)
        const duplicate_us = this.#kernel.now_us + latency_us + delay_us
        this.#kernel.at(duplicate_us, () => this.#arrive(link, target, from.name, message))
      }
    }
    this.#kernel.at(this.#kernel.now_us + latency_us, () => this.#arrive(link, target, from.name, message))
  }

  #arrive(link: Link, target: Address, from: string, message: object): void {
    const { scheduler, receive } = target
    if (link.blocked || scheduler === undefined || receive === undefined) return
    this.#kernel.enqueue(() => receive(from, message), scheduler)
  }

  // Connections.

  #dial(from: Address, owner: ProcessScheduler, to: string, over: Socket) {
    return Effect.callback<Connection, ConnectionRefused | DialTimedOut>((resume) => {
      const dial = new Dial(this.#kernel, owner, resume, to, (attempt) => this.#sendSyn(from, owner, to, over, attempt))
      dial.sendSyn(0)
      return Effect.sync(() => dial.cancel())
    })
  }

  /**
   * Sends one SYN. Returns false if no response will come. A paused process does not respond either: its kernel would
   * accept the connection, but the TLS handshake would stall.
   * Deviates: The TLS handshake has no timeout of its own (10 s in client-go): a dial to a paused process behaves like
   * an unanswered SYN. (row outage-timing)
   */
  #sendSyn(from: Address, owner: ProcessScheduler, to: string, over: Socket, dial: Dial): boolean {
    const target = this.#resolve(from, to)
    if (target === undefined) {
      dial.answer(this.#kernel.now_us + limits.loopback_us_max, () => dial.refused())
      return true
    }
    const out = this.#path(from, target)
    const back = this.#path(target, from)
    const isSilent = (): boolean => out.link.blocked || back.link.blocked || !this.#parts.answers(target.machine)
      || (target.scheduler?.paused === true && target.accept !== undefined)
    if (isSilent()) return false
    const draws = out.kind("dial")
    dial.answer(this.#kernel.now_us + out.link.latency_us(draws), () => {
      if (owner.dead) return
      // The target stopped responding while the SYN was in flight. A connection created now would never notice.
      if (isSilent()) return dial.retry()
      // The response is sent immediately and arrives after the latency of the return link.
      const response_us = this.#kernel.now_us + back.link.latency_us(back.kind("dial"))
      const { scheduler, accept } = target
      if (scheduler === undefined || accept === undefined) {
        return dial.answer(response_us, () => dial.refused())
      }
      const clientEnd = new End(owner, out, this.#wire, over)
      const serverEnd = new End(scheduler, back, this.#wire, over)
      clientEnd.other = serverEnd
      serverEnd.other = clientEnd
      from.ends.add(clientEnd)
      target.ends.add(serverEnd)
      scheduler.schedule(() => accept(serverEnd))
      dial.answer(response_us, () => dial.connected(clientEnd), clientEnd)
    })
    return true
  }

  #resolve(from: Address, to: string): Address | undefined {
    const backends = this.#balancers.get(to)
    if (backends === undefined) return this.#addresses.get(to)
    for (let i = this.pins.length - 1; i >= 0; i--) {
      if (backends.includes(this.pins[i]!)) return this.#addresses.get(this.pins[i]!)
    }
    const healthy = backends.flatMap((name) => {
      const address = this.#addresses.get(name)
      if (address?.accept === undefined || address.scheduler?.paused === true) return []
      return this.#parts.reachable(address.machine) ? [address] : []
    })
    return healthy[this.#chance.stream("network/balancer", `${from.name}→${to}`).below(healthy.length)]
  }
}
