/**
 * Static pods, which a kubelet runs from manifests on its disk. The API server has only a read-only mirror pod for
 * each. Source: pkg/kubelet/config/common.go applyDefaults, types/pod_update.go, v1.36.
 */
import type { GivenPodSpec, Pod } from "#model/objects/pod.ts"
import { defaultPod, qosClassOf } from "#model/objects/pod/defaults.ts"

export interface Manifest {
  readonly name: string
  readonly spec: GivenPodSpec
}
/** A critical pod is never evicted, and preempts other pods. Source: types/pod_update.go IsCriticalPod. */
export const isCritical = (pod: Pick<Pod, "metadata" | "spec">): boolean =>
  isStatic(pod) || isMirror(pod) || (pod.spec.priority ?? 0) >= systemCriticalPriority
export const systemCriticalPriority = 2_000_000_000 // pkg/apis/scheduling/types.go, v1.36

/**
 * Deviates: All static pods are in one namespace. No property sees this, because no input can name another namespace
 * for one.
 */
export const staticNamespace = "kube-system"
const sourceKey = "kubernetes.io/config.source"
const hashKey = "kubernetes.io/config.hash"
export const mirrorKey = "kubernetes.io/config.mirror"

/** True of a mirror pod. The static pod keeps running whatever happens to its mirror. */
export const isMirror = ({ metadata: { annotations } }: Pick<Pod, "metadata">): boolean =>
  annotations?.[mirrorKey] !== undefined
export const isStatic = (pod: Pick<Pod, "metadata">): boolean =>
  pod.metadata.annotations?.[sourceKey] === "file" && !isMirror(pod)

export const staticName = (manifest: string, node: string): string => `${manifest}-${node}`

/** FNV-1a. Four of these hashes are as long as upstream's. */
const hash = (text: string, basis: number): string => {
  let value = basis
  for (let i = 0; i < text.length; i++) value = Math.imul(value ^ text.charCodeAt(i), 0x0100_0193)
  return (value >>> 0).toString(16).padStart(8, "0")
}

/**
 * The pod of a manifest. Its uid is a hash, so any change gives a new pod, and the same manifest gives the same one.
 * Deviates: With an empty `spec.resources`, a static pod has the QoS class of 1.36 in every release.
 * (row mirror-pod-defaults)
 */
export const staticPod = ({ name, spec: given }: Manifest, node: string): Pod => {
  const text = JSON.stringify([node, name, given])
  const uid = [0x811c_9dc5, 1, 2, 3].map((basis) => hash(text, basis)).join("")
  const tolerations = [...given.tolerations ?? [], { operator: "Exists" as const, effect: "NoExecute" as const }]
  const pod = defaultPod({
    apiVersion: "v1", kind: "Pod", spec: { ...given, nodeName: node, tolerations } as Pod["spec"],
    metadata: { name: staticName(name, node), namespace: staticNamespace, uid, generation: 1, resourceVersion: "",
      creationTimestamp: "1970-01-01T00:00:00Z", annotations: { [sourceKey]: "file", [hashKey]: uid } },
    status: { phase: "Pending", qosClass: "BestEffort" }
  } as Pod)
  return { ...pod, status: { phase: "Pending", qosClass: qosClassOf(pod.spec) } }
}
