/** The example operator that calls its pods and a service outside the cluster. Each planted bug breaks one check. */
import { spawnSync } from "node:child_process"
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { Effect } from "effect"
import { afterAll, beforeAll, expect, it, vi } from "vitest"
import { buildGo } from "#harness/external/go/build.ts"
import { sourceHints } from "#harness/external/go/source-hints.ts"
import { controllerFlags } from "#harness/modes/controller/flags.ts"
import { readControllerInput } from "#harness/modes/controller/input.ts"
import { enumerated } from "#harness/modes/controller/trials/enumeration.ts"
import { hasEffect } from "#harness/modes/controller/trials/field-coverage.ts"
import { Reference } from "#harness/modes/controller/trials/reference.ts"
import { apply, deletion } from "#harness/modes/controller/trials/sequences/sequence.ts"
import { runTrial } from "#harness/modes/controller/trials/trial.ts"
import { defaultWorld } from "#harness/manifests/world-settings.ts"
import { packageFile } from "#harness/package-files.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { GOFLAGS } from "#properties/testing/go.ts"
import { controllerJson } from "#properties/testing/controller-json.ts"

const out = newDirectory()
const example = (file) => packageFile(`examples/operator/queue/${file}`)
const cluster = join(out, "cluster.yaml")
writeFileSync(cluster, "nodes: 1\n")
const defaults = Object.fromEntries(Object.entries(controllerFlags).map(([key, spec]) => [key, spec.default]))
const input = await readControllerInput({ ...defaults, cluster, filename: ["crd.yaml", "queue.yaml"].map(example) })

let built
beforeAll(async () => {
  vi.stubEnv("GOFLAGS", GOFLAGS)
  built = await Effect.runPromise(buildGo(example(""), () => {}, { cover: true }))
}, 600_000)
afterAll(() => {
  vi.unstubAllEnvs()
  rmSync(out, { recursive: true })
})

const [queue] = input.samples
const withSpec = (spec) => ({ ...queue, spec: { ...queue.spec, ...spec } })
const files = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "files", namespace: "default" } }
const remove = deletion(input, queue)
const refusing = { world: { ...defaultWorld, name: "refuses", hinders: true } }
const examined = { isQuick: true, unstable: new Set() }

const trialOf = (bug, steps, plan = { examined }, changes = {}) => {
  const workload = {
    ...input,
    initial: [],
    steps,
    isGenerated: true,
    enforced: [],
    quiet_ms: 2_000,
    skipsTime: false,
    virtual: { horizon_ms: 60_000, turn_max_ms: 60_000 },
    executable: { command: [built.binary, "--bug", bug], argumentsAt: 1, readsMounts: true },
    ...changes
  }
  return runTrial({ workload, seed: 1, faults: [], ...plan }, new AbortController().signal)
}
const idsOf = ({ broken, noted }) => [
  ...new Set([broken, ...noted.map(({ violation }) => violation)].flatMap((found) => found?.id ?? []))
]

const editAndBack = [apply(files, queue), apply(withSpec({ configMapName: "files" })), apply(queue)]
const contactEdit = [apply(queue), apply(withSpec({ contact: "a" }))]
const cases = [
  ["stale-volume", "operator.history-independent", editAndBack],
  ["leak-account", "operator.children-deleted", [apply(queue), remove]],
  ["missing-secret", "operator.workload-can-start", [apply(queue)]],
  ["spec-hash", "operator.no-needless-roll", contactEdit],
  ["heartbeat", "operator.idle-writes-nothing", [apply(queue)]]
]

it.each(cases)("the bug %s violates %s", async (bug, id, steps) => {
  const plan = bug === "heartbeat" ? {} : { examined }
  expect(idsOf(await trialOf(bug, steps, plan))).toEqual([id])
})

it("the correct operator holds on those steps, and a request is a field's effect", async () => {
  const trial = await trialOf("", [...editAndBack, contactEdit[1], remove, apply(queue), remove, contactEdit[1]])
  expect(idsOf(trial)).toEqual([])
  expect(cases.map(([, id]) => id).filter((id) => trial.exercised.cases[id].premises === 0)).toEqual([])
  const [first, again, edited] = [1, 6, 8].map((step) => ({ ...trial.records[step], state: [] }))
  const reference = new Reference([first], [first])
  expect([again, edited].map((record) => hasEffect(first, record, "", reference))).toEqual([false, true])
})

it("compares the children although every server refuses, and lets a finalizer wait for one", async () => {
  expect(idsOf(await trialOf("stale-volume", editAndBack, { examined }, refusing))).toEqual([cases[0][1]])
  const correct = await trialOf("", [...editAndBack, remove, apply(queue)], { examined }, refusing)
  expect({ ids: idsOf(correct), releases: correct.releases }).toEqual({ ids: [], releases: 1 })
})

it("compares the children of an object that is created again after Plimsoll has removed its finalizer", async () => {
  const again = [apply(files, queue), remove, deletion(input, files), apply(queue), apply(files)]
  expect(idsOf(await trialOf("", again, { examined }, refusing))).toEqual([])
  const edited = [...again, ...editAndBack.slice(1)]
  expect(idsOf(await trialOf("stale-volume", edited, { examined }, refusing))).toEqual([cases[0][1]])
})

it("lets a finalizer wait if the controller cannot read the default answer", async () => {
  const world = { ...defaultWorld, name: "answers-wrapped", hinders: false }
  const trial = await trialOf("", [apply(queue), remove], { examined }, { world })
  expect({ ids: idsOf(trial), releases: trial.releases }).toEqual({ ids: [], releases: 1 })
})

it.each([
  ["create-again", "call-lose-answer", "operator.nothing-created-twice"],
  ["no-timeout", "call-silence", "operator.end-state-matches"],
  ["", "call-lose-answer", undefined],
  ["", "call-silence", undefined],
  ["", "call-error", undefined]
])("with the bug %j, %s violates %s", async (bug, type, id) => {
  const { plan, records } = await trialOf(bug, [apply(queue)], {})
  const fault = { type, step: 2, request: "POST billing.example.com:443 /accounts" }
  expect(enumerated(plan.workload, new Reference(records, records))).toContainEqual(fault)
  const { broken, injected } = await trialOf(bug, [apply(queue)], { faults: [fault], reference: [records, records] })
  expect([broken?.id, injected]).toEqual([id, [fault]])
})

it.each([
  ["host-port", ["operator.rollout-finishes"]],
  ["budget", ["operator.drain-finishes"]],
  ["missing-secret", ["operator.workload-ready"]],
  ["", []]
])("with the bug %j, a restart and a drain warn of %j", async (bug, ids) => {
  const target = { resource: "deployments", kind: "Deployment", namespace: "default", name: "orders" }
  const drain = { type: "drain", node: input.application.topology.workers[0].name, blocks: true, timeout_ms: 60_000 }
  const steps = [apply(queue), { type: "restart", target }, drain]
  expect(idsOf(await trialOf(bug, steps, { isUnchecked: true, checksWorkloads: true }))).toEqual(ids)
})

it("ends a step in which the controller only polls long before the horizon", async () => {
  const { records } = await trialOf("", [apply(queue)], {}, { virtual: { horizon_ms: 900_000, turn_max_ms: 60_000 } })
  expect(records[1].ended_ms - records[0].ended_ms).toBeLessThan(180_000)
})

it("reads an annotation and a constant from the source", async () => {
  expect(await Effect.runPromise(sourceHints(built))).toMatchObject({
    annotations: { "example.com/debug": ["verbose"] },
    constants: { plan: ["dedicated"] }
  })
})

const check = async (...args) => {
  const given = ["-f", example("crd.yaml"), "-f", example("queue.yaml"), "--cluster", cluster, "--horizon-minutes=1"]
  const { status, stderr, stdout } = await inProcess(
    "check",
    ...given,
    "--out",
    out,
    "--json",
    "--seed=1",
    "--jobs=1",
    ...args
  )
  expect(stdout, stderr).not.toBe("")
  return { status, ...controllerJson(stdout) }
}

it("finds the one field of a group that matters, with the value from the source", async () => {
  const report = await check("--go", example(""), "--fail-fast", "--faults=none", "--", "--bug", "keep-dedicated")
  expect(report.findings).toMatchObject([{ property: "operator.history-independent", steps: [{}, { type: "patch" }] }])
  expect(report.findings[0].steps[1].patch).toEqual({ spec: { plan: null } })
  expect(report).toMatchObject({ world: { name: "answers" }, samples: [{ status: "phase Running", hasFailed: false }] })
  const { covered, profile, statements } = report.coverage
  expect(covered / statements).toBeGreaterThan(0.5)
  const table = spawnSync("go", ["tool", "cover", `-func=${profile}`], { cwd: example(""), encoding: "utf8" })
  expect(table.stdout).toMatch(/markNodes\s+[89]\d/)
})

it("makes up a Node that the selector matches, and takes its label away", async () => {
  const report = await check("--fail-fast", "--faults=none", "--", built.binary, "--bug", "keep-mark")
  expect(report.findings).toMatchObject([
    { property: "operator.history-independent", message: expect.stringMatching(/^Node/) }
  ])
})

it("quotes a sample's error, and names a server that the controller never reached", async () => {
  const config = join(out, "settings.yaml")
  const responses = [{ path: "/health", status: 500 }]
  writeFileSync(config, JSON.stringify({ servers: [{ host: "*.pod", responses }] }))
  const failing = await check("--config", config, "--runs=1", "--", built.binary)
  expect(failing.samples).toMatchObject([{ status: "phase Unknown", error: expect.stringContaining("500") }])
  const refused = await check("--world=refuses", "--runs=1", "--", built.binary)
  expect(refused.status).toBe(0)
  expect(refused.report.notChecked.join()).toContain("never reached billing.example.com:443 (refused)")
  expect(JSON.stringify(refused)).not.toContain("--clock real")
}, 300_000)

it("shows how the children differ from those of an older version, and the changed lines that never ran", async () => {
  const older = join(out, "older")
  cpSync(example(""), older, { recursive: true })
  for (const file of ["go.mod", "go.sum"]) cpSync(example(`../${file}`), join(older, file))
  const source = readFileSync(example("reconciler.go"), "utf8")
  const lineOf = (text) => source.slice(0, source.indexOf(text)).split("\n").length
  writeFileSync(join(older, "reconciler.go"), source.replace('Name: "broker"', 'Name: "old"').replace("8080,", "80,"))
  const report = await check("--go", example(""), "--from", older, "--sequences=1", "--faults=none")
  const field = "spec.template.spec.containers[].name"
  expect(report.versionChanges).toMatchObject([
    { object: "Deployment default/orders", field, older: '"old"', newer: '"broker"' }
  ])
  expect(report.coverage.changedLines).toMatchObject({ total: 2, unreached: [{ line: lineOf("8080,") }] })
}, 300_000)
