/** The link between two machines is slow or lossy. */
import * as fc from "fast-check"
import { duration, pair, type FaultKinds } from "#harness/generate/faults/kind.ts"
import { defined, logUniform } from "#harness/generate/numbers.ts"

export const linkKinds: FaultKinds<"network.loss" | "network.slow"> = {
  "network.loss": {
    generate: (targets) => fc.tuple(pair(targets), fc.constantFrom(0.01, 0.1, 0.5, 0.9), duration)
      .map(([ends, probability, duration_ms]) => defined({ type: "network.loss", ...ends, probability, duration_ms }))
  },
  "network.slow": {
    generate: (targets) => fc.tuple(pair(targets), logUniform(5, 20_000), duration)
      .map(([ends, latency_ms, duration_ms]) => defined({ type: "network.slow", ...ends, latency_ms, duration_ms }))
  }
}
