/** Turns the diagnosis of an object into the reasons of its chain. */
import { controllerOf } from "#model/controller.ts"
import { type ApiObject, isKind } from "#model/kinds.ts"
import { claimsOf } from "#model/objects/volume-constants.ts"
import { diagnose } from "#properties/application/diagnosis.ts"
import { changeText, type Diagnosis } from "#properties/framework/diagnosis.ts"
import type { Reason } from "#harness/explain/link.ts"
import type { Past } from "#harness/explain/past.ts"

/** A chain plays no run, so it names the field of the cause, and no remedy. */
export const reasonOfDiagnosis = (diagnosis: Diagnosis, past: Past): Reason => {
  const { cause, field, waitsFor = [] } = diagnosis
  const awaited = waitsFor.flatMap(({ uid = "" }) => past.objectWithUid(uid) ?? [])
  const says = field === undefined ? cause.says : `${cause.says} (${changeText(diagnosis)})`
  return { basis: "diagnosis", name: cause.kind, says, diagnosis, waitsFor: awaited }
}

/** Hundreds of pods of one controller may have no node, and they share a diagnosis. */
const sharedKeyOf = (object: ApiObject): string => {
  const owner = controllerOf(object)
  if (!isKind(object, "Pod") || object.spec.nodeName || owner === undefined) return object.metadata.uid
  const { affinity, resourceClaims, schedulingGates } = object.spec
  if (resourceClaims !== undefined || object.metadata.deletionTimestamp !== undefined) return object.metadata.uid
  return JSON.stringify([owner.uid, object.status.phase, affinity, schedulingGates, claimsOf(object)])
}

export const diagnosisReasons = (object: ApiObject, past: Past): ReadonlyArray<Reason> => {
  const key = sharedKeyOf(object)
  if (!past.diagnoses.has(key)) past.diagnoses.set(key, diagnose(object, past.application))
  const diagnosis = past.diagnoses.get(key)
  // The chain goes on to the pods of a budget, which have their own diagnoses.
  const isOfPods = isKind(object, "PodDisruptionBudget") && diagnosis?.object.uid !== object.metadata.uid
  return diagnosis === undefined || isOfPods ? [] : [reasonOfDiagnosis(diagnosis, past)]
}
