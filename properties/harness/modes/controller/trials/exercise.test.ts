import { expect, it } from "vitest"
import { parseFaults, parseRequirements } from "#harness/manifests/application/flags.ts"
import { ignoresWorkload } from "#harness/modes/controller/trials/exercise.ts"
import { trialWorkload } from "#harness/modes/controller/trials/workload.ts"

const workload = {
  initial: [{ metadata: { name: "orders" } }],
  steps: [{ type: "scale" }],
  checks: {}
}
const step = (writes, state = []) => ({ writes, state, changed: ["databases.example.com"] })
const owned = { key: "secrets default/password", fields: new Map([["metadata.owners[]", "Database orders"]]) }

it.each([
  ["writes only its own settings", [step(["create configmaps default/settings"]), step([])], true],
  ["writes after a later step", [step([]), step(["create configmaps default/settings"])], false],
  ["writes the workload's object", [step(["patch databases.example.com default/orders"]), step([])], false],
  ["creates a dependent", [step(["create secrets default/password"], [owned]), step([])], false]
])("knows whether a controller ignores its workload if it %s", (_, records, isIgnored) => {
  expect(ignoresWorkload(records, workload)).toBe(isIgnored)
})

it("applies a requirement with a condition only to the trials that have it", () => {
  const requirements = parseRequirements(["available:node", "steady"], parseFaults())
  const requiredWith = (type) => trialWorkload({ ...workload, requirements }, [{ type, step: 2 }]).checks.requires
  expect([requiredWith("lose-node"), requiredWith("downtime")]).toEqual([["available", "steady"], ["steady"]])
})
