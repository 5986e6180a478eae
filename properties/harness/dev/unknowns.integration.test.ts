/** What an input does not show, or the simulator does not have, decides no verdict. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, it, onTestFinished } from "vitest"
import { packageFile } from "#harness/package-files.ts"
import { casesOf, copyOfCases, inDirectory } from "#properties/testing/cases.ts"

const rows = readdirSync(packageFile("traces/fixtures/cases/unknowns")).flatMap((folder) =>
  casesOf(`unknowns/${folder}`).map((row) => ({ ...row, folder }))
)

/** Runs a command in a copy of a folder. `edits` has a new text or a change for each file. */
const runIn = async (folder, line, edits = {}) => {
  const directory = copyOfCases(`unknowns/${folder}`)
  onTestFinished(() => rmSync(directory, { recursive: true }))
  for (const [name, edit] of Object.entries(edits)) {
    const file = join(directory, name)
    writeFileSync(file, typeof edit === "function" ? edit(readFileSync(file, "utf8")) : JSON.stringify(edit))
  }
  const { status, stderr, stdout } = await inDirectory(directory, ...line.split(" "))
  return { status, text: stdout + stderr }
}

const expectResult = ({ status, text }, code, pattern) => {
  expect(status, text).toBe(code)
  expect(text).toMatch(pattern)
}

it.each(rows)("$name", async ({ args, codes, folder, output }) => {
  const { status, text } = await runIn(folder, args.join(" "))
  expect(codes, text).toContain(status)
  expect(text).toMatch(output)
})

const play = (folder, scenario) =>
  runIn(folder, "run s.json --shrink-seconds 0", { "s.json": { cluster: { nodes: 1 }, ...scenario } })

it.each([
  [{ expect: { that: "object.spec.template.spec.hostUsers && object.spec.minReadySeconds == 0" } }, 0, /^held/m],
  [{ expect: { that: "object.spec.template.spec.priority == 0" } }, 5, /spec\.priority is absent/],
  [{ expect: { that: "object.spec.replicas / 0 == 1" } }, 5, /spec\.replicas is 1/],
  [{ wait: { until: "object.spec.replicas / 0 == 1", timeout: "5s" } }, 5, /spec\.replicas is 1/],
  [{ wait: { until: "object.spec.template.spec.priority == 0", timeout: "5s" } }, 1, /timed out/]
])("the step %j gives exit code %d", async (step, code, pattern) => {
  const [[type, fields]] = Object.entries(step)
  const steps = [{ [type]: { target: "deployment/web", ...fields } }]
  expectResult(await play("absent-field", { manifests: "web.yaml", steps }), code, pattern)
})

describe("a dump", () => {
  const judge = (edit) => runIn("snapshot-newest", "judge new.yaml --properties ready.yaml", { "new.yaml": edit })
  const lease = (renewTime) => (text) =>
    `${text}  - ${JSON.stringify({
      apiVersion: "coordination.k8s.io/v1",
      kind: "Lease",
      metadata: { name: "n", namespace: "shop", uid: "n", resourceVersion: "901" },
      spec: { renewTime }
    })}\n`

  it("exempts only an object that a heartbeat shows to be young, and names it", async () => {
    expectResult(await judge(String), 5, /Deployment shop\/web, which may still be starting/)
    expectResult(await judge(lease("2026-06-02T14:00:20.000000Z")), 0, /five minutes.*Deployment shop\/web/)
    expectResult(await judge(lease("2026-06-02T14:06:00.000000Z")), 1, /expect\.ready/)
  })

  it("has no state in which only a part of its list exists", async () => {
    const expectations = [{ name: "two", select: { kind: "Deployment" }, always: "size(objects) != 1", from: "start" }]
    const result = await runIn("snapshot-newest", "judge up.yaml --properties e.json", { "e.json": { expectations } })
    expectResult(result, 0, /^held/m)
  })
})

describe("a manifest beside a snapshot", () => {
  const quickly = "--covers pdb,all-namespaces --platform none --surge 1 --runs 0 --jobs 1 --fail-fast"

  it("may have a kind that the snapshot lacks", async () => {
    const edits = { "small.yaml": (text) => text.replace("Deployment", "StatefulSet") }
    expectResult(await runIn("stuck-remedy", `check -f cluster.json -f small.yaml ${quickly}`, edits), 0, /^held/m)
  })

  it("is inconclusive if a hash hides which fields it removes", async () => {
    const hashed = (text) => text.replace(/(last-applied-configuration": ?)"(?:[^"\\]|\\.)*"/, '$1"hmac-sha256:00"')
    const line = `check -f pinned.json -f unpinned.yaml ${quickly}`
    expectResult(await runIn("apply-after-snapshot", line, { "pinned.json": hashed }), 5, /lacks .*nodeSelector/)
  })
})

describe("a class of an unknown storage driver", () => {
  const annotated = (value) => ({
    "app.yaml": (text) => text.replace(/name: (pool|files) /, `name: $1, annotations: { plimsoll/volumes: ${value} } `)
  })
  const target = (name) => `deployment/${name}`
  const drain = [{ drain: { nodeOf: target("ledger"), keepCordoned: true } }, { advance: "2m" }]
  const steps = {
    "node-bound-volume": [...drain, { expect: { target: target("ledger"), that: "ready(object)" } }],
    "unattached-volume": [{ drain: { nodeOf: target("wiki") } }, "settle"]
  }
  const run = (folder, edits, own = steps[folder]) =>
    runIn(folder, "run s.json --shrink-seconds 0", {
      ...edits,
      "s.json": { cluster: { zones: 1, nodes: 2 }, manifests: "app.yaml", steps: own }
    })

  it("decides nothing once a second node uses its volume, and names the setting", async () => {
    expectResult(await run("node-bound-volume", {}), 5, /annotate the class with plimsoll\/volumes/)
    expectResult(await run("node-bound-volume", {}, [{ advance: "1m" }]), 0, /^held/m)
  })

  it.each([
    ["node", 1, /does not meet ready/],
    ["zone", 0, /^held/m],
    ["disk", 64, /expected one of node, zone, cluster, shared/]
  ])("follows the setting %s", async (value, code, pattern) => {
    expectResult(await run("node-bound-volume", annotated(value)), code, pattern)
  })

  it("attaches no shared volume", async () => {
    const expectation = { expect: { select: { kind: "VolumeAttachment" }, that: "size(objects) == 0" } }
    expectResult(await run("unattached-volume", annotated("shared"), [expectation]), 0, /^held/m)
    expectResult(await run("unattached-volume", annotated("cluster"), [expectation]), 1, /VolumeAttachment/)
  })
})

it.each([
  ["ConfigMap", "web-settings", "size(object.data) == 0", 1],
  ["Pod", "web-2", "!ready(object)", 1],
  ["Pod", "web", "!ready(object)", 5]
])("a field that is not modelled and a false claim about the %s %s", async (kind, name, that, code) => {
  const pod = (own, spec) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: own },
    spec: { containers: [{ name: "c", image: "c:1" }], ...spec }
  })
  const manifests = [
    pod("web", { volumes: [{ name: "v", iscsi: { targetPortal: "10.0.0.1", iqn: "iqn.2001-04.test:a", lun: 0 } }] }),
    pod("web-2"),
    { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "web-settings" }, data: { a: "b" } }
  ]
  const steps = [{ expect: { select: { kind, name }, that } }]
  const { status, text } = await play("absent-field", { manifests, steps })
  expect(status, text).toBe(code)
})

it("steps begin only once a workload with an accepted failure has started", async () => {
  const scenario = {
    manifests: "app.yaml",
    accepted: [{ property: "app.pod-ready", object: "Deployment default/notebook" }],
    steps: [{ expect: { target: "deployment/notebook", that: "ready(object)" } }]
  }
  expectResult(await play("steps-before-ready", scenario), 0, /^held/m)
})
