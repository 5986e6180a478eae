/** Plays the script of an input: deploys its objects, performs its steps in order, and ends the safety phase. */
import { Effect, Struct } from "effect"
import { type Client, layer } from "#impl/client.ts"
import { start_max_ms } from "#impl/cluster/snapshot/evidence.ts"
import * as kubeProxy from "#impl/kube-proxy.ts"
import type { Journal } from "#impl/journal.ts"
import { type Network, Process } from "#impl/ports.ts"
import type { Cluster } from "#impl/cluster.ts"
import type { EventOf, Line } from "#model/events.ts"
import type { Script, Step, StepOf, Warning } from "#model/events/steps.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import { acceptedNow, problemsOf } from "#properties/application.ts"
import type { PropertyProblem } from "#properties/application/accepted.ts"
import { unfinishedDrains } from "#properties/application/problems.ts"
import { ApplicationState } from "#properties/application/state.ts"
import { hasOtherWriters } from "#harness/checks/users/unwritten.ts"
import type { Topology } from "#harness/generate/run-input.ts"
import { Driver, send } from "#harness/run/script/driver.ts"
import { ArmedFaults, isArmed } from "#harness/run/script/armed-faults.ts"
import { Applier, subjectOf } from "#harness/run/script/apply.ts"
import {
  Changes, deletePod, patchWithWarnings, remove, restart, trigger, withResolvedName
} from "#harness/run/script/changes.ts"
import { Clients } from "#harness/run/script/clients.ts"
import { Conditions } from "#harness/run/script/conditions.ts"
import { durationOf, type FaultBody, faultsOf, type FaultStep } from "#harness/run/script/faults.ts"
import { KubectlPlayer } from "#harness/run/script/kubectl.ts"
import { LostZones } from "#harness/run/script/lost-zones.ts"
import { avoid, cordon, drain, upgrade } from "#harness/run/script/maintenance.ts"
import { awaitJobs, Places } from "#harness/run/script/places.ts"
import { setReadinessGates } from "#harness/run/script/readiness-gates.ts"
import { rejectionOf } from "#harness/run/script/rejection.ts"
import { restartAll } from "#harness/run/script/restart-all.ts"
import { type Action, type Applied, type Ending, type Stage, until } from "#harness/run/script/stage.ts"
import type { Steering } from "#harness/run/script/steering.ts"
import { applyWithHelm } from "#harness/run/script/helm.ts"
import type { HelmCommand } from "#model/events/helm.ts"
import { machineOfNode } from "#model/events/snapshot.ts"
import { leaveAlone } from "#harness/run/script/left-alone.ts"
import { PodChanges } from "#harness/run/script/pod-changes.ts"
import { untilQuiet } from "#harness/run/script/quiet.ts"
import { replaceNodes } from "#harness/run/script/replace-nodes.ts"
import { EndlessReplacement } from "#harness/run/script/endless-replacement.ts"
import { omittedObjectIn } from "#harness/run/script/omitted-objects.ts"

/** What a step returns: how it ended, or the rest of its work, which goes on beside the next steps. */
type Result = Ending | { readonly rest: Action } | void

const failed = (message: string): Ending => ({ outcome: "failed", message })
const warned = (warnings: ReadonlyArray<Warning>): Result =>
  warnings.length === 0 ? undefined : { outcome: "ok", warnings }
/**
 * The control plane needs this long to notice a lost node or a new load, so the application cannot have settled before.
 */
const notice_ms = 60_000
const settlePoll_ms = 5_000
const startup_ms = 120_000 // ASSUMED: a bound on the time until the nodes of a new cluster are ready.

const onlyWaits = ({ type }: Step): boolean => ["advance", "expect", "settle", "wait"].includes(type)

const withoutRecording = (step: Step): Step => step.type === "kubectl" ? Struct.omit(step, ["recording"]) : step

export class ScriptPlayer {
  /** True once the last step has returned, and every change that a step rolls back has been rolled back. */
  isOver = false
  /** True if the API server refused one of the script's objects, so that the run has no meaning. */
  isRejected = false
  /** Why the steps have ended early: one of them needs what is not simulated. */
  undecided: string | undefined
  /** How long the last step waited in vain without a fault in force. The healed phase need not wait that long again. */
  waited_ms = 0
  /** Present if a program chooses each step during the run. */
  readonly driver: Driver | undefined
  /** Present if the script has `kubectl` steps. */
  readonly kubectl: KubectlPlayer | undefined
  #stage: Omit<Stage, "wrote">
  readonly #clients: Clients
  readonly #applier = new Applier()
  readonly #changes = new Changes()
  readonly #places = new Places()
  readonly #lostZones = new LostZones()
  readonly #conditions: Conditions
  readonly #replacement: EndlessReplacement
  readonly #armed: ArmedFaults
  readonly #steering: Steering | undefined
  /** How a first step that steers the deployment has ended. */
  #steeredDeployment: Ending | undefined
  /** The index of the next `steer` or `settle` step. */
  #nextTurning = 0
  /** In a live script, each step takes one. */
  #permits: { readonly send: () => void; readonly take: Effect.Effect<void> } | undefined
  /** The number of the step that has begun last. */
  #current = 0
  #faults = 0
  /** When the last fault or change with a duration ends. */
  #busyUntil_ms = 0
  /** Drains and upgrades take turns. */
  #maintenances = { begun: 0, ended: 0 }

  /** `machine` is the users' machine. */
  constructor(cluster: Cluster, topology: Topology, script: Script, machine: string, steering?: Steering) {
    const { world } = cluster
    this.#steering = steering
    this.#armed = new ArmedFaults(script.steps)
    steering?.attachTo(world, (process, restart_ms) => this.#inject({ type: "process.crash", process, restart_ms }))
    this.driver = script.deadlines_ms && new Driver(world, script)
    const hasKubectl = script.steps.some(({ type }) => type === "kubectl")
    this.kubectl = hasKubectl ? new KubectlPlayer(topology.replaced !== undefined) : undefined
    this.#stage = { ...cluster, topology, script: this.driver?.scriptAt(0) ?? script, state: new ApplicationState(),
      podChanges: new PodChanges(cluster.restored?.evidence) }
    this.#replacement = new EndlessReplacement(this.#stage.state)
    this.#clients = new Clients(this.#stage, machine)
    const writesOwnEvents = script.isLive !== true && !hasOtherWriters(topology)
    this.#conditions = new Conditions(this.driver === undefined ? script.steps : undefined, writesOwnEvents)
    world.addProcess({ name: `kube-proxy/${machine}`, machine, program: kubeProxy.program() })
    world.addProcess({ name: "user/script", machine, program: Effect.provide(this.#play(), layer("kubectl")) })
    if (cluster.restored !== undefined) return
    const written = { ...script, steps: script.steps.map(withoutRecording) }
    if (this.driver === undefined && !JSON.stringify(written).includes("readinessGates")) return
    world.addProcess({ name: "user/readiness-gates", machine,
      program: Effect.provide(setReadinessGates(this.#stage.state), layer("kubectl")) })
  }

  /** Receives each event as it is written. */
  onEvent(line: Line): void {
    this.#stage.state.onEvent(line)
    this.#stage.podChanges.onEvent(line)
    this.#replacement.onEvent(line)
    this.#clients.onEvent(line)
    this.#conditions.onEvent(line)
    this.#steering?.onEvent(line)
    const fault = this.#lostZones.onEvent(line, this.#stage.state)
    if (fault !== undefined) this.#inject(fault)
    const { world } = this.#stage
    for (const { number, step } of this.#armed.onEvent(line)) world.at(world.now_ms, () => this.#begin(step, number))
  }

  /** The problems of the workloads whose rejected pods are replaced, if nothing is left that could stop that. */
  get endless(): ReadonlyArray<PropertyProblem> {
    const { script, state, world } = this.#stage
    if (script.isLive === true || this.driver !== undefined) return []
    const problems = this.#replacement.problemsAt(world.now_ms, script)
    if (problems.length === 0 || world.faultsInForce.length > 0 || world.now_ms < this.#busyUntil_ms) return []
    const open = [...state.steps.keys()].map((number) => script.steps[Number(number) - 1])
    const unfinished = [...open, ...script.steps.slice(this.#current)]
    return unfinished.every((step) => step === undefined || onlyWaits(step)) ? problems : []
  }

  /** Why the run must end without a verdict, if it must. */
  get cut(): string | undefined {
    return this.#stage.script.isLive === true || this.driver !== undefined ? undefined : this.#replacement.cut
  }

  #begin(given: FaultStep, number: number): void {
    const { state, topology, world } = this.#stage
    const step = this.#places.resolved(given, state, topology.workers) as FaultStep
    this.#wrote(number, { type: "step.began", step })
    for (const fault of faultsOf(step, this.#stage)) this.#inject(fault)
    this.#busyUntil_ms = Math.max(this.#busyUntil_ms, world.now_ms + (durationOf(step) ?? 0))
    this.#wrote(number, { type: "step.ended", outcome: "ok" })
  }

  #wrote(number: number, event: EventOf<"step">): void {
    this.#stage.world.wrote("run.step", String(number), event, event.type === "step.ended" ? "ended" : "running")
  }

  /** Lets the next step of a live script begin. The cluster must have booted. */
  allowStep(): void {
    this.#permits?.send()
  }

  #play(): Effect.Effect<never, never, Client | Journal | Network | Process> {
    const { script, state, topology, world } = this.#stage
    return Effect.gen({ self: this }, function*() {
      if (script.isLive === true) {
        const process = yield* Process
        const mailbox = process.mailbox<void>()
        this.#permits = { send: () => void process.after(0, () => mailbox.send()), take: mailbox.take }
      }
      if (this.kubectl !== undefined) yield* this.kubectl.connect()
      const isRestored = topology.snapshot !== undefined
      yield* until(() => isRestored || topology.workers.every(({ name, taints = [] }) => {
        const node = state.get("nodes", "", name)
        return node !== undefined && hasCondition(node.status, "Ready")
          && (node.spec.taints ?? []).length <= taints.length
      }), startup_ms)
      if (script.isLive !== true && !isRestored) this.#clients.start(yield* Process)
      const [first] = script.steps
      if (first?.type === "steer") {
        const process = yield* Process
        process.fork(Effect.map(this.#steering!.follow(first, script.deadline_ms), (ending) => {
          this.#steering!.release()
          this.#steeredDeployment = ending
        }))
      }
      yield* this.#step({ type: "apply" }, 0)
      for (let number = 1; !this.isRejected && this.undecided === undefined; number++) {
        if (this.driver !== undefined) yield* this.#awaitStep(this.driver, number)
        const step = this.#stage.script.steps[number - 1]
        if (step === undefined) break
        if (isArmed(step) && this.driver === undefined) continue
        yield* awaitJobs(step, state)
        yield* this.#step(this.#places.resolved(step, state, topology.workers), number)
      }
      yield* until(() => world.now_ms >= this.#busyUntil_ms)
      // The session of a live script ends it.
      if (this.#permits !== undefined) yield* this.#permits.take
      if (script.isLive === true) this.#clients.stop()
      this.isOver = true
      return yield* Effect.never
    })
  }

  #awaitStep(driver: Driver, number: number): Effect.Effect<void, never, Process> {
    return Effect.map(driver.pause(), () => {
      this.#stage = { ...this.#stage, script: driver.scriptAt(number) }
      const step = this.#stage.script.steps[number - 1]
      if (step !== undefined) this.#conditions.add(step)
    })
  }

  #step(step: Step, number: number): Effect.Effect<void, never, Client | Process> {
    const wrote = (event: EventOf<"step">): void => this.#wrote(number, event)
    const stage = { ...this.#stage, wrote }
    const ended = (action: Action<Result>): Effect.Effect<Result, never, Client> => Effect.catch(action, (error) => {
      // The refusal of a resource that the run does not serve names no object.
      const named = "target" in step && { details: { kind: step.target.resource, name: step.target.name } }
      const omitted = "status" in error ? omittedObjectIn([error.status, { ...error.status, ...named }]) : undefined
      if (omitted !== undefined) {
        const unexercised = `step ${number + 1} (${step.type}): ${omitted}`
        // A program that drives the run decides itself what follows.
        if (this.driver === undefined && this.#permits === undefined) this.undecided = unexercised
        return Effect.succeed<Result>({ outcome: "ok", unexercised })
      }
      const subject = "target" in step ? subjectOf({ kind: step.target.kind, metadata: step.target })
        : "node" in step ? `Node ${step.node}` : `step ${number}`
      const rejection = rejectionOf(error, "target" in step ? step.target.kind : undefined)
      wrote({ type: "step.rejected", subject, ...rejection })
      return Effect.succeed(failed(rejection.message))
    })
    const end = (result: Result): void =>
      wrote({ type: "step.ended", ...result !== undefined && "outcome" in result ? result : { outcome: "ok" } })
    return Effect.gen({ self: this }, function*() {
      const process = yield* Process
      if (this.#permits !== undefined) yield* this.#permits.take
      this.waited_ms = 0
      this.#current = number
      wrote({ type: "step.began", step: withoutRecording(step) })
      if (number > 0 && step.type !== "steer") this.#holdFor(number)
      const result = yield* ended(number === 0 ? this.#deploy(stage) : this.#perform(step, number, stage))
      const for_ms = durationOf(step)
      if (for_ms !== undefined) this.#busyUntil_ms = Math.max(this.#busyUntil_ms, stage.world.now_ms + for_ms)
      if (result === undefined || "outcome" in result) end(result)
      else process.fork(Effect.provideContext(Effect.map(ended(result.rest), end), yield* Effect.context<Client>()))
      const sendsRequests = stage.script.requires?.includes("no-failed-requests") === true
      if (sendsRequests && stage.restored === undefined) this.#clients.start(process)
    })
  }

  /** The components stay held back from this step on if a `steer` step comes before the next `settle` step. */
  #holdFor(number: number): void {
    if (this.#steering === undefined) return
    const { steps } = this.#stage.script
    // The search goes on where the last one ended, because the steps may be many.
    this.#nextTurning = Math.max(this.#nextTurning, number - 1)
    const isTurning = ({ type }: Step): boolean => type === "steer" || type === "settle"
    while (this.#nextTurning < steps.length && !isTurning(steps[this.#nextTurning]!)) this.#nextTurning++
    if (steps[this.#nextTurning]?.type === "steer") this.#steering.hold()
    else this.#steering.release()
  }

  #steer(step: StepOf<"steer">, number: number): Action<Result> {
    if (number === 1) {
      return Effect.map(until(() => this.#steeredDeployment !== undefined), () => this.#steeredDeployment)
    }
    return Effect.tap(this.#steering!.follow(step, this.#stage.script.deadline_ms),
      () => Effect.sync(() => this.#holdFor(number + 1)))
  }

  #applied(objects: Script["objects"], helm: HelmCommand | undefined, stage: Stage, prunes = false): Action<Applied> {
    if (helm === undefined) return this.#applier.apply(objects, stage, prunes)
    return applyWithHelm(helm, objects, this.#applier, stage)
  }

  #deploy(stage: Stage): Action<Result> {
    if (stage.restored !== undefined) return this.#restore(stage)
    const applied = this.#applied(stage.script.objects, stage.script.helm?.install, stage)
    return Effect.flatMap(applied, ({ isAccepted, stopped, warnings }): Action<Result> => {
      this.isRejected = !isAccepted
      if (!isAccepted) return Effect.succeed(failed("the API server refused an object"))
      if (stopped !== undefined) return Effect.succeed({ ...stopped, warnings })
      if (this.#permits !== undefined) return Effect.succeed(warned(warnings))
      return Effect.map(this.#settle(), (ending) => ({ ...ending, ...warnings.length > 0 && { warnings } }))
    })
  }

  /** The script's objects are applied once the restored cluster has come to rest. */
  #restore(stage: Stage): Action<Result> {
    return Effect.gen({ self: this }, function*() {
      const ending = yield* leaveAlone(stage)
      if (stage.script.objects.length === 0) return ending
      this.isRejected = !(yield* this.#applied(stage.script.objects, undefined, stage)).isAccepted
      if (this.isRejected) return failed("the API server refused an object")
      yield* untilQuiet(stage)
      return ending
    })
  }

  #apply(step: StepOf<"apply">, stage: Stage): Action<Result> {
    const { objects = stage.script.objects, prune = false } = step
    const { install, reapply = install, rollback = reapply } = stage.script.helm ?? {}
    const again = prune ? rollback : reapply
    return Effect.gen({ self: this }, function*() {
      const { isAccepted, stopped, warnings } =
        yield* this.#applied(objects, step.objects ? step.helm : again, stage, prune)
      if (!isAccepted) return failed("the API server refused an object")
      if (prune && stopped === undefined) yield* this.#applier.prune(objects)
      return stopped ?? warned(warnings)
    })
  }

  #perform(step: Step, number: number, stage: Stage): Action<Result> {
    const { world } = stage
    switch (step.type) {
      case "apply": return this.#apply(step, stage)
      case "patch": return Effect.map(Effect.flatMap(withResolvedName(step), patchWithWarnings), warned)
      case "delete": return Effect.flatMap(withResolvedName(step), remove)
      case "deletePod": return Effect.map(deletePod(step, stage), warned)
      case "restart": return restart(step, stage)
      case "restartAll": return restartAll(stage)
      case "trigger": return trigger(step, number)
      case "setImage": return Effect.map(this.#changes.setImage(step, stage), (rest) =>
        rest === undefined ? failed(`unable to find container named "${step.container}"`) : { rest })
      case "scale": return Effect.map(this.#changes.scale(step), (rest) => ({ rest }))
      case "load": {
        const { target: { resource: _resource, ...target }, type: _type, ...load } = step
        return Effect.sync(() => world.metrics?.setLoad({ ...load, ...target }))
      }
      case "drain": return this.#inTurn(step, Effect.andThen(drain(step.node, stage),
        step.keepCordoned === true ? Effect.void : cordon(step.node, false)))
      case "avoid": return avoid(step.node)
      case "uncordon": return cordon(step.node, false)
      case "upgrade": return this.#inTurn(step, Effect.forEach(step.nodes, (node) =>
        upgrade(node, stage, () => this.#reboot(node)), { discard: true }))
      case "replaceNodes": return replaceNodes(step, stage, this.#reboot)
      case "steer": return this.#steer(step, number)
      case "request": return Effect.map(send(step), (response) => this.driver?.onResponse(response))
      case "kubectl": return this.kubectl!.play(step, number)
      case "heal": return Effect.sync(() => world.heal())
      case "advance": return Effect.sleep(step.by_ms)
      case "settle":
        if (step.untilQuiet === true) return untilQuiet(stage)
        return this.#permits === undefined ? this.#settle() : Effect.void
      case "wait": return this.#conditions.wait(step, number)
      case "expect": return Effect.sync(() => this.#conditions.expect(step, number))
      default: return Effect.sync(() => faultsOf(step, stage).forEach((fault) => this.#inject(fault)))
    }
  }

  readonly #reboot = (node: string): void => this.#inject({ type: "machine.reboot", machine: machineOfNode(node) })

  #inject(fault: FaultBody): void {
    const { world } = this.#stage
    const timing = { id: ++this.#faults, at_ms: Math.floor(world.now_ms) }
    // A fault begins in a task of the simulator, not in the middle of the player's process.
    world.at(world.now_ms, () => world.inject({ ...fault, ...timing }))
  }

  #inTurn({ blocks, timeout_ms, type }: StepOf<"drain" | "upgrade">, action: Action): Action<Result> {
    const turns = this.#maintenances
    const turn = turns.begun++
    const rest = Effect.ensuring(Effect.andThen(until(() => turns.ended === turn), action),
      Effect.sync(() => turns.ended++))
    if (blocks !== true) return Effect.succeed({ rest })
    const { script, state, world } = this.#stage
    return Effect.timeoutOrElse(rest, { duration: timeout_ms ?? script.deadline_ms, orElse: () => Effect.sync(() => {
      const problem = unfinishedDrains({ state, at_ms: world.now_ms, uncheckedServices: [] }).find(Boolean)
      if (problem === undefined) return failed(`the ${type} has not finished`)
      const { field, message, subject } = problem
      return { ...failed(`${subject}: ${message}`), ...subject !== "the cluster" && { subject }, ...field && { field } }
    }) })
  }

  #settle(): Action<Ending> {
    const { script: { accepted, deadline_ms, uncheckedServices = [] }, podChanges, state, world } = this.#stage
    const now = () => ({ state, at_ms: world.now_ms, uncheckedServices })
    const problem = () => problemsOf(now(), accepted).next().value
    const hasStoppedChanging = (): boolean => world.now_ms >= podChanges.busyUntil_ms + notice_ms
    return Effect.gen({ self: this }, function*() {
      yield* Effect.sleep(Math.max(settlePoll_ms, this.#busyUntil_ms - world.now_ms))
      const isFaultFree = world.faultsInForce.length === 0
      // The only open step is this one.
      const hasSettled = (): boolean =>
        world.now_ms >= state.disturbed_ms + notice_ms && state.steps.size === 1 && problem() === undefined
      // A later step may stop an endless replacement, and must come before the run is cut.
      const isInVain = (): boolean => this.#replacement.problemsAt(world.now_ms, this.#stage.script).length > 0
        && isFaultFree && state.steps.size === 1
      const hasEnded = yield* until(() => hasSettled() || isInVain(), deadline_ms, settlePoll_ms)
      const isSettled = hasEnded && !isInVain()
      // A workload whose failure is accepted may also just be starting.
      if (isSettled) {
        yield* until(() => acceptedNow(now(), accepted).size === 0 || hasStoppedChanging(), start_max_ms, settlePoll_ms)
      }
      const last = problem()
      if (!hasEnded && isFaultFree) this.waited_ms = deadline_ms - notice_ms
      return isSettled ? { outcome: "ok" } as const
        : { outcome: "unsettled" as const, ...last && { message: `${last.subject}: ${last.message}` } }
    })
  }
}
