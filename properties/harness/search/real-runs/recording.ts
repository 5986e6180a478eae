/**
 * A recording is what the real components did in one scenario. It has the changes of objects and what happened around
 * the cluster, which is enough for most properties of users, and a small part of the whole run.
 */
import type { Line } from "#model/events.ts"
import { isChange } from "#properties/framework/history.ts"
import { isSource, type Need, type Source, sourceOf } from "#properties/framework/required-events.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import type { ScenarioData } from "#harness/search/recipes/recipe.ts"

export interface Recording {
  readonly name: string
  /** Such as "Kubernetes 1.36.3". */
  readonly on: string
  /** Absent for a known defect or an unsimulated feature, whose scenario is a file of the package. */
  readonly scenario?: ScenarioData
  /** It has the steps and the faults, but not the requests of the real components. So it cannot be replayed. */
  readonly input: RunInput
  readonly lines: ReadonlyArray<Line>
  /** When the run ended. The last of its events may be much earlier. */
  readonly end_ms: number
  /** True if the run ended before its timers had fired: with its last step, or because a component wrote in a loop. */
  readonly isCut: boolean
}

/** Leases are most of a run's changes. The API server creates the others at its start, and no scenario uses them. */
export const omittedResources: ReadonlySet<string> = new Set([
  "apiservices",
  "flowschemas",
  "leases",
  "prioritylevelconfigurations",
  "ranges"
])
/** It is half of an object's bytes. */
export const omittedField = "managedFields"

const keptSources: ReadonlySet<Need> = new Set<Source>([
  "faults",
  "machines",
  "processes",
  "runtimes",
  "storage",
  "times",
  "users",
  "versions"
])

/** True if a recording has all events of this source, or all changes of this resource. */
export const isRecorded = (need: Need): boolean =>
  isSource(need) ? keptSources.has(need) : !omittedResources.has(need)

/** True of the event with which an ordinary recording ends. */
export const endsSteps = ({ event }: Line): boolean => event.type === "phase.began" && event.phase !== "safety"

const isKept = ({ event }: Line): boolean => {
  if (isChange(event)) return !omittedResources.has(event.resource)
  // These have the logs of the real processes.
  return !event.type.startsWith("operator.") && keptSources.has(sourceOf(event.type))
}

/** The cause of a kept event becomes its nearest cause that is kept too. */
export const keptLines = (lines: ReadonlyArray<Line>): ReadonlyArray<Line> => {
  const newSeqs = new Map<number | undefined, number>()
  const kept: Array<Line> = []
  for (const line of lines) {
    const cause = newSeqs.get(line.cause) ?? 0
    newSeqs.set(line.seq, isKept(line) ? kept.length : cause)
    if (isKept(line)) kept.push({ ...line, seq: kept.length, ...(line.cause !== undefined && { cause }) })
  }
  return kept
}
