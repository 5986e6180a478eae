/**
 * Interrupts a component after each kind of write that it makes, all in one run. A run for each write, as in
 * `--crash-each-write`, would repeat everything before that write.
 */
import type { Line } from "#model/events.ts"
import type { Profile } from "#properties/harness/generators/directed/profiles.ts"
import type { Random } from "#properties/harness/generators/directed/random.ts"
import type { FaultBody } from "#properties/harness/generators/faults/kind.ts"

const faults_max = 14 // ASSUMED

export class WriteSweep {
  readonly #random: Random
  readonly #profile: Profile
  readonly #crashes: boolean
  /** By kind of write: how often it has been interrupted. */
  readonly #counts = new Map<string, number>()
  /** By resource: the process that sent the last write. A commit names only its user agent. */
  readonly #writers = new Map<string, string>()
  #faults = 0

  constructor(random: Random, profile: Profile) {
    this.#random = random
    this.#profile = profile
    this.#crashes = random.chance(0.7)
  }

  /** The writer crashes, or its next request fails. */
  onEvent({ actor, event, state }: Line): FaultBody | undefined {
    if (event.type === "request.sent" && !/^(get|list|watch)$/.test(event.verb))
      this.#writers.set(event.resource, actor)
    if (!("writer" in event) || event.resource === "leases" || this.#faults >= faults_max) return undefined
    const { processes, resources } = this.#profile
    const process = this.#writers.get(event.resource)
    if (process === undefined || !processes.includes(process.split("/")[0]!) || !resources.includes(event.resource))
      return undefined
    // The first write after a change of the spec begins new work.
    const kind = `${event.type} ${event.resource} ${JSON.stringify(state)} ${event.object.metadata.generation}`
    const count = this.#counts.get(kind) ?? 0
    if (!this.#random.chance(0.8 / (1 + 4 * count))) return undefined
    this.#counts.set(kind, count + 1)
    this.#faults++
    if (this.#crashes) return { type: "process.crash", process, restart_ms: 100 }
    return { type: "request.fail", process, nth: 1, outcome: this.#random.pick(["error", "timeout"]), duration_ms: 0 }
  }
}
