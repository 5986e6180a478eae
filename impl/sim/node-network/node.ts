/** The interfaces through which network stacks, the fabric and connections refer to each other. */
import type { Listener } from "#impl/ports/node-network.ts"
import type { Rules } from "#impl/sim/node-network/rules.ts"
import type { ProcessScheduler } from "#impl/sim/scheduler.ts"

/** An open connection. exchange.ts implements it. */
export interface Connection {
  passes(a: string, b: string): boolean
  isHeldBy(container: string): boolean
  reset(): void
  sever(): void
  dropped(): void
  lost(): void
}

/** A sandbox's network namespace. */
export interface Namespace {
  readonly ip: string
  readonly podUid: string
  readonly listeners: Map<number, Listener>
  /** The connections that its containers accepted, and those that they opened. */
  readonly serving: Set<Connection>
  readonly outgoing: Set<Connection>
}

/** A process that listens on the host network. */
export interface Server {
  readonly owner: ProcessScheduler
  readonly answer: (port: number) => number | undefined
}

/** The machine that a network stack belongs to. */
export interface NetworkHost {
  readonly name: string
  readonly isOnline: boolean
  readonly monotonic_ms: number
  readonly firmware: ProcessScheduler
}

/** The network stack of one machine. node-network.ts implements it. */
export interface NetworkNode {
  readonly machine: NetworkHost
  readonly ip: string
  readonly rules: Rules
  readonly boots: number
  /** The sandbox with this address. Among those that share the machine's address, the port decides. */
  at(ip: string, port: number): Namespace | undefined
  ofPod(uid: string, ip: string): Namespace | undefined
  serverAt(port: number): Server | undefined
}
