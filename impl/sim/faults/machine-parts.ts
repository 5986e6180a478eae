/** Hardware faults: memory errors, failed devices, cooling failure and kernel hang. */
import type { FaultEffects } from "#impl/sim/faults/effect.ts"

export const partEffects: FaultEffects<"memory.fail" | "device.fail" | "cooling.fail" | "kernel.hang"> = {
  "memory.fail": {
    apply: (fault, { inForce, machine }) => {
      const machineFaults = inForce("memory.fail").filter((other) => other.machine === fault.machine)
      const hardware = machine(fault.machine)?.hardware
      if (!machineFaults.includes(fault)) {
        if (machineFaults.length === 0) hardware?.setDimms("ok")
      } else if (fault.hits === "nothing") hardware?.setDimms("corrected")
      else hardware?.setDimms("uncorrected", fault.hits)
    }
  },
  "device.fail": {
    apply: ({ device, machine: name }, { inForce, machine }) => {
      const hasFailed = inForce("device.fail").some((other) => other.machine === name && other.device === device)
      machine(name)?.devices.setFailed(device, hasFailed)
    }
  },
  "cooling.fail": {
    isGray: true,
    apply: (fault, { inForce, machine }) => {
      const [first] = inForce("cooling.fail").filter((other) => other.machine === fault.machine)
      const hardware = machine(fault.machine)?.hardware
      if (first === undefined) hardware?.cooling.coolDown()
      else hardware?.cooling.overheat(first.trips)
    }
  },
  "kernel.hang": {
    apply: (fault, { inForce, machine }) => {
      const hardware = machine(fault.machine)?.hardware
      const machineFaults = inForce("kernel.hang").filter((other) => other.machine === fault.machine)
      if (machineFaults.includes(fault)) hardware?.host.hang(fault.isWatched)
      else if (machineFaults.length === 0) hardware?.bmc.requestReset()
    }
  }
}
