/** The components among which a campaign divides its work. The help lists them without loading their generators. */
export const componentNames = [
  "etcd",
  "api-server",
  "leader-election",
  "scheduler",
  "kubelet",
  "kube-proxy",
  "workloads",
  "policies",
  "garbage-collector",
  "storage",
  "node-lifecycle",
  "cloud"
] as const
export type ComponentName = (typeof componentNames)[number]
