/** The caches of a sync may advance while it reads an owner from the API server. */
import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/controllers/disruption.ts"
import { readSavedInput, runInputOf } from "#harness/saved/stored.ts"
import { run } from "#harness/run.ts"
import { Monitors } from "#harness/checks/monitors.ts"

it("allows the scale that an owner has after its adoption, but none that it never had", () => {
  const file = "traces/regressions/scale-cached-after-live-read.json"
  const lines = []
  run(runInputOf(readSavedInput(file).input, file), { properties: [], record: (line) => void lines.push(line) })
  const isUpdateOf = ({ event }, name) => event.type === "object.updated" && event.object.metadata.name === name
  const created = lines.findLast(
    ({ event }) => event.type === "object.created" && event.object.metadata.name === "shop-1-imitation"
  )
  const written = lines.find((line) => line.seq > created.seq && isUpdateOf(line, "budget-1"))
  const violationWith = (expectedPods) => {
    const changed = structuredClone(written)
    Object.assign(changed.event.object.status, { expectedPods, desiredHealthy: expectedPods - 2 })
    const monitors = new Monitors(properties.filter(({ id }) => id === "disruption.status-matches-recent-pods"))
    return [...lines.slice(0, written.seq), changed].flatMap((line) => monitors.onEvent([line]))[0]?.message
  }
  expect(written.event.object.status.expectedPods).toBe(2)
  expect(violationWith(2)).toBeUndefined()
  expect(violationWith(3)).toContain("hasCounts")
})
