/** Timers and bounds of the network in a node's kernel. Unit last in the name. */

// One restore of all rules for Services.
export const writeRules_us_min = 5_000 // ASSUMED: iptables-restore with some hundred rules takes tens of ms
export const writeRules_us_max = 60_000 // ASSUMED
/** The probability that another process holds the xtables lock when kube-proxy writes. */
export const rulesLocked = 0.01 // ASSUMED

export const nodePort_min = 30_000 // kube-apiserver --service-node-port-range
export const nodePort_max = 32_767 // kube-apiserver --service-node-port-range
