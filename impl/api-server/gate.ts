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
  #inFlight = 0
  #drained: Cell<void> | undefined

  constructor(process: Process["Service"]) {
    this.#process = process
  }

  get isClosed(): boolean {
    return this.#drained !== undefined
  }

  entered(): void {
    this.#inFlight += 1
  }
  left(): void {
    this.#inFlight -= 1
    if (this.#inFlight === 0) this.#drained?.succeed(undefined)
  }

  /** Rejects new requests and waits for the in-flight ones, each of which has its own timeout. */
  readonly close: Effect.Effect<void> = Effect.suspend(() => {
    this.#drained = this.#process.cell<void>()
    return this.#inFlight === 0 ? Effect.void : this.#drained.await
  })
}
