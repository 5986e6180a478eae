/** Faults that hit the first request of one kind after a case's change. */
import { type CaseFault, caseId } from "#properties/cases/case.ts"
import { controllerManager } from "#properties/cases/objects.ts"
import { lead_ms } from "#properties/cases/watch-faults.ts"

type RequestFault = CaseFault & { readonly type: "request.fail" }
type Verb = NonNullable<RequestFault["verb"]>

/** By default one request fails. One for a cluster-scoped object may belong to any case of the run. */
export const failing = (verb: Verb, resource: string, rest: Partial<RequestFault> = {}): RequestFault => ({
  type: "request.fail",
  at_ms: -lead_ms,
  process: controllerManager,
  verb,
  resource,
  nth: 1,
  outcome: "error",
  duration_ms: 0,
  ...rest
})

export const failingInCase: typeof failing = (verb, resource, rest) =>
  failing(verb, resource, { namespace: caseId, ...rest })

/** The first read of one object after the change fails. A controller makes such a read to check its cache. */
export const failingRead = (resource: string): CaseFault => failingInCase("get", resource)

/** Updates and patches fail from the first one after the change. Those of Nodes fail for every case of the run. */
export const failingUpdates = (
  resource: "pods" | "pods/status" | "jobs/status" | "nodes/status",
  duration_ms: number
): ReadonlyArray<CaseFault> =>
  (["update", "patch"] as const).map((verb) =>
    (resource === "nodes/status" ? failing : failingInCase)(verb, resource, { duration_ms })
  )

/** A user can change the object between the controller's decision and its request. */
export const stalling = { outcome: "stall", duration_ms: 6_000 } as const

export const restart = (restart_ms = 2_000): CaseFault => ({
  type: "process.crash",
  at_ms: -lead_ms,
  process: controllerManager,
  restart_ms
})
