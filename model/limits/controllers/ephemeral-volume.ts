/** Limits of the ephemeral volume controller. */
export const workers = 5 // --concurrent-ephemeralvolume-syncs; kube-controller-manager, v1.36
