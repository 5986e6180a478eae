import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { planOf, secondsFor, toolsOf } from "./gate-plan.ts"
import { alwaysRun, isTestIn, reasonsAfter, subjects } from "./test-subjects.ts"
import { tiersIn } from "./test-tiers.ts"
import { toolSeconds, toolsFor } from "./test-tools.ts"

const budget = { seconds: 100, cores: 2, toolSeconds: { cheap: 20, slow: 80, costly: 190 } }
const many = (reason, count, tools = []) =>
  Array.from({ length: count }, (_, index) => ({ file: `${reason}-${index}`, seconds: 10, tools, reason }))
const countsOf = (plan) =>
  ["edited", "declared", "rotating"].map((one) => plan.filter(({ reason }) => reason === one).length)

it("takes the tests of the change, and fills the budget with others", () => {
  const plan = planOf([...many("rotating", 50), ...many("declared", 4), ...many("edited", 2)], "a", budget)
  expect([countsOf(plan), secondsFor(plan, budget)]).toEqual([[2, 4, 14], 100])
})

it("keeps a part of the budget for the rotation, unless nothing rotates", () => {
  const ofChange = [...many("declared", 50), ...many("edited", 2)]
  expect(countsOf(planOf([...ofChange, ...many("rotating", 50)], "a", budget))).toEqual([2, 13, 5])
  expect(countsOf(planOf(ofChange, "a", budget))).toEqual([2, 18, 0])
})

it("counts a tool once, and leaves out a file that is too long with its tools or alone", () => {
  const long = { file: "long", seconds: 101, tools: [], reason: "edited" }
  const plan = planOf([long, ...many("declared", 1, ["costly"]), ...many("rotating", 50, ["cheap"])], "a", budget)
  expect([countsOf(plan), toolsOf(plan)]).toEqual([[0, 0, 18], ["cheap"]])
})

it("gives a commit one plan, and reaches every file over several commits", () => {
  const files = many("rotating", 60)
  expect(planOf(files.toReversed(), "a", budget)).toEqual(planOf(files, "a", budget))
  expect(new Set(Array.from({ length: 30 }, (_, commit) => planOf(files, `${commit}`, budget)).flat()).size).toBe(60)
})

it("installs a costly tool for the rotation at some commits, but not at most", () => {
  const files = [
    ...many("rotating", 30),
    ...many("rotating", 30, ["slow"]).map((one) => ({ ...one, file: `${one.file}-slow` }))
  ]
  const plans = Array.from({ length: 30 }, (_, commit) => planOf(files, `${commit}`, budget))
  const installations = plans.filter((plan) => toolsOf(plan).includes("slow")).length
  expect([installations > 0, installations < 15]).toEqual([true, true])
})

it.each([
  ["properties/harness/modes/judge/check.ts", "properties/harness/modes/judge/check.test.ts", "edited"],
  [
    "properties/harness/manifests/render/helm.ts",
    "properties/harness/manifests/gitops.integration.test.ts",
    "declared"
  ],
  ["properties/harness/manifests/render/helm.ts", "properties/harness/dev/strength/blame.test.ts", "rotating"],
  ["properties/kubernetes/kubelet/waits.ts", "properties/harness/dev/strength/blame.test.ts", "declared"],
  ["model/kubelet.ts", "properties/kubernetes/kubelet/behaviour.test.ts", "declared"],
  ["model/kubelet.ts", "properties/harness/manifests/gitops.integration.test.ts", "rotating"]
])("after a change of %s, %s is %s", (changed, test, reason) => {
  expect(reasonsAfter([changed])(test)).toBe(reason)
})

it("the tables name only tests and tools that exist", () => {
  const tiers = [...tiersIn(".")]
  const patterns = new Set([...alwaysRun, ...subjects.flatMap(({ tests }) => tests)])
  expect([...patterns].filter((pattern) => !tiers.some(([file]) => isTestIn(file, [pattern])))).toEqual([])
  const needed = new Set(tiers.flatMap(([file, tier]) => toolsFor(file, tier)))
  expect(needed).toEqual(new Set(Object.keys(toolSeconds)))
  const installer = readFileSync(".ci/install-tools", "utf8")
  expect([...needed].filter((tool) => !installer.includes(` ${tool.replace(/\/.*/, "/*")})`))).toEqual([])
})
