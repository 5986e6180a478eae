/** Disk faults: slow, full, read-only, I/O errors, or replacement by an empty disk. */
import type { FaultEffects } from "#impl/sim/faults/effect.ts"

export const diskEffects: FaultEffects<"disk.fail" | "disk.lose"> = {
  "disk.fail": {
    apply: (fault, { inForce, machine }) => machine(fault.machine)?.setDisk(
      inForce("disk.fail").findLast((other) => other.machine === fault.machine)?.state ?? "ok")
  },
  "disk.lose": { apply: (fault, { machine }) => machine(fault.machine)?.hardware.host.loseDisk() }
}
