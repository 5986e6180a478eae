/** Finds what could change a workload's behaviour, and the search leaves out. The verdict is then inconclusive. */
import { desiredCountOn, type Workload } from "#model/composition/workloads.ts"
import { controllerOf } from "#model/controller.ts"
import { surgeOf } from "#model/controllers/deployment/sets.ts"
import { keyOf } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import { annotatedSettings, imageSettings } from "#model/objects/programs/settings.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { claimsOf } from "#model/objects/volume-constants.ts"
import { isOver } from "#model/pod/phase.ts"
import { add, fits, hasDefaultScheduler, isTolerated, selectsNode, type Sums } from "#model/scheduler/fit.ts"
import { isGated } from "#model/scheduler/view.ts"
import { selectedNode } from "#model/internal/zonal-volumes.ts"
import type { Group } from "#properties/harness/manifests/search/groups.ts"
import { type Installation, ofKind } from "#properties/harness/manifests/search/installation.ts"
import { pods_max } from "#properties/harness/manifests/search/sizes.ts"
import type { Schemas } from "#model/objects/metadata.ts"

const peakOf = (group: Group, workload: Workload): number => {
  const desired = desiredCountOn(group.nodes, workload)
  return desired + (workload.kind === "Deployment" ? Math.max(1, surgeOf(workload)) : 1)
}

/** Why no search of the group is made. */
export const obstacleOf = (group: Group): string | undefined => {
  const pods = group.workloads.reduce((sum, workload) => sum + desiredCountOn(group.nodes, workload), 0)
  if (pods > pods_max) return `it has ${pods} pods, and the search takes at most ${pods_max}`
  for (const { kind, spec } of group.workloads) {
    const pod = spec.template as Pod
    if (kind === "Deployment" && "paused" in spec && spec.paused === true)
      return "the search does not model spec.paused"
    if (!hasDefaultScheduler(pod)) return "the search does not model another scheduler (schedulerName)"
    if (isGated(pod)) return "the search does not model schedulingGates"
    if (pod.spec.nodeName) return "the search does not model a template with a nodeName"
  }
  return undefined
}

/** True for a claim of a StatefulSet whose volume was made in the zone of the pod's first node, wherever that was. */
const isZonal = (installation: Installation, pod: Pod, key: string): boolean => {
  const claim = ofKind(installation, "PersistentVolumeClaim").find((other) => keyOf(other) === key)
  if (controllerOf(pod)?.kind !== "StatefulSet" || !key.endsWith(`-${pod.metadata.name}`)) return false
  if (claim?.metadata.annotations?.[selectedNode] === undefined) return false
  const storageClass = ofKind(installation, "StorageClass").find(
    ({ metadata }) => metadata.name === claim.spec.storageClassName
  )
  const volume = ofKind(installation, "PersistentVolume").find(
    ({ metadata }) => metadata.name === claim.spec.volumeName
  )
  const terms = volume?.spec.nodeAffinity?.required?.nodeSelectorTerms ?? []
  const keys = terms.flatMap(({ matchExpressions = [] }) => matchExpressions.map(({ key }) => key))
  return keys.join() === zoneLabel && (storageClass?.allowedTopologies ?? []).length === 0
}

const hasNeeds = ({ application }: Installation, { metadata, spec }: Pod): boolean =>
  [...(spec.initContainers ?? []), ...spec.containers].some(({ image, name }) => {
    const annotations = metadata.annotations ?? {}
    const ofImage = imageSettings(application.topology.programs ?? [], image)
    const settings = { ...ofImage, ...annotatedSettings(annotations), ...annotatedSettings(annotations, name) }
    return [...(settings["start-needs"] ?? []), ...(settings["ready-needs"] ?? [])].length > 0
  })

/** How many such pods the node holds beside these, up to `most`. */
const roomFor = (pod: Pod, node: Group["nodes"][number], others: ReadonlyArray<Pod>, most: number): number => {
  const used: Sums = new Map()
  for (const other of others) add(used, requestsOf(other.spec), 1)
  let room = 0
  for (; room < most && fits(pod, node, used); room++) add(used, requestsOf(pod.spec), 1)
  return room
}

/**
 * True if the pods of other workloads take capacity that the group could need: with them, a node holds fewer of its
 * pods than the even share at the peak of a rollout with one node lost. Pod affinity can draw them all to one node.
 */
export const isCrowded = (installation: Installation, group: Group): boolean => {
  const others = ofKind(installation, "Pod").filter((pod) => !isOver(pod) && !group.pods.includes(pod))
  const peak = group.workloads.reduce((sum, workload) => sum + peakOf(group, workload), 0)
  return group.pods.some((pod) => {
    const usable = group.nodes.filter(
      (node) => selectsNode(pod, node) && isTolerated(pod, node) && roomFor(pod, node, [], 1) > 0
    )
    const sharing = pod.spec.affinity?.podAffinity === undefined ? Math.max(1, usable.length - 1) : 1
    const share = Math.ceil(peak / sharing)
    return usable.some((node) => {
      const there = others.filter(({ spec }) => spec.nodeName === node.metadata.name)
      return roomFor(pod, node, there, share) < roomFor(pod, node, [], share)
    })
  })
}

type Webhooks = Schemas["io.k8s.api.admissionregistration.v1.ValidatingWebhookConfiguration"]
const writtenResources = /^(?:\*|pods|replicasets|controllerrevisions|persistentvolumeclaims)(?:\/|$)/

/** The webhooks that refuse the components' writes while the pods behind their Service are down. */
const blockingWebhooks = ({ objects }: Installation): ReadonlyArray<string> =>
  objects
    .filter(({ kind }) => kind.endsWith("WebhookConfiguration"))
    .flatMap((object) => (object as Webhooks).webhooks ?? [])
    .filter(({ clientConfig, failurePolicy }) => clientConfig.service !== undefined && failurePolicy !== "Ignore")
    .filter(({ rules = [] }) =>
      rules.some(({ resources = [] }) => resources.some((name) => writtenResources.test(name)))
    )
    .map(({ name }) => name)

/** Each completes "the search does not model …". */
export function* unmodelledIn(installation: Installation, group: Group): Generator<string> {
  const { pods, strangers, workloads } = group
  const claim = pods.flatMap((pod) => claimsOf(pod).filter((key) => !isZonal(installation, pod, key)))[0]
  if (claim !== undefined) yield `the volume of the PVC ${claim}`
  if (pods.some((pod) => hasNeeds(installation, pod))) yield "what a container needs of other pods"
  if (new Set(pods.map(({ spec }) => spec.priority ?? 0)).size > 1)
    yield "preemption among pods of different priorities"
  if (strangers.length > 0) yield `the pod ${strangers[0]!.metadata.name}, which its constraints concern`
  const { namespace } = workloads[0]!.metadata
  const quota = ofKind(installation, "ResourceQuota").find(({ metadata }) => metadata.namespace === namespace)
  if (quota !== undefined) yield `the ResourceQuota ${quota.metadata.name}`
  if (installation.application.topology.cloud?.groups.some(({ size_max, size_min }) => size_max > size_min)) {
    yield "the autoscaling of nodes"
  }
  for (const webhook of blockingWebhooks(installation)) yield `the webhook ${webhook}`
  if (isCrowded(installation, group)) yield "the capacity that the pods of other workloads take"
}
