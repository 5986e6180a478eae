import { expect, it } from "vitest"
import { identityProperties } from "#properties/kubernetes/api-server/identity.ts"
import { broken, Commits, named, podOf } from "#properties/testing/history.ts"

const property = named(identityProperties, "api-server.finalized-removal-needs-deletion")

const afterRemovalWith = (...finalizers) => {
  const commits = new Commits()
  const pod = podOf("p", "u")
  const held = { ...pod, metadata: { ...pod.metadata, finalizers } }
  return broken(property, [commits.put(0, "pods", held), commits.drop(1, "pods", held)])
}

it("a live object may be removed with the garbage collector's finalizers, but with no other", () => {
  expect(afterRemovalWith("orphan")).toBeUndefined()
  expect(afterRemovalWith("foregroundDeletion")).toBeUndefined()
  expect(afterRemovalWith("orphan", "example.com/keep")).toContain("example.com/keep")
})
