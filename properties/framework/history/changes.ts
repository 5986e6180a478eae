/** Records what each committed revision changed. Omits Leases, and a recording's Events and unknown kinds. */
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { kindOf } from "#model/observed.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"
import { Latest } from "#traces/latest.ts"

const omitted: ReadonlySet<string> = new Set(["leases", "events"])

/** How many changes are dropped at once. A check that runs for days queries only recent ones. */
const remembered_max = 50_000

export interface Change {
  readonly key: string
  readonly uid: string
  /** The revision that the key had before; 0 for a creation. */
  readonly before: number
  readonly seq: number
  readonly isDeletion?: boolean
}

export class Changes {
  readonly hears = ["object.seen", "object.created", "object.updated", "object.deleted", "run.started"] as const
  readonly #moment: Moment
  readonly #present = new Map<string, number>()
  #isSimulated = false
  readonly #kinds = new Set<string>()
  readonly #byRevision = new Latest<number, Change>(remembered_max)

  constructor(moment: Moment) {
    this.#moment = moment
  }

  onEvent({ event, seq }: Line): void {
    if (event.type === "run.started") this.#isSimulated = true
    if (!("object" in event)) return
    const { key, resource, revision } = event
    if (this.#isSimulated ? resource === "leases" : omitted.has(resource) || kindOf(resource) === undefined) return
    this.#kinds.add(resource)
    const { resourceVersion, uid } = (event.object as ApiObject).metadata
    if (event.type === "object.seen") return void this.#present.set(key, Number(resourceVersion))
    const isDeletion = event.type === "object.deleted"
    this.#byRevision.set(revision, { key, uid, before: this.#present.get(key) ?? 0, seq, isDeletion })
    if (isDeletion) this.#present.delete(key)
    else this.#present.set(key, revision)
  }

  /** True if the trace has contained changes to that resource. */
  includes(resource: string): boolean {
    return this.#kinds.has(resource)
  }
  at(revision: number): Change | undefined {
    const change = this.#byRevision.get(revision)
    return change === undefined || change.seq > this.#moment.seq ? undefined : change
  }
}
