/** Measures an application under disruption: its ready replicas, its outages and its failed requests. */
import type { Line } from "#model/events.ts"
import type { Step } from "#model/events/steps.ts"
import type { ApiObject } from "#model/kinds.ts"
import { ApplicationState } from "#properties/application/state.ts"
import { isChange } from "#properties/history.ts"
import { nameOf } from "#properties/property/declaration.ts"

export interface Replicas {
  /** The ready replicas when the disruption began. */
  readonly before: number
  fewest: number
  /** The longest time without a ready replica. */
  outage_ms: number
  /** True if replicas were still missing when a `settle` step gave up. */
  isStuck: boolean
}
export interface Requests {
  sent: number
  failed: number
  /** The longest time from a failed request to the next one that succeeded, by the times at which they were sent. */
  outage_ms: number
}
/** What an event changed for the worse. */
export interface Harm {
  readonly type: "replicas" | "request"
  readonly subject: string
  readonly ready?: number
  readonly before?: number
  /** How a request failed, and where. */
  readonly failure?: string
  /** The nodes of the workload's pods. */
  readonly nodes?: ReadonlyArray<string>
}

interface Request {
  readonly subject: string
  readonly at_ms: number
  /** The backend that kube-proxy chose. */
  ip?: string
  /** Absent until it has ended. */
  isFailed?: boolean
}

const isDisruptive = ({ type }: Step): boolean => !["load", "settle", "advance"].includes(type)
const failures: Readonly<Record<string, string>> = {
  "connection.refused": "was refused", "connection.reset": "was reset", "connection.timedOut": "timed out"
}
const none: ReadonlyArray<Harm> = []

/** The measurement of a workload begins with the first disruptive step at which it has a ready replica. */
export class Availability {
  readonly state = new ApplicationState()
  /** By subject, such as "Deployment shop/web". */
  readonly replicas = new Map<string, Replicas>()
  #isMeasuring = false
  /** The workloads that were scaled to zero when a disruption began. They may return to zero. */
  readonly #idle = new Set<string>()
  readonly #downSince_ms = new Map<string, number>()
  readonly #open = new Map<string, Request>()
  readonly #sent = new Map<string, Array<Request>>()

  onEvent(line: Line): ReadonlyArray<Harm> {
    const { at_ms, entity, event } = line
    const { state } = this
    if (event.type.startsWith("connection.")) return this.#isMeasuring ? this.#onConnection(line) : none
    state.onEvent(line)
    if (event.type === "step.began" && entity !== "0" && isDisruptive(event.step)) this.#begin()
    if (!this.#isMeasuring) return none
    if (isChange(event)) {
      const object = event.object as ApiObject
      // The workloads of a custom object are meant to go with it.
      if (event.type === "object.deleted" || object.metadata.deletionTimestamp !== undefined) {
        for (const dependent of state.dependentsOf(object)) this.replicas.delete(nameOf(dependent))
      }
      return event.resource === "pods" ? this.#count(state.rootOf(object), at_ms) : none
    }
    if (event.type === "step.ended" && event.outcome === "unsettled") {
      for (const one of state.workloads) {
        const replicas = this.replicas.get(nameOf(one))
        if (replicas !== undefined) replicas.isStuck ||= state.readyCount(one) < state.desiredCount(one)
      }
    }
    const changesNodes = event.type.startsWith("machine.") || event.type.startsWith("fault.")
    return changesNodes || event.type === "phase.began" ? state.workloads.flatMap((one) => this.#count(one, at_ms))
      : none
  }

  get isMeasuring(): boolean {
    return this.#isMeasuring
  }
  get hasSentRequest(): boolean {
    return this.#sent.size > 0
  }

  #begin(): void {
    this.#isMeasuring = true
    for (const workload of this.state.workloads) {
      if (this.state.desiredCount(workload) === 0) this.#idle.add(nameOf(workload))
      if (this.replicas.has(nameOf(workload)) || this.#idle.has(nameOf(workload))) continue
      const before = this.state.readyCount(workload)
      if (before > 0) this.replicas.set(nameOf(workload), { before, fewest: before, outage_ms: 0, isStuck: false })
    }
  }

  #count(workload: ApiObject, at_ms: number): ReadonlyArray<Harm> {
    const subject = nameOf(workload)
    const replicas = this.replicas.get(subject)
    if (replicas === undefined) return none
    const ready = this.state.readyCount(workload)
    const since_ms = this.#downSince_ms.get(subject) ?? at_ms
    replicas.outage_ms = Math.max(replicas.outage_ms, at_ms - since_ms)
    if (ready === 0) this.#downSince_ms.set(subject, since_ms)
    else this.#downSince_ms.delete(subject)
    if (ready >= replicas.fewest) return none
    replicas.fewest = ready
    const nodes = [...new Set(this.state.podsOf(workload).flatMap(({ spec }) => spec.nodeName ?? []))].sort()
    return [{ type: "replicas", subject, ready, before: replicas.before, nodes }]
  }

  #onConnection({ at_ms, entity, event }: Line): ReadonlyArray<Harm> {
    if (event.type === "connection.sent") {
      const request = { subject: `Service ${event.service}`, at_ms }
      this.#open.set(entity, request)
      if (!this.#sent.has(request.subject)) this.#sent.set(request.subject, [])
      this.#sent.get(request.subject)!.push(request)
      return none
    }
    const request = this.#open.get(entity)
    if (event.type === "connection.routed" && request !== undefined) request.ip = event.ip
    const failure = event.type === "connection.answered" && event.code >= 500 ? `got status ${event.code}`
      : event.type === "connection.refused" && event.by === "rule" ? "was refused, because it had no endpoint"
      : failures[event.type]
    if (request === undefined || (failure === undefined && event.type !== "connection.answered")) return none
    this.#open.delete(entity)
    request.isFailed = failure !== undefined
    return failure === undefined ? none
      : [{ type: "request", subject: request.subject, failure: failure + this.#backendText(request.ip) }]
  }

  #backendText(ip: string | undefined): string {
    if (ip === undefined) return ""
    const pod = this.state.all("pods").findLast(({ status }) => status.podIP === ip)
    if (pod === undefined) return `: kube-proxy still sent it to ${ip}, whose pod is gone`
    const { metadata: { deletionTimestamp, name }, spec: { nodeName } } = pod
    return this.state.isLost(nodeName) ? `: kube-proxy sent it to pod ${name} on the lost node ${nodeName}`
      : deletionTimestamp !== undefined ? `: pod ${name} had stopped serving before kube-proxy removed its endpoint`
      : `: pod ${name} was an endpoint while its program did not serve`
  }

  /** By subject, such as "Service shop/web". */
  get requests(): ReadonlyMap<string, Requests> {
    return new Map([...this.#sent].map(([subject, all]) => {
      const ended = all.filter(({ isFailed }) => isFailed !== undefined)
      let since_ms: number | undefined
      let outage_ms = 0
      for (const { at_ms, isFailed } of ended) {
        outage_ms = Math.max(outage_ms, at_ms - (since_ms ?? at_ms))
        since_ms = isFailed === true ? since_ms ?? at_ms : undefined
      }
      return [subject, { sent: ended.length, failed: ended.filter(({ isFailed }) => isFailed).length, outage_ms }]
    }))
  }
}
