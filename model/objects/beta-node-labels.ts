/** The deprecated labels of nodes that have a successor. Source: kubernetes pkg/api/node/util.go, v1.36. */
export const betaNodeLabels: ReadonlyMap<string, { readonly since: string; readonly successor: string }> = new Map([
  ["beta.kubernetes.io/arch", { since: "v1.14", successor: "kubernetes.io/arch" }],
  ["beta.kubernetes.io/os", { since: "v1.14", successor: "kubernetes.io/os" }],
  ["beta.kubernetes.io/instance-type", { since: "v1.17", successor: "node.kubernetes.io/instance-type" }],
  ["failure-domain.beta.kubernetes.io/region", { since: "v1.17", successor: "topology.kubernetes.io/region" }],
  ["failure-domain.beta.kubernetes.io/zone", { since: "v1.17", successor: "topology.kubernetes.io/zone" }]
])
