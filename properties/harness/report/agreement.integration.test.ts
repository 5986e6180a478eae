/** In every mode, the exit code and all reporters give the same verdict. */
import { existsSync, globSync, readFileSync } from "node:fs"
import { createRequire } from "node:module"
import { join } from "node:path"
import { Ajv2020 } from "ajv/dist/2020.js"
import { afterAll, expect, it } from "vitest"
import { verdictCommands } from "#harness/cli/verdict-commands.ts"
import { packageFile } from "#harness/package-files.ts"
import { verdictWords } from "#harness/report/terminal.ts"
import { campaignDataIn } from "#properties/testing/campaign-page.ts"
import { givesVerdict, invocations, invoke } from "#properties/testing/invocations.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { served } from "#properties/testing/served.ts"
import { sampleOf } from "#properties/testing/sample.ts"

// SARIF's schema is in draft 4, which only the older Ajv of this package reads.
const requireSarif = createRequire(createRequire(import.meta.url).resolve("@microsoft/jest-sarif"))
const validateSarif = new (requireSarif("ajv"))({ schemaId: "auto" })
  .addMetaSchema(requireSarif("ajv/lib/refs/json-schema-draft-04.json"))
  .compile(requireSarif("./schemas/sarif-2.1.0-rtm.5.json"))
const validateReport = new Ajv2020().compile(JSON.parse(readFileSync(packageFile("docs/report.schema.json"), "utf8")))

const reportFlags = "--junit junit.xml --sarif report.sarif --markdown report.md".split(" ")
const flags = [...reportFlags, "--out", "plimsoll-out"]
const seenModes = new Set()
let judgedTraces = 0

/** The verdict's word in the report files, after checking that they agree with each other and with the exit code. */
const wordInFiles = ({ directory, status }, needsPage = true) => {
  const read = (name) => readFileSync(join(directory, name), "utf8")
  const sarif = JSON.parse(read("report.sarif"))
  expect(validateSarif(sarif) || validateSarif.errors).toBe(true)
  const [{ invocations, properties, results }] = sarif.runs
  const word = verdictWords[properties.verdict]
  expect([invocations[0].exitCode, word === "held"]).toEqual([status, status === 0])
  expect(results.some(({ level, suppressions }) => level === "error" && suppressions.length === 0)).toBe(status !== 0)
  expect(read("junit.xml").includes("<failure ")).toBe(word === "violated")
  expect(/<(failure|error) /.test(read("junit.xml"))).toBe(status !== 0)
  expect(read("report.md").split("\n")[0]).toBe(`## Plimsoll: ${word}`)
  const page = join(directory, "plimsoll-out/index.html")
  if (needsPage || existsSync(page)) expect(campaignDataIn(page).verdict.word).toBe(word)
  seenModes.add(properties.mode)
  return word
}

const searchOf = (file) => {
  const path = (name) => packageFile(`examples/spread-deadlock/${name}`)
  return {
    name: `model-check -f ${file}`,
    args: ["model-check", "-f", path(file), "--cluster", path("cluster.yaml"), "--faults", "none"]
  }
}

const designOf = (scope) => ({
  name: `check --file, the scope ${scope}`,
  args: ["check", "--file", packageFile("examples/scope/operator.ts"), "--scope", scope, "--seed", "5", "--runs", "5"]
})

const storeWith = (...bugs) => ({
  name: `a store with the bugs [${bugs.join()}]`,
  args: "check --without etcd --clock real --case deleted-key --spec-url spec".split(" "),
  command: [process.execPath, packageFile("properties/testing/small-store.ts"), "{port}", "{data}", ...bugs]
})

const ownTests = {
  name: "e2e held",
  args: [
    "e2e",
    "-f",
    "widget.yaml",
    "--cluster",
    "cluster.yaml",
    "--controller",
    `"${process.execPath}" controller.cjs`
  ],
  command: [
    "sh",
    "-c",
    "kubectl wait --for=create secret/first && kubectl delete secret first && kubectl wait --for=create secret/first"
  ]
}

const cluster = await served()
afterAll(() => cluster.finish().finally(cluster.remove))

const wholeCluster = {
  name: "a whole cluster",
  args: ["check", "--case", "account-1ad222", "--kubeconfig", cluster.kubeconfig()]
}

const withVerdict = [
  ...invocations.filter(givesVerdict),
  searchOf("broken.yaml"),
  searchOf("fixed.yaml"),
  designOf("broken"),
  designOf("fixed"),
  ownTests,
  storeWith(),
  storeWith("deletes-twice"),
  wholeCluster
]

/** Only the user's application or expectation can be at fault in these runs. */
const isOfCorrectCluster = ({ name }) =>
  /^(campaign|openb|manifests|controller|component|scenario|serve|envtest|e2e) /.test(name)

const expectJudgeToHold = async (directory) => {
  const traces = globSync("plimsoll-out/**/*.ndjson", { cwd: directory }).filter(
    (file) => !/\.requests\.|results-/.test(file)
  )
  for (const trace of traces.slice(0, 3)) {
    const { stdout } = await inProcess("judge", join(directory, trace), "--json", "--out", newDirectory())
    judgedTraces++
    const violated = JSON.parse(stdout).verdicts.filter(({ verdict }) => verdict === "broken")
    expect(
      violated.map(({ id }) => id).filter((id) => id !== "operator.keeps-running"),
      trace
    ).toEqual([])
  }
}

it.each(sampleOf(withVerdict, 5))("$name, as text", async (invocation) => {
  const text = await invoke(invocation, flags)
  expect(text.stdout.trimEnd().split("\n").at(-1)).toMatch(new RegExp(`^${wordInFiles(text)}: `))
})

it.each(withVerdict)("$name, as JSON", async (invocation) => {
  const json = await invoke(invocation, [...reportFlags, "--json"])
  const [{ report, verdict = report.verdict }] = [JSON.parse(json.stdout)].flat()
  expect(validateReport(report) || validateReport.errors).toBe(true)
  expect([verdictWords[verdict], report.verdict, report.exitCode]).toEqual([
    wordInFiles(json, false),
    verdict,
    json.status
  ])
  if (isOfCorrectCluster(invocation)) await expectJudgeToHold(json.directory)
})

const withTypo = ["campaign", "openb", "controller", "scenario", "serve", "envtest", "judge"].map(
  (mode) => `${mode} held`
)

it.each(
  sampleOf(
    invocations.filter(({ name }) => withTypo.includes(name)),
    3
  )
)("$name is inconclusive with an expectation that selects nothing", async (invocation) => {
  const ended = await invoke(invocation, [
    ...flags,
    "--properties",
    packageFile("traces/fixtures/claims/expect-of-none.yaml")
  ])
  expect([ended.status, wordInFiles(ended)]).toEqual([5, "inconclusive"])
  expect(ended.stdout).toContain("inconclusive: expect.five was never exercised")
})

it("has covered every mode", () => {
  expect(judgedTraces).toBeGreaterThan(5)
  expect(seenModes).toEqual(new Set(verdictCommands.flatMap(({ modes }) => modes.map(({ name }) => name))))
})
