/**
 * The volume controller binds a claim at once while its cache lacks the claim's class, even a WaitForFirstConsumer one.
 * Source: IsDelayBindingMode in component-helpers/storage/volume/pv_helpers.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import { classNameOf } from "#model/objects/volume-constants.ts"
import type { History } from "#properties/framework/history.ts"
import type { Exemption } from "#properties/framework/property.ts"

export const classNotObserved: Exemption = {
  name: "class-not-observed",
  reason: "The binder treats a claim whose StorageClass it has not observed as one that binds immediately."
}

/** True if the controller made this binding, and lacked the class when the claim and the free volume first existed. */
export const isBoundWithoutClass = (history: History, binding: Line, claim: PersistentVolumeClaim): boolean => {
  if (!("writer" in binding.event) || binding.event.writer !== "kube-controller-manager") return false
  const { persistentvolumeclaims, persistentvolumes } = history.now
  const claimed = persistentvolumeclaims.first(claim.metadata.uid)?.seq ?? 0
  const freed = persistentvolumes.versions(binding.entity).at(-2)?.seq ?? 0
  const manager = history.able.actor("controller-manager")
  if (manager === undefined) return true
  const classes = history.view(manager, "storageclasses", { seq: Math.max(claimed, freed) })
  return classes.named(classNameOf(claim) ?? "") === undefined
}
