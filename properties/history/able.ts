/**
 * When a component was able to work: it was running, not paused, the leader if it needs to be, connected to an API
 * server, and its informers were up to date.
 *
 * A component is a process ("kubelet/worker-1"), or the leader among the "scheduler", "controller-manager" or
 * "cloud-controller-manager" processes. A new process or a new leader starts its work again, so only the time of the
 * current one counts. No event shows a connection that is silently dead, so every component counts as disconnected from
 * the first fault until `reconnected_ms` after the last machine has recovered.
 *
 * A recording shows no processes. There a component counts as able unless its election's Lease has no holder.
 */
import type { Line } from "#model/events.ts"
import { requestHeld_ms } from "#properties/faults.ts"
import { reconnected_ms } from "#properties/history/bounds.ts"
import type { Election, Holders } from "#properties/history/holders.ts"
import type { Informers } from "#properties/history/informers.ts"
import type { Now } from "#properties/history/versioned.ts"
import { outside_ms, type Period } from "#properties/history/periods.ts"
import type { Processes } from "#properties/history/processes.ts"

const elections: ReadonlyMap<string, string> = new Map([["scheduler", "kube-scheduler"],
  ["controller-manager", "kube-controller-manager"], ["cloud-controller-manager", "cloud-controller-manager"]])

/** Renewing a watch takes a round trip, which interrupts no work. */
const brief_ms = 1_000 // ASSUMED

interface Sources {
  readonly holders: Holders
  readonly informers: Informers
  readonly processes: Processes
}
/** The time of the current process or leader. */
interface Term {
  readonly since_ms: number
  readonly interruptions: ReadonlyArray<Period>
}

export class Able {
  readonly hears = ["run.started", "fault.injected", "phase.began", "machine.powerLost", "machine.poweredOff",
    "machine.unitsStarted"] as const
  readonly #moment: Now
  readonly #sources: Sources
  readonly #disconnected: Array<Period> = []
  /** The machines that have lost power and not booted since. */
  readonly #down = new Set<string>()
  /** A stalled request delays a write as a pause of its process does. */
  readonly #stalls: Array<Period & { readonly process: string }> = []
  #hasProcesses = false

  constructor(moment: Now, sources: Sources) {
    this.#moment = moment
    this.#sources = sources
  }

  onEvent({ at_ms, entity, event }: Line): void {
    const last = this.#disconnected.at(-1)
    const isFaulty = last?.to_ms === Infinity
    if (event.type === "run.started") this.#hasProcesses = true
    else if (event.type === "fault.injected") {
      if (!isFaulty) this.#disconnected.push({ from_ms: at_ms, to_ms: Infinity })
      const { fault } = event
      if ("process" in fault && requestHeld_ms(fault) > 0) {
        this.#stalls.push({ process: fault.process, from_ms: at_ms, to_ms: at_ms + requestHeld_ms(fault) })
      }
    } else if (event.type === "phase.began") {
      if (isFaulty && event.phase === "healed") last.to_ms = at_ms + reconnected_ms
    } else if (event.type !== "machine.unitsStarted") this.#down.add(entity)
    else if (this.#down.delete(entity) && last !== undefined && !isFaulty) {
      this.#disconnected.push({ from_ms: at_ms, to_ms: at_ms + reconnected_ms })
    }
  }

  /** The process that does the component's work now; undefined while an election has no leader. */
  actor(component: string): string | undefined {
    const election = elections.get(component)
    return election === undefined ? component : this.#sources.processes.leaderOf(election)?.actor
  }

  /** For how long the component has been able to work since `from_ms`. `reads` lists the informers that it needs. */
  time_ms(component: string, reads: ReadonlyArray<string>, from_ms: number, now_ms = this.#moment.at_ms): number {
    const term = this.#term(component, reads, now_ms)
    return term === undefined ? 0 : outside_ms(term.interruptions, Math.max(from_ms, term.since_ms), now_ms)
  }

  /** Since when the component has been able to work without interruption; undefined if it is unable now. */
  since_ms(component: string, reads: ReadonlyArray<string> = []): number | undefined {
    const { at_ms } = this.#moment
    const term = this.#term(component, reads, at_ms)
    if (term === undefined) return undefined
    let { since_ms } = term
    for (const { from_ms, to_ms } of term.interruptions) {
      if (from_ms > at_ms) continue
      if (to_ms > at_ms) return undefined
      if (to_ms - from_ms > brief_ms) since_ms = Math.max(since_ms, to_ms)
    }
    return since_ms
  }

  /**
   * Yields the periods in which any process of the component, leading or not, was paused or had an informer outage.
   * `reads` defaults to all informers. The past of a process that has exited is unknown, and counts as one outage.
   */
  *outages(component: string, reads?: ReadonlyArray<string>): Generator<Period> {
    const { informers, processes } = this.#sources
    for (const [name, { pauses, since_ms, state }] of processes.of(component)) {
      if (state === "over") yield { from_ms: -Infinity, to_ms: since_ms }
      yield* pauses
      for (const resource of reads ?? informers.of(name)) yield* informers.outages(name, resource)
    }
  }

  /** The longest pause or stalled request of a process of these components between the two times. */
  longestPause_ms(components: ReadonlyArray<string>, from_ms: number, to_ms: number): number {
    const pauses = components.flatMap((one) => [...this.#sources.processes.of(one)]).flatMap(([, one]) => one.pauses)
      .concat(this.#stalls.filter(({ process }) => components.some((one) => process.startsWith(`${one}/`))))
    return Math.max(0, ...pauses.map((pause) => Math.min(pause.to_ms, to_ms) - Math.max(pause.from_ms, from_ms)))
  }

  #term(component: string, reads: ReadonlyArray<string>, now_ms: number): Term | undefined {
    const { holders, informers, processes } = this.#sources
    const election = elections.get(component)
    const actor = this.actor(component)
    const process = actor === undefined ? undefined : processes.get(actor)
    if (actor !== undefined && process !== undefined) {
      if (process.state === "over") return undefined
      const leadsSince_ms = election === undefined ? -Infinity : processes.leaderOf(election)!.since_ms
      const outages = reads.flatMap((resource) => informers.outages(actor, resource))
      return { since_ms: Math.max(process.started_ms, leadsSince_ms),
        interruptions: [...this.#disconnected, ...process.pauses, ...outages] }
    }
    if (this.#hasProcesses) return undefined
    const since_ms = election !== undefined && holders.knows(election)
      ? holders.of(election as Election, now_ms)?.since_ms : -Infinity
    return since_ms === undefined ? undefined : { since_ms, interruptions: [] }
  }
}
