/** `replay` on a trace of every kind that Plimsoll writes, before and after the user fixes the failure. */
import { cpSync, existsSync, readFileSync, rmSync, symlinkSync, utimesSync, writeFileSync } from "node:fs"
import * as fc from "fast-check"
import { globSync } from "tinyglobby"
import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { controllerHolds, controllerInput } from "#harness/library/controller.ts"
import { loadUserModule } from "#harness/options/user-module.ts"
import { packageFile } from "#harness/package-files.ts"
import { scenario } from "#properties/library.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { served } from "#properties/testing/served.ts"
import { runDetails } from "#properties/testing/run-details.ts"

const previous = process.cwd()
const directory = newDirectory()
beforeAll(() => {
  cpSync(packageFile("traces/fixtures/replay"), directory, { recursive: true })
  process.chdir(directory)
  symlinkSync(packageFile("node_modules"), "node_modules")
})
afterAll(() => {
  process.chdir(previous)
  rmSync(directory, { recursive: true })
})

// The manual's regression test, which holds with the fixed manifests.
await import(packageFile("examples/vitest/regression.test.ts"))

const run = async (line) => {
  const { status, stderr, stdout } = await inProcess(...line.split(" "))
  return { status, output: stderr + stdout }
}
const ends = async (line, status, pattern) => {
  const ended = await run(line)
  expect(ended.output, line).toMatch(pattern)
  expect(ended.status, ended.output).toBe(status)
  return ended.output
}
const replayIn = (output) => /npx plimsoll (replay .*)/.exec(output)[1]
const same = /^same: [\d,]+ events, byte for byte/m

/** A process loads a module only once, so each change gets a file of its own. */
let copies = 0
const changed = (file, before, after) => {
  const text = readFileSync(file, "utf8")
  expect(text).toContain(before)
  const copy = file.replace(/(?:.*\/)?/, `changed-${++copies}-`)
  writeFileSync(copy, text.replace(before, after))
  return copy
}
const withHeader = (trace, change) => {
  const [header, ...events] = readFileSync(trace, "utf8").split("\n")
  writeFileSync("edited.ndjson", [JSON.stringify(change(JSON.parse(header))), ...events].join("\n"))
  return "edited.ndjson"
}

const campaign = "--only mine.* --about deployments --runs 3 --seed 1 --jobs 1 --no-examples"
const guarded = () => changed("throws.mjs", "containerStatuses[0].restartCount === 0", "phase !== 'Lost'")

describe("a user's property", () => {
  it("that throws leaves a trace, which says when the exception is gone", async () => {
    const output = await ends(`check --properties throws.mjs ${campaign} --out thrown`, 64, /Seed +1\n/)
    const trace = replayIn(output).split(" ")[1]
    await ends(replayIn(output), 0, /mine.no-restart threw an exception\n.*TypeError[^]*^same: /m)
    await ends(`replay ${trace}`, 0, /Not checked .*replay \S+ --properties throws.mjs\nsame: /)
    await ends(
      `replay ${trace} --properties ${guarded()}`,
      5,
      /the failure is gone, and mine.no-restart no longer throws/
    )
  })

  it.each([
    "run reached.scenario.yaml",
    "check -f app.yaml --faults none --runs 1 --seed 1 --jobs 1",
    "model-check -f app.yaml --faults none --seed 1"
  ])("that throws in %s leaves a trace", async (line) => {
    const output = await ends(`${line} --properties throws.mjs --out thrown`, 64, /Seed +1\n/)
    await ends(replayIn(output), 0, same)
  })

  it("is gone, earlier or broken after a change, and the simulator is not blamed", async () => {
    const body = "status.containerStatuses[0].restartCount === 0"
    const module = changed("throws.mjs", body, "status.phase !== 'Running'")
    const command = replayIn(await ends(`run reached.scenario.yaml --properties ${module} --out own`, 1, /^violated/m))
    await ends(command, 0, /Replayed +violated mine.no-restart[^]*^same: /m)
    const gone = await ends(
      command.replace(module, guarded()),
      5,
      /the failure is gone, and mine.no-restart is no longer/
    )
    expect(gone).not.toMatch(/version|deterministic/)
    const earlier = changed("throws.mjs", body, "status.phase !== 'Pending'")
    await ends(command.replace(module, earlier), 0, /^same verdict: violated mine.no-restart/m)
    await ends(command.replace(module, "throws.mjs"), 64, /your property mine.no-restart threw TypeError/)
  })

  it("does not hide an edited event", async () => {
    const module = changed("throws.mjs", "status.containerStatuses[0].restartCount === 0", "status.phase !== 'Running'")
    const command = replayIn(await ends(`run reached.scenario.yaml --properties ${module} --out own`, 1, /^violated/m))
    const trace = command.split(" ")[1]
    writeFileSync(trace, readFileSync(trace, "utf8").replace(/("seq":20,"at_ms":)/, "$11"))
    await ends(command, 4, /^differs: the replay diverges at event 20/m)
  })
})

describe("a design", () => {
  const fixed = () => changed("backups.js", 'generateName: "b-"', 'name: "b"')

  it.each([
    ["model-check --file backups.js", /has searched the scope backups/],
    ["check --file backups.js --seed 1", /has played the trace's changes and faults/]
  ])("replays after %s, with its module alone", async (line, how) => {
    const command = replayIn(await ends(`${line} --out design`, 1, /^violated/m))
    expect(command).toBe("replay design/backups.one.ndjson --file backups.js")
    await ends(command, 0, same)
    await ends("replay design/backups.one.ndjson", 64, new RegExp(`npx plimsoll ${command}$`, "m"))
    const gone = await ends(command.replace("backups.js", fixed()), 5, /the failure is gone, and backups.one is no/)
    expect(gone).toMatch(how)
    await ends(`${command} --to copy.ndjson`, 0, /violated backups.one: wrote/)
    await ends("replay copy.ndjson --file backups.js", 0, same)
    await ends(command.replace("backups.js", "forbidden.js"), 64, /exports no scope backups with the property/)
    await ends(`${command} --omit 1`, 64, /depend on its code/)
  })

  it("never loads the module that its trace names, and reads format 8", async () => {
    await ends("model-check --file backups.js --out design", 1, /^violated/m)
    writeFileSync("marks.mjs", 'import { writeFileSync } from "node:fs"\nwriteFileSync("loaded", "")')
    const trace = "design/backups.one.ndjson"
    await ends(`replay ${withHeader(trace, (header) => ({ ...header, module: "marks.mjs" }))}`, 64, /--file marks.mjs/)
    expect(existsSync("loaded")).toBe(false)
    const old = withHeader(trace, ({ design, module: _, ...header }) => ({
      ...header,
      format: 8,
      design: { steps: design.steps }
    }))
    await ends(`replay ${old} --file backups.js`, 0, same)
    const damaged = withHeader(trace, (header) => ({ ...header, design: { ...header.design, run: { plan: 1 } } }))
    await ends(`replay ${damaged} --file backups.js`, 64, /has an invalid design.run/)
  })

  it("replays a missed wake-up", async () => {
    const line = `model-check --file ${packageFile("examples/scope/resolution.ts")} --scope broken --out design`
    await ends(replayIn(await ends(line, 2, /Simulator +confirmed/)), 0, same)
  })
})

it("a TypeScript controller's trace replays with the module that exports the controller", async () => {
  const source = `export const fragile = { name: "fragile", for: "configmaps", *reconcile({ name }) {
    if (name === "a") throw new RangeError("no a")
  } }`
  writeFileSync("fragile.mjs", source)
  const { fragile } = await loadUserModule("fragile.mjs", "--file")
  const step = fc.constant({ verb: "create", resource: "configmaps", object: { metadata: { name: "a" } } })
  const property = fc.property(controllerInput(fragile, { step }), controllerHolds(fragile, [], { out: "hosted" }))
  expect((await runDetails(property, { seed: 1, endOnFailure: true })).failed).toBe(true)
  const command = "replay hosted/fragile-custom-controller.no-exception.ndjson"
  await ends(command, 64, /npx plimsoll replay \S+ --file MODULE/)
  await ends(`${command} --file fragile.mjs`, 0, same)
  await ends(`${command} --file ${changed("fragile.mjs", '=== "a"', '=== "b"')}`, 5, /the failure is gone/)
})

describe("manifests", () => {
  it("have traces that replay, and a scenario that is the manual's regression test", async () => {
    const fixed = readFileSync(packageFile("examples/vitest/api.yaml"), "utf8")
    writeFileSync("api.yaml", fixed.replace("replicas: 2", "replicas: 1"))
    await ends("check -f api.yaml --faults none --seed 1 --runs 1 --jobs 1 --out api", 2, /^violated/m)
    const traces = globSync("api/**/*.ndjson")
    const headers = traces.map((trace) => JSON.parse(readFileSync(trace, "utf8").split("\n")[0]))
    expect(new Set(headers.map(({ omittedEvents }) => omittedEvents === undefined)).size).toBe(2)
    for (const trace of traces) await ends(`replay ${trace}`, 0, same)

    const saved = "app.drain-finishes.scenario.yaml"
    cpSync(packageFile(`examples/vitest/${saved}`), saved)
    await expect(scenario(saved, { out: "api-test" })).rejects.toThrow("app.drain-finishes")
    writeFileSync("api.yaml", fixed)
    utimesSync("api/app.drain-finishes.ndjson", 0, 0)
    await ends("replay api/app.drain-finishes.ndjson", 0, /api.yaml has changed.*\n +npx plimsoll run api\/app.drain/)
    await ends(`run api/${saved}`, 0, /^held/m)
  })

  it("are inconclusive if the edited manifests rule out their saved order", async () => {
    cpSync(packageFile("examples/spread-deadlock"), "spread", { recursive: true })
    cpSync("spread/broken.yaml", "web.yaml")
    const line = "model-check -f web.yaml --cluster spread/cluster.yaml --faults none --out order"
    await ends(replayIn(await ends(line, 2, /^violated/m)), 0, same)
    cpSync("spread/fixed.yaml", "web.yaml")
    await ends("run order/app.rollout-finishes.scenario.yaml", 5, /order no longer occurs; plimsoll model-check -f/)
  })

  it("in a snapshot have traces that replay", async () => {
    await run(`check -f ${packageFile("examples/snapshot/cluster.yaml")} --covers pdb --jobs 1 --out forecast`)
    const [trace] = globSync("forecast/**/*.ndjson").toSorted()
    await ends(`replay ${trace}`, 0, /^violated .*: ran the input/)
  })
})

it("a planted bug's saved input replays, and so does its trace", async () => {
  await ends(`replay ${packageFile("traces/bugs/api-01.json")} --to bug.ndjson`, 0, /^violated/)
  await ends("replay bug.ndjson", 0, same)
})

it("a trace with external requests replays, and gives the command that starts their process again", async () => {
  const session = await served()
  const body = { apiVersion: "v1", kind: "Namespace", metadata: { name: "shop" } }
  const headers = { "content-type": "application/json" }
  expect(await session.send("POST", "/api/v1/namespaces", { body, headers })).toMatchObject({ code: 201 })
  writeFileSync("session.ndjson", (await session.finish()).trace)
  session.remove()
  await ends("replay session.ndjson", 0, /^same: /)
  const repeating = (repeat) => `replay ${withHeader("session.ndjson", (header) => ({ ...header, repeat }))}`
  await ends(repeating("npx plimsoll check -f SCENARIO -- ./op"), 0, /check -f edited.scenario.yaml -- .\/op\nsame/)
})
