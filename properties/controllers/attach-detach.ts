/**
 * Properties of the attach/detach controller: at quiescence a Node's status lists exactly its attached volumes.
 * properties/storage/ has the properties of the volumes themselves.
 */
import { isGoing } from "#model/api-server/life.ts"
import { uniqueNameOf } from "#model/objects/volume-constants.ts"
import { changedBeforeEnd, reaction_ms } from "#properties/history/deadlines.ts"
import { eventually, needing, type Property } from "#properties/property.ts"

const volumesAttachedConverges = eventually("attach-detach.volumes-attached-converges",
  "at quiescence a Node's status.volumesAttached lists the volumes that are attached to it", [], (history) => ({
    holds: () => {
      const { end_ms, now } = history
      const attachments = now.volumeattachments.all()
      // The Node's status follows an attachment by a poll, and drops a volume before the driver has detached it.
      const isChanging = (one: (typeof attachments)[number]): boolean => (end_ms !== undefined && isGoing(one))
        || changedBeforeEnd(history, now.volumeattachments, one.metadata.uid, reaction_ms)
      for (const { metadata: { name }, status: { volumesAttached = [] } } of now.nodes.all()) {
        const own = attachments.filter(({ spec, status }) => spec.nodeName === name && status.attached)
        if (own.some(isChanging)) continue
        if (own.length !== volumesAttached.length) {
          return `${name} lists ${volumesAttached.length} volumes in volumesAttached, expected ${own.length}`
        }
        for (const { spec: { source: { persistentVolumeName = "" } } } of own) {
          const volume = now.persistentvolumes.named(persistentVolumeName)
          const unique = volume === undefined ? undefined : uniqueNameOf(volume)
          if (unique !== undefined && volumesAttached.every((one) => one.name !== unique)) {
            return `${name} does not list the attached volume ${unique} in volumesAttached`
          }
        }
      }
      return attachments.length
    }
  }), ["nodes.", "volumeattachments.", "persistentvolumes."])

export const properties: ReadonlyArray<Property> =
  [needing(["nodes", "volumeattachments", "persistentvolumes", "times"], volumesAttachedConverges)]
