/** Checks the limits of the Job controller's exemptions. */
import { describe, expect, it } from "vitest"
import { properties } from "#properties/kubernetes/controllers/job.ts"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"
import { externalActor } from "#properties/framework/history/clients.ts"
import { objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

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

it("a replacement may continue the counts of either failed pod of its index only if the two are equal", () => {
  const labels = { app: "work" }
  const spec = { containers: [{ name: "main", image: "work:1" }], restartPolicy: "Never" }
  const job = objectOf("Job", "work", {
    spec: {
      completionMode: "Indexed", completions: 1, parallelism: 1, backoffLimit: 99, backoffLimitPerIndex: 9,
      selector: { matchLabels: labels }, template: { metadata: { labels }, spec }
    }
  })
  const pod = (name, phase, { counted, ignored }) => objectOf("Pod", name, { spec, status: { phase } }, {
    ...ownedBy("Job", "work"),
    labels,
    finalizers: ["batch.kubernetes.io/job-tracking"],
    annotations: {
      "batch.kubernetes.io/job-completion-index": "0",
      "batch.kubernetes.io/job-index-failure-count": String(counted),
      ...ignored && { "batch.kubernetes.io/job-index-ignored-failure-count": String(ignored) }
    }
  })
  const replacing = (second, replacement) => new Outcomes({ isExternal: true })
    .put(0, "jobs", job)
    .put(0, "pods", pod("first", "Failed", { counted: 1 }), pod("second", "Failed", second))
    .write(600_000, "create", "pods", pod("third", "Pending", replacement), externalActor)
    .check("job.one-pod-per-index")

  expect(replacing({ counted: 0, ignored: 1 }, { counted: 1, ignored: 1 })).toBe("held")
  expect(replacing({ counted: 0, ignored: 1 }, { counted: 2 })).toBe("held")
  expect(replacing({ counted: 0, ignored: 2 }, { counted: 2 })).toContain("job-index-failure-count")
})
