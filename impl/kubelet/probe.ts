/**
 * One probe of one container: its schedule, and how its outcomes determine its result. Spec: model/kubelet/probe.ts.
 * Deviates: The count of consecutive probe failures is reset when the container restarts; Kubernetes keeps counting.
 * (row probe-counts)
 *
 * A probe records only the outcomes that can change its result. Otherwise most of a trace would be successful probes.
 */
import type { Timer } from "#impl/ports.ts"
import type { ContainerState as Run } from "#impl/ports/runtime.ts"
import type { StateOf } from "#impl/journal.ts"
import type { charts } from "#model/kubelet.ts"
import type { Container, PodStatus } from "#model/objects/pod.ts"

export type ProbeKind = "liveness" | "readiness" | "startup"
export type ProbeSpec = NonNullable<Container["readinessProbe"]>
type ProbeState = StateOf<(typeof charts)["kubelet.probe"]>

export interface Outcome {
  readonly isSuccess: boolean
  /** A short description of the failure; "" for a success. */
  readonly why: string
}

/** Override point: the number of consecutive successes or failures that change the result. */
export type Thresholds = (spec: ProbeSpec) => { readonly success: number; readonly failure: number }
export const thresholdsOf: Thresholds = ({ failureThreshold = 3, successThreshold = 1 }) =>
  ({ success: successThreshold, failure: failureThreshold })

/**
 * Override point: whether a container that is found running keeps `started` or `ready` from the pod's status.
 * `predatesKubelet`: it started well before the kubelet did.
 * Deviates: The kubelet takes over `started` and `ready` from the pod's status only for the same container ID.
 * Kubernetes also takes them over from another instance of the container. (row probes-after-restart)
 */
export type Stays = (kind: ProbeKind, run: Run, status: PodStatus, predatesKubelet: boolean) => boolean
export const stays: Stays = (kind, { id }, { containerStatuses = [], initContainerStatuses = [] }, predatesKubelet) =>
  predatesKubelet
  && [...containerStatuses, ...initContainerStatuses].some(({ containerID, ready, started }) =>
    containerID === id && (kind === "readiness" ? ready : started === true))

/** A timer may fire a fraction of a millisecond early; its tick still counts as elapsed. */
const timerTolerance_ms = 1

export class Probe {
  readonly kind: ProbeKind
  readonly container: Container
  readonly spec: ProbeSpec
  readonly #thresholds: Thresholds
  /** The probe's ticks are whole periods after this time. */
  base_ms: number
  run: Run | undefined
  state: ProbeState = "none"
  timer: Timer | undefined
  isProbing = false
  /** The number of executions so far, which gives each request a unique ID in the simulator. */
  count = 0
  /** The number of consecutive outcomes that contradict the result. */
  #streak = 0

  constructor(kind: ProbeKind, container: Container, spec: ProbeSpec, thresholds: Thresholds, base_ms: number) {
    this.kind = kind
    this.container = container
    this.spec = spec
    this.#thresholds = thresholds
    this.base_ms = base_ms
  }

  get period_ms(): number {
    return (this.spec.periodSeconds ?? 10) * 1000
  }
  get timeout_ms(): number {
    return (this.spec.timeoutSeconds ?? 1) * 1000
  }
  get delay_ms(): number {
    return (this.spec.initialDelaySeconds ?? 0) * 1000
  }
  get thresholds(): ReturnType<Thresholds> {
    return this.#thresholds(this.spec)
  }
  /** The probe is suspended until a new container instance starts. */
  get isOnHold(): boolean {
    return this.state === "passed" || this.state === "condemned"
  }

  /** Resets the probe for a new container instance. `stays`: keep the good result from before a kubelet restart. */
  begin(run: Run, stays: boolean): void {
    this.run = run
    this.#streak = 0
    this.state = this.kind === "liveness" ? "success"
      : this.kind === "readiness" ? stays ? "success" : "failure" : stays ? "passed" : "unknown"
  }

  /** Records an outcome. Returns true if it contradicts the result, or ends a series of outcomes that did. */
  take({ isSuccess }: Outcome): boolean {
    if (isSuccess ? this.state === "success" : this.state === "failure") {
      const endsStreak = this.#streak > 0
      this.#streak = 0
      return endsStreak
    }
    this.#streak++
    const { failure, success } = this.thresholds
    if (this.#streak < (isSuccess ? success : failure)) return true
    this.#streak = 0
    if (isSuccess) this.state = this.kind === "startup" ? "passed" : "success"
    else this.state = this.kind === "readiness" ? "failure" : "condemned"
    return true
  }

  /** The next tick after `now_ms` at which initialDelaySeconds has elapsed. */
  next_ms(now_ms: number): number {
    const earliest_ms = Math.max(now_ms, (this.run?.started_ms ?? 0) + this.delay_ms)
    const ticks = Math.max(0, Math.floor((earliest_ms + timerTolerance_ms - this.base_ms) / this.period_ms) + 1)
    return this.base_ms + ticks * this.period_ms
  }
}
