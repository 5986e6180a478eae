/**
 * A postStart hook is part of the sync that starts its container, so it blocks the kubelet's other work on the pod.
 * Source: SyncPod in pkg/kubelet/kubelet.go; startContainer in kuberuntime/kuberuntime_container.go, v1.36.
 */
import { containersOf } from "#model/objects/pod/roles.ts"
import { isActive } from "#model/pod/phase.ts"
import type { History } from "#properties/framework/history.ts"
import { lateRuntimeCall, processRestart } from "#properties/kubernetes/kubelet/exemptions.ts"
import {
  kubeletOf, podUidOf, postedPod, clockTolerance_ms, statusesOf, using, wasPaused
} from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import { NodeFaults } from "#properties/kubernetes/kubelet/node-faults.ts"
import { failsItsHook, pauseOf } from "#properties/kubernetes/kubelet/programs.ts"
import { Runs, specOf, type StartedRun } from "#properties/kubernetes/kubelet/runs.ts"
import { always, type EventContext, type Property, sometimes } from "#properties/framework/property.ts"

/** When the run's postStart hook ends at the earliest, on the machine's clock. */
const hookEnd_ms = (history: History, run: StartedRun): number =>
  run.started.clock_ms + pauseOf(specOf(history, run)?.lifecycle?.postStart)

/** The pod's last earlier run with a sleeping hook, unless a container has exited since, which fails a hook at once. */
const hookedBefore = (uid: string, { entity, history }: EventContext<"container.started">): StartedRun | undefined => {
  const all = history.part(Runs).started(uid)
  const hooked = all.findLast((run) => run.id !== entity && hookEnd_ms(history, run) > run.started.clock_ms)
  return all.some(({ exits }) => exits.some(({ seq }) => seq > (hooked?.started.seq ?? 0))) ? undefined : hooked
}

const startsAfterHook = always({
  id: "kubelet.post-start-blocks-starts", uses: [Runs], needs: ["pods", "processes"],
  says: "no container of a pod starts during the sleep of another container's postStart hook",
  each: "container.started",
  while: ({ podUid }, context) => hookedBefore(podUid, context) !== undefined,
  check: ({ name, pod, podUid }, context) => {
    const { actor, history, line } = context
    const hooked = hookedBefore(podUid, context)!
    const early_ms = hookEnd_ms(history, hooked) - line.clock_ms
    if (early_ms <= clockTolerance_ms) return true
    // If the runtime was paused during a start that the kubelet then abandoned, the hook never runs.
    if (wasPaused(history, actor, hooked.created.at_ms, hooked.started.at_ms)) return lateRuntimeCall
    // A restarted kubelet does not know its predecessor's hooks, and a kubelet that lost its runtime syncs again.
    const hasExited = [actor, kubeletOf(actor)].some((process) =>
      history.processes.periods(process, "over").some(({ to_ms }) => to_ms >= hooked.started.at_ms))
    return hasExited ? processRestart
      : `started ${pod}/${name} ${Math.round(early_ms)} ms before another container's postStart hook finished`
  }
})

/** A restarted kubelet does not know about the hook, so this holds only before any fault. */
const waitsForPostStart = always({
  id: "kubelet.no-status-before-post-start", ...using(Kubelets, Runs, NodeFaults),
  says: "before any fault, a container is neither probed nor reported as running during its postStart sleep",
  trust: { taken: "that it posted a status: it must report every successful write; that it began probing: its chart "
    + "allows no result before that; that the pod must be terminated for others: the pressure, shutdown or "
    + "preemptor must be real" },
  each: ["podStatus.posted", "probe.began"],
  // A termination cancels the hook.
  while: (_, { actor, entity, history, now }) => {
    const pod = now.pods.get(podUidOf(entity))
    return history.faultFree.isSinceStart && pod !== undefined && isActive(pod)
      && containersOf(pod.spec).some(({ lifecycle }) => pauseOf(lifecycle?.postStart) > 0)
      && history.part(Kubelets).worker(actor, pod.metadata.uid)?.evictions.length === 0
  },
  check: (event, { history, line }) => {
    const ids = event.type === "probe.began" ? [event.id] : statusesOf(postedPod(history, line))
      .flatMap(({ containerID, state }) => state.running === undefined ? [] : containerID ?? [])
    const early = ids.flatMap((id) => history.part(Runs).executed(id) ?? [])
      .find((run) => line.clock_ms < hookEnd_ms(history, run) - clockTolerance_ms)
    return early === undefined || `emitted ${event.type} for ${early.started.event.pod}/${early.name} ${
      Math.round(line.clock_ms - early.started.clock_ms)} ms after its start, during its postStart hook`
  }
})

export const hooks: ReadonlyArray<Property> = [
  startsAfterHook, waitsForPostStart,
  sometimes({
    id: "kubelet.post-start-failed",
    says: "a container whose program fails its postStart hook is stopped in a pod that is not terminating",
    each: "container.stopping", uses: [Runs],
    while: ({ podUid }, { entity, history, now }) => {
      const run = history.part(Runs).executed(entity)
      const container = specOf(history, run)
      return container !== undefined && now.pods.get(podUid)?.metadata.deletionTimestamp === undefined
        && failsItsHook(run!.program, container)
    }
  })
]
