/** The resource "attachments" of outcomes: each VolumeAttachment, under the name of the PVC that its volume has. */
import type { Line } from "#model/events.ts"
import type { Objects } from "#model/kinds.ts"
import { committed } from "#properties/framework/history.ts"
import type { Facts, FactSource } from "#properties/outcome/facts.ts"

const resource = "attachments"

const onEvent = (line: Line, facts: Facts): void => {
  const change = committed(line, "volumeattachments")
  if (change === undefined) return
  const { metadata, spec } = change.object
  const volumes = [...facts.of<Objects["persistentvolumes"]>("persistentvolumes").values()].map(({ fact }) => fact)
  const volume = volumes.find((one) => one.metadata.name === spec.source.persistentVolumeName)
  const { name = "", namespace = "" } = volume?.spec.claimRef ?? {}
  const fact = { metadata: { namespace, name }, node: spec.nodeName, attacher: spec.attacher }
  facts.put(resource, metadata.uid, fact, change.type === "object.deleted")
}

export const attachmentFacts: FactSource = { resources: [resource], hears: [], onEvent }
