/** Turns the deployed objects into the first state of a search: one workload, and those that it depends on. */
import { metadataOf } from "#model/internal/new-objects.ts"
import { patched, type Stored } from "#model/composition/requests.ts"
import { hostnameLabel } from "#model/composition/samples.ts"
import type { Workload } from "#model/composition/workloads.ts"
import { controllerOf, isSelected } from "#model/controller.ts"
import type { ScriptObject } from "#model/events/steps.ts"
import type { ApiObject } from "#model/kinds.ts"
import { nodeConditions } from "#model/kubelet/steps.ts"
import type { Node } from "#model/objects/node.ts"
import { covers, newPodDisruptionBudget, type PodDisruptionBudget } from "#model/objects/pod-disruption-budget.ts"
import type { Pod, PodSpec } from "#model/objects/pod.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { isActive, isOver } from "#model/pod/phase.ts"
import { matchesSelector } from "#model/scheduler/fit.ts"
import { collide, termSelects, usesHostPorts } from "#model/scheduler/inter-pod-constraints.ts"
import { allTermsOf, anyNamespace } from "#model/scheduler/namespaces.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import { type Installation, ofKind } from "#properties/harness/manifests/search/installation.ts"
import { autoscaledSize, autoscalerFor } from "#properties/harness/manifests/search/sizes.ts"

export interface Group {
  /** As "Deployment shop/web". */
  readonly subject: string
  /** The workload that changes, and then those whose pods matter to it. */
  readonly workloads: ReadonlyArray<Workload>
  readonly nodes: ReadonlyArray<Node>
  /** The deployed pods of these workloads. */
  readonly pods: ReadonlyArray<Pod>
  /** The pods that matter to them, and that the search lacks. */
  readonly strangers: ReadonlyArray<Pod>
  /** The HPAs of these workloads. */
  readonly autoscalers: ReadonlyArray<ScriptObject>
}

export const workloadsIn = (installation: Installation): ReadonlyArray<Workload> => [
  ...ofKind(installation, "Deployment"),
  ...ofKind(installation, "StatefulSet"),
  ...ofKind(installation, "DaemonSet")
]

const activePods = (installation: Installation): ReadonlyArray<Pod> => ofKind(installation, "Pod").filter(isActive)

/** A CronJob may start its pod at any time, on any node. */
const laterPods = (installation: Installation): ReadonlyArray<Pod> =>
  ofKind(installation, "CronJob")
    .filter(({ spec }) => spec.suspend !== true)
    .map(({ metadata: { name, namespace }, spec: { jobTemplate } }) => {
      const { metadata, spec } = jobTemplate.spec!.template
      return { metadata: { ...metadata, name: `of the CronJob ${name}`, namespace }, spec, status: {} } as Pod
    })

/** The pods that may take capacity, apart from these. */
export const otherPods = (installation: Installation, own: ReadonlyArray<Pod>): ReadonlyArray<Pod> => [
  ...ofKind(installation, "Pod").filter((pod) => !isOver(pod) && Boolean(pod.spec.nodeName) && !own.includes(pod)),
  ...laterPods(installation)
]

export const podsOf = (installation: Installation, workload: Workload): ReadonlyArray<Pod> => {
  const { metadata, spec } = workload
  const owners = [
    workload,
    ...ofKind(installation, "ReplicaSet").filter((set) => controllerOf(set)?.uid === metadata.uid)
  ]
  const isOwn = (pod: Pod): boolean => owners.some((owner) => controllerOf(pod)?.uid === owner.metadata.uid)
  return activePods(installation).filter((pod) => isOwn(pod) && isSelected(spec.selector!, pod))
}

/** True if the workload says where its pods may be, relative to other pods. */
export const hasPlacementConstraints = ({ spec }: Pick<Pod, "spec">): boolean =>
  (spec.topologySpreadConstraints ?? []).length > 0 ||
  spec.affinity?.podAffinity !== undefined ||
  spec.affinity?.podAntiAffinity !== undefined ||
  usesHostPorts({ spec } as Pod)

/** True if a required or preferred term of the pod's affinity or anti-affinity selects the other pod. */
const hasTermFor = (pod: Pod, other: Pod): boolean =>
  allTermsOf(pod).some((term) => termSelects(term, pod, other, anyNamespace))

/** True if the other pod can keep this one from a node, or draw it to one, by a filter or by a score. */
const dependsOn = (pod: Pod, other: Pod): boolean => {
  const { topologySpreadConstraints = [] } = pod.spec
  const isCounted = topologySpreadConstraints.some(({ labelSelector }) => matchesSelector(labelSelector, other))
  if (isCounted && other.metadata.namespace === pod.metadata.namespace) return true
  return hasTermFor(pod, other) || hasTermFor(other, pod) || collide(pod, other)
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

/** The PDBs of the group's pods, as they were created. */
export const budgetsOf = (installation: Installation, group: Group): ReadonlyArray<PodDisruptionBudget> =>
  ofKind(installation, "PodDisruptionBudget")
    .filter((budget) => group.pods.some(({ metadata }) => covers(budget, metadata)))
    .map(asCreated)
    .map(newPodDisruptionBudget)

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

/** Labels that nothing mentions would only keep nodes from being interchangeable. */
export const nodesFor = (installation: Installation, objects: ReadonlyArray<Stored>): ReadonlyArray<Node> => {
  const text = JSON.stringify(objects)
  const isRead = ([key]: readonly [string, string]): boolean =>
    key === hostnameLabel || key === zoneLabel || text.includes(JSON.stringify(key))
  const nodes = ofKind(installation, "Node").map(({ apiVersion, kind, metadata, spec, status }) => ({
    apiVersion,
    kind,
    metadata: {
      name: metadata.name,
      uid: metadata.name,
      labels: Object.fromEntries(Object.entries(metadata.labels ?? {}).filter(isRead))
    },
    spec: { taints: (spec.taints ?? []).map(({ timeAdded: _, ...taint }) => taint) },
    status: { allocatable: status.allocatable, conditions: nodeConditions }
  }))
  return nodes.toSorted((a, b) =>
    a.metadata.name.localeCompare(b.metadata.name, "en")
  ) as unknown as ReadonlyArray<Node>
}

/** `areLinked` is true for two further pods that must be searched together. */
export const groupOf = (
  installation: Installation,
  workload: Workload,
  areLinked: (pod: Pod, other: Pod) => boolean
): Group => {
  const members = [workload]
  const strangers = new Set<Pod>()
  const candidates = workloadsIn(installation).filter(
    ({ metadata }) => metadata.namespace === workload.metadata.namespace
  )
  const all = [...activePods(installation), ...laterPods(installation)]
  // The list grows while it is read.
  for (const member of members) {
    const [pod] = podsOf(installation, member)
    if (pod === undefined) continue
    for (const other of all.filter((one) => dependsOn(pod, one) || areLinked(pod, one))) {
      const owner = candidates.find((candidate) => podsOf(installation, candidate).includes(other))
      if (owner === undefined) strangers.add(other)
      else if (!members.includes(owner)) members.push(owner)
    }
  }
  const workloads = members.map((member) => asSearched(installation, member))
  const pods = members.flatMap((member) => podsOf(installation, member))
  return {
    subject: nameOf(workload),
    workloads,
    nodes: nodesFor(installation, workloads),
    pods,
    strangers: [...strangers],
    autoscalers: members.flatMap((member) => autoscalerFor(installation.application, member) ?? [])
  }
}
