import { expect, it } from "vitest"
import { Search } from "#harness/dev/strength/suite-mutants/search.ts"

const ids = [..."abcdefghijkl"]
const runs = [1, 2, 3, 4, 5, 6, 7, 8].map((events) => ({ events, hits: {}, infected: new Set(ids) }))
const violation = { violated: "a.property" }

const searched = async (failureOf) => {
  const mutants = ids.map((id, line) => ({ id, file: "x.ts", lines: [line, line] }))
  const played = []
  const search = new Search(mutants, async (active, { events }) => {
    played.push(events)
    return failureOf(active, events) || undefined
  })
  await search.tryAlone(runs)
  for (const run of runs) await search.tryInGroups(run)
  return { played, killed: [...search.kills.keys()] }
}

it("finds the two mutants of a group that only the last run kills", async () => {
  const { killed, played } = await searched(
    (active, events) => events === 8 && (active.includes("e") || active.includes("k")) && violation
  )
  expect(killed).toEqual(["e", "k"])
  expect(played.length).toBeLessThan((ids.length * runs.length) / 2)
})

it("kills neither of two mutants that fail only together, and keeps them apart in later runs", async () => {
  const { killed, played } = await searched((active) => active.includes("a") && active.includes("f") && violation)
  expect(killed).toEqual([])
  expect(played.filter((events) => events === 8)).toHaveLength(2)
})

it("a mutant whose runs have no verdict is not killed, and hides no other", async () => {
  const { killed } = await searched((active, events) =>
    active.includes("c") ? { violated: undefined } : events === 8 && active.includes("e") && violation
  )
  expect(killed).toEqual(["e"])
})
