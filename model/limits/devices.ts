/** Limits of Dynamic Resource Allocation. */

/** The requests, constraints and configurations of a claim, and the selectors of a request or a class. */
export const claimItems_max = 32 // DeviceRequestsMaxSize and others; k8s.io/api/resource/v1, v1.36
/** The devices of one allocation. */
export const allocatedDevices_max = 32 // AllocationResultsMaxSize; k8s.io/api/resource/v1, v1.36
/** The entries of a claim's status.reservedFor. */
export const consumers_max = 256 // ResourceClaimReservedForMaxSize; k8s.io/api/resource/v1, v1.36
/** The devices of one ResourceSlice. */
export const sliceDevices_max = 128 // ResourceSliceMaxDevices; k8s.io/api/resource/v1, v1.36
/** The alternatives of one request. */
export const subRequests_max = 8 // FirstAvailableDeviceRequestMaxSize; k8s.io/api/resource/v1, v1.36
/** The weight of the score for the earlier alternatives of requests. */
export const alternativesWeight = 2 // applyDynamicResources; pkg/scheduler/apis/config/v1, v1.36
/** The JSON of the parameters of one configuration. */
export const parameters_max_bytes = 10_240 // OpaqueParametersMaxLength; k8s.io/api/resource/v1, v1.36
/** The attributes and capacities of one device together. */
export const deviceAttributes_max = 32 // ResourceSliceMaxAttributesAndCapacitiesPerDevice; k8s.io/api, v1.36
/** The characters of an attribute's name, without its domain. */
export const attributeName_max = 32 // DeviceMaxIDLength; k8s.io/api/resource/v1, v1.36
/** The characters of an attribute's string or version. */
export const attributeValue_max = 64 // DeviceAttributeMaxValueLength; k8s.io/api/resource/v1, v1.36
/** The attempts of the scheduler to write a claim despite conflicts. */
export const claimWriteAttempts = 5 // retry.DefaultRetry; client-go, v1.36
/** The time after which a driver repeats a failed write of its ResourceSlice. */
export const sliceRetry_ms = 1_000 // ASSUMED
