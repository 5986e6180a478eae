/**
 * The relay of a node agent: the simulated process that takes the agent's place on each worker, under its name, when a
 * real one runs. It has the agent's faults, sends its requests, and does on the machine what the agent's adapter asks
 * for. A relay is part of the run, so a replay needs no real process.
 */
import type { Effect } from "effect"
import type { CallResult, WatchMail } from "#impl/client/transport.ts"
import type { Request } from "#impl/ports/api.ts"
import type { Services, World } from "#impl/sim/world.ts"
import type { Line } from "#model/events.ts"
import type { Topology } from "#harness/generate/run-input.ts"

/** Plimsoll sends this to a relay when the real process has ended by itself. */
export const exitMessage = { type: "exited" } as const

/** There is one for each start of the process. */
export interface AgentRelay {
  /** The adapter finds this in its file machine.json. Reading it changes nothing in the run. */
  readonly description: { readonly ip: string; readonly machineId: string }
  /** Receives what the adapter has sent, or `exitMessage`. */
  onMessage(message: never): Effect.Effect<void>
  onRequest(request: Request): void
  onResult(request: Request, result: CallResult): void
  onMail(request: Request, mail: WatchMail): void
  /** Receives each event of the run, in the middle of another process's work. */
  onEvent(line: Line): void
}

export interface RelayOptions {
  readonly topology: Topology
  readonly world: World
  /** To the adapter. */
  readonly send: (message: object) => void
}

/** The effect runs in the relay's process. */
export type MakeRelay = (options: RelayOptions) => Effect.Effect<AgentRelay, never, Services>
