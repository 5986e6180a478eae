/** The sandboxes and the containers that a runtime starts follow the kubelet's rules, and none starts late. */
import type { Line } from "#model/events.ts"
import { specification, type View, type Write } from "#model/kubelet/starts/decision.ts"
import { crashLoopBackOff_ms, runtimeRequestTimeout_ms } from "#model/limits/kubelet.ts"
import { hasDeviceClaims } from "#model/objects/devices.ts"
import type { Container, Pod } from "#model/objects/pod.ts"
import { sidecarsOf } from "#model/objects/pod/roles.ts"
import { isActive } from "#model/pod/phase.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import type { History } from "#properties/framework/history.ts"
import { kubeletComponent, runtimeViewOf, uidsOn } from "#properties/kubernetes/kubelet/component.ts"
import {
  kubeletOf,
  machineOf,
  nextSync_ms,
  podUidOf,
  prompt_ms,
  wasPaused
} from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import { Manifests, podOrStatic } from "#properties/kubernetes/kubelet/manifests.ts"
import { NodeFaults } from "#properties/kubernetes/kubelet/node-faults.ts"
import { hasRefusedContainer } from "#properties/framework/obstacles/refusals.ts"
import { type Run, Runs } from "#properties/kubernetes/kubelet/runs.ts"
import { type Exemption, type Property, sharing } from "#properties/framework/property.ts"
import { allowed, prompt } from "#properties/framework/specification/checks.ts"
import type { Decision, Postponement } from "#properties/framework/specification/component.ts"
import type { NodeObserver } from "#properties/framework/specification/node-component.ts"
import { referencesOf } from "#model/objects/pod/references.ts"
import { Waits } from "#properties/kubernetes/kubelet/waits.ts"
import { endOf_ms, postponementsOf } from "#properties/kubernetes/kubelet/waits/wait.ts"
import { Pulls } from "#properties/kubernetes/kubelet/waits/pulls.ts"

/** True if the runtime may have taken long for a call that it completes now. */
const mayBeSlow = (history: History, { actor, at_ms }: Line): boolean => {
  const faults = history.part(NodeFaults)
  const since_ms = at_ms - runtimeRequestTimeout_ms
  const isDiskSlow = faults.disk(machineOf(actor)).some(({ to_ms }) => to_ms >= since_ms)
  return isDiskSlow || faults.latency_ms(machineOf(actor), since_ms) > 0
}

/**
 * The first version in which the pod is terminal, terminating or removed, if the kubelet had observed it when it made
 * the call that created the sandbox or the container. A call that follows the kubelet's first list was made after it.
 */
const observedEnd = (
  history: History,
  created: Line,
  uid: string
): { readonly object: Pod | undefined } | undefined => {
  const end = history.now.pods.versions(uid).find(({ object }) => object === undefined || !isActive(object))
  const report = end && history.informers.observed(kubeletOf(created.actor), "pods", end.revision)
  if (report === undefined || wasPaused(history, created.actor, report.at_ms)) return undefined
  const mayBeEarlier =
    report.by !== "initial" || (created.event.type === "sandbox.created" && mayBeSlow(history, created))
  const blocked_ms = endOf_ms(history.part(Waits).beforeTermination(history.now.pods.known(uid)!)) - report.at_ms
  const call_ms = mayBeEarlier ? Math.max(runtimeRequestTimeout_ms, blocked_ms + prompt_ms) : 0
  return created.at_ms > report.at_ms + call_ms ? end : undefined
}

/**
 * True if the sync that killed this instance for a failed probe may have failed to start the next one. Only that sync
 * restarts the container whatever its exit code. A later sync sees an ordinary exit, and applies the restart policy.
 * For example, a container that exits with 0 under OnFailure stays terminated if the disk was read-only at its kill.
 * Source: computePodActions in pkg/kubelet/kuberuntime/kuberuntime_manager.go, v1.36.
 */
const mayHaveFailedToReplace = (history: History, { created, machine, podUid, probeFailure }: Run): boolean => {
  const since_ms = probeFailure!.at_ms
  const faults = history.part(NodeFaults)
  const runtime = `container-runtime/${machine}`
  const outages = [...faults.disk(machine), ...history.processes.periods(runtime, "over")]
  const sandbox = history
    .part(Runs)
    .sandboxes(podUid)
    .find(({ id }) => id === created.event.sandbox)
  const mayTimeOut =
    faults.latency_ms(machine, since_ms) >= runtimeRequestTimeout_ms ||
    [runtime, `kubelet/${machine}`].some((process) => wasPaused(history, process, since_ms))
  return mayTimeOut || sandbox?.isReady !== true || outages.some(({ to_ms }) => to_ms >= since_ms)
}

const crashLoopBackOff: Exemption = {
  name: "crash-loop-back-off",
  reason: "Kubernetes' kubelet reports that a container waits for its restart only with the pod's next sync."
}

class StartObserver {
  readonly #history: History
  readonly #kubelets: Kubelets
  readonly #runs: Runs
  readonly #waits: Waits
  /** By kubelet and uid: the rejections and the terminations. Unlike those in the history, they outlast the worker. */
  readonly #endings = new ByActor<ReadonlyArray<Line>>()

  constructor(history: History) {
    this.#history = history
    this.#kubelets = history.part(Kubelets)
    this.#waits = history.part(Waits)
    this.#runs = history.part(Runs)
    history.part(Manifests)
    history.part(NodeFaults)
  }

  /** True if the kubelet had begun to end the pod when it made the call that the runtime completes in this event. */
  #wasTerminating(line: Line, created: Line, uid: string): boolean {
    const history = this.#history
    const { actor, at_ms, event } = line
    const isSandbox = event.type === "sandbox.created"
    const all = this.#endings.get(kubeletOf(actor), uid) ?? []
    const last = all.findLast((ending) => isSandbox || ending.event.type === "podWorker.terminating")
    if (last === undefined) return false
    // A restarted kubelet does not know that its predecessor rejected or evicted the pod, or considered it finished.
    const isCommitted =
      last.event.type === "podWorker.terminating" && !["finished", "evicted"].includes(last.event.reason)
    if (!isCommitted && last.seq < (history.processes.get(last.actor)?.started ?? 0)) return false
    if (!isSandbox)
      return !all.some((ending) => created.seq < ending.seq && wasPaused(history, actor, ending.at_ms, ending.at_ms))
    // The kubelet does not wait for a sandbox that it has cancelled, and stops it once the runtime lists it.
    const call_ms = mayBeSlow(history, line) ? runtimeRequestTimeout_ms : prompt_ms
    return at_ms - last.at_ms > call_ms && !wasPaused(history, actor, last.at_ms)
  }

  readonly decisionAt = (line: Line): Decision<View, Write> | undefined => {
    const { actor, entity, event } = line
    if (event.type !== "sandbox.created" && event.type !== "container.started") return undefined
    const history = this.#history
    const run = this.#runs.get(entity)
    const latest = podOrStatic(history, event.podUid)
    const write: Write =
      event.type === "sandbox.created"
        ? { type: event.type }
        : { type: event.type, name: event.name, sandbox: run?.created.event.sandbox ?? "" }
    if (latest === undefined) {
      const metadata = { name: event.pod, namespace: event.namespace, uid: event.podUid }
      return { write, subject: { kind: "Pod", metadata } as Pod, isExact: true, someView: () => false }
    }
    const created = run?.created ?? line
    const end = observedEnd(history, created, event.podUid)
    const active = history.now.pods.versions(event.podUid).findLast(({ object }) => object && isActive(object))?.object
    const { runs, sandboxes } = runtimeViewOf(history, event.podUid)
    const view: View = {
      node: machineOf(actor),
      pod: end?.object ?? active ?? latest,
      isTerminating:
        (end !== undefined && end.object === undefined) || this.#wasTerminating(line, created, event.podUid),
      runs: runs.filter(({ id }) => id !== entity),
      sandboxes: sandboxes.filter(({ id }) => id !== entity),
      isWaiting: false,
      killedForProbe: []
    }
    return { write, subject: latest, isExact: true, someView: (allows) => allows(view) }
  }

  readonly subjectsAt = (line: Line): ReadonlyArray<string> => {
    const { actor, entity, event } = line
    if (event.type === "image.removed" || event.type === "image.pullFailed")
      return uidsOn(this.#history, machineOf(actor))
    // The manifest of a static pod is back.
    if (event.type === "podWorker.started" && event.isStatic === true) this.#endings.take(actor, entity)
    if (event.type === "podWorker.terminating" || event.type === "podWorker.rejected") {
      this.#endings.set(actor, entity, [...(this.#endings.get(actor, entity) ?? []), line])
    }
    return ["podUid" in event ? event.podUid : podUidOf(entity)]
  }

  /** The containers after a sidecar wait for its startup probe, and for its restart if it has failed. */
  #mayBeUnstarted({ metadata }: Pod, { name, startupProbe }: Container): boolean {
    const run = this.#runs.ofPod(metadata.uid, name).at(-1)
    if (run === undefined) return false
    return startupProbe !== undefined || run.started === undefined || run.stops.length + run.exits.length > 0
  }

  /** True if a container may lack something, which other properties check. */
  #mayWait(pod: Pod): boolean {
    return (
      referencesOf(pod.spec).length > 0 ||
      hasDeviceClaims(pod) ||
      endOf_ms(this.#waits.ofVolumes(pod)) === Infinity ||
      hasRefusedContainer(pod.spec) ||
      sidecarsOf(pod.spec).some((sidecar) => this.#mayBeUnstarted(pod, sidecar)) ||
      this.#history.part(Pulls).mayLackImage(pod)
    )
  }

  readonly waits: NonNullable<NodeObserver<View, Write>["waits"]> = (pod, work) => [
    ...postponementsOf(this.#waits.ofWorker(pod as Pod)),
    ...(work.name === "restart" ? this.#backOffs(pod as Pod) : [])
  ]

  /** A worker that is blocked at an exit finds the back-off only after the waits of its current sync. */
  #noticed_ms(pod: Pod, exit_ms: number): number {
    let free_ms = exit_ms
    for (const { from_ms, to_ms } of this.#waits.beforeTermination(pod).toSorted((a, b) => a.from_ms - b.from_ms)) {
      if (from_ms <= free_ms + prompt_ms) free_ms = Math.max(free_ms, to_ms)
    }
    return free_ms
  }

  #backOffs(pod: Pod): ReadonlyArray<Postponement> {
    const latest = new Map(this.#runs.ofPod(pod.metadata.uid).map((run) => [run.name, run]))
    return [...latest.values()].flatMap(({ attempt, exits: [exit] }) => {
      if (exit === undefined || attempt === 0) return []
      return {
        exemption: crashLoopBackOff,
        until_ms: this.#noticed_ms(pod, exit.at_ms) + nextSync_ms(crashLoopBackOff_ms * 2 ** (attempt - 1))
      }
    })
  }

  readonly viewOf: NodeObserver<View, Write>["viewOf"] = (_, subject) => {
    const pod = subject as Pod
    const { uid } = pod.metadata
    const node = pod.spec.nodeName!
    const worker = this.#kubelets.worker(`kubelet/${node}`, uid)
    const admitted = worker?.admitted?.seq ?? Infinity
    const killed = this.#runs
      .ofPod(uid)
      .filter(({ probeFailure, stops }) => stops.length > 0 && (probeFailure?.seq ?? -1) > admitted)
      .filter((run) => !mayHaveFailedToReplace(this.#history, run))
    return {
      node,
      pod,
      isTerminating: worker?.state !== "syncing" || worker.evictions.length > 0,
      ...runtimeViewOf(this.#history, uid),
      isWaiting: this.#mayWait(pod),
      killedForProbe: killed.map(({ id }) => id)
    }
  }
}

const starter = kubeletComponent<View, Write>(
  {
    decides: "starts",
    specification,
    events: [
      "sandbox.created",
      "sandbox.stopped",
      "container.created",
      "container.started",
      "container.exited",
      "container.removed",
      "podWorker.started",
      "podWorker.rejected",
      "podWorker.terminating",
      "shortage.evicted",
      "containerStatus.pullFailed",
      "volume.mounted",
      "image.pullFailed",
      "image.removed"
    ],
    outputs: ["sandbox.created", "container.started"],
    needs: [...Runs.needs, ...Kubelets.needs, ...Manifests.needs, ...NodeFaults.needs, "informers"]
  },
  (history) => new StartObserver(history)
)

const trust = {
  taken:
    "that it has admitted the pod and has not begun to end it: both decisions have rules of their own; its " +
    "informer's revision: the cache must match the committed state at that revision, and must catch up"
}

export const starts: ReadonlyArray<Property> = sharing<Property>({ trust }, [
  allowed(starter, {
    id: "kubelet.no-start-in-terminal-pod",
    aliases: [
      "kubelet.no-start-after-termination",
      "kubelet.runs-only-bound-pods",
      "kubelet.init-containers-run-first"
    ],
    invariants: [38, 43, 44, 48],
    says: "a sandbox or a container starts only for an active pod of its node, and only after the init containers",
    conditions: { "sandbox.created": "all", "container.started": "all" }
  }),
  prompt(starter, {
    id: "kubelet.container-started-promptly",
    says: "a container starts within seconds once it is due, or is reported as waiting",
    work: { start: "container.started", restart: "container.started" }
  })
])
