/** The local volumes that an upgrade erases while no pod uses them, as those of a workload that is scaled to zero. */
import { keyOf } from "#model/kinds.ts"
import { isActive } from "#model/objects/pod/phase.ts"
import { claimsOf } from "#model/objects/volume-constants.ts"
import { reaches } from "#properties/application/forecast/placement.ts"
import { renewalOf } from "#properties/application/forecast/platforms.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import type { Risks, PlannedUpgrade } from "#harness/modes/manifests/forecast/hazards/hazard.ts"

export const idleVolumeHazards = ({ nodes, state, step }: PlannedUpgrade): Risks => {
  const used = new Set(state.all("pods").filter(isActive).flatMap(claimsOf))
  const erased = nodes.filter((node) => renewalOf(node, step) !== "reboot")
  return state.all("persistentvolumeclaims").flatMap((claim): Risks => {
    const volume = state.get("persistentvolumes", "", claim.spec.volumeName ?? "")
    if (volume?.spec.nodeAffinity === undefined || (volume.spec.local ?? volume.spec.hostPath) === undefined) return []
    const node = used.has(keyOf(claim)) ? undefined : erased.find((candidate) => reaches(candidate, volume))
    if (node === undefined) return []
    return [
      {
        subject: nameOf(claim),
        claim: "app.data-kept",
        reason: "idle-volume",
        cause: `The upgrade erases its local volume with the disks of ${node.metadata.name}.`,
        dependsOn: { what: "whether its data is still needed", check: "No running pod uses the claim." },
        remedy: "Copy the data elsewhere first, or delete the claim."
      }
    ]
  })
}
