/** Checks the limits of the exemptions that rely on the Job controller's own events. */
import { describe, expect, it } from "vitest"
import { properties } from "#properties/controllers/job.ts"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"

const actor = "controller-manager/0"
const emits = (at_ms: number, event: object, entity = "job:default/work"): Given => [at_ms, actor, event, entity]
const jobOf = (spec: object = {}, status: object = {}) => ({ kind: "Job",
  metadata: { name: "work", namespace: "default", uid: "j" },
  spec: { backoffLimit: 0, template: {}, ...spec }, status })
const ownerReferences = [{ kind: "Job", name: "work", uid: "j", controller: true }]
const syncs = (at_ms: number): Given => emits(at_ms, { type: "sync.began", uid: "j" })
const expects = [syncs(1), emits(1, { type: "expectations.set", creates: 1, deletes: 0 })]
const made = emits(2, { type: "sync.wrote", verb: "create", resource: "pods", uid: "u", revision: 3 })
const reports = (at_ms: number, resourceVersion: number): Given =>
  [at_ms, actor, { type: "reflector.reported", resource: "pods", resourceVersion }, "pods"]

describe("a Job's wait for expectations", () => {
  it("ends when its informer observes the creation", () => {
    const property = named(properties,
      "job.expectations-lowered-correctly")
    const commits = new Commits()
    const lines = [commits.put(0, "jobs", jobOf()), ...expects,
      commits.put(2, "pods", podOf("work-1", "u", {}, {}, { ownerReferences })), made,
      emits(3, { type: "sync.ended", outcome: "done" })]
    expect(broken(property, [...lines, emits(9, { type: "expectations.met" }), reports(9, 3), reports(20, 3)]))
      .toBeUndefined()
    expect(broken(property, [...lines, reports(9, 3), reports(20, 3)])).toContain("still waits")
  })
})
