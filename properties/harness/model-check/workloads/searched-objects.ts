/** The installed workloads and nodes in the form that the search takes. */
import { patched, type Stored, topologyKeys } from "#model/composition/requests.ts"
import { hostnameLabel } from "#model/composition/samples.ts"
import type { Workload } from "#model/composition/workloads.ts"
import { controllerOf, isSelected } from "#model/controller.ts"
import { metadataOf } from "#model/composition/new-objects.ts"
import type { ApiObject } from "#model/kinds.ts"
import { nodeConditions } from "#model/kubelet/steps.ts"
import { volumesPerNode_max } from "#model/limits/storage.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod, PodSpec } from "#model/objects/pod.ts"
import { isActive } from "#model/pod/phase.ts"
import { type Installation, ofKind } from "#harness/model-check/workloads/installation.ts"
import { autoscaledSize } from "#harness/model-check/workloads/sizes.ts"

/** The search counts a node's attach slots as this extended resource, which no score reads. */
export const attachSlots = "plimsoll/attach-slots"

export const workloadsIn = (installation: Installation): ReadonlyArray<Workload> => [
  ...ofKind(installation, "Deployment"),
  ...ofKind(installation, "StatefulSet"),
  ...ofKind(installation, "DaemonSet")
]

export const podsOf = (installation: Installation, workload: Workload): ReadonlyArray<Pod> => {
  const { metadata, spec } = workload
  const owners = [
    workload,
    ...ofKind(installation, "ReplicaSet").filter((set) => controllerOf(set)?.uid === metadata.uid)
  ]
  const isOwn = (pod: Pod): boolean => owners.some((owner) => controllerOf(pod)?.uid === owner.metadata.uid)
  return ofKind(installation, "Pod").filter((pod) => isActive(pod) && isOwn(pod) && isSelected(spec.selector!, pod))
}

/** An object as it was applied: without its status, and without what differs from one run to the next. */
export const asCreated = <Created extends ApiObject>(object: Created): Created => {
  const { annotations = {}, labels, name, namespace } = object.metadata
  const { "deployment.kubernetes.io/revision": _, ...own } = annotations
  return {
    ...object,
    metadata: { ...metadataOf(name, namespace!), ...(labels && { labels }), annotations: own },
    status: {}
  }
}

/** The template gets what admission has added to a pod, and loses its claims. */
const admittedSpec = (workload: Workload, sample: Pod | undefined): PodSpec => {
  const { spec } = workload.spec.template
  const volumes = spec.volumes?.filter((volume) => !volume.persistentVolumeClaim && !volume.ephemeral)
  if (sample === undefined) return { ...spec, ...(volumes && { volumes }) }
  const { containers, initContainers, nodeSelector, overhead, priority, tolerations } = sample.spec
  const admitted = { containers, initContainers, nodeSelector, overhead, priority, tolerations, volumes }
  return { ...spec, ...Object.fromEntries(Object.entries(admitted).filter(([, value]) => value !== undefined)) }
}

export const asSearched = (installation: Installation, workload: Workload): Workload => {
  const spec = admittedSpec(workload, podsOf(installation, workload)[0])
  const template = { ...workload.spec.template, spec }
  const replicas = autoscaledSize(installation.application, workload)
  return patched(asCreated(workload), { spec: { template, ...(replicas !== undefined && { replicas }) } })
}

export const withAttachSlots = (spec: PodSpec, slots: number): PodSpec => {
  if (slots === 0) return spec
  const [first, ...others] = spec.containers
  const resources = { ...first!.resources, requests: { ...first!.resources?.requests, [attachSlots]: `${slots}` } }
  return { ...spec, containers: [{ ...first!, resources }, ...others] }
}

export const attachLimitOf = ({ application }: Installation): number =>
  application.topology.nodeLimits?.volumesPerNode_max ?? volumesPerNode_max

/** Labels that none of the objects mentions would only keep nodes from being interchangeable. */
export const nodesFor = (installation: Installation, objects: ReadonlyArray<Stored>): ReadonlyArray<Node> => {
  const text = JSON.stringify(objects)
  const isRead = ([key]: readonly [string, string]): boolean =>
    key === hostnameLabel || topologyKeys.includes(key) || text.includes(JSON.stringify(key))
  const slots = text.includes(attachSlots) ? { [attachSlots]: `${attachLimitOf(installation)}` } : {}
  const nodes = ofKind(installation, "Node").map(({ apiVersion, kind, metadata, spec, status }) => ({
    apiVersion,
    kind,
    metadata: {
      name: metadata.name,
      uid: metadata.name,
      labels: Object.fromEntries(Object.entries(metadata.labels ?? {}).filter(isRead))
    },
    spec: { taints: (spec.taints ?? []).map(({ timeAdded: _, ...taint }) => taint) },
    status: { allocatable: { ...status.allocatable, ...slots }, conditions: nodeConditions }
  }))
  return nodes.toSorted((a, b) =>
    a.metadata.name.localeCompare(b.metadata.name, "en")
  ) as unknown as ReadonlyArray<Node>
}
