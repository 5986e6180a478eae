/** A disk is slow, full, read-only or broken, or is replaced by an empty one. */
import * as fc from "fast-check"
import { duration, fields, machine, type FaultKinds } from "#harness/generate/faults/kind.ts"

export const diskKinds: FaultKinds<"disk.fail" | "disk.lose"> = {
  "disk.fail": {
    generate: (targets) => fields("disk.fail", { duration_ms: duration, machine: machine(targets),
      state: fc.constantFrom("slow", "full", "readonly", "io") })
  },
  "disk.lose": { generate: (targets) => fields("disk.lose", { machine: machine(targets) }) }
}
