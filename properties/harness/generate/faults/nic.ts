/** A NIC is down, only receives, only sends, or flaps. */
import * as fc from "fast-check"
import { duration, fields, machine, type FaultKinds } from "#harness/generate/faults/kind.ts"

export const nicKinds: FaultKinds<"nic.fail" | "nic.flap"> = {
  "nic.fail": {
    generate: (targets) => fields("nic.fail",
      { duration_ms: duration, machine: machine(targets), state: fc.constantFrom("down", "rxOnly", "txOnly") })
  },
  "nic.flap": {
    likelihood: 0.1,
    generate: (targets) => fields("nic.flap", { duration_ms: duration, machine: machine(targets) })
  }
}
