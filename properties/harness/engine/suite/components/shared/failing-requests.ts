/** The faults on single requests of a controller that the derived cases lack. */
import { type CaseFault, caseId } from "#properties/harness/engine/suite/case.ts"
import { controllerManager } from "#properties/harness/engine/suite/objects.ts"
import { lead_ms } from "#properties/harness/engine/suite/watch-faults.ts"

/** Updates and patches fail from the first one after the change. Those of Nodes fail for every case of the run. */
export const failingUpdates = (
  resource: "pods" | "jobs/status" | "nodes/status",
  duration_ms: number
): ReadonlyArray<CaseFault> =>
  (["update", "patch"] as const).map((verb) => ({
    type: "request.fail",
    at_ms: -lead_ms,
    process: controllerManager,
    verb,
    resource,
    ...(resource !== "nodes/status" && { namespace: caseId }),
    nth: 1,
    outcome: "error",
    duration_ms
  }))

/** The first read of one object after the change fails. A controller makes such a read to check its cache. */
export const failingRead = (resource: string): CaseFault => ({
  type: "request.fail",
  at_ms: -lead_ms,
  process: controllerManager,
  verb: "get",
  resource,
  namespace: caseId,
  nth: 1,
  outcome: "error",
  duration_ms: 0
})
