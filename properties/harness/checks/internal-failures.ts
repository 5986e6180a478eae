/** Failures of Plimsoll itself (exit code 4). They are reported like violations, under ids of their own. */
import type { Broken } from "#harness/checks/violation.ts"

export const internalFailures = {
  "plimsoll.monitor-threw": { says: "no property throws an exception" },
  "plimsoll.chart-check-threw": { says: "the conformance check throws no exception" },
  "plimsoll.simulator-threw": { says: "the simulator neither throws an exception nor livelocks" },
  "plimsoll.nondeterministic": { says: "the same input produces the same trace, byte for byte" }
} as const

export interface InternalFailure extends Broken {
  readonly kind: "crash"
  readonly id: keyof typeof internalFailures
}

export const internalFailure = (id: InternalFailure["id"], message: string, at_ms: number): InternalFailure => {
  const { says } = internalFailures[id]
  return { kind: "crash", id, says, invariants: [], objects: [], expected: says, found: message, message, at_ms }
}
