/** The fields of a status that no rule decides. */
import { expect, it } from "vitest"
import { objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

it("a CronJob records the completion of a Job that leaves its active list", () => {
  const completionTime = "2026-01-01T00:01:00Z"
  const verdictOf = (status: object, ofJob: object = {}) =>
    new Outcomes()
      .put(0, "cronjobs", objectOf("CronJob", "tick", { status: { active: [{ uid: "job" }] } }))
      .put(60_000, "jobs", objectOf("Job", "job", { status: { completionTime } }, ofJob))
      .write(61_000, "update", "cronjobs", objectOf("CronJob", "tick", { status }))
      .check("cron-job.last-success-recorded")
  expect(verdictOf({ lastSuccessfulTime: completionTime })).toBe("held")
  expect(verdictOf({ lastSuccessfulTime: "2026-01-01T00:00:59Z" })).toContain(`expected ${completionTime}`)
  expect(verdictOf({})).toContain("is absent")
  expect(verdictOf({}, { deletionTimestamp: completionTime })).toBe("untested")
})

it("a StatefulSet's currentRevision changes only at the end of a rollout, or if the cache may lack it", () => {
  const labels = { app: "db" }
  const setWith = (status: object) =>
    objectOf("StatefulSet", "db", { spec: { selector: { matchLabels: labels } }, status })
  const verdictOf = (updatedReplicas: number, readyReplicas: number, created_ms = 0) =>
    new Outcomes()
      .put(0, "statefulsets", setWith({ currentRevision: "old" }))
      .put(
        created_ms,
        "controllerrevisions",
        objectOf("ControllerRevision", "old", {}, { labels, ...ownedBy("StatefulSet", "db") })
      )
      .write(
        60_000,
        "update",
        "statefulsets",
        setWith({ currentRevision: "new", replicas: 2, updatedReplicas, readyReplicas })
      )
      .check("stateful-set.current-revision-kept")
  expect(verdictOf(2, 2)).toBe("held")
  expect(verdictOf(1, 2)).toContain("1 updated")
  expect(verdictOf(2, 1)).toContain("1 Ready")
  expect(verdictOf(1, 2, 59_000)).toBe("untested")
})
