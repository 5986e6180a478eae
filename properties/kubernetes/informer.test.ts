/** An informer with a selector is compared with the objects that the selector matches. */
import { expect, it } from "vitest"
import { digestPlus } from "#model/objects/digest.ts"
import { broken, Commits, named, podOf } from "#properties/testing/history.ts"
import { properties } from "#properties/kubernetes/informer.ts"

it("a scheduler's informer holds the pods that have not finished", () => {
  const property = named(properties, "informer.cache-matches-revision")
  const commits = new Commits()
  const pods = [podOf("a", "a"), podOf("b", "b"), podOf("a", "a", {}, { phase: "Succeeded" })]
    .map((pod) => commits.put(0, "pods", pod))
  const holds = (...versions: ReadonlyArray<number>) => broken(property, [...pods, [1, "scheduler/0",
    { type: "reflector.reported", resourceVersion: commits.revision, digest: versions.reduce(digestPlus, 0) },
    "pods?status.phase!=Succeeded,status.phase!=Failed"]])
  expect(holds(3)).toBeUndefined()
  expect(holds(2, 3)).toContain("committed at that revision was")
})
