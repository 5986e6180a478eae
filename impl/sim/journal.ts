/**
 * Numbers the events that actors record and passes them to the single listener. Without a listener an event costs one
 * comparison.
 */
import type { StateValue } from "#impl/journal.ts"
import type { Kernel } from "#impl/sim/kernel.ts"
import { noCause } from "#impl/sim/kernel.ts"
import type { Event, Line, StoreChange } from "#model/events.ts"

/** Converts a committed change into a ground truth event. */
export type GroundTruth = (revision: number, change: StoreChange) => {
  readonly chart: string
  readonly entity: string
  readonly event: Event
  readonly state: StateValue | undefined
} | undefined

export class Lines {
  /** The number of events emitted so far. */
  written = 0
  /** These receive each committed change once, with or without a listener. */
  readonly onCommit: Array<(change: StoreChange) => void> = []
  readonly #kernel: Kernel
  readonly #listen: ((line: Line) => void) | undefined
  readonly #groundTruth: GroundTruth | undefined
  #revision = 0

  constructor(kernel: Kernel, listen: ((line: Line) => void) | undefined, groundTruth: GroundTruth | undefined) {
    this.#kernel = kernel
    this.#listen = listen
    this.#groundTruth = groundTruth
  }

  wrote(actor: string, clock_ms: number, chart: string, entity: string, event: Event, state?: StateValue): void {
    if (this.#listen === undefined) return
    const kernel = this.#kernel
    kernel.wroteLine(actor)
    const seq = this.written++
    const at_ms = Math.floor(kernel.now_us / 1_000)
    const { cause } = kernel
    kernel.cause = seq
    if (state === undefined) {
      return this.#listen({ seq, at_ms, clock_ms, actor, chart, entity, event, ...(cause !== noCause && { cause }) })
    }
    this.#listen(cause === noCause ? { seq, at_ms, clock_ms, actor, chart, entity, event, state }
      : { seq, at_ms, clock_ms, actor, chart, entity, event, state, cause })
  }

  /** Emits the ground truth events of a revision when the first etcd member applies it. */
  committed(revision: number, changes: ReadonlyArray<StoreChange>): void {
    if (revision <= this.#revision) return
    this.#revision = revision
    for (const receive of this.onCommit) for (const change of changes) receive(change)
    if (this.#listen === undefined || this.#groundTruth === undefined) return
    const clock_ms = Math.floor(this.#kernel.now_us / 1_000)
    for (const change of changes) {
      const truth = this.#groundTruth(revision, change)
      if (truth !== undefined) this.wrote("etcd", clock_ms, truth.chart, truth.entity, truth.event, truth.state)
    }
  }
}
