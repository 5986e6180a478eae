/** All commands read a cluster's state alike, and less of it never gives a wrong verdict. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import { gzipSync } from "node:zlib"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { stringify } from "yaml"
import { budget, deployment, exported, node, podSpec } from "#harness/dev/exported-clusters.ts"
import { readClusterState } from "#harness/manifests/snapshot/read.ts"
import { casesOf, copyOfCases, inDirectory } from "#properties/testing/cases.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

describe.each(["bundles", "files", "sources"])("the cases of %s", (table) => {
  let directory
  it.each(casesOf(`cluster-state/${table}`))("$name", async ({ args, codes, output }) => {
    directory ??= copyOfCases(`cluster-state/${table}`)
    const { status, stderr, stdout } = await inDirectory(directory, ...args)
    expect(codes, stdout + stderr).toContain(status)
    expect(stdout + stderr).toMatch(output)
  })
})

const plain = (value) => JSON.parse(JSON.stringify(value))
const yaml = (value) => stringify(plain(value), { indentSeq: false, sortMapEntries: true })
const json = (value) => `${JSON.stringify(value, undefined, 2)}\n`
const listOf = (items) => ({ apiVersion: "v1", items, kind: "List", metadata: { resourceVersion: "" } })
const inNamespace = (namespace, objects) =>
  plain(objects).map((object) => ({ ...object, metadata: { ...object.metadata, namespace } }))

const written = (files) => {
  const directory = newDirectory()
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true })
    writeFileSync(join(directory, name), content)
  }
  return directory
}
const check = (path, ...flags) =>
  inProcess("check", "-f", path, "--runs", "0", "--faults", "none", "--jobs", "1", "--out", newDirectory(), ...flags)

const settings = exported("v1", "ConfigMap", "settings", { data: { key: "canary-map" } })
const spec = podSpec({ serviceAccountName: "web" })
spec.containers[0].env = [{ name: "TOKEN", value: "canary-env" }]
spec.containers[0].envFrom = [{ configMapRef: { name: "settings" } }]
const workload = [
  exported("v1", "ServiceAccount", "default"),
  exported("v1", "ServiceAccount", "web"),
  exported("v1", "ConfigMap", "other"),
  settings,
  ...deployment("web", ["n1", "n2"], spec)
]
const clusterWith = (limit) => [
  node("n1"),
  node("n2"),
  ...workload,
  budget("other", { maxUnavailable: 1 }),
  budget("web", limit)
]

/** Each kind goes into one output, or each of its objects into a file. Outputs share files, and one file is cut. */
const layouts = fc.record({
  kinds: fc.array(fc.record({ file: fc.nat(2), isJson: fc.boolean(), isSplit: fc.nat(4), hasWarning: fc.boolean() }), {
    minLength: 7,
    maxLength: 7
  }),
  cut: fc.option(fc.record({ file: fc.nat(), thousandths: fc.nat(999), isAtLine: fc.boolean() }), { freq: 2 })
})

const filesOf = (objects, { cut, kinds }) => {
  const files = {}
  for (const [index, kind] of [...new Set(objects.map((object) => object.kind))].entries()) {
    const { file, hasWarning, isJson, isSplit } = kinds[index]
    const own = objects.filter((object) => object.kind === kind)
    const text = isJson ? json : yaml
    const output = `${hasWarning ? "Warning: v1 Endpoints is deprecated\n" : ""}${text(listOf(own))}`
    if (isSplit === 0) for (const object of own) files[`${kind}-${object.metadata.name}.yaml`] = text(object)
    else files[`dump-${file}.yaml`] = (files[`dump-${file}.yaml`] ?? "") + output
  }
  const dumps = Object.keys(files).filter((name) => name.startsWith("dump"))
  if (cut === null || dumps.length === 0) return files
  const name = dumps[cut.file % dumps.length]
  const kept = files[name].slice(0, (files[name].length * cut.thousandths) / 1_000)
  return { ...files, [name]: cut.isAtLine ? kept.slice(0, kept.lastIndexOf("\n") + 1) : kept }
}

it.each([
  { name: "blocks is never held", limit: { minAvailable: 2 }, whole: 2, allowed: [2, 5, 64] },
  { name: "holds is never violated", limit: { maxUnavailable: 1 }, whole: 0, allowed: [0, 5, 64] }
])("a snapshot whose upgrade $name, however its files are cut, joined and split", async ({ allowed, limit, whole }) => {
  const numRuns = Number(process.env["PLIMSOLL_CASES"] ?? 12)
  for (const layout of drawValues(layouts, { seed: 1, numRuns })) {
    const directory = written(filesOf(clusterWith(limit), layout))
    const { status, stderr, stdout } = await check(directory, "--covers", "all-namespaces", "--surge", "1")
    const isWhole = layout.cut === null && layout.kinds.every(({ isSplit }) => isSplit > 0)
    expect(isWhole ? [whole] : allowed, JSON.stringify(layout) + stdout + stderr).toContain(status)
  }
})

const dump = yaml(listOf(clusterWith({ minAvailable: 2 })))

it.each([
  ["cut YAML", "dump.yaml", dump.slice(0, dump.indexOf("- apiVersion: policy")), "is cut short"],
  ["YAML that is cut in its first object", "dump.yaml", dump.slice(0, 60), "is cut short"],
  ["cut JSON", "dump.json", json(listOf(workload)).slice(0, -99), "is cut short"],
  ["a table", "pods.txt", "Warning: old\nNAME   READY   STATUS\nweb    1/1     Running\n", "-o json"],
  ["an archive", "bundle.tgz", gzipSync(`${"bundle/".padEnd(257, "\0")}ustar\0`), "unpack it first"]
])("check, judge and show refuse %s with one sentence", async (_, name, content, advice) => {
  const file = join(written({ [name]: content }), name)
  const results = [await check(file, "--covers", "pdb"), await inProcess("judge", file), await inProcess("show", file)]
  expect(results.map(({ status }) => status)).toEqual([64, 64, 64])
  expect([...new Set(results.map(({ stderr }) => stderr))]).toEqual([expect.stringContaining(advice)])
})

it("a bundle's list of one namespace proves nothing about another", async () => {
  const { covers } = await readClusterState([
    written({
      "namespaces/shop/configmaps.yaml": yaml(listOf([settings])),
      "namespaces/empty/configmaps.yaml": yaml(listOf([])),
      "pods.yaml": yaml(
        listOf(["shop", "empty", "kube-system"].flatMap((name) => inNamespace(name, [workload.at(-1)])))
      )
    })
  ])
  const namespaces = ["shop", "empty", "kube-system"]
  expect(namespaces.map((name) => covers("configmaps", name))).toEqual([true, true, false])
  expect(covers("pods")).toBe(true)
})

it("the completed lists of a cut recording cover, and no flag is advised for the others", async () => {
  const list = (resource, kind) => ({
    at: "2026-03-02T00:00:00Z",
    resource,
    type: "LIST",
    object: {
      metadata: { resourceVersion: "5" },
      items: clusterWith({ minAvailable: 2 }).filter((object) => object.kind === kind)
    }
  })
  const lines = [{ recording: 1 }, list("nodes", "Node"), list("pods", "Pod")]
  const text = [...lines, list("poddisruptionbudgets", "PodDisruptionBudget")].map((line) => JSON.stringify(line))
  const file = join(written({ "run.ndjson": text.join("\n").slice(0, -50) }), "run.ndjson")
  const { covers } = await readClusterState([file], ["pdb"])
  expect([covers("pods"), covers("poddisruptionbudgets", "shop")]).toEqual([true, false])
  const { status, stdout } = await check(file)
  expect([status, stdout.includes("cut short"), stdout.includes("--covers")]).toEqual([5, true, false])
})

describe("the values of ConfigMaps and env", () => {
  const file = () => join(written({ "dump.yaml": dump }), "dump.yaml")

  it("are shown only with --keep-contents", async () => {
    expect((await inProcess("show", file(), "--json")).stdout).not.toContain("canary")
    expect((await inProcess("show", file(), "--json", "--keep-contents")).stdout).toMatch(/canary-map[^]*canary-env/)
  })

  it("are in no file when appended exports without Nodes are checked as manifests", async () => {
    const outputs = [listOf(workload), listOf([budget("web", { minAvailable: 2 })])].map(yaml)
    const path = join(written({ "dump.yaml": `$ kubectl get all -o yaml\n${outputs.join("")}` }), "dump.yaml")
    const out = newDirectory()
    const flags = ["--runs", "0", "--faults", "none", "--jobs", "1", "--shrink-seconds", "0", "--out", out]
    const { status, stderr } = await inProcess("check", "-f", path, ...flags)
    expect(status, stderr).toBe(2)
    const traces = readdirSync(out).filter((name) => name.endsWith(".ndjson"))
    const text = traces.map((name) => readFileSync(join(out, name), "utf8")).join()
    expect([text.includes("stand-in-"), text.includes("canary")]).toEqual([true, false])
  })
})

it("a forecast has the keys and the files of a check of manifests, and its scenario fails too", async () => {
  const { stdout } = await check(
    join(written({ "dump.yaml": dump }), "dump.yaml"),
    "--covers",
    "all-namespaces",
    "--json"
  )
  const document = JSON.parse(stdout)
  expect(document).toMatchObject({ omitted: 0, notes: [expect.stringMatching(/^Kubernetes 1\.36/)], notSimulated: [] })
  const [{ page, scenario }] = document.report.findings
  expect(page).toMatch(/app.drain-finishes.html$/)
  expect(readFileSync(page, "utf8")).not.toContain("canary")
  const run = await inProcess("run", scenario, "--out", newDirectory())
  expect([run.status, run.stdout + run.stderr]).toEqual([1, expect.stringContaining("PodDisruptionBudget shop/web")])
})

it("leaves a manifest that only names the fields of an export to the reader of manifests", async () => {
  const text = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  uid: a\n  uid: b\n  resourceVersion: c\n"
  expect(await readClusterState([join(written({ "app.yaml": text }), "app.yaml")])).toBeUndefined()
})

it("a snapshot with a damaged file is inconclusive, whatever that file held", async () => {
  const whole = { "all.yaml": yaml(listOf(clusterWith({ maxUnavailable: 1 }))) }
  const verdictOf = (files) => check(written(files), "--covers", "all-namespaces", "--surge", "1")
  expect((await verdictOf(whole)).status).toBe(0)
  const services = json({ apiVersion: "v1", kind: "ServiceList", items: [exported("v1", "Service", "web")] }).slice(
    0,
    -40
  )
  const { status, stdout } = await verdictOf({ ...whole, "services.json": services })
  expect([status, stdout]).toEqual([5, expect.stringMatching(/^inconclusive: .*services\.json/m)])
})
