/** Power faults: power loss, switch-off, kernel panic and reboot. */
import type { FaultEffects, Targets } from "#impl/sim/faults/effect.ts"

/** A machine loses power if both of its feeds have failed or a `machine.powerLoss` fault is active. */
const updateSupply = (fault: { readonly machine: string }, { inForce, machine }: Targets): void => {
  const hardware = machine(fault.machine)?.hardware
  const isOnMachine = (other: { readonly machine: string }): boolean => other.machine === fault.machine
  const failed = new Set(inForce("supply.fail").filter(isOnMachine).map(({ feed }) => feed)).size
  hardware?.components.setSupply(failed === 0 ? "redundant" : "single")
  if (failed === 2 || inForce("machine.powerLoss").some(isOnMachine)) hardware?.bmc.losePower()
  else hardware?.bmc.restorePower()
}

export const powerEffects: FaultEffects<"machine.powerLoss" | "supply.fail" | "bmc.fail" | "machine.switchOff"
  | "machine.kernelPanic" | "machine.reboot"> = {
  "machine.powerLoss": { apply: updateSupply },
  "supply.fail": { apply: updateSupply },
  "bmc.fail": {
    apply: (fault, { inForce, machine }) => {
      const hardware = machine(fault.machine)?.hardware
      if (inForce("bmc.fail").some((other) => other.machine === fault.machine)) hardware?.bmc.hang()
      else hardware?.bmc.reset()
    }
  },
  "machine.switchOff": {
    apply: (fault, { inForce, machine }) => {
      const hardware = machine(fault.machine)?.hardware
      const [first] = inForce("machine.switchOff").filter((other) => other.machine === fault.machine)
      if (first === undefined) hardware?.bmc.switchBackOn()
      else hardware?.bmc.switchOff(first.heeds)
    }
  },
  "machine.kernelPanic": { apply: (fault, { machine }) => machine(fault.machine)?.hardware.host.panic() },
  "machine.reboot": { apply: (fault, { machine }) => machine(fault.machine)?.hardware.host.reboot() }
}
