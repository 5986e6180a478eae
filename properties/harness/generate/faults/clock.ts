/** A machine's wall clock jumps, or its clock drifts. */
import * as fc from "fast-check"
import { fastestClock, slowestClock } from "#model/limits/hardware.ts"
import { duration, fields, machine, type FaultKinds } from "#harness/generate/faults/kind.ts"
import { logUniform } from "#harness/generate/numbers.ts"

const rate_max = 1.2 // This rate and its inverse differ by a factor of less than 1.5.
const rate = fc.oneof(fc.constantFrom(0.99, 1.01, 0.9, 1.1),
  fc.nat(1_000).map((draw) => 1 / rate_max + (rate_max - 1 / rate_max) * draw / 1_000))
/** Up to about an hour in either direction, as from NTP corrections, suspended machines and wrong time zones. */
const jump = fc.tuple(fc.boolean(), logUniform(10, 4_000_000)).map(([back, by]) => back ? -by : by)

export const clockKinds: FaultKinds<"clock.jump" | "clock.rate"> = {
  "clock.jump": { generate: (targets) => fields("clock.jump", { machine: machine(targets), by_ms: jump }) },
  "clock.rate": {
    generate: (targets) => fields("clock.rate", { duration_ms: duration, machine: machine(targets), rate }),
    isValid: (fault) => fault.rate > slowestClock && fault.rate < fastestClock,
    isOutage: false
  }
}
