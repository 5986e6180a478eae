/** What a cluster is made from: its topology, a seed, and any planted bug. */
import type { MachineDevice } from "#model/events/node-template.ts"
import type { Replaced } from "#model/events/replaceable.ts"
import type { Rig } from "#model/events/run.ts"
import type { CloudConfig, CloudParts } from "#impl/cluster/cloud.ts"
import type { ControllerParts } from "#impl/cluster/controllers.ts"
import type * as apiServer from "#impl/api-server.ts"
import type * as containerRuntime from "#impl/container-runtime.ts"
import type * as customController from "#impl/controller/custom.ts"
import type * as controllerManager from "#impl/controller-manager.ts"
import type * as etcd from "#impl/etcd.ts"
import type * as hardware from "#impl/hardware.ts"
import type * as kubeProxy from "#impl/kube-proxy.ts"
import type * as kubelet from "#impl/kubelet.ts"
import type { ServiceWebhooks, WebhookPort } from "#impl/ports/webhooks.ts"
import type * as storage from "#impl/storage.ts"
import type * as scheduler from "#impl/scheduler.ts"
import type { Program, WorldOptions } from "#impl/sim/world.ts"
import type { Line } from "#model/events.ts"
import type { Taint } from "#model/objects/node.ts"
import type { ProgramRules } from "#model/objects/programs/settings.ts"
import type { NodeLimits } from "#model/events/node-limits.ts"
import type { Snapshot } from "#model/events/snapshot.ts"

export interface WorkerConfig {
  readonly name: string
  /** The value of the label topology.kubernetes.io/zone, or "" for no label. */
  readonly zone: string
  /** Kubernetes quantities: cpu, memory, pods, extended resources. */
  readonly capacity: Readonly<Record<string, string>>
  readonly labels?: Readonly<Record<string, string>>
  readonly taints?: ReadonlyArray<Taint>
  /** They need a topology whose `resources` list "resourceslices". */
  readonly devices?: ReadonlyArray<MachineDevice>
}

export interface Topology {
  readonly etcds: number
  readonly apiServers: number
  readonly schedulers: number
  readonly controllerManagers: number
  readonly workers: ReadonlyArray<WorkerConfig>
  /** If present, the processes etcd/i are endpoints of one store without raft. */
  readonly store?: "abstract"
  /** If false, a scheduler or controller manager that has a single instance runs with --leader-elect=false. */
  readonly leaderElect?: boolean
  /** The same for the CSI driver and the cloud controller manager. */
  readonly addonsElect?: boolean
  /** The controllers that are not started, as with --controllers=*,-NAME, and "kube-proxy" if it is not installed. */
  readonly disabled?: ReadonlyArray<string>
  /** In the scheduler's rig, a worker runs only a stand-in for its kubelet. */
  readonly rig?: Rig
  /** The interval at which the API servers compact etcd. */
  readonly etcdCompaction_ms?: number
  /** The number of applied entries after which an etcd member takes a snapshot. Absent: it keeps its whole log. */
  readonly etcdSnapshotCount?: number
  /** The number of entries before its snapshot that a member keeps for slow followers. */
  readonly etcdSnapshotCatchUpEntries?: number
  /** The revisions that etcd sends an unsynced watch in one round. Absent: a watch catches up when it is opened. */
  readonly etcdWatchBatch?: number
  /** Overrides the maximum number of entries in one of raft's append messages. */
  readonly etcdAppendBatch?: number
  /** Overrides the maximum number of endpoints per EndpointSlice. */
  readonly endpointsPerSlice_max?: number
  /** Overrides the number of terminated pods above which the pod garbage collector deletes them. */
  readonly terminatedPods_max?: number
  readonly nodeLimits?: NodeLimits
  /** Overrides each controller's client QPS and burst. */
  readonly controllerRequests_per_s?: number
  /** Overrides the time between two renewals of a node's Lease, and with it the node monitor's grace period. */
  readonly nodeHeartbeat_s?: number
  /** Whether the network storage driver is installed. Without it no component handles PersistentVolumeClaims. */
  readonly hasStorage?: boolean
  readonly hasFastPulls?: boolean
  /** False if the driver installs none of its own StorageClasses. */
  readonly hasStorageClasses?: boolean
  /** The resources that the cluster serves besides the default ones, as kube-apiserver's --runtime-config. */
  readonly resources?: ReadonlyArray<string>
  /** If present, the cluster runs any image, with these settings by image, and Priority admission is on. */
  readonly programs?: ProgramRules
  /** The cloud provider that runs the workers, if any. */
  readonly cloud?: CloudConfig
  /** The Unix time at which the run starts, if not the default. */
  readonly epoch_ms?: number
  /** If present, only these controllers are started. */
  readonly controllers?: ReadonlyArray<string>
  /** The components whose places external processes take. */
  readonly replaced?: Replaced
  readonly disabledAdmissionPlugins?: ReadonlyArray<string>
  /** The release whose feature gates apply, if it is not the default one. */
  readonly kubernetes?: string
  /** --service-cluster-ip-range. */
  readonly serviceRange?: string
  /** Whether the API servers store the bootstrap roles and authorize users by RBAC. */
  readonly rbac?: boolean
  /** Whether the components write Events, and the controller managers Endpoints. `resources` must list both. */
  readonly events?: boolean
  /** The certificate that is published in each namespace as kube-root-ca.crt. */
  readonly rootCertificate?: string
  /** Whether the controllers learn of a custom resource at once, and not only in their next poll of discovery. */
  readonly discoversAtOnce?: boolean
  /** The Services, as "NAME.NAMESPACE.svc:PORT", whose webhooks are called outside the simulator. */
  readonly webhookHosts?: ReadonlyArray<string>
  /** The state from which the cluster starts. It needs the abstract store, and its Nodes are the workers. */
  readonly snapshot?: Snapshot
}

/** Override points for planted bugs, by component. */
export interface Parts extends ControllerParts {
  readonly hardware?: Partial<hardware.Parts>
  readonly etcd?: Partial<etcd.Parts>
  readonly apiServer?: Partial<apiServer.Parts>
  readonly scheduler?: Partial<scheduler.Parts>
  readonly controllerManager?: Partial<controllerManager.Parts>
  readonly storage?: Partial<storage.Parts>
  readonly kubelet?: Partial<kubelet.Parts>
  readonly containerRuntime?: Partial<containerRuntime.Parts>
  readonly kubeProxy?: Partial<kubeProxy.Parts>
  readonly cloud?: CloudParts
  /** Replaces the program of each process. */
  readonly program?: WorldOptions["program"]
}

export interface Options {
  readonly seed: number
  readonly topology: Topology
  /** Task-order choices; see WorldOptions. */
  readonly choices?: ReadonlyArray<number>
  readonly parts?: Parts
  readonly listen?: (line: Line) => void
  /** Freezes every message that crosses a process boundary. Slow, and meant for tests. */
  readonly freeze?: boolean
  /** Needs a topology that serves the webhook configurations. */
  readonly webhookPort?: WebhookPort | undefined
  readonly serviceWebhooks?: ServiceWebhooks | undefined
  /** Users' controllers. Each runs in a process of its own on cp-0. */
  readonly controllers?: ReadonlyArray<customController.Hosted>
  /** Runs on every worker instead of each node agent that the topology replaces. */
  readonly agentRelay?: Program | undefined
}
