import { expect, it } from "vitest"
import { ownershipMatchesSelector } from "#properties/kubernetes/controller/selectors.ts"
import { shortInput } from "#harness/dev/strength/near-misses/near-miss.ts"
import { create, createPod, labelled, workload } from "#harness/generate/sessions/steps.ts"
import { run } from "#harness/run.ts"

const steps = [
  createPod("orphan", undefined, { labels: labelled("web") }),
  create("replicasets", workload("web", { replicas: 1 }))
]

const violationWith = (controllers, parts = {}) => {
  const input = shortInput({
    operations: [{ at_ms: 5_000, type: "api.session", topic: "replicaSet.adoption", steps }],
    safety_ms: 10_000,
    topology: { controllers: ["serviceaccount-controller", ...controllers] }
  })
  return run(input(), { properties: [ownershipMatchesSelector], parts }).broken?.message
}

it("a run that leaves the ReplicaSet controller out owes no adoption", () => {
  expect(violationWith([])).toBeUndefined()
})

it("a run that lists the ReplicaSet controller owes one", () => {
  const controllers = ["replicaset-controller"]
  expect(violationWith(controllers)).toBeUndefined()
  expect(violationWith(controllers, { replicaSet: { handlesAdd: () => false } })).toContain("orphan has no controller")
})
