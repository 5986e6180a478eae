/**
 * The simulated process "kubelet/<machine>" when a real kubelet takes its place. It does on the machine what the
 * adapter asks for, and records what it can see of the kubelet. It is part of the run, so a replay needs no kubelet.
 */
import { Effect } from "effect"
import type { CallResult, WatchMail } from "#impl/client/transport.ts"
import { Journal } from "#impl/journal.ts"
import { Disk, Machine, Network, Process } from "#impl/ports.ts"
import type { Request } from "#impl/ports/api.ts"
import type { AdapterMessage, MachineDescription, RelayMessage, Usage } from "#impl/ports/kubelet-adapter.ts"
import { NodeNetwork } from "#impl/ports/node-network.ts"
import { NodeVolumes } from "#impl/ports/storage.ts"
import type { Event, Line } from "#model/events.ts"
import { manifestsCheck_ms, manifestsFile } from "#model/limits/kubelet.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/objects/pod/phase.ts"
import { isMirror, type Manifest, staticNamespace, staticPod } from "#model/objects/pod/static.ts"
import type { AgentRelay, MakeRelay, RelayOptions } from "#harness/run/agent-relay.ts"
import { Informers } from "#harness/run/kubelet-relay/informers.ts"
import { KnownPods, runningUidOf } from "#harness/run/kubelet-relay/known-pods.ts"
import { describeMachine, levelOf, resources, usageOf } from "#harness/run/kubelet-relay/machine.ts"
import { type Observe, observerOn } from "#harness/run/kubelet-relay/observation.ts"
import { RuntimeLink } from "#harness/run/kubelet-relay/runtime-link.ts"
import { Shortages } from "#harness/run/kubelet-relay/shortages.ts"
import { applyToVolumes, overfullVolumeOf } from "#harness/run/kubelet-relay/volumes.ts"
import { Workers } from "#harness/run/kubelet-relay/workers.ts"

interface Dependencies extends Omit<RelayOptions, "send"> {
  readonly observe: Observe
  readonly send: (message: RelayMessage) => void
  readonly process: Process["Service"]
  readonly network: Network["Service"]
  readonly machine: Machine["Service"]
  readonly disk: Disk["Service"]
  readonly podNetwork: NodeNetwork["Service"]
  readonly volumes: NodeVolumes["Service"]
}

/** The kubelet ends a probe or a hook by its own time limit, which is shorter. */
const probeTimeout_ms = 3_600_000

/** Deviates: A periodic report of an unchanged status counts as a change. */
const nodeStatusPosted = ({ status: { conditions = [] } }: Node): Event => {
  const has = (type: string): boolean => conditions.some((one) => one.type === type && one.status === "True")
  return {
    type: "nodeStatus.posted",
    ready: has("Ready"),
    memoryPressure: has("MemoryPressure"),
    diskPressure: has("DiskPressure"),
    pidPressure: has("PIDPressure"),
    changed: true
  }
}

class KubeletRelay implements AgentRelay {
  readonly #on: Dependencies
  readonly #pods = new KnownPods()
  readonly #runtime: RuntimeLink
  readonly #informers: Informers
  readonly #shortages: Shortages
  readonly #workers: Workers
  #isRegistered = false
  #isSynced = false
  /** The usage that the kubelet last asked for. */
  #measured: Usage | undefined
  /** Present while the machine's shutdown waits for the kubelet. */
  #releaseShutdown: (() => void) | undefined

  constructor(on: Dependencies) {
    const { machine, observe, process, topology, volumes } = on
    this.#on = on
    this.#runtime = new RuntimeLink({
      ...on,
      pods: this.#pods,
      programs: topology.programs,
      onSandboxStopped: (uid) => this.#workers.onSandboxStopped(uid),
      onFailure: (call) => call.verb === "pullImage" && this.#workers.onPullFailed(call.image)
    })
    this.#informers = new Informers(observe, (pods) => this.#onPods([...pods.values()] as ReadonlyArray<Pod>))
    this.#shortages = new Shortages(observe, machine.name)
    this.#workers = new Workers({
      observe,
      machine: machine.name,
      pods: this.#pods,
      runtime: this.#runtime,
      shortages: this.#shortages,
      now_ms: process.monotonic_ms,
      overfullVolumeOf: (pod) => overfullVolumeOf(volumes, pod)
    })
  }

  /** Reading it changes nothing in the run. */
  get description(): MachineDescription {
    const { machine, podNetwork, topology, volumes } = this.#on
    return describeMachine(machine, topology, { ip: podNetwork.ip, volumeLimit: volumes.limit })
  }

  onEvent({ entity, event }: Line): void {
    const { process } = this.#on
    const isSlowness =
      (event.type === "fault.injected" || event.type === "fault.ended") && event.fault.type === "runtime.slow"
    if (isSlowness || entity === `container-runtime/${process.machine}`) process.after(0, () => this.#sendLag())
  }

  onRequest(request: Request): void {
    this.#informers.onRequest(request)
  }

  onMail(request: Request, mail: WatchMail): void {
    this.#informers.onMail(request, mail)
  }

  onResult(request: Request, result: CallResult): void {
    this.#informers.onResult(request, result)
    if (result.type !== "object" || request.verb === "get") return
    const { machine, observe } = this.#on
    if (request.resource === "pods" && request.verb === "patch") this.#onStatusPosted(result.object as Pod)
    if (request.resource === "nodes" && request.verb === "patch" && request.subresource === "status") {
      observe(machine.name, nodeStatusPosted(result.object as Node), "posted")
    }
    if (request.resource !== "nodes" || this.#isRegistered) return
    this.#isRegistered = true
    const created = request.verb === "create"
    observe(machine.name, { type: "kubelet.registered", bootId: machine.bootId(), created }, "registered")
  }

  onMessage(message: AdapterMessage): Effect.Effect<void> {
    const { machine, observe, podNetwork, process, send, volumes } = this.#on
    switch (message.type) {
      case "hello":
        return Effect.map(this.#begin(), () => this.#answer(message))
      case "call":
        this.#workers.onCall(message.call)
        return Effect.succeed(this.#runtime.call(message.id, message.call))
      case "cancel":
        return Effect.succeed(this.#runtime.cancel(message.id))
      case "measure":
        this.#measured = this.#sendUsage()
        return Effect.succeed(this.#answer(message))
      case "measured":
        return Effect.succeed(this.#onMeasured())
      case "step":
        return Effect.succeed(this.#workers.onStep(message.podUid, message.step))
      case "event":
        return Effect.succeed(this.#workers.onEvent(message))
      case "inhibit":
        machine.delaysShutdown((release) => {
          this.#releaseShutdown = release
          send({ type: "shutdown" })
        })
        return Effect.void
      case "allowShutdown":
        observe(machine.name, { type: "shutdown.allowed" }, "allowed")
        return Effect.succeed(this.#releaseShutdown?.())
      case "probe": {
        const { id, path, port, to } = message
        const probe = { to, port, path, timeout_ms: probeTimeout_ms, id: `probe ${process.incarnation}.${id}` }
        const request = podNetwork.request({ from: { type: "node" }, ...probe })
        return Effect.map(request, (response) => send({ type: "probed", id, response }))
      }
      case "exited":
        return process.exit("the real kubelet exited")
      default:
        return Effect.match(applyToVolumes(volumes, message), {
          onSuccess: (answer) => void ("id" in message && this.#answer(message, answer ?? {})),
          onFailure: ({ reason }) => void ("id" in message && send({ type: "failed", id: message.id, message: reason }))
        })
    }
  }

  #answer({ id }: { readonly id: number }, answer: object = {}): void {
    this.#on.send({ type: "answer", id, answer })
  }

  #begin(): Effect.Effect<void> {
    const { disk, process } = this.#on
    this.#runtime.connect()
    this.#sendLag()
    this.#sendUsage()
    disk.watch(manifestsFile, () => process.fork(this.#loadManifests()))
    return this.#loadManifests()
  }

  #sendLag(): void {
    const { machine, send, world } = this.#on
    const isPaused = world.processes.get(`container-runtime/${machine.name}`)?.state === "paused"
    send({ type: "lag", lags: isPaused || machine.runtimeLatency_ms() > 0 })
  }

  #sendUsage(): Usage {
    const usage = usageOf(this.#on.machine, this.#on.topology)
    this.#on.send({ type: "usage", usage })
    return usage
  }

  #onMeasured(): void {
    const { process, topology } = this.#on
    const usage = this.#measured
    if (usage === undefined) return
    for (const resource of resources) {
      this.#shortages.onMeasured(resource, levelOf(usage, resource, topology), process.monotonic_ms())
    }
  }

  /** A manifest names its uid, so that the properties know the static pod. */
  #loadManifests(): Effect.Effect<void> {
    const { disk, machine, process, send } = this.#on
    return Effect.match(disk.read(manifestsFile), {
      onFailure: () => void process.after(manifestsCheck_ms, () => process.fork(this.#loadManifests())),
      onSuccess: (records) => {
        const manifests = records.map(({ data }) => data as Manifest)
        const pods = manifests.map((manifest) => staticPod(manifest, machine.name))
        const files = manifests.map(({ name, spec }, index) => {
          const metadata = { name, namespace: staticNamespace, uid: pods[index]!.metadata.uid }
          return [`${name}.json`, { apiVersion: "v1", kind: "Pod", metadata, spec }] as const
        })
        this.#pods.replace("file", pods)
        this.#workers.onPodsChanged()
        send({ type: "manifests", files: Object.fromEntries(files) })
      }
    })
  }

  #onPods(pods: ReadonlyArray<Pod>): void {
    const { machine, observe } = this.#on
    this.#pods.replace("api", pods)
    this.#workers.onPodsChanged()
    if (this.#isSynced) return
    this.#isSynced = true
    const synced = { type: "kubelet.synced", pods: pods.length, sandboxes: this.#runtime.sandboxes.size } as const
    observe(machine.name, synced, "synced")
  }

  #onStatusPosted(pod: Pod): void {
    const { metadata, status } = pod
    const uid = runningUidOf(pod)
    const before = this.#pods.versionBefore(pod)
    const event = {
      type: "podStatus.posted",
      phase: status.phase,
      ready: hasCondition(status, "Ready"),
      revision: Number(metadata.resourceVersion),
      ...(before !== undefined && isOver(before) && { shown: before.status.phase }),
      ...(isMirror(pod) && { mirror: metadata.uid })
    } as const
    this.#on.observe(uid, event, this.#workers.stateOf(uid))
  }
}

export const makeKubeletRelay: MakeRelay = (options) =>
  Effect.gen(function* () {
    const journal = yield* Journal
    return new KubeletRelay({
      ...options,
      observe: observerOn(journal),
      process: yield* Process,
      network: yield* Network,
      machine: yield* Machine,
      disk: yield* Disk,
      podNetwork: yield* NodeNetwork,
      volumes: yield* NodeVolumes
    })
  })
