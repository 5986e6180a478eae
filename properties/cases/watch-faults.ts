/** The faults that keep a case's change from a watch of the component. */
import type { CaseFault, Situation } from "#properties/cases/case.ts"

/** A fault begins this long before the change. */
export const lead_ms = 300
/** ASSUMED: long enough for a batching delay of a second, and for a second sync after it. */
export const held_ms = 4_000
/** This long after a change that an expired watch has missed, the checks no longer allow a view that lacks it. */
export const relisted_ms = 62_000
/** `common.fresh/current` lets a program decide from a view that lacks the changes of this long. */
export const viewAge_ms = 3_000

type Hold = CaseFault & { readonly type: "watch.hold" }

export const heldWatch = (process: string, resource: string, duration_ms = held_ms): Hold => ({
  type: "watch.hold",
  at_ms: -lead_ms,
  process,
  resource,
  duration_ms
})

export const expiredWatch = (process: string, resource: string, duration_ms = held_ms): Hold => ({
  ...heldWatch(process, resource, duration_ms),
  expires: true
})

/** The component learns of the deletion, the namesake or the new object only by comparing a new list with its cache. */
export const missedByWatch = (process: string, situation: Situation): ReadonlyArray<Situation> => {
  const first = situation.when?.find(({ request }) => request.verb !== "list" && request.verb !== "get")
  if (first === undefined || !["create", "delete"].includes(first.request.verb)) return []
  const { faults: own = [] } = situation
  if (own.some(({ type }) => type === "watch.hold")) return []
  const faults = [...own, expiredWatch(process, first.request.resource)]
  return [{ ...situation, name: `${situation.name}, and the watch expires`, faults }]
}
