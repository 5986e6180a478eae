/**
 * Decides which cases share a cluster. A program that misses a change may still do the work when another case's change
 * wakes it. So the cases of one cluster make the same kind of change, at the same time.
 */
import { failsOneWrite } from "#properties/framework/history/recovery.ts"
import type { Case } from "#properties/cases/case.ts"
import { lengthOf_ms, sharedFaultsOf } from "#harness/suite/input.ts"

/** ASSUMED: a client that sends 20 requests a second sets this many cases up before their change. */
const casesPerRun_max = 24
/** In real time a longer case would delay the results of the others. */
const short_ms = 30_000

export type Sharing = "virtual" | "real"

/** "metadata.labels" for a patch of labels. */
const fieldsOf = (patch: object): string =>
  Object.entries(patch)
    .flatMap(([name, value]) => Object.keys(value ?? {}).map((field) => `${name}.${field}`))
    .join()

/**
 * A real process takes CPU seconds to start on virtual time, so there only the cases about watches are kept apart. In
 * real time a run mostly waits.
 */
const changeOf = ({ component, group, when = [] }: Case, clock: Sharing): string => {
  if (clock === "virtual" && group !== "watches") return ""
  const changes = when.filter(({ mayFail, request }) => mayFail !== true && !["get", "list"].includes(request.verb))
  const { request } = group === "at-rest" ? {} : (changes.at(-1) ?? {})
  if (request === undefined) return ""
  const isByField = "patch" in request && (clock === "real" || component === "scheduler")
  return `${request.verb} ${request.resource} ${isByField ? fieldsOf(request.patch as object) : ""}`
}

const keyOf = (one: Case, clock: Sharing): string => {
  if (one.isAlone === true) return one.id
  const shared = sharedFaultsOf(one)
  // A fault stops the clocks of all cases for a time.
  const hasFaults = (one.faults ?? []).length > 0
  // After one failed write that time is too short to hide a missing retry.
  const isBrief = one.faults?.every((fault) => failsOneWrite({ ...fault, id: 0 }))
  const isLong = clock === "real" && lengthOf_ms(one) > short_ms
  // The retry of one case's request wakes a program that syncs everything, whatever the change was.
  const change = hasFaults ? one.group : changeOf(one, clock)
  return JSON.stringify([one.cluster, shared, hasFaults, isBrief, isLong, change])
}

const inEqualParts = (cases: ReadonlyArray<Case>): ReadonlyArray<ReadonlyArray<Case>> => {
  const count = Math.ceil(cases.length / casesPerRun_max)
  const size = Math.ceil(cases.length / count)
  return Array.from({ length: count }, (_, part) => cases.slice(part * size, (part + 1) * size))
}

/** The cases of each group can share a cluster. A group may be too large for one run. */
export const sharingGroups = (cases: ReadonlyArray<Case>, clock: Sharing): ReadonlyArray<ReadonlyArray<Case>> => [
  ...Map.groupBy(cases, (one) => keyOf(one, clock)).values()
]

/** The cases of each run. Those without faults come first, because they find most bugs and take the least time. */
export const runsOf = (cases: ReadonlyArray<Case>, clock: Sharing): ReadonlyArray<ReadonlyArray<Case>> => {
  const runs = sharingGroups(cases, clock).flatMap(inEqualParts)
  const rankOf = ([first]: ReadonlyArray<Case>): number => Number((first!.faults ?? []).length > 0)
  return runs.toSorted((a, b) => rankOf(a) - rankOf(b) || b.length - a.length)
}
