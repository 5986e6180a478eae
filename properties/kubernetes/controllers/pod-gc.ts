/** Properties of the pod garbage collector. Its rules are in model/controllers/pod-gc/decision.ts. */
import { specification, type View, type Write } from "#model/controllers/pod-gc/decision.ts"
import { keyOf } from "#model/kinds.ts"
import { podGcPeriod_ms, quarantine_ms } from "#model/limits/controllers/pod-gc.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import {
  becomesMarked,
  exceedsThreshold,
  mayBeGone,
  mayCollect,
  passBegan_ms
} from "#properties/kubernetes/controllers/pod-gc/collectable.ts"
import { slow } from "#properties/framework/history/bounds.ts"
import { writerOf } from "#properties/framework/history/clients.ts"
import { always, type Property, sometimes } from "#properties/framework/property.ts"
import { cachedComponent } from "#properties/framework/specification/cached.ts"
import { allowed, prompt, settled } from "#properties/framework/specification/checks.ts"
import { afterFailedReads } from "#properties/framework/specification/waits.ts"

/** The quarantine begins in one pass and ends in another. */
const reaction_ms = quarantine_ms + 2 * podGcPeriod_ms

const podCollector = cachedComponent<View, Write>({
  name: "the pod garbage collector",
  part: "pod-garbage-collector-controller",
  queues: ["pod_gc"],
  of: "pods",
  reads: ["pods", "nodes"],
  reaction_ms,
  backoff_ms: () => 0,
  specification,
  viewOf: (caches, pod: Pod, { history, line, sync }) => {
    const { nodeName = "" } = pod.spec
    const node = caches.nodes.named(nodeName) ?? null
    if (line === undefined) return { pod, node, isNodeGone: node === null, exceedsThreshold: false, hasMarked: false }
    const since_ms = sync === undefined ? passBegan_ms(history) : Math.min(sync.at_ms, passBegan_ms(history))
    const isNodeGone = mayBeGone(history, nodeName, since_ms)
    return {
      pod,
      node,
      isNodeGone,
      exceedsThreshold: exceedsThreshold(history, caches, pod),
      // The commit of a patch that removes the pod does not show the new phase.
      hasMarked: sync?.requests.some(({ event, response }) => event.verb === "patch" && response?.code === 200) === true
    }
  },
  subjectsOf: { nodes: ({ metadata }, { pods }) => pods.by("node", metadata.name).map(keyOf) },
  matters: ({ object, previous, resource }) => {
    if (resource !== "pods") return false
    const [before, after] = [previous as Pod, object as Pod]
    return (
      after.metadata.deletionTimestamp !== undefined || isOver(after) || before.spec.nodeName !== after.spec.nodeName
    )
  },
  writeOf: ({ line, object, previous, resource }, { requests }) => {
    if (resource !== "pods") return undefined
    if (requests.at(line)?.event.verb === "delete") return { type: "pod.deleted" }
    if (previous === undefined || isOver(previous as Pod) || (object as Pod).status.phase !== "Failed") return undefined
    return { type: "pod.failed", hasCondition: becomesMarked(line) !== undefined }
  },
  // Other controllers delete pods too, and a recording does not tell a kubelet's write from the collector's.
  madeFor: (write, { line, object }) =>
    write.type === "pod.failed" && (write.hasCondition || writerOf(line) !== undefined) ? keyOf(object) : undefined,
  readsFor: ({ spec }: Pod) => ({ nodes: { only: ({ metadata }) => metadata.name === spec.nodeName } }),
  waits: (history) => () => [afterFailedReads(history, slow(podGcPeriod_ms))]
})

export const properties: ReadonlyArray<Property> = [
  // The exception in invariant 40 covers pods whose Node has been absent for the whole quarantine.
  allowed(podCollector, {
    id: "pod-gc.marks-only-orphaned-pods",
    says: "the pod garbage collector marks and deletes only pods that no other component will remove",
    invariants: [40],
    conditions: { "pod.failed": "all", "pod.deleted": "all" }
  }),
  prompt(podCollector, {
    id: "pod-gc.orphaned-pod-removed",
    aliases: ["pod-gc.unscheduled-terminating-pod-failed"],
    says: "a pod whose Node was deleted, or that terminates without one, is marked Failed and force-deleted in time",
    work: { marking: "pod.failed", deletion: "pod.deleted" }
  }),
  settled(podCollector, {
    id: "pod-gc.converges",
    says: "at quiescence every pod whose Node was deleted is terminal and has been force-deleted"
  }),
  // Requesters are identified by user agent. In the controller manager only the pod garbage collector may force-delete.
  always({
    id: "pod-gc.force-deletion-authorized",
    says: "only kubelets, users and the pod garbage collector force-delete a pod",
    invariants: [111],
    each: "write.requested",
    needs: ["pods", "nodes", "times"],
    while: ({ grace, resource, verb }) => verb === "delete" && resource === "pods" && grace === 0,
    check: ({ agent, key }, { history }) => {
      // Kubelets, including stand-ins, and users (kubectl) have other user agents.
      if (!agent.startsWith("kube-")) return true
      const request = `received a request in which ${agent} force deleted ${key}`
      if (agent !== "kube-controller-manager") return `${request}: that component may never force-delete`
      return mayCollect(history, key.slice("/registry/pods/".length)) || `${request}: no view allows its collection`
    }
  }),
  sometimes({
    id: "pod-gc.unscheduled-pod-collected",
    says: "the pod garbage collector collects an unscheduled terminating pod",
    each: "podGc.chosen",
    while: ({ reason }) => reason === "unscheduledTerminating"
  })
]
