import { expect, it } from "vitest"
import { scenario } from "#properties/library.ts"
import { newDirectory } from "#properties/testing/cli.ts"

it("a Deployment whose ReplicaSet has the longest name gets its pod", async () => {
  const name = Array.from({ length: 5 }, () => "a".repeat(49)).join(".")
  const labels = { app: "web" }
  const template = { metadata: { labels }, spec: { containers: [{ name: "main", image: "web:1" }] } }
  const manifests = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template }
  }
  const steps = [
    { expect: { select: { kind: "ReplicaSet" }, that: "objects.exists(set, size(set.metadata.name) == 253)" } },
    { expect: { select: { kind: "Pod", labels }, that: "size(objects) == 1" } }
  ]
  const played = scenario({ cluster: { nodes: 1 }, manifests, steps }, { out: newDirectory() })
  expect((await played).checked).toContain("app.step-succeeds")
})
