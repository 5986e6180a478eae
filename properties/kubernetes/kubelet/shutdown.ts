/**
 * A machine that shuts down waits for its pods, which terminate in order of priority.
 * Source: pkg/kubelet/nodeshutdown/nodeshutdown_manager.go killPods, v1.36.
 */
import type { Line } from "#model/events.ts"
import { shutdownPeriods, shutdownPoll_ms } from "#model/limits/kubelet.ts"
import type { History } from "#properties/framework/history.ts"
import { request_ms } from "#properties/framework/history/bounds.ts"
import {
  isPlain, isRealKubelet, isRunning, machineOf, memoryLost, using, wasPaused, prompt_ms
} from "#properties/kubernetes/kubelet/facts.ts"
import { isHeld, Kubelets, type Worker } from "#properties/kubernetes/kubelet/kubelets.ts"
import { Manifests, podOrStatic } from "#properties/kubernetes/kubelet/manifests.ts"
import { NodeFaults } from "#properties/kubernetes/kubelet/node-faults.ts"
import { Runs } from "#properties/kubernetes/kubelet/runs.ts"
import { waitingStaticPods } from "#properties/kubernetes/kubelet/waiting-static-pods.ts"
import { always, type LineOf, satisfied, type Property, sometimes } from "#properties/framework/property.ts"
import { Waits } from "#properties/kubernetes/kubelet/waits.ts"
import { endOf_ms } from "#properties/kubernetes/kubelet/waits/wait.ts"

/** The pods that are admitted, not static, and not part of a priority group that has been terminated yet. */
const remaining = (history: History, kubelet: string): ReadonlyArray<string> => history.part(Kubelets).workers(kubelet)
  .flatMap(({ evictions, state, uid }) => state === "syncing" && !history.part(Kubelets).isStatic(uid)
    && !evictions.some(({ event }) => event.type === "shutdown.advanced") ? uid : [])
/** The kubelet waits for a pod until it has terminated. A pod that it no longer knew is in the state "none". */
const isAwaited = ({ state }: Worker): boolean => state === "syncing" || state === "terminating"

/** A paused process runs no timer, so it takes an overdue step only once it has resumed. */
const paused = { name: "kubelet-paused", aliasOf: "process-paused" }

const blockedWorker = {
  name: "blocked-worker",
  reason: "Kubernetes' kubelet stops a pod only after its sync, such as a pull, and gives it up after the period."
}
/**
 * True if the shutdown has lasted for the shortest period, so that a pod may have been given up.
 * The trace of a real kubelet lists such a pod in no group, because its relay sees only the stops.
 */
const mayHaveGivenUp = (history: History, { actor, clock_ms }: Line): boolean => {
  const began_ms = history.part(Kubelets).get(actor).shutdown?.clock_ms ?? Infinity
  return isRealKubelet(history) && shutdownPeriods.some(({ grace_s }) => clock_ms - began_ms >= grace_s * 1_000 - 1)
}

/**
 * True if a static pod that was rejected may have been in admission when the shutdown began. It counts as active then,
 * and its worker never confirms the kill. Source: allowPodStart and cleanupUnstartedPod in pod_workers.go, v1.36.
 */
const wasAdmittingStaticPod = (history: History, kubelet: string): boolean => {
  const began = history.part(Kubelets).get(kubelet).shutdown?.seq ?? Infinity
  const manifests = history.part(Manifests)
  return [...manifests.current.values(), ...manifests.formerOn(machineOf(kubelet))].some(({ pod, since }) => {
    const rejected = history.part(Kubelets).worker(kubelet, pod.metadata.uid)?.rejected
    return rejected !== undefined && since.seq < began && began < rejected.seq
  })
}

/** True if the pod's worker was busy until a moment before that time or later, with a wait or a container's start. */
const wasBusy = (history: History, uid: string, since_ms: number): boolean => {
  const pod = podOrStatic(history, uid)
  const waits = pod === undefined ? [] : history.part(Waits).ofWorker(pod)
  const admitted_ms = history.part(Kubelets).worker(pod?.spec.nodeName ?? "", uid)?.admitted?.at_ms ?? 0
  return Math.max(endOf_ms(waits), history.part(Runs).changed_ms(uid), admitted_ms) + prompt_ms >= since_ms
}

/** True if the pod runs, and nothing has kept its kubelet from stopping it since that time. */
const wasStoppable = (history: History, kubelet: string, uid: string, since_ms: number): boolean => {
  const machine = machineOf(kubelet)
  const runtime = `container-runtime/${machine}`
  const faults = history.part(NodeFaults)
  const outages = [...history.processes.periods(runtime, "over"), ...faults.disk(machine)]
  const wasDisturbed = outages.some(({ to_ms }) => to_ms >= since_ms) || faults.latency_ms(machine, since_ms) > 0
    || [kubelet, runtime].some((process) => wasPaused(history, process, since_ms))
  const pod = podOrStatic(history, uid)
  return pod !== undefined && isPlain(pod) && history.containers.ofUid(uid).length > 0
    && !wasDisturbed && !wasBusy(history, uid, since_ms)
}

const lowestPriorityFirst = always({
  id: "kubelet.shutdown-priority-order", ...using(Kubelets, Manifests),
  says: "graceful node shutdown terminates lower-priority pods before higher-priority pods",
  trust: { taken: "that it is shutting down: it must do so exactly when its machine does; which pods it works on: "
    + "no other pod gets a sandbox, and its reason for terminating one must be true; that a pod is static: only a "
    + "manifest on the machine's disk may be started as a static pod" },
  each: "shutdown.advanced",
  check: ({ pods, priority }, { actor, history, line }) => {
    const priorityOf = (uid: string): number => podOrStatic(history, uid)?.spec.priority ?? 0
    const lowest = Math.min(...pods.map(priorityOf))
    const late = pods.find((uid) => priorityOf(uid) < priority && priority > 0)
    if (late !== undefined) return `terminated pod ${late} too late, in priority group ${priority}`
    const skipped = remaining(history, actor).find((uid) => priorityOf(uid) < Math.min(lowest, priority))
    if (skipped !== undefined && mayHaveGivenUp(history, line)) return blockedWorker
    return skipped === undefined || `terminated pods of priority ${lowest} before lower-priority pod ${skipped}`
  }
})

type Group = LineOf<"shutdown.advanced">

const groupsOf = ({ evictions }: Worker): ReadonlyArray<Group> =>
  evictions.filter((eviction): eviction is Group => eviction.event.type === "shutdown.advanced")

/**
 * The earliest time at which the kubelet can have started the group's timer. It handles the groups in turn, so each pod
 * of a lower priority had stopped by then, or had used up its own group's period.
 */
const earliestStart_ms = (history: History, group: Group): number => {
  const kubelets = history.part(Kubelets)
  const began_ms = (kubelets.get(group.actor).shutdown ?? group).clock_ms
  const ends_ms = kubelets.workers(group.actor).flatMap((worker) => {
    const exits_ms = history.part(Runs).ofPod(worker.uid).flatMap(({ exits }) => exits[0]?.clock_ms ?? [])
    const stopped_ms = isAwaited(worker) ? Infinity : Math.max(...exits_ms)
    return groupsOf(worker).filter(({ event }) => event.priority < group.event.priority)
      .map(({ event }) => Math.min(stopped_ms, began_ms + event.grace_s * 1000))
  })
  return Math.max(began_ms, ...ends_ms)
}

const waits = always({
  id: "kubelet.shutdown-waits-for-pods", ...using(Kubelets, Runs),
  says: "graceful node shutdown waits for its pods for their configured grace period",
  trust: { taken: "that it is shutting down: it must do so exactly when its machine does; that a pod has stopped: "
    + "none of its sandboxes may be running then" },
  each: ["shutdown.advanced", "shutdown.allowed"],
  check: (event, { actor, history, line }) => {
    if (event.type === "shutdown.advanced") {
      return shutdownPeriods.some(({ grace_s, priority }) => priority === event.priority && grace_s === event.grace_s)
        || `gave priority group ${event.priority} ${event.grace_s} s, which is not a configured period`
    }
    const kubelets = history.part(Kubelets)
    const stillDue = (startOf_ms: (group: Group) => number) => kubelets.workers(actor).find((worker) =>
      isAwaited(worker)
      && groupsOf(worker).some((group) => startOf_ms(group) + group.event.grace_s * 1000 > line.clock_ms))
    const early = stillDue(({ clock_ms }) => clock_ms)
    if (early === undefined) return true
    // A real kubelet's trace dates a group by its first stop. The group's timer starts earlier if that worker is busy.
    if (isRealKubelet(history) && !stillDue((group) => earliestStart_ms(history, group))) return blockedWorker
    return `allowed the shutdown before the grace period of pod ${early.uid} ended`
  }
})

const proceedsPromptly = always({
  id: "kubelet.shutdown-prompt-and-complete", ...using(Waits),
  says: "graceful node shutdown terminates every pod and proceeds as soon as they have terminated",
  trust: { taken: "that it is shutting down: it must do so exactly when its machine does; which pods it works on: "
    + "no other pod gets a sandbox, and its reason for terminating one must be true; when a pod has finished: its "
    + "chart bounds the time from its stop" },
  each: ["shutdown.advanced", "shutdown.allowed"],
  recalls: ["shutdown.began", "shutdown.advanced", "podWorker.started", "podWorker.finished"],
  check: (event, { actor, history, last, line }) => {
    const left = event.type === "shutdown.allowed" ? remaining(history, actor) : []
    const ignored = left.find((uid) => wasStoppable(history, actor, uid, last("shutdown.began")?.at_ms ?? 0))
    const skipped = ignored ?? left[0]
    const hasUnfinished = history.part(Kubelets).workers(actor).some(isHeld) || wasAdmittingStaticPod(history, actor)
      || waitingStaticPods(history, actor, last("shutdown.began")?.at_ms).length > 0
    if (ignored === undefined && hasUnfinished && mayHaveGivenUp(history, line)) return blockedWorker
    if (skipped !== undefined) return `allowed the shutdown but never terminated pod ${skipped}`
    const group = last("shutdown.advanced")
    const began = group ?? last("shutdown.began") ?? line
    if (wasPaused(history, actor, Math.max(began.at_ms, line.at_ms - prompt_ms))) return paused
    // A real kubelet shows that it has reached a group only when it stops the first of its pods.
    const isDelayed = event.type === "shutdown.advanced" && isRealKubelet(history)
      && event.pods.every((uid) => wasBusy(history, uid, history.at_ms))
    if (isDelayed) return blockedWorker
    // It also waits for the pods that were terminating already, which no group lists.
    const ended = isRealKubelet(history) ? history.part(Kubelets).get(actor).ended : undefined
    // A static pod that has returned with its uid may have finished in an earlier life.
    const finished_ms = (uid: string): number => {
      const finished = last("podWorker.finished", uid)
      return finished && finished.seq > (last("podWorker.started", uid)?.seq ?? 0) ? finished.clock_ms : Infinity
    }
    const waited_ms = line.clock_ms - Math.max(began.clock_ms, ended?.clock_ms ?? 0,
      ...group?.event.pods.map(finished_ms) ?? [])
    const allowed_ms = shutdownPoll_ms + request_ms
    return waited_ms <= allowed_ms
      || `continued its shutdown ${waited_ms} ms after the last pod terminated; expected at most ${allowed_ms} ms`
  }
})

const otherFault = {
  name: "other-fault",
  reason: "Another fault hit the kubelet while its machine was shutting down, so it may not have noticed that."
}

/** A kubelet inhibits the shutdown only once it has synced, and not after it has got SIGTERM. */
const withItsMachine = always("kubelet.shutdown-follows-machine",
  "a kubelet performs a graceful node shutdown exactly when its machine shuts down", [], (history) => {
    const kubelets = history.part(Kubelets)
    const shuttingDown = new Set<string>()
    /** Kubelets that have got SIGTERM. */
    const terminating = new Set<string>()
    /** Kubelets whose machine is shutting down and that have not begun their own shutdown. */
    const notified = new Set<string>()
    return ({ actor, entity, event }) => {
      switch (event.type) {
        case "machine.shutdownBegan": {
          const kubelet = `kubelet/${entity}`
          const isGraceful = history.nodeLimits.shutsDownAbruptly !== true
          if (isGraceful && kubelets.get(kubelet).synced && isRunning(history, kubelet) && !terminating.has(kubelet)) {
            notified.add(kubelet)
          }
          return void shuttingDown.add(entity)
        }
        case "shutdown.began":
          notified.delete(actor)
          return shuttingDown.has(machineOf(actor)) ? satisfied
            : `${actor} began a graceful shutdown, but its machine is not shutting down`
        case "process.started":
          terminating.delete(event.process)
          return void notified.delete(event.process)
        case "process.terminating": return void terminating.add(event.process)
        case "fault.injected":
          return "process" in event.fault && notified.delete(event.fault.process) ? otherFault : undefined
        case "process.paused": return notified.delete(event.process) ? otherFault : undefined
        case "process.stopped":
          return notified.has(event.process) ? `${event.process} stopped without a graceful shutdown` : undefined
        default: return void shuttingDown.delete(entity)
      }
    }
  }, ["machine.shutdownBegan", "shutdown.began", "process.started", "process.paused", "process.stopped",
    "process.terminating", "fault.injected", ...memoryLost], {
      trust: { taken: "that it has its pod list: its informer must have listed them, and it must have reported that "
        + "by quiescence" }
    })

export const shutdown: ReadonlyArray<Property> = [
  lowestPriorityFirst, waits, proceedsPromptly, withItsMachine,
  sometimes({
    id: "kubelet.shutdown-in-two-groups", says: "a graceful node shutdown terminates pods in two priority groups",
    each: "shutdown.advanced", recalls: ["shutdown.advanced"],
    while: (_, { last }) => last("shutdown.advanced") !== undefined
  })
]
