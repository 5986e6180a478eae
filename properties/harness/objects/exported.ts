/** Turns objects that `kubectl get -o yaml` exported from a cluster back into what their author would apply. */

type Fields = Readonly<Record<string, unknown>>

export interface ManifestObject extends Fields {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: Fields & {
    readonly name: string
    readonly namespace?: string
    readonly labels?: Readonly<Record<string, string>>
    readonly annotations?: Readonly<Record<string, string>>
  }
}

const isFields = (value: unknown): value is Fields => typeof value === "object" && value !== null

const without = (value: unknown, [key = "", ...rest]: ReadonlyArray<string>): unknown => {
  if (!isFields(value) || !Object.hasOwn(value, key)) return value
  const { [key]: inner, ...others } = value
  return rest.length === 0 ? others : { ...value, [key]: without(inner, rest) }
}

const under = (prefix: string, ...keys: ReadonlyArray<string>): ReadonlyArray<ReadonlyArray<string>> =>
  keys.map((key) => [...prefix.split("."), key])

const jobLabels = ["controller-uid", "batch.kubernetes.io/controller-uid"]

const setByEveryCluster = [
  ["status"],
  ...under("metadata", "uid", "resourceVersion", "generation", "creationTimestamp", "deletionTimestamp",
    "deletionGracePeriodSeconds", "managedFields", "selfLink", "ownerReferences", "finalizers"),
  ...under("metadata.annotations", "kubectl.kubernetes.io/last-applied-configuration",
    "deployment.kubernetes.io/revision", "pv.kubernetes.io/bind-completed", "pv.kubernetes.io/bound-by-controller",
    "volume.kubernetes.io/selected-node", "volume.kubernetes.io/storage-provisioner",
    "volume.beta.kubernetes.io/storage-provisioner")
]

const assignedTo = ({ kind, spec }: ManifestObject): ReadonlyArray<ReadonlyArray<string>> => {
  const { clusterIP, manualSelector } = isFields(spec) ? spec : {} as Fields
  if (kind === "Service" && clusterIP !== "None") return under("spec", "clusterIP", "clusterIPs")
  if (kind === "PersistentVolumeClaim") return under("spec", "volumeName")
  if (kind === "PersistentVolume") return under("spec.claimRef", "uid", "resourceVersion")
  if (kind === "Pod") return under("spec", "nodeName", "priority")
  if (kind !== "Job" || manualSelector === true) return []
  return [["spec", "selector"], ...under("metadata.labels", ...jobLabels),
    ...under("spec.template.metadata.labels", ...jobLabels)]
}

const isExported = ({ metadata }: ManifestObject): boolean =>
  typeof metadata["uid"] === "string" || typeof metadata["resourceVersion"] === "string"

/** Removes what a cluster set or assigned. An object that was not exported is returned as it is. */
export const asApplied = (object: ManifestObject): ManifestObject => isExported(object)
  ? [...setByEveryCluster, ...assignedTo(object)].reduce<unknown>(without, object) as ManifestObject : object

const madeByBuiltInControllers = new Set(["Deployment", "ReplicaSet", "StatefulSet", "DaemonSet", "Job", "CronJob",
  "ReplicationController", "Service", "Endpoints"])

/** Returns a test for objects that a built-in controller creates again from an owner among `objects`. */
export const isRecreatedFrom = (objects: ReadonlyArray<ManifestObject>): (object: ManifestObject) => boolean => {
  const uids = new Set(objects.filter((one) => isExported(one) && madeByBuiltInControllers.has(one.kind))
    .map(({ metadata }) => metadata["uid"]))
  return ({ metadata: { ownerReferences } }) => Array.isArray(ownerReferences) &&
    ownerReferences.some((owner) => isFields(owner) && owner["controller"] === true && uids.has(owner["uid"]))
}
