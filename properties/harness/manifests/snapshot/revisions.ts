/**
 * Makes the pods of a snapshot count as current, unless their workload says that it is rolling out. A file seldom has
 * the ReplicaSets or ControllerRevisions that show this, and their hashes are not the simulator's.
 */
import { Struct } from "effect"
import { controllerOf, isSelected, ownerReference } from "#impl/controller/references.ts"
import { revisionLabel, templateIn } from "#impl/controller/revisions.ts"
import { ownLabelsOf } from "#impl/cluster/snapshot/injected.ts"
import { type ApiObject, isKind, type Objects } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod, PodTemplate } from "#model/objects/pod.ts"
import { isActive } from "#model/objects/pod/phase.ts"
import { uidFor } from "#harness/manifests/snapshot/stored.ts"

type Deployment = Objects["deployments"]
type ReplicaSet = Objects["replicasets"]
type RevisedSet = Objects["statefulsets" | "daemonsets"]
type Revision = Objects["controllerrevisions"]

const hashLabel = "pod-template-hash"
const identityLabels = [revisionLabel, "statefulset.kubernetes.io/pod-name", "apps.kubernetes.io/pod-index"]

const isObserved = ({ metadata, status }: Deployment | RevisedSet): boolean =>
  (status.observedGeneration ?? Infinity) >= (metadata.generation ?? 0)

const hasImagesOf = ({ spec }: PodTemplate, pod: Pod): boolean =>
  spec!.containers.every(({ image }) => pod.spec.containers.some((container) => container.image === image))

/** The template of an older revision, as far as one of its pods shows it. */
const templateLike = (pod: Pod, template: PodTemplate): PodTemplate => {
  const containers = template.spec!.containers.map((container) => {
    const { image = container.image } = pod.spec.containers.find(({ name }) => name === container.name) ?? {}
    return { ...container, image }
  })
  const labels = Struct.omit(ownLabelsOf(pod), identityLabels)
  const annotations = { ...template.metadata.annotations, "plimsoll.test/like-pod": pod.metadata.name }
  return { metadata: { labels, annotations }, spec: { ...template.spec!, containers } } as PodTemplate
}

const withHash = ({ metadata, spec }: PodTemplate, hash: string | undefined): PodTemplate =>
  ({
    metadata: { ...metadata, labels: { ...metadata.labels, ...(hash && { [hashLabel]: hash }) } },
    spec
  }) as PodTemplate

const replicaSetFor = (pods: ReadonlyArray<Pod>, deployment: Deployment, isCurrent: boolean): ReplicaSet => {
  const [pod] = pods as [Pod]
  const { name, uid } = controllerOf(pod)!
  const { creationTimestamp, labels = {}, namespace } = pod.metadata
  const { selector, template } = deployment.spec
  const hash = labels[hashLabel]
  const replicas = pods.filter(isActive).length
  const ownerReferences = [ownerReference("deployments", deployment)]
  return {
    apiVersion: "apps/v1",
    kind: "ReplicaSet",
    metadata: { name, namespace, uid, generation: 1, resourceVersion: "1", creationTimestamp, labels, ownerReferences },
    spec: {
      replicas,
      selector: { ...selector, matchLabels: { ...selector.matchLabels, ...(hash && { [hashLabel]: hash }) } },
      template: withHash(isCurrent ? template : templateLike(pod, template), hash)
    },
    status: { replicas }
  } as ReplicaSet
}

/** The ReplicaSets that the Deployment lacks, or whose template a redactor has changed. */
const replicaSetsOf = (
  deployment: Deployment,
  sets: ReadonlyArray<ReplicaSet>,
  orphans: ReadonlyArray<Pod>
): ReadonlyArray<ReplicaSet> => {
  const { metadata, spec, status } = deployment
  const own = orphans.filter((pod) => {
    const isNamed = controllerOf(pod)!.name.startsWith(`${metadata.name}-`)
    return pod.metadata.namespace === metadata.namespace && isNamed && isSelected(spec.selector, pod)
  })
  const hashOf = (set: ReplicaSet): string | undefined => set.spec.template.metadata.labels?.[hashLabel]
  const hasCurrent = sets.some((set) => equal(set.spec.template, withHash(spec.template, hashOf(set))))
  const isComplete = isObserved(deployment) && status.updatedReplicas === status.replicas
  const newestFirst = own.toSorted((a, b) => b.metadata.creationTimestamp.localeCompare(a.metadata.creationTimestamp))
  const groups = [...Map.groupBy(newestFirst, (pod) => controllerOf(pod)!.uid).values()]
  const current = hasCurrent
    ? undefined
    : (groups.find(([pod]) => hasImagesOf(spec.template, pod!)) ?? (isComplete ? groups[0] : undefined))
  const [active, other] = sets.filter((set) => set.spec.replicas > 0)
  const isRedacted = !hasCurrent && isComplete && status.replicas !== undefined && groups.length === 0 && !other
  if (isRedacted && active !== undefined) {
    return [{ ...active, spec: { ...active.spec, template: withHash(spec.template, hashOf(active)) } }]
  }
  return groups.map((pods) => replicaSetFor(pods, deployment, pods === current))
}

const revisionOf = (set: RevisedSet, name: string, hash: string, template: PodTemplate, revision: number): Revision => {
  const { creationTimestamp, namespace } = set.metadata
  const labels = { ...set.spec.template.metadata.labels, [revisionLabel]: hash }
  const ownerReferences = [ownerReference(set.kind === "DaemonSet" ? "daemonsets" : "statefulsets", set)]
  const uid = uidFor(`revision/${set.metadata.uid}/${name}`)
  return {
    apiVersion: "apps/v1",
    kind: "ControllerRevision",
    metadata: { name, namespace, uid, resourceVersion: "1", creationTimestamp, labels, ownerReferences },
    revision,
    data: { spec: { template: { $patch: "replace", ...template } } }
  } as unknown as Revision
}

const hashIn = (pod: Pod | undefined): string | undefined => pod?.metadata.labels?.[revisionLabel]

const labelled = (pod: Pod, hash: string): Pod => ({
  ...pod,
  metadata: { ...pod.metadata, labels: { ...pod.metadata.labels, [revisionLabel]: hash } }
})

const ofStatefulSet = (
  set: Objects["statefulsets"],
  pods: ReadonlyArray<Pod>,
  given: ReadonlyArray<Revision>
): ReadonlyArray<ApiObject> => {
  const { metadata, spec, status } = set
  const update = isObserved(set) ? (status.updateRevision ?? hashIn(pods[0]) ?? `${metadata.name}-0`) : undefined
  const isOld = (pod: Pod): boolean => status.updateRevision !== undefined && (hashIn(pod) ?? update) !== update
  const old = [...Map.groupBy(pods.filter(isOld), (pod) => hashIn(pod)!)].map(([name, [pod]], index) => {
    const stored = given.find((revision) => revision.metadata.name === name)
    return revisionOf(set, name, name, (stored && templateIn(stored)) ?? templateLike(pod!, spec.template), index + 1)
  })
  if (update === undefined) return old
  const current = pods.filter((pod) => !isOld(pod)).map((pod) => labelled(pod, update))
  return [...old, revisionOf(set, update, update, spec.template, old.length + 1), ...current]
}

const ofDaemonSet = (set: Objects["daemonsets"], pods: ReadonlyArray<Pod>): ReadonlyArray<ApiObject> => {
  const { metadata, spec, status } = set
  const generation = metadata.annotations?.["deprecated.daemonset.template.generation"]
  const isRolling = !isObserved(set) || (status.updatedNumberScheduled ?? 0) < status.currentNumberScheduled
  const current = pods.filter((pod) => {
    if (!isRolling || status.observedGeneration === undefined) return true
    const own = pod.metadata.labels?.["pod-template-generation"]
    return own === undefined || generation === undefined ? hasImagesOf(spec.template, pod) : own === generation
  })
  if (current.length === 0) return []
  const hash = hashIn(current[0]) ?? "0"
  const revision = revisionOf(set, `${metadata.name}-${hash}`, hash, spec.template, 1)
  return [revision, ...current.map((pod) => labelled(pod, hash))]
}

export const withRevisions = (objects: ReadonlyArray<ApiObject>): ReadonlyArray<ApiObject> => {
  const uids = new Set(objects.map(({ metadata }) => metadata.uid))
  const dependents = Map.groupBy(objects, (object) => controllerOf(object)?.uid ?? "")
  const orphans = objects
    .filter((object) => isKind(object, "Pod"))
    .filter((pod) => controllerOf(pod)?.kind === "ReplicaSet" && !uids.has(controllerOf(pod)!.uid))
  const changed = objects.flatMap((object): ReadonlyArray<ApiObject> => {
    const own = dependents.get(object.metadata.uid) ?? []
    const pods = own.filter((dependent) => isKind(dependent, "Pod"))
    if (isKind(object, "DaemonSet")) return ofDaemonSet(object, pods)
    if (isKind(object, "StatefulSet")) {
      return ofStatefulSet(
        object,
        pods,
        own.filter((dependent) => isKind(dependent, "ControllerRevision"))
      )
    }
    if (!isKind(object, "Deployment")) return []
    return replicaSetsOf(
      object,
      own.filter((dependent) => isKind(dependent, "ReplicaSet")),
      orphans
    )
  })
  const kept = objects.filter(({ kind }) => kind !== "ControllerRevision")
  return [...new Map([...kept, ...changed].map((object) => [object.metadata.uid, object])).values()]
}
