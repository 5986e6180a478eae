/**
 * The simulated process that stands for a real one on its machine. It has that process's address and faults, and does
 * nothing by itself, so a replay needs no real process.
 */
import { Effect } from "effect"
import { Journal } from "#impl/journal.ts"
import { type Cell, type Connection, Disk, Network, Process } from "#impl/ports.ts"
import type { Program } from "#impl/sim/world.ts"

/** The services of one start. They do nothing once it has ended. */
export interface Incarnation {
  readonly process: Process["Service"]
  readonly network: Network["Service"]
  readonly disk: Disk["Service"]
  readonly journal: Journal["Service"]
  /** A graceful stop waits for this, up to its timeout. */
  readonly exited: Cell<void>
}

export class StandIn {
  readonly name: string
  /** The latest start, which may have ended. */
  latest: Incarnation | undefined
  /** Each is offered a new connection, until one returns true. */
  readonly acceptors: Array<(connection: Connection, incarnation: Incarnation) => boolean> = []

  readonly #onStart: (incarnation: Incarnation) => void

  readonly program: Program = Effect.gen({ self: this }, function* () {
    const process = yield* Process
    const network = yield* Network
    const incarnation = { process, network, disk: yield* Disk, journal: yield* Journal, exited: process.cell<void>() }
    this.latest = incarnation
    this.#onStart(incarnation)
    yield* Effect.onInterrupt(incarnation.exited.await, () => incarnation.exited.await)
    // The class that starts the real process reports an exit that is not allowed.
    return yield* process.exit("the real process exited")
  })

  /** Without `onStart`, each start listens at once. */
  constructor(name: string, onStart?: (incarnation: Incarnation) => void) {
    this.name = name
    this.#onStart = onStart ?? ((incarnation) => this.listen(incarnation))
  }

  listen(incarnation: Incarnation): void {
    incarnation.network.listen((connection) => {
      if (!this.acceptors.some((accept) => accept(connection, incarnation))) connection.close()
    })
  }

  /** The real process has ended by itself. Call it inside the simulation. */
  exit(): void {
    this.latest?.exited.succeed()
  }
}
