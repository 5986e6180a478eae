/** Whether some provisioner creates a volume for a claim. */
import type { Objects } from "#model/kinds.ts"
import { driver, noProvisioner } from "#model/objects/volume-constants.ts"
import type { History } from "#properties/framework/history.ts"

/** A simulated cluster runs only its own provisioner, which has no VolumeAttributesClass. A recording may have any. */
export const isProvisioned = (
  { requests }: History,
  { provisioner }: Objects["storageclasses"],
  { spec }: Objects["persistentvolumeclaims"]
): boolean => {
  if (provisioner === noProvisioner) return false
  return !requests.hasFaults || (provisioner === driver && !spec.volumeAttributesClassName)
}
