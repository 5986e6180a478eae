import { expect, it } from "vitest"
import { staleGenerations } from "#harness/modes/controller/trials/checks/generations.ts"

it.each([
  ["Ready", 1, 1],
  ["Ready", 2, 0],
  ["Failed", 1, 0],
  ["Failed", 3, 1]
])(
  "an object of generation 2 that is %s with observedGeneration %i gives %i violations",
  (phase, observedGeneration, count) => {
    const ref = { kind: "Widget", name: "a" }
    const fields = new Map([["status.phase", phase]])
    const state = [{ ref, fields, resource: "widgets.example.com", isWritten: true, generation: 2, observedGeneration }]
    expect(staleGenerations({ state }, new Map([["Widget a", {}]]))).toHaveLength(count)
  }
)
