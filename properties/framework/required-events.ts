/**
 * Which events an input must contain so that a property or chart can be checked. An input with fewer kinds of events
 * than a simulated run is checked as far as it goes, and the report names what the other properties need.
 *
 * Most needs follow from the events that a property subscribes to: each subject has one source. A property that reads
 * the history, or subscribes to events only for an exemption, declares its needs with `needing`. A test verifies that
 * no property reads more than it declares.
 */
import { resources } from "#model/kinds.ts"
import { type CustomResource, isOpenResource } from "#model/kinds/catalogue.ts"
import { type StoredResource, storedResources } from "#model/kinds/stored.ts"
import { type AnyResource, observedResources } from "#model/observed.ts"

/** The sources of events. Each text completes "the input has no …". */
export const sources = {
  objects: "committed objects",
  times: "arrival times (recordings and audit logs have them)",
  versions: "record of every object version (recordings and watches have it)",
  clients: "client-side events",
  requests: "API requests (audit logs have them)",
  users: "user operations",
  faults: "fault injection events",
  machines: "machine, network and disk events",
  processes: "process start and exit events",
  runtimes: "container runtime events",
  raft: "Raft and etcd member events",
  servers: "internal API server events",
  elections: "internal leader election events",
  informers: "informer events",
  queues: "work queue events",
  scheduler: "internal scheduler events",
  controllers: "internal controller events",
  kubelets: "internal kubelet events",
  storage: "network storage events",
  traffic: "Service traffic events",
  proxies: "kube-proxy events",
  cloud: "cloud provider events"
} as const
export type Source = keyof typeof sources
/** A source, or the committed changes of one kind. */
export type Need = Source | AnyResource | StoredResource | CustomResource

const allResources: ReadonlyArray<string> = [...new Set([...resources, ...observedResources, ...storedResources])]

export const isSource = (need: Need): need is Source => Object.hasOwn(sources, need)

const bySubject: Readonly<Record<string, Source>> = {
  object: "objects", ranges: "objects", history: "raft",
  request: "clients", liveRead: "clients", cloudCall: "cloud",
  write: "requests", read: "servers", finalizers: "servers",
  apiServer: "servers",
  watchCache: "servers", serverWatch: "servers",
  operation: "users", step: "users", metrics: "users", operator: "users",
  run: "faults", phase: "faults", fault: "faults",
  machine: "machines", vm: "machines", network: "machines", nic: "machines", disk: "machines", clock: "machines",
  registry: "machines", device: "machines", image: "runtimes",
  process: "processes",
  webhook: "raft",
  volume: "storage", directory: "storage", files: "storage",
  container: "runtimes", sandbox: "runtimes", runtime: "runtimes", containers: "runtimes",
  raft: "raft", vote: "raft", entry: "raft", member: "raft", wal: "raft", etcdWatch: "raft", kv: "raft",
  snapshot: "raft",
  elector: "elections", reflector: "informers", key: "queues", retry: "queues",
  schedulerProcess: "scheduler", schedulingQueue: "scheduler", schedulerCache: "scheduler", schedulerNode: "scheduler",
  scheduling: "scheduler", podBinding: "scheduler", podNomination: "scheduler", preemption: "scheduler",
  sync: "controllers", expectations: "controllers", controllerManager: "controllers", nodeHealth: "controllers",
  nodeTaint: "controllers", zone: "controllers", taintEviction: "controllers", nodeQuarantine: "controllers",
  podGc: "controllers", namespace: "controllers", replicaSet: "controllers", account: "controllers",
  autoscaler: "controllers", cronJob: "controllers", daemonSet: "controllers", statefulSet: "controllers",
  garbage: "controllers", garbageOrphaning: "controllers", garbageOwner: "controllers", garbageRelease: "controllers",
  kubelet: "kubelets", podWorker: "kubelets", podStatus: "kubelets", containerStatus: "kubelets", probe: "kubelets",
  initialisation: "kubelets", nodeStatus: "kubelets", shortage: "kubelets", shutdown: "kubelets",
  connection: "traffic", packet: "traffic", needs: "runtimes", proxier: "proxies",
  instance: "cloud", instanceGroup: "cloud", balancer: "cloud", balancerHost: "cloud", route: "cloud",
  nodeRoute: "controllers", cloudManager: "controllers", cloudNode: "controllers", nodeGroup: "controllers",
  idleNode: "controllers"
}

/** The prefixes of the event types that come from a source, such as "machine.". */
export const prefixesOf = (source: Source): ReadonlyArray<string> =>
  Object.keys(bySubject).filter((subject) => bySubject[subject] === source).map((subject) => `${subject}.`)

/** Of "pods.updated", "object.", "elector.lost": the resource, or the source that emits the event. */
export const sourceOf = (event: string): Need => {
  const resource = event.replace(/\.(created|updated|deleted)?$/, "")
  if (isOpenResource(resource)) return resource as AnyResource
  const [subject = ""] = event.split(".")
  const source = allResources.includes(subject) ? subject as AnyResource : bySubject[subject]
  if (source === undefined) throw new Error(`the event "${event}" has no source: add its subject to bySubject`)
  return source
}

/** Every source, and every kind. */
export const everything: ReadonlyArray<Need> = [...Object.keys(sources), ...allResources] as ReadonlyArray<Need>
/** A property that subscribes to every event needs every source. */
const allSources = Object.keys(sources) as ReadonlyArray<Source>

/** A deadline can be checked only against arrival times. */
const alwaysNeeded = (kind: string): ReadonlyArray<Need> => kind === "leadsTo" ? ["times"] : []

export const needsOf = ({ hears, kind, needs }: {
  readonly kind: string; readonly hears?: ReadonlyArray<string>; readonly needs?: ReadonlyArray<Need>
}): ReadonlyArray<Need> => [...new Set([
  ...needs ?? (hears === undefined ? allSources : hears.map(sourceOf)), ...alwaysNeeded(kind)
])]
