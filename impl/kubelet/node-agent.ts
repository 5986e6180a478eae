/**
 * Maintains the Node and its Lease: registration, the status (checked every 10 s, posted on a change or about every 5
 * minutes) and the heartbeat. Spec: model/kubelet.ts.
 * Deviates: A failed Node status update waits for the next check; Kubernetes tries five times at once. Removed os and
 * arch labels return only when the kubelet restarts. Allocatable resources equal the capacity.
 * (row node-status-retries)
 * Source: pkg/kubelet/kubelet_node_status.go, component-helpers/apimachinery/lease, v1.36.
 * Deviates: After any failed Lease renewal the kubelet backs off and reads the Lease again; Kubernetes retries an
 * update at once, and reads again only after a conflict or five failures. A Lease that lost its owner does not get it
 * back. Without a Node, the Lease's creation is retried with a backoff instead of every 10 s. (row node-status-retries)
 */
import { Effect, Semaphore } from "effect"
import { nextBackoff_ms } from "#impl/backoff.ts"
import type { Client } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import type { Journal, StateOf } from "#impl/journal.ts"
import type { Draws, Machine, Process } from "#impl/ports.ts"
import { type Gate, isOn } from "#model/kinds/releases.ts"
import type { charts } from "#model/kubelet.ts"
import * as limits from "#model/limits/kubelet.ts"
import { hasCondition } from "#model/objects/conditions.ts"
import { equal } from "#model/objects/equality.ts"
import type { Heartbeats } from "#model/objects/heartbeats.ts"
import type { Lease } from "#model/objects/lease.ts"
import type { Node, NodeCondition } from "#model/objects/node.ts"
import { isExtended } from "#model/objects/resource-names.ts"
import { microTimeOf, timeOf } from "#model/objects/time.ts"
import { managedByController } from "#model/objects/volume-constants.ts"
import type { GivenMeta, OwnerReference } from "#model/objects/metadata.ts"

export interface NodeAgentDependencies {
  readonly followsCapacity: boolean
  readonly process: Process["Service"]
  readonly machine: Machine["Service"]
  /** The machine's own address. */
  readonly ip: string
  readonly draws: Draws["Service"]
  readonly client: Client["Service"]
  readonly journal: Journal["Service"]
  readonly heartbeats: Heartbeats
  readonly release?: string | undefined
  /** The resources that are under pressure. */
  readonly pressures: () => Readonly<Record<"memory" | "disk" | "pid", boolean>>
  /** The images on the machine. */
  readonly images: () => NonNullable<Node["status"]["images"]>
  /** Why the node is not ready, or undefined when it is. */
  readonly problem: () => string | undefined
  /** Whether the node's pods have been listed. With registration, this makes the kubelet process "ready". */
  readonly hasPods: () => boolean
}

/** A Node as the kubelet registers it, without the metadata that the API server assigns. */
type InitialNode = Omit<Node, "metadata"> & { readonly metadata: GivenMeta }

type Explanation = readonly [reason: string, message: string]

const versionOf = ({ metadata }: Node): number => Number(metadata.resourceVersion)

/** The labels that a kubelet restores on a Node that already exists (updateDefaultLabels). */
const defaultLabel = /^([a-z.-]+\.)?kubernetes\.io\/(hostname|os|arch|zone|region|instance-type)$/

const leaseNamespace = "kube-node-lease"

/** The features that a kubelet declares while their gates are on. Source: component-helpers/nodedeclaredfeatures. */
const declarableFeatures: ReadonlyArray<Gate> = ["ExtendWebSocketsToKubelet",
  "InPlacePodLevelResourcesVerticalScaling", "InPlacePodVerticalScalingInitContainers",
  "RestartAllContainersOnContainerExits"]

/** The part of the status that says what the node offers to pods. */
type Offered = Pick<Node["status"], "allocatable" | "capacity" | "declaredFeatures">
const offeredBy = ({ machine, release }: NodeAgentDependencies): Offered => {
  const capacity = { "ephemeral-storage": String(limits.rootDisk_bytes), ...machine.capacity }
  const declaredFeatures = declarableFeatures.filter((gate) => isOn(gate, release))
  return { capacity, allocatable: capacity, ...isOn("NodeDeclaredFeatures", release) && { declaredFeatures } }
}

/**
 * The changes that make the Node's allocatable extended resources those of its capacity, to which a user may add some.
 * Source: MachineInfo in pkg/kubelet/nodestatus/setters.go, v1.36.
 * Deviates: A kubelet on a new disk keeps them. Kubernetes sets them to 0 (reconcileExtendedResource).
 * (row node-status-retries)
 */
const extendedChanges = ({ status }: InitialNode): Readonly<Record<string, string | null>> => {
  const { allocatable = {}, capacity = {} } = status
  const differing = Object.keys({ ...capacity, ...allocatable })
    .filter((resource) => isExtended(resource) && allocatable[resource] !== capacity[resource])
  return Object.fromEntries(differing.map((resource) => [resource, capacity[resource] ?? null]))
}

export class NodeAgent {
  readonly #on: NodeAgentDependencies
  readonly #began_ms: number
  readonly #offered: Offered
  /** The newest version from the informer or from a response. */
  #node: Node | undefined
  #isRegistered = false
  #lease: Lease | undefined
  #hasHeldLease = false
  /** Undefined: this kubelet has not reported yet. */
  #posted_ms: number | undefined
  /** The time from the last report to the next periodic one. */
  #period_ms = limits.nodeStatusReportFrequency_ms
  #nextStatus_ms = 0
  /** Serializes status updates (syncNodeStatusMux). */
  readonly #statusLock = Semaphore.makeUnsafe(1)

  constructor(dependencies: NodeAgentDependencies) {
    this.#on = dependencies
    this.#offered = offeredBy(dependencies)
    this.#began_ms = dependencies.process.monotonic_ms()
  }

  get name(): string {
    return this.#on.machine.name
  }
  /** The newest known Node, or else the one that will be registered. */
  node(): InitialNode {
    return this.#node ?? this.initialNode()
  }
  readonly observe = (node: Node): void => {
    if (this.#node === undefined || versionOf(node) > versionOf(this.#node)) this.#node = node
  }
  /** The Node against which pods are admitted. */
  known(isTrusted: (up_ms: number) => boolean): InitialNode {
    return isTrusted(this.#on.process.monotonic_ms() - this.#began_ms) ? this.node() : this.initialNode()
  }
  /** Refreshes the Node with a live GET (getNodeSync, kubelet_nodecache.go). */
  readonly refreshNode: Effect.Effect<void> = Effect.suspend(() =>
    Effect.match(this.#on.client.get("nodes", "", this.name), { onSuccess: this.observe, onFailure: () => {} }))
  get isRegistered(): boolean {
    return this.#isRegistered
  }

  /** The conditions that the kubelet owns, and whether any differs from `before`. */
  #conditions(before?: ReadonlyArray<NodeCondition>
  ): { readonly own: Array<NodeCondition>; readonly changed: boolean } {
    const now = timeOf(this.#on.process.wall_ms())
    const pressure = this.#on.pressures()
    const problem = this.#on.problem()
    let changed = false
    const set = (type: string, isTrue: boolean, [reason, message]: Explanation): NodeCondition => {
      const status = isTrue ? "True" : "False"
      const existing = before?.find((one) => one.type === type)
      const lastTransitionTime = existing?.status === status ? existing.lastTransitionTime ?? now : now
      if (existing?.status !== status || existing.reason !== reason) changed = true
      return { type, status, reason, message, lastTransitionTime, lastHeartbeatTime: now }
    }
    const own = [
      set("MemoryPressure", pressure.memory, pressure.memory
        ? ["KubeletHasInsufficientMemory", "kubelet has insufficient memory available"]
        : ["KubeletHasSufficientMemory", "kubelet has sufficient memory available"]),
      set("DiskPressure", pressure.disk, pressure.disk ? ["KubeletHasDiskPressure", "kubelet has disk pressure"]
        : ["KubeletHasNoDiskPressure", "kubelet has no disk pressure"]),
      set("PIDPressure", pressure.pid, pressure.pid
        ? ["KubeletHasInsufficientPID", "kubelet has insufficient PID available"]
        : ["KubeletHasSufficientPID", "kubelet has sufficient PID available"]),
      set("Ready", problem === undefined, problem === undefined
        ? ["KubeletReady", "kubelet is posting ready status"] : ["KubeletNotReady", problem])
    ]
    return { own, changed }
  }

  /** The initial Node, as the kubelet registers it. */
  initialNode(): InitialNode {
    const { labels, name, taints } = this.#on.machine
    return {
      apiVersion: "v1",
      kind: "Node",
      metadata: { name, labels: { "kubernetes.io/hostname": name, ...limits.platformLabels, ...labels },
        annotations: { [managedByController]: "true" } },
      spec: taints.length === 0 ? {} : { taints },
      status: {
        ...this.#offered, conditions: this.#conditions().own, addresses: this.#addresses(),
        nodeInfo: this.#nodeInfo(), daemonEndpoints: limits.daemonEndpoints
      }
    }
  }

  #addresses(): NonNullable<Node["status"]["addresses"]> {
    return [{ type: "InternalIP", address: this.#on.ip }, { type: "Hostname", address: this.name }]
  }
  #nodeInfo(): Node["status"]["nodeInfo"] {
    const { machine } = this.#on
    const kubeletVersion = this.#on.release === undefined ? limits.kubeletVersion : `v${this.#on.release}.0`
    return { ...limits.nodeInfo, kubeletVersion,
      bootID: machine.bootId(), machineID: machine.machineId(), systemUUID: machine.name }
  }

  /** Creates the Node, or gives an existing one the default labels and the annotation. Retries until it succeeds. */
  register(): Effect.Effect<void> {
    const { client, journal, machine } = this.#on
    const tryRegister = Effect.gen({ self: this }, function*() {
      const created = yield* Effect.match(client.create("nodes", this.initialNode()), {
        onSuccess: (node) => node,
        onFailure: (error) => error
      })
      if (!("_tag" in created)) return { node: created, created: true }
      if (created._tag !== "AlreadyExists") return yield* Effect.fail(created)
      const node = yield* client.get("nodes", "", this.name)
      const all = Object.entries(this.initialNode().metadata.labels!)
      const labels = Object.fromEntries(all.filter(([key]) => defaultLabel.test(key)))
      const isSame = Object.keys(labels).every((key) => node.metadata.labels?.[key] === labels[key])
      const { annotations } = this.initialNode().metadata
      const isManaged = node.metadata.annotations?.[managedByController] === "true"
      if (isSame && isManaged) return { node, created: false }
      const metadata = isManaged ? { labels } : { labels, annotations }
      return { node: yield* client.patch("nodes", "", this.name, { metadata }), created: false }
    })
    return Effect.gen({ self: this }, function*() {
      let delay_ms = limits.registrationRetryBase_ms
      for (;;) {
        const result = yield* Effect.match(tryRegister, { onSuccess: (one) => one, onFailure: () => undefined })
        if (result !== undefined) {
          this.observe(result.node)
          this.#isRegistered = true
          journal.wrote("kubelet.process", this.name, {
            type: "kubelet.registered", bootId: machine.bootId(), created: result.created
          }, (this.#on.hasPods() ? "ready" : "registered") satisfies StateOf<(typeof charts)["kubelet.process"]>)
          return
        }
        yield* Effect.sleep(delay_ms)
        delay_ms = nextBackoff_ms(delay_ms, limits.registrationRetry_max_ms)
      }
    })
  }

  /**
   * Posts a changed status at once, since the node may become ready before the next periodic update
   * (fastNodeStatusUpdate, which polls ten times a second until the node is ready).
   */
  postNow(): void {
    if (this.isRegistered) this.#on.process.fork(this.#postIfDue())
  }

  /** Periodically posts the status if it has changed or is due. */
  reportStatus(): Effect.Effect<never> {
    return Effect.gen({ self: this }, function*() {
      for (;;) {
        yield* this.#postIfDue()
        this.#nextStatus_ms = this.#on.process.monotonic_ms() + limits.nodeStatusUpdateFrequency_ms
        yield* Effect.sleep(limits.nodeStatusUpdateFrequency_ms)
      }
    })
  }
  get untilNextStatus_ms(): number {
    return Math.max(0, this.#nextStatus_ms - this.#on.process.monotonic_ms())
  }
  /** Posts the status with volumesInUse at once. The precondition keeps an older list from overwriting a newer one. */
  post(volumesInUse: ReadonlyArray<string>, resourceVersion: string): Effect.Effect<Node, ApiError> {
    return Effect.suspend(() => {
      const { own } = this.#conditions(this.node().status.conditions)
      const patch = { metadata: { resourceVersion }, status: { ...this.#status(own), volumesInUse } }
      return Effect.tap(this.#on.client.patchStatus("nodes", "", this.name, patch, "strategic"),
        (posted) => Effect.sync(() => this.#posted(posted, own, true)))
    })
  }
  #status(conditions: ReadonlyArray<NodeCondition>): object {
    const allocatable = { ...extendedChanges(this.node()), ...this.#offered.allocatable }
    return { ...this.#offered, allocatable, conditions, addresses: this.#addresses(), nodeInfo: this.#nodeInfo(),
      daemonEndpoints: limits.daemonEndpoints, images: this.#on.images() }
  }
  #postIfDue(): Effect.Effect<void> {
    return this.#statusLock.withPermits(1)(Effect.suspend(() => this.#postOnce()))
  }
  #postOnce(): Effect.Effect<void> {
    const { client, images, machine, process } = this.#on
    const node = this.node()
    const { own, changed } = this.#conditions(node.status.conditions)
    const last_ms = this.#posted_ms
    const isNew = changed || node.status.nodeInfo.bootID !== machine.bootId() || last_ms === undefined
      || !equal(node.status.images ?? [], images())
      || (this.#on.followsCapacity && Object.keys(extendedChanges(node)).length > 0)
    if (!isNew && process.monotonic_ms() < last_ms + this.#period_ms) return Effect.void
    const status = this.#status(own)
    // Conditions are merged by type, as in PatchNodeStatus, so other clients' conditions are preserved.
    return Effect.matchEffect(client.patchStatus("nodes", "", this.name, { status }, "strategic"), {
      // If a volumesInUse update overtook this periodic one, record it as a change rather than as due.
      onSuccess: (posted) => Effect.sync(() => this.#posted(posted, own, isNew || this.#posted_ms !== last_ms)),
      // A deleted Node is not re-created: a kubelet registers only once (registrationCompleted).
      onFailure: () => Effect.void
    })
  }
  #posted(node: Node, conditions: ReadonlyArray<NodeCondition>, changed: boolean): void {
    this.observe(node)
    this.#posted_ms = this.#on.process.monotonic_ms()
    const shift = changed ? 2 * this.#on.draws.unit("kubelet/nodeStatus", this.name) - 1 : 0
    this.#period_ms = limits.nodeStatusReportFrequency_ms * (1 + limits.nodeStatusReportJitter * shift)
    const isTrue = (type: string) => hasCondition({ conditions }, type)
    const ready = isTrue("Ready")
    this.#on.journal.wrote("kubelet.nodeStatus", this.name, {
      type: "nodeStatus.posted", ready, memoryPressure: isTrue("MemoryPressure"),
      diskPressure: isTrue("DiskPressure"), pidPressure: isTrue("PIDPressure"), changed
    }, (ready ? "ready" : "notReady") satisfies StateOf<(typeof charts)["kubelet.nodeStatus"]>)
  }

  /**
   * Renews the Lease periodically, even before registration. A failed renewal is retried a few times, and then in the
   * next period. From the second failure on, the connection is closed (OnHeartbeatFailure), since its API server may be
   * the cause.
   */
  renewLease(): Effect.Effect<never> {
    return Effect.gen({ self: this }, function*() {
      for (let delay_ms = limits.registrationRetryBase_ms; ;) {
        const isOwned = yield* NodeAgent.#renewAFewTimes(this)
        if (!isOwned) {
          yield* Effect.sleep(delay_ms)
          delay_ms = nextBackoff_ms(delay_ms, limits.registrationRetry_max_ms)
          continue
        }
        const jitter = 1 + limits.nodeLeaseJitter * this.#on.draws.unit("kubelet/lease", this.name)
        yield* Effect.sleep(this.#on.heartbeats.nodeLeaseRenewInterval_ms * jitter)
      }
    })
  }
  /**
   * Returns false if there is no Lease and no Node yet to own one. Static, so that all calls share one generator
   * function, as in client.ts.
   */
  static readonly #renewAFewTimes = Effect.fnUntraced(function*(self: NodeAgent) {
    for (let attempt = 0; attempt < limits.nodeLeaseUpdateRetries_max; attempt++) {
      const outcome = yield* Effect.match(NodeAgent.#renewOnce(self), {
        onSuccess: (isOwned) => isOwned,
        onFailure: () => {
          // The stored Lease is now unknown, so read it before the next attempt.
          self.#lease = undefined
          if (attempt > 0) self.#on.client.disconnect()
          return undefined
        }
      })
      if (outcome !== undefined) return outcome
      yield* Effect.sleep(limits.nodeLeaseRetryBase_ms * 2 ** attempt)
    }
    return true
  })
  /**
   * The Lease's owner reference to the Node; undefined if there is no Node.
   * Source: pkg/kubelet/util/nodelease.go SetNodeOwnerFunc.
   */
  get #owners(): Effect.Effect<ReadonlyArray<OwnerReference> | undefined, ApiError> {
    return Effect.catchTag(Effect.map(this.#on.client.get("nodes", "", this.name), ({ metadata: { name, uid } }) =>
      [{ apiVersion: "v1", kind: "Node", name, uid }]), "NotFound", () => Effect.succeed(undefined))
  }
  static readonly #renewOnce: (self: NodeAgent) => Effect.Effect<boolean, ApiError> = Effect.fnUntraced(function*(
    self: NodeAgent
  ) {
    const { client, heartbeats: { nodeLeaseDuration_s, nodeLeaseRenewInterval_ms }, process } = self.#on
    const spec = {
      holderIdentity: self.name, leaseDurationSeconds: nodeLeaseDuration_s, renewTime: microTimeOf(process.wall_ms())
    }
    const options = { timeout_ms: nodeLeaseRenewInterval_ms }
    self.#lease ??= yield* Effect.matchEffect(client.get("leases", leaseNamespace, self.name, options), {
      onSuccess: (lease) => Effect.succeed<Lease | undefined>(lease),
      onFailure: (error) => error._tag === "NotFound" ? Effect.succeed(undefined) : Effect.fail(error)
    })
    const owners = self.#lease !== undefined ? [] : self.isRegistered ? yield* self.#owners : undefined
    if (owners === undefined) return false
    const isRecreated = self.#lease === undefined && self.#hasHeldLease
    self.#lease = self.#lease === undefined
      ? yield* client.create("leases", {
        apiVersion: "coordination.k8s.io/v1", kind: "Lease", spec,
        metadata: { name: self.name, namespace: leaseNamespace, ownerReferences: owners }
      })
      : yield* client.update("leases", { ...self.#lease, spec }, options)
    self.#hasHeldLease = true
    // A deleted Lease is created in the middle of a renewal, which then goes on (retryUpdateLease).
    return isRecreated ? yield* NodeAgent.#renewOnce(self) : true
  })
}
