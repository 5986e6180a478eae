/**
 * The attach-detach controller computes its patch of volumesAttached from the cached Node. If that still lists a volume
 * which the controller has removed since, the patch that should add the volume again is empty, and is not repeated.
 * The controller also restores the list only for an added Node, and a new list shows a namesake as an update.
 */
import type { Node } from "#model/objects/node.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import { claimsOf, uniqueNameOf } from "#model/objects/volume-constants.ts"
import type { History } from "#properties/framework/history.ts"
import { viewLag_ms } from "#properties/framework/history/bounds.ts"
import { endOfCase, type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

/** True if the Node lost the volume while a fault delayed the controller. */
const wasRemovedUnobserved = ({ able, now }: History, node: Node, volumeName: string | undefined): boolean => {
  const isListed = (version: Node | undefined): boolean =>
    version?.status.volumesAttached?.some(({ name }) => name === volumeName) === true
  if (isListed(node)) return false
  const versions = now.nodes.versions(node.metadata.uid)
  const lastListed = versions.findLastIndex(({ object }) => isListed(object))
  const removal = lastListed < 0 ? undefined : versions[lastListed + 1]
  return removal !== undefined && able.wasDelayed("external", removal.at_ms, removal.at_ms + viewLag_ms)
}

const isMissedNamesake = ({ now, views }: History, { metadata, status }: Node): boolean =>
  status.volumesAttached === undefined &&
  [...now.nodes.history(metadata.name)].some(
    ({ object }) => object && views.mayHaveMissedDeletion("nodes", object.metadata.uid)
  )

/** The volume of the finding, or those of its pod. */
const volumesOf = (finding: Finding, history: History): ReadonlyArray<PersistentVolume> => {
  const { persistentvolumeclaims, persistentvolumes } = history.now
  const volume = objectOf(finding, history, "persistentvolumes")
  if (volume !== undefined) return [volume]
  const pod = objectOf(finding, history, "pods")
  const claims = pod === undefined ? [] : claimsOf(pod).map((key) => persistentvolumeclaims.named(key))
  return claims.flatMap((claim) => persistentvolumes.named(claim?.spec.volumeName ?? "") ?? [])
}

const cause = (finding: Finding, history: History): boolean => {
  const { now, views } = history
  if (!views.isExternal("persistentvolume-attach-detach-controller")) return false
  const isOfNode = finding.id === endOfCase && finding.objects[0]?.kind === "Node"
  if (isOfNode || finding.id === "attach-detach.volumes-attached-converges") {
    const node = objectOf(finding, history, "nodes")
    return node !== undefined && isMissedNamesake(history, node)
  }
  const volumes = volumesOf(finding, history)
  return now.volumeattachments.all().some(({ spec, status }) => {
    const volume = volumes.find(({ metadata }) => metadata.name === spec.source.persistentVolumeName)
    const node = now.nodes.named(spec.nodeName)
    if (volume === undefined || node === undefined || !status.attached) return false
    return wasRemovedUnobserved(history, node, uniqueNameOf(volume)) || isMissedNamesake(history, node)
  })
}

export const attachmentNotListed: KnownDefect = {
  name: "attachment-not-listed",
  says: "a volume that is attached to the same node again is missing from volumesAttached, so its pod never starts",
  requires: "A fault delayed the controller when it removed the volume from that list, or the Node was replaced",
  source: "pkg/controller/volume/attachdetach/statusupdater updateNodeStatus",
  scenario: "examples/known-defects/attachment-not-listed.scenario.yaml",
  isSimulated: false,
  components: ["persistentvolume-attach-detach-controller"],
  breaks: [
    "attach-detach.converges-promptly",
    "attach-detach.converges",
    "attach-detach.volumes-attached-converges",
    "storage.pod-with-claims-runs"
  ],
  cause
}
