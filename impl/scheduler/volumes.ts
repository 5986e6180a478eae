/**
 * The scheduler's volume binder. It checks whether a pod's claims can be satisfied, chooses an existing volume or a
 * node to provision on for each WaitForFirstConsumer claim, and waits until all claims are bound. Spec:
 * model/scheduler.ts, model/controllers/persistent-volume.ts.
 *
 * Source: framework/plugins/volumebinding/{volume_binding,binder}.go, v1.36.
 */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import type { Informer, Informers } from "#impl/informer.ts"
import type { Cell, Process } from "#impl/ports.ts"
import { type NodeInfo, sameRecord } from "#impl/scheduler/node-info.ts"
import type { StorageCapacities } from "#impl/scheduler/storage-capacity.ts"
import { isReachable, type Offer, offerOf, type Place } from "#impl/scheduler/volume-offer.ts"
import { allowsNode } from "#impl/controller/allowed-topologies.ts"
import { withClaimRef } from "#impl/controller/volume-matching.ts"
import { bindTimeout_ms } from "#model/limits/storage.ts"
import { keyOf } from "#model/kinds.ts"
import type { Node } from "#model/objects/node.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { StorageClass } from "#model/objects/storage-class.ts"
import { annotationOf, bindCompleted, claimsOf, classNameOf, noProvisioner, selectedNode } from
  "#model/objects/volume-constants.ts"

/** Error: the claims were not bound, or were bound to volumes that this node cannot reach. */
export interface NotBound {
  readonly _tag: "NotBound"
  readonly message: string
}
const notBound = (message: string): Effect.Effect<never, NotBound> => Effect.fail({ _tag: "NotBound", message })
const claimIsGone = "failed to check provisioning pvc: not found"
const nodeIsGone = "failed to get node: not found"
const unreachable = "pv node affinity doesn't match node"

export const isBound = (claim: PersistentVolumeClaim): boolean =>
  (claim.spec.volumeName ?? "") !== "" && annotationOf(claim, bindCompleted) !== undefined

const emptyOffer: Offer = { bindings: [], claimsToProvision: [] }

export class Volumes {
  readonly #claims: Informer<PersistentVolumeClaim>
  readonly #volumes: Informer<PersistentVolume>
  readonly #classes: ReturnType<typeof classesOf>
  readonly #csiNodes: ReturnType<typeof csiNodesOf>
  readonly #capacities: StorageCapacities
  readonly #nodeObjects: Informer<Node>
  readonly #pods: Informer<Pod>
  readonly #client: Client["Service"]
  readonly #process: Process["Service"]
  /** The assumed selected node by claim key, since the informer may not have observed the annotation yet. */
  readonly #assumed = new Map<string, string>()
  /** The volumes reserved for each pod that is being bound, by pod UID. */
  readonly #offers = new Map<string, Offer>()
  /** The offers as of the last filter, which is that of the current cycle. */
  /** The classes of the pod's claims, as its filter read them. A later change does not affect its reservation. */
  #classesOfFilter: ReadonlyMap<string, StorageClass | undefined> = new Map()
  #lastOffers: (node: Place) => Offer | undefined = () => undefined
  readonly #waiters = new Set<Cell<void>>()

  constructor(
    informers: Informers["Service"], pods: Informer<Pod>, client: Client["Service"], process: Process["Service"],
    capacities: StorageCapacities
  ) {
    this.#capacities = capacities
    this.#pods = pods
    this.#claims = informers.of("persistentvolumeclaims")
    this.#volumes = informers.of("persistentvolumes")
    this.#classes = classesOf(informers)
    this.#csiNodes = csiNodesOf(informers)
    this.#nodeObjects = informers.of("nodes")
    this.#client = client
    this.#process = process
  }

  /**
   * Registers handlers that report affected claims through `moved` and wake the bindings that are waiting.
   * Deviates: A pod that a volume plugin rejected is requeued only by volumes that concern its claims. Kubernetes
   * requeues it for any PersistentVolume, and one that VolumeRestrictions rejected for any new Node.
   * (row scheduler-wake-ups)
   */
  follow(moved: (key: string) => void): void {
    const wakeWaiters = (): void => {
      for (const cell of this.#waiters) cell.succeed(undefined)
      this.#waiters.clear()
    }
    const claimChanged = (claim: PersistentVolumeClaim): void => {
      moved(keyOf(claim))
      wakeWaiters()
    }
    const requeueClaimsOf = (storageClassName: string | undefined): void => {
      for (const claim of this.#claims.values()) {
        if (!isBound(claim) && classNameOf(claim) === storageClassName) moved(keyOf(claim))
      }
    }
    const volumeChanged = (volume: PersistentVolume): void => {
      const { claimRef } = volume.spec
      if (claimRef !== undefined) moved(`${claimRef.namespace}/${claimRef.name}`)
      else requeueClaimsOf(classNameOf(volume))
      wakeWaiters()
    }
    this.#volumes.addHandlers({
      added: volumeChanged, updated: (_before, volume) => volumeChanged(volume), deleted: wakeWaiters
    })
    this.#nodeObjects.addHandlers({
      updated: (before, after) => {
        if (!sameRecord(before.metadata.labels, after.metadata.labels)) wakeWaiters()
      },
      deleted: wakeWaiters
    })
    this.#pods.addHandlers({ deleted: wakeWaiters })
    this.#claims.addHandlers({
      added: claimChanged, updated: (_before, claim) => claimChanged(claim), deleted: wakeWaiters
    })
    this.#classes.addHandlers({
      added: ({ metadata }) => requeueClaimsOf(metadata.name),
      updated: (_before, { metadata }) => requeueClaimsOf(metadata.name)
    })
    this.#capacities.follow(requeueClaimsOf)
    const requeueAllClaims = (): void => {
      for (const claim of this.#claims.values()) moved(keyOf(claim))
    }
    this.#csiNodes.addHandlers({ added: requeueAllClaims, updated: requeueAllClaims })
  }
  get synced(): Effect.Effect<void> {
    return Effect.asVoid(Effect.all([this.#claims.synced, this.#volumes.synced, this.#classes.synced,
      this.#csiNodes.synced, ...this.#capacities.synced]))
  }

  claim(key: string): PersistentVolumeClaim | undefined {
    return this.#claims.get(key)
  }
  /** The claim's volume. Undefined if the claim has none, or the volume is not in the informer cache. */
  volumeOf(key: string): PersistentVolume | undefined {
    return this.#volumes.get(this.#claims.get(key)?.spec.volumeName ?? "")
  }
  /** The CSI driver of the claim's volume, or of its class while it has no volume. */
  driverOf(key: string): string | undefined {
    const volume = this.volumeOf(key)
    if (volume !== undefined) return volume.spec.csi?.driver
    return this.#classes.get(classNameOf(this.claim(key)) ?? "")?.provisioner
  }
  /** Whether the claim's StorageClass has the binding mode WaitForFirstConsumer. */
  waitsForConsumer(claim: PersistentVolumeClaim): boolean {
    return this.#classes.get(classNameOf(claim) ?? "")?.volumeBindingMode === "WaitForFirstConsumer"
  }
  /** The node's attach limit for the driver, from its CSINode; undefined if it has none. */
  limitOf(node: string, driver: string): number | undefined {
    return this.#csiNodes.get(node)?.spec.drivers.find(({ name }) => name === driver)?.allocatable?.count
  }

  /** Returns a function that finds volumes on a node for the pod's unbound claims; see `offerOf`. */
  offers(pod: Pod): (node: NodeInfo) => Offer | undefined {
    const names = claimsOf(pod).map((key) => classNameOf(this.claim(key)) ?? "")
    this.#classesOfFilter = new Map(names.map((name) => [name, this.#classes.get(name)]))
    return this.#offersNow(pod)
  }
  #offersNow(pod: Pod): (node: NodeInfo) => Offer | undefined {
    const unboundClaims = claimsOf(pod).flatMap((key) => {
      const claim = this.claim(key)
      return claim === undefined || isBound(claim) ? [] : [claim]
    })
    const reservations = new Map(Array.from(this.#offers.values(), ({ bindings }) => bindings).flat()
      .map(({ claim, volume }) => [volume.metadata.name, claim]))
    const volumes = Array.from(this.#volumes.values(), (volume) => {
      const claim = reservations.get(volume.metadata.name)
      return claim === undefined ? volume : withClaimRef(volume, claim)
    })
    const canProvision = (claim: PersistentVolumeClaim, { labels }: Place): boolean => {
      const found = this.#classesOfFilter.get(classNameOf(claim) ?? "")
      return found !== undefined && found.provisioner !== noProvisioner && allowsNode(found, labels)
    }
    const isAssumedOn = (node: string) => (claim: PersistentVolumeClaim): boolean =>
      (this.#assumed.get(keyOf(claim)) ?? node) === node
    this.#lastOffers = (node) =>
      unboundClaims.every(isAssumedOn(node.name)) ? offerOf(unboundClaims, volumes, node, canProvision) : undefined
    return this.#lastOffers
  }
  /** Whether the drivers have the capacity for the offer's new volumes. Each volume is checked on its own. */
  hasCapacityFor({ claimsToProvision }: Offer, node: Place): boolean {
    return claimsToProvision.every((claim) =>
      this.#capacities.suffice(this.#classesOfFilter.get(classNameOf(claim)!)!.provisioner, claim, node))
  }
  /**
   * Deviates: The scheduler chooses the volumes again here. Kubernetes keeps the choice of its filter.
   * (row order-of-binding)
   */
  reserve(pod: Pod, node: NodeInfo): void {
    const ofFilter = this.#lastOffers(node)
    const offer = this.#offersNow(pod)(node)
    if (offer === undefined) return
    // The filter has checked the capacity only for the volumes that it meant to provision.
    const hasLostVolume = offer.claimsToProvision.length > (ofFilter?.claimsToProvision.length ?? 0)
    if (hasLostVolume && !this.hasCapacityFor(offer, node)) return
    this.#offers.set(pod.metadata.uid, offer)
    for (const claim of offer.claimsToProvision) this.#assumed.set(keyOf(claim), node.name)
  }
  unreserve(pod: Pod): void {
    this.#offers.delete(pod.metadata.uid)
    for (const key of claimsOf(pod)) this.#assumed.delete(key)
  }

  /**
   * Writes the volumes' claimRefs and the claims' selected-node annotations, then waits until the claims are bound or
   * the pod or its node is gone. A failure does not roll back the writes. `publishNomination` runs first, unless all
   * claims are bound already.
   * Deviates: The scheduler checks a pod's claims whenever one changes; Kubernetes polls every second.
   * (row order-of-binding)
   * Deviates: The message of a failed binding of volumes does not name the object. (row scheduler-messages)
   */
  preBind(
    pod: Pod, node: NodeInfo | undefined, publishNomination: Effect.Effect<void>
  ): Effect.Effect<void, ApiError | NotBound> {
    const until_ms = this.#process.monotonic_ms() + bindTimeout_ms
    const claims = claimsOf(pod)
    return Effect.gen({ self: this }, function*() {
      /** UIDs by claim key. A re-created claim has lost its selected node, so waiting for it would never end. */
      const uids = new Map(claims.map((key) => [key, this.claim(key)?.metadata.uid]))
      if (node === undefined) return yield* notBound(nodeIsGone)
      if (claims.some((key) => uids.get(key) === undefined)) return yield* notBound(claimIsGone)
      const offer = this.#offers.get(pod.metadata.uid)
        ?? (claims.every((key) => isBound(this.claim(key)!)) ? emptyOffer : undefined)
      // The reservation failed: another pod took the volume after this pod was filtered.
      if (offer === undefined) return yield* notBound("the volume is reserved for another claim")
      if (offer.bindings.length + offer.claimsToProvision.length > 0) yield* publishNomination
      const reserved: Array<PersistentVolume> = []
      for (const { claim, volume } of offer.bindings) {
        reserved.push(yield* this.#client.update("persistentvolumes", withClaimRef(volume, claim)))
      }
      /** By claim key: a resourceVersion at which the claim had this node selected. */
      const selected = new Map<string, number>()
      for (const claim of offer.claimsToProvision) {
        selected.set(keyOf(claim), Number(claim.metadata.resourceVersion))
        if (annotationOf(claim, selectedNode) === node.name) continue
        const { name, namespace, resourceVersion } = claim.metadata
        const patched = yield* this.#client.patch("persistentvolumeclaims", namespace, name,
          { metadata: { resourceVersion, annotations: { [selectedNode]: node.name } } })
        selected.set(keyOf(claim), Number(patched.metadata.resourceVersion))
      }
      const checkObsolete = (): string | undefined => node.node === undefined ? nodeIsGone
        : claims.some((key) => this.claim(key)?.metadata.uid !== uids.get(key)) ? claimIsGone : undefined
      while (!this.#isReady(claims)) {
        const isGone = this.#pods.get(keyOf(pod))?.metadata.uid !== pod.metadata.uid
        // Check before the first wait too: the pod may have been deleted while the claims were written.
        const reason = isGone ? "pod does not exist any more" : checkObsolete() ?? this.#whyLost(reserved, node)
        if (reason !== undefined) return yield* notBound(reason)
        if (this.#hasLostSelection(selected)) return yield* notBound("provisioning failed for PVC")
        if (this.#process.monotonic_ms() >= until_ms) return yield* notBound("context deadline exceeded")
        yield* this.#awaitChange(until_ms)
      }
      const areReachable = claims.every((key) => isReachable(this.volumeOf(key)!, node))
      const reason = checkObsolete() ?? (areReachable ? undefined : unreachable)
      if (reason !== undefined) return yield* notBound(reason)
    })
  }

  /** Why a volume that the scheduler has reserved can no longer be bound for this node (checkBindings). */
  #whyLost(reserved: ReadonlyArray<PersistentVolume>, node: Place): string | undefined {
    for (const { metadata } of reserved) {
      const volume = this.#volumes.get(metadata.name)
      if (volume === undefined) return "failed to check binding: not found"
      if (Number(volume.metadata.resourceVersion) < Number(metadata.resourceVersion)) continue
      if (!isReachable(volume, node)) return unreachable
      if ((volume.spec.claimRef?.uid ?? "") === "") return "ClaimRef got reset for pv"
    }
    return undefined
  }

  /** True if the provisioner has cleared a claim's selected node since that resourceVersion (checkBindings). */
  #hasLostSelection(selected: ReadonlyMap<string, number>): boolean {
    return [...selected].some(([key, version]) => {
      const claim = this.claim(key)!
      return Number(claim.metadata.resourceVersion) > version && annotationOf(claim, selectedNode) === undefined
    })
  }

  #isReady(claims: ReadonlyArray<string>): boolean {
    return claims.every((key) => {
      const claim = this.claim(key)
      return claim !== undefined && isBound(claim) && this.volumeOf(key) !== undefined
    })
  }
  /** Waits until a relevant object changes or `until_ms` is reached. */
  #awaitChange(until_ms: number): Effect.Effect<void> {
    return Effect.suspend(() => {
      const cell = this.#process.cell<void>()
      this.#waiters.add(cell)
      const timer = this.#process.after(until_ms - this.#process.monotonic_ms(), () => cell.succeed(undefined))
      return Effect.ensuring(cell.await, Effect.sync(() => timer.cancel()))
    })
  }
}
const classesOf = (informers: Informers["Service"]) => informers.of("storageclasses")
const csiNodesOf = (informers: Informers["Service"]) => informers.of("csinodes")
