/**
 * Properties of the attach/detach controller. Its rules are in model/controllers/attach-detach/decision.ts.
 * properties/kubernetes/storage/ has the properties of the volumes themselves.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { Node } from "#model/objects/node.ts"
import { uniqueNameOf } from "#model/objects/volume-constants.ts"
import { attacher } from "#properties/kubernetes/controllers/attach-detach/component.ts"
import type { History } from "#properties/framework/history.ts"
import { changedBeforeEnd, reaction_ms } from "#properties/framework/history/deadlines.ts"
import { eventually, type Property, sharing, type Traits, type Unless } from "#properties/framework/property.ts"
import { allowed, prompt, recordingEnded, settled } from "#properties/framework/specification/checks.ts"
import { isUnmanaged, unmanagedNode } from "#properties/kubernetes/storage/attachments.ts"

const attachedTo = ({ now }: History, node: string) =>
  now.volumeattachments.all().filter(({ spec, status }) => spec.nodeName === node && status.attached)

/** Source: processVolumeAttachments in pkg/controller/volume/attachdetach/attach_detach_controller.go, v1.36. */
const uncertainAttachment: Unless<Node> = {
  name: "uncertain-attachment",
  reason: "After a restart or a failed attach, the controller is uncertain of a volume that the Node does not list. "
    + "It confirms the attachment only for a pod, which it cannot find once the volume's claim is gone.",
  when: ({ metadata, status: { volumesAttached = [] } }, { history, now }) => {
    const own = attachedTo(history, metadata.name)
    if (own.length <= volumesAttached.length) return false
    const unlisted = own.map(({ spec }) => now.persistentvolumes.named(spec.source?.persistentVolumeName ?? ""))
      .filter((volume) => volume === undefined || volumesAttached.every(({ name }) => name !== uniqueNameOf(volume)))
    return unlisted.length === own.length - volumesAttached.length
      && unlisted.every((volume) => volume?.status.phase === "Released") && !history.faultFree.isSinceStart
  }
}

const listsAttachedVolumes = eventually({
  id: "attach-detach.volumes-attached-converges",
  says: "at quiescence a Node's status.volumesAttached lists the volumes that are attached to it",
  each: "nodes", needs: ["volumeattachments", "persistentvolumes", "times"],
  while: ({ metadata }, { history, now }) => attachedTo(history, metadata.name).length > 0
    || now.nodes.versions(metadata.uid).some(({ object }) => (object?.status.volumesAttached ?? []).length > 0),
  // The Node's status follows an attachment by a poll, and drops a volume before the driver has detached it.
  unless: [{ ...recordingEnded, when: ({ metadata }, { history, now }) => history.end_ms !== undefined
    && attachedTo(history, metadata.name).some((one) =>
      hasDeletionTimestamp(one) || changedBeforeEnd(history, now.volumeattachments, one.metadata.uid, reaction_ms)) },
  { ...unmanagedNode, when: isUnmanaged }, uncertainAttachment],
  check: ({ metadata, status: { volumesAttached = [] } }, { history, now }) => {
    const own = attachedTo(history, metadata.name)
    if (own.length !== volumesAttached.length) {
      return `lists ${volumesAttached.length} volumes in volumesAttached, expected ${own.length}`
    }
    const missing = own.flatMap(({ spec }) => now.persistentvolumes.named(spec.source.persistentVolumeName ?? "") ?? [])
      .map(uniqueNameOf).find((name) => name !== undefined && volumesAttached.every((one) => one.name !== name))
    return missing === undefined || `does not list the attached volume ${missing} in volumesAttached`
  }
})

/** The controller reads a Node's volumesAttached only at its start, so it does not correct another client's write. */
const traits: Traits = { releasedBy: ["volumeattachments/status", "nodes/volumesAttached"] }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  listsAttachedVolumes,
  allowed(attacher, {
    id: "attach-detach.writes-follow-pods",
    says: "a volume is attached only for a pod, and is detached only once its node no longer needs or uses it",
    conditions: { "attachment.created": "all", "attachment.deleted": "all", "volume.listed": "all",
      "volume.unlisted": "all" }
  }),
  prompt(attacher, {
    id: "attach-detach.converges-promptly",
    says: "within seconds a needed volume is attached and listed on its Node, and a released one is detached",
    work: { attachment: "attachment.created", listing: "volume.listed", detachment: "attachment.deleted" }
  }),
  settled(attacher, {
    id: "attach-detach.converges",
    says: "at quiescence every needed volume has its VolumeAttachment, and no released volume has one"
  })
])
