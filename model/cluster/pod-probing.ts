/**
 * Scope pod-probing: an unresponsive container is killed for its liveness probe and restarted, while a user may delete
 * the pod and its kubelet may crash.
 *
 * States: the committed pod, a chart of this scope: live, terminating (initial: live).
 * Time:   passes in seconds, with one probe in each. The failure threshold is 2, and the grace period 2 s.
 * Errors: only the crash, after which the kubelet lists and starts probing again.
 * Source: pkg/kubelet/prober/worker.go, kuberuntime_manager.go computePodActions, v1.36.
 *
 * The kubelet has a pod worker and the probe. The machine has two instances of the container, which survive the
 * kubelet.
 */
import { setup } from "xstate"
import type { At, Channel, Component, LocalStep, EventValue, Labels, Scope } from "#model/cluster/scope.ts"
import { charts as runtimeCharts } from "#model/container-runtime.ts"
import { charts as kubeletCharts } from "#model/kubelet.ts"

interface Size {
  readonly crashes: number
}

const uid = "p"
const second_ms = 1_000
const grace_s = 2
const stopping: EventValue = { type: "container.stopping", grace_ms: grace_s * second_ms }

const pod: Component = {
  chart: setup({ types: { events: {} as { type: "pod.deleted" } } }).createMachine({
    initial: "live",
    states: {
      live: { description: "Its containers should run.", on: { "pod.deleted": "terminating" } },
      terminating: { description: "A user has deleted it." }
    }
  }),
  does: ({ state }) => state === "live" ? [{ event: { type: "pod.deleted" }, fair: false }] : []
}

const up: ReadonlyArray<unknown> = ["running", "stopping", "killed"]
const isUp = (at: At, run: "first" | "next"): boolean => up.includes(at(run).state)
const isSyncing = (at: At): boolean => at("worker").state === "syncing"

const worker: Component = {
  chart: kubeletCharts["kubelet.podWorker"], entity: uid,
  begins: [{ type: "podWorker.started", namespace: "default", pod: uid }],
  does: ({ state }) => state === "terminating"
    ? [{ event: { type: "podWorker.terminated" }, if: (at) => !isUp(at, "first") && !isUp(at, "next") }]
    : state === "terminated" ? [{ event: { type: "podWorker.finished" } }] : []
}

/** Probes the first instance, which never responds. The second is healthy and is not probed. */
const probe: Component = {
  chart: kubeletCharts["kubelet.probe"], entity: `${uid}/main/liveness`,
  instants: ["notBefore_ms", "rowSince_ms"], horizon_ms: 5 * second_ms,
  canonical: (context, state) => state === "condemned" ? { ...context, notBefore_ms: 0 } : context,
  does: ({ state }) => {
    const mayAsk = (at: At): boolean => isSyncing(at) && at("first").state === "running"
    return state === "none" ? [{ if: mayAsk, event: { type: "probe.began", id: "first", kind: "liveness",
      started_ms: 0, delay_ms: 0, period_ms: second_ms, timeout_ms: second_ms, successThreshold: 1,
      failureThreshold: 2 } }]
      : state !== "success" ? []
        : [{ if: mayAsk, event: { type: "probe.failed", id: "first", asked_ms: 0, why: "timedOut" } }]
  }
}

/** A container instance, with its own steps and those that the kubelet requests. */
const runOf = (asked: ReadonlyArray<LocalStep>, begins: ReadonlyArray<EventValue> = []): Component => ({
  chart: runtimeCharts["container-runtime.container"], begins,
  instants: ["started_ms", "sigterm_ms", "killNotBefore_ms"], horizon_ms: 3 * second_ms,
  canonical: (context, state) => state === "stopping" ? { ...context, started_ms: 0 }
    : { ...context, started_ms: 0, sigterm_ms: 0, killNotBefore_ms: 0 },
  does: ({ state }) => [
    ...asked,
    ...(state !== "stopping" ? [] : [
      { event: { type: "container.exited", reason: "exited", exitCode: 0, finished_ms: 0 } },
      { event: { type: "container.killed" } }
    ]),
    ...(state !== "killed" ? []
      : [{ event: { type: "container.exited", reason: "killed", exitCode: 137, signal: 9, finished_ms: 0 } }])
  ]
})
const created: EventValue = { type: "container.created", program: { kind: "server", stop_ms: second_ms } }
const first = runOf([{ event: stopping, if: (at) => isSyncing(at) && at("probe").state === "condemned"
  && at("first").state === "running" }], [created, { type: "container.started" }])
const next = runOf([
  { event: created, if: (at) => isSyncing(at) && at("first").state === "exited" },
  { event: { type: "container.started" }, if: isSyncing }
])

const terminating: EventValue = { type: "podWorker.terminating", grace_s, reason: "deleted" }
const stops = { "podWorker.terminating": () => stopping }
const channels: Readonly<Record<string, Channel>> = {
  shown: { from: "pod", to: "worker", kind: "stream", capacity: 2, sends: { "pod.deleted": () => terminating } },
  stopsFirst: { from: "worker", to: "first", kind: "joint", refused: "dropped", sends: stops },
  stopsNext: { from: "worker", to: "next", kind: "joint", refused: "dropped", sends: stops }
}
/** The event that a restarted kubelet derives from its initial list. */
const listed = (at: At): EventValue => at("pod").state === "live"
  ? { type: "podWorker.started", namespace: "default", pod: uid } : terminating

const labels: Labels = {
  "two runs of a container are never up at once": { id: "pod-probing.one-run-at-a-time" },
  "nothing of a pod runs whose worker has seen it end": {
    id: "pod-probing.nothing-runs-after-termination",
    says: "no container runs after the pod worker has seen the pod terminate"
  },
  "a pod is deleted while its container is stopped for its probe": {
    id: "pod-probing.deleted-during-probe-kill",
    says: "a pod is deleted while its container is being stopped for a failed probe"
  },
  "a kubelet begins anew while its container is stopped": {
    id: "pod-probing.kubelet-restarted-during-stop",
    says: "the kubelet restarts while a container is being stopped"
  },
  "a container is followed by another": { id: "pod-probing.container-restarted", says: "a container is restarted" },
  "a container that answers nothing is stopped":
    { id: "pod-probing.unresponsive-container-stopped", says: "an unresponsive container is eventually stopped" },
  "a deleted pod comes to its end":
    { id: "pod-probing.deleted-pod-terminates", says: "a deleted pod eventually terminates" }
}

export const podProbing = ({ crashes }: Size): Scope => ({
  name: "pod-probing",
  says: "a container that hangs and is probed, a user who may delete its pod, a kubelet that crashes",
  components: { pod, worker, probe, first, next },
  channels,
  ticks_ms: [second_ms],
  faults: { crashes: { kubelet: { of: ["worker", "probe"], times: crashes,
    then: (at) => [{ through: "shown", message: listed(at) }] } } },
  labels,
  always: {
    "two runs of a container are never up at once": (at) => !isUp(at, "first") || !isUp(at, "next"),
    "nothing of a pod runs whose worker has seen it end": (at) =>
      !["terminated", "finished"].includes(at("worker").state as string) || (!isUp(at, "first") && !isUp(at, "next"))
  },
  sometimes: {
    "a pod is deleted while its container is stopped for its probe": (at) =>
      at("worker").state === "terminating" && at("probe").state === "condemned" && at("first").state === "stopping",
    "a kubelet begins anew while its container is stopped": (at) =>
      at("worker").state === "none" && at("first").state === "stopping",
    "a container is followed by another": (at) => at("next").state === "running"
  },
  leadsTo: {
    "a container that answers nothing is stopped": {
      from: (at) => at("first").state === "running", to: (at) => at("first").state === "exited" },
    "a deleted pod comes to its end": {
      from: (at) => at("pod").state === "terminating", to: (at) => at("worker").state === "finished" }
  }
})
