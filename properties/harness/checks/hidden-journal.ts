/**
 * Turns the events of a run into those that it would have if an external process were in a simulated component's place.
 * The component's own events are dropped. Its requests and commits become those of an external client, and its leader
 * counts as the process that Plimsoll started. The leader is known from the Lease.
 */
import type { Line } from "#model/events.ts"
import { externalWriter } from "#model/events/api-server.ts"
import type { OperatorEvent } from "#model/events/operator.ts"
import { relayOf } from "#model/events/replaceable.ts"
import { committed } from "#properties/framework/history.ts"
import { type Component, externalActor, noWatch } from "#properties/framework/history/clients.ts"
import { unelectedOf } from "#properties/framework/history/processes.ts"
import { processOf } from "#properties/kubernetes/leader-election/electors.ts"

const paused = "paused"

export class HiddenJournal {
  readonly #component: Component
  readonly #prefix: string
  /** Its user agent, and the name of its Lease. */
  readonly #agent: string
  #instances = 0
  #isElected = true
  /** The running process that last acquired the Lease. */
  #leader: string | undefined
  #holder = ""
  #isLeaderPaused = false

  constructor(component: Component) {
    this.#component = component
    this.#prefix = `${component}/`
    this.#agent = `kube-${component}`
  }

  /** Returns the events that take the place of this one. */
  translate(line: Line): ReadonlyArray<Line> {
    const { actor, entity, event } = line
    if (event.type === "run.started") return [{ ...line, event: this.#started(event) }]
    if (actor.startsWith(this.#prefix) && event.type.startsWith("request.")) {
      const { sync: _, ...request } = event as Extract<Line["event"], { readonly type: "request.sent" }>
      return [{ ...line, actor: externalActor, entity: `${actor}:${entity}`, event: request }]
    }
    if (event.type.startsWith("process.") && "process" in event && event.process.startsWith(this.#prefix)) {
      return observed(line, this.#ofProcess(event.process, event))
    }
    if (actor.startsWith(this.#prefix)) return []
    if ("fault" in event && typeof event.fault === "object" && "process" in event.fault) {
      if (!event.fault.process.startsWith(this.#prefix)) return [line]
      const fault = { ...event.fault, process: relayOf(this.#component) }
      return [{ ...line, event: { ...event, fault } as Line["event"] }]
    }
    if ("writer" in event && event.writer === this.#agent) {
      const request =
        event.request === undefined ? {} : { request: `${externalActor} ${event.request.replace(" ", ":")}` }
      const commit = { ...line, event: { ...event, ...request, writer: externalWriter + this.#agent } }
      return [commit, ...observed(line, this.#ofLease(line))]
    }
    // Without an election, the first watch shows that a new process has reached the API server.
    if (event.type === "serverWatch.opened" && event.agent === this.#agent && !this.#isElected) {
      return [line, ...observed(line, this.#lead(`${this.#prefix}0`))]
    }
    return [line]
  }

  #started(event: Extract<Line["event"], { readonly type: "run.started" }>): Line["event"] {
    this.#isElected = !unelectedOf(event).has(`${this.#prefix}0`)
    const replaced = this.#component
    this.#instances = replaced === "scheduler" ? event.schedulers : event.controllerManagers
    if (replaced === "scheduler") return { ...event, replaced, schedulers: 0 }
    return { ...event, replaced, controllerManagers: 0, controllers: [] }
  }

  #ofProcess(process: string, event: Line["event"]): ReadonlyArray<OperatorEvent> {
    const isLeader = process === this.#leader
    switch (event.type) {
      case "process.started":
        // The lists of a new process bound the views of no other instance.
        return this.#instances === 1 ? [{ type: "operator.started" }] : []
      case "process.paused":
        this.#isLeaderPaused ||= isLeader
        return isLeader ? [{ type: "operator.interrupted", cause: paused }] : []
      case "process.resumed":
        return isLeader ? this.#resume() : []
      case "process.stopped":
        return isLeader ? this.#resign() : []
      case "process.crashed": {
        const exit = isLeader ? this.#resign() : []
        if (!event.reason.startsWith("panic")) return exit
        return [{ type: "operator.violated", id: "operator.keeps-running", message: `${process} panicked` }, ...exit]
      }
      default:
        return []
    }
  }

  #ofLease(line: Line): ReadonlyArray<OperatorEvent> {
    const lease = committed(line, "leases")?.object
    const holder = lease?.spec.holderIdentity ?? ""
    if (lease?.metadata.name !== this.#agent || holder === this.#holder) return []
    this.#holder = holder
    return holder === "" ? this.#resign() : this.#lead(processOf(holder))
  }

  #lead(process: string): ReadonlyArray<OperatorEvent> {
    if (process === this.#leader) return []
    const exit = this.#resign()
    this.#leader = process
    return [...exit, { type: "operator.continued", cause: noWatch }]
  }

  #resume(): ReadonlyArray<OperatorEvent> {
    if (!this.#isLeaderPaused) return []
    this.#isLeaderPaused = false
    return [{ type: "operator.continued", cause: paused }]
  }

  #resign(): ReadonlyArray<OperatorEvent> {
    if (this.#leader === undefined) return []
    this.#leader = undefined
    return [{ type: "operator.exited", how: "as leader" }, ...this.#resume()]
  }
}

const observed = ({ at_ms, seq }: Line, events: ReadonlyArray<OperatorEvent>): ReadonlyArray<Line> =>
  events.map((event) => ({
    seq,
    at_ms,
    clock_ms: at_ms,
    actor: "world",
    chart: "run.operator",
    entity: "operator",
    event,
    state: "observed"
  }))
