/** The installed package beside the oldest and newest supported Effect, XState and fast-check, and beside others. */
import { spawnSync } from "node:child_process"
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { beforeAll, expect, it } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { newDirectory } from "#properties/testing/cli.ts"
import { sampleOf } from "#properties/testing/sample.ts"

const { devDependencies, scripts: _, ...manifest } = JSON.parse(readFileSync(packageFile("package.json"), "utf8"))
const inherited = Object.entries(process.env).filter(
  ([key]) => !/^(VITEST|NODE_OPTIONS|FORCE_COLOR|npm_(package|config_local_prefix))/.test(key)
)
const env = { ...Object.fromEntries(inherited), NO_COLOR: "1" }

const shell = (cwd, command) => {
  const { status, stderr, stdout } = spawnSync("sh", ["-c", command], { cwd, env, encoding: "utf8" })
  return { status, output: stdout + stderr }
}
const succeeds = (cwd, command) => {
  const { output, status } = shell(cwd, command)
  expect(status, `${command}\n${output}`).toBe(0)
  return output
}
const newProject = () => {
  const directory = newDirectory()
  writeFileSync(join(directory, "package.json"), JSON.stringify({ type: "module" }))
  return directory
}

let install = ""
/** The last project with the package. */
let project = ""
beforeAll(() => {
  const directory = newDirectory()
  for (const path of ["dist", "properties/plimsoll.js", "model/objects/schemas.json"]) {
    cpSync(packageFile(path), join(directory, path), { recursive: true })
  }
  writeFileSync(join(directory, "package.json"), JSON.stringify(manifest))
  install = `npm install --prefer-offline --no-audit --no-fund --install-links ${directory}`
})

const test = (header, open, close) => `
  ${header}
  import { Effect, Exit, Schedule } from "effect"
  import * as fc from "fast-check"
  import { always, fault } from "plimsoll"
  import { Cluster } from "plimsoll/effect"

  const none = always({ id: "mine.none", says: "a claim", each: "configmaps.created", check: () => "is there" })
  const retries = Effect.gen(function* () {
    const cluster = yield* Cluster
    const [drawn] = yield* Effect.promise(() => fc.sample(fault(cluster.topology), { seed: 1, numRuns: 1 }))
    yield* cluster.inject(drawn!)
    yield* cluster.step({ loseControlPlane: { for: "1m" } })
    const nodes = yield* Effect.retry(cluster.list("nodes"), Schedule.spaced("10 seconds"))
    expect(nodes).toHaveLength(2)
  }).pipe(Effect.provide(Cluster.layerWithClock({ cluster: { nodes: 2 }, trace: "run.ndjson" })))
  const unjoined = Effect.gen(function* () {
    const cluster = yield* Cluster
    const metadata = { name: "settings" }
    yield* Effect.forkChild(cluster.create("configmaps", { apiVersion: "v1", kind: "ConfigMap", metadata }))
    yield* Effect.promise(() => new Promise((resolve) => setTimeout(resolve, 100)))
  }).pipe(Effect.provide(Cluster.layer({ cluster: { nodes: 1 }, properties: [none] })))
  const fails = Effect.map(Effect.exit(unjoined), (exit) => expect(Exit.isFailure(exit)).toBe(true))

  ${open}"retries", () => ${close("retries")}, 120_000)
  ${open}"fails", () => ${close("fails")}, 120_000)`

const oldestAndNewest = [
  [
    "effect@4.1.0 xstate@5.33.0 fast-check@5.0.1",
    test('import { expect, it } from "vitest"', "it(", (effect) => `Effect.runPromise(${effect})`)
  ],
  [
    "effect@4.2.3 xstate@5.33.5 fast-check@5.0.1 @effect/vitest@4.2.3",
    test('import { expect, it } from "@effect/vitest"', "it.effect(", (effect) => effect)
  ]
]

it.each(sampleOf(oldestAndNewest, 2))("works with %s, types included", (peers, text) => {
  project = newProject()
  succeeds(project, `${install} ${peers} vitest@${devDependencies.vitest} typescript@${devDependencies.typescript}`)
  writeFileSync(join(project, "layer.test.ts"), text)
  cpSync(packageFile("examples/scope/autoscaler.ts"), join(project, "design.ts"))
  const output = succeeds(project, "node_modules/.bin/vitest run")
  expect(output).toMatch(/Tests +2 passed/)
  expect(output).not.toContain("PlimsollWarning")
  expect(succeeds(project, "node_modules/.bin/plimsoll replay run.ndjson")).toContain("byte for byte")
  expect(shell(project, "node_modules/.bin/plimsoll model-check --file design.ts").output).toMatch(
    /Simulator +confirmed[^]*^ +held +always +node-kept/m
  )
  succeeds(project, "node_modules/.bin/tsc --checkers 1 --strict --module nodenext --noEmit design.ts layer.test.ts")
})

it.each(sampleOf(["", "--legacy-peer-deps"], 2))(
  "runs the command beside older majors, with npm install %s",
  (flag) => {
    const directory = newProject()
    succeeds(directory, `${install} ${flag} effect@3.22.6 xstate@4.38.3 fast-check@3.23.2`)
    cpSync(packageFile("examples/scope/autoscaler.ts"), join(directory, "design.ts"))
    expect(shell(directory, "node_modules/.bin/plimsoll model-check --file design.ts").output).toMatch(
      /Simulator +confirmed[^]*^ +held +always +node-kept/m
    )
    expect(succeeds(directory, `node -e 'import("plimsoll/effect")'`)).toMatch(/has effect 3.22.6.*install effect@/)
    const sample = `import("plimsoll").then(({ topology }) => topology())`
    expect(succeeds(directory, `node -e '${sample}'`)).toMatch(/has fast-check 3.23.2.*install fast-check@/)
  }
)

it("refuses a chart from a second copy of xstate that would lose its requests", () => {
  const nested = join(project, "nested")
  mkdirSync(nested)
  writeFileSync(join(nested, "package.json"), "{}")
  succeeds(nested, "npm install --prefer-offline --no-audit --no-fund xstate@5.18.2")
  cpSync(packageFile("examples/scope/operator.ts"), join(nested, "design.ts"))
  expect(shell(project, "node_modules/.bin/plimsoll model-check --file nested/design.ts")).toEqual({
    status: 64,
    output: expect.stringContaining("install xstate@5.33")
  })
})
