/**
 * Decides what a DELETE does to an object. Spec: model/api-server.ts, chart api-server.object.
 *
 * Source: apiserver registry/rest/delete.go BeforeDelete; registry/generic/registry/store.go Delete,
 * updateForGracefulDeletionAndFinalizers, deletionFinalizersForGarbageCollection; kubernetes registry/core/pod
 * CheckGracefulDelete, registry/core/namespace/storage Delete.
 */
import type { PropagationPolicy } from "#impl/ports/api.ts"
import { type ApiObject, isKind } from "#model/kinds.ts"
import { isDefinition } from "#model/kinds/catalogue.ts"
import { asDefinition, terminating } from "#model/objects/custom-resource-definition.ts"
import type { ObjectMeta } from "#model/objects/metadata.ts"
import { isOver } from "#model/objects/pod/phase.ts"
import { foregroundFinalizer, orphanFinalizer } from "#model/objects/metadata-rules.ts"
import type { Namespace } from "#model/objects/namespace.ts"
import { millisOf, timeOf } from "#model/objects/time.ts"

export type DeletionDecision =
  /** The object is already terminating, and this request does not shorten its grace period. */
  | { readonly type: "pending" }
  /** Write the object with its deletionTimestamp, and then remove it if `thenRemove` is set. */
  | { readonly type: "mark"; readonly object: ApiObject; readonly thenRemove: boolean }
  | { readonly type: "remove" }

type Marks = Pick<ObjectMeta, "deletionTimestamp" | "deletionGracePeriodSeconds" | "generation">

/** The object with these deletion fields and finalizers. */
const withMarks = (object: ApiObject, marks: Marks, finalizers: ReadonlyArray<string>): ApiObject => {
  const { finalizers: _before, ...metadata } = object.metadata
  const finalizersField = finalizers.length === 0 ? {} : { finalizers }
  return { ...object, metadata: { ...metadata, ...marks, ...finalizersField } } as ApiObject
}

const propagationFinalizers = [orphanFinalizer, foregroundFinalizer]
/** The default propagation policy of these kinds is Orphan. Source: their DefaultGarbageCollectionPolicy. */
const isOrphaningKind = (object: ApiObject): boolean => isKind(object, "Job") || isKind(object, "ReplicationController")

/** Translates the propagation policy to a finalizer for the garbage collector. */
const finalizersFor = (object: ApiObject, policy: PropagationPolicy | undefined): ReadonlyArray<string> => {
  const { finalizers = [] } = object.metadata
  // Events do not support garbage collection.
  if (object.apiVersion === "v1" && (object.kind as string) === "Event") return finalizers
  const policyFinalizer = policy === "Orphan" ? orphanFinalizer : policy === "Foreground" ? foregroundFinalizer
    : policy === "Background" ? undefined
    : finalizers.find((one) => propagationFinalizers.includes(one))
      ?? (isOrphaningKind(object) ? orphanFinalizer : undefined)
  const others = finalizers.filter((one) => !propagationFinalizers.includes(one))
  const isSame = propagationFinalizers.every((one) => finalizers.includes(one) === (one === policyFinalizer))
  return isSame ? finalizers : policyFinalizer === undefined ? others : [...others, policyFinalizer]
}

/** The grace period in seconds; undefined for kinds without graceful deletion. */
const gracePeriod_s = (object: ApiObject, requested_s: number | undefined): number | undefined => {
  if (!isKind(object, "Pod")) return undefined
  const isUnscheduled = (object.spec.nodeName ?? "") === ""
  if (isOver(object) || isUnscheduled) return 0
  const period_s = requested_s ?? object.spec.terminationGracePeriodSeconds ?? 0
  return period_s < 0 ? 1 : period_s
}

const nextGeneration = (generation: number | undefined): { readonly generation?: number } =>
  generation === undefined || generation === 0 ? {} : { generation: generation + 1 }

/** A grace period can only shrink. The deletionTimestamp moves back by the difference, but not into the past. */
const withShorterGrace = (
  object: ApiObject, requested_s: number, now_ms: number, finalizers: ReadonlyArray<string>
): DeletionDecision => {
  const { deletionGracePeriodSeconds: granted_s = 0, deletionTimestamp = "" } = object.metadata
  const shortened_s = requested_s < 0 ? 1 : requested_s
  if (shortened_s >= granted_s) return { type: "pending" }
  const end_ms = millisOf(deletionTimestamp) - (granted_s - shortened_s) * 1000
  const isOver = end_ms < now_ms
  const grace_s = isOver && shortened_s !== 0 ? 1 : shortened_s
  return {
    type: "mark", thenRemove: grace_s === 0 && finalizers.length === 0,
    object: withMarks(object, {
      deletionTimestamp: timeOf(isOver ? now_ms : end_ms), deletionGracePeriodSeconds: grace_s
    }, finalizers)
  }
}

/** A namespace gets a deletionTimestamp and the phase Terminating. It is removed when its finalizers are gone. */
const terminateNamespace =
  (namespace: Namespace, now_ms: number, finalizers: ReadonlyArray<string>): DeletionDecision => {
  const marked = withMarks(namespace, { deletionTimestamp: timeOf(now_ms) }, finalizers) as Namespace
  return { type: "mark", thenRemove: false, object: { ...marked, status: { ...marked.status, phase: "Terminating" } } }
}

export const decideDeletion = (
  object: ApiObject, gracePeriodSeconds: number | undefined, now_ms: number, policy?: PropagationPolicy
): DeletionDecision => {
  const { deletionGracePeriodSeconds: granted_s = 0, deletionTimestamp, generation } = object.metadata
  const finalizers = finalizersFor(object, policy)
  const hasFinalizers = finalizers.length > 0
  if (deletionTimestamp === undefined && isDefinition(object)) {
    const marked = terminating(asDefinition(object), timeOf(now_ms))
    return { type: "mark", thenRemove: false, object: marked as unknown as ApiObject }
  }
  if (isKind(object, "Namespace")) {
    if (deletionTimestamp === undefined) return terminateNamespace(object, now_ms, finalizers)
    if ((object.spec.finalizers ?? []).length > 0) return { type: "pending" }
  }
  if (deletionTimestamp !== undefined && granted_s !== 0) {
    return gracePeriodSeconds === undefined ? { type: "pending" }
      : withShorterGrace(object, gracePeriodSeconds, now_ms, finalizers)
  }
  if (deletionTimestamp !== undefined) {
    // A server that crashed between marking and removing left grace period 0, and this DELETE finishes its work.
    return hasFinalizers ? { type: "mark", thenRemove: false,
      object: withMarks(object, { deletionTimestamp, deletionGracePeriodSeconds: 0 }, finalizers) } : { type: "remove" }
  }
  const grace_s = gracePeriod_s(object, gracePeriodSeconds)
  if (grace_s === undefined && !hasFinalizers) return { type: "remove" }
  return {
    type: "mark", thenRemove: grace_s === 0 && !hasFinalizers,
    object: withMarks(object, {
      deletionTimestamp: timeOf(now_ms + (grace_s ?? 0) * 1000), deletionGracePeriodSeconds: grace_s ?? 0,
      ...nextGeneration(generation)
    }, finalizers)
  }
}
