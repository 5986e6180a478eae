/** A property whose premise is never true cannot fail. So each one must apply in a stored input or a situation. */
import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { always } from "#properties/framework/property.ts"
import { plantedInputs } from "#harness/cli/commands/regressions.ts"
import { rarePremises } from "#properties/testing/rare-premises.ts"
import { checkedOf } from "#harness/checks/cases.ts"
import { wholeCorpus } from "#harness/generate/corpus.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { Run } from "#harness/run.ts"
import { situationInput, writtenCases } from "#harness/suite/situations.ts"
import { runsOf } from "#harness/suite/sharing.ts"

/**
 * These inputs of the corpus and these cases are the first to reach a premise, but come late in their lists. Playing
 * them early only saves time. If a name is out of date, the test goes on with the other inputs.
 */
const early = new Set([
  "distilled-5b1eb489",
  "distilled-3beb3ae6",
  "distilled-5c6b6c3a",
  "distilled-e8a9d8ec",
  "distilled-2ba09634",
  "distilled-e9233737",
  "distilled-48368afa",
  "claim-read-without-response",
  "pods-read-at-revision-of-namespaces",
  "revision-label-reported",
  "pod-gc.node  quarantined --nodeQuarantine.checked [isThere]--> present",
  "replica-set-66267e",
  "replication-cb6c56",
  "quota-70ca32",
  "scheduler-ca8625",
  "scheduler-738093",
  "scheduler-6c0807",
  "stateful-set-878947",
  "resource-claim-949408"
])

function* storedInputs() {
  const situations = runsOf(writtenCases(), "virtual").map((cases) => ({
    name: cases[0].id,
    input: situationInput(cases, 1)
  }))
  const named = [...wholeCorpus(), ...situations]
  for (const input of rarePremises) yield input()
  for (const { input, name } of named) if (early.has(name)) yield input
  for (const { input, name } of named) if (!early.has(name)) yield input
  for (const { input } of plantedInputs().values()) yield decodeRunInput(input)
}

const quiescence = properties.filter(({ id }) => id === "cluster.quiesces")

/** Each run checks only the properties that have not applied yet. A case that an exemption covers does not count. */
const neverApplied = (all, inputs) => {
  let open = all
  for (const input of inputs) {
    const run = new Run(input, { properties: open, waitsFor: quiescence.filter((awaited) => !open.includes(awaited)) })
    while (run.step()) continue
    const cases = run.cases()
    open = open.filter(({ id }) => cases[id] === undefined || checkedOf(cases[id]) === 0)
    if (open.length === 0) break
  }
  return open.map(({ id }) => id)
}

it("each built-in property applies in a stored input or a situation", () => {
  const withPremise = properties.filter(({ kind }) => kind !== "sometimes")
  expect(neverApplied(withPremise, storedInputs()), "add a situation, or an input to rare-premises.ts").toEqual([])
})

it("a premise that is never true is noticed", () => {
  const about = (id, premise) => always({ id, says: id, each: "object.created", while: premise, check: () => true })
  const both = [about("test.usual", () => true), about("test.impossible", () => false)]
  expect(neverApplied(both, [rarePremises[0]()])).toEqual(["test.impossible"])
})
