/** Bounds of the node IPAM controller, which assigns podCIDRs. */
export const clusterCidr = "10.224.0.0/11" // ASSUMED: no default; 8,192 nodes, and 5,000 are supported
export const nodeMaskSize = 24 // --node-cidr-mask-size, of IPv4; cmd/kube-controller-manager/app/core.go, v1.36
export const workers = 30 // cidrUpdateWorkers; pkg/controller/nodeipam/ipam/cidr_allocator.go, v1.36
export const listRetry_ms = 10_000 // nodePollInterval; same
