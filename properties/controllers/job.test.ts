/** Checks the limits of the exemptions that rely on the Job controller's own events. */
import { describe, expect, it } from "vitest"
import { expectationsTimeout_ms } from "#model/limits/controller.ts"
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
  it("does not postpone a decision after it has expired", () => {
    const property = named(properties, "job.outcome-written-with-counts")
    const countsAt = (at_ms: number) => {
      const commits = new Commits()
      return broken(property, [commits.put(0, "jobs", jobOf()), ...expects, syncs(at_ms),
        commits.put(at_ms, "jobs", jobOf({}, { failed: 1 }))])
    }
    expect(countsAt(expectationsTimeout_ms)).toBeUndefined()
    expect(countsAt(expectationsTimeout_ms + 1_000)).toContain("has exceeded its failure limit but lacks FailureTarget")
  })
})

it("a Job's sync is postponed only for a write that has not been observed", () => {
  const property = named(properties,
    "job.sync-matches-cache")
  const postponed = (wrote: number, seen: number) =>
    broken(property, [made, reports(3, seen), emits(3, { type: "sync.stale", resource: "pods", wrote, shown: 2 })])
  expect(postponed(3, 2)).toBeUndefined()
  expect(postponed(4, 2)).toContain("waits for pods to go from")
  expect(postponed(3, 3)).toContain("waits for pods to go from")
})

it("a Job deletes only the pods that it planned to delete", () => {
  const property = named(properties,
    "job.sync-matches-cache")
  const deletes = (uid: string) => {
    const commits = new Commits()
    return broken(property, [commits.put(0, "jobs", jobOf({ parallelism: 1, completions: 2 })),
      ...["u", "v"].map((one) => commits.put(0, "pods", podOf(one, one, {}, {}, { ownerReferences }))),
      [1, actor, { type: "reflector.reported", resource: "jobs", resourceVersion: 4 }, "jobs"], reports(1, 4), syncs(1),
      emits(1, { type: "sync.planned", creates: 0, deletes: ["u"], reports: true, acts: true }),
      emits(2, { type: "sync.wrote", verb: "delete", resource: "pods", uid })])
  }
  expect(deletes("u")).toBeUndefined()
  expect(deletes("v")).toContain("had not planned")
})

it("a failed creation exempts duplicate pods of that Job only", () => {
  const property = named(properties, "job.one-pod-per-index")
  const twinsAfter = (entity: string) => {
    const commits = new Commits()
    const annotations = { "batch.kubernetes.io/job-completion-index": "0" }
    return broken(property, [commits.put(0, "jobs", jobOf({ completionMode: "Indexed", completions: 2 })),
      emits(1, { type: "sync.failed", verb: "create", resource: "pods", reason: "unknown" }, entity),
      ...["u", "v"].map((uid) => commits.put(2, "pods", podOf(uid, uid, {}, {}, { annotations, ownerReferences })))])
  }
  expect(twinsAfter("job:default/work")).toBeUndefined()
  expect(twinsAfter("replicaset:default/web")).toContain("duplicates index 0 of u")
})

it("a Job may report no active pods only while a back-off may delay a missing one", () => {
  const reporting = (failed: object) => {
    const commits = new Commits()
    const spec = { parallelism: 2, completions: 2, backoffLimit: 6 }
    return broken(named(properties, "job.status-matches-recent-pods"), [
      commits.put(0, "jobs", jobOf(spec, { active: 2 })),
      commits.put(0, "pods", podOf("work-1", "u", {}, {}, { ownerReferences })),
      commits.put(0, "pods", podOf("work-2", "v", {}, { phase: "Failed" }, { ownerReferences })),
      commits.put(60_000, "jobs", jobOf(spec, failed))])
  }
  expect(reporting({ failed: 1 })).toBeUndefined()
  expect(reporting({})).toContain("matching no recent state")
})

it("a Job deletes its least advanced pod first, whatever the deletion cost", () => {
  const deleting = (uid: string) => {
    const commits = new Commits()
    const labels = { job: "work" }
    const pod = (name: string, restartCount: number, cost: string) => podOf(name, name, {},
      { containerStatuses: [{ restartCount }] },
      { ownerReferences, labels, annotations: { "controller.kubernetes.io/pod-deletion-cost": cost } })
    return broken(named(properties, "job.scale-down-order"), [
      commits.put(0, "jobs", jobOf({ selector: { matchLabels: labels } })),
      commits.put(0, "pods", pod("cheap", 0, "-5")), commits.put(0, "pods", pod("restarted", 3, "5")),
      [1, actor, { type: "reflector.reported", resource: "jobs", resourceVersion: 4 }, "jobs"], reports(1, 4), syncs(1),
      emits(1, { type: "sync.planned", creates: 0, deletes: [uid] })])
  }
  expect(deleting("restarted")).toBeUndefined()
  expect(deleting("cheap")).toContain("spares restarted, which restarted more often")
})
