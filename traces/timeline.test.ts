import { expect, it } from "vitest"
import { stateText } from "#traces/timeline.ts"

it("leaves out a region that has no state", () => {
  expect(stateText({ life: "live", phase: undefined, binding: "bound" })).toBe("life: live, binding: bound")
})
