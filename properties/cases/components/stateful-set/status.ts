/** The cases about single fields of a StatefulSet's status. */
import { after } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import { overwrittenFields } from "#properties/cases/components/shared/overwritten-status.ts"
import { hasRevision, revisions } from "#properties/cases/components/shared/revisions.ts"
import { brokenImage } from "#properties/cases/components/shared/workloads.ts"
import { resource, rollOut, set, withStatus } from "#properties/cases/components/stateful-set/steps.ts"
import { counted, gated, setReady } from "#properties/cases/objects.ts"
import { checking } from "#properties/cases/requirements.ts"

const oneOfTwoReady = [set({}, gated()), after(8_000, setReady("web-0", true))]

export const statusFields: ReadonlyArray<Situation> = [
  ...checking(
    ["sts.status/write"],
    [
      ...overwrittenFields(resource, oneOfTwoReady, {
        replicas: [3, 2],
        readyReplicas: [2, 1],
        availableReplicas: [0, 1],
        currentReplicas: [1, 2],
        updatedReplicas: [1, 2]
      }),
      ...overwrittenFields(resource, [set({ replicas: 0 })], { updateRevision: ["other", { $startsWith: "web-" }] })
    ]
  ),
  {
    name: "An update whose only pod is not ready is not complete, and keeps the current revision",
    checks: ["sts.status/complete", "sts.history/in-use", "sts.status/revisions"],
    given: [set({ replicas: 1, revisionHistoryLimit: 0 })],
    when: [rollOut(brokenImage)],
    ends: [
      ...withStatus({ currentReplicas: 0, updatedReplicas: 1 }),
      ...counted(revisions, 2),
      ...hasRevision(1, "web:1")
    ]
  }
]
