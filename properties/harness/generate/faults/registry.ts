/** Images cannot be pulled. */
import { duration, fields, type FaultKinds } from "#harness/generate/faults/kind.ts"

export const registryKinds: FaultKinds<"registry.fail"> = {
  "registry.fail": { generate: () => fields("registry.fail", { duration_ms: duration }) }
}
