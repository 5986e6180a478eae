/**
 * What a kubelet does because of a probe follows its rules, and nothing comes late. Readiness comes from the committed
 * pods, and stops from the runtime's events. The kubelet is trusted only for when it began to terminate a pod.
 */
import type { Line } from "#model/events.ts"
import { isOn } from "#model/kinds/releases.ts"
import { type Instance, specification, type View, type Write } from "#model/kubelet/probes/decision.ts"
import type { Pod } from "#model/objects/pod.ts"
import { containersOf } from "#model/objects/pod/roles.ts"
import { isActive, isOver, isReady } from "#model/pod/phase.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { request_ms } from "#properties/framework/history/bounds.ts"
import { type Exemption, type Property, sharing, simulatorOnly, sometimes } from "#properties/framework/property.ts"
import { allowed, prompt } from "#properties/framework/specification/checks.ts"
import type { Decision } from "#properties/framework/specification/component.ts"
import type { NodeObserver } from "#properties/framework/specification/node-component.ts"
import { kubeletComponent } from "#properties/kubernetes/kubelet/component.ts"
import { processRestart, recentChange, runtimeDisturbed } from "#properties/kubernetes/kubelet/exemptions.ts"
import { statusesOf } from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import { NodeFaults } from "#properties/kubernetes/kubelet/node-faults.ts"
import {
  instanceAt,
  instanceInStatus,
  isReadyIn,
  runningInstance,
  sent_ms,
  terminatingInstance
} from "#properties/kubernetes/kubelet/probe-views.ts"
import { containerOf } from "#properties/kubernetes/kubelet/programs.ts"
import { Runs, specOf, type StartedRun } from "#properties/kubernetes/kubelet/runs.ts"
import { Waits } from "#properties/kubernetes/kubelet/waits.ts"
import { postponementsOf, endOf_ms } from "#properties/kubernetes/kubelet/waits/wait.ts"

type ProbeDecision = Decision<View, Write>

const probesEnded: Exemption = {
  name: "probes-ended",
  reason: "A kubelet probes no pod that has failed or that it found terminating. A container without probes is ready."
}
const lateRequest: Exemption = {
  name: "late-request",
  reason: "A request that was delayed can take effect after newer ones, because nothing fences it."
}

/** `exemption` applies only if the rules do not allow the write. */
const decisionOf = (
  subject: Pod,
  write: Write,
  instances: ReadonlyArray<Instance>,
  exemption?: Exemption
): ProbeDecision => ({
  write,
  subject,
  isExact: true,
  someView: (allows) => allows({ instances }) || (exemption ?? false)
})

/** True if the runtime may be late in reporting the run's exit, or may have failed an exec probe. */
const isRuntimeDisturbed = (history: History, { machine, started: { at_ms } }: StartedRun): boolean => {
  const runtime = `container-runtime/${machine}`
  const outages = [...history.processes.periods(runtime, "paused"), ...history.processes.periods(runtime, "over")]
  return history.part(NodeFaults).latency_ms(machine, at_ms) > 0 || outages.some(({ to_ms }) => to_ms >= at_ms)
}

/** An earlier kubelet's requests cannot refer to a container that started after the current one admitted the pod. */
const isPodTerminating = (kubelets: Kubelets, { machine, podUid, started }: StartedRun): boolean => {
  const { admitted, terminations = [] } = kubelets.worker(machine, podUid) ?? {}
  if (terminations.length > 0) return true
  const isKnownToEarlier = admitted === undefined || started.seq < admitted.seq
  return isKnownToEarlier && kubelets.terminations(machine, podUid).length > 0
}

/** A pod that is only deleted keeps its readiness probes, unless its kubelet has restarted. */
const mayLackProbes = (history: History, pod: Pod, runs: ReadonlyArray<StartedRun>): boolean => {
  const kubelet = `kubelet/${pod.spec.nodeName}`
  const terminations = history.part(Kubelets).terminations(kubelet, pod.metadata.uid)
  if (isOver(pod) || pod.status.conditions?.some(({ reason }) => reason === "PodFailed") === true) return true
  if (terminations.some(({ event }) => event.reason !== "deleted")) return true
  const started_ms = history.processes.get(kubelet)?.started_ms ?? 0
  return !isActive(pod) && runs.some(({ created }) => created.at_ms < started_ms)
}

/** A restarted kubelet takes the readiness from the pod, which must have been Ready in its cache. */
const mayHaveRestartedUnready = ({ now, processes }: History, run: StartedRun): boolean => {
  const restarted_ms = processes.get(`kubelet/${run.machine}`)?.started_ms ?? 0
  const versions = now.pods.versions(run.podUid)
  const isRecent = (index: number): boolean => versions[index + 1]!.at_ms >= restarted_ms - sent_ms
  const wasUnready = versions.slice(0, -1).some(({ object }, index) => isRecent(index) && !isReady(object!))
  return restarted_ms > run.started.at_ms && wasUnready
}

/** Before 1.35 a restarted kubelet begins with failed probes, so a container's first loss of readiness is valid. */
const mayHaveBeenReset = ({ now, processes, simulatedRelease }: History, run: StartedRun): boolean => {
  if (!isOn("ChangeContainerStatusOnKubeletRestart", simulatedRelease)) return false
  const restarted_ms = processes.get(`kubelet/${run.machine}`)?.started_ms ?? 0
  const earlier = now.pods.versions(run.podUid).slice(0, -1)
  const hasStayedReady = earlier.every(({ at_ms, object }) => at_ms < restarted_ms || isReadyIn(object!, run.id))
  return restarted_ms > run.started.at_ms && hasStayedReady
}

/** Why a container may have lost its readiness although its program passes its probe. */
const whyUnready = (history: History, line: Line, runs: ReadonlyArray<StartedRun>): Exemption | undefined => {
  if (runs.length === 0) return undefined
  // A status patch has no resourceVersion, so one that was delayed overwrites a newer status.
  if (history.requests.of(line).some(({ at_ms }) => line.at_ms - at_ms > request_ms)) return lateRequest
  if (runs.some((run) => isRuntimeDisturbed(history, run))) return runtimeDisturbed
  const isOfRestart = (run: StartedRun): boolean =>
    mayHaveRestartedUnready(history, run) || mayHaveBeenReset(history, run)
  return runs.some(isOfRestart) ? processRestart : undefined
}

const readinessAt = (history: History, line: Line): ProbeDecision | undefined => {
  const change = committed(line, "pods")
  if (change?.type !== "object.updated") return undefined
  const { object: pod, previous } = change
  const ready: Array<StartedRun> = []
  const unready: Array<StartedRun> = []
  for (const { containerID = "", name, ready: isNowReady, state } of statusesOf(pod)) {
    const run = isNowReady === isReadyIn(previous, containerID) ? undefined : history.part(Runs).executed(containerID)
    if (run === undefined) continue
    const { readinessProbe, startupProbe } = containerOf(pod, name) ?? {}
    const isLive = run.stops.length === 0 && history.containers.ofUid(run.podUid).some(({ id }) => id === run.id)
    if (isNowReady && (readinessProbe ?? startupProbe) !== undefined) ready.push(run)
    if (!isNowReady && isLive && state.running !== undefined && !isOver(pod)) unready.push(run)
  }
  if (ready.length + unready.length === 0) return undefined

  const names = (runs: ReadonlyArray<StartedRun>): ReadonlyArray<string> => runs.map(({ name }) => name)
  const instances = [...ready, ...unready].map((run) => instanceInStatus(history, run, containerOf(pod, run.name)!))
  const hasNoProbes = mayLackProbes(history, pod, [...ready, ...unready])
  const exemption = hasNoProbes ? probesEnded : whyUnready(history, line, unready)
  return decisionOf(
    pod,
    { type: "readiness.written", ready: names(ready), unready: names(unready) },
    instances,
    exemption
  )
}

/**
 * The containers of a deleted pod that must stop being ready if they fail their probe, so that they stop serving in
 * EndpointSlices. SyncTerminatingPod removes the readiness probes only after all containers have stopped. A sidecar is
 * left out, because its probe ends if the other containers had finished when the termination began. A container that is
 * not ready is left out too, because its startup probe may never have passed.
 */
const terminatingInstances = (history: History, pod: Pod, runs: ReadonlyArray<StartedRun>): ReadonlyArray<Instance> => {
  if (pod.metadata.deletionTimestamp === undefined || mayLackProbes(history, pod, runs)) return []
  return runs.flatMap((run) => {
    const container = pod.spec.containers.find(({ name }) => name === run.name)
    return container === undefined || !isReadyIn(pod, run.id) ? [] : terminatingInstance(history, run, container, pod)
  })
}

class ProbeObserver {
  readonly #history: History
  readonly #runs: Runs
  /** By container: its first stop in a running pod. Only its exit shows whether it was still alive then. */
  readonly #stops = new Map<string, { readonly clock_ms: number; readonly decision: ProbeDecision }>()

  constructor(history: History) {
    this.#history = history
    this.#runs = history.part(Runs)
    history.part(NodeFaults)
  }

  #ofInstance(run: StartedRun, type: "container.stopping" | "container.condemned", clock_ms: number): ProbeDecision {
    const history = this.#history
    const instance = instanceAt(history, run, specOf(history, run)!, clock_ms)
    // The probes of a container that is ending fail until the kubelet learns of its exit.
    const mayBeEnding = run.stops.length + run.exits.length > 0 || isRuntimeDisturbed(history, run)
    const exemption = type === "container.condemned" && mayBeEnding ? recentChange : undefined
    return decisionOf(history.now.pods.known(run.podUid)!, { type, name: run.name }, [instance], exemption)
  }

  readonly decisionAt = (line: Line): ProbeDecision | undefined => {
    const { clock_ms, entity, event, state } = line
    if ("object" in event) return readinessAt(this.#history, line)
    const run = this.#runs.executed(event.type === "probe.failed" ? event.id : entity)
    if (run === undefined || specOf(this.#history, run) === undefined) return undefined
    if (event.type === "probe.failed") {
      return state === "condemned" ? this.#ofInstance(run, "container.condemned", clock_ms) : undefined
    }
    const stop = this.#stops.get(entity)
    if (event.type === "container.exited") {
      this.#stops.delete(entity)
      return stop !== undefined && event.finished_ms > stop.clock_ms ? stop.decision : undefined
    }
    if (event.type !== "container.stopping" || stop !== undefined) return undefined
    if (isPodTerminating(this.#history.part(Kubelets), run)) return undefined
    this.#stops.set(entity, { clock_ms, decision: this.#ofInstance(run, event.type, clock_ms) })
    return undefined
  }

  readonly subjectsAt = ({ entity, event }: Line): ReadonlyArray<string> => {
    if (event.type === "probe.failed") return []
    return ["podUid" in event ? event.podUid : entity]
  }

  readonly viewOf: NodeObserver<View, Write>["viewOf"] = (_, subject) => {
    const history = this.#history
    const pod = subject as Pod
    const isProbed = containersOf(pod.spec).some(
      ({ livenessProbe, readinessProbe, startupProbe }) => livenessProbe ?? readinessProbe ?? startupProbe
    )
    const worker = history.part(Kubelets).worker(`kubelet/${pod.spec.nodeName}`, pod.metadata.uid)
    if (!isProbed || worker === undefined || worker.evictions.length > 0) return { instances: [] }
    const runs = history.containers.ofUid(pod.metadata.uid).flatMap(({ id }) => this.#runs.executed(id) ?? [])
    if (worker.state === "terminating") return { instances: terminatingInstances(history, pod, runs) }
    if (!isActive(pod) || worker.state !== "syncing") return { instances: [] }
    const blocked_ms = endOf_ms(history.part(Waits).ofWorker(pod))
    const instances = runs
      .filter(({ stops }) => stops.length === 0)
      .map((run) => runningInstance(history, run, containerOf(pod, run.name)!, pod, blocked_ms > run.started.at_ms))
    return { instances }
  }

  readonly waits: NonNullable<NodeObserver<View, Write>["waits"]> = (subject) => {
    const pod = subject as Pod
    const waits = this.#history.part(Waits)
    // The probes do not wait for a preStop hook or for the end of the grace period.
    return postponementsOf(
      isActive(pod) ? waits.ofWorker(pod) : [...waits.ofVolumes(pod), ...waits.beforeTermination(pod)]
    )
  }
}

const prober = kubeletComponent<View, Write>(
  {
    decides: "probes",
    specification,
    events: [
      "container.started",
      "container.stopping",
      "container.exited",
      "probe.failed",
      "podWorker.started",
      "podWorker.terminating",
      "shortage.evicted"
    ],
    outputs: ["container.exited", "probe.failed", "pods.updated"],
    needs: [...Runs.needs, ...Kubelets.needs, ...NodeFaults.needs]
  },
  (history) => new ProbeObserver(history)
)

const trust = {
  taken: "that it terminates the whole pod: its reason must match the committed pod, the disk and the runtime"
}

const byRules = sharing<Property>({ trust }, [
  allowed(prober, {
    id: "kubelet.probe-kill-justified",
    invariants: [51],
    says: "a non-terminating pod's container is stopped only if its postStart hook or failureThreshold probes failed",
    conditions: { "container.stopping": "all" }
  }),
  // Other properties exempt a container that failed a probe from its restart policy, its back-off and its stop order.
  allowed(prober, {
    id: "kubelet.probe-failure-matches-program",
    invariants: [51],
    says: "a container counts as having failed a probe only if its program can have failed failureThreshold probes",
    conditions: { "container.condemned": "all" }
  }),
  allowed(prober, {
    id: "kubelet.ready-needs-probe-success",
    invariants: [51],
    says: "a container becomes ready only after its probes could have succeeded",
    conditions: { "readiness.written": ["hasPassedProbes"] },
    counts: (_, write) => "ready" in write && write.ready.length > 0
  }),
  simulatorOnly(
    allowed(prober, {
      id: "kubelet.readiness-loss-justified",
      invariants: [51],
      says: "until its SIGTERM, a running container stops being ready only if its program can have failed a probe",
      conditions: { "readiness.written": ["hasFailedReadiness"] },
      counts: (_, write) => "unready" in write && write.unready.length > 0
    })
  ),
  prompt(prober, {
    id: "kubelet.readiness-follows-probe",
    says: "a container's readiness follows its probe within the rounds that the thresholds need, also in a deleted pod",
    work: { readiness: "readiness.written" }
  }),
  prompt(prober, {
    id: "kubelet.liveness-failure-kills",
    says: "a container whose startup or liveness probe keeps failing is stopped within the rounds of its thresholds",
    work: { kill: "container.stopping" }
  })
])

const failed = (id: string, says: string, kind: string, state: string): Property =>
  sometimes({
    id,
    says,
    each: "probe.failed",
    while: (_, { entity, line }) => line.state === state && entity.endsWith(`/${kind}`)
  })

export const probes: ReadonlyArray<Property> = [
  ...byRules,
  failed("kubelet.liveness-probe-failed", "a container fails its liveness probe", "liveness", "condemned"),
  failed("kubelet.startup-probe-failed", "a container fails its startup probe", "startup", "condemned"),
  failed("kubelet.readiness-lost", "a readiness probe fails and its result is then failure", "readiness", "failure"),
  sometimes({
    id: "kubelet.readiness-kept-across-restart",
    says: "a container stays ready across a kubelet restart",
    each: "probe.began",
    while: ({ kind, stays }) => kind === "readiness" && stays === true
  })
]
