/**
 * VolumeRestrictions: only one pod in the cluster may use a ReadWriteOncePod claim.
 * Source: plugins/volumerestrictions, v1.36.
 * Deviates: Conflicts between inline volumes, such as GCE disks, are not checked. No verdict rests on this, because the
 * table of fields lists the volumes of in-tree plugins as not modelled.
 */
import { type Plugin, rejection } from "#impl/scheduler/framework.ts"
import { claimsOf } from "#model/objects/volume-constants.ts"

const claimInUse =
  rejection("node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already "
  + "in-use by another pod", false)

export const volumeRestrictions: Plugin = {
  name: "VolumeRestrictions",
  /** Every claim must exist, so that its access modes can be read. */
  preFilter: ({ pod }, { volumes }) => {
    const missing = volumes && claimsOf(pod).find((key) => volumes.claim(key) === undefined)
    return missing === undefined ? undefined
      : rejection(`persistentvolumeclaim "${missing.slice(missing.indexOf("/") + 1)}" not found`, true)
  },
  filter: ({ pod }, { nodes, volumes }) => {
    const exclusiveClaims = volumes === undefined ? [] : claimsOf(pod).filter((key) =>
      volumes.claim(key)!.spec.accessModes.includes("ReadWriteOncePod"))
    const isInUse = exclusiveClaims.length > 0 && nodes.some(({ pods }) => {
      for (const other of pods.values()) if (claimsOf(other.pod).some((key) =>
        exclusiveClaims.includes(key))) return true
      return false
    })
    return isInUse ? () => claimInUse : undefined
  },
  dependsOnOtherNodes: true,
  queueingHint: (event, { pod }) => event.kind === "claimChanged" && claimsOf(pod).includes(event.claim)
    || event.kind === "assignedPodDeleted" && claimsOf(event.pod.pod).some((key) => claimsOf(pod).includes(key))
}
