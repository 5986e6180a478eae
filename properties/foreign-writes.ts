/**
 * Which parts of which objects belong to a component, and which properties rely on that.
 *
 * The API server accepts an external client's write to such a part: a test sets a Job's status, or a pod's phase. The
 * component's properties assume that it is the only writer, so they no longer apply to that object. The properties of
 * etcd and the API server, and users' own properties, always apply.
 */
import type { ApiObject } from "#model/kinds.ts"
import type { Node } from "#model/objects/node.ts"

export interface OwnedPart {
  /** Returns the part. A write that changes it releases the object. */
  readonly of: (object: ApiObject) => unknown
  /** True if the component also creates such objects, so that a client's creation releases one too. */
  readonly isOwnedAtCreation?: boolean
  /** Prefixes of the ids of the properties and charts that the object is released from. */
  readonly releases: ReadonlyArray<string>
}

const at = (...path: ReadonlyArray<string>) => (object: ApiObject): unknown =>
  path.reduce<unknown>((part, key) => (part as Readonly<Record<string, unknown>> | undefined)?.[key], object)
const status = (...releases: ReadonlyArray<string>): OwnedPart =>
  ({ of: at("status"), releases: [...releases, "cluster.condition-ownership-respected", "cluster.spec-observed"] })
const ownTaints = (node: ApiObject): unknown =>
  (node as Node).spec.taints?.filter(({ key }) => key.startsWith("node.kubernetes.io/")).map(({ key }) => key) ?? []
const protection: OwnedPart = { releases: ["storage.", "volume-protection.", "persistent-volume."],
  of: ({ metadata }) => metadata.finalizers?.filter((one) => one.endsWith("-protection")) ?? [] }
const workload = ["controller.", "cluster.workloads-converge", "cluster.replicas-survive"]

export const ownedParts: ReadonlyMap<string, ReadonlyArray<OwnedPart>> = new Map(Object.entries({
  pods: [status("pod.", "kubelet.", "scheduler."), { of: at("spec", "nodeName"), releases: ["scheduler."] }],
  nodes: [
    { ...status("kubelet.node", "kubelet.healthy-node", "node-lifecycle.", "cloud-node"), isOwnedAtCreation: true },
    { of: ownTaints, releases: ["node-lifecycle."] }],
  leases: [{ of: at("spec"), releases: ["leader-election.", "kubelet.lease-renewed", "node-lifecycle.",
    "controller-manager.lead"] }],
  namespaces: [status("namespace."), { of: at("spec", "finalizers"), releases: ["namespace."] }],
  replicasets: [status("replica-set.", ...workload)],
  deployments: [status("deployment.", ...workload)],
  statefulsets: [status("stateful-set.", ...workload)],
  daemonsets: [status("daemon-set.", ...workload)],
  jobs: [status("job.", ...workload)],
  cronjobs: [status("cron-job.")],
  horizontalpodautoscalers: [status("horizontal-pod-autoscaler.")],
  poddisruptionbudgets: [status("disruption.")],
  resourcequotas: [status("resource-quota.")],
  services: [status("service.")],
  persistentvolumeclaims: [status("persistent-volume."), protection],
  persistentvolumes: [status("persistent-volume."), protection],
  volumeattachments: [status("attach-detach.", "storage.")]
}))
