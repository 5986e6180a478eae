/** The requests that a scheduler has sent about each pod, as the API server's side of the connection shows them. */
import type { Line } from "#model/events.ts"
import { externalActor, kindOfProcess, noWatch } from "#properties/framework/history/clients.ts"
import { ValueHistory } from "#properties/framework/history/value-history.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"

export interface PodRequest {
  readonly seq: number
  readonly at_ms: number
  /** "binding", "status", or "" for the pod itself. */
  readonly subresource: string
  /** Equal for two requests of the same process. */
  readonly process: string
  /** It may come after the current event. A request without a response has failed too. */
  end?: {
    readonly seq: number
    readonly at_ms: number
    readonly hasFailed: boolean
    /** The server was not reached, or answered with 500 or 503. */
    readonly isTransient: boolean
  }
}

export class SchedulerRequests {
  readonly hears = [
    "run.started",
    "operation.invoked",
    "request.sent",
    "request.answered",
    "request.outcomeUnknown",
    "request.unreached",
    "process.crashed",
    "process.stopped",
    "operator.exited",
    "operator.interrupted"
  ] as const
  readonly #moment: Moment
  /** By the pod's key, oldest first. */
  readonly #byPod = new Map<string, Array<PodRequest>>()
  /** By actor and entity. */
  readonly #open = new Map<string, PodRequest>()
  readonly #sent_ms = new ValueHistory(-Infinity)
  readonly #unreached_ms = new ValueHistory(-Infinity)
  readonly #exited_ms = new ValueHistory(-Infinity)
  /** The ids of the external requests that kubectl is about to send. */
  readonly #ofKubectl = new Set<string>()
  #isReplaced = false
  #externalExits = 0

  constructor(moment: Moment) {
    this.#moment = moment
  }

  onEvent(line: Line): void {
    const { at_ms, event, seq } = line
    switch (event.type) {
      case "run.started":
        this.#isReplaced = event.replaced === "scheduler"
        return
      case "operation.invoked": {
        const { operation } = event
        const isOfKubectl = operation.type === "api.session" && operation.topic.startsWith("external.kubectl")
        if (isOfKubectl && this.#isReplaced) this.#ofKubectl.add(String(operation.id))
        return
      }
      case "process.crashed":
      case "process.stopped":
        if (kindOfProcess(event.process) === "scheduler") this.#exited_ms.set(seq, at_ms)
        return
      case "operator.interrupted":
      case "operator.exited":
        if (event.type === "operator.interrupted" && event.cause !== noWatch) return
        this.#externalExits++
        return this.#exited_ms.set(seq, at_ms)
      default:
        return this.#onRequest(line)
    }
  }

  #onRequest({ actor, at_ms, entity, event, seq }: Line): void {
    if (!actor.startsWith("scheduler/") && !(this.#isReplaced && actor === externalActor)) return
    const id = `${actor} ${entity}`
    const open = this.#open.get(id)
    if (event.type === "request.sent") {
      const dot = entity.lastIndexOf(".")
      if (this.#ofKubectl.delete(entity.slice(dot + 1)) || event.resource !== "pods" || open !== undefined) return
      const process = `${actor} ${entity.slice(0, dot)} ${this.#externalExits}`
      const request: PodRequest = { seq, at_ms, subresource: event.subresource ?? "", process }
      this.#open.set(id, request)
      this.#sent_ms.set(seq, at_ms)
      const requests = this.#byPod.get(event.key)
      if (requests === undefined) this.#byPod.set(event.key, [request])
      else requests.push(request)
      return
    }
    if (event.type === "request.unreached") this.#unreached_ms.set(seq, at_ms)
    if (open === undefined) return
    this.#open.delete(id)
    const isTransient =
      event.type === "request.answered" ? [500, 503].includes(event.code) : event.type === "request.unreached"
    open.end = { seq, at_ms, isTransient, hasFailed: event.type !== "request.answered" || event.code >= 300 }
  }

  /** The requests about the pods with this key, oldest first. */
  of(key: string, subresource?: string): ReadonlyArray<PodRequest> {
    return (this.#byPod.get(key) ?? []).filter(
      (request) => request.seq <= this.#moment.seq && request.subresource === (subresource ?? request.subresource)
    )
  }

  hasFailed({ end }: PodRequest): boolean {
    return end !== undefined && end.seq <= this.#moment.seq && end.hasFailed
  }

  /** True if such a request has failed since that time. */
  hasFailedSince(since_ms: number, key: string, subresource?: string): boolean {
    return this.of(key, subresource).some((request) => this.hasFailed(request) && request.end!.at_ms >= since_ms)
  }

  /** When a scheduler last sent a request about a pod. */
  get sent_ms(): number {
    return this.#sent_ms.at(this.#moment)
  }

  /** When a request last failed before it was sent. No event shows what it was about. */
  get unreached_ms(): number {
    return this.#unreached_ms.at(this.#moment)
  }

  /** When a scheduler's process last ended. */
  get exited_ms(): number {
    return this.#exited_ms.at(this.#moment)
  }
}
