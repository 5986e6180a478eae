/** The resilience table: for each workload and Service, the worst that was measured under each kind of disruption. */
import type { Replicas, Requests } from "#properties/application/availability.ts"
import type { Condition } from "#properties/harness/application/flags.ts"
import type { Outcome } from "#properties/harness/application/trial.ts"

export type Cell = ({ readonly replicas: Replicas } | { readonly requests: Requests }) & {
  /** The trace of the run in which it was measured. */
  readonly trace: string
}
export interface Row {
  /** "Deployment shop/web". */
  readonly subject: string
  readonly under: Readonly<Partial<Record<Condition, Cell>>>
}

/** Compared from left to right. */
const badness = (cell: Cell): ReadonlyArray<number> => "replicas" in cell
  ? [Number(cell.replicas.isStuck), -cell.replicas.fewest, cell.replicas.outage_ms]
  : [cell.requests.outage_ms, cell.requests.failed]
const isWorse = (cell: Cell, other: Cell | undefined): boolean => other === undefined
  || (badness(cell).map((value, i) => value - badness(other)[i]!).find((difference) => difference !== 0) ?? 0) > 0

export const resilienceOf = (
  runs: ReadonlyArray<{ readonly condition: Condition; readonly outcome: Outcome; readonly trace: string }>
): ReadonlyArray<Row> => {
  const rows = new Map<string, Partial<Record<Condition, Cell>>>()
  for (const { condition, outcome, trace } of runs) {
    const cells = [...outcome.replicas.map(([subject, replicas]) => [subject, { replicas, trace }] as const),
      ...outcome.requests.map(([subject, requests]) => [subject, { requests, trace }] as const)]
    for (const [subject, cell] of cells) {
      const under = rows.get(subject) ?? {}
      rows.set(subject, isWorse(cell, under[condition]) ? { ...under, [condition]: cell } : under)
    }
  }
  // A Service follows the workload of its name.
  const order = (subject: string): string => `${subject.split(" ")[1]} ${Number(subject.startsWith("Service "))}`
  return [...rows].map(([subject, under]) => ({ subject, under }))
    .sort((a, b) => order(a.subject) < order(b.subject) ? -1 : 1)
}
