/** api-server/registry/persistent-volume-claims. Source: kubernetes registry/core/persistentvolumeclaim/strategy.go. */
import type { Strategy } from "#impl/api-server/registry/strategy.ts"
import {
  defaultPersistentVolumeClaim, type PersistentVolumeClaim, validatePersistentVolumeClaim,
  validatePersistentVolumeClaimStatusUpdate, validatePersistentVolumeClaimUpdate, withDataSources
} from "#model/objects/persistent-volume-claim.ts"

export const persistentvolumeclaims: Strategy<PersistentVolumeClaim> = {
  allowsCreateOnUpdate: false,
  allowsUnconditionalUpdate: true,
  returnsDeleted: true,
  defaulted: defaultPersistentVolumeClaim,
  prepareForCreate: (claim) => ({ ...withDataSources(claim), status: { phase: "Pending" } }),
  prepareForUpdate: withDataSources,
  validate: validatePersistentVolumeClaim,
  validateUpdate: validatePersistentVolumeClaimUpdate,
  status: { validate: validatePersistentVolumeClaimStatusUpdate }
}
