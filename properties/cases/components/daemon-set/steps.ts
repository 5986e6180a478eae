/** The steps and counts of the DaemonSet suite. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { type Fields, podSpecWith } from "#harness/generate/sessions/steps.ts"
import { caseId } from "#properties/cases/case.ts"
import { createWorkload, setImage } from "#properties/cases/components/shared/workloads.ts"
import { change, counted, own, ownWorker, reserved, toleratesReserved } from "#properties/cases/objects.ts"
import type { Counts } from "#properties/cases/outcomes.ts"

export const resource = "daemonsets"
export const a = own("a")
export const ofCase = { "plimsoll.test/case": caseId }
export const workers = ["a", "b"].map((name) => ownWorker(name, { labels: ofCase }))

export const set = (spec: Fields = {}, podSpec: Fields = podSpecWith()): SessionStep =>
  createWorkload(resource, spec, { nodeSelector: ofCase, tolerations: [toleratesReserved], ...podSpec })
export const rollOut = (image = "web:2"): SessionStep => setImage(resource, image)
export const rolling = (maxSurge: number | string, maxUnavailable: number | string): Fields => ({
  updateStrategy: { rollingUpdate: { maxSurge, maxUnavailable } }
})
export const setTaints = (...effects: ReadonlyArray<string>): SessionStep =>
  change("nodes", a, { taints: [reserved, ...effects.map((effect) => ({ key: "maintenance", effect }))] })
export const withStatus = (status: Fields): Counts => counted(resource, 1, { status })
/** That many nodes should have a pod, and each has one. */
export const pods = (count: number): Counts => [
  ...counted("pods", count),
  ...withStatus({ desiredNumberScheduled: count, currentNumberScheduled: count, numberMisscheduled: 0 })
]
export const podsOnA = (count: number): Counts => counted("pods", count, { spec: { nodeName: a } })
