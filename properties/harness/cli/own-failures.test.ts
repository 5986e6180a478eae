/** A false alarm of a built-in property does not fail the check of a user's properties or controller. */
import { existsSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { afterEach, describe, expect, it, vi } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { packageFile } from "#harness/package-files.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"

afterEach(() => vi.restoreAllMocks())

const isPlain = ({ hears, kind }) =>
  kind === "always" && (hears?.some((type) => "object.created".startsWith(type)) ?? true)
const guarantee = properties.find((property) => isPlain(property) && property.specified === undefined)
const rule = properties.find((property) => isPlain(property) && property.specified !== undefined)

/** Makes the property fail when an object of this kind is created. */
const plantAlarm = (property, kind) =>
  vi.spyOn(property, "make").mockReturnValue(({ event }) => (event.object?.kind === kind ? "an alarm" : undefined))

const directory = newDirectory()
const written = (name, value) => {
  writeFileSync(join(directory, name), JSON.stringify(value))
  return join(directory, name)
}
const reportOf = async (command, ...args) => {
  const { stderr, stdout } = await inProcess(command, "--all-properties", "--json", "--out", newDirectory(), ...args)
  expect(stdout, stderr).not.toBe("")
  return JSON.parse(stdout).report
}
const headerOf = (trace) => JSON.parse(readFileSync(trace, "utf8").split("\n")[0])

const spec = { containers: [{ name: "main", image: "web:1" }] }
const manifests = written("pod.yaml", { apiVersion: "v1", kind: "Pod", metadata: { name: "web" }, spec })
const cluster = written("cluster.yaml", { nodes: 1 })
const scenario = written("pod.scenario.yaml", { manifests: [manifests], cluster, steps: [] })
const claim = (always) => written("claims.yaml", { expectations: [{ name: "phase", select: { kind: "Pod" }, always }] })

describe.each([
  ["run", [scenario]],
  ["check", ["-f", manifests, "--cluster", cluster, ..."--faults none --runs 0 --jobs 1 --shrink-seconds 0".split(" ")]]
])("%s", (command, args) => {
  it("lists the alarm apart, with its input, and checks the user's property to the end", async () => {
    plantAlarm(guarantee, "Pod")
    const skip = command === "check" ? ["--skip", rule.id] : []
    const report = await reportOf(command, ...args, "--properties", claim("object.status.phase != 'Failed'"), ...skip)
    expect(report).toMatchObject({ exitCode: 0, findings: [], ownFailures: [{ property: guarantee.id }] })
    expect(headerOf(report.ownFailures[0].input).input.script.checksCluster).toBe(true)
    expect(report.claims.find(({ id }) => id === guarantee.id).status).not.toBe("held")
  })

  it("still reports a later violation of the user's property", async () => {
    plantAlarm(guarantee, "Pod")
    const report = await reportOf(command, ...args, "--properties", claim("object.status.phase != 'Running'"))
    expect(report).toMatchObject({ exitCode: 1, findings: [{ property: "expect.phase" }], ownFailures: [{}] })
    expect(headerOf(report.findings[0].trace).broke.id).toBe("expect.phase")
  })

  it("counts the violation if the user has brought no property", async () => {
    plantAlarm(guarantee, "Pod")
    const report = await reportOf(command, ...args)
    expect(report).toMatchObject({ exitCode: 1, findings: [{ property: guarantee.id }], ownFailures: [] })
  })
})

describe("a controller that gives each Widget a Secret", () => {
  const fixture = (name) => packageFile(`traces/fixtures/releases/f586f01a/${name}`)
  const quick = "--seed 1 --jobs 1 --shrink-seconds 0 --faults none --sequences 0 --quiet-seconds 0.5".split(" ")
  const check = (...args) => {
    const input = ["-f", fixture("widget.yaml"), "--cluster", cluster]
    return reportOf("check", ...input, ...quick, "--", process.execPath, fixture("controller.cjs"), ...args)
  }

  it("is not blamed for what fails without it, nor for the rules of a simulated component", async () => {
    plantAlarm(guarantee, "Widget")
    plantAlarm(rule, "Secret")
    const { exitCode, findings, ownFailures } = await check()
    expect([exitCode, findings]).toEqual([0, []])
    expect(ownFailures.map(({ input, property, why }) => [property, why, existsSync(input)])).toEqual([
      [rule.id, "simulated-component", true],
      [guarantee.id, "without-program", true]
    ])
  })

  it("is blamed for a guarantee that fails only with its requests", async () => {
    plantAlarm(guarantee, "Secret")
    expect(await check()).toMatchObject({ exitCode: 1, findings: [{ property: guarantee.id }], ownFailures: [] })
  })

  it("is blamed for its own violation after one of Plimsoll's", async () => {
    plantAlarm(guarantee, "Widget")
    const { findings, ownFailures } = await check("exit")
    expect([findings, ownFailures]).toMatchObject([[{ property: "operator.keeps-running" }], [{}]])
    expect(headerOf(findings[0].trace).broke.id).toBe("operator.keeps-running")
  })
})
