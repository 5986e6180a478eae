/**
 * attach-detach: attaches a volume to the nodes where scheduled pods need it, and detaches it from the others. Spec:
 * model/controllers/attach-detach.ts.
 *
 * A volume's desired state is the nodes of the pods that use it; its actual state is its VolumeAttachments. The kubelet
 * learns of an attachment from the Node's status.volumesAttached and reports use in status.volumesInUse. Before a
 * detach, the controller removes the volume from volumesAttached and then reads volumesInUse again, so at least one
 * side always observes the other's write.
 * Source: pkg/controller/volume/attachdetach/reconciler/reconciler.go, statusupdater, v1.36.
 * Deviates: A volume is detached once its claim is gone. Kubernetes keeps it attached until the pod ends.
 * (row detach-without-claim)
 * Deviates: A volume on a Node that was deleted before the controller started is detached only after six minutes.
 * (row detach-from-earlier-node)
 * Deviates: An entry of `status.volumesAttached` without a PersistentVolume stays. Kubernetes removes it at its start.
 * (row unknown-volume-stays-attached)
 * Deviates: If a detach is abandoned because the node still uses the volume, the volume stays out of
 * `status.volumesAttached` until a pod needs it there again. Kubernetes lists it again at once. (row abandoned-detach)
 */
import { Effect } from "effect"
import type { ApiError } from "#impl/client/errors.ts"
import { controller as make, type Seen, type Services } from "#impl/controller.ts"
import type * as kit from "#impl/controller.ts"
import { claimsConcerned } from "#impl/controller/claims.ts"
import { podsByNode } from "#impl/controller/indexes.ts"
import type { Sync } from "#impl/controller/sync.ts"
import { informerIfServed, type Informers } from "#impl/informer.ts"
import { limitOf } from "#impl/limits.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import { type ApiObject, keyOf } from "#model/kinds.ts"
import { reconcilePeriod_ms, workers } from "#model/limits/controllers/attach-detach.ts"
import type { Node } from "#model/objects/node.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import type { ContainerStatus, Pod } from "#model/objects/pod.ts"
import type { Driver } from "#model/objects/stored/storage.ts"
import type { VolumeAttachment } from "#model/objects/volume-attachment.ts"
import {
  attachmentNameOf, claimsOf, isForeignClaim, isForOneNode, managedByController, outOfService, uniqueNameOf
} from "#model/objects/volume-constants.ts"
import { hasCondition } from "#model/objects/conditions.ts"

type Volumes = "persistentvolumes"
interface Memory {
  /** The time at which each VolumeAttachment was first found to be unneeded, by UID. */
  readonly unneeded: Map<string, number>
  /** The UIDs of those that it has tried to delete, until its cache shows that. */
  readonly deleted: Set<string>
  /** The last version of each deleted Node, by name. Its status says which volumes were in use (nodeDelete). */
  readonly deletedNodes: Map<string, Node>
  /** The UIDs of the volumes for which the Nodes' entries from before the start have been handled. */
  readonly recovered: Set<string>
}
type SyncInput = Seen<Volumes, never, OwnParts, Memory>

export interface Parts extends kit.Parts {
  /** Whether an attachment blocks attaching to other nodes. By default even a pending or uncertain one does. */
  readonly excludes: (attachment: VolumeAttachment) => boolean
  /** Whether to force-detach a volume that the node still reports in use, given how long it has been unneeded. */
  readonly forces: (node: Node | undefined, unneeded_ms: number, unmountTimeout_ms: number) => boolean
}
type OwnParts = Pick<Parts, "excludes" | "forces">

const isOutOfService = (node: Node | undefined): boolean =>
  node?.spec.taints?.some(({ key }) => key === outOfService) === true
const forces: Parts["forces"] = (node, unneeded_ms, unmountTimeout_ms) => isOutOfService(node)
  || (unneeded_ms >= unmountTimeout_ms && (node === undefined || !hasCondition(node.status, "Ready")))

export const ownParts: OwnParts = { excludes: () => true, forces }

const volumeOf = ({ spec: { source } }: VolumeAttachment): ReadonlyArray<string> =>
  source.persistentVolumeName === undefined ? [] : [source.persistentVolumeName]

const noneRuns = (statuses: ReadonlyArray<Pick<ContainerStatus, "state">> = []): boolean =>
  statuses.every(({ state }) => state.terminated !== undefined || state.waiting !== undefined)
/** Source: IsPodTerminated in pkg/volume/util/util.go, v1.36. */
const isTerminated = ({ metadata, status }: Pod): boolean => status.phase === "Succeeded" || status.phase === "Failed"
  || (metadata.deletionTimestamp !== undefined && noneRuns(status.initContainerStatuses)
    && noneRuns(status.containerStatuses) && noneRuns(status.ephemeralContainerStatuses))

/** The nodes of the pods that use the volume's claim and have not terminated. */
const desiredNodesOf = ({ metadata: { name }, spec: { claimRef } }: PersistentVolume, view: Informers["Service"]) => {
  const nodes = new Set<string>()
  if (claimRef === undefined) return nodes
  const key = `${claimRef.namespace}/${claimRef.name}`
  const claim = view.of("persistentvolumeclaims").get(key)
  if (claim?.metadata.uid !== claimRef.uid || claim?.spec.volumeName !== name) return nodes
  for (const pod of view.of("pods").index("claim", claimsOf)(key)) {
    const { nodeName = "" } = pod.spec
    if (nodeName !== "" && !isTerminated(pod)) nodes.add(nodeName)
  }
  return nodes
}

const isManaged = (node: Node | undefined): boolean => node?.metadata.annotations?.[managedByController] !== undefined

/**
 * A volume is attached only to a Node that has its kubelet's annotation (addNodeToDswp), and only once its claim is
 * Bound (ProcessPodVolumes). The claim of an ephemeral volume must belong to its pod (createInTreeVolumeSpec).
 */
const mayAttach = ({ spec: { claimRef } }: PersistentVolume, node: string, view: Informers["Service"]): boolean => {
  const key = `${claimRef?.namespace}/${claimRef?.name}`
  const claim = view.of("persistentvolumeclaims").get(key)
  if (!isManaged(view.of("nodes").get(node)) || claim?.status.phase !== "Bound") return false
  return view.of("pods").index("claim", claimsOf)(key)
    .some((pod) => pod.spec.nodeName === node && !isTerminated(pod) && !isForeignClaim(pod, claim))
}

const isInUse = (node: Node, name: string): boolean => node.status.volumesInUse?.includes(name) === true

/** Adds the volume to the Node's status.volumesAttached, or removes it. Returns the live Node, if it exists. */
const updateVolumesAttached = (
  { client }: Services, nodeName: string, name: string, isAttached: boolean
): Effect.Effect<Node | undefined, ApiError> => Effect.gen(function*() {
  const node = yield* Effect.catchTag(client.get("nodes", "", nodeName), "NotFound", () => Effect.succeed(undefined))
  const { volumesAttached: attachedVolumes = [] } = node?.status ?? {}
  if (node === undefined || attachedVolumes.some((one) => one.name === name) === isAttached) return node
  const volumesAttached = isAttached ? [...attachedVolumes, { name, devicePath: "" }]
    : attachedVolumes.filter((one) => one.name !== name)
  const { resourceVersion } = node.metadata
  return yield* client.patchStatus("nodes", "", nodeName,
    { metadata: { resourceVersion }, status: { volumesAttached } })
})

/** Deletes the attachment. If the node has to unmount the volume first, returns the delay before the next sync. */
const detach = (
  sync: Sync<Volumes>, { memory, object: volume, parts }: SyncInput, on: Services, attachment: VolumeAttachment,
  node: Node | undefined
): Effect.Effect<number | undefined, ApiError> => Effect.gen(function*() {
  const { metadata: { name, uid }, spec: { nodeName } } = attachment
  const uniqueName = uniqueNameOf(volume)!
  const now_ms = on.process.monotonic_ms()
  if (!memory.unneeded.has(uid)) memory.unneeded.set(uid, now_ms)
  const unneeded_ms = now_ms - memory.unneeded.get(uid)!
  const unmountTimeout_ms = limitOf(on.process)("unmountTimeout_ms")
  const isForced = parts.forces(node, unneeded_ms, unmountTimeout_ms)
  const unmountWaitRemaining_ms = unneeded_ms < unmountTimeout_ms ? unmountTimeout_ms - unneeded_ms : undefined
  const last = node ?? memory.deletedNodes.get(nodeName)
  if (!isForced && (last === undefined || isInUse(last, uniqueName))) return unmountWaitRemaining_ms
  sync.acts()
  const live = yield* updateVolumesAttached(on, nodeName, uniqueName, false)
  if (!isForced && live !== undefined && isInUse(live, uniqueName)) return unmountWaitRemaining_ms
  memory.deleted.add(uid)
  yield* Effect.catchTag(sync.write({ verb: "delete", resource: "volumeattachments", uid },
    on.client.delete("volumeattachments", "", name, { preconditions: { uid } })), "NotFound", () => Effect.void)
  return undefined
})

/** Asks the API server, because the cache may not show the controller's own deletion yet. */
const isDeleted = ({ client }: Services, { metadata }: VolumeAttachment): Effect.Effect<boolean, ApiError> =>
  client.get("volumeattachments", "", metadata.name).pipe(
    Effect.map((live) => live.metadata.uid !== metadata.uid || live.metadata.deletionTimestamp !== undefined),
    Effect.catchTag("NotFound", () => Effect.succeed(true)))

const attach = (
  sync: Sync<Volumes>, volume: PersistentVolume, nodeName: string
): Effect.Effect<unknown, ApiError> => {
  const { metadata: { name }, spec: { csi } } = volume
  sync.acts()
  return Effect.catchTag(sync.make("volumeattachments", {
    apiVersion: "storage.k8s.io/v1", kind: "VolumeAttachment", metadata: { name: attachmentNameOf(name, nodeName) },
    spec: { attacher: csi!.driver, nodeName, source: { persistentVolumeName: name } }
  }), "AlreadyExists", () => Effect.void)
}

const attachedNames = ({ status }: Node): ReadonlyArray<string> =>
  (status.volumesAttached ?? []).map(({ name }) => name)

/** At the start, the volume counts as attached to each Node that lists it (populateActualStateOfWorld). */
const unlistLeftovers = (
  sync: Sync<Volumes>, { memory, object: volume }: SyncInput, on: Services, nodes: ReadonlyArray<Node>
): Effect.Effect<void, ApiError> => Effect.gen(function*() {
  const uniqueName = uniqueNameOf(volume)!
  const unmounted = nodes.filter((node) => !isInUse(node, uniqueName))
  for (const { metadata } of unmounted) {
    sync.acts()
    yield* updateVolumesAttached(on, metadata.name, uniqueName, false)
  }
  if (unmounted.length === nodes.length) memory.recovered.add(volume.metadata.uid)
})

const act = (served: ReadonlyArray<string>) => (
  sync: Sync<Volumes>, input: SyncInput, on: Services
): Effect.Effect<number | undefined, ApiError> =>
  Effect.gen(function*() {
    const { memory, object: volume, parts, view } = input
    const uniqueName = uniqueNameOf(volume)
    if (uniqueName === undefined) return undefined
    const csiDriver = informerIfServed<Driver>(view, served, "csidrivers")?.get(volume.spec.csi!.driver)
    const desiredNodes = csiDriver?.spec.attachRequired === false ? new Set<string>() : desiredNodesOf(volume, view)
    const attachments = view.of("volumeattachments").index("volume", volumeOf)(volume.metadata.name).slice()
    // The caches change while the sync waits for a response, so it reads them first.
    const nodes = attachments.map(({ spec }) => view.of("nodes").get(spec.nodeName))
    const attachable = [...desiredNodes].filter((nodeName) => mayAttach(volume, nodeName, view))
    if (!memory.recovered.has(volume.metadata.uid)) {
      const leftovers = view.of("nodes").index("attached", attachedNames)(uniqueName).filter(({ metadata: { name } }) =>
        !desiredNodes.has(name) && !attachments.some(({ spec }) => spec.nodeName === name))
      yield* unlistLeftovers(sync, input, on, leftovers)
    }
    let again_ms = Infinity
    for (const [index, attachment] of attachments.entries()) {
      const { metadata: { deletionTimestamp, uid }, spec: { nodeName }, status } = attachment
      if (desiredNodes.has(nodeName)) memory.unneeded.delete(uid)
      if (deletionTimestamp !== undefined) {
        memory.deleted.delete(uid)
        continue
      }
      if (!desiredNodes.has(nodeName)) {
        again_ms = Math.min(again_ms, (yield* detach(sync, input, on, attachment, nodes[index])) ?? Infinity)
      } else if (status.attached) {
        const attachedVolumes = nodes[index]?.status.volumesAttached
        if (attachedVolumes?.some(({ name }) => name === uniqueName) === true) continue
        sync.acts()
        if (memory.deleted.has(uid) && (yield* isDeleted(on, attachment))) continue
        yield* updateVolumesAttached(on, nodeName, uniqueName, true)
      }
    }
    for (const nodeName of attachable) {
      if (attachments.some(({ spec }) => spec.nodeName === nodeName)) continue
      // Deviates: No FailedAttachVolume Event is written while a single-node volume is attached to another node.
      // (row events-of-controllers)
      if (isForOneNode(volume) && attachments.some(parts.excludes)) continue
      yield* attach(sync, volume, nodeName)
      if (isForOneNode(volume)) break
    }
    return again_ms === Infinity ? undefined : again_ms
  })

const volumesOf = (view: Informers["Service"], claims: ReadonlyArray<string>): ReadonlyArray<string> =>
  claims.flatMap((key) => view.of("persistentvolumeclaims").get(key)?.spec.volumeName ?? [])
const uniqueNames = (volume: PersistentVolume): ReadonlyArray<string> => {
  const name = uniqueNameOf(volume)
  return name === undefined ? [] : [name]
}

/** The volumes that the Node reports as in use or attached. Most Nodes have none. */
const volumesOn = ({ status: { volumesAttached, volumesInUse } }: Node): ReadonlyArray<string> =>
  volumesAttached === undefined && volumesInUse === undefined ? []
    : [...new Set([...volumesInUse ?? [], ...(volumesAttached ?? []).map(({ name }) => name)])]

/** The volumes attached to a node. A re-created Node has lost status.volumesAttached (nodeAdd, kubernetes#37586). */
const attachedTo = ({ metadata: { name } }: Node, view: Informers["Service"]): ReadonlyArray<string> =>
  view.of("volumeattachments").index("node", ({ spec }) => [spec.nodeName])(name).flatMap(volumeOf)

const neededOn = ({ metadata: { name } }: Node, view: Informers["Service"]): ReadonlyArray<string> => volumesOf(view,
  podsByNode(view.of("pods"))(name).flatMap(claimsOf))

const volumesOfDriver = ({ metadata }: ApiObject, view: Informers["Service"]): ReadonlyArray<string> =>
  [...view.of("persistentvolumes").values()].filter(({ spec }) => spec.csi?.driver === metadata.name).map(keyOf)

const controllerName = "persistentvolume-attach-detach-controller"

const withMemory = (
  deletedNodes: Memory["deletedNodes"], parts: Partial<Parts> | undefined, served: ReadonlyArray<string>
): Controller => make<Volumes, never, OwnParts, Memory>(controllerName, {
  queue: "attach-detach", of: "persistentvolumes", workers, parts: ownParts, isConsistent: true,
  period_ms: reconcilePeriod_ms,
  memory: () => ({ unneeded: new Map(), deleted: new Set(), deletedNodes, recovered: new Set() }),
  discovers: ({ informers }) =>
    informers.of("nodes").addHandlers({ deleted: (node) => void deletedNodes.set(node.metadata.name, node) }),
  also: {
    pods: (pod, view, _change, before) => volumesOf(view, claimsConcerned(pod, before)),
    persistentvolumeclaims: ({ spec: { volumeName } }) => volumeName === undefined ? [] : [volumeName],
    volumeattachments: volumeOf,
    ...served.includes("csidrivers") && { csidrivers: volumesOfDriver },
    nodes: (node, view, _change, before) => [
      // A new list shows a re-created Node as an update.
      ...before?.metadata.uid !== node.metadata.uid ? attachedTo(node, view) : [],
      ...before === undefined || isManaged(before) !== isManaged(node) ? neededOn(node, view) : [],
      ...[...new Set([...volumesOn(node), ...before === undefined ? [] : volumesOn(before)])].flatMap((name) =>
        view.of("persistentvolumes").index("unique", uniqueNames)(name).map(({ metadata }) => metadata.name))
    ]
  },
  act: act(served)
})(parts)

/** Each start of the controller has a memory of its own. */
export const controller = (parts?: Partial<Parts>, served: ReadonlyArray<string> = []): Controller =>
  ({ name: controllerName, run: Effect.suspend(() => withMemory(new Map(), parts, served).run) })
