import { expect, it } from "vitest"
import { epoch_ms } from "#model/limits.ts"
import { scheduleOf } from "#model/objects/cron-schedule.ts"
import { timeOf } from "#model/objects/time.ts"
import { ofType, runScript } from "#properties/testing/scripted-cluster.ts"

it.each([
  ["@hourly", "UTC", "2026-01-01T01:00:00Z"], ["@every 1m30s", "UTC", "2026-01-01T00:01:30Z"],
  ["0 9 * * ?", "Asia/Kolkata", "2026-01-01T03:30:00Z"], ["5/20 0 13 * FRI", "UTC", "2026-01-02T00:05:00Z"],
  ["0 0 * * 7", "UTC", "end of range (7) above maximum (6): 7"],
  ["* * * *", "UTC", "expected exactly 5 fields, found 4: [* * * *]"]
])("the schedule %s in %s gives %s", (text, zone, expected) => {
  const next = scheduleOf(text, zone)
  expect(typeof next === "string" ? next : timeOf(next(epoch_ms))).toBe(expected)
})

it.each([["Allow", 3, 0], ["Forbid", 1, 0], ["Replace", 3, 2]] as const)(
  "%s creates %i Jobs that never finish, and deletes %i", (concurrencyPolicy, created, deleted) => {
    const lines = runScript({ topology: { resources: ["cronjobs"] }, until_ms: 190_000,
      calls: (api) => api.create("cronjobs", { metadata: { name: "report", namespace: "default" },
        spec: { schedule: "* * * * *", concurrencyPolicy, jobTemplate: { spec: { template: {
          spec: { restartPolicy: "Never", containers: [{ name: "main", image: "job" }] } } } } } }) })
    const names = (type: string) => ofType(lines, type)
      .flatMap(({ event }: any) => event.resource === "jobs" ? [event.object.metadata.name] : [])
    const all = ["report-29453761", "report-29453762", "report-29453763"]
    expect([names("object.created"), names("object.deleted")]).toEqual([all.slice(0, created), all.slice(0, deleted)])
  })
