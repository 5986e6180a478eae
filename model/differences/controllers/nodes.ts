/** The differences of the controllers of Nodes, and of the cluster autoscaler. */
import { controllerOf } from "#model/controller.ts"
import { type Change, onAny, onChange, onEvent, type Stored } from "#model/differences/controllers/detectors.ts"
import type { Difference } from "#model/differences/difference.ts"
import type { Line } from "#model/events.ts"
import { toBeDeletedTaint } from "#model/limits/controllers/node-group.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { claimsOf } from "#model/objects/volume-constants.ts"
import { isActive } from "#model/pod/phase.ts"

const ttlAnnotation = "node.alpha.kubernetes.io/ttl"

/** Each label with its copy. Source: labelReconcileInfo of the node lifecycle and cloud node controllers, v1.36. */
const copiedLabels = Object.entries({
  "kubernetes.io/os": "beta.kubernetes.io/os",
  "kubernetes.io/arch": "beta.kubernetes.io/arch",
  "failure-domain.beta.kubernetes.io/zone": "topology.kubernetes.io/zone",
  "failure-domain.beta.kubernetes.io/region": "topology.kubernetes.io/region",
  "beta.kubernetes.io/instance-type": "node.kubernetes.io/instance-type"
})

const lacksCopy = ({ metadata: { labels = {} } }: Node): boolean =>
  copiedLabels.some(([source, copy]) => source in labels && labels[source] !== labels[copy])

const ttlOf = ({ metadata }: Node): number => Number(metadata.annotations?.[ttlAnnotation] ?? 0)

const hasCondition = ({ status }: Node, type: string, value: string): boolean =>
  (status.conditions ?? []).some((one) => one.type === type && one.status === value)

const isBeingRemoved = ({ spec }: Node): boolean => (spec.taints ?? []).some(({ key }) => key === toBeDeletedTaint)
const isDaemon = (pod: Pod): boolean => controllerOf(pod)?.kind === "DaemonSet"
const isWaiting = (pod: Pod): boolean => isActive(pod) && !pod.spec.nodeName

const removesSystemPod = ({ object: node }: Change<Node>, stored: Stored): boolean =>
  isBeingRemoved(node) &&
  stored
    .all("pods")
    .some(
      (pod) =>
        pod.spec.nodeName === node.metadata.name &&
        pod.metadata.namespace === "kube-system" &&
        isActive(pod) &&
        !isDaemon(pod)
    )

/** Detects a scale-up while a pod passes the test. */
const onScaleUpWith = (test: (pod: Pod, stored: Stored) => boolean, reads: ReadonlyArray<string> = []) =>
  onEvent(
    ({ event }: Line, stored) =>
      event.type === "nodeGroup.asked" && stored.all("pods").some((pod) => test(pod, stored)),
    ["pods", ...reads]
  )

const waitsWithPlacedVolume = (pod: Pod, stored: Stored): boolean =>
  isWaiting(pod) &&
  claimsOf(pod).some((key) => {
    const name = stored.get("persistentvolumeclaims", key)?.spec.volumeName ?? ""
    return stored.get("persistentvolumes", name)?.spec.nodeAffinity !== undefined
  })

const hasHostPort = ({ spec }: Pod): boolean =>
  spec.containers.some(({ ports = [] }) => ports.some(({ hostPort }) => hostPort !== undefined))

const competesWithDaemon = (pod: Pod, stored: Stored): boolean =>
  isWaiting(pod) && hasHostPort(pod) && stored.all("pods").some((other) => isDaemon(other) && hasHostPort(other))

/** A group grows from nothing if the new size is the increase. */
const growsFromNothing = onEvent(
  ({ event }, stored) =>
    event.type === "nodeGroup.asked" && event.size === event.by && stored.all("daemonsets").some(Boolean),
  ["daemonsets"]
)

export const nodeDifferences: ReadonlyArray<Difference> = [
  {
    name: "node-ttl-lowered-early",
    says:
      "Kubernetes lowers the TTL of Nodes only after the cluster has shrunk a tenth below a boundary. The " +
      "simulator lowers it at the boundary.",
    fields: ["nodes metadata.annotations"],
    effect: "adds",
    when: "a cluster shrinks to 100 Nodes, or to a higher boundary",
    detector: onChange("nodes", ({ object, previous }) => previous !== undefined && ttlOf(object) < ttlOf(previous))
  },
  {
    name: "node-labels-not-reconciled",
    says:
      "Kubernetes keeps the beta and the stable labels for a Node's os, architecture, zone, region and instance " +
      "type equal. The simulator does not restore one.",
    fields: ["nodes metadata.labels"],
    effect: "adds",
    when: "a Node has only one label of such a pair, or they differ",
    detector: onChange("nodes", ({ object }) => lacksCopy(object))
  },
  {
    name: "node-monitor-races",
    says:
      "Kubernetes' node controller can mark a Node after a pause of its own, can taint a relabelled Node at the " +
      "rate of its former zone, and can evict a pod by the timer of a namesake. The simulated one does none of " +
      "these.",
    fields: ["nodes status.conditions", "nodes spec.taints", "pods metadata.deletionTimestamp"],
    effect: "lacks",
    when:
      "the node controller is paused or behind, or a Node or a pod is replaced while it waits for a taint or an " +
      "eviction",
    needs: ["pause", "stale-cache", "control-plane", "lose-node", "partition"]
  },
  {
    name: "instance-by-name",
    says:
      "Kubernetes finds a Node's instance by its providerID, and retries a conflicting taint at once. The " +
      "simulator finds it by name, and retries in the next pass.",
    fields: ["nodes spec.taints"],
    effect: "lacks",
    when: "the instance of a Node that is not ready is shut down or gone",
    detector: onChange(
      "nodes",
      ({ object }) => object.spec.providerID !== undefined && hasCondition(object, "Ready", "Unknown")
    )
  },
  {
    name: "pod-cidr-reuse",
    says:
      "Kubernetes can give one podCIDR to two Nodes, after a lost response or a late deletion, and does not start " +
      "if a Node has one outside the cluster's. The simulator never does.",
    fields: ["nodes spec.podCIDR", "nodes spec.podCIDRs"],
    effect: "lacks",
    when: "the write of a podCIDR fails, or a Node is deleted or is created with one"
  },
  {
    name: "routes-without-effect",
    says:
      "In Kubernetes the pods of two Nodes reach each other only once the routes exist, and the controller makes " +
      "its calls concurrently, every 10 s. The simulator delivers packets without routes, and makes the calls in " +
      "turn.",
    fields: ["nodes status.conditions", "traffic"],
    effect: "lacks",
    when: "a Node waits for its route",
    detector: onChange("nodes", ({ object }) => hasCondition(object, "NetworkUnavailable", "True"))
  },
  {
    name: "scale-up-pace",
    says:
      "The cluster autoscaler stops while many Nodes are not ready, keeps a group's back-off for hours, and " +
      "lowers a size that the cloud does not reach. The simulated one does none of these.",
    fields: ["nodes", "machines"],
    effect: "lacks",
    when: "a node group grows",
    detector: onEvent(({ event }) => event.type === "nodeGroup.asked")
  },
  {
    name: "scale-up-for-nominated-pod",
    says:
      "The cluster autoscaler counts a pod with a nominated node as running there. The simulated one adds a Node " +
      "for it.",
    fields: ["nodes", "machines"],
    effect: "adds",
    when: "a node group grows while a pod has a nominated node",
    detector: onScaleUpWith((pod) => isWaiting(pod) && Boolean(pod.status.nominatedNodeName))
  },
  {
    name: "scale-up-ignores-volumes",
    says:
      "The cluster autoscaler adds only a Node that the pod's volumes allow. The simulated one ignores their " +
      "zones and limits.",
    fields: ["nodes", "machines"],
    effect: "adds",
    when: "a node group grows while a pod whose volume has a node affinity is pending",
    detector: onScaleUpWith(waitsWithPlacedVolume, ["persistentvolumeclaims", "persistentvolumes"])
  },
  {
    name: "scale-up-ignores-daemons",
    says:
      "The cluster autoscaler predicts the DaemonSet pods of a new Node. The simulated one ignores their host " +
      "ports, and in an empty group also their requests.",
    fields: ["nodes", "machines"],
    effect: "adds",
    when: "an empty node group grows in a cluster with DaemonSets, or a pending pod and a DaemonSet have host ports",
    detector: onAny(growsFromNothing, onScaleUpWith(competesWithDaemon))
  },
  {
    name: "scale-down-pace",
    says:
      "The cluster autoscaler removes several Nodes at once, also ones that are not ready, taints them softly " +
      "first, and evicts their pods concurrently, with those of DaemonSets. The simulated one removes one Node " +
      "and one pod at a time.",
    fields: ["nodes", "machines", "pods metadata.deletionTimestamp"],
    effect: "lacks",
    when: "the cluster autoscaler removes a Node",
    spreads: true,
    detector: onChange("nodes", ({ object }) => isBeingRemoved(object))
  },
  {
    name: "scale-down-of-system-pods",
    says:
      "The cluster autoscaler keeps a Node that has a pod of kube-system without a budget. The simulated one " +
      "evicts that pod.",
    fields: ["nodes", "machines", "pods metadata.deletionTimestamp"],
    effect: "adds",
    when: "the cluster autoscaler removes a Node that has a pod of kube-system",
    detector: onChange("nodes", removesSystemPod, ["pods"])
  },
  {
    name: "scale-down-taint-value",
    says: "The cluster autoscaler's taint has the time as its value. The simulated one has no value.",
    fields: ["nodes spec.taints[].value"],
    effect: "adds",
    when: "the cluster autoscaler removes a Node",
    detector: onChange("nodes", ({ object }) => isBeingRemoved(object))
  }
]
