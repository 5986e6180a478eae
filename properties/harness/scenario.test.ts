import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, expect, it, vi } from "vitest"
import { Step } from "#model/events/steps.ts"
import { replay } from "#harness/cli/commands/replay-trace.ts"
import { packageFile } from "#harness/package-files.ts"
import { parseDocuments } from "#harness/files/documents.ts"
import { movedScenarioText } from "#harness/report/moved-scenario.ts"
import { parseManifests, readManifestsSync } from "#harness/manifests/render.ts"
import { readScenario, scenarioAt } from "#harness/scenario.ts"
import { jsonSchema } from "#harness/scenario/schema.ts"
import { scenarioText } from "#harness/scenario/write.ts"
import { scenario } from "#properties/library.ts"

const directory = mkdtempSync(join(tmpdir(), "plimsoll-scenario-"))
afterAll(() => rmSync(directory, { recursive: true }))
const app = packageFile("examples/scenario/app.yaml")
const read = (text: string) => scenarioAt(parseDocuments(`manifests: ${app}\n${text}`, "s.yaml")[0]!, ".")

const everyStep = `steps:
- apply: { apiVersion: batch/v1, kind: CronJob, metadata: { name: tick, labels: { a: "yes", b: "010" } } }
- apply
- patch: { target: deploy/web, patch: [{ op: remove, path: /spec/replicas }] }
- delete: { target: po/web-0, namespace: shop, force: true, cascade: orphan }
- deletePod: deployment/web
- restart: deployments.apps/web
- setImage: { target: deployment/web, image: "web:2", for: 1m30s }
- scale: { target: deployment/web, replicas: 0, for: 1500ms }
- load: { target: deployment/web, cpu: 1.5, memory: 1Gi }
- load: { target: deployment/web, metrics: { queue: 30, latency: null } }
- trigger: cj/tick
- drain: node-a1
- drain: { node: node-a1, background: true, keepCordoned: true }
- uncordon: node-a1
- avoid: node-a1
- upgrade: { timeout: 1h }
- loseNode: { node: node-a1, for: 2m }
- loseZone: zone-b
- partition: node-c1
- killContainers: node-a2
- loseControlPlane: 10s
- loseRegistry
- restartAll
- inject: { type: process.pause, process: scheduler/0, for: 20s }
- loseNode: { nodeOf: deployment/web }
- loseZone: { zoneOf: [deployment/web, cronjob/tick], zone: gone }
- steer: { targets: [deployment/web], turns: [{ do: bind, object: "web#1#1", node: node-a1, lacks: { pods: 1 } }] }
- heal:
- advance: 30s
- settle
- wait: { target: deployment/web, for: rollout }
- expect: { select: { kind: pods }, that: size(objects) > 0 }`

it("reads every kind of step, and writes it so that it is read back the same", () => {
  const { application, steps } = read(everyStep)
  // Only plimsoll/effect has the step `request`, only a snapshot has `replaceNodes`, and nothing writes `kubectl`.
  expect(new Set([...steps.map(({ type }) => type), "request", "replaceNodes", "kubectl"]).size)
    .toBe(Step.members.length)
  expect(steps.slice(6, 13)).toMatchObject([{ container: "web", for_ms: 90_000 }, { for_ms: 1_500 },
    { cpu_m: 1_500, memory_mib: 1_024 }, { cpu_m: 0, metrics: { queue: "30", latency: null } },
    { target: { resource: "cronjobs", namespace: "default" } }, { blocks: true },
    expect.not.objectContaining({ blocks: true })])
  const file = join(directory, "all.scenario.yaml")
  const flags = { filename: ["-"], cluster: "-", namespace: undefined, properties: undefined, allProperties: true,
    only: [], skip: ["app.settles"] }
  const manifests = parseManifests(readFileSync(app, "utf8"), "standard input")
  const rewritten = (steps) => {
    writeFileSync(file, scenarioText(file, { broken: { id: "a", says: "b" }, steps, seed: 7, requires: ["steady"] },
      { flags, manifests, application, cluster: { nodes: 6 } }))
    return readScenario(file)
  }
  const again = rewritten(steps)
  expect([again.steps, again.application]).toEqual([steps, application])
  expect(rewritten(steps.filter(({ type }) => type !== "steer"))).toMatchObject(
    { seed: 7, checks: { requires: ["steady"], checksCluster: true }, filter: { skip: ["app.settles"] } })
  expect(() => readManifestsSync([directory])).toThrow("found no Kubernetes object")
})

it.each([
  ["loseNode: node-x", 'unknown node "node-x"; expected node-a1'], ["loseZone: mars", 'unknown zone "mars"'],
  ["restart: deploymnt/web", 'unknown kind "deploymnt"'], ["restart: deploy/db", 'unknown Deployment "default/db"'],
  ["reboot: node-a1", 'unknown step "reboot"'], ["advance: 30", "advance: expected a duration"],
  ["heal: { node: node-a1 }", "heal takes no value"],
  ["drain: { node: node-a1, force: true }", "drain.force is unknown"], ["drain", 'the step needs "node"'],
  ["{ heal: {}, settle: {} }", "a step has exactly one key"], ["apply: none.yaml", "cannot read none.yaml"],
  ["inject: { type: machine.reboot, machine: cp-7 }", 'unknown machine "cp-7"'],
  ["inject: { type: flood }", 'unknown fault "flood"'], ["expect: { target: po/a, that: ready(pod) }", "invalid CEL"],
  ["wait: { target: svc/web, for: rollout }", "wait.for: a Service has no rollout"]
])("refuses the step %s with its line", (step, message) =>
  expect(() => read(`steps:\n- heal\n- ${step}`)).toThrow(`s.yaml:4: ${message}`))

it("writes the second run of a Job as a reference to it", () => {
  const job = "{ apiVersion: batch/v1, kind: Job, metadata: { name: migrate } }"
  const given = `manifests: [${job}]\nsteps:\n- apply: { recreate: job/migrate }`
  const { application, steps } = scenarioAt(parseDocuments(given, "s.yaml")[0]!, ".")
  const flags = { filename: ["app.yaml"], only: [], skip: [] }
  expect(steps).toMatchObject([{ type: "apply", objects: [{ kind: "Job" }] }])
  expect(scenarioText("s.yaml", { broken: { id: "a", says: "b" }, steps, seed: 1, requires: [] },
    { flags, manifests: [], application })).toContain("- apply: { recreate: job/migrate }")
})

it("keeps the sources and the old version of a scenario that moves", () => {
  const moved = (from: string) => movedScenarioText(`gitops: { sources: { vendor: charts } }\nfrom: ${from}`, "..")
  expect(moved("abc123")).toBe("gitops: { sources: { vendor: ../charts } }\nfrom: abc123\n")
  expect(moved("[old]")).toContain("../old")
})

it("has a current JSON Schema; `npm run generate -- scenario-schema` writes it", () =>
  expect(JSON.parse(readFileSync(packageFile("docs/scenario.schema.json"), "utf8"))).toEqual(jsonSchema()))

const play = (given: object) => scenario({ cluster: { nodes: 1 }, manifests: app, ...given }, { out: directory })
const web = "deployment/web"

it("goes on after conditions that are met, and names the object and its values when one is not", () =>
  expect(play({ steps: [
    { scale: { target: web, replicas: 1 } }, { wait: { target: web, for: "rollout" } },
    { wait: { target: web, for: "condition=available" } }, { wait: { target: "pod/none", for: "delete" } },
    { expect: { target: web, that: "object.status.replicas == 2" } }
  ] })).rejects
    .toThrow(/Found +Deployment default\/web does not meet .*: status.replicas is 1\n[^]*scenario:6 {2}step 6/))

it("fails a wait at its timeout", () =>
  expect(play({ steps: [{ wait: { target: web, for: "delete", timeout: "3s" } }] })).rejects
    .toThrow(/web still exists \(timed out\)[^]*3 s after step 2 began/))

it("fails a drain at its timeout, with the reason", () => expect(play({
  manifests: [app, { apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { name: "web" },
    spec: { maxUnavailable: 0, selector: {} } }],
  steps: [{ drain: { node: "node-a1", timeout: "8s" } }]
})).rejects.toThrow("PodDisruptionBudget default/web: the drain of node-a1 cannot evict pod"))

it("warns of a drain that evicts nothing, unless it must affect a workload", async () => {
  const steps = (drain: object) => [{ scale: { target: web, replicas: 0 } }, "settle", { drain }]
  expect(await play({ steps: steps({ node: "node-a1" }) })).toMatchObject({ runs: 1 })
  await expect(play({ steps: steps({ node: "node-a1", mustAffect: true }) })).rejects.toThrow("evicted no pod")
})

it("writes a trace that replays without the scenario's expectations", async () => {
  await expect(play({ expectations: [{ name: "few", select: { kind: "Pod" }, always: "size(objects) < 3" }] })).rejects
    .toThrow("Safety violation: expect.few")
  const log = vi.spyOn(console, "log").mockImplementation(() => {})
  expect(replay({ file: join(directory, "scenario-seed-1.ndjson"), to: undefined, json: true })).toBe(0)
  expect(JSON.parse(log.mock.calls[0]![0])).toMatchObject({ same: true })
  log.mockRestore()
})
