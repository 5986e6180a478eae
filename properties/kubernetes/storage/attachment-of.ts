/** Finds a VolumeAttachment by its spec, because an external controller names it differently. */
import type { Objects } from "#model/kinds.ts"
import type { History } from "#properties/framework/history.ts"

export const attachmentOf = (
  now: History["now"],
  volume: string | undefined,
  node: string
): Objects["volumeattachments"] | undefined =>
  now.volumeattachments.all().find(({ spec }) => spec.nodeName === node && spec.source.persistentVolumeName === volume)
