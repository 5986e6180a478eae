/**
 * Interrupts a component after each kind of write that it makes, all in one run. A run for each write, as in
 * `--crash-each-write`, would repeat everything before that write. All numbers are ASSUMED.
 */
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import type { Profile } from "#harness/generate/directed/profiles.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import type { Tried } from "#harness/generate/directed/tried.ts"
import type { FaultBody } from "#harness/generate/faults/kind.ts"

const faultsInSweep_max = 3
const bookkeeping: ReadonlySet<string> = new Set(["resourceVersion", "managedFields", "generation"])

export type Writes = "sweep" | "rareWrites" | "none"
type Part = Readonly<Record<string, unknown>>

/** The fields of metadata, spec and status that an update has changed. */
const changedFields = (before: ApiObject, after: ApiObject): ReadonlyArray<string> =>
  (["metadata", "spec", "status"] as const).flatMap((part) => {
    const was = ((before as Part)[part] ?? {}) as Part
    const is = ((after as Part)[part] ?? {}) as Part
    const fields = Object.keys({ ...was, ...is }).filter((field) => !bookkeeping.has(field))
    return fields.filter((field) => !equal(was[field], is[field])).map((field) => `${part}.${field}`)
  })

export class WriteSweep {
  readonly #random: Random
  readonly #profile: Profile
  readonly #tried: Tried
  /** By resource: the process that sent the last write. A commit names only its user agent. */
  readonly #writers = new Map<string, string>()
  #writes: Writes = "none"
  /** The kinds of writes that have been interrupted since the last call of `interrupt`. */
  readonly #swept = new Set<string>()

  constructor(random: Random, profile: Profile, tried: Tried) {
    this.#random = random
    this.#profile = profile
    this.#tried = tried
  }

  /** Sets which of the next writes are interrupted: each kind once, or those that the campaign has rarely tried. */
  interrupt(writes: Writes): void {
    this.#writes = writes
    this.#swept.clear()
  }

  /** The writer crashes, or its next request fails. */
  onEvent(line: Line): FaultBody | undefined {
    const { actor, event } = line
    if (event.type === "request.sent" && !/^(get|list|watch)$/.test(event.verb)) {
      this.#writers.set(event.resource, actor)
    }
    if (event.type !== "object.created" && event.type !== "object.updated" && event.type !== "object.deleted") {
      return undefined
    }
    const { processes, resources } = this.#profile
    const process = this.#writers.get(event.resource)
    if (process === undefined || !processes.includes(process.split("/")[0]!)) return undefined
    if (event.resource === "leases" || !resources.includes(event.resource)) return undefined
    const fields = event.type === "object.updated" ? changedFields(event.previous, event.object) : [event.type]
    const kinds = fields.map((field) => `write ${process.split("/")[0]} ${event.resource} ${field}`)
    if (!this.#isDue(kinds)) return undefined
    for (const kind of kinds) this.#tried.add(kind)
    if (this.#random.chance(0.75)) return { type: "process.crash", process, restart_ms: 100 }
    return { type: "request.fail", process, nth: 1, outcome: this.#random.pick(["error", "timeout"]), duration_ms: 0 }
  }

  #isDue(kinds: ReadonlyArray<string>): boolean {
    const kind = kinds.join()
    if (this.#writes === "none" || this.#swept.size >= faultsInSweep_max || this.#swept.has(kind)) return false
    const count = Math.min(...kinds.map((other) => this.#tried.count(other)))
    if (!this.#random.chance(this.#writes === "sweep" ? 0.8 : 0.8 / (1 + 3 * count))) return false
    this.#swept.add(kind)
    return true
  }
}
