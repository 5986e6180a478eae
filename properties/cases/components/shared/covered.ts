/** The cases that a family or a table produces, but that reach and catch nothing of their own. */
import { idOf } from "#properties/cases/ids.ts"

/** The name of such a case, and the name of the case that covers it. */
export type Covered = readonly [name: string, by: string]

export const retiredIds = (prefix: string, cases: ReadonlyArray<Covered>): Readonly<Record<string, string>> =>
  Object.fromEntries(cases.map(([name, by]) => [idOf(prefix, name), idOf(prefix, by)]))

/** Another case of the suite misses the same kind of event, and the work that follows does not depend on the watch. */
export const needlessExpiry = (name: string): Covered => [`${name}, and the watch expires`, name]

/** The request is the last of its sync, so the next process finds no work half done. */
export const needlessRestart = (does: string, by: string): Covered => [
  `The process restarts after the request that ${does}`,
  by
]

export const coveredOfWorkload = (kind: string): ReadonlyArray<Covered> => [
  needlessExpiry(`A ${kind} that is being deleted loses a pod`),
  needlessExpiry(`A ${kind} is replaced by a namesake that adopts what it left`)
]

export const coveredOfPodOwner = (kind: string): ReadonlyArray<Covered> => [
  ...coveredOfWorkload(kind),
  needlessRestart("reports the status", "The process restarts after the request that creates a pod")
]
