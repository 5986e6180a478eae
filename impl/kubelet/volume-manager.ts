/**
 * Volume manager: waits for attachment and mounts a pod's volumes before its containers start, and unmounts them
 * afterwards. Spec: model/kubelet.ts, model/storage.ts.
 *
 * The kernel tracks the mounts, so nothing has to be reconstructed after a restart. The kubelet first reports a volume
 * in status.volumesInUse, and trusts status.volumesAttached only from that version of the Node on. The attach-detach
 * controller does the reverse: it removes a volume from volumesAttached, then reads volumesInUse.
 * Source: pkg/kubelet/volumemanager WaitForAttachAndMount, reconciler; operationexecutor
 * GenerateVerifyControllerAttachedVolumeFunc, v1.36.
 * Deviates: A volume leaves `volumesInUse` at once instead of with the next node status, and no reconciler runs
 * every 100 ms. (row kubelet-timing)
 * Deviates: The kubelet sets up a pod's volumes one after the other; Kubernetes sets them up concurrently.
 * (row kubelet-timing)
 * Deviates: The kubelet mounts no terminating claim; Kubernetes mounts one that still has its protection finalizer. A
 * pod whose volume exceeds the driver's attach limit keeps waiting; Kubernetes rejects it.
 * (row mount-of-terminating-claim)
 */
import { createHash } from "node:crypto"
import { Effect, Semaphore } from "effect"
import { requiresAttachment } from "#impl/client/csi-drivers.ts"
import type { ApiError } from "#impl/client/errors.ts"
import type { Informer } from "#impl/informer.ts"
import { type Dependencies as LocalDependencies, LocalVolumes, notReady, notYet } from "#impl/kubelet/local-volumes.ts"
import type { RuntimeFailed } from "#impl/kubelet/runtime-client.ts"
import type { Cell } from "#impl/ports.ts"
import type { Mounted, StorageFailed } from "#impl/ports/storage.ts"
import { syncErrorBackOff_ms } from "#model/limits/kubelet.ts"
import { attachWait_ms, volumesRetry_ms } from "#model/limits/storage.ts"
import type { Node } from "#model/objects/node.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import type { Pod } from "#model/objects/pod.ts"
import { volumesOf } from "#model/objects/pod/references.ts"
import { containersOf } from "#model/objects/pod/roles.ts"
import {
  attachmentNameOf, claimNameOf, isClaimed, isForeignClaim, uniqueNameOf
} from "#model/objects/volume-constants.ts"

export interface Dependencies extends LocalDependencies {
  /** True if a real attach-detach controller names the VolumeAttachments. */
  readonly hasExternalAttacher: boolean
  /** True if the cluster serves CSIDrivers. */
  readonly hasCsiDrivers: boolean
  readonly suitsMode: typeof suitsMode
  readonly node: Informer<Node>
  /** Posts the Node's status with this list, conditional on the resourceVersion. */
  readonly post: (volumesInUse: ReadonlyArray<string>, resourceVersion: string) => Effect.Effect<Node, ApiError>
  readonly untilNextStatus_ms: () => number
}
/** A wait for a volume to appear in the Node's status.volumesAttached. */
interface Waiting {
  readonly volume: string
  readonly cell: Cell<void, RuntimeFailed>
}
type OnCancel = (cancel: () => void) => void

const nameOf = ({ driver, handle }: Mounted): string => `kubernetes.io/csi/${driver}^${handle}`

/** Source: pkg/volume/csi/csi_attacher.go getAttachmentName, v1.36. */
const hashedNameOf = ({ spec: { csi } }: PersistentVolume, node: string): string =>
  `csi-${createHash("sha256").update(csi!.volumeHandle + csi!.driver + node).digest("hex")}`
/** The Node's status.volumesInUse, sorted. */
const inUseOf = ({ status: { volumesInUse = [] } }: Node): ReadonlyArray<string> => volumesInUse.toSorted()

/** Source: GetPodVolumeNames in pkg/volume/util, v1.36. */
const isUsed = ({ spec }: Pod, volume: string): boolean =>
  containersOf(spec).some((container) => volumesOf(container).includes(volume))

/** True unless a container mounts a Block volume, or has another as a device (createVolumeSpec). */
export const suitsMode = ({ spec }: Pod, volume: string, { spec: { volumeMode } }: PersistentVolume): boolean =>
  containersOf(spec).every(({ volumeDevices = [], volumeMounts = [] }) =>
    (volumeMode === "Filesystem" ? volumeDevices : volumeMounts).every(({ name }) => name !== volume))

export class VolumeManager {
  readonly #on: Dependencies
  readonly #local: LocalVolumes
  /** The volumes that each pod waits for or has mounted, by pod UID. */
  readonly #desired = new Map<string, ReadonlyArray<string>>()
  /**
   * The volumes that need no attachment and have been set up, by pod UID.
   * Deviates: A PersistentVolume that needs no attachment is a directory on each node. That applies to hostPath, local
   * and nfs, and to a CSI driver without attachRequired. No property sees this, because no event shows the content of
   * such a volume.
   */
  readonly #directories = new Map<string, Set<string>>()
  readonly #waiting = new Set<Waiting>()
  /** The lowest revision of the Node whose volumesAttached can be trusted. */
  #trustedFrom = 0
  /** Serializes the mounts of each volume (operation_executor.go MountVolume). */
  readonly #mounts = new Map<string, Semaphore.Semaphore>()
  readonly #posts = Semaphore.makeUnsafe(1)
  #isRegistered = false

  constructor(dependencies: Dependencies) {
    this.#on = dependencies
    this.#local = new LocalVolumes(dependencies)
    const nodeChanged = (node: Node): void => this.#nodeChanged(node)
    dependencies.node.addHandlers({ added: nodeChanged, updated: (_before, node) => nodeChanged(node) })
  }

  /** Sets up all of the pod's volumes. `onCancel` receives a function that cancels the current wait. */
  mount(pod: Pod, onCancel: OnCancel): Effect.Effect<void, RuntimeFailed> {
    const local = this.#mountLocal(pod, this.#on.process.monotonic_ms() + attachWait_ms, onCancel)
    if (pod.spec.volumes?.some(isClaimed) !== true) return local
    return Effect.andThen(Effect.catch(this.#mountClaimed(pod, onCancel), () => notYet), local)
  }

  /**
   * A missing ConfigMap or Secret does not end the sync, so the worker acts on no update of the pod until the timeout.
   * Deviates: A failed mount is retried every 10 s. Kubernetes doubles the delay from 0.5 s to 2 min.
   * (row mount-retries)
   */
  #mountLocal(pod: Pod, until_ms: number, onCancel: OnCancel): Effect.Effect<void, RuntimeFailed> {
    return Effect.catch(this.#local.setUp(pod), () => {
      const left_ms = until_ms - this.#on.process.monotonic_ms()
      if (left_ms < 1) return notYet
      const backOff = this.#sleep(Math.min(left_ms, syncErrorBackOff_ms), onCancel)
      return Effect.andThen(backOff, this.#mountLocal(pod, until_ms, onCancel))
    })
  }

  #mountClaimed(pod: Pod, onCancel: OnCancel): Effect.Effect<void, ApiError | RuntimeFailed | StorageFailed> {
    const { uid } = pod.metadata
    return Effect.gen({ self: this }, function*() {
      const mounted = this.#mountsOf(uid)
      const volumes: Array<readonly [string, PersistentVolume]> = []
      for (const declared of pod.spec.volumes ?? []) {
        const { name } = declared
        const claim = claimNameOf(pod, declared)
        if (claim === undefined || !isUsed(pod, name) || mounted.some(({ volume }) => volume === name)) continue
        if (this.#directories.get(uid)?.has(name) === true) continue
        const volume = yield* this.#volumeOf(pod, claim)
        if (!this.#on.suitsMode(pod, name, volume)) return yield* notYet
        if (yield* this.#isAttachable(volume)) volumes.push([name, volume])
        else {
          this.#on.volumes.bind(uid, name, `volumes/${volume.metadata.name}`)
          this.#directories.set(uid, (this.#directories.get(uid) ?? new Set()).add(name))
        }
      }
      if (volumes.length === 0) return
      const names = volumes.map(([, one]) => uniqueNameOf(one)!)
      // A volume is reported as in use only with the next periodic status of the Node.
      if (names.some((name) => !this.#inUse.includes(name))) yield* this.#sleep(this.#on.untilNextStatus_ms(), onCancel)
      this.#desired.set(uid, names)
      yield* this.#post
      for (const [name, one] of volumes) {
        yield* this.#attached(uniqueNameOf(one)!, onCancel)
        yield* this.#verify(one)
        const { volumeHandle } = one.spec.csi!
        const lock = this.#mounts.get(volumeHandle) ?? Semaphore.makeUnsafe(1)
        this.#mounts.set(volumeHandle, lock)
        yield* lock.withPermits(1)(this.#mountOne(uid, name, one))
      }
    })
  }

  /**
   * Deviates: The kubelet reads a CSIDriver when it mounts a volume. Kubernetes watches them. (row requests-of-kubelet)
   */
  #isAttachable({ spec: { csi } }: PersistentVolume): Effect.Effect<boolean, ApiError> {
    if (csi === undefined || !this.#on.hasCsiDrivers) return Effect.succeed(csi !== undefined)
    return requiresAttachment(this.#on.client, csi.driver)
  }

  #sleep(duration_ms: number, onCancel: OnCancel): Effect.Effect<void, RuntimeFailed> {
    const { process } = this.#on
    const due = process.cell<void, RuntimeFailed>()
    process.after(duration_ms, () => due.succeed(undefined))
    onCancel(() => due.fail(notReady))
    return due.await
  }

  /** Checks the VolumeAttachment: volumesAttached may miss a pending detach (csi_attacher.go WaitForAttach). */
  #verify(volume: PersistentVolume): Effect.Effect<void, ApiError | RuntimeFailed> {
    const { client, hasExternalAttacher, process: { machine } } = this.#on
    const name = hasExternalAttacher ? hashedNameOf(volume, machine) : attachmentNameOf(volume.metadata.name, machine)
    return Effect.flatMap(client.get("volumeattachments", "", name),
      ({ metadata: { deletionTimestamp }, status: { attached } }) =>
        deletionTimestamp === undefined && attached ? Effect.void : notYet)
  }

  #mountOne(uid: string, volume: string, { spec: { accessModes, csi } }: PersistentVolume
  ): Effect.Effect<void, RuntimeFailed | StorageFailed> {
    return Effect.suspend(() => {
      const { driver, volumeHandle: handle } = csi!
      const isShared = this.#on.volumes.mounts().some((one) => one.podUid !== uid && one.handle === handle)
      return isShared && accessModes.includes("ReadWriteOncePod") ? notYet
        : this.#on.volumes.mount({ podUid: uid, volume, handle, driver })
    })
  }

  /** Unmounts all of the pod's volumes, then calls `onUnmounted`. */
  unmount(uid: string, onUnmounted: () => void): void {
    this.#local.tearDown(uid)
    this.#directories.delete(uid)
    const mounts = this.#mountsOf(uid)
    const wasDesired = this.#desired.delete(uid)
    if (mounts.length === 0 && !wasDesired) return onUnmounted()
    this.#on.process.fork(Effect.gen({ self: this }, function*() {
      for (const { volume } of mounts) yield* this.#on.volumes.unmount(uid, volume)
      onUnmounted()
      yield* this.#release
    }))
  }

  /** Resumes refreshing the projected files of a pod that the previous kubelet left running. */
  found(pod: Pod): void {
    this.#local.found(pod)
  }

  /** Unmounts what the previous kubelet mounted for pods that are gone. */
  cleanOrphans(isKnown: (uid: string) => boolean): void {
    for (const { podUid } of this.#on.volumes.mounts()) if (!isKnown(podUid)) this.unmount(podUid, () => {})
  }

  /** Enables status writes. The previous kubelet's volumesInUse may list mounts that a power loss removed. */
  registered(): void {
    this.#isRegistered = true
    const node = this.#on.node.get(this.#on.process.machine)
    if (node !== undefined) this.#nodeChanged(node)
  }

  #mountsOf(uid: string): ReadonlyArray<Mounted> {
    return this.#on.volumes.mounts().filter(({ podUid }) => podUid === uid)
  }

  /** Reads the claim and its volume from the API server, and fails unless they are bound to each other. */
  #volumeOf(pod: Pod, name: string): Effect.Effect<PersistentVolume, ApiError | RuntimeFailed> {
    const { client } = this.#on
    return Effect.gen(function*() {
      const claim = yield* client.get("persistentvolumeclaims", pod.metadata.namespace, name)
      const { metadata: { deletionTimestamp, uid }, spec: { volumeName }, status: { phase } } = claim
      if (deletionTimestamp !== undefined || phase !== "Bound" || isForeignClaim(pod, claim)) return yield* notYet
      const volume = yield* client.get("persistentvolumes", "", volumeName!)
      return volume.spec.claimRef?.uid === uid ? volume : yield* notYet
    })
  }

  get #inUse(): ReadonlyArray<string> {
    return [...new Set([...this.#on.volumes.mounts().map(nameOf), ...[...this.#desired.values()].flat()])].sort()
  }
  #isReported(node: Node): boolean {
    return inUseOf(node).join() === this.#inUse.join()
  }

  /** Updates status.volumesInUse. Updates are serialized, and each is conditional on the version that it read. */
  readonly #post: Effect.Effect<void, ApiError | RuntimeFailed> = this.#posts.withPermits(1)(
    Effect.gen({ self: this }, function*() {
      if (!this.#isRegistered) return yield* notYet
      const { client, post, process } = this.#on
      const node = yield* client.get("nodes", "", process.machine)
      const reported = this.#isReported(node) ? node : yield* post(this.#inUse, node.metadata.resourceVersion)
      this.#trustedFrom = Number(reported.metadata.resourceVersion)
    }))

  /** Retries until it succeeds: no other node gets the volume while it is listed in volumesInUse. */
  readonly #release: Effect.Effect<void> = Effect.catch(this.#post,
    () => Effect.andThen(Effect.sleep(volumesRetry_ms), Effect.suspend(() => this.#release)))

  /**
   * Wakes the waits for attachments and corrects volumesInUse, as upstream's next status update would. A re-created
   * Node has lost the list, and a write of the previous kubelet may arrive late.
   */
  #nodeChanged(node: Node): void {
    for (const waiting of this.#waiting) if (this.#isAttached(node, waiting.volume)) waiting.cell.succeed(undefined)
    if (this.#isRegistered && !this.#isReported(node)) this.#on.process.fork(this.#release)
  }
  #isAttached(node: Node, volume: string): boolean {
    return Number(node.metadata.resourceVersion) >= this.#trustedFrom
      && inUseOf(node).includes(volume) && node.status.volumesAttached?.some(({ name }) => name === volume) === true
  }

  /** Waits until the Node's status lists the volume as attached. */
  #attached(volume: string, onCancel: OnCancel): Effect.Effect<void, RuntimeFailed> {
    const { node, process } = this.#on
    return Effect.suspend(() => {
      const cachedNode = node.get(process.machine)
      if (cachedNode !== undefined && this.#isAttached(cachedNode, volume)) return Effect.void
      const waiting: Waiting = { volume, cell: process.cell<void, RuntimeFailed>() }
      this.#waiting.add(waiting)
      const cancel = (): void => waiting.cell.fail(notReady)
      process.after(attachWait_ms, cancel)
      onCancel(cancel)
      return Effect.ensuring(waiting.cell.await, Effect.sync(() => this.#waiting.delete(waiting)))
    })
  }
}
