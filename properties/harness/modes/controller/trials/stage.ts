/** The cluster, the server and the process of one trial, and the waiting for them. */
import { createHash, type Hash } from "node:crypto"
import { dirname } from "node:path"
import { Effect, Exit, Scope } from "effect"
import type { Line } from "#model/events.ts"
import { TrialCluster } from "#harness/external/on-kubernetes/trial-cluster.ts"
import { causeOf } from "#harness/modes/controller/trials/causes.ts"
import { Requests } from "#harness/modes/controller/trials/checks/requests.ts"
import { Scaling } from "#harness/modes/controller/trials/checks/scaling.ts"
import { ControllerLog } from "#harness/modes/controller/trials/log.ts"
import { Installation } from "#harness/modes/controller/trials/shipped/installation.ts"
import { hasRbac, trialChecks, trialInput } from "#harness/modes/controller/trials/trial-input.ts"
import type { Invocation } from "#harness/external/server/supervisor.ts"
import { isAdvisory } from "#properties/operator.ts"
import { Observer } from "#harness/modes/controller/trials/observer.ts"
import type { Violation } from "#harness/modes/controller/trials/reference.ts"
import { homeOf, type Workload } from "#harness/modes/controller/trials/workload.ts"
import { isOfCluster } from "#harness/checks/blame.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { type Clock, poll_ms, realClock } from "#harness/external/server/clock.ts"
import { type Interception, Interceptor } from "#harness/external/server/interceptor.ts"
import { LiveCluster } from "#harness/external/server/live-cluster.ts"
import { OwnedController } from "#harness/external/server/owned-controller.ts"
import { type Endpoint, realTimeEndpoint, virtualEndpoint } from "#harness/external/server/private-server.ts"
import type { Step, Warning } from "#model/events/steps.ts"
import { ApplicationState } from "#properties/application/state.ts"
import { Coverage } from "#harness/external/go/coverage.ts"
import { missesOtherObject, namesAbsentSecret, removeFinalizers } from "#harness/modes/controller/trials/finalizers.ts"
import { World, type WorldOptions } from "#harness/modes/controller/trials/world.ts"
import { hasContact } from "#harness/modes/controller/trials/world/calls.ts"
import { Contacts } from "#harness/modes/controller/trials/world/contacts.ts"
import { defaultWorld, givenLog } from "#harness/manifests/world-settings.ts"
import type { Entry, State } from "#harness/modes/controller/trials/state.ts"

export interface StageOptions {
  /** With the steps of the script. */
  readonly workload: Workload
  readonly seed: number
  readonly signal: AbortSignal
  readonly onWrite: Interception["onWrite"]
  readonly onRead: NonNullable<Interception["onRead"]>
  readonly onCall: WorldOptions["onCall"]
  readonly onExit: (how: string, replica: number) => void
  readonly hasDigest: boolean
  /** The causes of the violations after which the trial goes on. */
  readonly tolerated: ReadonlySet<string>
  readonly onPanic: () => void
}

export interface Rejection {
  readonly subject: string
  readonly message: string
}

/** ASSUMED: by then a controller has reacted to an event. If it has not, simulated time merely passes sooner. */
const reaction_ms = 40
/** The simulated time for which a state must not have changed: when it is as expected, unknown, and wrong. */
export const unchanged_min_ms = { expected: 5_000, unknown: 90_000, wrong: 600_000 }
/** In units of the workload's `quiet_ms`: the wait for a wrong state to change, and for a changing one to stop. */
export const quietPeriods = { patience: 5, limit: 30 }
/** ASSUMED: the simulated time in which most requests are answered. It passes at once, which saves many timers. */
const latency_ms = 20
/** ASSUMED: far longer than a kubelet waits between two attempts to mount a volume. */
const podStart_ms = 180_000
const noFiles = { addEvent: () => {}, addInput: () => {}, flush: () => {} }

const hasTimeLimit = (step: Step | undefined): boolean =>
  ["advance", "wait", "drain", "upgrade"].some((type) => type === step?.type)

export class Stage {
  readonly workload: Workload
  readonly clock: Clock
  readonly cluster: LiveCluster
  readonly observer: Observer
  readonly interceptor: Interceptor
  readonly controller: OwnedController
  /** Of all events. */
  readonly digest: Hash | undefined
  readonly log: ControllerLog
  readonly requests: Requests
  readonly scaling = new Scaling()
  readonly application = new ApplicationState()
  /** Present on virtual time. */
  readonly world: World | undefined
  readonly contacts: Contacts
  readonly coverage = new Coverage()
  /** Why the current step has failed, if it has. */
  stepFailure: { readonly message?: string; readonly subject?: string } | undefined
  /** The number of steps in which Plimsoll removed finalizers. */
  releases = 0
  readonly warnings: Array<Warning> = []
  /** The API server's refusals of the manifests, and those of the current step. */
  readonly rejections: Array<Rejection> = []
  refusals: Array<Rejection> = []
  /** The violations that did not end the trial, one for each step and cause: advisory and tolerated ones. */
  readonly noted = new Map<string, { readonly violation: Violation; readonly step: number }>()
  /** Why the controller could not start. */
  startFailure: string | undefined
  /** True while the version before an upgrade runs. Its violations do not count. */
  isOlder = false
  /** Aborted at the first violation, and by Ctrl-C. */
  readonly signal: AbortSignal
  /** The faults that are in force. */
  busy = 0
  readonly #ended = new AbortController()
  readonly #options: StageOptions
  /** Holds the server, the kubeconfig and the process. */
  readonly #scope: Scope.Closeable
  readonly #installation: Installation | undefined
  readonly #kubernetes: TrialCluster | undefined
  readonly #checked: ReadonlySet<string>
  readonly #applicationEvents: ReadonlySet<string> = new Set(this.application.hears)
  #steps = { allowed: 0, returned: 0 }
  #openStep: Step | undefined
  /** The error of the last call of a webhook in this step, if that failed. */
  #webhookError: string | undefined
  #stepBegan_ms = 0
  #failure: unknown

  static open(options: StageOptions): Promise<Stage> {
    const scope = Scope.makeUnsafe()
    const {
      seed,
      signal,
      workload,
      workload: { virtual }
    } = options
    let stage: Stage
    const rbac = hasRbac(workload)
    const endpoint =
      virtual === undefined
        ? realTimeEndpoint(rbac, workload.isConfined === true)
        : virtualEndpoint({ ...virtual, rbac, seed, signal, onFailure: (error) => stage.fail(error) })
    return endpoint.pipe(
      Effect.map((opened) => (stage = new Stage(options, opened, scope))),
      Effect.tap(() => stage.#kubernetes?.start(stage.cluster, stage.signal) ?? Effect.void),
      Scope.provide(scope),
      Effect.onError(() => Scope.close(scope, Exit.void)),
      Effect.runPromise
    )
  }

  constructor(options: StageOptions, opened: Endpoint, scope: Scope.Closeable) {
    const { api, certificate, kubeconfig, network, server, simulation } = opened
    const { onExit, seed, signal, workload } = (this.#options = options)
    this.workload = workload
    this.clock = simulation?.clock ?? realClock
    this.digest = options.hasDigest ? createHash("sha256") : undefined
    const input = trialInput(workload, seed, certificate, this.clock)
    const observer = (this.observer = new Observer(
      input.topology.workers.map(({ name }) => name),
      this.clock
    ))
    this.#scope = scope
    this.signal = AbortSignal.any([signal, this.#ended.signal])
    const checks = trialChecks(workload, input.script!)
    const {
      executable: { command },
      shipped
    } = workload
    const onFailure = (error: unknown): void => this.fail(error)
    this.#checked = new Set(checks.properties.map(({ id }) => id))
    this.#kubernetes = workload.kubernetes && new TrialCluster(workload.kubernetes, input.topology, opened, onFailure)
    this.cluster = new LiveCluster({
      input,
      checks,
      simulation,
      files: noFiles,
      onEvent: (line) => this.#onEvent(line),
      // A violation of Kubernetes' own properties may be Plimsoll's, which is decided after the trial.
      onViolation: (broken) => {
        if (!isOfCluster(broken)) this.#ended.abort()
      },
      onFailure,
      webhookAgent: network?.webhookAgent,
      webhookPorts: shipped?.webhookPorts
    })
    const { cluster } = this
    this.#installation =
      shipped && new Installation({ shipped, cluster, api, directory: dirname(kubeconfig), onFailure })
    this.log = new ControllerLog(this.clock)
    this.requests = new Requests(cluster, observer.tracker, (text) => this.world?.hasMadeUpIdIn(text) === true)
    this.world = this.#openWorld(kubeconfig)
    this.contacts = this.world?.contacts ?? new Contacts(this.clock)
    this.interceptor = new Interceptor(this.cluster, this.#interception)
    server?.serve(this.interceptor)
    this.controller = new OwnedController({
      scope,
      cluster: this.cluster,
      command,
      kubeconfig,
      network,
      onExit,
      onLine: (text) => this.log.add(text, this.contacts.hasJustGuessed) && options.onPanic(),
      invocationFor: (replica) => this.#invocation(kubeconfig, replica),
      backendFor: (replica) => this.interceptor.forReplica(replica)
    })
  }

  get #interception(): Interception {
    const { onRead, onWrite, workload } = this.#options
    const { podExecs, podLogs } = workload.world ?? defaultWorld
    return {
      onRead,
      onWrite,
      givenLog: (pod, container) => givenLog(podLogs, pod, container),
      onExec: (exec) => this.contacts.onExec(exec, podExecs, (text) => this.observer.tracker.plain(text)),
      onTraffic: this.observer.onTraffic.bind(this.observer),
      onResult: (request, result) => this.requests.onResult(request, result, this.#isBeforeWork),
      keepsWatches: workload.skipsTime,
      onSent: () => workload.skipsTime && void this.cluster.advance(latency_ms)
    }
  }

  /** True while the process cannot have seen an object of the user. */
  get #isBeforeWork(): boolean {
    const { isReading, revisions } = this.observer
    return !isReading || (revisions.length <= 1 && this.workload.initial.length === 0)
  }

  #openWorld(kubeconfig: string): World | undefined {
    const { application, cluster, observer, workload } = this
    if (cluster.host === undefined) return undefined
    const surroundings = { application, cluster, observer, kubeconfig, scope: this.#scope, namespace: homeOf(workload) }
    const onFailure = (error: unknown): void => this.fail(error)
    const world = new World({
      ...surroundings,
      plan: workload.world ?? defaultWorld,
      onCall: this.#options.onCall,
      onFailure
    })
    cluster.host.outside = world
    return world
  }

  /**
   * True if the controller has called a server in this step, and the world does not satisfy it for the samples either.
   */
  get isCutOff(): boolean {
    if (!hasContact(this.contacts.calls)) return false
    return this.workload.world?.hinders ?? this.lacksServer
  }

  /** True if the controller's last attempt in this step to reach some server has failed. */
  get lacksServer(): boolean {
    return this.contacts.calls.failures.size > 0
  }

  /** True if the controller's last error followed a default answer at once, so that it probably cannot read that. */
  get #rejectsGuess(): boolean {
    const at_ms = this.contacts.lastGuess_ms
    return at_ms !== undefined && this.log.hasErrorSince(at_ms) && !this.log.hasErrorSince(at_ms + reaction_ms)
  }

  /** The terminating objects whose finalizers may wait for a server, or for an object that says how to reach one. */
  get waitingForServer(): State {
    const hasNoAnswer = this.isCutOff || this.lacksServer || this.#rejectsGuess
    const usesServer = this.workload.world?.isCalled === true || this.world?.hasAnswered === true
    if (!hasNoAnswer && !usesServer) return []
    const blocked = this.observer.tracker.state.filter(({ blockedBy }) => blockedBy.length > 0)
    const lacksConnection = (entry: Entry): boolean =>
      namesAbsentSecret(this.cluster, entry, homeOf(this.workload)) || missesOtherObject(this.log.errors, entry.ref)
    return blocked.filter((entry) => hasNoAnswer || lacksConnection(entry))
  }

  /** Returns true if there were such objects. */
  async releaseFinalizers(): Promise<boolean> {
    const waiting = this.waitingForServer
    if (waiting.length === 0 || this.signal.aborted) return false
    this.releases++
    await removeFinalizers(this.cluster, waiting)
    return true
  }

  /** The older version has other blocks. */
  async readCoverage(): Promise<void> {
    if (this.isOlder) return
    for (const covered of (await this.cluster.host?.coverage()) ?? []) this.coverage.add(covered)
  }

  /** False while the process starts, or waits for its Lease. */
  get isWorking(): boolean {
    return this.observer.isReading && !this.controller.isStandby
  }

  /** True while a pod is starting, or an object is being deleted. */
  get isClusterBusy(): boolean {
    return this.observer.tracker.state.some(
      ({ fields, ref }) =>
        fields.has("metadata.terminating") || (ref.kind === "Pod" && fields.get("status.conditions.Ready") !== "True")
    )
  }

  /** False if --only or --skip leaves the property out. */
  checks(id: Violation["id"]): boolean {
    return this.#checked.has(id) && !this.isOlder
  }

  /** True if the violation would end the trial. */
  counts(violation: Violation): boolean {
    const { id } = violation
    if ((isAdvisory(id) || violation.isAdvice === true) && !this.workload.enforced.includes(id)) return false
    return this.checks(id) && !this.#options.tolerated.has(causeOf(violation))
  }

  /** Ends the trial without a violation. */
  end(): void {
    this.#ended.abort()
  }

  cannotStart(cause: string): void {
    if (!this.signal.aborted) this.startFailure = cause
    this.#ended.abort()
  }

  /** Ends the trial if the violation counts. */
  violated(violation: Violation | undefined): void {
    if (violation === undefined || this.signal.aborted || !this.checks(violation.id)) return
    const step = this.observer.revisions.length
    const key = `${step} ${causeOf(violation)}`
    if (!this.counts(violation)) return void this.noted.set(key, this.noted.get(key) ?? { violation, step })
    const { isAdvice: _isAdvice, ...event } = violation
    this.cluster.note({ type: "operator.violated", ...event })
    this.#ended.abort()
  }

  /** Ends the trial, so that `close` throws this error. */
  fail(error: unknown): void {
    this.#failure ??= error
    this.#ended.abort()
  }

  async start(): Promise<void> {
    await this.#awaitPod()
    if (this.signal.aborted) return
    this.observer.processStarts()
    this.requests.processStarts()
    await this.controller.start()
  }

  async #awaitPod(): Promise<void> {
    const installation = this.#installation
    if (installation === undefined || this.signal.aborted || installation.hasPod()) return
    await installation.issueCertificates()
    const end_ms = this.cluster.elapsed_ms + podStart_ms
    await this.until(() => installation.hasPod() || this.cluster.elapsed_ms > end_ms)
    if (!installation.hasPod()) this.cannotStart(installation.whyNoPod)
  }

  /** The older version may need permissions that the manifests no longer give. */
  #invocation(kubeconfig: string, replica: number): Invocation {
    const { executable, older } = this.workload
    const chosen = this.isOlder ? older! : executable
    return this.#installation?.invocation(chosen, replica, this.isOlder) ?? { command: chosen.command, kubeconfig }
  }

  /** The simulated time since the state last changed. It is negative while a fault of the cluster lasts. */
  get unchanged_ms(): number {
    return this.cluster.elapsed_ms - this.observer.lastChange_ms
  }

  /**
   * Lets the next step of the script begin, and waits until it has returned or goes on in the background. `release` is
   * called then, or as soon as a webhook fails, because the step may need the controller for that.
   */
  async step(release = async (): Promise<void> => {}): Promise<void> {
    const hasReturned = (): boolean => this.#steps.returned >= this.#steps.allowed
    const { quiet_ms } = this.workload
    this.#webhookError = this.#openStep = this.stepFailure = undefined
    this.refusals = []
    this.cluster.allowStep(this.#steps.allowed++)
    // Skipped time would use up the timeout of a `wait` before the controller has had its time.
    const patient_ms = this.clock.now_ms() + quietPeriods.patience * quiet_ms
    const isAwaited = (): boolean => this.#openStep?.type === "wait" && this.clock.now_ms() < patient_ms
    await this.until(
      () => hasReturned() || this.#webhookError !== undefined,
      Infinity,
      () => (isAwaited() ? unchanged_min_ms.expected : Infinity)
    )
    await release()
    await this.#awaitAdmission(hasReturned)
  }

  /** A step retries a failed write without limit, so a webhook that keeps failing ends the trial. */
  async #awaitAdmission(hasReturned: () => boolean): Promise<void> {
    const limit_ms = quietPeriods.limit * this.workload.quiet_ms + this.controller.leaseDuration_ms
    if (await this.until(hasReturned, limit_ms, () => unchanged_min_ms.expected)) return
    this.#webhookError = undefined
    await this.until(() => hasReturned() || (this.#webhookError !== undefined && !hasTimeLimit(this.#openStep)))
    if (hasReturned()) return
    const message = `a webhook kept the step from finishing for ${limit_ms / 1_000} s: ${this.#webhookError}`
    this.violated({ id: "operator.converges", message })
    if (!this.signal.aborted) this.fail(new BadInput({ message }))
  }

  /**
   * Resolves to false if the time is up first, or the trial ends. In real time, the cluster skips ahead while the
   * controller is silent, until the state has not changed for `skip_ms`.
   */
  async until(condition: () => boolean, limit_ms = Infinity, skip_ms = (): number => Infinity): Promise<boolean> {
    const { clock, cluster, observer, signal } = this
    const isOver = (): boolean => signal.aborted || condition()
    if (!this.workload.skipsTime) return (await clock.until(isOver, limit_ms)) && !signal.aborted
    const end_ms = clock.now_ms() + limit_ms
    while (!isOver()) {
      if (clock.now_ms() > end_ms) return false
      const { commits } = observer
      const maySkip = (): boolean =>
        observer.commits === commits &&
        this.unchanged_ms < skip_ms() &&
        clock.now_ms() - observer.lastTraffic_ms >= reaction_ms &&
        clock.now_ms() < end_ms
      while (maySkip() && !this.#isStarting && !isOver()) await cluster.advance(500)
      await clock.until(() => false, poll_ms / 2)
    }
    return !signal.aborted
  }

  /** Waits on the controller's clock. */
  async wait(duration_ms: number, condition = (): boolean => false): Promise<void> {
    await this.until(condition, duration_ms, () => unchanged_min_ms.expected)
  }

  /** Gives the cluster `cluster_ms` to follow the controller's actions. In real time, that lasts `real_ms`. */
  async allow(cluster_ms: number, real_ms: number): Promise<void> {
    await this.until(
      () => false,
      this.clock.isVirtual ? cluster_ms : real_ms,
      () => cluster_ms
    )
  }

  /** Time that is skipped now would count as downtime of the controller. */
  get #isStarting(): boolean {
    return this.controller.isRunning ? !this.isWorking : this.busy > 0
  }

  /** Ends the process and the session. */
  async close(): ReturnType<LiveCluster["finish"]> {
    this.#ended.abort()
    await this.cluster.host?.clock.stop()
    // The end of the process takes real time, which must not decide what the trace has.
    if (this.clock.isVirtual) this.cluster.close()
    await Effect.runPromise(Scope.close(this.#scope, Exit.void))
    if (this.#failure === undefined) return this.cluster.finish(this.#options.signal)
    this.cluster.close()
    throw this.#failure
  }

  /** A webhook that answers with an internal error makes a step repeat its write too. */
  #repeatedCall(): string | undefined {
    const isLate = this.cluster.elapsed_ms - this.#stepBegan_ms > 60_000 && !hasTimeLimit(this.#openStep)
    return isLate ? "it answers with an internal error" : undefined
  }

  #onEvent(line: Line): void {
    const { entity, event } = line
    this.#kubernetes?.onEvent(line)
    this.observer.onEvent(line)
    if (this.#applicationEvents.has(event.type)) this.application.onEvent(line)
    if (event.type === "step.ended" && event.outcome === "failed") this.stepFailure = event
    this.digest?.update(JSON.stringify(line))
    if (event.type === "step.began") this.#openStep = event.step
    this.#installation?.onEvent(line)
    if (event.type === "webhook.returned") this.#webhookError = event.error ?? this.#repeatedCall()
    if (event.type === "step.rejected" && entity === "0") this.rejections.push(event)
    if (event.type === "step.rejected" && entity !== "0") this.refusals.push(event)
    if (event.type === "step.began") this.#stepBegan_ms = line.at_ms
    if (event.type === "step.ended") this.warnings.push(...(event.warnings ?? []))
    if (event.type === "step.ended") this.#steps.returned = Math.max(this.#steps.returned, Number(entity) + 1)
  }
}
