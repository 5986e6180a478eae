import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { TestServer } from "#properties/testing/mock-api-server.ts"

const snapshotOf = async (server) => {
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
  return { out, ...(await inProcess("record", "--snapshot", "--kubeconfig", kubeconfig, "--out", out)) }
}

it("record --snapshot fails if it may not list the pods, and leaves the file empty", async () => {
  const server = new TestServer()
  server.refuse("pods", { code: 403, times: Infinity })
  const { out, status, stderr } = await snapshotOf(server)
  expect([status, readFileSync(out, "utf8")]).toEqual([64, ""])
  expect(stderr).toContain("a snapshot needs the pods")
})

it("record --snapshot asks again after the 403 of a starting server, and lists each resource once", async () => {
  const server = new TestServer()
  server.refuse("deployments", { code: 403, times: 1 })
  const { out, status, stderr } = await snapshotOf(server)
  expect(status, stderr).toBe(0)
  const lines = readFileSync(out, "utf8")
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line))
  const listed = lines.filter(({ type }) => type === "LIST").map(({ resource }) => resource)
  expect(listed.toSorted()).toEqual(["configmaps", "deployments", "leases", "namespaces", "nodes", "pods"])
  expect(lines[0]).toMatchObject({ recording: 3, snapshot: true })
  expect(lines.at(-1).type).toBe("END")
})
