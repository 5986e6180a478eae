/** A copy of a Secret's value gets a stand-in where that leaves the run as it is. Otherwise no trace is written. */
import { expect, it } from "vitest"
import { unpacked } from "#properties/testing/canaries.ts"
import { yamlOf } from "#properties/testing/laws/inputs.ts"
import { Scratch } from "#properties/testing/laws/scratch.ts"

const podWith = (container: object, metadata: object = {}): object => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "web", ...metadata },
  spec: { containers: [{ name: "main", image: "web:1", ...container }] }
})
const probeWith = (value: string): object => ({
  readinessProbe: { httpGet: { port: 80, httpHeaders: [{ name: "Authorization", value }] } }
})
const trace = "plimsoll-out/s-seed-1.ndjson"

const scratchWith = (stringData: object, object: object, steps: ReadonlyArray<unknown> = ["settle"]): Scratch =>
  new Scratch({
    "app.yaml": yamlOf({ apiVersion: "v1", kind: "Secret", metadata: { name: "login" }, stringData }, object),
    "s.yaml": yamlOf({ cluster: { nodes: 1 }, manifests: "app.yaml", steps })
  })

const filesWith = (scratch: Scratch, value: string): ReadonlyArray<string> =>
  [...scratch.contents()].flatMap(([name, bytes]) => (unpacked(String(bytes)).includes(value) ? name : []))

it.each([
  ["a probe's header", "made-up-58203", { token: "made-up-58203" }, podWith(probeWith("Bearer made-up-58203"))],
  ["a variable, however short", "Zq7_", { password: "Zq7_" }, podWith({ env: [{ name: "A", value: "Zq7_" }] })],
  ["an argument, from a URL", "made-up-61", { url: "db://shop:made-up-61@db" }, podWith({ args: ["-pmade-up-61"] })]
])("a copy in %s gets a stand-in, and the trace replays", async (_, value, secret, object) => {
  using scratch = scratchWith(secret, object)
  const ran = await scratch.run(["run", "s.yaml"])
  expect([ran.status, filesWith(scratch, value)], ran.told).toEqual([0, ["app.yaml"]])
  expect((await scratch.run(["replay", trace])).stdout).toContain("byte for byte")
})

it.each([
  ["a label", "made-up-58203", podWith({}, { labels: { owner: "made-up-58203" } })],
  ["an image, however common", "redis", podWith({ image: "redis:8" })]
])("a password in %s leaves no trace, unless --secret-values is given", async (_, password, object) => {
  using scratch = scratchWith({ password }, object)
  const ran = await scratch.run(["run", "s.yaml"])
  expect([ran.status, filesWith(scratch, password)], ran.told).toEqual([0, ["app.yaml"]])
  expect(ran.stderr).toContain(`${trace} was not written`)
  await scratch.run(["run", "s.yaml", "--secret-values"])
  expect(filesWith(scratch, password)).toContain(trace)
})

it("an error hides a value that makes a label invalid", async () => {
  const password = "made-up-password!7391"
  using scratch = scratchWith({ VALUE: password }, podWith({}, { labels: { owner: password } }))
  const { stderr, stdout } = await scratch.run(["run", "s.yaml"])
  expect(stdout + stderr).toMatch(/labels: Invalid value: "\(hidden\)"/)
  expect(filesWith(scratch, password)).toEqual(["app.yaml"])
})

it("a claim that reads a replaced header is inconclusive", async () => {
  const that = 'object.spec.containers[0].readinessProbe.httpGet.httpHeaders[0].value.endsWith("58203")'
  const steps = [{ expect: { target: "pod/web", that } }]
  using scratch = scratchWith({ token: "made-up-58203" }, podWith(probeWith("made-up-58203")), steps)
  expect((await scratch.run(["run", "s.yaml"])).status).toBe(5)
})
