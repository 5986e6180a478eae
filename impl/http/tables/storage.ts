/** The rows of volumes, their claims, classes and drivers. Source: kubernetes pkg/printers/internalversion, v1.36. */
import { annotationOf, type Api, nameAndCreation, pathCell, type Printers, unset } from "#impl/http/tables/cells.ts"
import { defaultClassAnnotation } from "#model/objects/storage-class.ts"
import { classNameOf } from "#model/objects/volume-constants.ts"

type Volume = Api<"core.v1.PersistentVolume">
type Claim = Api<"core.v1.PersistentVolumeClaim">

const shortModes = [
  ["ReadWriteOnce", "RWO"], ["ReadOnlyMany", "ROX"], ["ReadWriteMany", "RWX"], ["ReadWriteOncePod", "RWOP"]
] as const

const modesCell = (modes: ReadonlyArray<string> | undefined): string =>
  shortModes.filter(([mode]) => modes?.includes(mode)).map(([, short]) => short).join(",")

const phaseCell = ({ metadata, status }: Claim | Volume): string =>
  metadata?.deletionTimestamp ? "Terminating" : status?.phase ?? ""

/** The cells StorageClass and VolumeAttributesClass. */
const classCells = (object: Claim | Volume): ReadonlyArray<string> => [
  classNameOf(object) ?? "",
  object.spec?.volumeAttributesClassName ?? unset]

const defaultAnnotations = [defaultClassAnnotation, "storageclass.beta.kubernetes.io/is-default-class"]

export const storagePrinters: Printers = {
  persistentvolumes: (volume: Volume, { age, name }) => {
    const { spec, status } = volume
    return [name, spec?.capacity?.["storage"] ?? "0", modesCell(spec?.accessModes),
      spec?.persistentVolumeReclaimPolicy ?? "", phaseCell(volume),
      spec?.claimRef ? pathCell(spec.claimRef.namespace, spec.claimRef.name) : "", ...classCells(volume),
      status?.reason ?? "", age, spec?.volumeMode ?? unset]
  },
  persistentvolumeclaims: (claim: Claim, { age, name }) => {
    const { spec, status } = claim
    const volumeCells = !spec?.volumeName ? ["", "", ""]
      : [spec.volumeName, status?.capacity?.["storage"] ?? "0", modesCell(status?.accessModes)]
    return [name, phaseCell(claim), ...volumeCells, ...classCells(claim), age, spec?.volumeMode ?? unset]
  },
  storageclasses: (object: Api<"storage.v1.StorageClass">, { age, name }) => [
    defaultAnnotations.some((key) => annotationOf(object, key) === "true") ? `${name} (default)` : name,
    object.provisioner ?? "", object.reclaimPolicy ?? "Delete", object.volumeBindingMode ?? "Immediate",
    object.allowVolumeExpansion ?? false, age],
  volumeattachments: ({ spec, status }: Api<"storage.v1.VolumeAttachment">, { age, name }) => [
    name, spec?.attacher ?? "", spec?.source?.persistentVolumeName ?? "", spec?.nodeName ?? "",
    status?.attached ?? false, age],
  volumeattributesclasses: ({ driverName }: Api<"storage.v1.VolumeAttributesClass">, { age, name }) => [
    name, driverName ?? "", age],
  csinodes: ({ spec }: Api<"storage.v1.CSINode">, { age, name }) => [name, spec?.drivers?.length ?? 0, age],
  csidrivers: ({ spec }: Api<"storage.v1.CSIDriver">, { age, name }) => [
    name, spec?.attachRequired ?? true, spec?.podInfoOnMount ?? false, spec?.storageCapacity ?? false,
    spec?.tokenRequests?.length ? spec.tokenRequests.map(({ audience }) => audience).join(",") : unset,
    spec?.requiresRepublish ?? false, spec?.volumeLifecycleModes?.join(",") || "Persistent", age],
  csistoragecapacities: nameAndCreation
}
