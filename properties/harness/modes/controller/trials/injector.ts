/** Makes the steps of one trial, and injects its faults around them and into the controller's requests. */
import type { Mutation } from "#impl/client/recorder.ts"
import type { CallResult } from "#impl/client/transport.ts"
import { isHeartbeatRequest } from "#harness/modes/controller/trials/observer.ts"
import { blockedIn, type Reference } from "#harness/modes/controller/trials/reference.ts"
import { withRandomSuffix } from "#harness/modes/controller/trials/request-name.ts"
import type { Stage } from "#harness/modes/controller/trials/stage.ts"
import { recreation, stepsBefore, type Workload } from "#harness/modes/controller/trials/workload.ts"
import {
  type CallFault,
  type ControllerFault,
  faultText,
  type RequestFault
} from "#harness/scenario/controller-faults.ts"
import { type Ending, lostAnswer, type Read, refusal, type Selects } from "#harness/external/server/interceptor.ts"
import { replaceByNamesake } from "#harness/external/server/namesake.ts"

export interface InjectorPlan {
  readonly workload: Workload
  readonly faults: ReadonlyArray<ControllerFault>
  /** True if a second process can stand for election. */
  readonly hasReplicas: boolean
  readonly reference?: Reference["trials"] | undefined
}

/** ASSUMED: the time that a process needs to exit, and a request to arrive. */
const leeway_ms = 1_000
/** ASSUMED: longer than the usual timeouts of a request. */
const pause_min_ms = 45_000

const nextWrites_max = 5

const ofResource =
  (resource: string): Selects =>
  ({ request }) =>
    request.resource === resource
const exceptLeases: Selects = ({ request }) => request.resource !== "leases"

export const followsStep = ({ type }: ControllerFault): boolean =>
  type === "stale-restart" || type === "recreate" || type === "upgrade"

export class Injector {
  readonly injected: Array<ControllerFault> = []
  /** The pauses in which a second replica took the Lease. */
  takeovers = 0
  /** The current step, from 1. */
  step = 1
  /** True while the process starts against a stale server. It may then give up, and be started again. */
  isServerBehind = false
  stage!: Stage
  readonly #plan: InjectorPlan
  /** Decides about an exit that no fault explains. */
  readonly #mayRestart: (how: string) => boolean
  /** The replica that has lost its Lease, and since when it can know that. */
  #deposed: { readonly replica: number; readonly since_ms: number; readonly hasExited?: true } | undefined
  #mayExit = false
  /** Ends the fault that hides a step until the next one. */
  #reveal: (() => void) | undefined

  constructor(plan: InjectorPlan, mayRestart: (how: string) => boolean) {
    this.#plan = plan
    this.#mayRestart = mayRestart
  }

  /** True while the controller is kept from seeing the steps. */
  get isHiding(): boolean {
    return this.#reveal !== undefined
  }

  onExit(how: string, replica: number): void {
    // Its successor has never led, and may write before its election, such as to register its webhooks.
    if (this.#deposed?.replica === replica) this.#deposed = { ...this.#deposed, hasExited: true }
    // A deposed leader exits by design, and the other replica goes on.
    if (replica !== this.stage.controller.leader) return
    const mustStay = !this.#mayExit && !this.stage.controller.isRenewalLate
    if (mustStay && !this.#mayRestart(how)) return
    this.#during(async () => {
      if (this.#deposed?.replica !== replica) await this.stage.controller.crash()
      await this.stage.wait(leeway_ms / 4)
      await this.stage.start()
    })
  }

  async onWrite(write: Mutation, forward: () => Promise<CallResult>, replica: number): Promise<CallResult> {
    const {
      stage,
      stage: { controller, observer }
    } = this
    if (isHeartbeatRequest(write)) {
      const result = await forward()
      const { leader } = controller
      controller.onWritten(result, replica)
      if (controller.leader !== leader && this.#deposed?.replica === replica) this.#deposed = undefined
      return result
    }
    const { nth, request } = observer.onWrite(write)
    if (stage.busy === 0) stage.violated(observer.hotLoopOf(request))
    const deposed = this.#deposed?.replica === replica && !this.#deposed.hasExited ? this.#deposed : undefined
    const deposed_ms = deposed === undefined ? 0 : stage.clock.now_ms() - deposed.since_ms
    if (deposed_ms > controller.leaseDuration_ms + leeway_ms) {
      stage.violated({
        id: "operator.deposed-leader-stops",
        message: `the controller sent "${request}" ${(deposed_ms / 1_000).toFixed(1)} s after a rival took its Lease`
      })
    }
    const judgeDeletion = write.verb === "delete" ? observer.deleting(write) : undefined
    const send = async (): Promise<CallResult> => {
      const result = await forward()
      observer.onWritten(write, result)
      stage.violated(stage.scaling.onWritten(write, result))
      const violation = judgeDeletion?.(result)
      // Nearly every controller deletes by name, and this fault is sure to show that.
      const isAdvice = this.injected.some(({ type }) => type === "namesake")
      stage.violated(violation && { ...violation, isAdvice })
      // The rest of such a trial would show the same cause again.
      if (violation !== undefined && isAdvice) stage.end()
      return result
    }
    const fault = this.#faultAt({ request, nth })
    return fault === undefined || replica !== controller.leader ? send() : this.#aim(fault, write, send)
  }

  /** Returns the refusal of a read that a fault is aimed at. */
  onRead(read: Read): CallResult | undefined {
    const named = this.stage.observer.onRead(read)
    const fault = named && this.#faultAt(named)
    if (fault?.type !== "refuse") return undefined
    this.#inject(fault)
    return refusal(fault.code)
  }

  /** Returns the fault that is aimed at a request to another server. */
  onCall(call: { readonly request: string; readonly nth: number }): CallFault["type"] | undefined {
    const fault = this.#faultAt(call) as CallFault | undefined
    if (fault !== undefined) this.#inject(fault)
    return fault?.type
  }

  #faultAt({ nth, request }: { readonly request: string; readonly nth: number }): RequestFault | undefined {
    return this.#plan.faults.find(
      (fault): fault is RequestFault =>
        "request" in fault &&
        fault.step === this.step &&
        [request, withRandomSuffix(request)].includes(fault.request) &&
        (fault.nth ?? 1) === nth &&
        !this.injected.includes(fault)
    )
  }

  #inject(fault: ControllerFault): void {
    this.injected.push(fault)
    const withoutFault = this.#writesAfter(fault)?.slice(0, nextWrites_max)
    this.stage.cluster.note({
      type: "operator.faulted",
      fault: faultText(fault),
      ...(withoutFault && { withoutFault })
    })
  }

  /** What the trial without faults wrote in the rest of the fault's step. Undefined if that is not known. */
  #writesAfter(fault: ControllerFault): ReadonlyArray<string> | undefined {
    if (followsStep(fault)) return []
    const writes = this.#plan.reference?.[0][fault.step - 1]?.writes
    if (writes === undefined || !("request" in fault)) return writes
    const isAimedAt = (request: string): boolean => [request, withRandomSuffix(request)].includes(fault.request)
    const position = writes.flatMap((request, index) => (isAimedAt(request) ? [index] : []))[(fault.nth ?? 1) - 1]
    return position === undefined ? undefined : writes.slice(position + 1)
  }

  /** The trial does not settle while the task lasts. */
  #during(task: () => Promise<void>): void {
    this.stage.busy++
    task()
      .catch((error: unknown) => this.stage.fail(error))
      .finally(() => this.stage.busy--)
  }

  /** Holds watches for as long as the controller needs to act without their events. */
  #hold(selects: Selects, ending: Ending): () => void {
    const release = this.stage.interceptor.hold(selects)
    return () =>
      this.#during(async () => {
        await this.stage.until(
          () => this.stage.isWorking,
          10 * this.#plan.workload.quiet_ms,
          () => 0
        )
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
      if (fault.type === "takeover") await stage.controller.killLeader().then(() => this.#during(() => this.#succeed()))
      if (fault.type === "pause") this.#during(() => this.#pause())
      return fault.type === "lose-answer" ? lostAnswer : result
    } finally {
      stage.busy--
    }
  }

  /** Makes the step, with the faults that surround it. */
  async perform(faults: ReadonlyArray<ControllerFault>): Promise<void> {
    const { stage } = this
    const afterwards: Array<() => unknown> = this.#reveal === undefined ? [] : [this.#reveal]
    this.#reveal = undefined
    for (const fault of faults) {
      if (fault.type === "takeover") await this.#startStandby()
      if ("request" in fault || followsStep(fault)) continue
      this.#inject(fault)
      if (fault.type === "hold-watch" || fault.type === "expire-watch") {
        afterwards.push(this.#hold(ofResource(fault.resource), fault.type === "hold-watch" ? "deliver" : "expire"))
      } else if (fault.type === "merge-steps") this.#reveal = this.#hold(exceptLeases, "merge")
      else if (fault.type === "downtime")
        await stage.controller.crash().then(() => afterwards.push(() => stage.start()))
      else if (fault.type === "lose-lease") afterwards.push(await this.#depose())
      else if (fault.type === "failover") await this.#failOver()
      else if (fault.type === "clock-skew") stage.cluster.host!.skew_ms = fault.seconds * 1_000
      // A leader that cannot renew its Lease must exit.
      this.#mayExit ||= fault.type === "restart-api-server"
      for (const _ of this.step === 1 ? [] : stepsBefore(fault)) await stage.step()
    }
    await stage.step(async () => {
      if (this.step === 1 && stage.rejections.length === 0) await stage.start()
      for (const task of afterwards) await task()
    })
  }

  async #startStandby(): Promise<void> {
    const { controller } = this.stage
    await controller.replicas[1 - controller.leader]!.start()
    await this.stage.wait(controller.leaseDuration_ms)
  }

  /** A second process on one host may fail, such as on a lock file. A new one then waits for the Lease. */
  async #succeed(): Promise<void> {
    if (!this.stage.controller.replicas.some(({ isRunning }) => isRunning)) await this.stage.start()
  }

  async #failOver(): Promise<void> {
    await this.#startStandby()
    await this.stage.controller.killLeader()
    await this.#succeed()
  }

  async #pause(): Promise<void> {
    const {
      stage,
      stage: {
        controller,
        controller: { leader, leaseDuration_ms, replicas }
      }
    } = this
    this.#mayExit ||= leaseDuration_ms > 0
    replicas[leader]!.setPaused(true)
    if (leaseDuration_ms > 0 && this.#plan.hasReplicas) await replicas[1 - leader]!.start()
    await stage.wait(Math.max(pause_min_ms, 2 * leaseDuration_ms))
    replicas[leader]!.setPaused(false)
    if (controller.leader !== leader) {
      this.takeovers++
      this.#deposed = { replica: leader, since_ms: stage.clock.now_ms() }
    }
    await stage.wait(leaseDuration_ms + leeway_ms)
  }

  /** Resolves to what ends the fault. */
  async #depose(): Promise<() => Promise<void>> {
    const {
      stage,
      stage: { controller }
    } = this
    const grace_ms = controller.leaseDuration_ms + leeway_ms
    this.#mayExit = true
    const release = await controller.depose(stage.signal)
    this.#deposed = { replica: controller.leader, since_ms: stage.clock.now_ms() }
    await stage.wait(grace_ms)
    return async () => {
      await stage.wait(this.#plan.workload.quiet_ms)
      this.#deposed = undefined
      await release()
    }
  }

  /** Injects a fault that follows its step. Returns true if the step must settle again. */
  async after(fault: ControllerFault): Promise<boolean> {
    const {
      stage,
      stage: { controller, interceptor, observer }
    } = this
    if (stage.signal.aborted) return false
    if (fault.type === "stale-restart") {
      const revision =
        fault.at === "end"
          ? observer.lastRevisions[fault.behind - 1]
          : observer.revisions[fault.behind - 1]?.get(fault.resource)
      if (revision === undefined) return false
      await controller.crash()
      this.isServerBehind = true
      const catchUp = interceptor.fallBehind(
        fault.resource,
        revision,
        () => this.injected.includes(fault) || this.#inject(fault)
      )
      await stage.start()
      await stage.until(
        () => stage.isWorking,
        10 * this.#plan.workload.quiet_ms,
        () => 0
      )
      await stage.allow(60_000, this.#plan.workload.quiet_ms)
      catchUp()
      this.isServerBehind = false
    } else if (fault.type === "recreate") {
      this.#inject(fault)
      const steps = recreation(this.#plan.workload)
      for (const _ of steps.slice(1)) await stage.step()
      // An object with a finalizer must be gone before its name is free.
      const isGone = (): boolean =>
        steps.every(
          (one) =>
            one.type !== "delete" ||
            !stage.cluster
              .committed(one.target.resource)
              .has([one.target.namespace, one.target.name].filter(Boolean).join("/"))
        )
      const { quiet_ms, skipsTime, virtual } = this.#plan.workload
      const limit_ms = virtual === undefined ? 5 * quiet_ms + (skipsTime ? 0 : 90_000) : virtual.horizon_ms + 600_000
      if (!(await stage.until(isGone, limit_ms, () => 600_000)) && (await stage.releaseFinalizers())) {
        await stage.until(isGone, limit_ms)
      }
      if (!isGone()) stage.violated(blockedIn(observer.tracker.state))
      if (steps.length > 0) await stage.step()
    } else if (fault.type === "upgrade") {
      this.#inject(fault)
      await controller.crash()
      stage.isOlder = false
      await stage.start()
    } else return false
    return true
  }
}
