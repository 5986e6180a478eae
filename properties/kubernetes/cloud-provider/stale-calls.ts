/**
 * cloud-provider/stale-calls: load balancers whose last change may come from a deposed cloud controller manager. A
 * paused leader acts on its stale view until it learns that it has lost its Lease. Calls to the cloud are not fenced,
 * and the new leader does not repeat a call that has succeeded.
 * Source: staging/src/k8s.io/cloud-provider/controllers/service/controller.go, client-go leaderelection.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import { callTimeout_ms } from "#model/limits/cloud-provider.ts"
import type { History } from "#properties/framework/history.ts"

export const staleCallEvents = ["balancer.ensured", "balancer.deleted", "cloudManager.led"] as const
export const deposedLeader = { name: "deposed-leader",
  reason: "Calls to the cloud are not fenced, and a new leader does not repeat a call that has succeeded." }

export class StaleCalls {
  readonly #processes: History["processes"]
  /** The leader, after those that were still running when it took over. */
  #terms: ReadonlyArray<Pick<Line, "actor" | "seq">> = []
  readonly #doubtful = new Set<string>()

  constructor({ processes }: History) {
    this.#processes = processes
  }

  /** When the process of that term exited, at the latest; Infinity if it has not. */
  #exited_ms({ actor, seq }: Pick<Line, "actor" | "seq">): number {
    const { since_ms = 0, started = 0, started_ms = 0, state } = this.#processes.get(actor) ?? {}
    return started > seq ? started_ms : state === "over" ? since_ms : Infinity
  }

  onEvent(line: Line): void {
    const { at_ms, entity, event } = line
    if (event.type === "cloudManager.led") {
      this.#terms = [...this.#terms.filter((term) => this.#exited_ms(term) === Infinity), line]
    } else if (event.type === "balancer.ensured" || event.type === "balancer.deleted") {
      const isDoubtful = this.#terms.slice(0, -1).some((term) =>
        at_ms <= this.#exited_ms(term) + callTimeout_ms && this.#processes.get(term.actor)?.state !== "paused")
      if (isDoubtful) this.#doubtful.add(entity)
      else this.#doubtful.delete(entity)
    }
  }

  has(balancer: string): boolean {
    return this.#doubtful.has(balancer)
  }
}
