/**
 * A workload's controller adopts the orphans that its selector matches, and releases the dependents that it no longer
 * matches. It does so before any other work for the workload.
 * Source: pkg/controller/controller_ref_manager.go ClaimObject, RecheckDeletionTimestamp, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { Cache } from "#model/caches.ts"
import type { Observed, Sync } from "#model/composition/mover.ts"
import { patched, type Stored } from "#model/composition/requests.ts"
import { controllerOf, isSelected } from "#model/controller.ts"
import { ordinalOf } from "#model/controllers/stateful-set/view.ts"
import { storedPrefix } from "#model/composition/design/chart-syncs.ts"
import { referenceTo } from "#model/composition/new-objects.ts"
import { keyOf, type Objects, resourceOfKind } from "#model/kinds.ts"
import type { OwnerReference } from "#model/objects/metadata.ts"
import type { Pod } from "#model/objects/pod.ts"

type Owner = Objects["daemonsets" | "deployments" | "jobs" | "replicasets" | "statefulsets"]
type Dependent = Objects["pods" | "replicasets"]

export const isOwner = (object: Stored): object is Owner =>
  ["DaemonSet", "Deployment", "Job", "ReplicaSet", "StatefulSet"].includes(object.kind)

const matches = (owner: Owner, dependent: Dependent): boolean =>
  isSelected(owner.spec.selector!, dependent) &&
  (owner.kind !== "StatefulSet" || ordinalOf(dependent as Pod, owner) !== undefined)

const withOwners = (target: Dependent, references: ReadonlyArray<OwnerReference>): Sync => {
  const metadata = { ownerReferences: references.length === 0 ? undefined : references }
  return { requests: [{ verb: "update", target, object: patched(target, { metadata }) }] }
}

/** The controller reads the owner from the API server before it adopts. */
const mayAdopt = (objects: Observed, owner: Owner): boolean => {
  const stored: Cache<Owner> = Reflect.get(objects, storedPrefix + resourceOfKind(owner.apiVersion, owner.kind))
  const current = stored.named(keyOf(owner))
  return current?.metadata.uid === owner.metadata.uid && !hasDeletionTimestamp(current)
}

/**
 * Returns one sync for each orphan to adopt and each dependent to release, or undefined if there are none. An empty
 * list means that the cache has orphans, but the stored owner is gone, replaced or terminating.
 */
export const claimingSyncs = (objects: Observed, owner: Owner): ReadonlyArray<Sync> | undefined => {
  if (hasDeletionTimestamp(owner)) return undefined
  const cache: Cache<Dependent> = owner.kind === "Deployment" ? objects.replicasets : objects.pods
  const { namespace, uid } = owner.metadata
  const orphans = cache.by("orphan", namespace).filter((one) => !hasDeletionTimestamp(one) && matches(owner, one))
  const strays = cache.by("owner", uid).filter((one) => controllerOf(one)!.kind === owner.kind && !matches(owner, one))
  if (orphans.length + strays.length === 0) return undefined
  const othersOf = ({ metadata }: Dependent): ReadonlyArray<OwnerReference> =>
    (metadata.ownerReferences ?? []).filter((reference) => reference.kind !== owner.kind || reference.uid !== uid)
  const adopted = orphans.length > 0 && mayAdopt(objects, owner) ? orphans : []
  return [
    ...adopted.map((orphan) => withOwners(orphan, [...othersOf(orphan), referenceTo(owner)])),
    ...strays.map((stray) => withOwners(stray, othersOf(stray)))
  ]
}
