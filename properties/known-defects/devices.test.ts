/** Each known defect and obstacle of devices applies with its cause, and not to the nearest history without it. */
import { describe, expect, it } from "vitest"
import { History } from "#properties/framework/history.ts"
import { refOf } from "#properties/framework/object-ref.ts"
import { claimStatusesFlap } from "#properties/known-defects/claim-statuses-flap.ts"
import { deletedClaimNotReplaced } from "#properties/known-defects/deleted-claim-not-replaced.ts"
import { finishedPodReservedAgain } from "#properties/known-defects/finished-pod-reserved-again.ts"
import { Commits, lined } from "#properties/testing/history.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

const resourceClaims = [{ name: "gpu", resourceClaimName: "gpu" }]
const podWith = (status, meta = {}) =>
  objectOf("Pod", "web", { spec: { nodeName: "one", containers: [], resourceClaims }, status }, meta)
const reservedFor = [{ resource: "pods", name: "web", uid: "web" }]
const claimWith = (status, meta = {}) => objectOf("ResourceClaim", "gpu", { status }, meta)

const hasCause = (defect, subject, eventsOf) => {
  const history = new History()
  for (const line of lined(eventsOf(new Commits()))) history.onEvent(line)
  return defect.cause({ id: defect.breaks[0], objects: [refOf(subject)] }, history)
}

it("the names of a pod's claims flap only if one has replaced another", () => {
  const after = (...names) =>
    hasCause(claimStatusesFlap, podWith({}), (commits) =>
      [["a"], names].map((own) =>
        commits.put(0, "pods", podWith({ resourceClaimStatuses: own.map((name) => ({ name })) }))
      )
    )
  expectNearMiss("claim-statuses-flap", [after("b"), after("a", "b"), after()]).toEqual([true, false, false])
})

it("a missing claim is known only if the pod's own claim was deleted", () => {
  const deleted = (owner) =>
    hasCause(deletedClaimNotReplaced, podWith({}), (commits) => [
      commits.put(0, "pods", podWith({})),
      commits.put(0, "resourceclaims", claimWith({}, ownedBy("Pod", owner))),
      commits.drop(1, "resourceclaims", claimWith({}, ownedBy("Pod", owner)))
    ])
  expectNearMiss("deleted-claim-not-replaced", [deleted("web"), deleted("other")]).toEqual([true, false])
})

it("a needless reservation is known only if the claim's pod has finished", () => {
  const inPhase = (phase) =>
    hasCause(finishedPodReservedAgain, claimWith({}), (commits) => [
      commits.put(0, "pods", podWith({ phase })),
      commits.put(1, "resourceclaims", claimWith({ reservedFor }))
    ])
  expectNearMiss("finished-pod-reserved-again", [inPhase("Succeeded"), inPhase("Running")]).toEqual([true, false])
})

it("a claim that stays reserved is known only if a new list can have hidden the deletion of its pod", () => {
  const replacedBeforeListOf = (resource) => {
    const fault = { id: 1, type: "watch.hold", process: "controller-manager/external", resource: "pods" }
    const allocation = { devices: { results: [] } }
    return new Outcomes({ isExternal: true, resources: ["resourceclaims"] })
      .led()
      .put(0, "pods", podWith({}))
      .put(0, "resourceclaims", claimWith({ allocation, reservedFor }))
      .event(600_000, "world", { type: "fault.injected", fault })
      .drop(601_000, "pods", podWith({}))
      .put(601_000, "pods", objectOf("Pod", "web", { spec: { containers: [] } }, { uid: "next" }))
      .list(602_000, resource)
      .event(603_000, "world", { type: "fault.ended", fault })
      .check("resource-claim.claims-converge")
  }
  expect(replacedBeforeListOf("pods")).toBe("replaced-pod-keeps-claim")
  expectNearMiss("replaced-pod-keeps-claim", replacedBeforeListOf("nodes")).toContain("ResourceClaim default/gpu")
})

describe("a bound pod that does not start", () => {
  const driver = "gpu.example.com"
  const allocation = { devices: { results: [{ request: "gpu", driver, pool: "one", device: "d0" }] } }
  const ready = objectOf("Node", "one", { status: { conditions: [{ type: "Ready", status: "True" }] } })
  const pending = (status, device) => {
    const spec = { driver, nodeName: "one", pool: { name: "one", generation: 1 }, devices: [{ name: device }] }
    return new Outcomes({ isRecording: true })
      .put(0, "nodes", ready)
      .put(0, "resourceslices", objectOf("ResourceSlice", "one", { spec }, { namespace: undefined }))
      .put(0, "resourceclaims", claimWith(status))
      .put(0, "pods", podWith({ phase: "Pending" }))
      .check("scheduler.scheduled-pod-runs", 3_600_000)
  }

  it("is exempt only if its claim is not reserved, or its device is gone", () => {
    expect(pending({ allocation }, "d0")).toBe("claim-not-reserved")
    expectNearMiss("claim-not-reserved", pending({ allocation, reservedFor }, "d0")).toContain("Pod default/web")
    expect(pending({ allocation, reservedFor }, "d1")).toBe("device-gone")
    expectNearMiss("device-gone", pending({ allocation, reservedFor }, "d0")).toContain("Pod default/web")
  })
})
