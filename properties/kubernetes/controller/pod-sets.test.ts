import { expect, it } from "vitest"
import { podSetsOf } from "#properties/kubernetes/controller/decisions.ts"
import { objectOf } from "#properties/testing/outcomes.ts"

it("a sync may leave out an orphan that is gone, but not one that still exists", () => {
  const labels = { app: "db" }
  const orphans = ["db-0", "db-1"].map((name) => objectOf("Pod", name, {}, { labels }))
  const cached = { by: (index) => (index === "orphan" ? orphans : []) }
  const setsWith = (existing) => {
    const stored = { get: (uid) => existing.find(({ metadata }) => metadata.uid === uid) }
    const sets = podSetsOf(objectOf("StatefulSet", "db"), { matchLabels: labels }, cached, stored)
    return sets.map((pods) => pods.map(({ metadata }) => metadata.name).join())
  }
  expect(setsWith([orphans[1]])).toEqual(["", "db-0,db-1", "db-1"])
  expect(setsWith(orphans)).toEqual(["", "db-0,db-1"])
})
