/**
 * The attach-detach controller does not count an attachment whose outcome is uncertain when it attaches the volume to
 * another node.
 */
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import { millisOf } from "#model/objects/time.ts"
import { uniqueNameOf } from "#model/objects/volume-constants.ts"
import type { History } from "#properties/framework/history.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"
import { volumeAt } from "#properties/kubernetes/storage/attachments.ts"

/**
 * True if an external controller created an attachment of the volume beside one that it takes for uncertain: the driver
 * had reported an error, the request that created it got no successful response, or a new leader did not find it in the
 * Node's status (processVolumeAttachments, v1.36).
 */
const followsFailedAttach = ({ epoch_ms, now, views }: History, volume: PersistentVolume): boolean => {
  if (!views.isExternal("persistentvolume-attach-detach-controller")) return false
  const lives = now.volumeattachments
    .all()
    .filter(({ spec }) => spec.source.persistentVolumeName === volume.metadata.name)
    .map(({ metadata }) => now.volumeattachments.versions(metadata.uid))
    .toSorted(([a], [b]) => a!.seq - b!.seq)
  const last = lives.at(-1)?.[0]
  if (last === undefined) return false
  // For the rest of the cluster, `holders` names the simulated manager that runs beside the external one.
  const acquired = now.leases.named("kube-system/kube-controller-manager")?.spec.acquireTime
  const elected_ms = acquired ? millisOf(acquired) - epoch_ms : -Infinity
  const wasUnlisted = (node: string): boolean =>
    views
      .between("external", elected_ms, elected_ms)
      .versions("nodes", node)
      .some((state) => state?.status.volumesAttached?.some(({ name }) => name === uniqueNameOf(volume)) !== true)
  return lives.slice(0, -1).some((versions) => {
    const { metadata, spec } = versions[0]!.object!
    return (
      versions.some(({ object, seq }) => seq < last.seq && object?.status?.attachError !== undefined) ||
      !views.wasCreationConfirmed("volumeattachments", metadata.uid) ||
      (versions[0]!.at_ms < elected_ms && wasUnlisted(spec.nodeName))
    )
  })
}

const cause = ({ line }: Finding, history: History): boolean => {
  const volume = line && volumeAt(history, line.entity)
  return volume !== undefined && followsFailedAttach(history, volume)
}

export const failedAttachIgnored: KnownDefect = {
  name: "failed-attach-ignored",
  says: "a ReadWriteOnce volume is attached to a second node while the outcome of an earlier attach is uncertain",
  requires:
    "The first attachment had an error, its request failed, or a new leader did not find it in the Node's status",
  source: "pkg/controller/volume/attachdetach GetNodesForAttachedVolume",
  upstream: "fix proposed in kubernetes/kubernetes#124334, which was closed",
  scenario: "examples/known-defects/failed-attach-ignored.scenario.yaml",
  isSimulated: false,
  components: ["persistentvolume-attach-detach-controller"],
  breaks: ["storage.single-node-attachment"],
  cause
}
