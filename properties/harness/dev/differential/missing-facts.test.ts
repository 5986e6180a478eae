/** Compares the simulator with the stored facts of real runs. */
import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { statusFor } from "#impl/kubelet/phase.ts"
import { isPair } from "#harness/dev/differential/facts.ts"
import { missingFacts } from "#harness/dev/differential/missing-facts.ts"
import { readFacts, storedFactsFile } from "#harness/dev/differential/real-facts.ts"
import { packageFile } from "#harness/package-files.ts"

const real = readFacts(storedFactsFile)

const only = (isKept) => ({
  ...real,
  shownBy: Object.fromEntries(Object.entries(real.shownBy).filter(([fact]) => isKept(fact)))
})

it("the simulator shows each fact about a single field, except those that the manual lists", () => {
  const manual = readFileSync(packageFile("docs/on-kubernetes.md"), "utf8")
  const missing = missingFacts(only((fact) => !isPair(fact)))
  expect(missing.filter((fact) => !manual.includes(`\`${fact}\``))).toEqual([])
})

it("a kubelet that reports no start time lacks that fact", () => {
  const fact = "pods.status.startTime is set"
  const first = { ...real, scenarios: [real.scenarios[real.shownBy[fact][0]]], shownBy: { [fact]: [0] } }
  const kubelet = { statusFor: (...given) => ({ ...statusFor(...given), startTime: undefined }) }
  expect(missingFacts(first)).toEqual([])
  expect(missingFacts(first, { kubelet })).toEqual([fact])
})
