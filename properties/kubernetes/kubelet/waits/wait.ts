/** A period in which a kubelet cannot act on a pod, and the exemption that each kind of wait gives. */
import { attachWait_ms } from "#model/limits/storage.ts"
import type { History } from "#properties/framework/history.ts"
import { slow } from "#properties/framework/history/bounds.ts"
import type { Period } from "#properties/framework/history/periods.ts"
import type { Exemption } from "#properties/framework/property.ts"
import type { Postponement } from "#properties/framework/specification/component.ts"
import { syncInProgress } from "#properties/kubernetes/kubelet/exemptions.ts"
import { syncRetry_ms } from "#properties/kubernetes/kubelet/facts.ts"
import { NodeFaults } from "#properties/kubernetes/kubelet/node-faults.ts"

export interface Wait {
  readonly kind: "postStart" | "preStop" | "pull" | "mount" | "stop" | "failedStop" | "preemption" | "predecessor"
  readonly from_ms: number
  /** For a wait in progress: the latest time at which it ends, or Infinity if nothing limits it. */
  readonly to_ms: number
}

const hookInProgress: Exemption = {
  name: "hook-in-progress",
  reason: "A pod's worker waits for a lifecycle hook, even if the hook's container exits meanwhile."
}

const stopInProgress: Exemption = {
  name: "stop-in-progress",
  reason: "A pod's worker waits for the container that it stops, and repeats a stop that has failed (killContainer)."
}

const exemptions: Readonly<Record<Wait["kind"], Exemption>> = {
  postStart: hookInProgress,
  preStop: hookInProgress,
  pull: syncInProgress,
  // A sync fails if its volumes take longer, and the next sync reports the pod's status.
  mount: { ...syncInProgress, atMost_ms: slow(attachWait_ms + syncRetry_ms) },
  stop: stopInProgress,
  failedStop: stopInProgress,
  predecessor: stopInProgress,
  preemption: {
    name: "preemption-in-progress",
    reason: "Kubernetes' kubelet handles no other pod while it waits for a preempted one to stop (HandlePodAdditions)."
  }
}

export const postponementsOf = (waits: ReadonlyArray<Wait>): ReadonlyArray<Postponement> =>
  waits.map(({ kind, to_ms }) => ({ exemption: exemptions[kind], until_ms: to_ms }))

/** When the last of the waits ends. It is -Infinity if there is none. */
export const endOf_ms = (waits: ReadonlyArray<Wait>): number => Math.max(-Infinity, ...waits.map(({ to_ms }) => to_ms))

/** The longest simulated time that a timer of a machine takes. */
export const onMachine_ms = ({ faultFree }: History, timer_ms: number): number =>
  faultFree.doClocksAgree ? timer_ms : slow(timer_ms)

/**
 * The latest start of a call to the runtime that is due at `due_ms` and lasts `takes_ms`. A slow runtime delays the
 * call. So does a pause of the kubelet or the runtime, or one of the `outages`, if it begins before the call ends.
 */
export const undelayed_ms = (
  history: History,
  machine: string,
  { due_ms, takes_ms }: { readonly due_ms: number; readonly takes_ms: number },
  outages: ReadonlyArray<Period> = []
): number => {
  const pauses = ["kubelet", "container-runtime"].flatMap((process) =>
    history.processes.periods(`${process}/${machine}`, "paused")
  )
  const latency_ms = history.part(NodeFaults).latency_ms(machine, due_ms)
  let start_ms = due_ms + latency_ms
  for (const { from_ms, to_ms } of [...pauses, ...outages].toSorted((a, b) => a.from_ms - b.from_ms)) {
    if (from_ms <= start_ms + takes_ms) start_ms = Math.max(start_ms, to_ms + latency_ms)
  }
  return start_ms
}

/** A kubelet process inherits no wait from the process before it. */
export const kubeletStart_ms = ({ processes }: History, machine: string): number =>
  processes.get(`kubelet/${machine}`)?.started_ms ?? 0
