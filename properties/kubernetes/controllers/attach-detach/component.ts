/** The attach-detach controller as the checks see it. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { needsVolumes } from "#model/controllers/attach-detach.ts"
import { type Attachment, specification, type View, type Write } from "#model/controllers/attach-detach/decision.ts"
import { keyOf, type Resource } from "#model/kinds.ts"
import { reconcilePeriod_ms } from "#model/limits/controllers/attach-detach.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { VolumeAttachment } from "#model/objects/volume-attachment.ts"
import { claimsOf, isForeignClaim, uniqueNameOf } from "#model/objects/volume-constants.ts"
import { beginsDeletion, writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import type { History } from "#properties/framework/history.ts"
import { slow } from "#properties/framework/history/bounds.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import {
  cachedComponent,
  type Commit,
  liveIn,
  type Origin,
  originAt
} from "#properties/framework/specification/cached.ts"
import type { Component } from "#properties/framework/specification/component.ts"
import { awaitsResync } from "#properties/framework/specification/waits.ts"
import { isUnmanaged, skipsAttachment, unmanagedNode } from "#properties/kubernetes/storage/attachments.ts"

const part = "persistentvolume-attach-detach-controller"
/** Kubernetes lists the pods again every 3 minutes, and waits for a driver and in a back-off for 2 minutes each. */
const populated_ms = 420_000 // pkg/controller/volume/attachdetach/attach_detach_controller.go; volume/csi, v1.36

const csiDrivers = "csidrivers" as Resource

const claimKeyOf = ({ spec: { claimRef } }: PersistentVolume): string => `${claimRef?.namespace}/${claimRef?.name}`
const volumeNameOf = ({ spec }: VolumeAttachment): string => spec.source.persistentVolumeName ?? ""
const listedBy = ({ status }: Node): ReadonlyArray<string> => (status.volumesAttached ?? []).map(({ name }) => name)

const stateOf = (attachment: VolumeAttachment): Attachment["state"] => {
  if (hasDeletionTimestamp(attachment)) return "terminating"
  return attachment.status.attached ? "attached" : "attaching"
}

const viewOf = (caches: Stored, volume: PersistentVolume, origin: Origin<Write>): View => {
  const { earlier, history, sync } = origin
  const { claimRef } = volume.spec
  const key = claimKeyOf(volume)
  const claim = caches.persistentvolumeclaims.named(key)
  const users = caches.pods
    .by("namespace", claimRef?.namespace ?? "")
    .filter((pod) => claimsOf(pod).includes(key) && needsVolumes(pod))
  const usedOn = [...new Set(users.flatMap(({ spec }) => spec.nodeName || []))]
  // No event shows the controller's timer. It is at most the attachment's age on a clock that runs a third too fast.
  const age_ms = ({ metadata }: VolumeAttachment): number =>
    (4 / 3) * (history.at_ms - history.now.volumeattachments.first(metadata.uid)!.at_ms)
  const attachments = [
    ...caches.volumeattachments
      .all()
      .filter((attachment) => volumeNameOf(attachment) === volume.metadata.name)
      .map((attachment) => ({
        node: attachment.spec.nodeName,
        state: stateOf(attachment),
        unneeded_ms: age_ms(attachment)
      })),
    ...earlier
      .filter(({ type }) => type === "attachment.created")
      .map(({ node }): Attachment => ({ node, state: "attaching", unneeded_ms: 0 }))
  ]
  const nodes = [...new Set([...usedOn, ...attachments.map(({ node }) => node)])].flatMap(
    (name) => caches.nodes.named(name) ?? []
  )
  const isListed = (name: string): boolean => {
    const node = sync === undefined ? caches.nodes.named(name) : liveIn(caches, origin, "nodes", name)
    const isUnlisted = earlier.some((write) => write.type === "volume.unlisted" && write.node === name)
    return node !== undefined && !isUnlisted && listedBy(node).includes(uniqueNameOf(volume) ?? "")
  }
  const isOwn = claim?.metadata.uid === claimRef?.uid && claim?.spec.volumeName === volume.metadata.name
  const listedOn = nodes.map(({ metadata }) => metadata.name).filter(isListed)
  const isBound = isOwn && claim?.status.phase === "Bound" && !users.some((pod) => isForeignClaim(pod, claim))
  const view = { volume, isBound, usedOn, attachments, nodes, listedOn }
  return skipsAttachment(caches, volume) ? { ...view, isAttachRequired: false } : view
}

/**
 * Kubernetes' controller ignores the pods of a Node that it does not manage. It also ignores an attachment that it has
 * not confirmed, which `storage.single-node-attachment` reports as the known defect failed-attach-ignored.
 */
const variantsOf = (view: View, _: Stored, { history, sync }: Origin<Write>): ReadonlyArray<View> => {
  if (sync !== undefined || !history.views.isExternal(part)) return []
  const managed = view.nodes.filter((node) => !isUnmanaged(node)).map(({ metadata }) => metadata.name)
  return [
    { ...view, usedOn: view.usedOn.filter((name) => managed.includes(name)) },
    { ...view, attachments: view.attachments.filter(({ node }) => view.listedOn.includes(node)) }
  ]
}

const writeOf = ({ change, line, object, previous, resource }: Commit, history: History): Write | undefined => {
  if (resource === "volumeattachments") {
    const node = (object as VolumeAttachment).spec.nodeName
    if (change === "created") return { type: "attachment.created", node }
    return beginsDeletion(history, line) ? { type: "attachment.deleted", node } : undefined
  }
  if (resource !== "nodes" || previous === undefined) return undefined
  const growth = listedBy(object as Node).length - listedBy(previous as Node).length
  return growth === 0
    ? undefined
    : { type: growth > 0 ? "volume.listed" : "volume.unlisted", node: object.metadata.name }
}

const changesNeed = (before: Pod, after: Pod): boolean =>
  before.spec.nodeName !== after.spec.nodeName || needsVolumes(before) !== needsVolumes(after)

const changesUse = ({ spec, status }: Node, after: Node): boolean =>
  !equal(
    [spec.taints, status.volumesAttached, status.volumesInUse],
    [after.spec.taints, after.status.volumesAttached, after.status.volumesInUse]
  )

const volumesOf = (claims: ReadonlyArray<string>, now: Stored): ReadonlyArray<string> =>
  claims.length === 0
    ? []
    : now.persistentvolumes
        .all()
        .filter((volume) => claims.includes(claimKeyOf(volume)))
        .map(keyOf)

const allVolumes = (_: unknown, now: Stored): ReadonlyArray<string> => now.persistentvolumes.all().map(keyOf)

export const attacher: Component<View, Write> = cachedComponent<View, Write>({
  name: "the attach-detach controller",
  part,
  queues: ["attach-detach"],
  of: "persistentvolumes",
  reads: ["persistentvolumes", "persistentvolumeclaims", "volumeattachments", "pods", "nodes", csiDrivers],
  optional: [csiDrivers],
  // A recording does not show which drivers need an attachment.
  needs: [writersAndFaults],
  reaction_ms: reconcilePeriod_ms,
  specification,
  viewOf,
  variantsOf,
  writeOf,
  subjectsOf: {
    persistentvolumeclaims: (claim, now) => volumesOf([keyOf(claim)], now),
    volumeattachments: (attachment) => [volumeNameOf(attachment)],
    pods: (pod, now) => volumesOf(claimsOf(pod), now),
    nodes: allVolumes,
    [csiDrivers]: allVolumes
  },
  relatedTo: ({ metadata }: PersistentVolume, { nodes, volumeattachments }) =>
    volumeattachments
      .all()
      .filter((attachment) => volumeNameOf(attachment) === metadata.name)
      .flatMap(({ spec }) => nodes.named(spec.nodeName) ?? []),
  matters: ({ object, previous, resource }) => {
    if (resource === "pods") return changesNeed(previous as Pod, object as Pod)
    return resource !== "nodes" || changesUse(previous as Node, object as Node)
  },
  // Kubernetes writes all the volumes of a Node at once, from its memory.
  madeFor: (_, { object, resource }, { now }) =>
    resource === "volumeattachments"
      ? now.persistentvolumes.named(volumeNameOf(object as VolumeAttachment))?.metadata.name
      : undefined,
  readsFor: (volume: PersistentVolume, { node }) => ({
    persistentvolumeclaims: { only: (claim) => keyOf(claim) === claimKeyOf(volume) },
    volumeattachments: { only: (attachment) => volumeNameOf(attachment) === volume.metadata.name },
    pods: { only: (pod) => pod.spec.nodeName === node && claimsOf(pod).length > 0, differs: changesNeed },
    nodes: { only: ({ metadata }) => metadata.name === node }
  }),
  waits: (history) => (volume, _, cause) => {
    const { nodes } = viewOf(history.now, volume as PersistentVolume, originAt(history, history.at_ms))
    if (nodes.some(isUnmanaged)) return [{ exemption: unmanagedNode, until_ms: Infinity }]
    if (!history.views.isExternal(part)) return []
    return cause === undefined ? [] : [{ exemption: awaitsResync, until_ms: cause.line.at_ms + slow(populated_ms) }]
  }
})
