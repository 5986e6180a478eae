/** Why a pod finds no node, or does not become ready. */
import { keyOf } from "#model/kinds.ts"
import type { Node } from "#model/objects/node.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import type { Pod } from "#model/objects/pod.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { claimNameOf } from "#model/objects/volume-constants.ts"
import { allocatableOf, isSelectedBy } from "#model/scheduler/fit.ts"
import { plugins } from "#model/scheduler/plugins.ts"
import { Cluster } from "#model/scheduler/view.ts"
import type { Explanation } from "#properties/application/forecast/workloads.ts"
import { reasonOf } from "#properties/application/pod-reasons.ts"
import type { ApplicationState } from "#properties/application/state.ts"
import { groupBy } from "#properties/framework/group-by.ts"

/** The bound volumes of the pod, with the names of their claims. */
export const volumesOf = (pod: Pod, state: ApplicationState): ReadonlyArray<readonly [string, PersistentVolume]> =>
  (pod.spec.volumes ?? []).flatMap((source) => {
    const name = claimNameOf(pod, source) ?? ""
    const claim = state.get("persistentvolumeclaims", pod.metadata.namespace, name)
    const volume = state.get("persistentvolumes", "", claim?.spec.volumeName ?? "")
    return volume === undefined ? [] : [[name, volume] as const]
  })

export const reaches = (node: Node, { spec }: PersistentVolume): boolean => {
  const terms = spec.nodeAffinity?.required?.nodeSelectorTerms
  return terms === undefined || isSelectedBy(terms, node)
}

const clusterOf = (state: ApplicationState): Cluster => {
  const pods = state.all("pods")
  const byNode = groupBy(pods, ({ spec }) => spec.nodeName ?? "")
  return new Cluster({
    nodes: { all: () => state.all("nodes"), named: (name) => state.get("nodes", "", name) },
    pods: { all: () => pods, by: (_, name) => byNode.get(name) ?? [] }
  })
}

const sizeText = (pod: Pod): string => {
  const { cpu = 0, memory = 0, pods: _pods, ...others } = requestsOf(pod.spec)
  const amounts = [cpu > 0 && `${cpu}m of CPU`, memory > 0 && `${Math.ceil(memory / 2 ** 20)}Mi of memory`]
  const extended = Object.entries(others).flatMap(([name, amount]) => (amount > 0 ? `${amount} ${name}` : []))
  return [...amounts.filter(Boolean), ...extended].join(" and ") || "one more pod"
}

const moreNodes = "Upgrade with more surge nodes (--surge)"

/** In the order in which the filters narrow the nodes down. The first that leaves no node is the cause. */
const byFilter: ReadonlyArray<readonly [plugin: string, explain: (pod: Pod) => Explanation]> = [
  [
    "NodeAffinity",
    () => ({
      cause: "No schedulable node matches its node selector or node affinity.",
      remedy: "Select the node by a label that another node has too, or upgrade in place (--surge 0)."
    })
  ],
  [
    "TaintToleration",
    () => ({
      cause: "It tolerates the taints of no schedulable node that it selects.",
      remedy: "Add a toleration, or add a node without that taint."
    })
  ],
  [
    "NodePorts",
    () => ({
      cause: "Its host port is in use on every node that it selects.",
      remedy: `${moreNodes}, or remove the hostPort.`
    })
  ],
  [
    "InterPodAffinity",
    () => ({
      cause: "Its required pod affinity or anti-affinity, or another pod's, excludes every node that it selects.",
      remedy: `${moreNodes}, or make that rule a preferred one.`
    })
  ],
  [
    "PodTopologySpread",
    () => ({
      cause: "Its topology spread constraint excludes every node that it selects.",
      remedy: "Set nodeTaintsPolicy: Honor or whenUnsatisfiable: ScheduleAnyway, or raise maxSkew."
    })
  ],
  [
    "NodeResourcesFit",
    (pod) => ({
      cause: `No node that it can use has room for ${sizeText(pod)}.`,
      remedy: "Add a node of its pool before the upgrade, or lower its requests."
    })
  ]
]

export const whyUnplaced = (pod: Pod, state: ApplicationState): Explanation => {
  const cluster = clusterOf(state)
  let nodes = cluster.nodes.filter((node) => node.spec.unschedulable !== true && !state.isLost(keyOf(node)))
  if (nodes.length === 0) return { cause: "No node is schedulable.", remedy: `${moreNodes}.` }
  for (const [claim, volume] of volumesOf(pod, state)) {
    nodes = nodes.filter((node) => reaches(node, volume))
    if (nodes.length > 0) continue
    const isGone = !cluster.nodes.some((node) => reaches(node, volume))
    return isGone
      ? {
          cause: `The volume of its claim ${claim} was on a node that is gone.`,
          remedy: "Upgrade that node in place (--surge 0), or copy the data elsewhere and delete the claim."
        }
      : {
          cause: `No schedulable node can reach the volume of its claim ${claim}.`,
          remedy: "Add a node that reaches the volume, or run a replica with a volume elsewhere."
        }
  }
  for (const [plugin, explain] of byFilter) {
    const filter = plugins.get(plugin)!(pod, cluster)
    nodes = nodes.filter(
      (node) => filter({ node, allocatable: allocatableOf(node) }, cluster.usedOn(keyOf(node))).length === 0
    )
    if (nodes.length === 0) return explain(pod)
  }
  return { cause: `It ${reasonOf(pod, state).text}`, remedy: "Add a node that meets what the scheduler names." }
}

/** For a pod that is not ready, whether or not it has a node. */
export const whyUnready = (pod: Pod, state: ApplicationState): Explanation => {
  const { name } = pod.metadata
  if (pod.spec.nodeName === undefined) {
    const { cause, remedy } = whyUnplaced(pod, state)
    return { cause: `Pod ${name} finds no node. ${cause}`, remedy }
  }
  const cause = `Pod ${name} ${reasonOf(pod, state).text}.`
  if (!state.isLost(pod.spec.nodeName)) return { cause, remedy: "Repair that before a pod must be replaced." }
  return { cause, remedy: "Run a replica elsewhere, or give a lost node the taint node.kubernetes.io/out-of-service." }
}
