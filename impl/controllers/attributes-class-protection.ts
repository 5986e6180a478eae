/**
 * attributes-class-protection: removes the finalizer of a terminating VolumeAttributesClass that no cached claim or
 * volume names, and restores a missing one. Spec: model/controllers/attributes-class-protection.ts.
 *
 * Source: pkg/controller/volume/vacprotection/vac_protection_controller.go, v1.36.
 * Deviates: The controller patches the finalizers of a VolumeAttributesClass, where Kubernetes updates the object.
 * (row attributes-class-patched)
 */
import { Effect } from "effect"
import { controller as make, type ObjectChange } from "#impl/controller.ts"
import type * as framework from "#impl/controller.ts"
import { isDue, isTerminating, patchFinalizer } from "#impl/controller/protection.ts"
import type { Resource } from "#model/kinds.ts"
import { attributesClasses } from "#model/kinds/catalogue.ts"
import { workers } from "#model/limits/controllers/attributes-class-protection.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import { attributesClassesOf } from "#model/objects/resource-quota/claims.ts"
import { classProtection } from "#model/objects/volume-constants.ts"

type Names = ReadonlyArray<string>

export interface Parts extends framework.Parts {
  /** The classes that a volume keeps from being removed. */
  readonly keptByVolume: (volume: PersistentVolume) => Names
}

const keptByVolume: Parts["keptByVolume"] = ({ spec: { volumeAttributesClassName: name } }) => (name ? [name] : [])

/** Returns the handler that finds the classes which a change has released. */
const released =
  <User>(namesOf: (user: User) => Names) =>
  (user: User, _caches: unknown, change: ObjectChange, before?: User): Names => {
    if (change === "deleted") return namesOf(user)
    return before === undefined ? [] : namesOf(before).filter((name) => !namesOf(user).includes(name))
  }

export const controller = make<Resource, never, Pick<Parts, "keptByVolume">>(
  "volumeattributesclass-protection-controller",
  {
    queue: "vacprotection",
    of: attributesClasses,
    workers,
    parts: { keptByVolume },
    wakes: (object) => isDue(object, classProtection),
    also: { persistentvolumeclaims: released(attributesClassesOf), persistentvolumes: released(keptByVolume) },
    act: (sync, { object, parts, view }) => {
      const { name } = object.metadata
      const isUsed = (): boolean =>
        view.of("persistentvolumes").index("attributes class", parts.keptByVolume)(name).length > 0 ||
        view.of("persistentvolumeclaims").index("attributes class", attributesClassesOf)(name).length > 0
      const isSettled = !isDue(object, classProtection) || (isTerminating(object) && isUsed())
      return isSettled ? Effect.undefined : patchFinalizer(sync, classProtection)
    }
  }
)
