/** Pod identity: where and when a pod's containers may run, and when the pod may be removed from the API. */
import { isMirror } from "#model/objects/pod/static.ts"
import { isTerminal } from "#model/pod/phase.ts"
import { Marked } from "#properties/kubernetes/controllers/pod-gc/collectable.ts"
import { podKey, removalExemption } from "#properties/kubernetes/kubelet/facts.ts"
import { Forced } from "#properties/kubernetes/kubelet/forced.ts"
import { about, always, type Property } from "#properties/framework/property.ts"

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

export const identity: ReadonlyArray<Property> = [oneRunsByName, removedAfterStop]
