/** A worker's container runtime responds slowly. */
import * as fc from "fast-check"
import { fields, worker, type FaultKinds } from "#harness/generate/faults/kind.ts"
import { logUniform } from "#harness/generate/numbers.ts"

/** Long enough to affect several requests. */
const load_ms = fc.oneof({ weight: 7, arbitrary: logUniform(5_000, 400_000) },
  { weight: 1, arbitrary: fc.constant(undefined) })

export const runtimeKinds: FaultKinds<"runtime.slow"> = {
  "runtime.slow": {
    generate: (targets) => fields("runtime.slow",
      { duration_ms: load_ms, machine: worker(targets), latency_ms: logUniform(200, 60_000) })
  }
}
