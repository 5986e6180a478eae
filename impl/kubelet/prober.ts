/**
 * Schedules the probes of a node's pods, tracks their results and reports changes. Spec: model/kubelet/probe.ts. A pod
 * without probes costs nothing, and a probe that is suspended has no timer.
 *
 * Deviates: An extra readiness probe runs when a container starts and when its startup probe passes. Kubernetes runs
 * one whenever it computes the status of a container that is not ready. (row probe-counts)
 * Source: pkg/kubelet/prober/prober_manager.go and worker.go, v1.36.
 */
import { Effect } from "effect"
import type { Handlers } from "#impl/kubelet/handlers.ts"
import { type Outcome, Probe, type ProbeKind, type Stays, type Thresholds } from "#impl/kubelet/probe.ts"
import type { RuntimeClient } from "#impl/kubelet/runtime-client.ts"
import type { Worker, WorkerJournal } from "#impl/kubelet/worker.ts"
import type { Draws, Process } from "#impl/ports.ts"
import type { ContainerState as Run } from "#impl/ports/runtime.ts"
import { probeRetries, restartedProbes_ms } from "#model/limits/kubelet.ts"
import type { Pod } from "#model/objects/pod.ts"
import { lastingOf } from "#model/objects/pod/roles.ts"
import { hasCondition } from "#model/objects/conditions.ts"

const kinds = { startup: "startupProbe", readiness: "readinessProbe", liveness: "livenessProbe" } as const

/** The probe results of a running container. */
export interface ProbeResults {
  readonly started: boolean
  readonly ready: boolean
}
const healthy: ProbeResults = { started: true, ready: true }

/** A container to kill for a failed probe, with the probe's grace period or else the pod's. */
export interface ProbeKill {
  readonly run: Run
  readonly grace_s: number
}

interface Dependencies {
  readonly process: Process["Service"]
  readonly draws: Draws["Service"]
  readonly runtime: RuntimeClient
  readonly journal: WorkerJournal
  readonly handlers: Handlers
  readonly parts: {
    readonly stays: Stays
    readonly thresholds: Thresholds
    readonly probesWhileTerminating: (kind: ProbeKind) => boolean
  }
}

export class Prober {
  readonly #on: Dependencies
  /** Called when a result changes. */
  readonly #changed: (worker: Worker) => void
  readonly #started_ms: number

  constructor(on: Dependencies, changed: (worker: Worker) => void) {
    this.#on = on
    this.#changed = changed
    this.#started_ms = on.process.monotonic_ms()
  }

  /** Creates the probes of a new worker's pod, and starts them for containers that are already running. */
  add(worker: Worker, pod: Pod): void {
    // Only a sync adds probes, and a pod that is being deleted gets none (SyncPod).
    if (pod.metadata.deletionTimestamp !== undefined) return
    const probes: Array<Probe> = []
    for (const container of lastingOf(pod.spec)) {
      for (const kind in kinds) {
        const spec = container[kinds[kind as ProbeKind]]
        if (spec === undefined) continue
        const probe = new Probe(kind as ProbeKind, container, spec, this.#on.parts.thresholds, 0)
        probe.base_ms = this.#firstTick_ms(worker, probe)
        probes.push(probe)
      }
    }
    worker.probes = probes
    this.observeAll(worker)
  }

  /** Adds jitter after a kubelet start, so that not all probes run at once. */
  #firstTick_ms(worker: Worker, { container, kind, period_ms }: Probe): number {
    const now_ms = this.#on.process.monotonic_ms()
    if (now_ms - this.#started_ms >= period_ms) return now_ms
    return now_ms + period_ms * this.#on.draws.unit("kubelet/probe", `${worker.uid}/${container.name}/${kind}`)
  }

  /** Handles a container update from the runtime. */
  observed(worker: Worker, run: Run): void {
    if (run.state !== "running") return
    const probesToBegin = worker.probes.filter(({ container, run: before }) =>
      container.name === run.name && before?.id !== run.id)
    for (const probe of probesToBegin) this.#begin(worker, probe, run)
    this.#scheduleAll(worker, run)
  }

  /** Checks all of the pod's containers, since updates are withheld from the prober while a postStart hook runs. */
  observeAll(worker: Worker): void {
    for (const run of this.#on.runtime.view(worker.uid).containers.values()) this.observed(worker, run)
  }

  #begin(worker: Worker, probe: Probe, run: Run): void {
    const predatesKubelet = run.started_ms! < this.#started_ms - restartedProbes_ms
    const stays = probe.kind !== "liveness"
      && this.#on.parts.stays(probe.kind, run, worker.pod!.status, predatesKubelet)
    probe.timer?.cancel()
    probe.timer = undefined
    probe.begin(run, stays)
    const { delay_ms, kind, period_ms, thresholds, timeout_ms } = probe
    this.#on.journal.probe(worker, probe, {
      type: "probe.began", id: run.id, kind, started_ms: run.started_ms!, delay_ms, period_ms, timeout_ms,
      successThreshold: thresholds.success, failureThreshold: thresholds.failure, ...(stays ? { stays } : {})
    })
  }

  /**
   * Schedules each eligible probe of the container. A readiness probe without an initial delay runs at once, but not
   * before the jitter after a kubelet's start has passed.
   */
  #scheduleAll(worker: Worker, run: Run): void {
    for (const probe of worker.probes) {
      if (probe.isProbing || probe.timer !== undefined || this.#target(worker, probe) !== run) continue
      const isInJitter = this.#on.process.monotonic_ms() < probe.base_ms
      if (probe.kind === "readiness" && probe.state === "failure" && !isInJitter) {
        probe.base_ms = this.#on.process.monotonic_ms()
        if (probe.delay_ms === 0) this.#execute(worker, probe, run)
        else this.#arm(worker, probe)
      } else this.#arm(worker, probe)
    }
  }

  /**
   * The container instance that may be probed now, if any. A terminating pod gets only readiness probes, and a
   * container that has not started gets only its startup probe.
   */
  #target(worker: Worker, { isOnHold, kind, run }: Probe): Run | undefined {
    if (run === undefined || isOnHold) return undefined
    // The kubelet's own copy of the status is Failed from the start of an eviction, which ends every probe (doProbe).
    if (worker.state !== "syncing" && worker.rejection !== undefined) return undefined
    if (worker.state !== "syncing" && !this.#on.parts.probesWhileTerminating(kind)) return undefined
    return kind === "startup" || this.probeResults(worker, run).started ? run : undefined
  }

  #arm(worker: Worker, probe: Probe): void {
    const now_ms = this.#on.process.monotonic_ms()
    probe.timer = this.#on.process.after(probe.next_ms(now_ms) - now_ms, () => {
      probe.timer = undefined
      const run = this.#target(worker, probe)
      if (run === undefined) return
      // A probe goes by the pod's status, which has no exit while the worker is still stopping other containers.
      if (this.#runs(run) || (worker.state === "terminating" && worker.isBusy)) this.#execute(worker, probe, run)
    })
  }
  #runs(run: Run): boolean {
    return this.#on.runtime.view(run.pod.uid).containers.get(run.id)?.state === "running"
  }

  #execute(worker: Worker, probe: Probe, run: Run): void {
    const { container, kind, spec, timeout_ms } = probe
    const asked_ms = this.#on.process.monotonic_ms()
    const id = `${run.id}/${kind}/${probe.count++}`
    probe.isProbing = true
    const execution = this.#on.handlers.run(spec, worker.pod!, container, run, timeout_ms, id)
    this.#on.process.fork(Effect.match(Effect.retry(execution, { times: probeRetries - 1 }), {
      onSuccess: (outcome) => this.#completed(worker, probe, run, asked_ms, outcome),
      onFailure: () => this.#completed(worker, probe, run, asked_ms, undefined)
    }))
  }

  #completed(worker: Worker, probe: Probe, run: Run, asked_ms: number, outcome: Outcome | undefined): void {
    probe.isProbing = false
    const before = probe.state
    if (outcome?.isSuccess === false) {
      this.#on.journal.events?.unhealthy(worker.pod!, probe, outcome.why,
        this.#on.runtime.view(worker.uid).sandboxes.get(run.sandbox)?.ip)
    }
    // An outcome counts only for the instance that was probed, and only while the probe still applies.
    if (outcome !== undefined && this.#target(worker, probe) === run && probe.take(outcome)) {
      this.#on.journal.probe(worker, probe, outcome.isSuccess ? { type: "probe.succeeded", id: run.id, asked_ms }
        : { type: "probe.failed", id: run.id, asked_ms, why: outcome.why })
    }
    if (this.#target(worker, probe) === run) this.#arm(worker, probe)
    // The container may have exited during the probe.
    if (probe.run !== undefined && this.#runs(probe.run)) this.#scheduleAll(worker, probe.run)
    if (probe.state !== before) this.#changed(worker)
  }

  probeResults(worker: Worker, run: Pick<Run, "id" | "name">): ProbeResults {
    if (worker.probes.length === 0) return this.#withoutProbes(worker, run)
    let probeResults = healthy
    for (const { container, kind, run: probed, state } of worker.probes) {
      if (kind === "liveness" || container.name !== run.name) continue
      const isGood = probed?.id === run.id && (state === "passed" || state === "success")
      if (!isGood) probeResults = { started: probeResults.started && kind !== "startup", ready: false }
    }
    return probeResults
  }

  /** A container is ready, unless it was not before the kubelet's restart (setReadyStateOnKubeletRestart). */
  #withoutProbes({ pod, uid }: Worker, { id, name }: Pick<Run, "id" | "name">): ProbeResults {
    if (pod?.metadata.deletionTimestamp === undefined || hasCondition(pod.status, "Ready")) return healthy
    const hasProbe = lastingOf(pod.spec).some((one) => one.name === name && one.readinessProbe !== undefined)
    const started_ms = this.#on.runtime.view(uid).containers.get(id)?.started_ms ?? Infinity
    return { started: true, ready: !hasProbe || started_ms >= this.#started_ms - restartedProbes_ms }
  }

  /** The running containers that must be killed for a failed probe. */
  containersToKill(worker: Worker): ReadonlyArray<ProbeKill> {
    return worker.probes.flatMap(({ run, spec, state }) => {
      if (run === undefined || state !== "condemned" || !this.#runs(run)) return []
      const grace_s = spec.terminationGracePeriodSeconds ?? worker.pod!.spec.terminationGracePeriodSeconds
      return [{ run, grace_s }]
    })
  }

  /** Stops the probes of a pod that has terminated. */
  remove(worker: Worker): void {
    for (const probe of worker.probes) {
      probe.timer?.cancel()
      probe.run = undefined
    }
  }
}
