import { expect, it } from "vitest"
import { defaultIn, gateDefaults } from "#harness/dev/kubernetes/gates.ts"

it("a default that needs a minimum compatibility version applies one release after that version", () => {
  const specs = [
    { version: "1.35", default: false },
    { version: "1.35", default: true, minCompatibilityVersion: "1.35" }
  ]
  expect(["1.34", "1.35", "1.36"].map((release) => defaultIn(specs, release))).toEqual([false, false, true])
  expect(defaultIn([{ version: "1.35", default: true }], "1.35")).toBe(true)
})

it("a gate that is added with an earlier default has that default in the releases before it", () => {
  const listing = (specs) =>
    JSON.stringify(Object.entries(specs).map(([name, versionedSpecs]) => ({ name, versionedSpecs })))
  const added = {
    OldBehaviour: [
      { version: "1.0", default: true },
      { version: "1.35", default: false }
    ],
    NewBehaviour: [{ version: "1.35", default: true }]
  }
  const sources = [
    { release: "1.34", text: () => listing({}) },
    { release: "1.35", text: () => listing(added) }
  ]
  expect(gateDefaults(sources)).toEqual({ NewBehaviour: ["1.35"], OldBehaviour: ["1.34"] })
})
