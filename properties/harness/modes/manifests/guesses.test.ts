/** No verdict rests on a guess. The right results of the table are model-labelled. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { beforeAll, describe, expect, it } from "vitest"
import { casesOf, copyOfCases, inDirectory } from "#properties/testing/cases.ts"

let directory = ""
beforeAll(() => void (directory = copyOfCases("guesses")))

it.each(casesOf("guesses"))("$name is right", async ({ args, codes, output }) => {
  const { status, stderr, stdout } = await inDirectory(directory, ...args)
  expect(codes, stdout + stderr).toContain(status)
  expect(stdout + stderr).toMatch(output)
})

let files = 0
const written = (value, extension = "json") => {
  const name = `written-${++files}.${extension}`
  writeFileSync(join(directory, name), typeof value === "string" ? value : JSON.stringify(value, null, 1))
  return name
}
const textOf = (name) => readFileSync(join(directory, name), "utf8")
const edited = (name, from, to) => written(textOf(name).replaceAll(from, to))
const run = (...args) => inDirectory(directory, ...args)
const quickly = ["--runs", "0", "--faults", "none", "--jobs", "1"]
const forecast = (file, ...flags) => run("check", "-f", file, "--covers", "pdb,all-namespaces", ...quickly, ...flags)

describe("a hidden value", () => {
  const settings = { kind: "ConfigMap", name: "settings" }
  const expecting = (always, select = settings) =>
    written({ expectations: [{ name: "a", select, always, from: "start" }] })

  it.each(["swordfish", "x7", "long canary ".repeat(20)])("is decided and not written: %s", async (value) => {
    const dump = edited("config-map.json", "debug", value)
    const out = `out-${files}`
    const violated = await run(
      "judge",
      dump,
      "--properties",
      expecting("object.data.mode == 'on'"),
      "--json",
      "--out",
      out
    )
    const pages = readdirSync(join(directory, out)).map((name) => textOf(join(out, name)))
    expect(violated.status).toBe(1)
    expect(violated.stdout).not.toContain(value.slice(0, 11))
    if (value !== "x7") expect(pages.join()).not.toContain(value.slice(0, 11))
    expect((await run("judge", dump, "--properties", expecting(`object.data.mode == '${value}'`))).status).toBe(0)
  })

  it("is inconclusive if the input has only its hash, also after an object without values", async () => {
    const list = JSON.parse(textOf("config-map.json").replace("debug", "hmac-sha256:00ff"))
    const [map] = list.items
    const empty = { ...map, metadata: { ...map.metadata, name: "empty", uid: "empty" }, data: {} }
    const dump = written({ ...list, items: [empty, map] })
    const judge = (always) => run("judge", dump, "--properties", expecting(always, { kind: "ConfigMap" }))
    expect(await judge("object.data.?mode.orValue('') != 'debug'")).toMatchObject({
      status: 5,
      stdout: expect.stringContaining("--keep-contents")
    })
    expect((await judge("size(object.data) < 2")).status).toBe(0)
  })

  it("of a snapshot stays only with --keep-contents, and is otherwise inconclusive to read", async () => {
    const check = (always, ...flags) =>
      forecast("kubeadm.json", "-f", "config-map.json", "--properties", expecting(always), ...flags)
    expect((await check("object.data.mode != 'debug'")).status).toBe(5)
    expect((await check("size(object.data) == 1")).status).toBe(0)
    expect(textOf("plimsoll-out/upgrade.ndjson")).not.toContain("debug")
    expect((await check("object.data.mode != 'debug'", "--keep-contents")).status).toBe(1)
  })

  const property = (each, check) =>
    written(
      `import { always } from "plimsoll"
      export const a = always({ id: "mine.a", says: "it has no bad value", each: "${each}", check: ${check} })`,
      "js"
    )
  const lacksDebug = "(object) => !JSON.stringify(object.spec ?? object.data).includes('debug')"
  const withVariable = (value) => {
    const list = JSON.parse(textOf("kubeadm.json"))
    for (const { kind, spec } of list.items) if (kind === "Pod") spec.containers[0].env = [{ name: "MODE", value }]
    return written(list)
  }

  it("is inconclusive for a property that reads a stand-in without naming its field", async () => {
    const check = (...flags) => forecast(withVariable("debug"), "--properties", property("pods", lacksDebug), ...flags)
    expect(await check()).toMatchObject({ status: 5, stdout: expect.stringContaining("--keep-contents") })
    expect((await check("--keep-contents")).status).toBe(1)
  })

  it("stays out of the trace if a property reads only the names of variables", async () => {
    const lacks = (name) => property("pods", `({ spec }) => !spec.containers[0].env?.some((e) => e.name === "${name}")`)
    const snapshot = withVariable("swordfish")
    expect((await forecast(snapshot, "--properties", lacks("OTHER"))).status).toBe(0)
    expect(textOf("plimsoll-out/upgrade.ndjson")).not.toContain("swordfish")
    expect((await forecast(snapshot, "--properties", lacks("MODE"))).status).toBe(1)
  })

  it("is inconclusive for a property that reads a hash of a recording", async () => {
    const judge = (dump, check) => run("judge", dump, "--properties", property("configmaps", check))
    const hashed = edited("config-map.json", "debug", "hmac-sha256:00ff")
    expect((await judge(hashed, lacksDebug)).status).toBe(5)
    expect((await judge(hashed, "(map) => Object.keys(map.data).length === 1")).status).toBe(0)
    expect((await judge("config-map.json", lacksDebug)).status).toBe(1)
  })

  it("is inconclusive for a step of a scenario", async () => {
    const steps = [{ expect: { select: { kind: "Pod" }, that: "object.spec.containers[0].env[0].value == 'debug'" } }]
    const document = { manifests: withVariable("debug"), covers: ["pdb", "all-namespaces"], steps }
    const scenario = written(document, "scenario.yaml")
    expect((await run("run", scenario)).status).toBe(5)
    expect((await run("run", scenario, "--keep-contents")).status).toBe(0)
  })
})

describe("the flag that a reason names settles it", () => {
  it("for a later release", async () => {
    expect(await forecast("later-release.json", "--kubernetes", "1.37")).toMatchObject({
      status: 0,
      stdout: expect.stringContaining("fieldOfALaterRelease")
    })
    expect((await run("judge", "later-release.json")).status).toBe(5)
    expect((await run("judge", "later-release.json", "--kubernetes", "1.37")).status).toBe(0)
  })

  it("for the later release of the nodes beside manifests", async () => {
    const cluster = written({ nodes: [{ name: "pool", count: 3, cpu: 4, memory: "8Gi", kubelet: "1.38" }] })
    const check = (...flags) => run("check", "-f", "chart/app.json", "--cluster", cluster, ...quickly, ...flags)
    expect(await check()).toMatchObject({ status: 5, stdout: expect.stringContaining("--kubernetes 1.37") })
    expect((await check("--kubernetes", "1.37")).status).toBe(0)
  })

  it("for a patch release", async () => {
    const [set] = JSON.parse(textOf("patch-release.json")).items.filter(({ kind }) => kind === "StatefulSet")
    const manifest = written({ ...set, metadata: { name: "store" } })
    const check = (version) => run("check", "-f", manifest, "--kubernetes", version, ...quickly)
    expect(await check("1.35.2")).toMatchObject({ status: 5, stdout: expect.stringContaining("--kubernetes 1.35.4") })
    expect((await check("1.35.4")).status).toBe(0)
    expect((await forecast("patch-release.json")).status).toBe(0)
  })

  it("for the list of one namespace", async () => {
    expect((await forecast("all-namespaces.json", "-f", "budgets-of-shop.json")).status).toBe(0)
  })

  it.each([
    ["a local volume", () => edited("rancher.json", "custom-", "pool-"), { 0: 0, 1: 2 }],
    ["full nodes", () => edited("kops.json", /"gce:[^"]*"/g, '""'), { 0: 2, 1: 0 }]
  ])("for the procedure, with %s", async (_, dump, statuses) => {
    expect(await forecast(dump())).toMatchObject({ status: 5, stdout: expect.stringContaining("--surge 0") })
    for (const surge of ["0", "1"]) expect((await forecast(dump(), "--surge", surge)).status).toBe(statuses[surge])
  })
})

it.each([
  ["kOps on AWS", "kops.json", "gce:", "aws:"],
  ["a duration that has passed", "karpenter.json", "720h", "2h"],
  [
    "a rule for other pods",
    "cluster-api.json",
    /"app": "web"(?=\s*\}\s*\}\s*\}\s*\]\s*\}\s*\}\s*\],\s*"kind": "List")/g,
    '"app": "x"'
  ]
])("%s holds", async (_, file, from, to) => {
  expect((await forecast(edited(file, from, to))).status).toBe(0)
})

it("the line of a verdict held names a release that Plimsoll does not know", async () => {
  const caveat = (followed, named) => new RegExp(`^held: .*checked as Kubernetes ${followed},.* ${named}\\)$`, "m")
  const old = edited("kubeadm.json", /v1\.3\d/g, "v1.28")
  expect((await forecast(old)).stdout).toMatch(caveat("1.34", "1.28"))
  expect((await run("judge", old)).stdout).toMatch(caveat("1.34", "1.28"))
  expect((await forecast("kubeadm.json")).stdout).not.toContain("checked as")
  const stated = await run("check", "-f", "chart/app.json", "--kubernetes", "1.40", ...quickly)
  expect(stated.stdout).toMatch(/^inconclusive: Plimsoll does not know Kubernetes 1\.40/m)
})

it("a loss of data replays, has a scenario, and can be waived", async () => {
  expect((await forecast("erased.json")).status).toBe(2)
  expect((await run("replay", "plimsoll-out/app.data-kept.ndjson")).stdout).toContain("it loses local data")
  const repeated = await run("run", "plimsoll-out/app.data-kept.scenario.yaml", "--json")
  const [{ property: id, trace }] = JSON.parse(repeated.stdout).report.findings
  expect([repeated.status, id]).toEqual([2, "app.data-kept"])
  expect(await run("replay", trace)).toMatchObject({ status: 0, stdout: expect.stringMatching(/^same/) })
  const waiver = { property: "app.data-kept", object: "StatefulSet shop/db", reason: "a cache" }
  expect((await forecast("erased.json", "--config", written({ waivers: [waiver] }, "yaml"))).status).toBe(0)
})

it("a local volume that no pod uses depends on whether it is needed", async () => {
  const list = JSON.parse(textOf("rancher.json"))
  const [volumes, others] = [list, JSON.parse(textOf("karpenter.json").replaceAll("720h", "2h"))].map(
    ({ items }) => items
  )
  const dump = written({ ...list, items: [...volumes.filter(({ kind }) => kind.startsWith("Persistent")), ...others] })
  expect(await forecast(dump)).toMatchObject({ status: 5, stdout: expect.stringContaining("data is still needed") })
})
