/** Chooses the cells of the resilience table that a change of the manifests could improve, and explains them. */
import type { RequirementName } from "#model/events/steps.ts"
import { type Condition, conditions } from "#harness/manifests/application/flags.ts"
import type { Cell, Row } from "#harness/modes/manifests/resilience.ts"

export interface WorstCell {
  readonly subject: string
  /** The columns in which the subject has this harm. The cause is that of the first. */
  readonly columns: ReadonlyArray<Condition>
  readonly cause: string
  /** The requirement that makes the harm a violation. */
  readonly requirement: RequirementName
}

/** From the worst harm to the least. */
const ranking: ReadonlyArray<RequirementName> = ["recovers", "available", "no-failed-requests", "steady"]

export const isLoss = (condition: Condition): boolean => condition === "node" || condition === "zone"

const requirementFor = (cell: Cell, condition: Condition): RequirementName | undefined => {
  // A finding explains a violation, and the deletion of all pods stops any application.
  if (cell.failure === "violated" || cell.isBlocked === true || condition === "restart") return undefined
  if ("requests" in cell) return cell.requests.failed > 0 && !isLoss(condition) ? "no-failed-requests" : undefined
  const { before, fewest, isStuck } = cell.replicas
  if (isStuck && (isLoss(condition) || condition === "drain")) return "recovers"
  if (fewest === 0) return "available"
  return condition === "reapply" && fewest < before ? "steady" : undefined
}

const outageOf_ms = (cell: Cell): number => ("requests" in cell ? cell.requests : cell.replicas).outage_ms

/** The worst first. The loss of a node and that of its zone count as one. */
export const worstCells = (rows: ReadonlyArray<Row>): ReadonlyArray<WorstCell> => {
  const harmed = rows.flatMap(({ subject, under }) =>
    conditions.flatMap((condition) => {
      const cell = under[condition]
      const requirement = cell && requirementFor(cell, condition)
      if (cell?.cause === undefined || requirement === undefined) return []
      return { subject, condition, cause: cell.cause, requirement, outage_ms: outageOf_ms(cell) }
    })
  )
  const groups = Map.groupBy(
    harmed,
    ({ cause, condition, requirement, subject }) => `${subject} ${requirement} ${isLoss(condition) ? "" : cause}`
  )
  return [...groups.values()]
    .map((group) => ({ ...group[0]!, columns: group.map(({ condition }) => condition) }))
    .toSorted((a, b) => ranking.indexOf(a.requirement) - ranking.indexOf(b.requirement) || b.outage_ms - a.outage_ms)
}
