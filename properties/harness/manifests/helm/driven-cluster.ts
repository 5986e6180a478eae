/** A simulated cluster whose time passes only while it answers a request, or when its owner advances it. */
import type { CallResult, WatchMail } from "#impl/client/transport.ts"
import type { ApiResource } from "#impl/http/api-resources.ts"
import type { Backend } from "#impl/http/backend.ts"
import type { Request } from "#impl/ports/api.ts"
import type { WebhookAnswer, WebhookCall } from "#impl/ports/webhooks.ts"
import type { Line } from "#model/events.ts"
import type { ScriptObject, Step } from "#model/events/steps.ts"
import type { ApiObject } from "#model/kinds.ts"
import { builtInResources } from "#model/kinds/catalogue.ts"
import { epoch_ms } from "#model/limits.ts"
import { ApplicationState } from "#properties/application/state.ts"
import { runInputFor, withSimpleControlPlane } from "#harness/manifests/application/run-input.ts"
import type { Topology } from "#harness/generate/run-input.ts"
import { Run } from "#harness/run.ts"
import { CommittedObjects } from "#harness/manifests/helm/committed-objects.ts"

const answerStep_ms = 2
const answer_max_ms = 120_000
const step_max_ms = 600_000
const boot_ms = 2_000

/** No webhook is called: each allows the request, or changes only the version of an object. */
const answerTo = ({ review }: WebhookCall): WebhookAnswer => {
  const { request, ...type } = review as {
    request: { uid: string; desiredAPIVersion?: string; objects?: Array<object> }
  }
  const convertedObjects = request.objects?.map((object) => ({ ...object, apiVersion: request.desiredAPIVersion }))
  const response = convertedObjects ? { convertedObjects, result: { status: "Success" } } : { allowed: true }
  return { body: { ...type, response: { uid: request.uid, ...response } } }
}

export class DrivenCluster implements Backend {
  readonly state = new ApplicationState()
  readonly release: string | undefined
  readonly #run: Run
  readonly #objects = new CommittedObjects()
  readonly #results = new Map<number, CallResult>()
  readonly #watches = new Map<number, (mail: WatchMail) => void>()
  readonly #calls: Array<{ readonly id: number; readonly answer: WebhookAnswer }> = []
  /** The outcomes of the steps that have ended. */
  readonly #outcomes: Array<string> = []
  #elapsed_ms = 0
  #requests = 0

  /**
   * The first call of `nextStep` applies the objects, and each later one performs a step. The webhooks behind the
   * Services in `allowingWebhooks` allow every request without a warning.
   */
  constructor(
    topology: Topology,
    objects: ReadonlyArray<ScriptObject>,
    steps: ReadonlyArray<Step>,
    allowingWebhooks: ReadonlyArray<string> = []
  ) {
    this.release = topology.kubernetes
    const application = { topology: { ...topology, resources: builtInResources }, objects, uncheckedServices: [] }
    const input = withSimpleControlPlane(runInputFor(application, steps, 1), {})
    const live = { ...input, external: [], script: { ...input.script!, isLive: true } }
    this.#run = new Run(live, { properties: [], allowingWebhooks, listen: (line) => this.#onEvent(line) })
    this.#run.external!.listener = {
      answered: (id, result) => void this.#results.set(id, result),
      watched: (id, mail) => void setImmediate(() => this.#watches.get(id)?.(mail)),
      called: (id, call) => void this.#calls.push({ id, answer: answerTo(call) })
    }
    this.pass(boot_ms)
  }

  /** Returns false unless the step succeeds. */
  nextStep(): boolean {
    const id = this.#outcomes.length
    this.#run.external!.add({ type: "step", at_ms: this.#elapsed_ms, id })
    return this.until(() => this.#outcomes.length > id, step_max_ms) && this.#outcomes[id] === "ok"
  }

  /** Returns false if the condition is still false after that much simulated time. */
  until(condition: () => boolean, limit_ms: number, every_ms = 500): boolean {
    for (const end_ms = this.#elapsed_ms + limit_ms; !condition(); this.pass(every_ms)) {
      if (this.#elapsed_ms >= end_ms) return false
    }
    return true
  }

  pass(by_ms: number): void {
    for (const call of this.#calls.splice(0)) {
      this.#run.external!.add({ type: "webhook", at_ms: this.#elapsed_ms, ...call })
    }
    this.#elapsed_ms += by_ms
    this.#run.advanceTo(this.#elapsed_ms)
    const [failure] = this.#run.violations()
    if (failure !== undefined) throw new Error(failure.message)
  }

  /** Runs the cluster until it has answered. */
  call(userAgent: string, given: Request, onMail?: (mail: WatchMail) => void): CallResult {
    const id = ++this.#requests
    const request = JSON.parse(JSON.stringify(given)) as Request
    if (onMail !== undefined) this.#watches.set(id, onMail)
    this.#run.external!.add({ type: "request", at_ms: this.#elapsed_ms, id, userAgent, request })
    this.until(() => this.#results.has(id), answer_max_ms, answerStep_ms)
    const result = this.#results.get(id) ?? { type: "unsent" }
    this.#results.delete(id)
    return result
  }

  send(userAgent: string, request: Request, onMail?: (mail: WatchMail) => void): ReturnType<Backend["send"]> {
    const result = Promise.resolve(this.call(userAgent, request, onMail))
    const id = this.#requests
    const cancel = (): void => {
      if (this.#watches.delete(id)) this.#run.external!.add({ type: "cancel", at_ms: this.#elapsed_ms, id })
    }
    return { result, cancel }
  }

  resources(): ReadonlyArray<ApiResource> {
    return this.#objects.resources()
  }

  committed(resource: string): ReadonlyMap<string, ApiObject> {
    return this.#objects.committed(resource)
  }

  now_ms(): number {
    return epoch_ms + this.#elapsed_ms
  }

  async advance(by_ms: number): Promise<void> {
    this.pass(by_ms)
  }

  #onEvent(line: Line): void {
    const { event } = line
    this.state.onEvent(line)
    if (event.type === "step.ended") this.#outcomes.push(event.outcome)
    this.#objects.onEvent(line)
  }
}
