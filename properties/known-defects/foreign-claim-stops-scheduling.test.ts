import { expect, it } from "vitest"
import { History } from "#properties/framework/history.ts"
import { refOf } from "#properties/framework/object-ref.ts"
import { foreignClaimStopsScheduling } from "#properties/known-defects/foreign-claim-stops-scheduling.ts"
import { Commits, lined } from "#properties/testing/history.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf } from "#properties/testing/outcomes.ts"

const hasCause = ({ allocatable = { count: 2 }, owner = "other", reason = "SchedulerError" }) => {
  const waiting = objectOf("Pod", "web", {
    spec: { containers: [], volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] },
    status: { conditions: [{ type: "PodScheduled", status: "False", reason }] }
  })
  const spec = { nodeName: "one", containers: [], volumes: [{ name: "data", ephemeral: {} }] }
  const ownerReferences = [{ kind: "Pod", name: owner, uid: owner, controller: true }]
  const drivers = [{ name: "disks", allocatable }]
  const commits = new Commits()
  const history = new History()
  const events = [
    commits.put(0, "csinodes", objectOf("CSINode", "one", { spec: { drivers } }, { namespace: undefined })),
    commits.put(0, "persistentvolumeclaims", objectOf("PersistentVolumeClaim", "first-data", {}, { ownerReferences })),
    commits.put(0, "pods", objectOf("Pod", "first", { spec, status: {} })),
    commits.put(1, "pods", waiting)
  ]
  for (const line of lined(events)) history.onEvent(line)
  return foreignClaimStopsScheduling.cause({ id: "", objects: [refOf(waiting)] }, history)
}

it("a waiting pod is known only after an error, beside a foreign PVC on a node with a limit", () => {
  expect(hasCause({})).toBe(true)
  expectNearMiss("foreign-claim-stops-scheduling", hasCause({ owner: "first" })).toBe(false)
  expect(hasCause({ reason: "Unschedulable" })).toBe(false)
  expect(hasCause({ allocatable: {} })).toBe(false)
})
