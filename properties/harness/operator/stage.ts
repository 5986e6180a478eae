/** The cluster, the server and the process of one trial, and the waiting for them. */
import { setTimeout as sleep } from "node:timers/promises"
import { Effect, Exit, Scope } from "effect"
import type { Line } from "#model/events.ts"
import { epoch_ms } from "#model/limits.ts"
import { scriptChecks } from "#properties/harness/application/checks.ts"
import { runInputFor } from "#properties/harness/application/run-input.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"
import { Observer, periodic_ms } from "#properties/harness/operator/observer.ts"
import type { Violation } from "#properties/harness/operator/reference.ts"
import type { State } from "#properties/harness/operator/state.ts"
import type { Workload } from "#properties/harness/operator/workload.ts"
import { type Interception, Interceptor } from "#properties/harness/serve/interceptor.ts"
import { LiveCluster, startingNow } from "#properties/harness/serve/live-cluster.ts"
import { OwnedController } from "#properties/harness/serve/owned-controller.ts"
import { type PrivateServer, privateServer } from "#properties/harness/serve/private-server.ts"
import { sessionInput } from "#properties/harness/serve/session-input.ts"
import type { Warning } from "#model/events/steps.ts"

export interface StageOptions {
  /** With the steps of the script. */
  readonly workload: Workload
  readonly seed: number
  readonly signal: AbortSignal
  readonly onWrite: Interception["onWrite"]
  readonly onExit: (how: string) => void
}

const poll_ms = 20
/** ASSUMED: by then a controller has reacted to an event. If it has not, simulated time merely passes sooner. */
const reaction_ms = 40
/** The simulated time for which a state must not have changed: when it is as expected, unknown, and wrong. */
const horizons_ms = { expected: 5_000, unknown: 90_000, wrong: 600_000, realTime: 15_000 }
/** In units of the workload's `quiet_ms`: the wait for a wrong state to change, and for a changing one to stop. */
const [patience, limit] = [5, 30]
/** ASSUMED: the simulated time in which most requests are answered. It passes at once, which saves many timers. */
const latency_ms = 20
const noFiles = { addEvent: () => {}, addInput: () => {}, flush: () => {} }

const inputOf = ({ application, checks, steps }: Workload, seed: number, rootCertificate: string): RunInput => {
  const { healed_ms, script } = runInputFor(application, steps, seed, checks)
  const { topology, ...input } = startingNow(sessionInput(seed, { topology: application.topology }))
  // A server that is behind is simulated by lists at old revisions, so etcd keeps them.
  return { ...input, healed_ms, script: { ...script!, isLive: true },
    topology: { ...topology, rbac: false, rootCertificate, etcdCompaction_ms: input.safety_ms } }
}

export class Stage {
  readonly cluster: LiveCluster
  readonly observer: Observer
  readonly interceptor: Interceptor
  readonly controller: OwnedController
  /** The last lines of the controller's output. */
  readonly log: ReadonlyArray<string>
  /** The API server's refusals of the manifests. */
  readonly warnings: Array<Warning> = []
  readonly rejections: Array<{ readonly subject: string; readonly message: string }> = []
  /** Aborted at the first violation, and by Ctrl-C. */
  readonly signal: AbortSignal
  /** The faults that are in force. */
  busy = 0
  readonly #ended = new AbortController()
  readonly #options: StageOptions
  /** Holds the server, the kubeconfig and the process. */
  readonly #scope: Scope.Closeable
  readonly #epoch_ms: number
  readonly #checked: ReadonlySet<string>
  #steps = { allowed: 0, returned: 0 }
  #failure: unknown

  static open(options: StageOptions): Promise<Stage> {
    const scope = Scope.makeUnsafe()
    return privateServer({ rbac: false }).pipe(
      Effect.map((server) => new Stage(options, server, scope)),
      Scope.provide(scope),
      Effect.onError(() => Scope.close(scope, Exit.void)),
      Effect.runPromise
    )
  }

  constructor(options: StageOptions, { kubeconfig, server }: PrivateServer, scope: Scope.Closeable) {
    const { onExit, onWrite, seed, signal, workload } = this.#options = options
    const input = inputOf(workload, seed, server.certificate)
    const observer = this.observer = new Observer(input.topology.workers.map(({ name }) => name))
    this.#scope = scope
    this.#epoch_ms = input.topology.epoch_ms ?? epoch_ms
    this.signal = AbortSignal.any([signal, this.#ended.signal])
    const checks = scriptChecks(input.script!, workload.choice)
    this.#checked = new Set(checks.properties.map(({ id }) => id))
    this.cluster = new LiveCluster({ input, checks, files: noFiles, onEvent: (line) => this.#onEvent(line),
      onViolation: () => this.#ended.abort(), onFailure: (error) => this.fail(error) })
    this.interceptor = new Interceptor(this.cluster, { onWrite, onTraffic: observer.onTraffic.bind(observer),
      onSent: () => workload.skipsTime && void this.cluster.advance(latency_ms) })
    server.serve(this.interceptor)
    const { command } = workload
    this.controller = new OwnedController({ scope, cluster: this.cluster, command, kubeconfig, onExit })
    this.log = this.controller.lastLines
  }

  /** False while the process starts, or waits for its Lease. */
  get isWorking(): boolean {
    return this.observer.isReading && !this.controller.isStandby
  }

  /** Ends the trial, unless --only or --skip leaves the property out. */
  violated(violation: Violation | undefined): void {
    if (violation === undefined || this.signal.aborted || !this.#checked.has(violation.id)) return
    this.cluster.note({ type: "operator.violated", ...violation })
    this.#ended.abort()
  }

  /** Ends the trial, so that `close` throws this error. */
  fail(error: unknown): void {
    this.#failure ??= error
    this.#ended.abort()
  }

  async start(): Promise<void> {
    this.observer.processStarts()
    await this.controller.start()
  }

  /** Lets the next step of the script begin, and waits until it has returned or goes on in the background. */
  async step(): Promise<void> {
    this.cluster.allowStep(this.#steps.allowed++)
    await this.until(() => this.#steps.returned >= this.#steps.allowed)
  }

  /** Resolves to false if the time is up first, or the trial ends. Simulated time passes meanwhile. */
  async until(condition: () => boolean, limit_ms = Infinity, horizon_ms = (): number => Infinity): Promise<boolean> {
    const { observer, cluster } = this
    for (const end_ms = performance.now() + limit_ms; !this.signal.aborted; await sleep(poll_ms)) {
      if (condition()) return true
      if (performance.now() > end_ms) break
      for (const { commits } = observer; this.#options.workload.skipsTime && observer.commits === commits
        && performance.now() - observer.lastTraffic_ms >= reaction_ms && this.#unchanged_ms < horizon_ms()
        && !this.signal.aborted && performance.now() < end_ms && !condition();) await cluster.advance(500)
    }
    return false
  }

  /** Waits in real time, in which the cluster does no more than it has to. */
  async wait(duration_ms: number, condition = (): boolean => false): Promise<void> {
    await this.until(condition, duration_ms, () => horizons_ms.expected)
  }

  /**
   * Waits for quiescence. `judge` says what is wrong with a state. With `isKnown`, a state that it accepts is the final
   * one, and must last only for `stay_ms`.
   */
  async settle(judge: (state: State) => Violation | undefined, isKnown: boolean, stay_ms: number): Promise<void> {
    const [{ observer }, { quiet_ms, skipsTime }] = [this, this.#options.workload]
    let [version, wrong, since_ms] = [-1, undefined as Violation | undefined, performance.now()]
    const horizon_ms = (): number => !skipsTime ? (isKnown && !wrong ? 0 : horizons_ms.realTime)
      : wrong ? horizons_ms.wrong : isKnown ? horizons_ms.expected : horizons_ms.unknown
    const end_ms = since_ms + limit * quiet_ms * (skipsTime ? 1 : 10)
    const isOverdue = (): boolean =>
      (this.isWorking ? Math.max(observer.lastProgress_ms, observer.lastWrite_ms) : performance.now()) > end_ms
    await this.until(() => {
      const [now_ms, { tracker }] = [performance.now(), observer]
      if (version !== tracker.version) [version, wrong] = [tracker.version, judge(tracker.state)]
      if (this.busy > 0 || !this.isWorking) since_ms = now_ms
      return isOverdue()
        || (now_ms - Math.max(since_ms, observer.lastProgress_ms) >= (wrong ? patience * quiet_ms : stay_ms)
          && now_ms - observer.lastWrite_ms >= Math.min(periodic_ms, stay_ms) && this.#unchanged_ms >= horizon_ms())
    }, Infinity, () => this.busy > 0 ? horizons_ms.expected : horizon_ms())
    observer.settled()
    const late = `${limit * quiet_ms * (skipsTime ? 1 : 10) / 1_000} s after`
    this.violated(!isOverdue() ? wrong : { id: "operator.converges", message: this.isWorking
      ? `objects were still written ${late} the step${wrong ? `; ${wrong.message}` : ""}`
      : `the controller had not begun to work ${late} its start` })
  }

  /** Ends the process and the session. */
  async close(): ReturnType<LiveCluster["finish"]> {
    this.#ended.abort()
    await Effect.runPromise(Scope.close(this.#scope, Exit.void))
    if (this.#failure === undefined) return this.cluster.finish(this.#options.signal)
    this.cluster.close()
    throw this.#failure
  }

  get #unchanged_ms(): number {
    return this.cluster.now_ms() - this.#epoch_ms - this.observer.lastChange_ms
  }

  #onEvent(line: Line): void {
    const { entity, event } = line
    this.observer.onEvent(line)
    if (event.type === "step.rejected" && entity === "0") this.rejections.push(event)
    if (event.type === "step.ended") this.warnings.push(...event.warnings ?? [])
    if (event.type === "step.ended") this.#steps.returned = Math.max(this.#steps.returned, Number(entity) + 1)
  }
}
