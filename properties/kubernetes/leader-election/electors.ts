/** What each running elector believes, from its own events, and what the committed Lease says of it. */
import type { Line } from "#model/events.ts"
import { electionRequestTimeout_ms, slowRenewal_ms } from "#model/limits/client.ts"
import { leaseDuration_ms } from "#model/limits.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { slow } from "#properties/framework/history/bounds.ts"

/** Returns "scheduler/0" for "scheduler/0_<uuid>". */
export const processOf = (identity: string): string => identity.slice(0, identity.lastIndexOf("_"))

/** How long a pause, a slow renewal or a clock rate can matter: a lease, and the longest wait for it. */
export const memory_ms = slow(2 * leaseDuration_ms)

export const electorEvents = ["elector.", "leases.created", "leases.updated"]

export interface Elector {
  readonly actor: string
  readonly lease: string
  /** Its first event. */
  readonly seq: number
  state: "standby" | "leading" | "ended"
  /** When the Lease was last written with it as the holder. */
  renewed_ms: number
  /** Since when the Lease has named another holder although this one leads. */
  deposed_ms: number | undefined
  /** When it missed its renew deadline and began to release the Lease. */
  gaveUp_ms: number | undefined
  /** How many times it has begun to release the Lease. */
  releases: number
  /** How long its last reported renewal took. The Lease was written up to that much earlier than it believes. */
  took_ms: number
  /** The slowest recent one. */
  slowest: { readonly took_ms: number; readonly at_ms: number }
}

export class Electors {
  readonly #processes: History["processes"]
  readonly #byActor = new Map<string, Elector>()

  constructor({ processes }: History) {
    this.#processes = processes
  }

  /** Undefined if the actor's current process has no elector. */
  get(actor: string): Readonly<Elector> | undefined {
    const [elector, process] = [this.#byActor.get(actor), this.#processes.get(actor)]
    return process !== undefined && (process.state === "over" || process.started > (elector?.seq ?? 0)) ? undefined
      : elector
  }
  leading(): ReadonlyArray<Readonly<Elector>> {
    return [...this.#byActor.values()].filter((one) => one.state === "leading" && this.get(one.actor) === one)
  }

  onEvent(line: Line): void {
    const { actor, at_ms, entity: lease, event, seq } = line
    const change = committed(line, "leases")
    if (change !== undefined) {
      const { metadata: { name, namespace }, spec } = change.object
      if (namespace !== "kube-node-lease") this.#written(name, processOf(spec.holderIdentity ?? ""), at_ms)
    }
    if (!event.type.startsWith("elector.")) return
    if (this.get(actor) === undefined) {
      this.#byActor.set(actor, { actor, lease, seq, state: "standby", renewed_ms: -Infinity, deposed_ms: undefined,
        gaveUp_ms: undefined, releases: 0, took_ms: slowRenewal_ms, slowest: { took_ms: 0, at_ms: -Infinity } })
    }
    const elector = this.#byActor.get(actor)!
    if (event.type === "elector.acquired" || event.type === "elector.renewed") {
      const { took_ms } = event
      elector.state = "leading"
      // A response cannot take longer than the request's timeout.
      elector.took_ms = Math.min(Math.max(slowRenewal_ms, took_ms), electionRequestTimeout_ms)
      if (took_ms >= elector.slowest.took_ms || elector.slowest.at_ms < at_ms - memory_ms) {
        elector.slowest = { took_ms, at_ms }
      }
    }
    if (event.type === "elector.gaveUp") elector.gaveUp_ms = at_ms
    if (event.type === "elector.gaveUp" || event.type === "elector.stopped") elector.releases += 1
    if (event.type === "elector.lost" || event.type === "elector.stopped") elector.state = "ended"
  }

  /** A released Lease may be acquired again by the process that had lost it. */
  #written(lease: string, holder: string, at_ms: number): void {
    for (const elector of this.#byActor.values()) {
      if (elector.lease !== lease) continue
      if (elector.actor === holder) elector.renewed_ms = at_ms
      const isDeposed = elector.state === "leading" && holder !== "" && holder !== elector.actor
      elector.deposed_ms = isDeposed ? elector.deposed_ms ?? at_ms : undefined
    }
  }
}
