import { describe, expect, it } from "vitest"
import { agrees, compare, decisions, byProperties, scheduler } from "#harness/dev/fidelity/scheduler-decisions.ts"

describe("the decisions of a real kube-scheduler", () => {
  it.each([["the simulated scheduler", scheduler], ["its properties", byProperties]])("are those of %s", (_, by) => {
    const compared = decisions().map((one) => compare(one, by)).filter((one) => one !== undefined)
    expect(compared.length).toBeGreaterThan(500)
    expect(compared.filter((one) => !agrees(one))).toEqual([])
  })
})
