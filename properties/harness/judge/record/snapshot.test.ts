import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { TestServer } from "#properties/testing/mock-api-server.ts"

it("record --snapshot ends by itself, when it has listed each resource once", async () => {
  const server = new TestServer()
  const address = await server.start()
  onTestFinished(() => server.stop())
  const directory = newDirectory()
  const [kubeconfig, out] = [join(directory, "kubeconfig"), join(directory, "snapshot.ndjson")]
  const config = {
    "current-context": "here",
    contexts: [{ name: "here", context: { cluster: "c", user: "u" } }],
    clusters: [{ name: "c", cluster: { server: address } }],
    users: [{ name: "u", user: {} }]
  }
  writeFileSync(kubeconfig, JSON.stringify(config))
  const { status, stderr } = await inProcess("record", "--snapshot", "--kubeconfig", kubeconfig, "--out", out)
  expect(status, stderr).toBe(0)
  const lines = readFileSync(out, "utf8")
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line))
  const listed = lines.filter(({ type }) => type === "LIST").map(({ resource }) => resource)
  expect(listed.toSorted()).toEqual(["configmaps", "deployments", "leases", "namespaces", "nodes", "pods"])
  expect(lines.at(-1).type).toBe("END")
})
