/** Limits of the ResourceClaim controller. */
export const workers = 50 // --concurrent-resourceclaim-syncs; kube-controller-manager, v1.36
/** The length of a generated claim's name before its random suffix. */
export const namePrefixLength_max = 57 // handleClaim; pkg/controller/resourceclaim, v1.36
