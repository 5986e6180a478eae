/** Where the values of Secrets end up, in each mode that reads Secrets and starts no other program. */
import { readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterAll, describe, expect, it } from "vitest"
import { tracePage } from "#harness/report/pages/trace-page.ts"
import { readTrace } from "#harness/saved/stored.ts"
import { readText } from "#harness/files/text.ts"
import { withoutSecretValues } from "#harness/report/secret-values.ts"
import { hasCanary, searchOutput } from "#properties/testing/canaries.ts"
import { newDirectory, plimsollWith } from "#properties/testing/cli.ts"
import { fixtures, invocations } from "#properties/testing/invocations.ts"

const directory = newDirectory()
afterAll(() => rmSync(directory, { recursive: true }))

const written = (name, text) => {
  writeFileSync(join(directory, name), text)
  return join(directory, name)
}
const search = (...args) => searchOutput({ name: "", args })
const scenarioWith = (step) =>
  written("s.yaml", `cluster: {nodes: 1}\nmanifests: ${join(fixtures, "app.yaml")}\nsteps:\n- ${step}\n`)
const secret = "apiVersion: v1, kind: Secret, metadata: {name: other}"
const password = btoa("canary-in-data")
const violation = join(fixtures, "written/violation.ndjson.gz")
const quoting = written(
  "quoting.mjs",
  `export const quotes = { id: "mine.quotes", says: "no Secret exists", kind: "always", hears: ["secrets."],
    make: () => ({ event: { object } }) => JSON.stringify(object.data) + " " + atob(object.data.password) }`
)

it("the search finds a value inside a page", () => {
  expect(hasCanary(tracePage(readTrace(violation)))).toBe(true)
})

it.each([
  ["manifests held", 0],
  ["scenario violated", 1],
  ["judge trace violated", 1]
])("%s writes no value", async (name, status) => {
  const invocation = invocations.find((candidate) => candidate.name === name)
  expect(await searchOutput(invocation)).toMatchObject({ status, places: [] })
})

it("the scenario of manifests from standard input has stand-ins", () => {
  const flags = ["--properties", "violated.expectations.yaml", "--jobs", "1", "--out", directory]
  plimsollWith({ cwd: fixtures, input: readFileSync(join(fixtures, "app.yaml")) }, "check", "-f", "-", ...flags)
  const scenario = readFileSync(join(directory, "expect.no-secret.scenario.yaml"), "utf8")
  expect([scenario.includes("token: stand-in-2"), hasCanary(scenario)]).toEqual([true, false])
})

describe("run", () => {
  it.each([
    ["expect: {target: secret/db, that: size(object.data) == 3}", 1],
    ["patch: {target: secret/db, patch: {data: {token: canary-not-base64}}}", 1],
    ["patch: {target: secret/db, type: json, patch: [{op: test, path: /data/token, value: canary-other}]}", 1],
    [`patch: {target: secret/db, type: json, patch: [{op: test, path: /data/password, value: ${password}}]}`, 0],
    [`patch: {target: secret/db, patch: '{"stringData": {"token": "canary-in-text"}}'}`, 64],
    [`apply: {manifests: [{${secret}, stringdata: {a: canary-misspelt}}]}`, 1],
    [`apply: {manifests: [{${secret}, type: kubernetes.io/tls, stringData: {tls.key: canary-alone}}]}`, 1]
  ])("gives the same verdict with stand-ins and with values: %s", async (step, status) => {
    expect(await search("run", scenarioWith(step), "--json")).toMatchObject({ status, places: [] })
    expect(await search("run", scenarioWith(step), "--secret-values")).toMatchObject({
      status,
      places: status === 64 ? [] : ["s-seed-1.ndjson"]
    })
  })
  const claim = `object.data.password == "${password}"`
  const expectations = (kind, source) =>
    written("e.yaml", JSON.stringify({ expectations: [{ name: "a", select: { kind: "Secret" }, [kind]: source }] }))
  const module = (check) =>
    written(
      `check-${++modules}.mjs`,
      `import { always } from "plimsoll"
      export const a = always({ id: "mine.a", says: "it makes sense", each: "secrets", check: ${check} })`
    )
  const withProperties = (file) => [scenarioWith("advance: 1s"), "--properties", file]
  let modules = 0

  it.each([
    ["an expect step", () => [scenarioWith(`expect: {target: secret/db, that: '${claim}'}`)], 0],
    ["a wait step", () => [scenarioWith(`wait: {target: secret/db, until: '${claim}'}`)], 0],
    ["an expectation that holds", () => withProperties(expectations("eventually", claim)), 0],
    ["an expectation that fails", () => withProperties(expectations("eventually", `!(${claim})`)), 2],
    ["a property that holds", () => withProperties(module(`(s) => s.data.password === "${password}"`)), 0],
    ["a property that fails", () => withProperties(module(`(s) => !Object.values(s.data).includes("${password}")`)), 1]
  ])("%s is inconclusive if it reads a value, and is decided with --secret-values", async (_, args, status) => {
    const stdout = expect.stringContaining("--secret-values")
    expect(await search("run", ...args())).toMatchObject({ status: 5, stdout, places: [] })
    expect(await search("run", ...args(), "--secret-values")).toMatchObject({ status })
  })

  it.each([
    ["password", 0],
    ["absent", 1]
  ])("decides a property that reads only the keys: %s", async (key, status) => {
    const file = module(`(s) => Object.keys(s.data).includes("${key}") && "${key}" in s.data`)
    expect(await search("run", ...withProperties(file))).toMatchObject({ status, places: [] })
  })
})

it.each([
  ["run held.scenario.yaml --secret-values", ["held-seed-1.ndjson"]],
  ["check -f app.yaml --jobs 1 --json --secret-values", ["mine.quotes.ndjson"]],
  ["judge written/session.ndjson.gz --json", []]
])("%s masks the values that a user's property quotes", async (line, places) => {
  const stdout = expect.stringContaining("(hidden)")
  expect(await search(...line.split(" "), "--properties", quoting)).toMatchObject({ status: 1, stdout, places })
})

it("check -f is inconclusive if a property reads a value", async () => {
  const ended = await search(..."check -f app.yaml --jobs 1 --runs 0 --faults none --properties".split(" "), quoting)
  expect(ended).toMatchObject({ status: 5, stdout: expect.stringContaining("--secret-values"), places: [] })
})

it("a page hides the values of ConfigMaps and env, unless --keep-contents is given", async () => {
  const container = "{name: a, image: a, env: [{name: A, value: canary-env}]}"
  const pod = `{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [${container}]}}`
  const settings = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {a: canary-map}}"
  const steps = [
    `apply: {manifests: [${pod}, ${settings}]}`,
    "patch: {target: configmap/a, patch: {data: {b: canary-merged}}}",
    "patch: {target: configmap/a, type: json, patch: [{op: add, path: /data/c, value: canary-added}]}",
    "advance: 20s"
  ]
  const scenario = scenarioWith(steps.join("\n- "))
  expect(await search("run", scenario)).toMatchObject({ status: 0, places: ["s-seed-1.ndjson"] })
  expect((await search("run", scenario, "--keep-contents")).places).toContain("s-seed-1.html")
})

it("the index hides the value of a ConfigMap that a failed step quotes", async () => {
  const settings = "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {a: canary-map}}"
  const steps = [`apply: {manifests: [${settings}]}`, `expect: {target: configmap/a, that: 'object.data.a == "b"'}`]
  const { places, status } = await search("run", scenarioWith(steps.join("\n- ")))
  expect([status, places.filter((place) => place.endsWith(".html"))]).toEqual([1, []])
  expect((await search("run", scenarioWith(steps.join("\n- ")), "--keep-contents")).places).toContain("index.html")
})

it.each([
  "--all",
  "--why --all",
  "--json",
  "--format perfetto",
  "--format itf --why",
  "--format mermaid --all",
  "--html plimsoll-out/a.html"
])("show %s leaves out the values that a trace holds", async (flags) => {
  for (const trace of [violation, "written/session.ndjson.gz"]) {
    expect(await search("show", trace, ...flags.split(" "))).toMatchObject({ status: 0, places: [] })
  }
})

it("judge and show leave out the values in the output of kubectl get", async () => {
  const annotations = { "kubectl.kubernetes.io/last-applied-configuration": '{"stringData":{"a":"canary-older"}}' }
  const metadata = { name: "db", namespace: "default", uid: "1", resourceVersion: "1", annotations }
  const list = { apiVersion: "v1", kind: "SecretList", items: [{ metadata, type: "Opaque", data: { password } }] }
  const dump = written("dump.json", JSON.stringify(list))
  const judged = await search("judge", dump, "--properties", "violated.expectations.yaml", "--json")
  expect(judged).toMatchObject({ status: 1, places: [] })
  expect(await search("show", dump, "--json")).toMatchObject({ status: 0, places: [] })
})

it("the files of a Secret's volume are left out, however short they are", () => {
  const volumes = [
    { name: "a", secret: { secretName: "db" } },
    { name: "b", configMap: { name: "db" } }
  ]
  const events = [
    { type: "object.created", resource: "secrets", object: { data: { pin: btoa("42") } } },
    { type: "object.created", resource: "pods", object: { metadata: { uid: "1" }, spec: { volumes } } },
    ...volumes.map(({ name }) => ({ type: "files.read", podUid: "1", volume: name, content: "pin=42" }))
  ]
  const { lines } = withoutSecretValues({ header: {}, lines: events.map((event) => ({ event })) })
  expect(lines.slice(2).map(({ event }) => event.content)).toEqual(["(value 2, left out)", "pin=42"])
})

it.each(["violation", "session", "session.requests"])("replay --to writes %s with stand-ins", async (name) => {
  const trace = join(directory, `${name}.ndjson`)
  expect(await search("replay", `written/${name}.ndjson.gz`, "--to", trace)).toMatchObject({ status: 0 })
  expect(hasCanary(readText(trace))).toBe(false)
  expect((await search("replay", trace)).stdout).toContain("byte for byte")
})

it("replay prints no value where the events differ", async () => {
  const trace = join(directory, "again.ndjson")
  expect(await search("replay", violation, "--to", trace, "--secret-values")).toMatchObject({ status: 0 })
  const edited = written("edited.ndjson", readText(trace).replace("canary-in-string-data", "canary-edited"))
  expect(await search("replay", edited, "--json")).toMatchObject({ status: 4, places: [] })
})
