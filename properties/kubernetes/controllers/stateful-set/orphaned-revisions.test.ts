import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { sessionRun } from "#harness/generate/session-run.ts"
import {
  after,
  create,
  held,
  labelled,
  named,
  patch,
  released,
  remove,
  workload
} from "#harness/generate/sessions/steps.ts"
import { run } from "#harness/run.ts"

it("a terminating StatefulSet deletes no revision that it has not adopted", () => {
  const set = { ...workload("db", { revisionHistoryLimit: 0 }), metadata: { name: "db", ...held } }
  const steps = [
    create("statefulsets", set),
    after(5_000, remove("statefulsets", "db")),
    after(5_000, create("controllerrevisions", named("db-old", { revision: 1, data: {} }, { labels: labelled("db") }))),
    after(5_000, patch("statefulsets", "db", { metadata: { labels: labelled("touched") } })),
    after(5_000, patch("statefulsets", "db", released))
  ]
  const input = sessionRun("statefulSet.identity", 1)
  const operations = [{ ...input.operations[0], steps }]
  const { broken, verdict } = run({ ...input, operations }, { properties })
  expect(broken?.message ?? verdict).toBe("held")
})
