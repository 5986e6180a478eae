/** The stops that a runtime performs follow the kubelet's rules, and none comes late. */
import type { Line } from "#model/events.ts"
import { specification, type View, type Write } from "#model/kubelet/stops/decision.ts"
import type { Pod } from "#model/objects/pod.ts"
import { containerNamed, containersOf, sidecarsOf } from "#model/objects/pod/roles.ts"
import { isOver } from "#model/pod/phase.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { type Exemption, type Property, sharing, withTraits } from "#properties/framework/property.ts"
import { allowed, prompt } from "#properties/framework/specification/checks.ts"
import type { Decision, Postponement } from "#properties/framework/specification/component.ts"
import type { NodeObserver } from "#properties/framework/specification/node-component.ts"
import { kubeletComponent, runtimeViewOf } from "#properties/kubelet/component.ts"
import { syncInProgress } from "#properties/kubelet/exemptions.ts"
import { isPlainExceptInits, isProbed } from "#properties/kubelet/facts.ts"
import { blocked_ms } from "#properties/kubelet/long-syncs.ts"
import { PullTimes } from "#properties/kubelet/pull-times.ts"
import { Kubelets } from "#properties/kubelet/kubelets.ts"
import { NodeFaults } from "#properties/kubelet/node-faults.ts"
import { Runs } from "#properties/kubelet/runs.ts"
import { StopViews } from "#properties/kubelet/stop-views.ts"
import { gracePeriod_s } from "#model/kubelet/stops/grace-period.ts"
import { slow } from "#properties/framework/history/bounds.ts"

const viewOf = (history: History, pod: Pod): View => {
  const { uid } = pod.metadata
  const worker = history.part(Kubelets).worker(`kubelet/${pod.spec.nodeName}`, uid)
  const stopped = history
    .part(Runs)
    .ofPod(uid)
    .filter(({ stops }) => stops.length > 0)
  const isTerminating = worker !== undefined && worker.terminations.length > 0
  return {
    pod,
    isOrphan: worker?.admitted === undefined,
    isEvicted: worker !== undefined && worker.evictions.length > 0,
    termination: isTerminating ? { elapsed_ms: 0 } : undefined,
    runs: runtimeViewOf(history, uid).runs,
    stopping: stopped.map(({ id }) => id),
    isWaiting: !isPlainExceptInits(pod) || containersOf(pod.spec).some(isProbed)
  }
}

/** The last two steps of a pod have no rules here, so any view allows them. */
const endOf = (history: History, line: Line): Decision<View, Write> | undefined => {
  const change = committed(line, "pods")
  if (change === undefined || history.part(Runs).ofPod(line.entity).length === 0) return undefined
  const hasEnded = change.type === "object.updated" && isOver(change.object) && !isOver(change.previous)
  if (!hasEnded && change.type !== "object.deleted") return undefined
  return {
    write: { type: hasEnded ? "pod.ended" : "pod.deleted" },
    subject: change.object,
    isExact: true,
    someView: (allows) => allows(viewOf(history, change.object))
  }
}

const terminationOf = (history: History, { metadata, spec }: Pod): Line | undefined =>
  history.part(Kubelets).worker(`kubelet/${spec.nodeName}`, metadata.uid)?.terminations.at(-1)

const hookInProgress: Exemption = {
  name: "hook-in-progress",
  reason: "A kubelet waits for a preStop hook even if its container exits meanwhile (runSleepHandler)."
}

/** The preStop hooks of the containers that have exited during the termination, before they got SIGTERM. */
const hookWaits = (history: History, pod: Pod): ReadonlyArray<Postponement> => {
  const { uid } = pod.metadata
  const termination = terminationOf(history, pod)
  if (termination === undefined) return []
  return history
    .part(Runs)
    .ofPod(uid)
    .flatMap(({ exits, name, stops: requested }) => {
      const hook = containerNamed(pod.spec, name)?.lifecycle?.preStop
      const isAfter = ({ at_ms }: Line): boolean => at_ms >= termination.at_ms
      if (hook === undefined || !exits.some(isAfter) || requested.some(isAfter)) return []
      const hook_s = Math.min(gracePeriod_s(pod), hook.sleep?.seconds ?? Infinity)
      return { exemption: hookInProgress, until_ms: termination.at_ms + slow(hook_s * 1_000) }
    })
}

const failedStop: Exemption = {
  name: "stop-in-progress",
  reason: "After a failed stop call, a pod's sidecars wait for its whole grace period (killContainer)."
}

/** The next attempt to stop the other containers waits for the sidecars too. */
const failedStopWaits = (history: History, pod: Pod): ReadonlyArray<Postponement> => {
  const termination = terminationOf(history, pod)
  if (termination === undefined || sidecarsOf(pod.spec).length === 0) return []
  return history.processes
    .periods(`container-runtime/${pod.spec.nodeName}`, "over")
    .filter(({ to_ms }) => to_ms >= termination.at_ms)
    .map(({ from_ms }) => ({ exemption: failedStop, until_ms: from_ms + slow(gracePeriod_s(pod) * 1_000) }))
}

const observer = (history: History): NodeObserver<View, Write> => {
  const runs = history.part(Runs)
  history.part(PullTimes)
  const views = new StopViews(history)
  return {
    decisionAt: (line) => {
      const { entity, event } = line
      if (event.type !== "container.stopping") return endOf(history, line)
      const subject = history.now.pods.known(event.podUid)
      if (subject === undefined) return undefined
      const write = { type: event.type, name: runs.get(entity)?.name ?? "", grace_ms: event.grace_ms }
      return { write, subject, isExact: false, someView: (allows) => views.some({ ...line, event }, allows) }
    },
    subjectsAt: (line) => {
      const { entity, event } = line
      if (event.type === "shortage.evicted") views.noteEviction({ ...line, event })
      if (event.type === "podWorker.preempted") return event.victims
      return ["podUid" in event ? event.podUid : entity]
    },
    viewOf: (_, pod) => viewOf(history, pod as Pod),
    waits: (pod) => {
      const { uid } = pod.metadata
      const since_ms = history.now.pods.versions(uid).find(({ object }) => object?.metadata.deletionTimestamp)?.at_ms
      const ofStops = [...hookWaits(history, pod as Pod), ...failedStopWaits(history, pod as Pod)]
      if (since_ms === undefined) return ofStops
      return [...ofStops, { exemption: syncInProgress, until_ms: since_ms + blocked_ms(history, pod as Pod, since_ms) }]
    }
  }
}

const stopper = kubeletComponent<View, Write>(
  {
    decides: "stops",
    specification,
    events: [
      "container.started",
      "container.stopping",
      "container.exited",
      "podWorker.started",
      "podWorker.preempted",
      "podWorker.terminating",
      "shortage.evicted"
    ],
    outputs: ["container.stopping", "pods.updated", "pods.deleted"],
    needs: [...Runs.needs, ...Kubelets.needs, ...NodeFaults.needs]
  },
  observer
)

const trust = {
  taken:
    "that it terminates the whole pod: its reason must match the committed pod, the disk and the runtime; that it " +
    "shortens the grace period for pressure or a shutdown: either must be real; that a container failed a probe, " +
    "which allows one late stop: its program must be able to fail that probe"
}

const hasSleep = ({ spec }: Pod, write: Write): boolean =>
  "name" in write && containerNamed(spec, write.name)?.lifecycle?.preStop?.sleep !== undefined

const isOfSidecar = ({ spec }: Pod, write: Write): boolean =>
  "name" in write && sidecarsOf(spec).some(({ name }) => name === write.name)

/** It stands among the runtime's properties, whose prefix its id has. */
export const givesGracePeriod: Property = withTraits(
  allowed(stopper, {
    id: "container-runtime.full-grace-period-given",
    invariants: [46, 47],
    says: "a container is stopped with the grace period of its pod, its eviction or its failed probe",
    conditions: { "container.stopping": ["givesFullGrace", "keepsWithinGrace", "givesContainerGrace"] }
  }),
  { trust }
)

export const stops: ReadonlyArray<Property> = sharing<Property>({ trust }, [
  allowed(stopper, {
    id: "kubelet.pre-stop-before-sigterm",
    invariants: [46],
    says: "a container with a preStop sleep receives SIGTERM only after the sleep",
    conditions: { "container.stopping": ["followsPreStop"] },
    counts: hasSleep
  }),
  allowed(stopper, {
    id: "kubelet.sidecars-stopped-last",
    says: "a sidecar is stopped only after the containers that depend on it have exited or the grace period has ended",
    conditions: { "container.stopping": ["followsDependents"] },
    counts: isOfSidecar
  }),
  prompt(stopper, {
    id: "kubelet.pod-handled-promptly",
    says: "a terminating pod gets SIGTERM within seconds, and a stopped pod gets its terminal phase or is removed",
    work: { stop: "container.stopping", end: "pod.ended", removal: "pod.deleted" }
  }),
  prompt(stopper, {
    id: "kubelet.sidecar-stopped-promptly",
    says: "a sidecar of a terminating pod gets SIGTERM within seconds once no container depends on it",
    work: { sidecar: "container.stopping" }
  })
])
