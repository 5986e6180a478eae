/** One trial: a new cluster and a new process, the workload's steps, and the given faults. */
import type { Mutation } from "#impl/client/recorder.ts"
import type { CallResult } from "#impl/client/transport.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { RunInput } from "#properties/harness/generators/run-input.ts"
import { isHeartbeatRequest } from "#properties/harness/operator/observer.ts"
import { blockedIn, type Reference, type StepRecord } from "#properties/harness/operator/reference.ts"
import { Stage } from "#properties/harness/operator/stage.ts"
import {
  conditionsIn, recreation, stepsBefore, trialWorkload, type Workload
} from "#properties/harness/operator/workload.ts"
import type { Broken } from "#properties/harness/run.ts"
import { type ControllerFault, faultText, type RequestFault } from "#properties/harness/scenario/controller-faults.ts"
import { type Ending, lostAnswer, refusal, type Selects } from "#properties/harness/serve/interceptor.ts"
import { replaceByNamesake } from "#properties/harness/serve/namesake.ts"
import type { Condition } from "#properties/harness/application/flags.ts"
import type { CaseCounts } from "#properties/harness/check/cases.ts"
import { operatorCases } from "#properties/harness/operator/exercise.ts"
import { notSimulated as notSimulatedIn } from "#model/objects/not-simulated.ts"
import { unlessMalformed } from "#properties/harness/application/objects.ts"

export interface TrialPlan {
  readonly workload: Workload
  readonly seed: number
  readonly faults: ReadonlyArray<ControllerFault>
  /** Absent in a reference trial. */
  readonly reference?: Reference
}

export interface TrialResult {
  readonly plan: TrialPlan
  readonly broken: Broken | undefined
  /** The step in which the trial ended, from 1. */
  readonly step: number
  /** True if Ctrl-C ended it. */
  readonly isCut: boolean
  /** The faults that took place. A request that a fault is aimed at may never come. */
  readonly injected: ReadonlyArray<ControllerFault>
  readonly records: ReadonlyArray<StepRecord>
  /** Replays the cluster's side. */
  readonly input: RunInput
  readonly log: Stage["log"]
  readonly rejections: Stage["rejections"]
  readonly warnings: Stage["warnings"]
  /** About the objects of the manifests, and those that the controller wrote. */
  readonly notSimulated: ReadonlyArray<string>
  readonly exercised: {
    readonly cases: CaseCounts
    readonly conditions: ReadonlyArray<Condition>
    readonly undecided: ReadonlyArray<string>
  }
}

/** How long a state that is as expected must last before the next step. */
const betweenSteps_ms = 150
/** ASSUMED: the time that a process needs to exit, and a request to arrive. */
const leeway_ms = 1_000

const ofResource = (resource: string): Selects => ({ request }) => request.resource === resource
const exceptLeases: Selects = ({ request }) => request.resource !== "leases"

class Trial {
  readonly injected: Array<ControllerFault> = []
  readonly records: Array<StepRecord> = []
  step = 1
  stage!: Stage
  readonly #plan: TrialPlan
  /** When the controller must have stopped writing, while a rival holds its Lease. */
  #deposed_ms: number | undefined
  #mayExit = false
  /** Ends the fault that hides a step until the next one. */
  #reveal: (() => void) | undefined

  constructor(plan: TrialPlan) {
    this.#plan = plan
  }

  async play(): Promise<void> {
    const { faults, workload: { steps } } = this.#plan
    for (; ; this.step++) {
      const own = faults.filter(({ step }) => step === this.step)
      this.stage.observer.beginStep()
      await this.#perform(own)
      if (this.stage.rejections.length > 0) return
      if (this.#reveal === undefined) {
        await this.#settle(own.some(({ type }) => type === "stale-restart" || type === "recreate"))
        for (const fault of own) await this.#after(fault)
      }
      const pods = [...this.stage.cluster.committed("pods").values()] as ReadonlyArray<Pod>
      this.records.push({ ...this.stage.observer.record(), holdsLease: this.stage.controller.leaseDuration_ms > 0,
        nodes: [...new Set(pods.flatMap(({ spec }) => spec.nodeName ?? []))] })
      if (this.step > steps.length || this.stage.signal.aborted) return
    }
  }

  onExit(how: string): void {
    if (!this.#mayExit && !this.stage.controller.isRenewalLate) {
      return this.stage.violated({ id: "operator.keeps-running", message: `the process exited ${how}` })
    }
    this.#during(async () => {
      if (this.#deposed_ms === undefined) await this.stage.controller.crash()
      await this.stage.wait(leeway_ms / 4)
      await this.stage.start()
    })
  }

  async onWrite(write: Mutation, forward: () => Promise<CallResult>): Promise<CallResult> {
    const { stage, stage: { controller, observer } } = this
    if (isHeartbeatRequest(write)) {
      const result = await forward()
      controller.onWritten(result)
      return result
    }
    const { nth, request } = observer.onWrite(write)
    if (stage.busy === 0) stage.violated(observer.hotLoopOf(request))
    const late_ms = performance.now() - (this.#deposed_ms ?? Infinity)
    if (late_ms > 0) {
      stage.violated({ id: "operator.deposed-leader-stops", message: `the controller sent "${request}" ${
        ((late_ms + controller.leaseDuration_ms + leeway_ms) / 1_000).toFixed(1)} s after a rival took its Lease` })
    }
    const judgeDeletion = write.verb === "delete" ? observer.deleting(write) : undefined
    const send = async (): Promise<CallResult> => {
      const result = await forward()
      stage.violated(judgeDeletion?.(result))
      return result
    }
    const fault = this.#plan.faults.find((one): one is RequestFault => "request" in one && one.step === this.step
      && one.request === request && (one.nth ?? 1) === nth && !this.injected.includes(one))
    return fault === undefined ? send() : this.#aim(fault, write, send)
  }

  #inject(fault: ControllerFault): void {
    this.injected.push(fault)
    this.stage.cluster.note({ type: "operator.faulted", fault: faultText(fault) })
  }

  /** The trial does not settle while the task lasts. */
  #during(task: () => Promise<void>): void {
    this.stage.busy++
    task().catch((error: unknown) => this.stage.fail(error)).finally(() => this.stage.busy--)
  }

  /** Holds watches for as long as the controller needs to act without their events. */
  #hold(selects: Selects, ending: Ending): () => void {
    const release = this.stage.interceptor.hold(selects)
    return () => this.#during(async () => {
      await this.stage.until(() => this.stage.isWorking, 10 * this.#plan.workload.quiet_ms, () => 0)
      await this.stage.wait(this.#plan.workload.quiet_ms / 2)
      release(ending)
    })
  }

  async #aim(fault: RequestFault, write: Mutation, send: () => Promise<CallResult>): Promise<CallResult> {
    const { stage } = this
    this.#inject(fault)
    if (fault.type === "refuse") return refusal(fault.code)
    if (fault.type === "stale-write") this.#hold(ofResource(write.resource), "deliver")()
    stage.busy++
    try {
      if (fault.type === "namesake") await replaceByNamesake(stage.cluster, write)
      const result = await send()
      if (fault.type === "crash") await stage.controller.crash().then(() => this.#during(() => stage.start()))
      return fault.type === "lose-answer" ? lostAnswer : result
    } finally {
      stage.busy--
    }
  }

  /** Makes the step, with the faults that surround it. */
  async #perform(faults: ReadonlyArray<ControllerFault>): Promise<void> {
    const { stage } = this
    const afterwards: Array<() => unknown> = this.#reveal === undefined ? [] : [this.#reveal]
    this.#reveal = undefined
    for (const fault of faults) {
      if ("request" in fault || fault.type === "stale-restart" || fault.type === "recreate") continue
      this.#inject(fault)
      if (fault.type === "hold-watch" || fault.type === "expire-watch") {
        afterwards.push(this.#hold(ofResource(fault.resource), fault.type === "hold-watch" ? "deliver" : "expire"))
      } else if (fault.type === "merge-steps") this.#reveal = this.#hold(exceptLeases, "merge")
      else if (fault.type === "downtime") await stage.controller.crash().then(() =>
        afterwards.push(() => stage.start()))
      else if (fault.type === "lose-lease") afterwards.push(await this.#depose())
      // A leader that cannot renew its Lease must exit.
      this.#mayExit ||= fault.type === "restart-api-server"
      for (const _ of this.step === 1 ? [] : stepsBefore(fault)) await stage.step()
    }
    await stage.step()
    if (this.step === 1 && stage.rejections.length === 0) await stage.start()
    for (const task of afterwards) await task()
  }

  /** Resolves to what ends the fault. */
  async #depose(): Promise<() => Promise<void>> {
    const { stage, stage: { controller } } = this
    const grace_ms = controller.leaseDuration_ms + leeway_ms
    this.#mayExit = true
    const release = await controller.depose(stage.signal)
    this.#deposed_ms = performance.now() + grace_ms
    await stage.wait(grace_ms)
    return async () => {
      await stage.wait(this.#plan.workload.quiet_ms)
      this.#deposed_ms = undefined
      await release()
    }
  }

  /** Injects a fault that follows its step. */
  async #after(fault: ControllerFault): Promise<void> {
    const { stage, stage: { controller, interceptor, observer } } = this
    if (stage.signal.aborted) return
    if (fault.type === "stale-restart") {
      const revision = observer.revisions[fault.behind - 1]?.get(fault.resource)
      if (revision === undefined) return
      await controller.crash()
      const catchUp = interceptor.fallBehind(fault.resource, revision,
        () => this.injected.includes(fault) || this.#inject(fault))
      await stage.start()
      await stage.until(() => stage.isWorking, 10 * this.#plan.workload.quiet_ms, () => 0)
      await stage.until(() => false, this.#plan.workload.quiet_ms, () => 60_000)
      catchUp()
    } else if (fault.type === "recreate") {
      this.#inject(fault)
      const steps = recreation(this.#plan.workload.application)
      for (const _ of steps.slice(1)) await stage.step()
      // An object with a finalizer must be gone before its name is free.
      const isGone = (): boolean => steps.every((one) => one.type !== "delete" || !stage.cluster
        .committed(one.target.resource).has([one.target.namespace, one.target.name].filter(Boolean).join("/")))
      if (!await stage.until(isGone, 5 * this.#plan.workload.quiet_ms, () => 600_000)) {
        stage.violated(blockedIn(observer.tracker.state))
      }
      if (steps.length > 0) await stage.step()
    } else return
    await this.#settle(false)
  }

  async #settle(hasMore: boolean): Promise<void> {
    const { faults, reference, workload: { quiet_ms, steps } } = this.#plan
    const { stage, step } = this
    if (reference === undefined) return stage.settle(blockedIn, false, quiet_ms)
    const isLast = step > steps.length && !hasMore
    await stage.settle((state) =>
      reference.differenceAt(step - 1, state), true, isLast ? quiet_ms / 2 : betweenSteps_ms)
    // These faults give the controller more to delete.
    if (faults.some(({ type }) => type === "recreate" || type === "namesake")) return
    stage.violated(reference.extraDeletionAt(step - 1, stage.observer.deletions))
  }
}

/** Throws BadInput if the command cannot be started. */
export const runTrial = async (plan: TrialPlan, signal: AbortSignal): Promise<TrialResult> => {
  const { faults, seed, workload } = plan
  const trial = new Trial(plan)
  const stage = trial.stage = await Stage.open({ workload: trialWorkload(workload, faults), seed,
    signal, onWrite: (write, forward) => trial.onWrite(write, forward), onExit: (how) => trial.onExit(how) })
  await trial.play().catch((error: unknown) => stage.fail(error))
  const { cases, input, result: { all, undecided } } = await stage.close()
  const isCut = signal.aborted
  const { injected, records, step } = trial
  // An interrupted trial has had no chance to meet its liveness properties.
  const broken = all.find(({ kind }) => !isCut || kind !== "liveness")
  const exercised = {
    cases: { ...cases, ...operatorCases(records, injected) }, conditions: conditionsIn(input.script!.steps), undecided
  }
  const { cluster: { notes }, log, rejections } = stage
  const warnings = [...stage.warnings, ...notes.warnings]
  const notSimulated = [...unlessMalformed(() => notSimulatedIn(input.script!.objects), []), ...notes.notSimulated]
  return { plan, broken, step, isCut, injected, records, input, log, rejections, warnings, notSimulated, exercised }
}
