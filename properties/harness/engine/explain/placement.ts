/** What keeps a pod from a node, and its volumes from the pod. */
import { isUsedBy } from "#model/controllers/volume-protection.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { claimNameOf } from "#model/objects/volume-constants.ts"
import { canMeetClaims } from "#model/scheduler/devices/satisfiable.ts"
import { Feasibility } from "#model/scheduler/feasibility.ts"
import { allocatableOf, isSelectedBy } from "#model/scheduler/fit.ts"
import { rejectionByPlugins } from "#model/scheduler/plugins.ts"
import { groupBy } from "#properties/framework/group-by.ts"
import { CommittedCluster } from "#properties/framework/obstacles/committed-cluster.ts"
import { lackOf } from "#properties/harness/engine/explain/goals.ts"
import type { Reason } from "#properties/harness/engine/explain/link.ts"
import type { Past } from "#properties/harness/engine/explain/past.ts"

type Details = ReadonlyArray<Pick<Reason, "says" | "waitsFor">>

const named_max = 3

const namesText = (objects: ReadonlyArray<ApiObject>): string => {
  const names = objects.slice(0, named_max).map(({ metadata }) => metadata.name)
  return names.join(", ") + (objects.length > named_max ? ` and ${objects.length - named_max} more` : "")
}

/** The node without its cordon, and without the taints that stand for its conditions. */
const recovered = (node: Node): Node => {
  const taints = (node.spec.taints ?? []).filter(({ key }) => !key.startsWith("node.kubernetes.io/"))
  return { ...node, spec: { ...node.spec, unschedulable: false, taints } }
}

/** The nodes by the filter that rejects them. The pod waits for a node to recover, or for another pod to leave. */
export const rejectedNodes = (pod: Pod, past: Past): Details => {
  const { history } = past
  const view = history.part(CommittedCluster).viewOf(history.now, pod)
  const { cluster } = view
  if (cluster.nodes.length === 0) return [{ says: "The trace has no Node at this moment." }]
  const filter = rejectionByPlugins(pod, cluster)
  const lacksDevices = (node: Node): boolean => view.devices !== undefined && !canMeetClaims(view.devices, pod, node)
  const rejectionOf = (node: Node): string => {
    const rejection = filter({ node, allocatable: allocatableOf(node) }, cluster.usedOn(node.metadata.name))
    if (rejection !== undefined) return `${rejection.plugin}: ${rejection.reasons.join(", ")}`
    return lacksDevices(node) ? "DynamicResources: its ResourceClaims cannot be met there" : ""
  }
  const feasibility = new Feasibility(view)
  const waitsForClaim = storageWaits(pod, past).some(({ waitsFor = [] }) => waitsFor.length > 0)
  const awaitsRecovery = (node: Node): boolean =>
    !waitsForClaim && lackOf(node, past) !== undefined && rejectionOf(recovered(node)) === ""
  const rivalsOn = (node: Node): ReadonlyArray<Pod> =>
    cluster.podsOn(node.metadata.name).filter((rival) => feasibility.mayFit(node, (other) => other === rival))

  return [...groupBy(cluster.nodes, rejectionOf)].flatMap(([rejection, nodes]) => {
    if (rejection === "") return []
    const [rival] = nodes
      .slice(0, named_max)
      .filter((node) => !lacksDevices(node))
      .flatMap(rivalsOn)
    const remedy =
      rival === undefined ? "" : ` It would fit on ${rival.spec.nodeName} without pod ${rival.metadata.name}.`
    const waitsFor = [...nodes.filter(awaitsRecovery), ...(rival ? [rival] : [])]
    return { says: `It does not fit on ${namesText(nodes)} (${rejection}).${remedy}`, waitsFor }
  })
}

const claimWaits = (pod: Pod, name: string, past: Past): Details => {
  const { history } = past
  const { now } = history
  const { namespace } = pod.metadata
  const claim = now.persistentvolumeclaims.named(`${namespace}/${name}`)
  if (claim === undefined) {
    const isKnown = history.covers("persistentvolumeclaims", namespace)
    return isKnown ? [{ says: `Its claim ${name} does not exist.` }] : []
  }
  if (lackOf(claim, past) !== undefined) return [{ says: `It needs the claim ${name}.`, waitsFor: [claim] }]

  const { accessModes = [], volumeName = "" } = claim.spec
  if (!pod.spec.nodeName) {
    const terms = now.persistentvolumes.named(volumeName)?.spec.nodeAffinity?.required?.nodeSelectorTerms
    if (terms === undefined || !history.covers("nodes")) return []
    const nodes = now.nodes.all().filter((node) => isSelectedBy(terms, node))
    return [{ says: `The volume of its claim ${name} can be used on these nodes: ${namesText(nodes) || "none"}.` }]
  }
  const attachments = now.volumeattachments.all().filter(({ spec }) => spec.source.persistentVolumeName === volumeName)
  const own = attachments.find(({ spec }) => spec.nodeName === pod.spec.nodeName)
  if (own !== undefined) {
    return lackOf(own, past) === undefined ? [] : [{ says: `It needs the volume ${volumeName}.`, waitsFor: [own] }]
  }
  if (!history.covers("volumeattachments")) return []
  if (accessModes.some((mode) => mode.endsWith("Many"))) return []
  return attachments.map(({ spec: { nodeName } }) => {
    const users = now.pods.by("node", nodeName).filter((other) => isUsedBy(namespace, name, other))
    const says = `The volume of its ${accessModes.join(", ")} claim ${name} is attached to ${nodeName}`
    if (users.length > 0) return { says: `${says}, where ${namesText(users)} uses it.`, waitsFor: users }
    return { says: `${says}, where no pod uses it.`, waitsFor: [now.persistentvolumes.named(volumeName) ?? []].flat() }
  })
}

export const storageWaits = (pod: Pod, past: Past): Details => {
  if (pod.status.phase !== "Pending") return []
  const claims = (pod.spec.volumes ?? []).flatMap((volume) => claimNameOf(pod, volume) ?? [])
  return claims.flatMap((name) => claimWaits(pod, name, past))
}
