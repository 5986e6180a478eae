/** kubelet/ends: when each kubelet began to stop whole pods. Whom it tells to stop before, it stops for a probe. */
import type { Line } from "#model/events.ts"
import { machineOf } from "#properties/kubelet/facts.ts"

export class Ends {
  readonly #since = new Map<string, number>()
  readonly #first = new Map<string, number>()

  hear({ actor, clock_ms, entity, event }: Line): undefined {
    const key = keyOf(actor, entity)
    if (event.type === "podWorker.terminating") {
      this.#since.set(key, clock_ms)
      if (!this.#first.has(key)) this.#first.set(key, clock_ms)
    } else if (event.type === "podWorker.forgotten") for (const all of [this.#since, this.#first]) all.delete(key)
  }
  /** On the monotonic clock of the actor's machine; anew when the grace was shortened or the kubelet is a new one. */
  since_ms(actor: string, uid: string): number | undefined {
    return this.#since.get(keyOf(actor, uid))
  }
  /** The first of those times: what an earlier kubelet asked of a slow runtime may be done only now. */
  sinceFirst_ms(actor: string, uid: string): number | undefined {
    return this.#first.get(keyOf(actor, uid))
  }
}
export const ends = ["podWorker.terminating", "podWorker.forgotten"] as const

/**
 * Runs that a kubelet began after it had taken their pod up, and does not stop with that: whatever an earlier one has
 * asked of a slow runtime, it did not know these.
 */
export class LaterRuns {
  static readonly hears = ["podWorker.started", "podWorker.terminating", "container.started"] as const
  readonly #byPod = new Map<string, Set<string>>()

  hear({ actor, entity, event }: Line): void {
    if (event.type === "podWorker.started") this.#byPod.set(keyOf(actor, entity), new Set())
    else if (event.type === "podWorker.terminating") this.#byPod.delete(keyOf(actor, entity))
    else if (event.type === "container.started") this.#byPod.get(keyOf(actor, event.podUid))?.add(entity)
  }
  has(actor: string, uid: string, id: string): boolean {
    return this.#byPod.get(keyOf(actor, uid))?.has(id) === true
  }
}

const keyOf = (actor: string, uid: string): string => `${machineOf(actor)} ${uid}`
