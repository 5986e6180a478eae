/** Computes a pod's status for its worker and passes it to the status manager. */
import type { Rejection } from "#impl/kubelet/admission.ts"
import { withDisruption, withReadySandbox } from "#impl/kubelet/conditions.ts"
import type { StatusInput } from "#impl/kubelet/container-status.ts"
import type { Parts } from "#impl/kubelet/parts.ts"
import { withProbeResults } from "#impl/kubelet/phase.ts"
import type { Prober } from "#impl/kubelet/prober.ts"
import { resizeCondition, resizeError, runsToResize } from "#impl/kubelet/resize.ts"
import type { RuntimeClient } from "#impl/kubelet/runtime-client.ts"
import type { StatusManager } from "#impl/kubelet/status-manager.ts"
import type { Worker } from "#impl/kubelet/worker.ts"
import type { Process } from "#impl/ports.ts"
import { isAtLeast } from "#model/kinds/releases.ts"
import type { PodCondition, PodStatus } from "#model/objects/pod.ts"
import { resizeInProgress, resizePending } from "#model/objects/pod/resize.ts"

interface Dependencies {
  readonly process: Process["Service"]
  readonly runtime: RuntimeClient
  readonly parts: Parts
  readonly network: { readonly ip: string }
  readonly statuses: StatusManager
  readonly release: string | undefined
}

const none: ReadonlyArray<PodCondition> = []
/**
 * Sets the phase Failed and its reason. An evicted pod whose containers all exit with 0 stays Succeeded and has no
 * reason, because generateAPIPodStatus keeps the earlier phase only over a computed one that is not terminal.
 */
const withFailure =
  (status: PodStatus, { disrupts, unlessSucceeded, ...reasonAndMessage }: Rejection, wall_ms: number): PodStatus => ({
  ...status, ...(unlessSucceeded && status.phase === "Succeeded" ? {} : { phase: "Failed", ...reasonAndMessage }),
  ...(disrupts === undefined ? {} : { conditions: withDisruption(status, disrupts, wall_ms) })
})

/** The address of a stopped sandbox is only in the memory of a kubelet that saw it running (getPodIPs of the PLEG). */
const withoutAddress = ({ podIP: _ip, podIPs: _ips, ...status }: PodStatus): PodStatus => status

export class Reporter {
  readonly #on: Dependencies
  readonly #prober: Prober

  constructor(on: Dependencies, prober: Prober) {
    this.#on = on
    this.#prober = prober
  }

  /**
   * Reports a changed probe result at once. Other changes are reported when the current operation ends.
   * Source: SetContainerReadiness and SetContainerStartup in status_manager.go.
   */
  probed(worker: Worker): void {
    const before = this.#on.statuses.current(worker.uid)
    if (before === undefined) return
    const wall_ms = Math.round(this.#on.process.wall_ms())
    this.#on.statuses.set(worker,
      withProbeResults(worker.pod!, before, (run) => this.#prober.probeResults(worker, run), wall_ms))
  }

  /** Since 1.36, a new sandbox is reported before the first image is pulled (OnPodSandboxReady). */
  sandboxCreated(worker: Worker): void {
    const { process, release, statuses } = this.#on
    const before = statuses.current(worker.uid)
    if (before === undefined || !isAtLeast(release, "1.36")) return
    statuses.set(worker, { ...before, conditions: withReadySandbox(before, Math.round(process.wall_ms())) })
  }

  /** Reports a pod that had finished before this kubelet started. Only its address changes. */
  foundFinished(worker: Worker): void {
    const { spec, status } = worker.pod!
    if (status.podIP === undefined || spec.hostNetwork === true) return
    this.#on.statuses.set(worker, { conditions: none, ...withoutAddress(status) })
  }

  #resizeConditions(worker: Worker, before: ReadonlyArray<PodCondition>): ReadonlyArray<PodCondition> {
    const { process, runtime } = this.#on
    const pod = worker.pod!
    const runs = runsToResize(pod, runtime.view(worker.uid))
    const observedGeneration = worker.allocatedGeneration ?? pod.metadata.generation
    const earlier = before.find((one) => one.type === resizeInProgress && one.observedGeneration === observedGeneration)
    // The error has the container's usage, which may grow with every sync.
    const error = resizeError(pod, runs, process.monotonic_ms())
    const message = error && (earlier?.message ?? error)
    const progress = runs.length === 0 ? undefined : { observedGeneration, ...message && { reason: "Error", message } }
    return [
      ...resizeCondition(resizePending, worker.pendingResize, before, process.wall_ms()),
      ...resizeCondition(resizeInProgress, progress, before, process.wall_ms())
    ]
  }

  report(worker: Worker): void {
    // A pod that is gone from the API needs no status. An orphan is gone from the start.
    if (worker.isGone || worker.state === "finished") return
    const pod = worker.pod!
    // A sync that waits for a postStart hook reports nothing until it ends.
    if (worker.hooked !== undefined) return
    // Send the final status even if the runtime has just disconnected: the exits are known, and no report follows.
    const isTerminated = worker.state === "terminated"
    if (!isTerminated && !this.#on.runtime.isConnected) return
    // Container statuses come from the last generated status, even if the API lacks it (GetPodStatus of the status
    // manager). The phase and conditions come from the API object, since other clients write them too.
    const before = this.#on.statuses.current(worker.uid) ?? withoutAddress(pod.status)
    const { conditions = none, phase } = pod.status
    const view = this.#on.runtime.view(worker.uid)
    const input: StatusInput = {
      pod: { ...pod, status: { ...before, phase, conditions } },
      failure: worker.rejection && (worker.rejection.reason === "DeadlineExceeded" ? "deadline" : "eviction"),
      view, waiting: worker.waiting, isTerminated, restartsAll: this.#on.parts.shouldRestartAll(pod, view, before),
      isTerminating: worker.state === "terminating", restarts: this.#on.parts.shouldRestart,
      probeResults: (run) => this.#prober.probeResults(worker, run),
      resizeConditions: isTerminated ? none : this.#resizeConditions(worker, before.conditions ?? none),
      wall_ms: Math.round(this.#on.process.wall_ms()), hostIP: this.#on.network.ip
    }
    const status = this.#on.parts.statusFor(input, before, !isTerminated)
    this.#on.statuses.set(worker, isTerminated && worker.rejection !== undefined
      ? withFailure(status, worker.rejection, input.wall_ms) : status)
  }
}
