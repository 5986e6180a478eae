/** Helm renders a chart whose schema names a mock on loopback. */
import { execFile, execFileSync } from "node:child_process"
import { once } from "node:events"
import { rmSync } from "node:fs"
import { createServer } from "node:http"
import { promisify } from "node:util"
import { expect, it, onTestFinished } from "vitest"
import { offlineFlags, withSchemaRemedy } from "#harness/manifests/render/remote-schema.ts"
import { enterFileTree } from "#properties/testing/file-tree.ts"

const chartFile = (name) => `{apiVersion: v2, name: ${name}, version: 1.0.0}`
const helmTemplate = (flags) => promisify(execFile)("helm", ["template", ...flags, "chart"], { env }).catch(() => {})
const env = { ...process.env, KUBECONFIG: "/dev/null" }

const remote = {
  "an absolute reference": (url) => `{"$ref": "${url}/a.json"}`,
  "a reference relative to its $id": (url) => `{"$id": "${url}/a.json", "properties": {"a": {"$ref": "b.json"}}}`,
  "an escaped reference": (url) => `{"\\u0024ref": "\\u0068${url.slice(1)}/a.json"}`,
  "a dynamic reference": (url) => `{"$dynamicRef": "${url}/a.json"}`,
  "a meta-schema of its own": (url) => `{"$schema": "${url}/meta.json"}`
}

const mock = async () => {
  const requests = []
  const server = createServer((request, response) => response.end("{}", () => requests.push(request.url)))
  await once(server.listen(0, "127.0.0.1"), "listening")
  onTestFinished(() => void server.close())
  return { url: `http://127.0.0.1:${server.address().port}`, requests }
}

const expectFetchOnlyWithoutFlags = async (requests) => {
  await helmTemplate(offlineFlags("chart"))
  expect(requests).toEqual([])
  await helmTemplate([])
  expect(requests).not.toEqual([])
}

it.each(Object.entries(remote))("a schema with %s is not fetched", async (_, schemaWith) => {
  const { requests, url } = await mock()
  enterFileTree({ "chart/Chart.yaml": chartFile("shop"), "chart/values.schema.json": schemaWith(url) })
  await expectFetchOnlyWithoutFlags(requests)
})

it("the schema of a packaged dependency of a packaged dependency is not fetched", async () => {
  const { requests, url } = await mock()
  enterFileTree({
    "chart/Chart.yaml": chartFile("shop"),
    "chart/charts/outer/Chart.yaml": chartFile("outer"),
    "chart/charts/outer/charts/inner/Chart.yaml": chartFile("inner"),
    "chart/charts/outer/charts/inner/values.schema.json": remote["an absolute reference"](url)
  })
  for (const [cwd, name] of [
    ["chart/charts/outer/charts", "inner"],
    ["chart/charts", "outer"]
  ]) {
    execFileSync("tar", ["-czf", `${name}.tgz`, name], { cwd })
    rmSync(`${cwd}/${name}`, { recursive: true })
  }
  expect(offlineFlags("chart/charts/outer.tgz")).toEqual(offlineFlags("chart"))
  await expectFetchOnlyWithoutFlags(requests)
})

it("a schema that is complete in itself is still validated", () => {
  const schema = { $schema: "http://json-schema.org/draft-07/schema#", $id: "https://example.com/a", $ref: "#/a" }
  enterFileTree({ "chart/values.schema.json": JSON.stringify({ ...schema, properties: { $ref: {} } }) })
  expect(offlineFlags("chart")).toEqual([])
})

it("a Helm without the flag gets a remedy", () => {
  expect(withSchemaRemedy("Error: unknown flag: --skip-schema-validation")).toMatch(/3\.16.*--allow downloads/)
})
