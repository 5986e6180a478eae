/**
 * Scope pod-termination: a user deletes a running pod, on a node whose kubelet may crash.
 *
 * States: the status manager, a chart of this scope: untold, reporting, told, deleting, done (initial: untold).
 * Time:   passes in seconds; the grace period is 2 s.
 * Errors: a lost request or response is `request.lost`; a rejected request had already taken effect.
 * Source: pkg/kubelet/status/status_manager.go, v1.36.
 *
 * The scope has the committed pod, the kubelet's pod worker and status manager, and the container, which survives the
 * kubelet. A request times out only when neither it nor its response is in flight.
 */
import { setup } from "xstate"
import { podCreated, podUpdated, podDeleted, type PodVersion } from "#model/cluster/objects.ts"
import type { Channel, Component, LocalStep, EventValue, Labels, Scope, View } from "#model/cluster/scope.ts"
import { charts as runtimeCharts } from "#model/container-runtime.ts"
import { charts as kubeletCharts } from "#model/kubelet.ts"
import { charts as podCharts } from "#model/pod.ts"

interface Size {
  /** "server" exits a second after SIGTERM; "stubborn" only on SIGKILL. */
  readonly program: "server" | "stubborn"
  readonly crashes: number
  readonly losses: number
}

const pod = "p"
const grace_s = 2
const phase = "Failed"
const running: PodVersion = { revision: 2, node: "n", phase: "Running" }
const deleted: PodVersion = { revision: 3, node: "n", phase: "Running", generation: 2, grace_s }
const ended: PodVersion = { ...deleted, revision: 4, phase }
const released: PodVersion = { ...ended, revision: 5, grace_s: 0 }

const object: Component = {
  chart: podCharts["pod.pod"], entity: pod,
  begins: [podCreated(pod, { revision: 1, node: "n" }), podUpdated(pod, { revision: 1, node: "n" }, running)],
  does: ({ context }) => context.revision === running.revision
    ? [{ event: podUpdated(pod, running, deleted), fair: false }]
    // The API server removes an object with grace period 0 and no finalizers.
    : context.revision === released.revision ? [{ event: podDeleted(pod, { ...released, revision: 6 }) }] : []
}
const lifeOf = (view: View): string => (view.state as { readonly life: string }).life

/** What one incarnation of the kubelet has reported about the pod's termination. */
const status = setup({ types: { events: {} as { type: string } } }).createMachine({
  initial: "untold",
  states: {
    untold: { description: "The final status is not written yet.", on: { "end.reported": "reporting" } },
    reporting: { description: "The final status is in flight.", on: { "end.taken": "told", "request.lost": "untold" } },
    told: { description: "The final status is committed.", on: { "deletion.asked": "deleting" } },
    deleting: { description: "The DELETE is in flight.", on: { "deletion.taken": "done", "request.lost": "told" } },
    done: { description: "The object is gone, or about to." }
  }
})

const statusManager: Component = {
  chart: status,
  does: ({ state }) => {
    const lost: LocalStep = { event: { type: "request.lost" },
      if: (at) => at.underWay("requests") === 0 && at.underWay("answers") === 0 }
    switch (state) {
      case "untold": return [{ event: { type: "end.reported" }, if: (at) => at("worker").state === "finished" }]
      case "told": return [{ event: { type: "deletion.asked" }, if: (at) => at("worker").state === "finished" }]
      case "reporting": case "deleting": return [lost]
      default: return []
    }
  }
}

const worker: Component = {
  chart: kubeletCharts["kubelet.podWorker"], entity: pod,
  begins: [{ type: "podWorker.started", namespace: "default", pod }],
  does: ({ state }) => state === "terminating"
    ? [{ event: { type: "podWorker.terminated" }, if: (at) => at("container").state === "exited" }]
    : state === "terminated" ? [{ event: { type: "podWorker.finished" } }]
      // Housekeeping: the pod is gone from the node and from the API.
      : state === "finished" ? [{ event: { type: "podWorker.forgotten" },
        if: (at) => lifeOf(at("pod")) === "removed" && at.underWay("shown") === 0 }] : []
}

const containerOf = ({ program }: Size): Component => ({
  chart: runtimeCharts["container-runtime.container"],
  begins: [{ type: "container.created", program: { kind: program, stop_ms: 1_000 } }, { type: "container.started" }],
  instants: ["started_ms", "sigterm_ms", "killNotBefore_ms"], horizon_ms: 3_000,
  canonical: (context, state) => state === "stopping" ? { ...context, started_ms: 0 }
    : { ...context, started_ms: 0, sigterm_ms: 0, killNotBefore_ms: 0 },
  does: ({ state }) => {
    const exit = (reason: string, exitCode: number, signal: object = {}): LocalStep =>
      ({ event: { type: "container.exited", reason, exitCode, finished_ms: 0, ...signal } })
    return state === "stopping" ? [exit("exited", 0), { event: { type: "container.killed" } }]
      : state === "killed" ? [exit("killed", 137, { signal: 9 })] : []
  }
})

const terminating = { type: "podWorker.terminating", grace_s, reason: "deleted" }
/** The pod worker's events for an observed version of the pod. */
const workerEventsFor = (life: string): ReadonlyArray<EventValue> => life === "terminating" ? [terminating]
  : life === "live" ? [{ type: "podWorker.started", namespace: "default", pod }]
    : [{ type: "podWorker.forgotten" }, { ...terminating, reason: "orphan" }]

const channels: Readonly<Record<string, Channel>> = {
  shown: { from: "pod", to: "worker", kind: "stream", capacity: 4, sends: {
    "object.updated": ({ before, after }) =>
      lifeOf(before) !== lifeOf(after) ? workerEventsFor(lifeOf(after)) : undefined,
    "object.deleted": () => ({ type: "podWorker.forgotten" }) } },
  stop: { from: "worker", to: "container", kind: "joint", refused: "dropped", sends: {
    "podWorker.terminating": () => ({ type: "container.stopping", grace_ms: grace_s * 1000 }) } },
  requests: { from: "status", to: "pod", kind: "datagram", lossy: true, capacity: 2, sends: {
    "end.reported": () => podUpdated(pod, deleted, ended),
    "deletion.asked": () => podUpdated(pod, ended, released) },
  // A rejection means that the write had already happened or the pod is gone. Both count as success.
  refused: { through: "answers", with: ({ revision }) => responseEvent(revision as number) } },
  answers: { from: "pod", to: "status", kind: "stream", lossy: true, capacity: 2, sends: {
    "object.updated": ({ event }) => (event["revision"] as number) > deleted.revision
      ? responseEvent(event["revision"] as number) : undefined } },
  posted: { from: "status", to: "worker", kind: "joint", refused: "dropped", sends: {
    "end.taken": () => ({ type: "podStatus.posted", phase, ready: false, revision: ended.revision }),
    "deletion.taken": () => ({ type: "podStatus.deleted", uid: pod, phase }) } }
}
const responseEvent = (revision: number): EventValue =>
  ({ type: revision === ended.revision ? "end.taken" : "deletion.taken" })

const labels: Labels = {
  "the object is removed only after its container has stopped": {
    id: "pod-termination.removed-after-stop",
    says: "the pod object is removed only after its container has stopped"
  },
  "no container of a finished worker runs":
    { id: "pod-termination.finished-worker-runs-nothing", says: "no container runs once its pod worker has finished" },
  "the object is removed": { id: "pod-termination.pod-removed", says: "the pod object is removed" },
  "a deleted pod is eventually removed": { id: "pod-termination.deleted-pod-removed" },
  "the kubelet forgets it":
    { id: "pod-termination.worker-forgotten", says: "the kubelet eventually forgets a removed pod" }
}

export const podTermination = (size: Size): Scope => ({
  name: `pod-termination-${size.program}`,
  says: `a deleted pod of a ${size.program}, a kubelet that crashes, messages that are lost`,
  components: { pod: object, worker, status: statusManager, container: containerOf(size) },
  channels,
  ticks_ms: [1_000],
  faults: { losses: size.losses, crashes: { kubelet: { of: ["worker", "status"], times: size.crashes,
    then: (at) => workerEventsFor(lifeOf(at("pod"))).map((message) => ({ through: "shown", message })) } } },
  labels,
  always: {
    "the object is removed only after its container has stopped": (at) =>
      lifeOf(at("pod")) !== "removed" || at("container").state === "exited",
    "no container of a finished worker runs": (at) =>
      at("worker").state !== "finished" || at("container").state === "exited"
  },
  sometimes: { "the object is removed": (at) => lifeOf(at("pod")) === "removed" },
  leadsTo: {
    "a deleted pod is eventually removed": {
      from: (at) => lifeOf(at("pod")) === "terminating", to: (at) => lifeOf(at("pod")) === "removed" },
    "the kubelet forgets it": {
      from: (at) => lifeOf(at("pod")) === "removed", to: (at) => at("worker").state === "none" }
  }
})
