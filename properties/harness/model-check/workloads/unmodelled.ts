/**
 * Finds what could change a workload's behaviour, and the search leaves out. The verdict is then inconclusive.
 * model/composition/searched-fields.ts lists the kinds and fields that the search has.
 */
import { desiredCountOn } from "#model/composition/workloads.ts"
import { controllerOf } from "#model/controller.ts"
import { kindsInSearch, unsearchedFieldsOf } from "#model/composition/searched-fields.ts"
import { type ApiObject, keyOf } from "#model/kinds.ts"
import { locate } from "#model/kinds/catalogue.ts"
import { kindsWithoutRows } from "#model/objects/fields/cluster.ts"
import type { Pod } from "#model/objects/pod.ts"
import { annotatedSettings, imageSettings } from "#model/objects/programs/settings.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { claimsOf, classNameOf } from "#model/objects/volume-constants.ts"
import { hasDefaultScheduler } from "#model/scheduler/fit.ts"
import { isGated } from "#model/scheduler/view.ts"
import { selectedNode } from "#model/composition/zonal-volumes.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import { sumOf } from "#harness/counts.ts"
import { budgetsOf, type Group } from "#harness/model-check/workloads/groups.ts"
import { workloadsIn } from "#harness/model-check/workloads/searched-objects.ts"
import { type Installation, ofKind } from "#harness/model-check/workloads/installation.ts"
import { pods_max } from "#harness/model-check/workloads/sizes.ts"
import type { Schemas } from "#model/objects/metadata.ts"

/** Why no search of the group is made. */
export const obstacleOf = (group: Group): string | undefined => {
  const sizes = [group.workloads, group.next].map((all) => sumOf(all, (one) => desiredCountOn(group.nodes, one)))
  const pods = Math.max(...sizes)
  if (pods > pods_max) return `it has ${pods} pods, and the search takes at most ${pods_max}`
  for (const { kind, spec } of [...group.workloads, ...group.next]) {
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
  if (!key.endsWith(`-${pod.metadata.name}`)) return false
  if (claim?.metadata.annotations?.[selectedNode] === undefined) return false
  const storageClass = ofKind(installation, "StorageClass").find(({ metadata }) => metadata.name === classNameOf(claim))
  const volume = ofKind(installation, "PersistentVolume").find(
    ({ metadata }) => metadata.name === claim.spec.volumeName
  )
  const terms = volume?.spec.nodeAffinity?.required?.nodeSelectorTerms ?? []
  const keys = terms.flatMap(({ matchExpressions = [] }) => matchExpressions.map(({ key }) => key))
  return keys.join() === zoneLabel && (storageClass?.allowedTopologies ?? []).length === 0
}

/** These program settings have the same effect in every order of steps. An init container is also meant to exit. */
const simulatedSettings: ReadonlyArray<string> = ["ports", "shutdown", "startup"]
const simulatedInitSettings: ReadonlyArray<string> = [...simulatedSettings, "exit-code", "run-time"]

const unsearchedSettingsOf = ({ application }: Installation, { metadata, spec }: Pod): ReadonlyArray<string> =>
  [...(spec.initContainers ?? []), ...spec.containers].flatMap((container) => {
    const { annotations } = metadata
    const ofImage = imageSettings(application.topology.programs ?? [], container.image)
    const settings = {
      ...ofImage,
      ...annotatedSettings(annotations),
      ...annotatedSettings(annotations, container.name)
    }
    const simulated = spec.containers.includes(container) ? simulatedSettings : simulatedInitSettings
    return Object.entries(settings)
      .filter(([name, value]) => name !== "image" && !simulated.includes(name) && !["", "forever"].includes(`${value}`))
      .map(([name]) => name)
  })

type Webhooks = Schemas["io.k8s.api.admissionregistration.v1.ValidatingWebhookConfiguration"]
type Policy = Schemas["io.k8s.api.admissionregistration.v1.ValidatingAdmissionPolicy"]
const writtenResources = /^(?:\*|pods|replicasets|controllerrevisions|persistentvolumeclaims)(?:\/|$)/

const matchesWrites = (rules: ReadonlyArray<{ readonly resources?: ReadonlyArray<string> }> = []): boolean =>
  rules.some(({ resources = [] }) => resources.some((name) => writtenResources.test(name)))

/** A webhook refuses the components' writes while the pods behind its Service are down. */
const hasBlockingWebhook = ({ webhooks = [] }: Webhooks): boolean =>
  webhooks.some((one) => one.clientConfig.service && one.failurePolicy !== "Ignore" && matchesWrites(one.rules))

/** For an object of a kind that the search lacks. The answer is true unless its kind has a reason against it. */
const canAffect = (object: ApiObject, { workloads }: Group): boolean => {
  const isInNamespace = object.metadata.namespace === workloads[0]!.metadata.namespace
  switch (object.kind as string) {
    case "MutatingWebhookConfiguration":
    case "ValidatingWebhookConfiguration":
      return hasBlockingWebhook(object as Webhooks)
    case "MutatingAdmissionPolicy":
    case "ValidatingAdmissionPolicy":
      return matchesWrites((object as Policy).spec?.matchConstraints?.resourceRules)
    case "ResourceQuota":
      return isInNamespace
    // A workload may have adopted these.
    case "Pod":
    case "ReplicaSet":
      return isInNamespace && controllerOf(object) !== undefined
    // Only their pods matter, as strangers or by their requests.
    case "CronJob":
    case "Job":
    case "ReplicationController":
      return false
    default:
      return true
  }
}

/** No component acts on a custom resource. */
const isOfUnsearchedKind = ({ apiVersion, kind }: ApiObject): boolean =>
  locate(apiVersion, kind) !== undefined && !(kind in kindsInSearch) && !(kind in kindsWithoutRows)

/** What the table of fields does not list for the search. */
function* unlistedIn(installation: Installation, group: Group): Generator<string> {
  const members = group.workloads.map(nameOf)
  const stored = workloadsIn(installation).filter((workload) => members.includes(nameOf(workload)))
  for (const object of [...stored, ...budgetsOf(installation, group)]) {
    const owner = nameOf(object) === group.subject ? "" : ` of ${nameOf(object)}`
    for (const field of unsearchedFieldsOf(object)) yield field + owner
  }
  const applied = new Set(installation.application.objects.map((object) => nameOf(object as ApiObject)))
  for (const object of installation.objects.filter(isOfUnsearchedKind)) {
    const isOfController = controllerOf(object) !== undefined && !applied.has(nameOf(object))
    if (!isOfController && canAffect(object, group)) yield `the ${object.kind} ${object.metadata.name}`
  }
  for (const name of group.pods.flatMap((pod) => unsearchedSettingsOf(installation, pod))) {
    yield `the program setting ${name}`
  }
}

/** Each completes "the search does not model …". */
export function* unmodelledIn(installation: Installation, group: Group): Generator<string> {
  const { pods, strangers } = group
  yield* unlistedIn(installation, group)
  const installed = pods.filter((pod) => installation.objects.includes(pod))
  const claim = installed
    .filter((pod) => controllerOf(pod)?.kind === "StatefulSet")
    .flatMap((pod) => claimsOf(pod).filter((key) => !isZonal(installation, pod, key)))[0]
  if (claim !== undefined) yield `the volume of the PVC ${claim}`
  if (new Set(pods.map(({ spec }) => spec.priority ?? 0)).size > 1)
    yield "preemption among pods of different priorities"
  if (strangers.length > 0) yield `the pod ${strangers[0]!.metadata.name}, which its constraints concern`
  if (installation.application.topology.cloud?.groups.some(({ size_max, size_min }) => size_max > size_min)) {
    yield "the autoscaling of nodes"
  }
}
