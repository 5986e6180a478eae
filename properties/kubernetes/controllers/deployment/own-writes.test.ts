/** Writes of a Deployment controller that follows the steps, and differs from Kubernetes where they allow it. */
import { expect, it } from "vitest"
import { annotation } from "#model/controllers/deployment/set-rules.ts"
import { statusWrites } from "#model/controllers/deployment/status.ts"

const prefix = "deployment.kubernetes.io/"
const template = { metadata: { labels: { app: "web" } }, spec: { containers: [{ name: "main", image: "web:1" }] } }
const strategy = { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } }
const deployment = { metadata: { name: "web", generation: 2 }, spec: { replicas: 1, strategy, template }, status: {} }
const setWith = (annotations) => ({
  metadata: { name: "web-1", uid: "set", creationTimestamp: "2026-01-01T00:00:00Z", annotations },
  spec: { replicas: 2, template },
  status: { replicas: 1, readyReplicas: 1, availableReplicas: 1 }
})

it("a status may count the size that its sync has written, but no size that is only planned", () => {
  const sets = [setWith({ [`${prefix}desired-replicas`]: "2", [`${prefix}max-replicas`]: "3" })]
  const isAllowed = (resized, unavailableReplicas) => {
    const status = { ...sets[0].status, observedGeneration: 2, updatedReplicas: 1, unavailableReplicas }
    return statusWrites.reportsReplicaSets.hasCounts.holds({ deployment, sets, resized }, { after: { status } })
  }
  expect([0, 1, 2].map((count) => isAllowed(["set"], count))).toEqual([true, true, false])
  expect([0, 1, 2].map((count) => isAllowed([], count))).toEqual([false, true, false])
})

it("a missing revision-history is reported as that, and not as a wrong revision", () => {
  const [before, set] = ["", "1"].map((revision) => setWith({ [`${prefix}revision`]: revision }))
  expect(annotation.setsOnlyAnnotations.difference({ deployment, sets: [before] }, { before, set })).toEqual({
    field: `metadata.annotations.${prefix}revision-history`,
    found: "absent",
    expected: '""'
  })
})
