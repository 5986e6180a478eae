/** The objects and claims that the cases of the disruption controller share. */
import { create, type Fields, held, kept, labelled, named, type Steps } from "#harness/generate/sessions/steps.ts"
import { counted, own, patchStatus } from "#properties/cases/objects.ts"
import type { Counts } from "#properties/cases/outcomes.ts"
import { createWorkload, webPod } from "#properties/cases/components/shared/workloads.ts"
import type { SessionStep } from "#model/events/operations/sessions.ts"

export const budgets = "poddisruptionbudgets"
export const budget = (spec: Fields = { minAvailable: 1 }): SessionStep =>
  create(budgets, named("web", { spec: { selector: { matchLabels: labelled("web") }, ...spec } }))
export const twoPods = [webPod("first"), webPod("second")]
export const guarded = [budget(), ...twoPods]
export const reporting = (status: Fields): Counts => counted(budgets, 1, { status })
export const allowing = (disruptionsAllowed: number, status: Fields = {}): Counts => {
  const condition = { type: "DisruptionAllowed", status: disruptionsAllowed > 0 ? "True" : "False" }
  return reporting({ disruptionsAllowed, conditions: [condition], ...status })
}
export const syncFailed = { conditions: [{ status: "False", reason: "SyncFailed" }] }
export const threeReplicas = createWorkload("deployments", { replicas: 3 })
export const oneSpare = { maxUnavailable: 1 }
export const controlledBy = (apiVersion: string, kind: string): Fields => ({
  ...held,
  ownerReferences: [{ apiVersion, kind, name: "other", uid: own("uid"), controller: true }]
})
export const clock = kept("clock", create("configmaps", named("clock")))
export const clockTime = "{{clock.metadata.creationTimestamp}}"
export const noteEviction = (pod: string): Steps => [
  clock,
  patchStatus(budgets, "web", {
    disruptionsAllowed: 0,
    conditions: [{ type: "DisruptionAllowed", status: "False", reason: "InsufficientPods" }],
    disruptedPods: { [pod]: clockTime }
  })
]
