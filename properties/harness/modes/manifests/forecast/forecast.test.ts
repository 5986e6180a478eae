/** `check -f`, `run` and `serve` on snapshots. Each broken cluster stands beside the one that its remedy gives. */
import { readFileSync, statSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it } from "vitest"
import { casesOf, copyOfCases, inDirectory } from "#properties/testing/cases.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import {
  budget,
  crashing,
  deployment,
  exported,
  hostKey,
  node,
  ownedBy,
  pod,
  podSpec,
  revised,
  taken,
  volume,
  writtenList,
  zoneKey
} from "#harness/dev/exported-clusters.ts"

const nodes = [node("n1"), node("n2"), node("n3")]
const whole = ["--covers", "pdb,all-namespaces"]

const forecast = async (items, ...flags) => {
  const out = newDirectory()
  const runs = flags.includes("--runs") ? [] : ["--runs", "0"]
  const { status, stdout, stderr } = await inProcess(
    "check",
    "-f",
    writtenList(items),
    ...runs,
    "--out",
    out,
    "--json",
    ...flags
  )
  if (stdout === "") return { status, stderr }
  const json = JSON.parse(stdout)
  const harms = json.forecast.harms.filter(({ kind }) => !["fewer", "waited", "unprotected"].includes(kind))
  return {
    ...json,
    status,
    findings: json.report.findings.filter(({ waiver }) => waiver === undefined),
    undecided: json.report.undecided.map(({ message }) => message),
    out,
    all: harms,
    harms: harms.map(({ kind, subject }) => `${kind} ${subject.replace("shop/", "")}`)
  }
}
const withStatus = (object, status) => ({ ...object, status: { ...object.status, ...status } })
const withClaim = podSpec({ volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] })

describe.each(["live-state", "nodes-in-input", "export", "incidents", "platforms"])("the cases %s", (name) => {
  it.each(casesOf(`forecast/${name}`))("$name is right", async ({ args, codes, output }) => {
    const { status, stdout } = await inDirectory(copyOfCases(`forecast/${name}`), ...args)
    expect(codes, stdout).toContain(status)
    expect(stdout).toMatch(output)
  })
})

describe("a snapshot that is left alone", () => {
  it("keeps pods whose owners, revisions, Secrets and ReplicaSets it lacks", async () => {
    const [api, , ...apiPods] = deployment(
      "api",
      ["n1", "n2"],
      podSpec({ imagePullSecrets: [{ name: "x" }], serviceAccountName: "api" })
    )
    const owned = (kind, apiVersion, name) => pod(name, "n2", podSpec(), ownedBy(exported(apiVersion, kind, name)))
    const result = await forecast(
      [
        ...nodes,
        api,
        ...apiPods,
        budget("api", { maxUnavailable: "50%" }),
        ...revised("StatefulSet", "db", ["n1", "n2"]),
        budget("db", { maxUnavailable: 1 }),
        ...revised("DaemonSet", "agent", ["n1", "n2", "n3"]),
        owned("DaemonSet", "apps/v1", "proxy"),
        owned("Job", "batch/v1", "batch"),
        owned("Widget", "example.com/v1", "w"),
        pod("etcd-n1", "n1", podSpec(), ownedBy(nodes[0]))
      ],
      ...whole
    )
    expect(result).toMatchObject({ status: 0, undecided: [], harms: ["down Widget w"] })
  })

  it("tells objects apart to which a redactor has given one uid", async () => {
    const items = [
      ...nodes,
      ...deployment("api", ["n1", "n2"]),
      budget("api", { maxUnavailable: 1 }),
      ...deployment("db", ["n1"], withClaim),
      ...volume("data", zoneKey, "a"),
      ...deployment("web", ["n3"], podSpec({ priorityClassName: "system-node-critical" })).slice(2)
    ]
    const redacted = JSON.parse(JSON.stringify(items).replaceAll(/"uid":"[^"]*"/g, '"uid":"0"'))
    const { harms, status, undecided } = await forecast(redacted, ...whole)
    expect([status, undecided, harms.toSorted()]).toEqual([0, [], ["down Deployment db", "down ReplicaSet web-1"]])
  })

  it("reports a change with its object, and still decides about the others", async () => {
    const short = deployment("api", ["n1", "n2"]).slice(0, -1)
    const result = await forecast(
      [...nodes, ...short, ...deployment("web", ["n1"]), budget("web", { minAvailable: 1 })],
      ...whole
    )
    expect(result.undecided).toEqual([expect.stringMatching(/^Deployment shop\/api: pod .* was created/)])
    expect(result).toMatchObject({ status: 2, harms: ["blocked PodDisruptionBudget web"] })
  })
})

describe("the upgrade", () => {
  const broken = [
    ...nodes,
    ...deployment("one", ["n1"]),
    budget("one", { minAvailable: 1 }),
    ...deployment("twice", ["n2", "n3"]),
    budget("twice", { maxUnavailable: 1 }),
    budget("twice", { minAvailable: 1 }, "other"),
    ...deployment("local", ["n2"], withClaim),
    ...volume("data", hostKey, "n2"),
    ...deployment("together", ["n3", "n3"]),
    pod("bare", "n1")
  ]

  it("lists every harm in one run, and each violation replays", async () => {
    const result = await forecast(broken, ...whole, "--surge", "1")
    expect(result.harms).toEqual([
      "blocked PodDisruptionBudget one",
      "blocked PodDisruptionBudget twice",
      "no-node Deployment local",
      "lost Pod bare",
      "data-lost Deployment local",
      "down Deployment local",
      "down Deployment together"
    ])
    expect([result.status, result.findings.length]).toEqual([2, 4])
    for (const { message, property: id, trace } of result.findings) {
      expect(await inProcess("replay", trace)).toMatchObject({ status: 0, stdout: expect.stringContaining(id) })
      expect((await inProcess("show", trace, "--why")).stdout).toContain(message.split(":")[0])
      expect(statSync(trace).mode & 0o777).toBe(0o600)
    }
  })

  it("keeps names and disks without a surge node", async () => {
    const result = await forecast(
      [...nodes, ...deployment("local", ["n2"], withClaim), ...volume("data", hostKey, "n2")],
      ...whole,
      "--surge",
      "0"
    )
    expect(result).toMatchObject({ status: 0, harms: ["down Deployment local"] })
  })

  it.each([
    [["--surge", "0"], 2],
    [[], 5],
    [["--surge", "1"], 0],
    [["--parallel", "2", "--surge", "2"], 0]
  ])("needs room for an evicted pod: %j", async (flags, status) => {
    const full = deployment("big", ["n1", "n1", "n2", "n2"], podSpec({}, "2"))
    const items = [node("n1"), node("n2"), ...full, budget("big", { maxUnavailable: 1 })]
    expect((await forecast(items, ...whole, ...flags)).status).toBe(status)
  })

  it("fails for an outage only with --expect", async () => {
    const items = [...nodes, ...deployment("together", ["n3", "n3"])]
    expect((await forecast(items, ...whole)).status).toBe(0)
    const { findings, status } = await forecast(items, ...whole, "--expect", "available")
    expect([status, (await inProcess("replay", findings[0].trace)).status]).toEqual([1, 0])
    expect(
      (await forecast([...items, budget("together", { maxUnavailable: 1 })], ...whole, "--expect", "available")).status
    ).toBe(0)
  })

  it("says that a result depends on the order", async () => {
    const [api, set, ready, other] = deployment("api", ["n1", "n2"])
    const items = [...nodes, api, set, ready, withStatus(other, crashing), budget("api", { minAvailable: 1 })]
    const {
      all,
      forecast: { alreadyBroken }
    } = await forecast(items, ...whole, "--runs", "1")
    expect(all.find(({ kind }) => kind === "blocked")).toMatchObject({ runs: 1, of: 2 })
    expect(alreadyBroken).toMatchObject([{ subject: "Deployment shop/api" }])
  })

  it("applies the manifests that stand beside the snapshot", async () => {
    const fix = join(newDirectory(), "fix.json")
    writeFileSync(
      fix,
      JSON.stringify({ ...budget("one", { minAvailable: 0 }), metadata: { name: "one", namespace: "shop" } })
    )
    const items = [...nodes, ...deployment("one", ["n1"]), budget("one", { minAvailable: 1 })]
    expect(await forecast(items, ...whole, "-f", fix)).toMatchObject({ status: 0, harms: ["down Deployment one"] })
  })

  it("gives a replacement the sidecar of the old pod, and drains a node that is down", async () => {
    const [api, set, old] = deployment("api", ["n1"])
    const sidecar = { name: "proxy", image: "proxy:1", resources: { requests: { cpu: "3" } } }
    const injected = { ...old, spec: { ...old.spec, containers: [...old.spec.containers, sidecar] } }
    const items = [node("n1"), node("cp-0", "a", "1"), node("n3", "a", "4", "Unknown"), api, set, injected]
    const result = await forecast(items, ...whole, "--surge", "0")
    expect(result.forecast.drains.map((drain) => drain.node)).toEqual(["cp-0", "n1", "n3"])
    expect(result.forecast.harms.find(({ kind }) => kind === "waited").cause).toContain("3100m of CPU")
  })
})

describe("what the snapshot shows to be gone", () => {
  const spec = podSpec()
  spec.containers[0].envFrom = [{ configMapRef: { name: "settings" } }]
  const items = [...nodes, ...deployment("api", ["n1"], spec)]
  const settings = (name) => exported("v1", "ConfigMap", name, { data: { key: "value" } })

  it.each([
    [[], 0],
    [[settings("settings")], 0],
    [[settings("other")], 2]
  ])("keeps a replacement from starting: %#", async (configMaps, status) => {
    expect((await forecast([...items, ...configMaps], ...whole)).status).toBe(status)
  })
})

it.each([
  [{ conditions: [] }, 5, ["no node was drained, so no upgrade was played"]],
  [node("n1").status, 0, []]
])("holds only if a node was upgraded: %#", async (nodeStatus, status, undecided) => {
  const items = [{ ...node("n1"), status: nodeStatus }, ...deployment("api", ["n1"])]
  expect(await forecast(items, ...whole)).toMatchObject({ status, undecided })
})

it("loses each zone", async () => {
  const zonal = [
    node("n1", "a"),
    node("n2", "b"),
    ...deployment("db", ["n1"], withClaim),
    ...volume("data", zoneKey, "a")
  ]
  const result = await forecast(
    [...zonal, ...deployment("web", ["n1", "n2"]), budget("web", { maxUnavailable: 1 })],
    ...whole
  )
  const outages = result.all
    .filter(({ kind }) => kind === "down")
    .map(({ lasted_ms, subject, under }) => [subject, under, lasted_ms > 0])
  expect(outages).toEqual([
    ["Deployment shop/db", "upgrade", true],
    ["Deployment shop/db", "lost-a", false]
  ])
  expect(result.status).toBe(0)
})

it.each([
  ["PodDisruptionBudgets", podSpec(), ["--covers", "all-namespaces"]],
  ["pods that take room", podSpec(), ["--covers", "pdb"]],
  ["volumes of shop/data", withClaim, whole],
  ["scheduler volcano", podSpec({ schedulerName: "volcano" }), whole]
])("is inconclusive without the %s", async (text, spec, flags) => {
  const { status, undecided } = await forecast([...nodes, ...deployment("api", ["n1"], spec)], ...flags)
  expect([status, undecided]).toEqual([5, [expect.stringContaining(text)]])
})

it.each([
  ["kube-system", 0],
  ["openshift-dns", 0],
  ["bank", 5]
])("takes a list with a pod in %s for that of all namespaces, or not", async (namespace, status) => {
  const items = [...nodes, ...deployment("api", ["n1"]), pod("dns", "n2", podSpec(), { namespace })]
  expect((await forecast(items, "--covers", "pdb")).status).toBe(status)
})

it.each([
  [[], "Set maxUnavailable: 1 in the budget."],
  [["--fail-fast"], ""]
])("prints a remedy only if it was played: %j", async (flags, remedy) => {
  const items = [...nodes, ...deployment("api", ["n1", "n2"]), budget("api", { minAvailable: 2 }), pod("bare", "n1")]
  const { causes, harms } = (await forecast(items, ...whole, "--surge", "1", ...flags)).forecast
  expect(causes.map(({ members }) => members[0].remedy)).toEqual([remedy, ""])
  expect(harms[0].isRemedyVerified).toBe(remedy !== "")
})

it("keeps no value of a Secret, a ConfigMap or env", async () => {
  const spec = podSpec()
  spec.containers[0].env = [{ name: "TOKEN", value: "canary-env" }]
  const annotations = { "kubectl.kubernetes.io/last-applied-configuration": "canary-applied" }
  const secret = exported("v1", "Secret", "db", { data: { key: btoa("canary-secret") } }, { annotations })
  const items = [
    ...nodes,
    ...deployment("api", ["n1"], spec),
    secret,
    exported("v1", "ConfigMap", "c", { data: { key: "canary-map" } })
  ]
  const [first, second] = [await forecast(items, ...whole), await forecast(items, ...whole)].map((result) =>
    readFileSync(result.forecast.trace, "utf8")
  )
  expect(first).not.toMatch(new RegExp(`canary|${btoa("canary")}`))
  expect([first.includes("stand-in-1"), first]).toEqual([true, second])
})

it("refuses a snapshot beyond the limit, and a flag for manifests", async () => {
  const many = Array.from({ length: 301 }, (_, i) => node(`n${i}`))
  expect(await forecast([...many, pod("p", "n1")])).toMatchObject({
    status: 64,
    stderr: expect.stringContaining("the limit is 300")
  })
  expect(await forecast([...nodes, pod("p", "n1")], "--suggest")).toMatchObject({ status: 64 })
})

it("takes the end of a recording", async () => {
  const file = join(newDirectory(), "run.ndjson")
  const list = (resource, items) => ({
    at: taken,
    resource,
    type: "LIST",
    object: { metadata: { resourceVersion: "5" }, items }
  })
  const gone = pod("gone", "n1", podSpec(), { resourceVersion: "6" })
  const records = [
    { recording: 1 },
    list("nodes", nodes),
    list("poddisruptionbudgets", []),
    list("pods", [pod("gone", "n1"), pod("kept", "n1")]),
    { at: taken, resource: "pods", type: "DELETED", object: gone }
  ]
  writeFileSync(file, records.map((record) => `${JSON.stringify(record)}\n`).join(""))
  const { status, stdout } = await inProcess("check", "-f", file, "--runs", "0", "--json", "--out", newDirectory())
  expect([status, JSON.parse(stdout).forecast.harms.map(({ subject }) => subject)]).toEqual([0, ["Pod shop/kept"]])
})

it("applies an export without Nodes as manifests, and says what it dropped", async () => {
  const file = writtenList(deployment("api", ["n1", "n2"]))
  const { stdout } = await inProcess(
    "check",
    "-f",
    file,
    "--runs",
    "0",
    "--jobs",
    "1",
    "--faults",
    "none",
    "--out",
    newDirectory()
  )
  expect(stdout).toContain("without each object's status, 1 ReplicaSet, 2 Pods")
})

it.each([
  [{ maxUnavailable: 1 }, 0],
  [{ maxUnavailable: 0 }, 1]
])("plays a scenario from a snapshot, whose broken workload is no violation: %j", async (spec, status) => {
  const directory = newDirectory()
  const [failing, set, only] = deployment("failing", ["n2"])
  writtenList(
    [...nodes, ...deployment("api", ["n1", "n2"]), budget("api", spec), failing, set, withStatus(only, crashing)],
    directory
  )
  const steps = [{ scale: { target: "deployment/api", replicas: 3 } }, "settle", "replaceNodes"]
  writeFileSync(
    join(directory, "s.json"),
    JSON.stringify({ manifests: "cluster.json", covers: ["all-namespaces"], steps })
  )
  expect(await inDirectory(directory, "run", "s.json")).toMatchObject({ status })
})
