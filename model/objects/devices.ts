/**
 * The objects of Dynamic Resource Allocation, and how a pod refers to them.
 * Source: k8s.io/api/resource/v1; dynamic-resource-allocation/resourceclaim/resourceclaim.go, v1.36.
 */
import type { NamespacedMeta, ObjectMeta, OwnerReference, Replace, Schemas } from "#model/objects/metadata.ts"
import type { Pod } from "#model/objects/pod.ts"

export type GivenDeviceClass = Schemas["io.k8s.api.resource.v1.DeviceClass"]
export type GivenResourceClaim = Schemas["io.k8s.api.resource.v1.ResourceClaim"]
export type GivenResourceClaimTemplate = Schemas["io.k8s.api.resource.v1.ResourceClaimTemplate"]
export type GivenResourceSlice = Schemas["io.k8s.api.resource.v1.ResourceSlice"]

type Stored<Given, Kind, Meta> = Replace<
  Given,
  { readonly apiVersion: "resource.k8s.io/v1"; readonly kind: Kind; readonly metadata: Meta }
>
export type DeviceClass = Stored<GivenDeviceClass, "DeviceClass", ObjectMeta>
export type ResourceClaimTemplate = Stored<GivenResourceClaimTemplate, "ResourceClaimTemplate", NamespacedMeta>
export type ResourceSlice = Stored<GivenResourceSlice, "ResourceSlice", ObjectMeta>
export type ResourceClaim = Replace<
  Stored<GivenResourceClaim, "ResourceClaim", NamespacedMeta>,
  { readonly status: Schemas["io.k8s.api.resource.v1.ResourceClaimStatus"] }
>

export type Allocation = Schemas["io.k8s.api.resource.v1.AllocationResult"]
export type AllocatedDevice = Schemas["io.k8s.api.resource.v1.DeviceRequestAllocationResult"]
export type Consumer = Schemas["io.k8s.api.resource.v1.ResourceClaimConsumerReference"]
export type Device = Schemas["io.k8s.api.resource.v1.Device"]
export type DeviceRequest = Schemas["io.k8s.api.resource.v1.DeviceRequest"]
export type DeviceSelector = Schemas["io.k8s.api.resource.v1.DeviceSelector"]
/** An entry of a pod's spec.resourceClaims. */
export type ClaimEntry = Schemas["io.k8s.api.core.v1.PodResourceClaim"]

/** A cluster serves all of these, or none. */
export const deviceResources = ["deviceclasses", "resourceclaims", "resourceclaimtemplates", "resourceslices"] as const

/** The scheduler adds this finalizer before it allocates a claim. */
export const deleteProtection = "resource.kubernetes.io/delete-protection"
/** A generated claim has the name of its pod's entry in this annotation. */
export const entryAnnotation = "resource.kubernetes.io/pod-claim-name"

export const hasDeviceClaims = ({ spec }: Pick<Pod, "spec">): boolean => (spec.resourceClaims?.length ?? 0) > 0

/** The pod's entries, without those for which its status says that no claim is needed. */
export const entriesOf = ({ spec, status }: Pod): ReadonlyArray<ClaimEntry> =>
  (spec.resourceClaims ?? []).filter(
    (entry) => !status.resourceClaimStatuses?.some((one) => one.name === entry.name && !one.resourceClaimName)
  )

/** Undefined until the pod's status names the claim that was generated for the entry. */
export const claimNameFor = ({ status }: Pod, entry: ClaimEntry): string | undefined =>
  entry.resourceClaimName ?? status.resourceClaimStatuses?.find(({ name }) => name === entry.name)?.resourceClaimName

/** The keys of the claims that the pod names so far. */
export const deviceClaimsOf = (pod: Pod): ReadonlyArray<string> =>
  (pod.spec.resourceClaims ?? [])
    .flatMap((entry) => claimNameFor(pod, entry) ?? [])
    .map((name) => `${pod.metadata.namespace}/${name}`)

export const owningPodOf = ({ metadata }: ResourceClaim): OwnerReference | undefined =>
  metadata.ownerReferences?.find(
    ({ apiVersion, controller, kind }) => controller && apiVersion === "v1" && kind === "Pod"
  )

/** The claim of an entry. One that comes from a template counts only if the pod owns it. */
export const claimFor = (
  pod: Pod,
  entry: ClaimEntry,
  byKey: (key: string) => ResourceClaim | undefined
): ResourceClaim | undefined => {
  const name = claimNameFor(pod, entry)
  const claim = name === undefined ? undefined : byKey(`${pod.metadata.namespace}/${name}`)
  if (claim === undefined || entry.resourceClaimName !== undefined) return claim
  return owningPodOf(claim)?.uid === pod.metadata.uid ? claim : undefined
}

export const consumersOf = ({ status }: ResourceClaim): ReadonlyArray<Consumer> => status.reservedFor ?? []
export const isPodConsumer = ({ apiGroup = "", resource }: Consumer): boolean => apiGroup === "" && resource === "pods"
export const asConsumer = ({ metadata: { name, uid } }: Pod): Consumer => ({ resource: "pods", name, uid })
export const isReservedFor = (claim: ResourceClaim, pod: Pod): boolean =>
  consumersOf(claim).some(({ uid }) => uid === pod.metadata.uid)
export const hasDeleteProtection = ({ metadata }: ResourceClaim): boolean =>
  metadata.finalizers?.includes(deleteProtection) === true

export const deviceId = ({ device, driver, pool }: Pick<AllocatedDevice, "device" | "driver" | "pool">): string =>
  `${driver}/${pool}/${device}`

/** The ids of the devices that no other claim may have. Administrative access and shares exclude no other claim. */
export const exclusiveDevices = (allocation: Allocation | undefined): ReadonlyArray<string> =>
  (allocation?.devices?.results ?? []).filter(({ adminAccess, shareID }) => !adminAccess && !shareID).map(deviceId)
