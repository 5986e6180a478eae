import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { readSavedInput, runInputOf } from "#harness/saved/stored.ts"
import { run } from "#harness/run.ts"

it("the last time of an irregular schedule replaces a Job only within the starting deadline", () => {
  const file = "traces/regressions/due-only-with-deadline.json"
  const lines = []
  run(runInputOf(readSavedInput(file).input, file), { properties: [], record: (line) => void lines.push(line) })
  const violationWith = (deadline_s) => {
    const changed = JSON.parse(JSON.stringify(lines), (key, value) =>
      key === "startingDeadlineSeconds" ? deadline_s : value
    )
    const monitors = new Monitors(properties.filter(({ id }) => id === "cron-job.job-deleted-only-by-policy"))
    return changed.flatMap((line) => monitors.onEvent([line]))[0]?.message
  }
  expect(violationWith(100)).toBeUndefined()
  expect(violationWith(30)).toContain("isDue")
})
