/**
 * Once a kubelet has observed a pod's deletion, no container of the pod runs past the grace period. A restarted kubelet
 * lists again and restarts the grace period. stops.ts checks that the grace period is not cut short.
 *
 * The grace period comes from the committed pod, the kubelet's view from its informer, and the running containers from
 * the machine. If the kubelet or runtime was down, paused or slow, the time counts again from the end of that fault.
 *
 * In Kubernetes a stop in progress keeps its grace period, because SyncPod and SyncTerminatingPod do not pass on the
 * context that UpdatePod cancels. A shortened grace period therefore need not take effect, and a deletion waits for an
 * earlier stop. The simulated kubelet does cancel the stop of a terminating pod, which
 * a second property checks.
 * Source: SyncTerminatingPod in pkg/kubelet/kubelet.go, pod_workers.go calculateEffectiveGracePeriod, v1.36.
 */
import { gracePeriod_s, stopTimeout_ms } from "#model/kubelet/stops/grace-period.ts"
import { relistWait_ms, runtimeRequestTimeout_ms, syncErrorBackOff_ms } from "#model/limits/kubelet.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { History } from "#properties/framework/history.ts"
import { slow, sync_ms } from "#properties/framework/history/bounds.ts"
import { Kubelets, type Termination } from "#properties/kubernetes/kubelet/kubelets.ts"
import { NodeFaults } from "#properties/kubernetes/kubelet/node-faults.ts"
import { about, always, needing, type Property, simulatorOnly, type Violation } from "#properties/framework/property.ts"
import { Waits } from "#properties/kubernetes/kubelet/waits.ts"
import { endOf_ms } from "#properties/kubernetes/kubelet/waits/wait.ts"

/** A failed call is retried, and a call to a slow runtime is not abandoned before its timeout. */
const recoveryTime_ms = 2 * syncErrorBackOff_ms + runtimeRequestTimeout_ms

/** When the machine's disk, kubelet and runtime were last faulty; Infinity if one of them is now. */
const faultyUntil_ms = (history: History, machine: string): number => Math.max(-Infinity, ...[
  ...["kubelet", "container-runtime"].flatMap((one) => history.processes.periods(`${one}/${machine}`, "paused")),
  ...history.processes.periods(`container-runtime/${machine}`, "over"),
  ...history.part(NodeFaults).disk(machine),
  ...history.part(NodeFaults).of(machine).filter(({ fault }) => fault.type === "runtime.slow")
].map(({ to_ms }) => to_ms))

/**
 * True if the termination does not know of a deletion that was observed at `from_ms`. A pod worker takes an update and
 * then waits for the next relist (podWorkerLoop), so a termination for another reason may begin that much later.
 */
const isForOtherReason = ({ at_ms, event }: Termination, from_ms: number): boolean =>
  event.reason !== "deleted" && at_ms < from_ms + relistWait_ms

/** How long the pod's worker stays busy with what it had begun when it observed a deletion at `from_ms`. */
const occupied_ms = (history: History, pod: Pod, from_ms: number, cancelsStops: boolean): number => {
  const waits = history.part(Waits)
  const [first] = history.part(Kubelets).worker(pod.spec.nodeName!, pod.metadata.uid)?.terminations ?? []
  const isStopping = !cancelsStops && first !== undefined && isForOtherReason(first, from_ms)
  const earlier = [...waits.ofNode(pod), ...waits.beforeTermination(pod), ...isStopping ? waits.ofTermination(pod) : []]
  return Math.max(0, endOf_ms(earlier) - from_ms)
}

/** Describes a grace period of the pod that should have ended, if any. An operation in progress finishes first. */
const checkGracePeriods =
  (history: History, uid: string, machine: string, cancelsStops: boolean): Violation | undefined => {
  const { at_ms, faultFree, informers, now } = history
  for (const { object, revision } of now.pods.versions(uid)) {
    if (object?.metadata.deletionTimestamp === undefined) continue
    const report = informers.observed(`kubelet/${machine}`, "pods", revision)
    // A list that comes after the pod's removal does not show its grace period.
    if (report === undefined || history.at(report.revision).pods.get(uid) === undefined) continue
    const observed_ms = report.at_ms
    const grace_ms = stopTimeout_ms(gracePeriod_s(object) * 1_000)
    const allowed_ms = grace_ms + sync_ms + occupied_ms(history, object, observed_ms, cancelsStops)
    const within_ms = faultFree.doClocksAgree ? allowed_ms : slow(allowed_ms)
    if (at_ms - observed_ms > within_ms
      && at_ms - faultyUntil_ms(history, machine) > within_ms + slow(recoveryTime_ms)) {
      return about([now.pods.known(uid)],
        `pod ${uid} still runs on ${machine} at ${at_ms} ms; its grace period of ${grace_ms} ms began at ` +
        `${Math.round(observed_ms)} ms`)
    }
    if (!cancelsStops) break
  }
  return undefined
}

const enforced = (id: string, says: string, cancelsStops: boolean): Property =>
  needing(["pods", "runtimes", "informers", "processes", ...NodeFaults.needs], always(id, says, [46, 47],
    (history) => {
      history.part(Waits)
      /** The terminating pods that may be running. */
      const terminating = new Set<string>()
      const firstOverdue = (): Violation | undefined => {
        for (const uid of terminating) {
          const [running] = history.containers.ofUid(uid)
          const wrong = running && checkGracePeriods(history, uid, running.node, cancelsStops)
          if (wrong !== undefined) return wrong
        }
        return undefined
      }
      return (line) => {
        const { entity, event } = line
        const uid = "podUid" in event ? event.podUid : entity
        const late = terminating.size === 0 ? undefined : history.justBefore(firstOverdue)
        if (late !== undefined) return late
        if (history.now.pods.get(uid)?.metadata.deletionTimestamp !== undefined) terminating.add(uid)
        let stopped = 0
        for (const pod of terminating) {
          if (history.containers.ofUid(pod).length > 0) continue
          terminating.delete(pod)
          stopped += Number(event.type === "container.exited")
        }
        return stopped || undefined
      }
    }, ["pods.updated", "container.", "leases."], {
      renewals: "ticks",
      trust: { taken: "its informer's revision: the cache must match the committed state at that revision, and must "
        + "catch up" }
    }))

export const graces: ReadonlyArray<Property> = [
  enforced("kubelet.grace-period-enforced",
    "no container outlives its pod's grace period, counted from when the kubelet observed the deletion", false),
  simulatorOnly(enforced("kubelet.shortened-grace-period-enforced",
    "a shorter grace period also applies to containers that are already being stopped", true))
]
