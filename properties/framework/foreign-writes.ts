/**
 * Which parts of which objects belong to a component.
 *
 * The API server accepts an external client's write to such a part: a test sets a Job's status, or a pod's phase. A
 * property that assumes that the component is the only writer names the part in `releasedBy`, and then no longer
 * applies to that object. What the API server changes in a part for an ordinary request, such as a deletion or an
 * eviction, releases nothing.
 */
import type { ApiObject, Objects, Resource } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import { outOfService } from "#model/objects/volume-constants.ts"

export interface OwnedPart {
  readonly resource: Resource
  /** True if a client's update takes the part over from its component. */
  readonly isOverwritten: (before: ApiObject, after: ApiObject) => boolean
  /** True if the component also creates such objects, so that a client's creation releases one too. */
  readonly isOwnedAtCreation?: boolean
  /** Prefixes of the names of the charts that the object is released from. */
  readonly charts: ReadonlyArray<string>
}

type IsOrdinary<R extends Resource> = (before: Objects[R], after: Objects[R]) => boolean

const part = <R extends Resource>(
  resource: R,
  of: (object: Objects[R]) => unknown,
  charts: ReadonlyArray<string>,
  isOrdinary?: IsOrdinary<R>
): OwnedPart => {
  const isOverwritten = (before: Objects[R], after: Objects[R]): boolean =>
    !equal(of(before), of(after)) && isOrdinary?.(before, after) !== true
  return { resource, charts, isOverwritten: isOverwritten as OwnedPart["isOverwritten"] }
}

/**
 * A write to the status subresource changes neither the spec nor the deletionTimestamp. If the status changes with one
 * of them, the API server has set it: for a namespace's deletion, a pod's binding or a Service's new type.
 */
const isSideEffect = (before: ApiObject, after: ApiObject): boolean =>
  before.metadata.deletionTimestamp !== after.metadata.deletionTimestamp ||
  ("spec" in before && "spec" in after && !equal(before.spec, after.spec))

const statusOf = (object: ApiObject): unknown => ("status" in object ? object.status : undefined)

const status = <R extends Resource>(
  resource: R,
  charts: ReadonlyArray<string>,
  isOrdinary?: IsOrdinary<R>
): OwnedPart =>
  part(
    resource,
    statusOf,
    charts,
    (before, after) => isSideEffect(before, after) || isOrdinary?.(before, after) === true
  )

/** Clients own the conditions of readiness gates, and the eviction API sets DisruptionTarget for them. */
const changesOnlyClientConditions = (before: Pod, after: Pod): boolean => {
  const types = new Set(after.spec.readinessGates?.map(({ conditionType }) => conditionType))
  if (after.status.conditions?.some(({ reason }) => reason === "EvictionByEvictionAPI")) types.add("DisruptionTarget")
  const rest = (pod: Pod): unknown => ({
    ...pod.status,
    conditions: pod.status.conditions?.filter(({ type }) => !types.has(type)) ?? []
  })
  return equal(rest(before), rest(after))
}

const recordsEviction: IsOrdinary<"poddisruptionbudgets"> = ({ status: before }, { status: after }) =>
  after.disruptionsAllowed === before.disruptionsAllowed - 1 && !equal(before.disruptedPods, after.disruptedPods)

/** The out-of-service taint is the administrator's. */
const conditionTaints = ({ spec }: Objects["nodes"]): ReadonlyArray<string> =>
  (spec.taints ?? [])
    .map(({ key }) => key)
    .filter((key) => key.startsWith("node.kubernetes.io/") && key !== outOfService)

const protection = ({ metadata }: ApiObject): ReadonlyArray<string> =>
  metadata.finalizers?.filter((finalizer) => finalizer.endsWith("-protection")) ?? []

export const ownedParts = {
  "pods/status": status("pods", ["pod.", "kubelet.", "scheduler."], changesOnlyClientConditions),
  "pods/binding": part("pods", ({ spec }) => spec.nodeName, ["scheduler."]),
  "nodes/status": {
    ...status("nodes", ["kubelet.nodeStatus", "node-lifecycle.", "cloud-node-lifecycle."]),
    isOwnedAtCreation: true
  },
  "nodes/volumesAttached": part("nodes", ({ status }) => status.volumesAttached, []),
  "nodes/taints": part("nodes", conditionTaints, ["node-lifecycle."]),
  "leases/spec": part("leases", ({ spec }) => spec, ["leader-election.", "node-lifecycle."]),
  "leases/owners": part("leases", ({ metadata }) => metadata.ownerReferences, []),
  "namespaces/status": status("namespaces", ["namespace."]),
  "namespaces/finalizers": part("namespaces", ({ spec }) => spec.finalizers, ["namespace."]),
  "replicasets/status": status("replicasets", ["replica-set.", "controller."]),
  "replicationcontrollers/status": status("replicationcontrollers", ["controller."]),
  "deployments/status": status("deployments", ["deployment.", "controller."]),
  "statefulsets/status": status("statefulsets", ["stateful-set.", "controller."]),
  "daemonsets/status": status("daemonsets", ["daemon-set.", "controller."]),
  "jobs/status": status("jobs", ["job.", "controller."]),
  "cronjobs/status": status("cronjobs", ["cron-job."]),
  "horizontalpodautoscalers/status": status("horizontalpodautoscalers", ["horizontal-pod-autoscaler."]),
  "poddisruptionbudgets/status": status("poddisruptionbudgets", ["disruption."], recordsEviction),
  "resourcequotas/status": status("resourcequotas", ["resource-quota."]),
  "services/status": status("services", []),
  "persistentvolumeclaims/status": status("persistentvolumeclaims", ["persistent-volume."]),
  "persistentvolumeclaims/finalizers": part("persistentvolumeclaims", protection, ["storage.", "persistent-volume."]),
  "persistentvolumes/status": status("persistentvolumes", ["persistent-volume."]),
  "persistentvolumes/finalizers": part("persistentvolumes", protection, ["storage.", "persistent-volume."]),
  "volumeattachments/status": status("volumeattachments", ["attach-detach.", "storage."])
} satisfies Readonly<Record<string, OwnedPart>>

export type PartName = keyof typeof ownedParts
export const partNames = Object.keys(ownedParts) as ReadonlyArray<PartName>

export const anyStatus: ReadonlyArray<PartName> = partNames.filter((name) => name.endsWith("/status"))
export const workloadStatus: ReadonlyArray<PartName> = [
  "replicasets/status",
  "replicationcontrollers/status",
  "deployments/status",
  "statefulsets/status",
  "daemonsets/status",
  "jobs/status"
]
export const volumeFinalizers: ReadonlyArray<PartName> = [
  "persistentvolumeclaims/finalizers",
  "persistentvolumes/finalizers"
]
