/**
 * The DefaultStorageClass and StorageObjectInUseProtection plugins, for new claims and volumes. Spec:
 * model/controllers/persistent-volume.ts, model/controllers/volume-protection.ts.
 *
 * Source: kubernetes plugin/pkg/admission/storage/{storageclass/setdefault,storageobjectinuseprotection}/admission.go;
 * pkg/volume/util/storageclass.go GetDefaultClass, v1.36.
 */
import type { Cachers } from "#impl/api-server/base.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import { defaultClassAmong, type StorageClass } from "#model/objects/storage-class.ts"

/** The finalizer that protects an object in use, by kind. */
const protections: Readonly<Record<string, string>> =
  { PersistentVolumeClaim: "kubernetes.io/pvc-protection", PersistentVolume: "kubernetes.io/pv-protection" }

export const withProtection = <O extends ApiObject>(object: O): O => {
  const { finalizers = [] } = object.metadata
  const finalizer = object.apiVersion === "v1" ? protections[object.kind] : undefined
  return finalizer === undefined || finalizers.includes(finalizer) ? object
    : { ...object, metadata: { ...object.metadata, finalizers: [...finalizers, finalizer] } }
}

export const withDefaultClass = (claim: PersistentVolumeClaim, { storageclasses }: Cachers): PersistentVolumeClaim => {
  if (claim.spec.storageClassName !== undefined || storageclasses.cache.size === 0) return claim
  const defaultClass = defaultClassAmong(
    storageclasses.cache.list({ index: undefined, matches: () => true }) as ReadonlyArray<StorageClass>)
  return defaultClass === undefined ? claim
    : { ...claim, spec: { ...claim.spec, storageClassName: defaultClass.metadata.name } }
}
