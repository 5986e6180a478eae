import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, relative } from "node:path"
import { Ajv2020 } from "ajv/dist/2020.js"
import { afterAll, describe, expect, it } from "vitest"
import { createMachine } from "xstate"
import { charts } from "#model/cluster.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { Structure } from "#harness/checks/conformance/structure.ts"
import { writeExport } from "#harness/spec/spec-directory.ts"
import { packageFile, version } from "#harness/package-files.ts"
import { checksumsPath, specFiles, withChecksums } from "#harness/spec/spec.ts"
import { sourceNotes } from "#harness/spec/source-notes.ts"
import { specification } from "#harness/spec/specification.ts"
import { recordedOnly } from "#properties/kubernetes/recorded-only.ts"

const files = specFiles()
const data = (path: string) => JSON.parse(files.get(`data/${path}`)!)
const root = mkdtempSync(join(tmpdir(), "plimsoll-spec-"))
afterAll(() => rmSync(root, { recursive: true }))

describe("the specification", () => {
  const spec = specification()

  it("is plain JSON", () => {
    expect(JSON.parse(JSON.stringify(spec))).toEqual(spec)
  })

  it("puts every chart, event, limit, property and deviation into a component", () => {
    const listed = (key: "charts" | "events" | "limits" | "properties") =>
      new Set(spec.components.flatMap((component) => component[key]))
    expect(listed("charts")).toEqual(new Set(Object.keys(charts)))
    expect(listed("properties")).toEqual(new Set([...properties, ...recordedOnly].map(({ id }) => id)))
    expect(listed("events")).toEqual(new Set(spec.events.map(({ type }) => type)))
    expect(listed("limits").size).toBe(spec.limits.length)
    const deviations = spec.components.flatMap((component) => component.deviations)
    expect(deviations).toHaveLength(sourceNotes().deviations.length)
    expect(deviations).toContainEqual(
      { text: expect.stringMatching(/^All static pods are in one namespace\./), file: "model/objects/pod/static.ts" })
  })

  it("has a description of every event, and a header for every component with a chart", () => {
    expect(spec.events.filter(({ description }) => description === "").map(({ type }) => type)).toEqual([])
    expect(spec.components.filter(({ charts, header }) => charts.length > 0 && Object.values(header).includes(""))
      .map(({ name }) => name)).toEqual([])
  })

  it("takes its text from the source's comments", () => {
    const limit = (id: string) => spec.limits.find((one) => one.id === id)
    expect(limit("shared.renewDeadline_ms")).toMatchObject({ value: 10_000, unit: "ms", isAssumed: false,
      source: "--leader-elect-renew-deadline; component-base/config/v1alpha1, v1.36" })
    expect(limit("client.clockGrain_ms")).toMatchObject({ value: 1, isAssumed: true })
    expect(spec.components.find(({ name }) => name === "leader-election")!.limits).toEqual(
      expect.arrayContaining(["client.clockGrain_ms", "client.electionJitter", "shared.retryPeriod_ms"]))
    expect(spec.events.find(({ type }) => type === "elector.renewed")!.fields).toEqual(
      [{ name: "took_ms", type: "number", isOptional: false, description: "The duration of the successful attempt." }])
    expect(spec.charts.find(({ name }) => name === "kubelet.probe")).toMatchObject({ file: "model/kubelet/probe.ts",
      contextDescriptions: { resumed_ms: "When this kubelet last resumed from a pause." } })
    expect(spec.properties.find(({ id }) => id === "leader-election.takeover-needs-expiry"))
      .toMatchObject({ invariants: [106], exemptions: [{ name: "changed-before-trace" }], isJudgeOnly: false,
        needs: [{ name: "leases" }, { name: "times" }, { events: expect.arrayContaining(["machine."]) }] })
    expect(spec.properties.find(({ id }) => id === "leader-election.writer-holds-lease")!.isJudgeOnly).toBe(true)
  })
})

describe("the JSON Schemas", () => {
  const ajv = new Ajv2020({ strictTuples: false, inlineRefs: false, code: { optimize: false } })
  for (const [path, text] of files) if (path.startsWith("data/schemas/")) ajv.addSchema(JSON.parse(text), path)
  const errorsOf = (schema: string, value: unknown): string =>
    ajv.validate(`data/schemas/${schema}.json`, value) ? "" : ajv.errorsText()
  const linesOf = (file: string) =>
    readFileSync(packageFile(file), "utf8").trimEnd().split("\n").map((line) => JSON.parse(line))

  it.each(["traces/golden.ndjson", "examples/own-trace.ndjson"])("accept every line of %s", (file) => {
    const [header, ...lines] = linesOf(file)
    const footer = lines.pop()
    expect(lines).toHaveLength(footer.lines)
    expect([errorsOf("header", header), errorsOf("footer", footer), ...lines.map((line) => errorsOf("line", line))]
      .filter((errors) => errors !== "")).toEqual([])
  })

  const [header, , acquired] = linesOf("examples/own-trace.ndjson")
  const withEvent = (fields: object) => ({ ...acquired, event: { ...acquired.event, ...fields } })
  it.each([
    ["line", { ...acquired, clock_ms: undefined }, "clock_ms"],
    ["line", { ...acquired, seq: "NaN" }, "seq must be number"],
    ["line", { ...acquired, state: { region: 1 } }, "state"],
    ["line", withEvent({ type: "elector.won" }), "event/type"],
    ["line", withEvent({ how: "stolen" }), "event/how"],
    ["line", withEvent({ identity: undefined }), "identity"],
    ["line", header, "seq"],
    ["header", { ...header, format: 99 }, "format"],
    ["footer", { plimsoll: "end" }, "lines"]
  ])("reject a broken %s (%#)", (schema, value, cause) => {
    expect(errorsOf(schema, value)).toContain(cause)
  })
})

it("exports charts that XState loads, with the states and transitions of the model", () => {
  const shapeOf = ({ nodes, transitions }: Structure) => ({
    states: nodes.map(({ path, state }) => [path, state.type, state.tags, state.initial.target?.[0]?.key,
      path === "" ? "" : state.description]),
    transitions: transitions.map(({ actions, descriptor, guard, source, target }) =>
      [source.path, descriptor, guard, target?.path, actions])
  })
  for (const [name, machine] of Object.entries(charts)) {
    const config = data(`charts/${name}.json`)
    const loaded = new Structure(createMachine(config))
    expect(shapeOf(loaded), name).toEqual(shapeOf(new Structure(machine)))
    for (const { actions, guard } of loaded.transitions) {
      if (guard !== undefined) expect(config.meta.guards[guard as string].requires).toMatch(/\.$/)
      for (const action of actions) expect(config.meta.actions[action as string].description).toMatch(/\.$/)
    }
  }
  expect(data("charts/leader-election.elector.json").meta.limits).toMatchObject({ clockGrain_ms: 1 })
})

describe("the output directory", () => {
  const listing = (directory: string) => readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory()).map(({ name, parentPath }) => relative(directory, join(parentPath, name)))
    .toSorted()
  const exported = (...paths: Array<string>) => new Map([
    ["data/index.json", JSON.stringify({ plimsoll: "specification", files: paths })],
    ...paths.map((path) => [path, `text of ${path}`] as const)])
  const directoryWith = (name: string, path: string, text: string) => {
    mkdirSync(join(root, name, "data"), { recursive: true })
    writeFileSync(join(root, name, path), text)
    return join(root, name)
  }

  it("holds exactly the files of the index, which differ in more than case", () => {
    writeExport(join(root, "whole"), files)
    const index = JSON.parse(readFileSync(join(root, "whole/data/index.json"), "utf8"))
    expect(index).toMatchObject({ format: 3, version, files: expect.arrayContaining(
      ["data/vectors/charts/leader-election.elector.json", expect.stringMatching(/^data\/vectors\/rules\//)]) })
    expect(listing(join(root, "whole"))).toEqual([...index.files, "data/index.json"].toSorted())
    expect(new Set(index.files.map((path: string) => path.toLowerCase())).size).toBe(index.files.length)
  })

  it("loses the obsolete files of an earlier export, and keeps the user's own", () => {
    const directory = directoryWith("again", "data/mine.json", "mine")
    writeExport(directory, exported("data/old.json", "data/both.json"))
    expect(writeExport(directory, new Map([...exported("data/both.json"), ["data/both.json", "new"]])))
      .toEqual(["data/old.json"])
    expect(listing(directory)).toEqual(["data/both.json", "data/index.json", "data/mine.json"])
    expect(readFileSync(join(directory, "data/both.json"), "utf8")).toBe("new")
  })

  it.each(["index.html", "data/index.json"])("stays as it is if the user's own %s is in the way", (path) => {
    const directory = directoryWith(`own-${path.length}`, path, "{}")
    expect(() => writeExport(directory, exported("data/a.json", "index.html")))
      .toThrow(`${path} exists and is not a file of an earlier export`)
    expect(listing(directory)).toEqual([path])
    expect(readFileSync(join(directory, path), "utf8")).toBe("{}")
  })

  it("keeps the files of an earlier export that the user has edited", () => {
    const directory = join(root, "notes")
    const exportOf = (...paths: Array<string>) =>
      withChecksums(new Map([...exported(...paths, checksumsPath)].slice(0, -1)))
    writeExport(directory, exportOf("data/edited.json", "data/old.json"))
    writeFileSync(join(directory, "data/edited.json"), "mine")
    expect(() => writeExport(directory, exportOf("data/edited.json"))).toThrow("or was edited")
    expect(writeExport(directory, exportOf())).toEqual(["data/old.json"])
    expect(readFileSync(join(directory, "data/edited.json"), "utf8")).toBe("mine")
  })

  it("is the only place where an edited index can remove a file", () => {
    const outside = directoryWith("outside", "kept.txt", "kept")
    const directory = directoryWith("edited", "data/index.json",
      exported("../outside/kept.txt", "link/kept.txt").get("data/index.json")!)
    symlinkSync(outside, join(directory, "link"))
    expect(writeExport(directory, exported())).toEqual([])
    expect(listing(outside)).toEqual(["kept.txt"])
  })

  it("must be a directory", () => {
    const file = join(directoryWith("file", "plain", ""), "plain")
    expect(() => writeExport(file, exported())).toThrow(`cannot write to ${file}`)
  })
})
