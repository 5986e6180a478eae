/**
 * The API server of a user's design. It adds admission, validation and generations to composition/requests.ts.
 * Source: apiserver pkg/registry/rest/{create,update,delete}.go; apiextensions-apiserver
 *         pkg/registry/customresource/strategy.go; plugin/pkg/admission/{nodetaint,storage}; registry/core/pod/storage
 *         setPodNodeAndMetadata, v1.36.
 * Deviates: Every custom resource counts its generations as one with the status subresource does. No verdict rests on
 * this, because the exhaustive search claims *held* only of its scopes, and the simulator must repeat its
 * counterexamples.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import {
  apply,
  type CountGeneration,
  isCustomKind,
  markUnobserved,
  patched,
  type Request,
  type Result,
  type Stored
} from "#model/composition/requests.ts"
import { problemOfChange, withDefaults } from "#model/composition/whole-cluster/validation.ts"
import { type Generations, kinds, resourceOfKind } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod, PodCondition } from "#model/objects/pod.ts"
import { notReadyKey } from "#model/objects/taints.ts"

export const claimProtection = "kubernetes.io/pvc-protection"

/** The generations up to this one have their true numbers. */
export const exactGenerations = 10
/**
 * The later generations count from this number, so that the search can recognise each copy of one, also in a text. It
 * renumbers them in their order, which keeps the states of an endless series of changes finite.
 */
export const lateGenerations = 7_700_000_000

export interface ServerOptions {
  /** The admission plugins that are off. */
  readonly leftOut: ReadonlySet<string>
  /** False for an object whose generation nothing reads but its own controller. */
  readonly countsGenerationOf: (object: Stored) => boolean
  /** Receives the reason for each refusal of an invalid change. */
  readonly onInvalid: (object: Stored, problem: string) => void
}

const generationsOf = (object: Stored): Generations => {
  if (object.kind === "Machine") return "given"
  return isCustomKind(object.kind) ? "spec" : kinds[resourceOfKind(object.apiVersion, object.kind)!].generations
}

const contentOf = (object: Stored): object => ({ ...object, metadata: undefined, status: undefined })

const isCounted = (before: Pod, after: Pod): boolean => {
  const generations = generationsOf(before)
  if (generations === "given" || generations === "fixed") return false
  if (!equal(contentOf(before), contentOf(after))) return true
  if (generations === "content") return !equal(before.metadata.labels ?? {}, after.metadata.labels ?? {})
  // The Deployment controller writes its annotation through the status subresource.
  const own = { "deployment.kubernetes.io/revision": "" }
  const annotationsOf = ({ metadata }: Pod): object => ({ ...metadata.annotations, ...own })
  return generations === "annotations" && !equal(annotationsOf(before), annotationsOf(after))
}

const withNextGeneration = (object: Stored): Stored => {
  const { generation = 1 } = (object as Pod).metadata
  return patched(object, {
    metadata: { generation: generation === exactGenerations ? lateGenerations : generation + 1 }
  })
}

const withCondition = (pod: Pod, condition: PodCondition): Pod => {
  const others = (pod.status.conditions ?? []).filter(({ type }) => type !== condition.type)
  return patched(pod, { status: { conditions: [...others, condition] } })
}

export const markedUnschedulable = (pod: Pod): Pod =>
  withCondition(pod, { type: "PodScheduled", status: "False", reason: "Unschedulable" })

/** What the API server stores for a new object. The Nodes of the first state are past their first taint. */
export const admitted = (given: Stored, leftOut: ReadonlySet<string>): Stored => {
  if (given.kind === "Machine") return given
  const { finalizers = [], generation } = given.metadata
  const counts = generationsOf(given) !== "given"
  const metadata = {
    deletionTimestamp: undefined,
    deletionGracePeriodSeconds: undefined,
    generation: counts ? 1 : generation
  }
  const object = withDefaults(patched(given, { metadata }))
  if (object.kind !== "PersistentVolumeClaim" || leftOut.has("StorageObjectInUseProtection")) return object
  return patched(object, { metadata: { finalizers: [...new Set([...finalizers, claimProtection])] } })
}

const newObject = (given: Stored, { leftOut }: ServerOptions): Stored => {
  const object = admitted(given, leftOut)
  if (object.kind !== "Node" || leftOut.has("TaintNodesByCondition")) return object
  const others = (object.spec.taints ?? []).filter(({ effect, key }) => key !== notReadyKey || effect !== "NoSchedule")
  return patched(object, { spec: { taints: [...others, { key: notReadyKey, effect: "NoSchedule" }] } })
}

const afterWrite = (stored: Stored, request: Request, options: ServerOptions): Result => {
  let problem: string | undefined
  const count: CountGeneration = (before, given) => {
    const { creationTimestamp, generation } = (before as Pod).metadata
    const after = withDefaults(patched(given, { metadata: { creationTimestamp, generation } }))
    problem = problemOfChange(before, after)
    if (!options.countsGenerationOf(before)) return markUnobserved(before, after)
    return isCounted(before as Pod, after as Pod) ? withNextGeneration(after) : after
  }
  const result = apply(stored, request, count)
  if (problem === undefined) return result
  options.onInvalid(stored, problem)
  return { isRefused: true }
}

/** Like `apply` of composition/requests.ts. */
export const serve = (stored: Stored | undefined, request: Request, options: ServerOptions): Result => {
  if (request.verb === "create") return apply(stored, { ...request, target: newObject(request.target, options) })
  if (stored === undefined || stored.kind === "Machine") return apply(stored, request)
  if (request.verb === "update" || request.verb === "patch") return afterWrite(stored, request, options)
  const result = apply(stored, request)
  if (result.isRefused || result.object === undefined) return result
  if (request.verb === "bind") {
    return { ...result, object: withCondition(result.object as Pod, { type: "PodScheduled", status: "True" }) }
  }
  const isCountedDeletion =
    !hasDeletionTimestamp(stored) && generationsOf(stored) !== "given" && options.countsGenerationOf(stored)
  return isCountedDeletion ? { ...result, object: withNextGeneration(result.object) } : result
}
