/**
 * The complete input of one run, which determines it byte for byte. A trace's header contains it.
 *
 * Every decision of a run is here or is a random number keyed by `seed`. Operations and faults have ids, so removing
 * one leaves the random numbers of the others unchanged.
 */
import { Schema } from "effect"
import type { Request } from "#impl/ports/api.ts"
import type { WebhookAnswer } from "#impl/ports/webhooks.ts"
import { json } from "#model/events/json.ts"
import { builtInResources } from "#model/kinds/catalogue.ts"
import { Fault } from "#model/events/faults.ts"
import { groupOptions, Taint } from "#model/events/node-template.ts"
import { Operation } from "#model/events/operations.ts"
import { OperatorEvent } from "#model/events/operator.ts"
import {
  allReplaced, componentsIn, isNodeAgent, type Relay, relayMachine, relayOf, relays, type Replaceable, Replaced
} from "#model/events/replaceable.ts"
import { optionalComponents, rigs } from "#model/events/run.ts"
import { Script } from "#model/events/steps.ts"
import { ProgramRule } from "#model/objects/programs/settings.ts"
import { NodeLimits } from "#model/events/node-limits.ts"
import type { MemberOutput } from "#harness/generate/member-output.ts"
import type { ServerOutput } from "#harness/generate/server-output.ts"
import { Snapshot } from "#model/events/snapshot.ts"
import { defaultRelease, nearestKnownRelease } from "#model/kinds/releases.ts"

const Strings = Schema.Record(Schema.String, Schema.String)

export const Worker = Schema.Struct({
  name: Schema.String,
  zone: Schema.String,
  capacity: Strings,
  labels: Schema.optionalKey(Strings),
  taints: Schema.optionalKey(Schema.Array(Taint)),
  devices: groupOptions.devices
})
export type Worker = typeof Worker.Type

/** Each node group contains the workers of its zone, and grows by machines of the given capacity. */
export const Cloud = Schema.Struct({
  groups: Schema.Array(Schema.Struct({
    name: Schema.String, zone: Schema.String, capacity: Strings,
    size_min: Schema.Number, size_max: Schema.Number, ...groupOptions
  })),
  /** The maximum total number of machines. */
  quota: Schema.Number
})

export const Topology = Schema.Struct({
  etcds: Schema.Number,
  apiServers: Schema.Number,
  schedulers: Schema.Number,
  controllerManagers: Schema.Number,
  workers: Schema.Array(Worker),
  /**
   * If present, the processes etcd/i are endpoints of the abstract store, which has no raft. See
   * docs/reference/simulator.md.
   */
  store: Schema.optionalKey(Schema.Literal("abstract")),
  /** If false, a scheduler or controller manager that has a single instance runs with --leader-elect=false. */
  leaderElect: Schema.optionalKey(Schema.Boolean),
  /** The same for the CSI driver and the cloud controller manager. Kubernetes' own properties need their Leases. */
  addonsElect: Schema.optionalKey(Schema.Boolean),
  /** The components that are not started, as with --controllers=*,-NAME. Their properties are not checked. */
  disabled: Schema.optionalKey(Schema.Array(Schema.Literals(optionalComponents))),
  /** --etcd-compaction-interval of the API servers, if it is not the default. */
  etcdCompaction_ms: Schema.optionalKey(Schema.Number),
  /** --snapshot-count of the etcd members. Without it they take no snapshots and keep their whole logs. */
  etcdSnapshotCount: Schema.optionalKey(Schema.Int.check(Schema.isGreaterThanOrEqualTo(1))),
  /** --snapshot-catchup-entries of the etcd members, if it is not the default. */
  etcdSnapshotCatchUpEntries: Schema.optionalKey(Schema.Int.check(Schema.isGreaterThanOrEqualTo(1))),
  /** The revisions that etcd sends an unsynced watch in one round. Without it a watch catches up when it is opened. */
  etcdWatchBatch: Schema.optionalKey(Schema.Int.check(Schema.isGreaterThanOrEqualTo(1))),
  /** The most entries in one of raft's append messages, as with large objects. Since format 7 of saved inputs. */
  etcdAppendBatch: Schema.optionalKey(Schema.Int.check(Schema.isGreaterThanOrEqualTo(1))),
  /** --compaction-batch-limit of real etcd members, if it is not the default. */
  etcdCompactionBatch: Schema.optionalKey(Schema.Int.check(Schema.isGreaterThanOrEqualTo(1))),
  /** In the safety phase, one goroutine of a real etcd member in `odds` waits before a lock or a change of a file. */
  goroutineDelays: Schema.optionalKey(Schema.Struct({ odds: Schema.Int.check(Schema.isGreaterThanOrEqualTo(1)),
    longest_ms: Schema.Int.check(Schema.isGreaterThanOrEqualTo(0)) })),
  /** --max-endpoints-per-slice of the controller-managers, if it is not the default. */
  endpointsPerSlice_max: Schema.optionalKey(Schema.Number),
  nodeLimits: Schema.optionalKey(NodeLimits),
  /** --terminated-pod-gc-threshold of the controller-managers, if it is not the default. */
  terminatedPods_max: Schema.optionalKey(Schema.Number),
  /** --kube-api-qps and --kube-api-burst of the controller-managers, if they are not the defaults. */
  controllerRequests_per_s: Schema.optionalKey(Schema.Number),
  /**
   * The seconds between two renewals of a node's Lease, if more than the default of 10. The kubelets'
   * nodeLeaseDurationSeconds is four times that, and --node-monitor-grace-period five times.
   */
  nodeHeartbeat_s: Schema.optionalKey(Schema.Int.check(Schema.isBetween({ minimum: 10, maximum: 60 }))),
  /** If true, every pull of an image takes the shortest time. */
  hasFastPulls: Schema.optionalKey(Schema.Boolean),
  /** Whether a CSI driver for network storage is installed. */
  hasStorage: Schema.optionalKey(Schema.Boolean),
  /** False if the driver installs none of its own StorageClasses. */
  hasStorageClasses: Schema.optionalKey(Schema.Boolean),
  /** The built-in resources that the cluster serves besides the default ones, such as "statefulsets". */
  resources: Schema.optionalKey(Schema.Array(Schema.Literals(builtInResources))),
  /** If present, the cluster runs any image, with these settings by image. See docs/reference/simulated-cluster.md. */
  programs: Schema.optionalKey(Schema.Array(ProgramRule)),
  /** The cloud that provides the workers, if any. */
  cloud: Schema.optionalKey(Cloud),
  /** The Unix time at which the run starts, if not 2026-01-01T00:00:00Z. */
  epoch_ms: Schema.optionalKey(Schema.Int),
  /** The names of users' controllers, each of which runs on cp-0. See docs/typescript-controllers.md. */
  customControllers: Schema.optionalKey(Schema.Array(Schema.String)),
  /** If present, the controller managers start only these controllers, as with --controllers=NAME,NAME. */
  controllers: Schema.optionalKey(Schema.Array(Schema.String)),
  /** The component whose place an external process takes. `schedulers` or `controllers` must leave it out. */
  replaced: Schema.optionalKey(Replaced),
  /** The Kubernetes release of that process, such as "1.34", if it is known. */
  release: Schema.optionalKey(Schema.String),
  /** The release that the simulated components follow, such as "1.37", if it is not the default one. */
  kubernetes: Schema.optionalKey(Schema.String),
  /**
   * Present if each process of `replaced` has a relay. On the virtual clock the run's later phases are those of any
   * other run; on the real one they end without waiting for the deadlines.
   */
  externalClock: Schema.optionalKey(Schema.Literals(["real", "virtual"])),
  /** Only this component's properties are checked. The workers of the scheduler's rig run stand-ins for kubelets. */
  rig: Schema.optionalKey(Schema.Literals(rigs)),
  /** --disable-admission-plugins of the API servers. */
  disabledAdmissionPlugins: Schema.optionalKey(Schema.Array(Schema.String)),
  /** --service-cluster-ip-range of the API servers, if it is not the default. */
  serviceRange: Schema.optionalKey(Schema.String),
  /** If true, the API servers store the bootstrap roles and authorize the requests of users by RBAC. */
  rbac: Schema.optionalKey(Schema.Boolean),
  /** If true, the components write Events, and the controller managers write Endpoints. */
  events: Schema.optionalKey(Schema.Boolean),
  /** If present, the controller managers publish this PEM certificate in each namespace as kube-root-ca.crt. */
  rootCertificate: Schema.optionalKey(Schema.String),
  /** If true, the controllers learn of a custom resource at once, and not only in their next poll of discovery. */
  discoversAtOnce: Schema.optionalKey(Schema.Boolean),
  /** The Services, as "NAME.NAMESPACE.svc:PORT", whose webhooks a real controller answers. */
  webhookHosts: Schema.optionalKey(Schema.Array(Schema.String)),
  /** The state of a real cluster, from which the run starts. It needs the abstract store. */
  snapshot: Schema.optionalKey(Snapshot)
})
export type Topology = typeof Topology.Type

/** What a client outside the simulator did, and when. Requests have increasing ids. */
export const ExternalInput = Schema.Union([
  /** `request` is as in impl/ports/api.ts. Without `relay`, the process user/external sends it. */
  Schema.Struct({
    type: Schema.tag("request"), at_ms: Schema.Number, id: Schema.Int, userAgent: Schema.String,
    request: json<Request>(), relay: Schema.optionalKey(Schema.Literals(relays)),
    /** Instead of `relay`: the process of a replaced node agent, such as "kubelet/worker-1". */
    agent: Schema.optionalKey(Schema.String)
  }),
  /** The adapter of a node agent sent this to its relay, the process `agent`. */
  Schema.Struct({ type: Schema.tag("message"), at_ms: Schema.Number, agent: Schema.String, message: json<object>() }),
  /** The client closed the watch with this id. */
  Schema.Struct({ type: Schema.tag("cancel"), at_ms: Schema.Number, id: Schema.Int }),
  /** A webhook answered. `id` counts the calls of the API servers. */
  Schema.Struct({ type: Schema.tag("webhook"), at_ms: Schema.Number, id: Schema.Int, answer: json<WebhookAnswer>() }),
  /** The next step of a live script may begin. `id` is its number. */
  Schema.Struct({ type: Schema.tag("step"), at_ms: Schema.Number, id: Schema.Int }),
  /** A fault of the cluster begins. */
  Schema.Struct({ type: Schema.tag("fault"), at_ms: Schema.Number, fault: Fault }),
  /** Every fault of the cluster ends. */
  Schema.Struct({ type: Schema.tag("heal"), at_ms: Schema.Number }),
  /** The real etcd member with this index did something. */
  Schema.Struct({ type: Schema.tag("member"), at_ms: Schema.Number, member: Schema.Int, output: json<MemberOutput>() }),
  /** The real API server with this index did something. */
  Schema.Struct({ type: Schema.tag("server"), at_ms: Schema.Number, server: Schema.Int, output: json<ServerOutput>() }),
  /** An event about a real process, for the trace. */
  Schema.Struct({ type: Schema.tag("event"), at_ms: Schema.Number, event: Schema.Union(OperatorEvent) })
])
export type ExternalInput = typeof ExternalInput.Type

export const RunInput = Schema.Struct({
  seed: Schema.Number,
  topology: Topology,
  /** The swarm options of the run, for display and for coverage feedback. A replay ignores them. */
  swarm: Schema.Array(Schema.String),
  operations: Schema.Array(Operation),
  /** Users retry until they get a response, because the operations of a recorded workload did take place. */
  persistentUsers: Schema.optionalKey(Schema.Boolean),
  faults: Schema.Array(Fault),
  /** Faults of the core phase. Their times count from the start of that phase. */
  coreFaults: Schema.optionalKey(Schema.Array(Fault)),
  /** Task-order choices, each `16 * step + which`; see impl/sim/kernel.ts. Without any, tasks run in FIFO order. */
  choices: Schema.Array(Schema.Number),
  /** The length of the safety phase, in which operations and faults occur. */
  safety_ms: Schema.Number,
  /** The length of the core phase, in which only the survivable core is healed. 0 skips it. */
  core_ms: Schema.Number,
  /**
   * The time limit of the healed phase, which ends when all obligations are met and the cluster is quiescent. 0 skips
   * it.
   */
  healed_ms: Schema.Number,
  /** If true, the core phase is skipped when it would leave nothing faulty, since it would repeat the healed phase. */
  endsEarly: Schema.optionalKey(Schema.Boolean),
  /**
   * Set when a missed deadline is shrunk: the later phases do not end for quiescence before this time. In the original
   * run other monitors may have kept it going, and shrinking runs only the violated one.
   */
  until_ms: Schema.optionalKey(Schema.Number),
  /** Set if a run with a replaced component was interrupted: it ends at this time, in whichever phase it is. */
  stop_ms: Schema.optionalKey(Schema.Number),
  /**
   * Set in a run of a suite's cases. A violation is reported at once and hides no other one, so that a property can
   * fail for several objects.
   */
  isSuite: Schema.optionalKey(Schema.Boolean),
  /** The conditions that --waive names, as PROPERTY/CONDITION. */
  waived: Schema.optionalKey(Schema.Array(Schema.String)),
  /** A user's application and the steps that are played on it. The safety phase ends with the last step. */
  script: Schema.optionalKey(Script),
  /** What clients sent to `plimsoll serve`, in order. Such a run goes on after a violation. */
  external: Schema.optionalKey(Schema.Array(ExternalInput))
})
export type RunInput = typeof RunInput.Type

/**
 * Decodes the input in a trace's header, or throws a SchemaError with the path of the bad field. Keys come out in
 * schema order, because operations and faults are written to the trace and their bytes must not depend on their origin.
 */
export const decodeRunInput = Schema.decodeUnknownSync(RunInput)

/** Machines of the control plane: etcd/i, api-server/i, scheduler/i and controller-manager/i run on cp-i. */
export const controlPlane = (topology: Topology): ReadonlyArray<string> =>
  Array.from(
    { length: Math.max(topology.etcds, topology.apiServers, topology.schedulers, topology.controllerManagers) },
    (_, i) => `cp-${i}`
  )

/** The components of this cluster whose places external processes take. */
export const replacedIn = ({ cloud, disabled = [], replaced }: Topology): ReadonlyArray<Replaceable> => {
  if (replaced !== allReplaced) return componentsIn(replaced)
  return componentsIn(replaced).filter((name) =>
    name === "cloud-controller-manager" ? cloud !== undefined : !disabled.some((other) => other === name))
}

export const relaysOf = (topology: Topology): ReadonlyArray<Relay> => topology.externalClock === undefined ? []
  : replacedIn(topology).filter((name) => name !== "etcd" && !isNodeAgent(name)).map(relayOf)

const onWorkers = ["kubelet", "container-runtime", "kube-proxy"] as const
/** The cluster's processes, by machine. */
export const processesOf = (topology: Topology): ReadonlyMap<string, ReadonlyArray<string>> => {
  const on = new Map<string, string[]>(controlPlane(topology).map((machine) => [machine, []]))
  const groups = [
    ["etcd", topology.etcds], ["api-server", topology.apiServers], ["scheduler", topology.schedulers],
    ["controller-manager", topology.replaced === allReplaced ? 0 : topology.controllerManagers],
    ["cloud-controller-manager", topology.cloud === undefined ? 0 : topology.controllerManagers],
    ["csi-driver", topology.hasStorage === true ? topology.controllerManagers : 0]
  ] as const
  for (const [component, count] of groups) {
    for (let i = 0; i < count; i++) on.get(`cp-${i}`)!.push(`${component}/${i}`)
  }
  for (const name of topology.customControllers ?? []) on.get("cp-0")?.push(`${name}-controller/0`)
  if (relaysOf(topology).length > 0) on.set(relayMachine, [...relaysOf(topology)])
  const started = topology.rig === "scheduler" ? ["kubelet"]
    : onWorkers.filter((one) => one !== "kube-proxy" || topology.disabled?.includes(one) !== true)
  for (const { name } of topology.workers) on.set(name, started.map((one) => `${one}/${name}`))
  return on
}

/** The number of operations, faults and task-order choices. The shrinker compares candidates by it. */
export const sizeOf = (input: RunInput): number =>
  input.operations.length + input.faults.length + (input.coreFaults?.length ?? 0)
    + input.choices.reduce((n, choice) => n + (choice === 0 ? 0 : 1), 0)

/** The swarm options that are on in a run. swarm.ts lists all of them. */
export type Swarm = ReadonlySet<string>

/** An input that names a release keeps it. */
export const inRelease = (input: RunInput, release: string = defaultRelease): RunInput => {
  const kubernetes = nearestKnownRelease(release)
  return kubernetes === defaultRelease ? input : { ...input, topology: { kubernetes, ...input.topology } }
}

/** The resources of which Kubernetes' components write objects, and those of this cluster do not. */
export const unwrittenIn = (topology: Topology): ReadonlyArray<"configmaps" | "endpoints" | "events"> => [
  ...topology.events === true ? [] : ["endpoints", "events"] as const,
  ...(topology.rootCertificate ?? topology.snapshot) === undefined ? ["configmaps"] as const : []
]
