/** What one command has written neither misleads the next command, nor is lost to it. */
import { execFileSync } from "node:child_process"
import { readdirSync, rmSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it, onTestFinished } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { OutputDirectory } from "#harness/report/output-directory.ts"
import { ResultsFile } from "#harness/search/results/file.ts"
import { casesOf, copyOfCases, inDirectory } from "#properties/testing/cases.ts"
import { type Application, filesOf, propertiesOf } from "#properties/testing/laws/inputs.ts"
import { type Ran, Scratch } from "#properties/testing/laws/scratch.ts"

const expectResult = (ran: Ran, status: number, text: string): void =>
  expect([ran.status, ran.stdout + ran.stderr], ran.told).toEqual([status, expect.stringContaining(text)])

it.each(readdirSync(packageFile("traces/fixtures/cases/own-files")))("%s", async (folder) => {
  const directory = copyOfCases(`own-files/${folder}`)
  onTestFinished(() => rmSync(directory, { recursive: true }))
  for (const { args, codes, output } of casesOf(`own-files/${folder}`)) {
    const { status, stderr, stdout } = await inDirectory(directory, ...args)
    expect(codes, stdout + stderr).toContain(status)
    expect(stdout + stderr).toMatch(output)
  }
})

const web: Application = {
  kind: "Deployment",
  replicas: 2,
  pods: "plain",
  budget: "none",
  hasService: false,
  password: undefined
}
const scenario = "cluster: {nodes: 1}\nmanifests: [{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}]\nsteps: []"
const words = (line: string): ReadonlyArray<string> => line.split(" ")

it("an edited index and an edited report survive a command that fails", async () => {
  using scratch = new Scratch({ "s.yaml": scenario, "bad.yaml": "steps: [nonsense]" })
  await scratch.run(words("run s.yaml --markdown report.md --sarif report.sarif"))
  expect(JSON.parse(scratch.read("report.sarif")).version).toBe("2.1.0")
  const index = `${scratch.read("plimsoll-out/index.html")}<!-- my note -->`
  const report = `${scratch.read("report.md")}My note.`
  scratch.write({ "plimsoll-out/index.html": index, "report.md": report })
  expectResult(await scratch.run(words("run bad.yaml --markdown report.md --sarif report.sarif")), 64, "report.kept.md")
  expect([...scratch.contents().keys()].filter((name) => name.startsWith("report."))).toEqual(["report.kept.md"])
  expectResult(await scratch.run(words("run s.yaml")), 0, "index.plimsoll.html")
  expect([scratch.read("plimsoll-out/index.html"), scratch.read("report.kept.md")]).toEqual([index, report])
})

it("a campaign keeps the results of a running campaign, of a killed one, and a user's copy", () => {
  const killed = '{"plimsoll":"results","seed":1}'
  using scratch = new Scratch({ "results-1-of-1.my-copy.ndjson": killed, "results-1-of-1.1-of-1.ndjson": killed })
  for (const seed of [2, 3]) {
    const out = new OutputDirectory(scratch.path, "campaign")
    new ResultsFile({ out }, { seed, shard: { index: 1, count: 1 }, isGiven: false, sometimes: [] }).close()
  }
  const results = [...scratch.contents()].filter(([name]) => name.endsWith(".ndjson"))
  expect(Object.fromEntries(results.map(([name, text]) => [name, JSON.parse(String(text)).seed]))).toEqual({
    "earlier/1/results-1-of-1.1-of-1.ndjson": 1,
    "results-1-of-1.my-copy.ndjson": 1,
    "results-1-of-1.1-of-1.ndjson": 2,
    "results-1-of-1.1-of-1-2.ndjson": 3
  })
})

describe("a chart", () => {
  const chart = filesOf({ ...web, budget: "blocking", password: "none" }, { form: "chart", path: "." })
  const check = "check -f . --runs 0 --jobs 1 --fail-fast --shrink-seconds 0"

  it("is packaged without the output, and its scenario is refused once a copied template is edited", async () => {
    const template = String(chart["./templates/app.yaml"])
    const guard = '{{ if not (hasPrefix "made-up" .Values.password) }}{{ fail "weak password" }}{{ end }}\n'
    using scratch = new Scratch({ ...chart, "./templates/app.yaml": guard + template })
    expectResult(await scratch.run(words(`${check} --set password=made-up-password-7391`)), 2, "app.drain-finishes")

    const env = { ...process.env, KUBECONFIG: join(scratch.path, "kubeconfig") }
    execFileSync("helm", ["package", ".", "--destination", "plimsoll-out"], { cwd: scratch.path, env })
    const packaged = execFileSync("tar", ["tf", "plimsoll-out/web-1.0.0.tgz"], { cwd: scratch.path, encoding: "utf8" })
    expect([packaged.includes("templates/app.yaml"), packaged.includes("plimsoll-out")]).toEqual([true, false])

    const run = words("run plimsoll-out/app.drain-finishes.scenario.yaml --shrink-seconds 0")
    expectResult(await scratch.run(run), 2, "app.drain-finishes")
    scratch.write({ "templates/app.yaml": guard + template.replace("maxUnavailable: 0", "maxUnavailable: 1") })
    expectResult(await scratch.run(run), 64, "templates/app.yaml has changed")
  })
})

describe("merge", () => {
  const manifests = filesOf({ ...web, replicas: 1 }, { form: "file", path: "app.yaml" })
  const shard = "check -f app.yaml --faults none --runs 1 --jobs 1 --shrink-seconds 0"

  it("plays no recording for manifests, and refuses a module whose import was edited", async () => {
    const module = `import { always } from "plimsoll"
      import { label } from "./label.js"
      export const labelled = always({ id: "mine.labelled", says: "a pod has the label", each: "pods",
        check: ({ metadata }) => metadata.labels?.[label] !== undefined })`
    using scratch = new Scratch({ ...manifests, "mine.ts": module, "label.ts": 'export const label = "app"' })
    expectResult(await scratch.run(words(`${shard} --properties mine.ts --shard 1/1`)), 0, "held")
    const merge = words("merge plimsoll-out --properties mine.ts")
    expectResult(await scratch.run(merge), 0, "held")
    scratch.write({ "label.ts": 'export const label = "tier"' })
    expectResult(await scratch.run(merge), 64, "another version of it, or of a file that it imports")
  })

  it("refuses shards with different requirements", async () => {
    const { files, path } = propertiesOf({ about: "replicas", limit: 50, language: "yaml" }, "Deployment")
    using scratch = new Scratch({ ...manifests, ...files })
    await scratch.run(words(`${shard} --properties ${path} --shard 1/2`))
    await scratch.run(words(`${shard} --properties ${path} --shard 2/2 --expect available:rollout`))
    expectResult(await scratch.run(words(`merge plimsoll-out --properties ${path}`)), 64, "--expect available:rollout")
  })
})

it("a replay checks only the properties that its trace selected", async () => {
  const expectation = (name: string, limit: number): string =>
    `{ name: ${name}, select: { kind: ConfigMap, name: a }, always: "size(objects) < ${limit}", from: start }`
  const fileWith = (limit: number): string => `expectations: [${expectation("a", limit)}, ${expectation("b", 1)}]`
  using scratch = new Scratch({ "s.yaml": scenario, "mine.yaml": fileWith(2) })
  expectResult(await scratch.run(words("run s.yaml --properties mine.yaml --skip expect.b")), 0, "held")
  const replay = words("replay plimsoll-out/s-seed-1.ndjson --properties mine.yaml")
  expectResult(await scratch.run(replay), 0, "expect.b: not selected")
  scratch.write({ "mine.yaml": fileWith(1) })
  expectResult(await scratch.run(replay), 1, "different verdict: violated expect.a")
})

it.each(["```yaml\nkind: Pod\n```", "kind: Pod\n```", "~~~\nkind: Pod\n~~~"])("names the fence in %j", async (text) => {
  using scratch = new Scratch({ "pasted.yaml": text })
  expectResult(await scratch.run(words("check -f pasted.yaml")), 64, "the fence of a Markdown code block")
  expectResult(await scratch.run(words("run pasted.yaml")), 64, "the fence of a Markdown code block")
})

it("spec refuses its default directory if that cannot be written", async () => {
  using scratch = new Scratch({ "plimsoll-spec": "a file" })
  expectResult(await scratch.run(["spec"]), 64, "cannot write to plimsoll-spec")
})
