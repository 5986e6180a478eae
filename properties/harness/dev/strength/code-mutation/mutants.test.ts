/** The four classes of mutants, with a stand-in for the runs of the cluster. */
import { expect, it } from "vitest"
import { Mutants, scoreOf } from "#harness/dev/strength/code-mutation/mutants.ts"
import { switches } from "#harness/dev/strength/code-mutation/switches.ts"

const commit = (key) => ({ event: { type: "object.created", key } })

const repeatWith = (ids, _run, _hits, listen) => {
  listen({ event: { type: ids.includes("quiet") ? "key.queued" : "key.done" } })
  listen(commit(ids.includes("visible") ? "b" : "a"))
  return ids.includes("harmful") ? "a.property" : undefined
}

const resultsAfter = (run) => {
  const sample = ["quiet", "harmful", "visible", "cached"].map((id) => ({ id, file: id, description: id }))
  const hits = { quiet: 1, harmful: 1, visible: 1 }
  const mutants = new Mutants(sample, 60, { repeatWith, lastingHitsOf: () => hits })
  switches.mutantCoverage = { static: {}, perTest: { run: { ...hits, cached: 1 } } }
  mutants.observer.listen(commit("a"))
  mutants.examine({ progress: 0, ...run })
  return mutants.results
}

it("gives each mutant of a shared repetition its own class", () => {
  const results = resultsAfter({ name: "run 1" })
  expect(results.map((mutant) => mutant.class)).toEqual(["without effect", "killed", "survived", "not reached"])
  expect(scoreOf(results)).toContain("Reached: 75 %\nKilled, of those with an effect: 50 %")
})

it("kills no mutant with a run that is violated without one", () => {
  const results = resultsAfter({ name: "run 1", violated: "a.property" })
  expect(new Set(results.map((mutant) => mutant.class))).toEqual(new Set(["not reached"]))
})
