import { globSync, readFileSync } from "node:fs"
import { basename } from "node:path"
import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { knownDefects } from "#properties/known-defects.ts"
import { operatorProperties } from "#properties/operator.ts"
import { recordedOnly } from "#properties/kubernetes/recorded-only.ts"
import { externalOnly } from "#properties/kubernetes/replaced.ts"
import { canOccur } from "#properties/framework/property/known-defect.ts"

it("each file of a known defect is registered under its name", () => {
  const files = globSync("properties/known-defects/*.ts", { exclude: ["**/*.test.ts", "**/registry.ts"] })
  expect(knownDefects.map(({ name }) => name)).toEqual(files.map((file) => basename(file, ".ts")).sort())
})

it("each known defect breaks properties that exist", () => {
  const ids = new Set([...properties, ...externalOnly, ...recordedOnly, ...operatorProperties].map(({ id }) => id))
  expect(knownDefects.filter(({ breaks }) => breaks.length === 0)).toEqual([])
  expect(knownDefects.flatMap(({ breaks }) => breaks).filter((id) => !ids.has(id))).toEqual([])
})

it("no property imports a known defect", () => {
  const exclude = [
    "**/*.test.ts",
    "properties/{cases,harness}/**",
    // The claims of the test cases name their defects, and this file requires the cause of each.
    "properties/outcome.ts",
    "properties/known-defects/**",
    "properties/known-defects.ts"
  ]
  const sources = globSync("properties/**/*.ts", { exclude })
  expect(sources.length).toBeGreaterThan(100)
  expect(sources.filter((file) => readFileSync(file, "utf8").includes("#properties/known-defects"))).toEqual([])
})

/** What a cause may take from the modules that decide a component's writes. */
const permitted = {
  // Each of these reads a field or two.
  accessors: ["availableOf", "foregroundFinalizer", "hasFailed", "isDeletedWith", "mayPreempt", "needsScale"],
  // These causes require that the rules hold in an earlier view, or for all other objects. They exempt nothing by them.
  "moved-slice-proxied": ["wrongChecks", "wrongRules"],
  "taint-not-synced": ["due"]
}

// The model and the simulator can share an error. A cause that calls the wrong rule would then exempt the violation.
it("no cause calls a rule of the model", () => {
  const fromRules = /^import \{([^}]*)\} from "#model\/[^"]*\b(?:rules|decision|due|sizes|bounds)\.ts"/gm
  const calls = globSync("properties/known-defects/**/*.ts", { exclude: ["**/*.test.ts"] }).flatMap((file) =>
    [...readFileSync(file, "utf8").matchAll(fromRules)]
      .flatMap(([, names]) => names.split(",").map((name) => name.trim()))
      .map((name) => ({ defect: basename(file, ".ts"), name }))
  )
  expect(calls.length).toBeGreaterThan(0)
  const isPermitted = ({ defect, name }) =>
    name.startsWith("type ") || [...permitted.accessors, ...(permitted[defect] ?? [])].includes(name)
  expect(calls.filter((call) => !isPermitted(call))).toEqual([])
})

it("a defect exempts no real component of a release that has fixed it", () => {
  const defect = knownDefects.find(({ name }) => name === "existing-job-not-found")
  const occursIn = (release) => canOccur(defect, { release, views: { isReal: () => true } })
  expect([undefined, "1.36", "1.37", "1.38"].map(occursIn)).toEqual([true, true, false, false])
})

it("a simulated defect ends with the release of the simulator, or of its real component", () => {
  const defect = { isSimulated: true, fixedIn: "1.37", components: ["scheduler"] }
  const occurs = (isReal, releases) => canOccur(defect, { ...releases, views: { isReal: () => isReal } })
  expect([occurs(false, {}), occurs(false, { simulatedRelease: "1.37" })]).toEqual([true, false])
  expect([occurs(true, { simulatedRelease: "1.37" }), occurs(true, { release: "1.37" })]).toEqual([true, false])
  expect(knownDefects.filter(({ components, fixedIn }) => fixedIn !== undefined && !components?.length)).toEqual([])
})
