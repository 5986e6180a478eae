/** What a search of views finds wrong with a scheduler's decision. */
import type { Exemption } from "#properties/framework/property.ts"

export interface UnmetConditions {
  /** Their names in model/scheduler/decision.ts. */
  readonly conditions: ReadonlyArray<string>
  readonly found: string
}

/** Its text follows the name of the pod in the message. */
export type Problem = string | UnmetConditions

export const isProblem = (result: true | Problem | Exemption | undefined): result is Problem =>
  typeof result === "string" || (typeof result === "object" && "conditions" in result)

export const textOf = (problem: Problem): string => (typeof problem === "string" ? problem : problem.found)
