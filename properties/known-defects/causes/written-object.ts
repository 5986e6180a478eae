/** Finds the object of a finding about a loop of writes, which may name it only in a request. */
import type { Objects } from "#model/kinds.ts"
import type { History } from "#properties/framework/history.ts"
import { type Finding, objectOf } from "#properties/framework/property/known-defect.ts"

export const writtenObjectOf = <R extends "pods" | "resourceclaims">(
  finding: Finding,
  history: History,
  resource: R
): Objects[R] | undefined => {
  const event = finding.line?.event
  if (event?.type !== "request.sent") return objectOf(finding, history, resource) as Objects[R] | undefined
  if (event.resource !== resource) return undefined
  for (const { object } of history.now[resource].history(event.key)) if (object) return object as Objects[R]
  return undefined
}
