/** How the rows of the table of differences affect a verdict. The tests put rows of their own in the table. */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterEach, describe, expect, it } from "vitest"
import { PassedDifferences } from "#harness/checks/users/differences.ts"
import { differences } from "#model/differences.ts"
import { History } from "#properties/framework/history.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"

const shipped = [...differences]
const useRows = (...rows) => differences.splice(0, Infinity, ...rows)
afterEach(() => void useRows(...shipped))

const rowWith = (name, more) => ({ name, says: "They differ", when: "it is a test", effect: "lacks", ...more })
const adding = (fields, isDifferent, more) =>
  rowWith("invented", {
    effect: "adds",
    fields,
    detector:
      () =>
      ({ event }) =>
        event.type === "object.created" && isDifferent(event.object),
    ...more
  })

const fileWith = (name, text) => {
  const file = join(newDirectory(), name)
  writeFileSync(file, text)
  return file
}
const moduleWith = (declaration, kind = "always") =>
  fileWith(
    "mine.mjs",
    `import { ${kind} } from "plimsoll"\nexport default ${kind}({ id: "mine.claim", says: "it holds", ${declaration} })`
  )

it.each([
  ["a simulated run", { type: "run.started" }, true],
  ["a run of the real components", { type: "run.started", replaced: "kubernetes" }, false],
  ["a recording", { type: "time.passed" }, false]
])("a row applies to %s: %j, %s", (_, event, applies) => {
  useRows(rowWith("invented", { effect: "adds", fields: ["pods"], spreads: true, detector: () => () => true }))
  const passed = new PassedDifferences(new History())
  passed.onEvent({ seq: 0, at_ms: 0, chart: "run.phase", entity: "run", event })
  const monitor = { kind: "always", hears: ["pods."], make: () => () => "it is violated" }
  expect(passed.doubtAbout(monitor, { at_ms: 1, objects: [] }) !== undefined).toBe(applies)
})

describe("run --properties", () => {
  const service = (name, spec) => ({
    apply: { apiVersion: "v1", kind: "Service", metadata: { name }, spec: { ports: [{ port: 80 }], ...spec } }
  })
  const [early, local, late] = [service("early"), service("web", { internalTrafficPolicy: "Local" }), service("late")]
  const run = (module, steps = [early, local, late], ...flags) => {
    const scenario = fileWith("a.scenario.yaml", JSON.stringify({ cluster: { nodes: 1 }, steps }))
    return inProcess(
      "run",
      scenario,
      "--properties",
      module,
      "--out",
      newDirectory(),
      "--shrink-seconds",
      "0",
      ...flags
    )
  }
  const field = "services spec.internalTrafficPolicy"
  const named = (name) => (object) => object.metadata.name === name
  const neverLocal = `each: "services", check: ({ spec }) => spec.internalTrafficPolicy !== "Local"`

  it.each([
    ["always", neverLocal],
    ["eventually", neverLocal],
    ["leadsTo", `each: "services", while: ({ spec }) => spec.internalTrafficPolicy === "Local", within_ms: 5_000`]
  ])("a counterexample to %s that passes through a row is inconclusive", async (kind, declaration) => {
    useRows(adding([field], named("web")))
    const { status, stdout } = await run(moduleWith(declaration, kind))
    expect([status, stdout]).toEqual([5, expect.stringContaining("when it is a test (difference invented)")])
  })

  it.each([
    ["another field", adding(["services spec.type"], named("web")), 1],
    ["another object", adding([field], named("early")), 1],
    ["a later event", adding([field], named("late"), { spreads: true }), 1],
    ["another object, from which it spreads", adding([field], named("early"), { spreads: true }), 5]
  ])("decides by a row that concerns %s", async (_, row, status) => {
    useRows(row)
    expect((await run(moduleWith(neverLocal))).status).toBe(status)
  })

  it("applies a shipped row", async () => {
    const external = service("web", { type: "ExternalName", externalName: "a.test", internalTrafficPolicy: "Local" })
    expect((await run(moduleWith(neverLocal), [external])).stdout).toMatch(/^inconclusive: .*external-name-policy/m)
  })

  it("names a row when the property holds", async () => {
    useRows(rowWith("read", { fields: [field] }), rowWith("unread", { fields: ["services spec.type"] }))
    const { status, stdout } = await run(moduleWith(neverLocal), [early])
    expect([status, stdout]).toEqual([0, expect.stringContaining("1 difference from Kubernetes: read (")])
  })
})

describe("check --properties", () => {
  const check = (module, ...flags) => {
    const usual = ["--runs", "0", "--seed", "1", "--shrink-seconds", "0", "--out", newDirectory()]
    return inProcess("check", "--properties", module, ...usual, ...flags)
  }

  it("goes on after a counterexample that passes through a row", async () => {
    let runs = 0
    const inFirstRun = () => (runs++ === 0 ? () => true : () => false)
    useRows(rowWith("invented", { effect: "adds", fields: ["jobs spec.suspend"], detector: inFirstRun }))
    const { status, stdout } = await check(moduleWith(`each: "jobs", check: ({ spec }) => spec.suspend !== true`))
    expect([status, stdout]).toEqual([1, expect.stringContaining("(difference invented)")])
  })

  it("names the rows that can change what a held property reads, and that no real run covers", async () => {
    const fields = ["cronjobs spec.schedule"]
    useRows(
      rowWith("read", { fields }),
      rowWith("possible", { fields: ["cronjobs"], needs: ["reboot", "crash"] }),
      rowWith("excluded", { fields, needs: ["reboot"] }),
      rowWith("recorded", { fields, recording: "a-run" }),
      rowWith("unread", { fields: ["cronjobs spec.suspend", "containers"] })
    )
    const module = moduleWith(
      `each: "cronjobs", assume: { never: ["reboot"] }, check: ({ spec }) => spec.schedule !== ""`
    )
    const { stdout } = await check(module, "--json")
    expect(JSON.parse(stdout).differences.map(({ name }) => name)).toEqual(["read", "possible"])
    expect(stdout).toContain("2 differences from Kubernetes: read, possible (--verbose describes each)")
    expect(stdout).toContain("apart from 2 differences from Kubernetes")
  })
})
