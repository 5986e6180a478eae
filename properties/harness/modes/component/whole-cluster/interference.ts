/** Finds what a user's cluster has added to a case: its own pods, and the effects of its policies and defaults. */
import { type ApiObject, keyOf } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { Change } from "#harness/modes/component/whole-cluster/case-log.ts"
import { checkLabel } from "#harness/modes/component/whole-cluster/names.ts"
import type { Case } from "#properties/cases/case.ts"
import { stepsOf } from "#harness/suite/input.ts"

/** The fields of a pod's spec that admission commonly sets, and that can decide an outcome. */
const decisiveFields = [
  "affinity",
  "nodeSelector",
  "overhead",
  "priority",
  "resources",
  "runtimeClassName",
  "schedulerName",
  "schedulingGates",
  "topologySpreadConstraints"
] as const

const leavesOf = (path: string, value: unknown): ReadonlyArray<string> => {
  if (value === undefined || value === null) return []
  if (typeof value !== "object") return [`${path}=${String(value)}`]
  return Object.entries(value).flatMap(([key, inner]) =>
    leavesOf(Array.isArray(value) ? path : `${path}.${key}`, inner)
  )
}

/** As "path=value". A default PriorityClass means nothing to a pod that no scheduler of the cluster takes. */
const settingsOf = ({ spec }: Pod): ReadonlyArray<string> => {
  const isScheduled = spec.schedulerName === "default-scheduler"
  const fields = decisiveFields.filter((field) => isScheduled || field !== "priority")
  const containers = [...spec.containers, ...(spec.initContainers ?? [])]
  return [
    ...fields.flatMap((field) => leavesOf(field, spec[field])),
    ...(isScheduled ? (spec.tolerations ?? []) : []).flatMap(({ key }) => leavesOf("tolerations.key", key)),
    ...containers.flatMap(({ image, name, resources }) => leavesOf("containers", { image, name, resources }))
  ]
}

/** What admission has made of a case's pods. Its texts do not have the case's id. */
export interface Admitted {
  readonly settings: ReadonlySet<string>
  /** The message of an Event with which a controller has reported that it could not create a pod. */
  readonly refusal: string | undefined
}

export const admittedIn = ({ id }: Case, changes: ReadonlyArray<Change>): Admitted => {
  const objects = changes.map(({ object }) => object)
  const pods = objects.filter((object): object is Pod => object.kind === "Pod")
  const events = objects as ReadonlyArray<{ readonly reason?: string; readonly message?: string }>
  const refusal = events.find(({ reason }) => reason === "FailedCreate")
  return {
    settings: new Set(pods.flatMap(settingsOf).map((setting) => setting.replaceAll(id, "CASE"))),
    refusal: refusal && (refusal.message ?? "").replaceAll(id, "CASE")
  }
}

/** The Node that the pod is bound or nominated to. */
export const nodeOf = (object: ApiObject): string | undefined =>
  object.kind === "Pod" ? (object.spec?.nodeName ?? object.status?.nominatedNodeName) : undefined

/** The pods of one owner get one text, so that a DaemonSet is named once for all cases. */
export const foreignPodText = (pod: ApiObject): string => {
  const owner = pod.metadata.ownerReferences?.find(({ controller }) => controller === true)
  return owner === undefined ? `pod ${keyOf(pod)}` : `a pod of ${owner.kind} ${pod.metadata.namespace}/${owner.name}`
}

export interface Observed {
  readonly one: Case
  readonly changes: ReadonlyArray<Change>
  /** The first of the user's pods that has reached a Node of the case. */
  readonly foreignPod: ApiObject | undefined
  /** Of the case on the simulator. */
  readonly rehearsed: Admitted
}

const byForeignPod = ({ foreignPod }: Observed): string | undefined =>
  foreignPod && `${foreignPodText(foreignPod)} tolerates every taint, and has reached a Node of the case`

const byChangedPod = ({ changes, one, rehearsed }: Observed): string | undefined => {
  const added = [...admittedIn(one, changes).settings].find((setting) => !rehearsed.settings.has(setting))
  return added && `a default or an admission policy of the cluster has set ${added} in a pod of the case`
}

const byRefusedPod = ({ changes, one, rehearsed }: Observed): string | undefined => {
  const { refusal } = admittedIn(one, changes)
  if (refusal === undefined || rehearsed.refusal !== undefined) return undefined
  return `the cluster has refused a pod that a controller created for the case: ${refusal}`
}

const byForeignLimit = ({ changes }: Observed): string | undefined => {
  const limit = changes.find(
    ({ object: { kind, metadata } }) =>
      (kind === "LimitRange" || kind === "ResourceQuota") && metadata.labels?.[checkLabel] === undefined
  )?.object
  return limit && `the cluster has added ${limit.kind} ${limit.metadata.name} to the namespace of the case`
}

const byRemovedNode = ({ changes, one }: Observed): string | undefined => {
  const deletesNodes = stepsOf(one).some(({ request }) => request.verb === "delete" && request.resource === "nodes")
  const isRemoved = !deletesNodes && changes.some(({ isDeleted, resource }) => isDeleted && resource === "nodes")
  return isRemoved ? "the cluster has deleted a Node of the case, as a cloud controller does" : undefined
}

/** Why the case shows nothing, even if it passes. These components decide by what a pod requests or a Node holds. */
export const whyPassIsVoid = (observed: Observed): string | undefined => {
  const { component } = observed.one
  if (component === "scheduler") return byForeignPod(observed) ?? byChangedPod(observed) ?? byRemovedNode(observed)
  return component === "resourcequota-controller" ? byChangedPod(observed) : undefined
}

/** Why no component is to blame if the case fails. */
export const whyFailureIsVoid = (observed: Observed): string | undefined =>
  byForeignPod(observed) ??
  byChangedPod(observed) ??
  byRefusedPod(observed) ??
  byForeignLimit(observed) ??
  byRemovedNode(observed)
