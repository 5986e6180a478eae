/** A virtual machine is migrated, loses its host, or gets a termination notice. */
import * as fc from "fast-check"
import { spotNotices_ms } from "#model/limits/hardware.ts"
import { duration, fields, type FaultKinds, worker } from "#harness/generate/faults/kind.ts"

const cloudOnly = {
  isPossible: ({ cloud }: { readonly cloud?: object }): boolean => cloud !== undefined,
  isValid: ({ machine }: { readonly machine: string }): boolean => !machine.startsWith("cp-")
}
const margin_ms = 1_000 // The margin by which the fault outlasts the machine.

export const vmKinds: FaultKinds<"vm.migrate" | "host.fail" | "vm.reclaim"> = {
  "vm.migrate": { ...cloudOnly, generate: (targets) => fields("vm.migrate", { machine: worker(targets) }) },
  "host.fail": {
    ...cloudOnly, generate: (targets) => fields("host.fail", { duration_ms: duration, machine: worker(targets) })
  },
  "vm.reclaim": {
    ...cloudOnly, generate: (targets) => fc.tuple(worker(targets), fc.constantFrom(...spotNotices_ms))
      .map(([machine, notice_ms]) =>
        ({ type: "vm.reclaim" as const, machine, notice_ms, duration_ms: notice_ms + margin_ms }))
  }
}
