import { expect, it } from "vitest"
import { identityProperties } from "#properties/kubernetes/api-server/identity.ts"
import { broken, Commits, named, podOf } from "#properties/testing/history.ts"

const property = named(identityProperties, "api-server.identity-immutable")

const afterUpdateOf = (field) => {
  const commits = new Commits()
  const pod = podOf("p", "u")
  const withValue = (value) => ({ ...pod, metadata: { ...pod.metadata, [field]: value } })
  const created = commits.put(0, "pods", withValue("2026-01-01T00:00:00Z"))
  return broken(property, [created, commits.put(1, "pods", withValue("2026-01-02T00:00:00Z"))])
}

it("an update may change generateName, but not creationTimestamp", () => {
  expect(afterUpdateOf("generateName")).toBeUndefined()
  expect(afterUpdateOf("creationTimestamp")).toContain("creationTimestamp")
})
