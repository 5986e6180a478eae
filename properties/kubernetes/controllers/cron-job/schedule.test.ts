/** How long the first Job may wait after a change of the schedule. */
import { expect, it } from "vitest"
import { containerOf } from "#model/objects/programs.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { judging } from "#harness/options/checks.ts"
import { run } from "#harness/run.ts"

const template = { spec: { restartPolicy: "Never", containers: [{ name: "main", ...containerOf({ kind: "job" }) }] } }
const scheduled = (id, at_ms, schedule) => ({
  id,
  at_ms,
  type: "cronJob.create",
  name: "backup",
  spec: { schedule, jobTemplate: { spec: { template } } }
})

/** The events of a run in which the schedule changes at 231 s. The first new time is at 240 s. */
const eventsWith = (fault) => {
  const input = {
    seed: 1,
    topology: { etcds: 1, apiServers: 1, schedulers: 1, controllerManagers: 1, workers: [], resources: ["cronjobs"] },
    swarm: [],
    operations: [scheduled(1, 20_000, "0 5 * * *"), scheduled(2, 231_000, "* * * * *")],
    faults: [{ id: 3, ...fault }],
    choices: [],
    safety_ms: 310_000,
    core_ms: 0,
    healed_ms: 0
  }
  const lines = []
  run(input, { ...judging().options, properties: [], record: (line) => void lines.push(line) })
  return lines
}

const violationIn = (lines, edit = (event) => event) => {
  const monitors = new Monitors(properties.filter(({ id }) => id === "cron-job.due-job-started"))
  return lines.flatMap((line) => monitors.onEvent([{ ...line, event: edit(line.event) }]))[0]?.message
}

it("the first time may be skipped only if the watch of CronJobs is held until it has passed", () => {
  const hold = { type: "watch.hold", process: "controller-manager/0", resource: "cronjobs", duration_ms: 12_000 }
  const lines = eventsWith({ at_ms: 230_000, ...hold })
  const ofSecrets = (event) => (event.fault ? { ...event, fault: { ...event.fault, resource: "secrets" } } : event)
  expect(violationIn(lines)).toBeUndefined()
  expect(violationIn(lines, ofSecrets)).toContain("it was done late")
})

it("the first time may be skipped only if the controller's clock is far enough ahead to have passed it", () => {
  const lines = eventsWith({ at_ms: 10_000, type: "clock.jump", machine: "cp-0", by_ms: 12_000 })
  const bySecond = (event) => (event.type === "machine.clockJumped" ? { ...event, by_ms: 1_000 } : event)
  expect(violationIn(lines)).toBeUndefined()
  expect(violationIn(lines, bySecond)).toContain("it was done late")
})

it("the first Job may be late only by as much as the controller's clock is behind", () => {
  const lines = eventsWith({ at_ms: 10_000, type: "clock.jump", machine: "cp-0", by_ms: -12_000 })
  const bySecond = (event) => (event.type === "machine.clockJumped" ? { ...event, by_ms: -1_000 } : event)
  expect(violationIn(lines)).toBeUndefined()
  expect(violationIn(lines, bySecond)).toContain("it was done late")
})
