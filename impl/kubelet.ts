/**
 * kubelet: the node agent. Spec: model/kubelet.ts.
 *
 * It registers the Node, maintains its Lease and status, and runs each pod bound to the node on the machine's container
 * runtime. It keeps no pods on disk: after a restart it recovers the running pods from the runtime's labels and leaves
 * running containers alone.
 */
import { Effect } from "effect"
import * as client from "#impl/client.ts"
import type { Client } from "#impl/client.ts"
import { Events } from "#impl/client/events.ts"
import type { Informer } from "#impl/informer.ts"
import { Journal, type StateOf } from "#impl/journal.ts"
import { nodeInfoOf } from "#impl/kubelet/admission.ts"
import { publishDevices } from "#impl/kubelet/device-slices.ts"
import { ContainerEvents } from "#impl/kubelet/events.ts"
import { Evictions } from "#impl/kubelet/evictions.ts"
import { ImageCollector } from "#impl/kubelet/image-collector.ts"
import { NodeAgent } from "#impl/kubelet/node-agent.ts"
import { defaultParts, type Parts as KubeletParts } from "#impl/kubelet/parts.ts"
import { PodCidr } from "#impl/kubelet/pod-cidr.ts"
import { PodWorkers } from "#impl/kubelet/pod-workers.ts"
import { PullIntents } from "#impl/kubelet/pull-intents.ts"
import { RuntimeClient } from "#impl/kubelet/runtime-client.ts"
import { Shutdown } from "#impl/kubelet/shutdown.ts"
import { StaticPods } from "#impl/kubelet/static-pods.ts"
import { StatusManager } from "#impl/kubelet/status-manager.ts"
import { VolumeManager } from "#impl/kubelet/volume-manager.ts"
import { WorkerJournal } from "#impl/kubelet/worker.ts"
import { Disk, Draws, Machine, Network, Process } from "#impl/ports.ts"
import { NodeVolumes } from "#impl/ports/storage.ts"
import { NodeNetwork } from "#impl/ports/node-network.ts"
import { isOn } from "#model/kinds/releases.ts"
import type { charts } from "#model/kubelet.ts"
import { runtimeStatusThreshold_ms } from "#model/limits/kubelet.ts"
import { volumesRetry_ms } from "#model/limits/storage.ts"
import { type Heartbeats, heartbeatsEvery } from "#model/objects/heartbeats.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isMirror } from "#model/objects/pod/static.ts"
import { millisOf } from "#model/objects/time.ts"
import type { ProgramRules } from "#model/objects/programs/settings.ts"
import { safeSysctlsIn } from "#model/objects/pod/sysctls.ts"
import { driverNameOf } from "#model/objects/storage-drivers.ts"
import { driver } from "#model/objects/volume-constants.ts"

/** The kubelet's override points. The defaults are in kubelet/parts.ts. */
export interface Parts extends KubeletParts {}

/** Pods are admitted in the order of their creation, as HandlePodAdditions sorts them. */
const byCreation = (a: Pod, b: Pod): number =>
  millisOf(a.metadata.creationTimestamp) - millisOf(b.metadata.creationTimestamp) ||
    (a.metadata.uid < b.metadata.uid ? -1 : 1)

/**
 * Deviates: After a restart the kubelet admits running pods first. Kubernetes admits by age alone and may reject a
 * running pod. (row admission-after-restart)
 */
const inAdmissionOrder = (pods: Informer<Pod>, workers: PodWorkers): ReadonlyArray<Pod> => {
  const isAlive = (pod: Pod): number => Number(workers.pods.isAlive(pod.metadata.uid))
  return [...pods.values()].sort((a, b) => isAlive(b) - isAlive(a) || byCreation(a, b))
}

const problemOf = (
  process: Process["Service"], runtime: RuntimeClient, isShuttingDown: () => boolean
) => (): string | undefined => {
  if (isShuttingDown()) return "node is shutting down"
  if (runtime.lastStatus_ms === undefined) return "container runtime status check may not have completed yet"
  const silent_ms = process.monotonic_ms() - runtime.lastStatus_ms
  if (silent_ms >= runtimeStatusThreshold_ms) return "container runtime is down"
  return runtime.networkIsReady ? undefined : "container runtime network not ready: NetworkReady=false " +
    "reason:NetworkPluginNotReady message:Network plugin returns error: cni plugin not initialized"
}

/** Whether the informer has reached the pod's resourceVersion and no longer has the pod. */
const isObservedGone = (pods: Informer<Pod>, { metadata: { name, namespace, resourceVersion } }: Pod): boolean =>
  pods.get(`${namespace}/${name}`) === undefined && Number(pods.resourceVersion()) >= Number(resourceVersion)

const isCached = (pods: Informer<Pod>, { metadata: { name, namespace, uid } }: Pod): boolean =>
  pods.get(`${namespace}/${name}`)?.metadata.uid === uid

/** Routes mirror pods to the static pod manager, and all other pods to the pod workers. */
const followPods = (pods: Informer<Pod>, workers: PodWorkers, staticPods: StaticPods, isReady: () => boolean) => {
  const podChanged = (pod: Pod): void => isMirror(pod) ? staticPods.seen(pod) : workers.onPod(pod)
  const podGone = (pod: Pod): void => isMirror(pod) ? staticPods.gone(pod) : workers.onPodGone(pod)
  pods.addHandlers({
    added: (pod) => isReady() && podChanged(pod),
    updated: (before, pod) => {
      if (!isReady()) return
      if (before.metadata.uid !== pod.metadata.uid) podGone(before)
      podChanged(pod)
    },
    deleted: (pod) => isReady() && podGone(pod)
  })
  return podChanged
}

/** Connects to the runtime. The returned cell completes once the runtime's initial state has been received. */
const connect = (
  process: Process["Service"], runtime: RuntimeClient, podCidr: PodCidr, workers: PodWorkers, staticPods: StaticPods
) => {
  const hasRuntime = process.cell<void>()
  runtime.start({
    connected: () => {
      podCidr.push()
      workers.wakeAll()
      hasRuntime.succeed(undefined)
    },
    container: (container) => workers.onContainer(container),
    changed: (uid) => {
      workers.onRuntimeChange(uid)
      if (!workers.pods.has(uid)) staticPods.orphanChanged()
    }
  })
  return hasRuntime
}

interface Config {
  readonly programs?: ProgramRules | undefined
  readonly heartbeats?: Heartbeats
  readonly hasExternalAttacher?: boolean
  readonly evictionSoft_bytes?: number | undefined
  readonly hasCsiDrivers?: boolean
  readonly replacedDrivers?: ReadonlyArray<string> | undefined
  readonly shutsDownAbruptly?: boolean | undefined
  readonly allowedUnsafeSysctls?: ReadonlyArray<string> | undefined
  readonly release?: string | undefined
}

/**
 * Registers the node's CSI drivers and their attach limit in a CSINode, retrying until that exists.
 * Source: pkg/volume/csi/nodeinfomanager/nodeinfomanager.go, v1.36.
 * Deviates: The CSINode has no owner reference to its Node, and outlives it. (row objects-of-node-without-owner)
 */
const register = (client: Client["Service"], name: string, count: number, config: Config): Effect.Effect<void> =>
  Effect.matchEffect(client.create("csinodes", {
    apiVersion: "storage.k8s.io/v1", kind: "CSINode", metadata: { name },
    spec: { drivers: Array.from(new Set([driver, ...(config.replacedDrivers ?? []).map(driverNameOf)]),
      (one) => ({ name: one, nodeID: name, allocatable: { count } })) }
  }), {
    onSuccess: () => Effect.void,
    onFailure: ({ _tag }) => _tag === "AlreadyExists" ? Effect.void
      : Effect.andThen(Effect.sleep(volumesRetry_ms), Effect.suspend(() => register(client, name, count, config)))
  })

const run = (parts: Parts, config: Config) => Effect.gen(function*() {
  const { evictionSoft_bytes: soft_bytes, heartbeats = heartbeatsEvery(), programs, release } = config
  const { hasCsiDrivers = false, hasExternalAttacher = false, shutsDownAbruptly = false } = config
  const sysctls = [...safeSysctlsIn(release), ...config.allowedUnsafeSysctls ?? []]
  const [process, machine, journal, draws] = [yield* Process, yield* Machine, yield* Journal, yield* Draws]
  const api = yield* client.Client
  const runtime = new RuntimeClient(process, yield* Network, `container-runtime/${machine.name}`, parts.hears)
  const recorder = yield* Events
  const workerJournal = new WorkerJournal(journal, process,
    recorder && new ContainerEvents(recorder, machine.name, programs !== undefined))
  const statuses = new StatusManager(process, api, workerJournal, parts)
  const shutdown = new Shutdown({ process, machine, journal, began: () => agent.postNow() })
  const problem = problemOf(process, runtime, () => shutdown.isUnderWay)
  let isReady = false
  const { ip } = yield* NodeNetwork
  const images = new ImageCollector(process, runtime, programs !== undefined)
  const nodeVolumes = parts.mounts(yield* NodeVolumes)
  const evictions = new Evictions({ process, machine, journal, images, runtime, volumes: nodeVolumes, soft_bytes })
  const agent = new NodeAgent({ process, machine, ip, draws, client: api, journal, problem, hasPods: () => isReady,
    heartbeats, release, followsCapacity: parts.followsCapacity, images: () => images.listed,
    pressures: () => evictions.pressures })
  const podCidr = new PodCidr(process, runtime, () => agent.postNow())
  const informers = yield* parts.informers
  const node = informers.of("nodes", { fieldSelector: `metadata.name=${machine.name}` })
  const volumes = new VolumeManager({ process, draws, client: api, volumes: nodeVolumes, node, hasExternalAttacher,
    hasCsiDrivers, suitsMode: parts.suitsMode,
    post: (inUse, version) => agent.post(inUse, version), untilNextStatus_ms: () => agent.untilNextStatus_ms })
  const workers: PodWorkers = new PodWorkers({
    process, machine, draws, volumes, runtime, network: yield* NodeNetwork, journal: workerJournal, parts, statuses,
    node: () => nodeInfoOf(agent.known(parts.knowsNode), evictions.pressures, shutdown.isUnderWay, sysctls, machine),
    release,
    programs, client: api, refreshNode: agent.refreshNode, waitingStaticPods: () => staticPods.waiting,
    pullIntents: yield* PullIntents.load(yield* Disk), forgotten: (uid) => staticPods.ended(uid)
  })
  const staticPods = new StaticPods({ process, disk: yield* Disk, client: api, machine: machine.name, node, workers,
    statuses, parts, hasGone: (mirror) => isObservedGone(pods, mirror), isCached: (mirror) => isCached(pods, mirror) })
  yield* staticPods.load
  const hasRuntime = connect(process, runtime, podCidr, workers, staticPods)
  const nodeChanged = (one: Node): void => (agent.observe(one), podCidr.follow(one))
  node.addHandlers({ added: (one) => (nodeChanged(one), staticPods.nodeAdded()), updated: (_, after) =>
    nodeChanged(after),
    deleted: () => {} })
  // Registration runs in the background: an already registered node has containers to manage.
  yield* Effect.forkChild(Effect.andThen(agent.register(), () => {
    volumes.registered()
    return agent.reportStatus()
  }))
  for (const loop of [agent.renewLease(), statuses.run()]) yield* Effect.forkChild(loop)
  if (nodeVolumes.limit !== undefined) yield* Effect.forkChild(register(api, machine.name, nodeVolumes.limit, config))
  if (machine.devices.length > 0) yield* Effect.forkChild(publishDevices({ client: api, informers, machine, process }))
  // Static pods start without an API server.
  yield* hasRuntime.await
  staticPods.begin()
  // Wait for the Node: with only its own labels, the kubelet would reject pods that need one added by another client.
  yield* node.synced
  const pods = informers.of("pods", { fieldSelector: `spec.nodeName=${machine.name}` })
  const podChanged = followPods(pods, workers, staticPods, () => isReady)
  yield* pods.synced
  for (const loop of [images.run, images.list, evictions.run(workers)]) yield* Effect.forkChild(loop)
  if (!shutsDownAbruptly) shutdown.watch(workers)
  isReady = true
  const initialPods = inAdmissionOrder(pods, workers)
  journal.wrote("kubelet.process", machine.name, {
    type: "kubelet.synced", pods: initialPods.length, sandboxes: runtime.sandboxCount()
  }, (agent.isRegistered ? "ready" : "synced") satisfies StateOf<(typeof charts)["kubelet.process"]>)
  for (const pod of initialPods) podChanged(pod)
  for (const pod of initialPods) if (workers.pods.isAlive(pod.metadata.uid)) volumes.found(pod)
  volumes.cleanOrphans((uid) => workers.pods.isAlive(uid) || initialPods.some(({ metadata }) => metadata.uid === uid))
  // A static pod that is not loaded yet would look like an orphan (sourcesReady in syncLoopIteration, kubelet.go).
  yield* staticPods.isKnown.await
  staticPods.mirrorsListed()
  workers.cleanOrphans()
  return yield* Effect.never
})

export const program = (
  config: Config = {}, replaced: Partial<Parts> = {}
): Effect.Effect<never, never, Process | Network | NodeNetwork | NodeVolumes | Disk | Machine | Draws | Journal> =>
  Effect.gen(function*() {
    const api = yield* client.make("kubelet")
    // Before 1.35, every probe of a restarted kubelet begins with its initial result (doProbe in prober/worker.go).
    const ofRelease = isOn("ChangeContainerStatusOnKubeletRestart", config.release) ? { stays: () => false } : {}
    const running = run({ ...defaultParts, ...ofRelease, ...replaced }, config)
    return yield* Effect.provideService(running, client.Client, api)
  })
