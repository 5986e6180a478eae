/** The cloud reclaims a machine permanently, or the provider's API fails. */
import * as fc from "fast-check"
import { duration, fields, type FaultKinds, worker } from "#harness/generate/faults/kind.ts"

const hasCloud = ({ cloud }: { readonly cloud?: object }): boolean => cloud !== undefined

export const cloudKinds: FaultKinds<"machine.lose" | "cloud.trouble"> = {
  "machine.lose": {
    generate: (targets) => fields("machine.lose", { machine: worker(targets) }), isPossible: hasCloud,
    isValid: ({ machine }) => !machine.startsWith("cp-")
  },
  "cloud.trouble": {
    generate: () => fields("cloud.trouble", {
      duration_ms: duration, trouble: fc.constantFrom("failing", "throttling", "silent", "soldOut")
    }),
    isPossible: hasCloud
  }
}
