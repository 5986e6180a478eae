/** The resilience table: for each workload and Service, the worst that was measured under each kind of disruption. */
import type { Replicas, Requests } from "#properties/application/availability.ts"
import type { Condition } from "#harness/manifests/application/flags.ts"
import type { Ran } from "#harness/manifests/application/plan.ts"
import type { Outcome } from "#harness/manifests/application/trial.ts"

/** From the least to the worst. "violated" is for the object of the violation, and "run failed" for the others. */
const failures = [undefined, "inconclusive", "run failed", "violated"] as const

export type Cell = ({ readonly replicas: Replicas } | { readonly requests: Requests }) & {
  /** The trace of the run in which it was measured. */
  readonly trace: string
  /** Why replicas were lost or requests failed in that run. */
  readonly cause?: string | undefined
  /** Present if any run with this kind of disruption did not hold. */
  readonly failure?: (typeof failures)[number]
  /** Present if a drain could not evict one of its pods. */
  readonly isBlocked?: true
}

export interface Row {
  /** "Deployment shop/web". */
  readonly subject: string
  readonly under: Readonly<Partial<Record<Condition, Cell>>>
}

/** Compared from left to right. */
const badness = (cell: Cell): ReadonlyArray<number> => {
  const failure = failures.indexOf(cell.failure)
  if ("requests" in cell) return [cell.requests.outage_ms, cell.requests.failed, failure]
  return [Number(cell.replicas.isStuck), -cell.replicas.fewest, cell.replicas.outage_ms, failure]
}

const worstOf = (cell: Cell, other: Cell = cell): Cell => {
  const difference =
    badness(cell)
      .map((value, index) => value - badness(other)[index]!)
      .find((value) => value !== 0) ?? 0
  const failure = failures[Math.max(failures.indexOf(cell.failure), failures.indexOf(other.failure))]
  if (cell.isBlocked !== other.isBlocked) return { ...(cell.isBlocked ? cell : other), failure }
  return { ...(difference > 0 ? cell : other), failure }
}

const failureOf = (subject: string, { problems, undecided, violations }: Outcome): Cell["failure"] => {
  if (violations.length === 0) return undecided.length === 0 ? undefined : "inconclusive"
  const alike = problems.filter(({ id }) => violations.some(({ broken }) => broken.id === id))
  return [...violations, ...alike].some((found) => found.subject === subject) ? "violated" : "run failed"
}

export const resilienceOf = (runs: ReadonlyArray<Ran>): ReadonlyArray<Row> => {
  const rows = new Map<string, Row["under"]>()
  for (const { condition = "mixed", outcome, sightings, task, trials = [] } of runs) {
    const conditions = new Set([condition, ...trials.map((trial) => trial.condition)])
    const trace = task.trace!.file
    const causes = new Map(outcome.causes)
    const add = (subject: string, measured: Cell): void => {
      const under = { ...rows.get(subject) }
      const cell = { ...measured, cause: causes.get(subject), failure: failureOf(subject, outcome) }
      for (const column of conditions) under[column] = worstOf(cell, under[column])
      rows.set(subject, under)
    }
    for (const [subject, replicas] of outcome.replicas) {
      const hangs = sightings.some((found) => found.subject === subject && found.broken.id === "app.rollout-finishes")
      const isBlocked = outcome.problems.some(
        ({ dependsOn, id }) => id === "app.drain-finishes" && dependsOn?.includes(subject)
      )
      add(subject, {
        replicas: { ...replicas, isStuck: replicas.isStuck || hangs },
        trace,
        ...(isBlocked && { isBlocked })
      })
    }
    for (const [subject, requests] of outcome.requests) add(subject, { requests, trace })
  }
  // A Service follows the workload of its name.
  const order = ({ subject }: Row): string => `${subject.split(" ")[1]} ${Number(subject.startsWith("Service "))}`
  return [...rows].map(([subject, under]) => ({ subject, under })).sort((a, b) => (order(a) < order(b) ? -1 : 1))
}
