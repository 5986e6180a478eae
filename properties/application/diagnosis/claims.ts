/** Why a PersistentVolumeClaim or a ResourceClaim keeps a pod from every node. */
import type { Objects } from "#model/kinds.ts"
import { unsuitableUse } from "#model/kubelet/volumes/decision.ts"
import { claimNameFor, isReservedFor } from "#model/objects/devices.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import type { Pod } from "#model/objects/pod.ts"
import {
  annotationOf,
  claimNameOf,
  classNameOf,
  noProvisioner,
  provisionedBy
} from "#model/objects/volume-constants.ts"
import { isForProvisioner } from "#model/storage/modification.ts"
import { blame, sourceOf, volumeField } from "#properties/application/diagnosis/templates.ts"
import type { ApplicationState } from "#properties/application/state.ts"
import { type Diagnosis, withLead } from "#properties/framework/diagnosis.ts"
import { refOf } from "#properties/framework/object-ref.ts"
import { diagnoseUnmatched, volumesMeantFor } from "#properties/application/diagnosis/unmatched-volumes.ts"

export interface UsedClaim {
  /** The name of the entry in the pod's `volumes`. */
  readonly volumeName: string
  readonly name: string
  readonly claim: PersistentVolumeClaim | undefined
  readonly volume: PersistentVolume | undefined
  readonly storageClass: Objects["storageclasses"] | undefined
}

export const usedClaims = (pod: Pod, state: ApplicationState): ReadonlyArray<UsedClaim> =>
  (pod.spec.volumes ?? []).flatMap((source) => {
    const name = claimNameOf(pod, source)
    if (name === undefined) return []
    const claim = state.get("persistentvolumeclaims", pod.metadata.namespace, name)
    const volume = state.get("persistentvolumes", "", claim?.spec.volumeName ?? "")
    const storageClass = state.get("storageclasses", "", classNameOf(claim) ?? "")
    return { volumeName: source.name, name, claim, volume, storageClass }
  })

/** Why the provisioner refuses the claim's VolumeAttributesClass. */
const attributesProblem = (
  { spec: { volumeAttributesClassName: name } }: PersistentVolumeClaim,
  storageClass: Objects["storageclasses"],
  state: ApplicationState
): string | undefined => {
  if (!name || storageClass.provisioner === noProvisioner || !state.covers("volumeattributesclasses")) return undefined
  const found = state.attributesClass(name)
  if (found === undefined) return `Its VolumeAttributesClass ${name} does not exist.`
  return isForProvisioner(found, storageClass) ? undefined : `Its VolumeAttributesClass ${name} is for another driver.`
}

/** Undefined if the claim is bound, or waits for a pod or for a provisioner that may yet act. */
export const diagnoseClaim = (claim: PersistentVolumeClaim, state: ApplicationState): Diagnosis | undefined => {
  const { volumeName = "" } = claim.spec
  const storageClassName = classNameOf(claim) ?? ""
  const found = (kind: string, says: string, field: string, remedy: string): Diagnosis => ({
    cause: { kind, says },
    object: refOf(claim),
    field,
    remedy: { says: remedy }
  })
  if (claim.status.phase === "Bound") return undefined
  const storageClass = state.get("storageclasses", "", storageClassName)
  const isKnown = storageClass !== undefined || storageClassName === "" || state.covers("storageclasses")
  const isStatic = volumeName !== "" || (isKnown && (storageClass?.provisioner ?? noProvisioner) === noProvisioner)
  const meant =
    isStatic && state.covers("persistentvolumes") ? volumesMeantFor(claim, state.all("persistentvolumes")) : []
  // A volume that is made by hand needs no StorageClass. One that a provisioner has made shows that the class is gone.
  const byHand = meant.filter((volume) => volumeName !== "" || annotationOf(volume, provisionedBy) === undefined)
  if (byHand.length > 0) return diagnoseUnmatched(claim, byHand)
  if (volumeName !== "") {
    if (!state.covers("persistentvolumes") || state.get("persistentvolumes", "", volumeName)) return undefined
    const says = `Its PersistentVolume ${volumeName} does not exist.`
    return found("volume-missing", says, "spec.volumeName", "Create that volume, or create the claim again without it.")
  }
  const field = "spec.storageClassName"
  if (storageClassName === "") {
    const remedy = "Create a PersistentVolume that matches it, or create the claim again with a StorageClass."
    return found("no-volume", "It has no StorageClass, and no volume is bound to it.", field, remedy)
  }
  if (storageClass === undefined) {
    if (!state.covers("storageclasses")) return undefined
    const remedy = "Create that StorageClass, or create the claim again with one that exists."
    return found("storage-class-missing", `Its StorageClass ${storageClassName} does not exist.`, field, remedy)
  }
  const ofAttributes = attributesProblem(claim, storageClass, state)
  if (ofAttributes !== undefined) {
    const remedy = "Create that class for the driver of its StorageClass, or create the claim again with another."
    return found("attributes-class", ofAttributes, "spec.volumeAttributesClassName", remedy)
  }
  const waitsForPod = storageClass.volumeBindingMode === "WaitForFirstConsumer"
  if (storageClass.provisioner !== noProvisioner || waitsForPod) return undefined
  const says = `Its StorageClass ${storageClassName} provisions no volumes, and none is bound to it.`
  return found("no-volume", says, field, "Create a PersistentVolume that matches it.")
}

const ofUsedClaim = (used: UsedClaim, pod: Pod, state: ApplicationState): Diagnosis | undefined => {
  const { claim, name, storageClass, volumeName } = used
  const found = (kind: string, says: string, remedy: string): Diagnosis => ({
    ...blame(sourceOf(pod, state), { kind, says }, volumeField(volumeName), { says: remedy }),
    waitsFor: claim && [refOf(claim)]
  })
  if (claim === undefined) {
    if (!state.covers("persistentvolumeclaims", pod.metadata.namespace)) return undefined
    return found("claim-missing", `Its claim ${name} does not exist.`, "Create that claim, or name one that exists.")
  }
  if (claim.metadata.deletionTimestamp !== undefined) {
    return found("claim-terminating", `Its claim ${name} is terminating.`, "Create the claim again when it is gone.")
  }
  const ofClaim = diagnoseClaim(claim, state)
  if (ofClaim !== undefined) return { ...withLead(`It needs the claim ${name}.`, ofClaim), waitsFor: [refOf(claim)] }
  if (claim.status.phase === "Bound" || storageClass?.volumeBindingMode !== "Immediate") return undefined
  const says = `The provisioner ${storageClass.provisioner} has made no volume for its claim ${name}.`
  return found("claim-unbound", says, "Install or repair that provisioner. The claim's Events have its errors.")
}

export const diagnoseVolumeClaims = (pod: Pod, state: ApplicationState): Diagnosis | undefined =>
  usedClaims(pod, state)
    .map((used) => ofUsedClaim(used, pod, state))
    .find((diagnosis) => diagnosis !== undefined)

/** For a pod on a node, whose kubelet does not set up a volume. */
export const diagnoseVolumeMode = (pod: Pod, state: ApplicationState): Diagnosis | undefined => {
  for (const { claim, name, volumeName } of usedClaims(pod, state)) {
    const field = claim && unsuitableUse(pod.spec, volumeName, claim.spec.volumeMode)
    if (claim === undefined || field === undefined) continue
    const says = `Its claim ${name} has the volumeMode ${claim.spec.volumeMode}, but a container has it in ${field}.`
    const remedy = { says: "Put a Block volume into volumeDevices, and a Filesystem volume into volumeMounts." }
    return blame(sourceOf(pod, state), { kind: "volume-mode", says }, volumeField(volumeName), remedy)
  }
  return undefined
}

export interface AwaitedClaim {
  /** The index in the pod's `resourceClaims`. */
  readonly index: number
  /** Continues "The pod". */
  readonly text: string
}

/** The pod's status does not show that it waits for a ResourceClaim, so this looks at the objects themselves. */
export const awaitedDeviceClaim = (pod: Pod, state: ApplicationState): AwaitedClaim | undefined => {
  const { namespace } = pod.metadata
  if (!state.covers("resourceclaims", namespace)) return undefined
  for (const [index, entry] of (pod.spec.resourceClaims ?? []).entries()) {
    const { resourceClaimName: name, resourceClaimTemplateName: template } = entry
    const claim = state.get("resourceclaims", namespace, claimNameFor(pod, entry) ?? "")
    if (claim !== undefined) {
      if (pod.spec.nodeName === undefined || isReservedFor(claim, pod)) continue
      return { index, text: `cannot start: the ResourceClaim ${claim.metadata.name} is not reserved for it` }
    }
    if (template === undefined) return { index, text: `waits for the ResourceClaim ${name}, which does not exist` }
    const isKnown = state.covers("resourceclaimtemplates", namespace)
    return isKnown && state.get("resourceclaimtemplates", namespace, template) === undefined
      ? { index, text: `waits for the ResourceClaimTemplate ${template}, which does not exist` }
      : { index, text: `has no ResourceClaim of the template ${template}; a quota or a policy may refuse it` }
  }
  return undefined
}

export const diagnoseDeviceClaims = (pod: Pod, state: ApplicationState): Diagnosis | undefined => {
  const awaited = awaitedDeviceClaim(pod, state)
  if (awaited === undefined) return undefined
  const cause = { kind: "resource-claim", says: `It ${awaited.text}.` }
  return blame(sourceOf(pod, state), cause, () => `resourceClaims[${awaited.index}]`)
}
