/** A kubelet's evictions follow its rules, and an evicted pod reports the reason. stops.ts checks the grace period. */
import { specification, type View, type Write } from "#model/kubelet/evictions/decision.ts"
import { haveSucceeded } from "#model/kubelet/status/conditions.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import type { History, Part } from "#properties/framework/history.ts"
import { type Property, sharing, sometimes, withTraits } from "#properties/framework/property.ts"
import { allowed, prompt } from "#properties/framework/specification/checks.ts"
import type { NodeObserver } from "#properties/framework/specification/node-component.ts"
import { kubeletComponent } from "#properties/kubernetes/kubelet/component.ts"
import { Directories } from "#properties/kubernetes/kubelet/directories.ts"
import { dueView, limitView, pressureView } from "#properties/kubernetes/kubelet/eviction-views.ts"
import { ofPostedPods, using } from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets, resourceOf, type Worker } from "#properties/kubernetes/kubelet/kubelets.ts"
import { NodeFaults } from "#properties/kubernetes/kubelet/node-faults.ts"
import { Runs } from "#properties/kubernetes/kubelet/runs.ts"

const observer = (history: History): NodeObserver<View, Write> => {
  for (const part of [Runs, Directories, NodeFaults]) history.part<Part>(part)
  return {
    decisionAt: (line) => {
      const { event } = line
      if (event.type !== "shortage.evicted") return undefined
      const { namespace, pod: name, podUid: uid, volume } = event
      const write: Write = { type: "pod.evicted", volume }
      const subject = history.now.pods.known(uid)
      // No API object has the uid of a static pod.
      if (subject === undefined) {
        const unknown = { kind: "Pod", metadata: { name, namespace, uid } } as Pod
        return { write, subject: unknown, isExact: true, someView: () => false }
      }
      const view =
        volume === undefined ? pressureView(history, subject, { ...line, event }) : limitView(history, subject)
      return { write, subject, isExact: true, someView: (allows) => allows(view) }
    },
    subjectsAt: ({ entity, event }) => {
      if (history.part(Directories).areUnused) return []
      if (event.type === "directory.lost") return "all"
      return ["podUid" in event ? event.podUid : entity]
    },
    viewOf: (_, pod) => dueView(history, pod as Pod)
  }
}

const evictor = kubeletComponent<View, Write>(
  {
    decides: "evictions",
    specification,
    events: ["shortage.evicted", "podWorker.started", "podWorker.terminating", "directory.written", "directory.lost"],
    outputs: ["shortage.evicted"],
    needs: [...Runs.needs, ...Kubelets.needs, ...Directories.needs, ...NodeFaults.needs]
  },
  observer
)

const trust = {
  taken:
    "which pods it works on: no other pod gets a sandbox, and its reason for terminating one must be true; that a " +
    "pod has stopped: none of its sandboxes may be running then"
}

const isForPressure = (_: Pod, { volume }: Write): boolean => volume === undefined

const byRules = sharing<Property>({ trust }, [
  allowed(evictor, {
    id: "kubelet.eviction-rank-and-grace-period",
    aliases: ["kubelet.memory-eviction-order", "kubelet.disk-eviction-order"],
    invariants: [57],
    says: "under pressure a kubelet evicts first the pods that exceed their requests, then by priority, then by usage",
    conditions: { "pod.evicted": ["hasSubject", "isNotCritical", "ranksFirst", "usesMost", "isFirstOfPass"] },
    counts: isForPressure
  }),
  allowed(evictor, {
    id: "kubelet.one-eviction-at-a-time",
    invariants: [57],
    says: "a kubelet under resource pressure evicts one pod at a time",
    conditions: { "pod.evicted": ["followsCleanup"] },
    counts: isForPressure
  }),
  allowed(evictor, {
    id: "kubelet.storage-eviction-justified",
    invariants: [57],
    says: "a pod is evicted for an emptyDir volume only if the volume exceeds its sizeLimit",
    conditions: { "pod.evicted": ["exceedsLimit"] },
    counts: (pod, write) => !isForPressure(pod, write)
  }),
  prompt(evictor, {
    id: "kubelet.storage-limit-enforced",
    invariants: [57],
    says: "a pod whose emptyDir volume exceeds its sizeLimit is evicted by the next pass",
    work: { limit: "pod.evicted" }
  })
])

/** A kubelet gives the eviction's reason only to a termination that it has yet to begin. */
const wasTerminatingAlready = ({ evictions, terminations }: Worker): boolean =>
  (terminations[0]?.seq ?? Infinity) < evictions[0]!.seq

const evictedPodFails = withTraits(
  ofPostedPods({
    id: "kubelet.evicted-pod-failed",
    ...using(Kubelets),
    says: "an evicted pod that ends has a failure reason, unless all of its containers exit with 0",
    while: (pod, { actor, entity, event, history }) =>
      isOver(pod) &&
      event.shown === undefined &&
      history.part(Kubelets).worker(actor, entity)?.evictions[0]?.event.type === "shortage.evicted" &&
      !wasTerminatingAlready(history.part(Kubelets).worker(actor, entity)!),
    check: (pod) =>
      (pod.status.phase === "Succeeded" ? haveSucceeded(pod.status) : pod.status.reason !== undefined) ||
      `with phase ${pod.status.phase} and no reason after its eviction; expected Failed with a reason`
  }),
  {
    trust: {
      taken:
        "that it evicted the pod: otherwise it has no true reason to terminate it; that it posted a " +
        "status: it must report every successful write; that the phase was terminal before its status write: the " +
        "committed pod must have had that phase"
    }
  }
)

export const evictions: ReadonlyArray<Property> = [
  ...byRules,
  evictedPodFails,
  ...["memory", "disk", "pid"].map((resource) =>
    sometimes({
      id: `kubelet.evicted-for-${resource}-pressure`,
      says: `a kubelet evicts a pod under ${resource} pressure`,
      each: "shortage.evicted",
      while: ({ volume }, { entity }) => volume === undefined && resourceOf(entity) === resource
    })
  ),
  sometimes({
    id: "kubelet.evicted-for-storage-limit",
    says: "a pod is evicted because an emptyDir volume exceeds its sizeLimit",
    each: "shortage.evicted",
    while: ({ volume }) => volume !== undefined
  })
]
