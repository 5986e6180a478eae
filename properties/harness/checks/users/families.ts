/** Decides which objects, and so which properties, a timer can affect. */
import { controllerOf } from "#model/controller.ts"
import type { ApiObject } from "#model/kinds.ts"
import { builtInKind } from "#model/kinds/catalogue.ts"
import type { History } from "#properties/framework/history.ts"
import { resourcesIn } from "#properties/framework/history/store.ts"
import type { ObjectRef } from "#properties/framework/object-ref.ts"

/** An object of these kinds changes only with its owners, its dependents and its autoscaler. */
const workloadKinds: ReadonlySet<string> = new Set(
  "Pod ReplicaSet Deployment ReplicationController StatefulSet DaemonSet Job CronJob".split(" ")
)
/** No timer changes an object of these kinds. */
const inertKinds: ReadonlySet<string> = new Set("ConfigMap Secret ServiceAccount PriorityClass StorageClass".split(" "))
/** A chain of owners may be a cycle. */
const owners_max = 8

const objectWithUid = (uid: string | undefined, { now }: History): ApiObject | undefined => {
  if (uid === undefined) return undefined
  for (const resource of resourcesIn(now)) {
    const object = now[resource].get(uid)
    if (object !== undefined) return object
  }
  return undefined
}

export const ownerOf = (object: ApiObject, history: History): ApiObject | undefined =>
  objectWithUid(controllerOf(object)?.uid, history)

/** The object, and then its controlling owners. */
const lineageOf = (object: ApiObject, history: History): ReadonlyArray<ApiObject> => {
  const lineage = [object]
  for (let owner = ownerOf(object, history); owner !== undefined; owner = ownerOf(owner, history)) {
    if (lineage.push(owner) > owners_max) break
  }
  return lineage
}

/** A CronJob's schedule changes only the CronJob. schedules.ts is about the Jobs that it goes on to create. */
const isSchedule = (timed: ApiObject): boolean => timed.kind === "CronJob"

/** False if a property with these needs reads only kinds that the timer cannot change. */
export const mayAffectNeeds = (
  { createsWork, object: timed }: { readonly createsWork?: true; readonly object: ApiObject },
  needs: ReadonlyArray<string>,
  history: History
): boolean => {
  const kinds = needs.flatMap((need) => (need === "times" ? [] : (builtInKind(need)?.kind ?? "any")))
  const scheduled = createsWork ? ["CronJob", "Job", "Pod", "any"] : ["CronJob", "any"]
  if (isSchedule(timed)) return kinds.length === 0 || kinds.some((kind) => scheduled.includes(kind))
  if (kinds.length === 0 || !workloadKinds.has(timed.kind)) return true
  const changed = ["Pod", ...lineageOf(timed, history).map(({ kind }) => kind)]
  if (timed.kind === "Deployment") changed.push("ReplicaSet")
  return kinds.some((kind) => changed.includes(kind) || !(workloadKinds.has(kind) || inertKinds.has(kind)))
}

/** True if one of the two objects is the other, or owns it. */
export const isSameFamily = (timed: ApiObject, subject: ApiObject, history: History): boolean => {
  if (isSchedule(timed)) return timed === subject
  return lineageOf(timed, history).includes(subject) || lineageOf(subject, history).includes(timed)
}

/** Like `isSameFamily`. An object that selects, counts or contains pods may also change with any of its namespace. */
export const mayAffectObject = (
  timed: ApiObject,
  { kind, name, namespace, uid }: ObjectRef,
  history: History
): boolean => {
  const subject = objectWithUid(uid, history)
  if (subject !== undefined && isSameFamily(timed, subject, history)) return true
  if (inertKinds.has(kind) || isSchedule(timed)) return false
  if (workloadKinds.has(kind) && workloadKinds.has(timed.kind)) return false
  const scope = kind === "Namespace" ? name : namespace
  return scope === undefined || scope === (timed.metadata.namespace ?? scope)
}
