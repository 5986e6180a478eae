/** The properties read timestamps relative to the run's own epoch. */
import { expect, it } from "vitest"
import { judging } from "#harness/options/checks.ts"
import { generateRun } from "#harness/generate.ts"
import { onlyAbout } from "#harness/generate/focus-areas.ts"
import { run } from "#harness/run.ts"

// A wrong epoch makes a deadline too early in one direction, and too late in the other.
const epochs = ["2031-07-19T13:47:23Z", "2019-03-05T02:11:41Z"]
const areas = [
  ["jobs", "jobs"], ["cronjobs", "cronjobs"], ["deployments", "deployments"], ["statefulsets", "statefulsets"],
  ["daemonsets", "daemonsets"], ["budgets", "poddisruptionbudgets"], ["quotas", "resourcequotas"],
  ["autoscalers", "horizontalpodautoscalers"]
] as const

it.each(areas)("generated runs about %s hold with another epoch", (area, resource) => {
  const created: Array<string> = []
  for (const [index, epoch] of epochs.entries()) {
    const input = generateRun(1, index, { weights: onlyAbout(area) })
    const { broken, verdict } = run({ ...input, topology: { ...input.topology, epoch_ms: Date.parse(epoch) } }, {
      ...judging().options,
      record: ({ event }) => {
        if (event.type !== "object.created" || event.resource !== resource) return
        created.push(event.object.metadata.creationTimestamp)
      }
    })
    expect([verdict, broken]).toEqual(["held", undefined])
  }
  expect(created.length).toBeGreaterThan(0)
  expect(created.filter((timestamp) => !/^(2031-07|2019-03)/.test(timestamp))).toEqual([])
})
