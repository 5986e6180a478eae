/**
 * Presents an external process to the properties of the component that it replaces. They receive the events of the run
 * without those of the simulated scheduler and controller manager, and with process events for the external one.
 *
 * Its caches cannot be observed. So it counts as paused whenever they may be stale: before it watches or polls, while
 * it is interrupted or the control plane has a fault, and until its informers can have recovered from that. An exit or
 * a long interruption also counts as a fault, which exempts the properties with tight deadlines.
 */
import type { Line } from "#model/events.ts"
import { type Fault, lasting } from "#model/events/faults.ts"
import { externalWriter } from "#model/events/api-server.ts"
import { componentsIn, electionOf, type Relay, relayOf, relays, type Replaceable } from "#model/events/replaceable.ts"
import { concernsControl } from "#properties/framework/faults.ts"
import { relist_ms, request_ms, sync_ms } from "#properties/framework/history/bounds.ts"
import { awaitingCause, externalActor, externalProcessOf, noWatch } from "#properties/framework/history/clients.ts"
import { failsOneWrite } from "#properties/framework/history/recovery.ts"

export { noWatch }

/** The process can start when the cluster has booted. */
const boot_ms = 10_000
/** The tight deadlines allow for an interruption of this length. */
const tolerated_ms = sync_ms / 2

const isSimulated = (name: string): boolean => /^(scheduler|(cloud-)?controller-manager|external)\//.test(name)

export class ExternalProcess {
  /** Since when it has run without a pause; undefined if it does not run now. */
  runsSince_ms: number | undefined
  /** False until the process has opened a watch. */
  hasStarted = false
  /** True from an exit until the next process has opened a watch. */
  hasExited = false
  readonly #name: string
  readonly #election: string
  readonly #relay: Relay
  readonly #component: Replaceable
  /** The writers of the other external processes, if there are several. */
  #otherWriters: ReadonlyArray<string | undefined> = []
  #incarnation = 0
  /** When each interruption in force began, by its cause. */
  readonly #interruptions = new Map([[noWatch, boot_ms]])
  /** The ids of the control plane's faults in force. */
  readonly #controlFaults = new Set<number>()
  #recovered_ms = 0
  /** The fault that stands for the current exit or long interruption. */
  #fault: Fault | undefined
  /** False from the cluster's first fault until the healed phase. */
  #isHealed = true

  constructor(component: Replaceable) {
    this.#relay = relayOf(component)
    this.#name = externalProcessOf(this.#relay.replace("external/", ""))
    this.#election = electionOf(this.#relay)
    this.#component = component
  }

  /** Returns the events that the component's properties receive in place of this one. */
  translate(line: Line): ReadonlyArray<Line> {
    const { actor, at_ms, clock_ms, event, seq } = line
    const own = (events: ReadonlyArray<Line["event"]>): ReadonlyArray<Line> => events.map((one) => ({
      seq, at_ms, clock_ms, actor: this.#name, chart: "hardware.process", event: one,
      entity: one.type === "elector.acquired" ? this.#election : this.#name }))
    if (event.type === "run.started") {
      const others = componentsIn(event.replaced).length > 1 ? relays.filter((relay) => relay !== this.#relay) : []
      this.#otherWriters = others.map((relay) => externalWriter + electionOf(relay))
      const started = { ...event, replaced: this.#component, schedulers: 0, controllerManagers: 0 }
      return [{ ...line, event: started }, ...own(this.#start())]
    }
    // The properties know an external process's requests by this actor, with or without a relay.
    if (actor === this.#relay && /^(request|cloudCall)\./.test(event.type)) return [{ ...line, actor: externalActor }]
    if (isSimulated(actor) || ("process" in event && isSimulated(event.process))) return []
    if ("relay" in event && event.relay !== this.#relay) return []
    // A program may do its work without the resource that it asks for, so its deadlines run on.
    if (event.type === "operator.interrupted" && event.unserved !== undefined) return []
    if (event.type === "operator.continued" && event.cause.startsWith(awaitingCause)) return []
    // Beside several relays, a process without one is a user's controller.
    if (this.#otherWriters.length > 0 && !("relay" in event) && /^operator\.(?!violated)/.test(event.type)) return []
    this.#note(line)
    const before = own([...this.#faultEvents(at_ms), ...this.#processEvents(line)])
    // The end of the process's own fault begins the healed phase in that case.
    return event.type === "phase.began" && this.#fault !== undefined ? before : [...before, this.#renamed(line)]
  }

  /** A fault of the relay is one of the process, and the other external processes appear as simulated components. */
  #renamed(line: Line): Line {
    const { event } = line
    if ("writer" in event && this.#otherWriters.includes(event.writer)) {
      return { ...line, event: { ...event, writer: event.writer.slice(externalWriter.length) } }
    }
    if ("request" in event && "writer" in event && event.request?.startsWith(`${this.#relay} `) === true) {
      return { ...line, event: { ...event, request: externalActor + event.request.slice(this.#relay.length) } }
    }
    if (event.type !== "fault.injected" && event.type !== "fault.ended") return line
    if (!("process" in event.fault) || event.fault.process !== this.#relay) return line
    return { ...line, event: { ...event, fault: { ...event.fault, process: this.#name } } }
  }

  #note({ at_ms, event }: Line): void {
    const recoverBy = (until_ms: number): void => void (this.#recovered_ms = Math.max(this.#recovered_ms, until_ms))
    const interrupt = (cause: string, since_ms: number): void =>
      void this.#interruptions.set(cause, Math.min(since_ms, this.#interruptions.get(cause) ?? Infinity))
    if (event.type === "operator.interrupted") interrupt(event.cause, at_ms)
    else if (event.type === "operator.exited") interrupt(noWatch, at_ms - tolerated_ms)
    else if (event.type === "operator.faulted") recoverBy(at_ms + request_ms)
    else if (event.type === "phase.began") this.#isHealed ||= event.phase === "healed"
    else if (event.type === "operator.continued") {
      // An exponential back-off is at most about twice as long as the failures before it.
      const lasted_ms = at_ms - (this.#interruptions.get(event.cause) ?? at_ms)
      if (this.hasStarted && !this.hasExited) recoverBy(at_ms + Math.min(relist_ms, request_ms + 2 * lasted_ms))
      this.hasStarted ||= event.cause === noWatch
      this.#interruptions.delete(event.cause)
    } else if (event.type === "fault.injected" || event.type === "fault.ended") {
      if (event.type === "fault.injected") this.#isHealed = false
      // The events of the process itself show its kills and pauses.
      const isOwn = "process" in event.fault && event.fault.process === this.#relay
      if (isOwn ? event.fault.type.startsWith("process.") : !concernsControl(event.fault)) return
      if (event.type === "fault.ended") this.#controlFaults.delete(event.fault.id)
      else if (lasting.has(event.fault.type)) this.#controlFaults.add(event.fault.id)
      const keepsWatches = isOwn && failsOneWrite(event.fault)
      recoverBy(at_ms + (keepsWatches ? request_ms : relist_ms))
    }
  }

  #faultEvents(at_ms: number): ReadonlyArray<Line["event"]> {
    const fault = this.#fault
    if (fault === undefined) {
      if (at_ms - Math.min(...this.#interruptions.values()) < tolerated_ms) return []
      this.#fault = { type: "process.pause", id: -1, at_ms, process: this.#name }
      return [{ type: "fault.injected", fault: this.#fault }]
    }
    if (this.#interruptions.size > 0) return []
    this.#fault = undefined
    return [{ type: "fault.ended", fault },
      ...this.#isHealed ? [{ type: "phase.began", phase: "healed", frozen: [] } as const] : []]
  }

  #processEvents({ at_ms, event }: Line): ReadonlyArray<Line["event"]> {
    const process = this.#name
    if (event.type === "operator.exited") {
      this.hasExited = true
      this.runsSince_ms = undefined
      return [{ type: "process.crashed", process, reason: "killed" }]
    }
    if (this.hasExited) return this.#interruptions.has(noWatch) ? [] : this.#start()
    // The boot is no outage: the process's first list comes after it.
    const isInterrupted = at_ms >= boot_ms && this.#interruptions.size > 0
    const isAble = !isInterrupted && this.#controlFaults.size === 0 && at_ms >= this.#recovered_ms
    if (isAble === (this.runsSince_ms !== undefined)) return []
    this.runsSince_ms = isAble ? at_ms : undefined
    return [{ type: isAble ? "process.resumed" : "process.paused", process }]
  }

  #start(): ReadonlyArray<Line["event"]> {
    const process = this.#name
    this.hasExited = false
    return [{ type: "process.started", process, incarnation: ++this.#incarnation },
      { type: "elector.acquired", identity: process, how: "free", transitions: this.#incarnation - 1, took_ms: 0 },
      { type: "process.paused", process }]
  }
}
