/** A fault on single requests. ../request-faults.ts generates it, because it is aimed at the run's operations. */
import type { FaultKinds } from "#harness/generate/faults/kind.ts"

export const requestKinds: FaultKinds<"request.fail"> = {
  "request.fail": {
    isOutage: false,
    affected: () => [],
    isValid: ({ nth }) => nth >= 1,
    simpler: (fault) => [
      ...fault.outcome !== "stall" && fault.duration_ms !== 0 ? [{ ...fault, duration_ms: 0 }] : [],
      ...fault.nth > 1 ? [{ ...fault, nth: 1 }] : [],
      ...fault.outcome === "error" ? [] : [{ ...fault, outcome: "error" as const }]
    ]
  }
}
