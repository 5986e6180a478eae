import { expect, it } from "vitest"
import { judging } from "#harness/options/checks.ts"
import { run } from "#harness/run.ts"
import { controlPlaneCases } from "#properties/cases/control-plane.ts"
import { activities } from "#properties/cases/control-plane/activities.ts"
import { inputOf } from "#harness/suite/input.ts"
import { runsOf } from "#harness/suite/sharing.ts"
import { outcomeProperties } from "#properties/outcome.ts"
import { sampleOf } from "#properties/testing/sample.ts"

const runs = runsOf(controlPlaneCases(), "virtual")

it("the activities under one disturbance share a run, on etcd's members", () => {
  expect(new Set(runs.map(({ length }) => length))).toEqual(new Set([activities.length]))
  expect(runs.filter((cases) => "store" in inputOf(cases, 1).topology)).toEqual([])
})

it.each(sampleOf(runs, 3).map((cases) => [cases[0].name.split(", while")[0], cases]))(
  "%s: each fault is injected, each activity ends, and all checks hold",
  (_, cases) => {
    const input = inputOf(cases, 1)
    const injected = new Set()
    const outcomes = []
    const elected = []
    const listen = ({ actor, event }) => {
      if (event.type === "elector.acquired") elected.push(actor)
      if (event.type === "fault.injected") injected.add(event.fault.id)
      if (event.type === "operation.completed") outcomes.push(event.outcome)
    }
    const { options } = judging()
    const { broken, undecided } = run(input, {
      ...options,
      properties: [...options.properties, ...outcomeProperties],
      listen
    })
    expect({ violated: broken?.message, undecided }).toEqual({ undecided: [] })
    expect([injected.size, new Set(outcomes)]).toEqual([cases[0].faults.length, new Set(["ok"])])
    // The faults of an election are aimed at these.
    if (cases[0].topic === "leader-election") {
      expect(elected.slice(0, 2).toSorted()).toEqual(["controller-manager/0", "scheduler/0"])
    }
  }
)
