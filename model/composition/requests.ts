/**
 * What a write does to the stored objects, in the exhaustive search.
 * Source: apiserver pkg/registry/generic/registry/store.go Create, Update, Delete; registry/core/pod/strategy.go
 *         CheckGracefulDelete; storage.go BindingREST; plugin/pkg/admission/defaulttolerationseconds, v1.36.
 * Deviates: One request may write both the spec and the status. No verdict rests on this, because the exhaustive search
 * claims *held* only of its scopes, and the simulator must repeat its counterexamples.
 * Deviates: Outside a user's design, the search validates no object, and a binding adds no condition PodScheduled. The
 * generation stays 1 there, and a change of the spec sets status.observedGeneration to 0 instead. No verdict rests on
 * this, because the exhaustive search claims *held* only of its scopes, and the simulator must repeat its
 * counterexamples.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isVersion, versionOf, withoutVersions } from "#model/composition/resource-versions.ts"
import type { ApiObject } from "#model/kinds.ts"
import { defaultTolerationSeconds_s, epoch_ms } from "#model/limits.ts"
import { equal } from "#model/objects/equality.ts"
import { foregroundFinalizer, orphanFinalizer } from "#model/objects/metadata-rules.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod, Toleration } from "#model/objects/pod.ts"
import { withLabelKeys } from "#model/objects/pod/label-keys.ts"
import { notReadyKey, toleratesTaint, unreachableKey, zoneLabel } from "#model/objects/taints.ts"
import { timeOf } from "#model/objects/time.ts"
import { isOver } from "#model/pod/phase.ts"

/** Time stands still: every timestamp is this one. */
export const time = timeOf(epoch_ms)
/** Every clock shows a time at which all timers have expired, so a timer is a step that may be taken at once. */
export const now_ms = epoch_ms + 100 * 365 * 86_400_000

/** The power state of a node's machine. It is no API object. A node without one has a machine that is serving. */
export interface Machine {
  readonly kind: "Machine"
  readonly metadata: { readonly name: string; readonly uid: string }
  readonly power: string
}

/** A kind with its group, as "Database.example.com". It also names the resource. */
export type CustomKind = `${string}.${string}`

export const isCustomKind = (kind: string): kind is CustomKind => kind.includes(".")

export interface CustomObject<Spec = object, Status = object> {
  readonly apiVersion: string
  readonly kind: CustomKind
  readonly metadata: Pod["metadata"]
  readonly spec: Spec
  readonly status: Status
}

export type Stored = ApiObject | Machine | CustomObject

/** The request is refused unless the stored object has these values in its metadata. */
export interface Preconditions {
  readonly uid?: string | undefined
  readonly resourceVersion?: string | undefined
}

/** What the garbage collector does with the dependents of a deleted object. */
export type PropagationPolicy = "Background" | "Foreground" | "Orphan"

type Labels = Readonly<Record<string, string>>

export type Request =
  /** A pod with a generateName has no name of its own. Views name it by its position. */
  | { readonly verb: "create"; readonly target: Stored }
  /** It conflicts if the object has been written since `target` was read. */
  | { readonly verb: "update"; readonly target: Stored; readonly object: Stored }
  /** It replaces the given fields of each part, in whichever version is stored, unless it names one. */
  | { readonly verb: "patch"; readonly target: Stored; readonly parts: Parts }
  /** `labels` are those of `topologyLabelsOf`. */
  | { readonly verb: "bind"; readonly target: Pod; readonly node: string; readonly labels?: Labels | undefined }
  | {
      readonly verb: "delete"
      readonly target: Stored
      readonly isForced?: boolean
      /** An eviction also gives the pod the condition DisruptionTarget. */
      readonly isEviction?: boolean
      readonly preconditions?: Preconditions | undefined
      /** The default is Background, as in kubectl. */
      readonly propagationPolicy?: PropagationPolicy | undefined
    }

export type Parts = Readonly<Partial<Record<"metadata" | "spec" | "status", object>>>

/** `object` is absent if nothing is stored after the request. */
export type Result = { readonly isRefused: true } | { readonly isRefused: false; readonly object: Stored | undefined }

/** Gives the version that a write stores its generation. */
export type CountGeneration = (before: Stored, after: Stored) => Stored

const refused: Result = { isRefused: true }
const stores = (object: Stored | undefined): Result => ({ isRefused: false, object })

/** Returns a copy in which the given fields of `metadata`, `spec` and `status` are replaced. */
export const patched = <Patched extends Stored>(object: Patched, parts: Parts): Patched => {
  const entries = Object.entries(parts).map(([part, fields]) => [
    part,
    { ...(object as Parts)[part as "spec"], ...fields }
  ])
  return { ...object, ...Object.fromEntries(entries) }
}

export const topologyKeys: ReadonlyArray<string> = ["topology.kubernetes.io/region", zoneLabel]

/** The labels that a binding copies to the pod. Source: plugin/pkg/admission/podtopologylabels, v1.36. */
export const topologyLabelsOf = (node: Node | undefined): Labels | undefined => {
  const labels = Object.entries(node?.metadata.labels ?? {}).filter(([key]) => topologyKeys.includes(key))
  return labels.length === 0 ? undefined : Object.fromEntries(labels)
}

const admitted = (pod: Pod): Pod => {
  const { tolerations = [] } = pod.spec
  const added = [notReadyKey, unreachableKey]
    .filter((key) => !tolerations.some((toleration) => toleratesTaint(toleration, { key, effect: "NoExecute" })))
    .map((key): Toleration => ({
      key,
      operator: "Exists",
      effect: "NoExecute",
      tolerationSeconds: defaultTolerationSeconds_s
    }))
  return withLabelKeys(patched(pod, { spec: { tolerations: [...tolerations, ...added] } }))
}

/** Stands for a new generation, without telling apart the states that differ only in its number. */
export const markUnobserved: CountGeneration = (before, after) => {
  const { spec, status } = after as { readonly spec?: object; readonly status?: { observedGeneration?: number } }
  const isUnobserved = status?.observedGeneration !== undefined && !equal(spec, (before as Parts).spec)
  return isUnobserved ? patched(after, { status: { observedGeneration: 0 } }) : after
}

/** An object whose grace period is over stays only for its finalizers. */
const unlessReleased = (object: Stored): Stored | undefined => {
  if (object.kind === "Machine") return object
  const { deletionGracePeriodSeconds, finalizers = [] } = object.metadata
  return deletionGracePeriodSeconds === 0 && finalizers.length === 0 ? undefined : object
}

const policyFinalizers: Readonly<Record<PropagationPolicy, ReadonlyArray<string>>> = {
  Background: [],
  Foreground: [foregroundFinalizer],
  Orphan: [orphanFinalizer]
}

const withPolicy = (object: Exclude<Stored, Machine>, policy: PropagationPolicy): Exclude<Stored, Machine> => {
  const { finalizers = [] } = object.metadata
  const wanted = policyFinalizers[policy]
  const isOfCollector = (finalizer: string): boolean =>
    finalizer === foregroundFinalizer || finalizer === orphanFinalizer
  if (equal(finalizers.filter(isOfCollector), wanted)) return object
  const others = finalizers.filter((finalizer) => !isOfCollector(finalizer))
  return patched(object, { metadata: { finalizers: [...others, ...wanted] } })
}

const deleted = (given: Stored, request: Request & { readonly verb: "delete" }): Stored | undefined => {
  if (given.kind === "Machine") return undefined
  const { isForced = false, propagationPolicy = "Background" } = request
  // A pod within its grace period keeps the policy of its first deletion.
  const object = given.metadata.deletionGracePeriodSeconds ? given : withPolicy(given, propagationPolicy)
  const isGraceful = object.kind === "Pod" && !isForced && Boolean(object.spec.nodeName) && !isOver(object)
  if (isGraceful && hasDeletionTimestamp(object)) return object
  const deletionGracePeriodSeconds = isGraceful ? object.spec.terminationGracePeriodSeconds : 0
  return unlessReleased(patched(object, { metadata: { deletionTimestamp: time, deletionGracePeriodSeconds } }))
}

const evicted = (pod: Pod): Pod => {
  const { conditions = [] } = pod.status
  if (conditions.some(({ type }) => type === "DisruptionTarget")) return pod
  const condition = { type: "DisruptionTarget", status: "True", reason: "EvictionByEvictionAPI" }
  return patched(pod, { status: { conditions: [...conditions, condition] } })
}

const meets = (stored: Stored, { resourceVersion, uid }: Preconditions = {}): boolean =>
  (uid === undefined || uid === stored.metadata.uid) &&
  (resourceVersion === undefined || resourceVersion === versionOf(stored, 0))

/** A terminating object gets no new finalizer. */
const written = (stored: Stored, object: Stored, count: CountGeneration): Result => {
  const { deletionTimestamp, finalizers: before = [] } = stored.metadata as Pod["metadata"]
  const { finalizers = [] } = object.metadata as Pod["metadata"]
  if (deletionTimestamp !== undefined && finalizers.some((finalizer) => !before.includes(finalizer))) return refused
  return stores(unlessReleased(count(stored, object)))
}

/** Only a user's controller reads versions. Other senders' updates compare the contents. */
const updated = (stored: Stored, target: Stored, object: Stored, count: CountGeneration): Result => {
  const { resourceVersion } = target.metadata as Preconditions
  if (!isVersion(resourceVersion)) return equal(stored, target) ? written(stored, object, count) : refused
  if (!meets(stored, { resourceVersion })) return refused
  const { deletionGracePeriodSeconds, deletionTimestamp, uid } = stored.metadata as Pod["metadata"]
  const metadata = { deletionGracePeriodSeconds, deletionTimestamp, uid }
  return written(stored, patched(withoutVersions(object), { metadata }), count)
}

/** A patch cannot begin or undo a deletion, and cannot give the object another uid. */
const afterPatch = (stored: Stored, parts: Parts, count: CountGeneration): Result => {
  if (parts.metadata === undefined) return written(stored, patched(stored, parts), count)
  const given = parts.metadata as Partial<Pod["metadata"]>
  const resourceVersion = isVersion(given.resourceVersion) ? given.resourceVersion : undefined
  if (!meets(stored, { resourceVersion, uid: given.uid })) return refused
  const { deletionGracePeriodSeconds, deletionTimestamp, uid } = stored.metadata as Pod["metadata"]
  if (deletionTimestamp === undefined && given.deletionTimestamp !== undefined) return refused
  const object = patched(stored, resourceVersion === undefined ? parts : withoutVersions(parts))
  return written(stored, patched(object, { metadata: { deletionGracePeriodSeconds, deletionTimestamp, uid } }), count)
}

const bound = (pod: Pod, { labels, node, target }: Request & { readonly verb: "bind" }): Result => {
  const isNamesake = pod.metadata.generateName === undefined && pod.metadata.uid !== target.metadata.uid
  if (Boolean(pod.spec.nodeName) || hasDeletionTimestamp(pod) || isNamesake) return refused
  const metadata = labels === undefined ? {} : { labels: { ...pod.metadata.labels, ...labels } }
  return stores(patched(pod, { metadata, spec: { nodeName: node } }))
}

/** `stored` is the object with the target's name. A deletion of an absent object succeeds, as its sender sees it. */
export const apply = (stored: Stored | undefined, request: Request, count = markUnobserved): Result => {
  if (request.verb === "create") {
    if (stored !== undefined) return refused
    return stores(request.target.kind === "Pod" ? admitted(request.target) : request.target)
  }
  if (stored === undefined) return request.verb === "delete" ? stores(undefined) : refused
  switch (request.verb) {
    case "update":
      return updated(stored, request.target, request.object, count)
    case "patch":
      return afterPatch(stored, request.parts, count)
    case "bind":
      return bound(stored as Pod, request)
    case "delete":
      if (!meets(stored, request.preconditions)) return refused
      return stores(deleted(request.isEviction === true ? evicted(stored as Pod) : stored, request))
    default:
      throw new Error(
        `a request has the verb ${(request as Request).verb}; expected create, update, patch, bind or delete`
      )
  }
}
