/**
 * Admits requests until the server begins to shut down, then waits for the in-flight ones. Spec:
 * model/api-server/instance.ts.
 *
 * Watches are not counted, because they end with their connections.
 * Source: apiserver server/genericapiserver.go RunWithContext with --shutdown-send-retry-after, v1.36.
 */
import { Effect } from "effect"
import type { Cell, Process } from "#impl/ports.ts"

export class Gate {
  readonly #process: Process["Service"]
  #inside = 0
  #empty: Cell<void> | undefined

  constructor(process: Process["Service"]) {
    this.#process = process
  }

  get isClosed(): boolean {
    return this.#empty !== undefined
  }

  entered(): void {
    this.#inside += 1
  }
  left(): void {
    this.#inside -= 1
    if (this.#inside === 0) this.#empty?.succeed(undefined)
  }

  /** Rejects new requests and waits for the in-flight ones, each of which has its own timeout. */
  readonly close: Effect.Effect<void> = Effect.suspend(() => {
    this.#empty = this.#process.cell<void>()
    return this.#inside === 0 ? Effect.void : this.#empty.await
  })
}
