/** Memory modules or devices fail, cooling fails, or a kernel hangs. */
import * as fc from "fast-check"
import { duration, fields, machine, type FaultKinds } from "#harness/generate/faults/kind.ts"

export const partKinds: FaultKinds<"memory.fail" | "device.fail" | "cooling.fail" | "kernel.hang"> = {
  "memory.fail": {
    likelihood: 0.1,
    generate: (targets) => fields("memory.fail", { duration_ms: duration, machine: machine(targets),
      hits: fc.constantFrom("nothing", "process", "kernel") }),
    simpler: (fault) => fault.hits === "nothing" ? [] : [{ ...fault, hits: "nothing" }]
  },
  "device.fail": {
    isOutage: false,
    isPossible: ({ workers }) => workers.some(({ devices = [] }) => devices.length > 0),
    generate: ({ topology }) => fc.oneof(...topology.workers.flatMap(({ devices = [], name }) => devices.map((device) =>
      fields("device.fail", { duration_ms: duration, machine: fc.constant(name), device: fc.constant(device.name) }))))
  },
  "cooling.fail": {
    likelihood: 0.1,
    generate: (targets) => fields("cooling.fail",
      { duration_ms: duration, machine: machine(targets), trips: fc.boolean() }),
    simpler: (fault) => fault.trips ? [{ ...fault, trips: false }] : []
  },
  "kernel.hang": {
    likelihood: 0.1,
    generate: (targets) => fields("kernel.hang",
      { duration_ms: duration, machine: machine(targets), isWatched: fc.boolean() }),
    simpler: (fault) => fault.isWatched ? [] : [{ ...fault, isWatched: true }]
  }
}
