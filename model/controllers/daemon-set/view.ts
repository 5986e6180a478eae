/**
 * What the rules of a DaemonSet read, computed from API objects.
 * Source: pkg/controller/daemon/daemon_controller.go NodeShouldRunDaemonPod; util/daemonset_util.go
 * AddOrUpdateDaemonPodTolerations, GetTargetNodeName, IsPodUpdated, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { DaemonSetView } from "#model/events/controllers/daemon-set.ts"
import type { Node } from "#model/objects/node.ts"
import { matchesTerm } from "#model/objects/node-selector.ts"
import { ownValue } from "#model/objects/own.ts"
import type { Pod, Toleration } from "#model/objects/pod.ts"
import { toleratesTaint } from "#model/objects/taints.ts"
import { createdAt_ms } from "#model/objects/time.ts"
import type { ObservedObjects } from "#model/observed.ts"
import { isAvailable } from "#model/pod/availability.ts"
import { isReady } from "#model/pod/phase.ts"

type DaemonSet = ObservedObjects["daemonsets"]

const tolerating = (effect: "NoExecute" | "NoSchedule", ...keys: ReadonlyArray<string>): ReadonlyArray<Toleration> =>
  keys.map((key) => ({ key: `node.kubernetes.io/${key}`, operator: "Exists", effect }))

const ofEveryDaemon = [
  ...tolerating("NoExecute", "not-ready", "unreachable"),
  ...tolerating("NoSchedule", "disk-pressure", "memory-pressure", "pid-pressure", "unschedulable")
]
const ofHostNetwork = [...ofEveryDaemon, ...tolerating("NoSchedule", "network-unavailable")]

const selectsNode = ({ spec: { template } }: DaemonSet, { metadata: { labels = {}, name } }: Node): boolean => {
  const { affinity, nodeName, nodeSelector = {} } = template.spec
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms
  return (
    (!nodeName || nodeName === name) &&
    Object.entries(nodeSelector).every(([key, value]) => ownValue(labels, key) === value) &&
    (terms === undefined || terms.some((term) => matchesTerm(term, labels, name)))
  )
}

/** The tolerations of the DaemonSet's pods. */
export const tolerationsOf = (set: DaemonSet): ReadonlyArray<Toleration> => {
  const { hostNetwork, tolerations = [] } = set.spec.template.spec
  return [...tolerations, ...(hostNetwork === true ? ofHostNetwork : ofEveryDaemon)]
}

export const fitOf = (set: DaemonSet, node: Node): DaemonSetView["nodes"][number]["fit"] => {
  if (!selectsNode(set, node)) return "excluded"
  const all = tolerationsOf(set)
  const untolerated = (node.spec.taints ?? []).filter((taint) => !all.some((one) => toleratesTaint(one, taint)))
  if (untolerated.some(({ effect }) => effect === "NoExecute")) return "excluded"
  return untolerated.some(({ effect }) => effect === "NoSchedule") ? "tolerated" : "eligible"
}

/** The node that the pod is bound to, or is pinned to by node affinity. */
export const targetOf = ({ spec }: Pod): string | undefined => {
  if (spec.nodeName) return spec.nodeName
  const terms = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? []
  const byName = terms
    .flatMap(({ matchFields = [] }) => matchFields)
    .find(({ key, operator }) => key === "metadata.name" && operator === "In")
  return byName?.values?.[0]
}

/** `hash` is that of the ControllerRevision with the DaemonSet's template. */
export const isUpdated = (set: DaemonSet, hash: string | undefined, { metadata: { labels = {} } }: Pod): boolean => {
  const generation = set.metadata.annotations?.["deprecated.daemonset.template.generation"]
  return (
    (hash !== undefined && labels["controller-revision-hash"] === hash) ||
    (generation !== undefined && labels["pod-template-generation"] === generation)
  )
}

export interface Observed {
  readonly set: DaemonSet
  /** The hash of the ControllerRevision with the DaemonSet's template. */
  readonly hash: string | undefined
  readonly nodes: ReadonlyArray<Node>
  /** The pods that the DaemonSet controls and selects. */
  readonly pods: ReadonlyArray<Pod>
  readonly wall_ms: number
}

export const viewOf = ({ hash, nodes, pods, set, wall_ms }: Observed): DaemonSetView => ({
  observedGeneration: set.status.observedGeneration ?? 0,
  updateStrategy: set.spec.updateStrategy?.type === "OnDelete" ? "OnDelete" : "RollingUpdate",
  maxSurge: set.spec.updateStrategy?.rollingUpdate?.maxSurge ?? 0,
  maxUnavailable: set.spec.updateStrategy?.rollingUpdate?.maxUnavailable ?? 0,
  nodes: nodes.map((node) => ({ name: node.metadata.name, fit: fitOf(set, node) })),
  pods: pods.flatMap((pod) => {
    const node = targetOf(pod)
    if (node === undefined) return []
    const isCurrent = isUpdated(set, hash, pod)
    const lacksHash = isCurrent && hash !== undefined && pod.metadata.labels?.["controller-revision-hash"] !== hash
    return {
      name: pod.metadata.name,
      node,
      isBound: Boolean(pod.spec.nodeName),
      created_ms: createdAt_ms(pod.metadata),
      phase: pod.status.phase,
      isReady: isReady(pod),
      isAvailable: isAvailable(pod, set.spec.minReadySeconds, wall_ms),
      isTerminating: hasDeletionTimestamp(pod),
      isUpdated: isCurrent,
      ...(lacksHash && { lacksHash })
    }
  })
})
