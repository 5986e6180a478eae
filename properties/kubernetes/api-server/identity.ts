/**
 * An object's identity never changes, and each write has its own revision. Applies to every kind, including those that
 * only a recorded cluster has.
 * Source: apimachinery api/validation/objectmeta.go (ValidateObjectMetaUpdate), apis/meta/v1/types.go (ObjectMeta);
 * etcd: one transaction, one revision, and an API server writes one key in each.
 */
import type { Line } from "#model/events.ts"
import { apiVersionOf } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import { collectorFinalizers } from "#model/objects/metadata-rules.ts"
import { ownValue } from "#model/objects/own.ts"
import { anyResourceOf, kindOf, type ObservedResource } from "#model/observed.ts"
import { workloadStatus } from "#properties/framework/foreign-writes.ts"
import { isChange } from "#properties/framework/history.ts"
import { always, satisfied, type Property, type MonitorResult } from "#properties/framework/property.ts"

interface ObjectLike {
  readonly apiVersion?: string
  readonly kind?: string
  readonly metadata: Readonly<Record<string, unknown>>
  readonly spec?: Readonly<Record<string, unknown>>
}
/** An update may change generateName (ValidateObjectMetaAccessorUpdate), as those of the mirroring controller do. */
const identityFields = ["name", "namespace", "uid", "creationTimestamp"] as const

const identityIsImmutable = () => ({ event }: Line): MonitorResult => {
  if (event.type !== "object.updated" && event.type !== "object.deleted") return undefined
  const current = event.object as unknown as ObjectLike
  const before = event.type === "object.updated" ? event.previous as unknown as ObjectLike : current
  const changedField = identityFields.find((field) => current.metadata[field] !== before.metadata[field])
  return changedField === undefined ? satisfied
    : `${event.key} at revision ${event.revision}: ${changedField} ${String(before.metadata[changedField])} became `
      + String(current.metadata[changedField])
}

/** An object may appear in another version of its group, but not as another kind. */
const isOfItsKind = () => ({ event }: Line): MonitorResult => {
  if (!isChange(event)) return undefined
  const kind = kindOf(event.resource as ObservedResource)
  const { apiVersion, kind: name, metadata } = event.object as unknown as ObjectLike
  if (kind === undefined || name === undefined || apiVersion === undefined) return undefined
  const isVersion = /(^|\/)v\d+((alpha|beta)\d+)?$/.test(apiVersion)
  // An Event is served in two groups.
  const isOfGroup = groupOf(apiVersion) === groupOf(apiVersionOf(kind))
    || anyResourceOf(apiVersion, name) === event.resource
  if (!isVersion || name !== kind.kind || !isOfGroup) {
    return `${event.key} at revision ${event.revision} is a ${apiVersion} ${name}`
  }
  // A dump may have been trimmed. A timestamp that disappears violates api-server.identity-immutable.
  return typeof metadata["creationTimestamp"] === "string" || event.type !== "object.created" ? satisfied
    : `${event.key} was created without a creationTimestamp`
}
const groupOf = (apiVersion: string): string => {
  const slash = apiVersion.indexOf("/")
  return slash < 0 ? "" : apiVersion.slice(0, slash)
}

/** The valid values of these fields, wherever they occur in a spec. Source: apis/core and apis/apps validation. */
const enumerations: Readonly<Record<string, ReadonlySet<unknown>>> = {
  imagePullPolicy: new Set(["Always", "IfNotPresent", "Never"]),
  restartPolicy: new Set(["Always", "OnFailure", "Never"]),
  dnsPolicy: new Set(["ClusterFirst", "ClusterFirstWithHostNet", "Default", "None"]),
  terminationMessagePolicy: new Set(["File", "FallbackToLogsOnError"]),
  podManagementPolicy: new Set(["OrderedReady", "Parallel"]),
  preemptionPolicy: new Set(["PreemptLowerPriority", "Never"]),
  completionMode: new Set(["NonIndexed", "Indexed"])
}
/** Maps whose keys are users' strings, and resizePolicy, whose restartPolicy is another enumeration. */
const unenumerated: ReadonlySet<string> =
  new Set(["labels", "annotations", "matchLabels", "selector", "nodeSelector", "volumeAttributes", "resizePolicy"])
const invalidIn = (value: unknown): string | undefined => {
  if (typeof value !== "object" || value === null) return undefined
  for (const [field, inner] of Object.entries(value)) {
    if (unenumerated.has(field)) continue
    const found = ownValue(enumerations, field)?.has(inner) === false ? `${field} ${String(inner)}` : invalidIn(inner)
    if (found !== undefined) return found
  }
  return undefined
}
const isValid = () => ({ event }: Line): MonitorResult => {
  // The fields of a custom resource may have the same names and other values.
  if (!isChange(event) || kindOf(event.resource) === undefined) return undefined
  const { spec } = event.object as unknown as ObjectLike
  if (spec === undefined) return undefined
  const wrong = invalidIn(spec)
  return wrong === undefined ? satisfied : `${event.key} was created with ${wrong}`
}

/** The immutable spec fields, by resource. */
const immutableFields: Readonly<Record<string, ReadonlyArray<string>>> = {
  deployments: ["selector"], replicasets: ["selector"], daemonsets: ["selector"],
  statefulsets: ["selector", "serviceName", "podManagementPolicy", "volumeClaimTemplates"],
  jobs: ["selector", "completionMode", "podFailurePolicy", "backoffLimitPerIndex"],
  pods: ["containers.name", "restartPolicy", "serviceAccountName", "priority", "priorityClassName", "schedulerName",
    "hostNetwork", "preemptionPolicy", "enableServiceLinks", "volumes", "dnsPolicy", "serviceAccount"]
}
const valueAt = (spec: ObjectLike["spec"], path: string): unknown => {
  const [field = "", inner] = path.split(".")
  const value = spec?.[field]
  return inner === undefined ? value : (value as ReadonlyArray<Record<string, unknown>> | undefined)
    ?.map((one) => one[inner])
}
const immutableFieldsAreKept = () => ({ event }: Line): MonitorResult => {
  if (event.type !== "object.updated") return undefined
  const fields = immutableFields[event.resource]
  if (fields === undefined) return undefined
  const [current, before] = [event.object as unknown as ObjectLike, event.previous as unknown as ObjectLike]
  const changed = current.spec === before.spec ? undefined
    : fields.find((field) => !equal(valueAt(current.spec, field), valueAt(before.spec, field)))
  return changed === undefined ? satisfied : `${event.key} at revision ${event.revision}: spec.${changed} changed`
}

const revisionsAreUnique = () => {
  let last = -1
  return ({ event }: Line): MonitorResult => {
    if (!isChange(event) || event.type === "object.seen") return undefined
    // Events may be stored in an etcd of their own.
    if (event.resource === "events") return undefined
    const { revision } = event
    if (revision === last) return `${event.key} was written at revision ${revision}, which another change already has`
    last = revision
    return satisfied
  }
}

/** The conditions that a controller writes. A client may add others, and a kubelet may rewrite the times of a pod's. */
const controllersConditions: ReadonlyMap<string, ReadonlyArray<string>> = new Map([
  ["deployments", ["Available", "Progressing", "ReplicaFailure"]],
  ["replicasets", ["ReplicaFailure"]],
  ["jobs", ["Suspended", "Complete", "Failed", "FailureTarget", "SuccessCriteriaMet"]]
])
/** lastTransitionTime changes only with a transition. Source: the controllers' Set…Condition. */
const transitionTimeIsStable = () => ({ event }: Line): MonitorResult => {
  if (event.type !== "object.updated") return undefined
  const types = controllersConditions.get(event.resource)
  const before = conditionsOf(event.previous)
  if (types === undefined || conditionsOf(event.object) === before) return undefined
  const current = conditionsOf(event.object).filter(({ type }) => types.includes(type))
  let count = 0
  for (const one of current) {
    const was = before.find(({ type }) => type === one.type)
    if (was === undefined || was.status !== one.status || one.lastTransitionTime === was.lastTransitionTime) continue
    // A time that was unset may be set now.
    if (was.lastTransitionTime === undefined || was.lastTransitionTime === null) continue
    if (was.reason !== one.reason) continue
    return `${event.key} at revision ${event.revision}: ${one.type} stayed ${was.status}, `
      + `but its lastTransitionTime changed from ${was.lastTransitionTime} to ${one.lastTransitionTime}`
  }
  for (const one of current) if (one.lastTransitionTime !== undefined) count++
  return count === 0 ? undefined : count
}
/** A node Lease has no owner but its Node. Source: kubelet util/nodelease.go (SetNodeOwnerFunc). */
const leaseIsOwnedByNode = () => ({ event }: Line): MonitorResult => {
  if (!isChange(event) || !event.key.startsWith("/registry/leases/kube-node-lease/")) return undefined
  const { name, ownerReferences } = (event.object as unknown as ObjectLike).metadata
  const owners = (ownerReferences ?? []) as ReadonlyArray<Readonly<Record<string, unknown>>>
  const other = owners.find(({ apiVersion, kind, name: owner }) => kind !== "Node" || owner !== name
    || apiVersion !== "v1")
  return other === undefined ? satisfied : `${event.key} is owned by ${String(other["kind"])} ${String(other["name"])}`
}

/**
 * Removing the last finalizer may remove the object in the same write, but only if it was terminating. A DELETE in the
 * background drops the garbage collector's finalizers in the same way.
 */
const removalFollowsDeletion = () => ({ event }: Line): MonitorResult => {
  if (event.type !== "object.deleted") return undefined
  const { deletionTimestamp, finalizers } = (event.object as unknown as ObjectLike).metadata
  const remainingFinalizers = ((finalizers ?? []) as ReadonlyArray<string>)
    .filter((finalizer) => !collectorFinalizers.includes(finalizer))
  return remainingFinalizers.length === 0 ? undefined : deletionTimestamp !== undefined ? satisfied
    : `${event.key} was removed with the finalizers ${remainingFinalizers.join()} but without a deletionTimestamp`
}
interface Condition {
  readonly type: string
  readonly status: string
  readonly reason?: string
  readonly lastTransitionTime?: string | null
}
const conditionsOf = (object: unknown): ReadonlyArray<Condition> =>
  (object as { readonly status?: { readonly conditions?: ReadonlyArray<Condition> | null } }).status?.conditions ?? []

export const identityProperties: ReadonlyArray<Property> = [
  always("api-server.identity-immutable",
    "an object's name, namespace, UID and creationTimestamp never change",
    [], identityIsImmutable, ["object.updated", "object.deleted"]),
  always("api-server.kind-matches-resource",
    "an object's kind and API group match its resource, and a new object has a creationTimestamp",
    [], isOfItsKind, ["object."]),
  always("api-server.immutable-fields-unchanged", "selectors and other immutable spec fields never change",
    [], immutableFieldsAreKept, ["object.updated"]),
  always("api-server.created-object-valid", "a newly created object has only valid values in its enumerated fields",
    [], isValid, ["object.seen", "object.created"]),
  always("api-server.node-lease-owned-by-node", "a node Lease that has an owner is owned by its Node",
    [], leaseIsOwnedByNode, ["leases."], { releasedBy: ["leases/owners"] }),
  always("api-server.revision-unique", "no two changes share a revision", [], revisionsAreUnique, ["object."]),
  always("api-server.finalized-removal-needs-deletion",
    "an object with finalizers is removed only after its deletion was requested", [21], removalFollowsDeletion,
    ["object.deleted"]),
  always("api-server.condition-transition-time-stable",
    "a controller changes a condition's lastTransitionTime only together with its status or reason", [],
    transitionTimeIsStable, ["object.updated"], { releasedBy: workloadStatus })
]
