/** Pod identity: where and when a pod's containers may run, and when the pod may be removed from the API. */
import { runtimeRequestTimeout_ms } from "#model/limits/kubelet.ts"
import { isMirror } from "#model/objects/pod/static.ts"
import { isActive, isTerminal } from "#model/pod/phase.ts"
import { ByActor } from "#properties/by-actor.ts"
import { Marked } from "#properties/controllers/pod-gc/collectable.ts"
import { kubeletOf, machineOf, podKey, removalExemption, runtimePaused, wasPaused } from "#properties/kubelet/facts.ts"
import { Forced } from "#properties/kubelet/forced.ts"
import { Kubelets, type Termination } from "#properties/kubelet/kubelets.ts"
import { Runs } from "#properties/kubelet/runs.ts"
import { about, always, needing, type Property, satisfied } from "#properties/property.ts"

const runsWhereBound = always({
  id: "kubelet.runs-only-bound-pods", invariants: [38], uses: [Kubelets],
  says: "a pod's containers run only on the node to which the pod is bound",
  trust: { taken: "that a pod is static: only a manifest on the machine's disk may be started as a static pod" },
  each: "container.started",
  while: ({ podUid }, { history }) => !history.part(Kubelets).isStatic(podUid),
  check: ({ pod, podUid }, { actor, now }) => {
    const node = now.pods.known(podUid)?.spec.nodeName
    return node === machineOf(actor) || `started pod ${pod} (${podUid}), which is bound to ${node ?? "no node"}`
  }
})

const oneRunsByName = always({
  id: "kubelet.no-namesake-running", invariants: [39], uses: [Forced, Marked],
  says: "while a pod exists, no other pod with its name runs",
  each: ["container.started", "pods.created"],
  check: (subject, { history, now }) => {
    const key = "podUid" in subject ? podKey(subject.namespace, subject.pod)
      : podKey(subject.metadata.namespace, subject.metadata.name)
    const present = now.pods.named(key)
    // A mirror pod's uid differs from that of the static pod that runs.
    if (present === undefined || isMirror(present)) return true
    const others = history.containers.ofPod(key).filter(({ uid }) => uid !== present.metadata.uid)
    const other = others.find(({ uid }) => removalExemption(history, uid) === undefined)
    return other === undefined ? others[0] && removalExemption(history, others[0].uid)
      : about([present, now.pods.known(other.uid)],
        `finds two pods named ${key}: ${other.uid} runs on ${other.node} while ${present.metadata.uid} exists`)
  }
})

const removedAfterStop = always({
  id: "kubelet.removal-after-terminal-status", invariants: [40], uses: [Forced, Marked],
  says: "a bound pod is removed from the API only after its kubelet has stopped it and reported a terminal phase",
  each: "pods.deleted", needs: ["requests", "runtimes"],
  while: (pod) => pod.spec.nodeName !== undefined && !isMirror(pod),
  check: ({ metadata: { uid }, spec: { nodeName }, status: { phase } }, { history }) => {
    const doesRun = history.containers.ofUid(uid).length > 0
    const found = doesRun ? `but still runs on ${nodeName}` : `in phase ${phase}; expected Succeeded or Failed`
    return (isTerminal(phase) && !doesRun) || (removalExemption(history, uid) ?? `(${uid}) was removed ${found}`)
  }
})

/**
 * The kubelet may begin to terminate the pod while its runtime is paused during a start. It then stops whatever it
 * finds running (SyncTerminatingPod, kubelet.go v1.36).
 */
const noStartAfterTermination = always("kubelet.no-start-after-termination",
  "no container of a pod starts after its kubelet has begun terminating the pod", [43], (history) => {
    const runs = history.part(Runs)
    /** By kubelet and uid. Unlike those in the history, they outlast the pod's worker. */
    const terminations = new ByActor<ReadonlyArray<Termination>>()
    return (line) => {
      const { actor, entity, event } = line
      if (event.type === "podWorker.terminating") {
        terminations.set(actor, entity, [...terminations.get(actor, entity) ?? [], { ...line, event }])
      }
      // The static pod's manifest is back.
      if (event.type === "podWorker.started" && event.isStatic === true) terminations.take(actor, entity)
      if (event.type !== "container.started") return undefined
      const all = terminations.get(kubeletOf(actor), event.podUid) ?? []
      const last = all.at(-1)
      // A restarted kubelet does not know that its predecessor evicted the pod or considered it finished.
      if (last === undefined || (["finished", "evicted"].includes(last.event.reason)
        && last.seq < (history.processes.get(last.actor)?.started ?? 0))) return satisfied
      const created = runs.get(entity)?.created.seq ?? Infinity
      return all.some(({ at_ms, seq }) => created < seq && wasPaused(history, actor, at_ms, at_ms)) ? runtimePaused
        : `${actor} started ${event.name} of pod ${event.pod} (${event.podUid}), which its kubelet began to ` +
          `terminate at ${last.at_ms} ms`
    }
  }, ["podWorker.terminating", "podWorker.started", "container.started"], {
    trust: { taken: "that it began, or that a static pod restarts: a pod that it observed as finished starts no "
      + "container either, and at quiescence no static pod runs without a manifest" }
  })

/**
 * Applies even if an exemption covers the running containers. A runtime call may have been in flight when the kubelet
 * observed the change, unless that was in its initial list.
 */
const noStartOnceObserved = always({
  id: "kubelet.no-start-in-terminal-pod", invariants: [43, 44], uses: [Runs], needs: ["pods", "informers", "processes"],
  says: "no container is created and started once its kubelet has observed the pod terminal, terminating or removed",
  trust: { taken: "its informer's revision: the cache must match the committed state at that revision, and must "
    + "catch up" },
  each: "container.started",
  check: ({ name, pod, podUid }, { actor, at_ms, entity, history, now }) => {
    const end = now.pods.versions(podUid).find(({ object }) => object === undefined || !isActive(object))
    const report = end && history.informers.observed(kubeletOf(actor), "pods", end.revision)
    if (report === undefined) return true
    if (wasPaused(history, actor, report.at_ms)) return runtimePaused
    const created_ms = history.part(Runs).get(entity)?.created.at_ms ?? at_ms
    return created_ms <= report.at_ms + (report.by === "initial" ? 0 : runtimeRequestTimeout_ms)
      || `started ${name} of pod ${pod} (${podUid}); its kubelet observed at ${report.at_ms} ms that the pod was ` +
        `terminal, terminating or removed at revision ${end!.revision}`
  }
})

export const identity: ReadonlyArray<Property> = [
  runsWhereBound, oneRunsByName, removedAfterStop, noStartOnceObserved,
  needing(["runtimes", ...Kubelets.needs], noStartAfterTermination)
]
