import { expect, it } from "vitest"
import { suiteIn } from "#harness/modes/component/suite-choice.ts"

const count = { resource: "jobs", count: 1, knownDefect: "existing-job-not-found" }
const cases = [
  { id: "always", ends: [count], timeline: [{ holds: "sometime", from_ms: 0, counts: [count] }] },
  { id: "later", since: "1.37" },
  { id: "earlier", before: "1.36" }
]
const chosen = (release, some = cases) => suiteIn({ cases: some, leftOut: new Map() }, release).cases

it("a suite has only the cases of the program's release", () => {
  const ids = ["1.35", undefined, "1.37"].map((release) => chosen(release).map(({ id }) => id))
  expect(ids).toEqual([["always", "earlier"], ["always"], ["always", "later"]])
  expect(() => chosen("1.36", cases.slice(1))).toThrow("do not apply to Kubernetes 1.36")
})

it("a known defect exempts no claim in a release that has fixed it", () => {
  expect(chosen("1.36")[0]).toEqual(cases[0])
  expect(JSON.stringify(chosen("1.37")[0])).not.toContain("knownDefect")
})

it("a known defect exempts no claim in a release that precedes it", () => {
  const ends = [{ resource: "nodes", count: 1, knownDefect: "changed-lease-hides-silence" }]
  const defectIn = (release) => chosen(release, [{ id: "lease", ends }])[0].ends[0].knownDefect
  expect(["1.36", "1.37", undefined].map(defectIn)).toEqual([undefined, ends[0].knownDefect, ends[0].knownDefect])
})
