/** Machines lose their power, are switched off, panic and reboot. */
import * as fc from "fast-check"
import { duration, fields, machine, type FaultKinds } from "#harness/generate/faults/kind.ts"

export const powerKinds: FaultKinds<"machine.powerLoss" | "supply.fail" | "bmc.fail" | "machine.switchOff"
  | "machine.kernelPanic" | "machine.reboot"> = {
  "machine.powerLoss": {
    generate: (targets) => fields("machine.powerLoss", { duration_ms: duration, machine: machine(targets) })
  },
  "supply.fail": {
    likelihood: 0.2,
    generate: (targets) => fields("supply.fail",
      { duration_ms: duration, machine: machine(targets), feed: fc.constantFrom("a", "b") })
  },
  "bmc.fail": {
    likelihood: 0.2,
    generate: (targets) => fields("bmc.fail", { duration_ms: duration, machine: machine(targets) }), isOutage: false
  },
  "machine.switchOff": {
    likelihood: 0.2,
    generate: (targets) => fields("machine.switchOff",
      { duration_ms: duration, machine: machine(targets), heeds: fc.boolean() }),
    simpler: (fault) => fault.heeds ? [] : [{ ...fault, heeds: true }]
  },
  "machine.kernelPanic": { generate: (targets) => fields("machine.kernelPanic", { machine: machine(targets) }) },
  "machine.reboot": { generate: (targets) => fields("machine.reboot", { machine: machine(targets) }) }
}
