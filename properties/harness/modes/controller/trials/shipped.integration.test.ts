/** The example operator that ships with a Deployment, roles and a webhook. Each planted bug breaks one check. */
import { cpSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { Effect } from "effect"
import { afterAll, beforeAll, expect, it, vi } from "vitest"
import { buildGo } from "#harness/external/go/build.ts"
import { controllerFlags } from "#harness/modes/controller/flags.ts"
import { readControllerInput } from "#harness/modes/controller/input.ts"
import { enumerated } from "#harness/modes/controller/trials/enumeration.ts"
import { Reference } from "#harness/modes/controller/trials/reference.ts"
import { apply, deletion } from "#harness/modes/controller/trials/sequences/sequence.ts"
import { runTrial } from "#harness/modes/controller/trials/trial.ts"
import { defaultWorld } from "#harness/manifests/world-settings.ts"
import { packageFile } from "#harness/package-files.ts"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { GOFLAGS } from "#properties/testing/go.ts"
import { controllerJson } from "#properties/testing/controller-json.ts"

const out = newDirectory()
afterAll(() => rmSync(out, { recursive: true }))
const example = (file) => packageFile(`examples/operator/website/${file}`)
const cluster = join(out, "cluster.yaml")
writeFileSync(cluster, "nodes: 1\n")
const defaults = Object.fromEntries(Object.entries(controllerFlags).map(([key, spec]) => [key, spec.default]))
const paths = { kustomize: [example("config/default")], filename: [example("config/samples")], cluster }
const input = await readControllerInput({ ...defaults, ...paths })

let binary
beforeAll(async () => {
  vi.stubEnv("GOFLAGS", GOFLAGS)
  binary = (await Effect.runPromise(buildGo(example(""), () => {}))).binary
  vi.unstubAllEnvs()
})

const [site] = input.samples
const withSpec = (spec) => ({ ...site, spec: { ...site.spec, ...spec } })
const { ingress: _ingress, ...plainSpec } = site.spec
const plain = { ...site, spec: plainSpec }
const protectedSite = withSpec({ passwordSecret: "login" })
const object = (kind, name, rest = {}) => ({
  apiVersion: "v1",
  kind,
  metadata: { name, namespace: "default" },
  ...rest
})
const secret = (password) => object("Secret", "login", { stringData: { password } })
const elsewhere = { apiVersion: "v1", kind: "Namespace", metadata: { name: "elsewhere" } }
const namesake = { ...site, metadata: { ...site.metadata, namespace: "elsewhere" } }
const remove = (target) => deletion(input, target)
const editBetween = (first, second) => [apply(first), remove(site), apply(second), apply(first)]

const scaling = { ...remove(object("Deployment", "blog", { apiVersion: "apps/v1" })), type: "scale", replicas: 2 }

const cases = [
  ["reset-scale", "operator.scale-kept", [apply(site), scaling, apply(withSpec({ image: "web:2" }))]],
  ["create-only", "operator.history-independent", editBetween(site, withSpec({ title: "Other" }))],
  ["keep-ingress", "operator.history-independent", editBetween(plain, site)],
  ["stay-failed", "operator.corrected-spec-recovers", editBetween(site, protectedSite)],
  ["unwatched-secret", "operator.restart-changes-nothing", [apply(secret("one"), protectedSite), apply(secret("two"))]],
  ["unwatched-service", "operator.deleted-child-returns", [apply(site), remove(object("Service", "blog"))]],
  ["leak", "operator.children-deleted", [apply(site), remove(site)]],
  ["shared-name", "operator.objects-independent", [apply(site), apply(elsewhere, namesake), remove(elsewhere)]],
  ["old-generation", "operator.generation-observed", [apply(site), apply(plain)]],
  ["nil-ingress", "operator.no-panic", [apply(plain)]],
  ["missing-verb", "operator.requests-allowed", [apply(site), apply(withSpec({ title: "Other" }))]],
  ["selector", "operator.requests-valid", [apply(site), apply(withSpec({ port: 81 }))]],
  ["slow-loop", "operator.no-feedback-loop", [apply(site)]],
  ["needs-secret", "operator.finalizer-removed", [apply(protectedSite), remove(site)]]
]

const trialOf = (args, steps, changes = {}, faults = []) => {
  const workload = {
    ...input,
    initial: [],
    steps,
    isGenerated: true,
    enforced: [],
    quiet_ms: 2_000,
    skipsTime: false,
    virtual: { horizon_ms: 30_000, turn_max_ms: 60_000 },
    executable: { command: [binary, ...args], argumentsAt: 1, readsMounts: true },
    ...changes
  }
  const examined = { isQuick: true, unstable: new Set() }
  return runTrial({ workload, seed: 1, faults, examined }, new AbortController().signal)
}

it.each(cases)("the bug %s violates %s", async (bug, id, steps) => {
  expect((await trialOf(["--bug", bug], steps)).broken?.id).toBe(id)
})

it("the correct operator holds on all those steps, and each check applies", async () => {
  const reset = [remove(site), remove(secret(""))]
  const { broken, exercised, noted, records } = await trialOf(
    [],
    cases.flatMap(([, , steps]) => [...steps, ...reset])
  )
  expect({ broken, noted }).toEqual({ broken: undefined, noted: [] })
  expect(cases.map(([, id]) => id).filter((id) => exercised.cases[id].premises === 0)).toEqual([])
  // Only the webhook sets the port.
  expect(records[1].state.find(({ ref }) => ref.kind === "Website").fields.get("spec.port")).toBe("8080")
})

it.each([
  [["--bug", "selector"], "operator.requests-valid"],
  [[], undefined]
])("the upgrade to a version with %j violates %s", async (args, id) => {
  const older = { command: [binary], argumentsAt: 1, readsMounts: true }
  const { broken, injected } = await trialOf(args, [apply(site)], { older }, [{ type: "upgrade", step: 2 }])
  expect([broken?.id, injected.length]).toEqual([id, 1])
})

it("a read that the controller made without faults is refused in a trial of its own", async () => {
  const args = ["--bug", "ignore-read-error"]
  const steps = [apply(site), apply(plain)]
  const { broken, plan, records } = await trialOf(args, steps)
  expect(broken).toBeUndefined()
  const fault = { type: "refuse", step: 3, request: "list websites.example.com *", code: 500 }
  expect(enumerated(plan.workload, new Reference(records, records))).toContainEqual(fault)
  const refused = await trialOf(args, steps, {}, [fault])
  expect(refused).toMatchObject({ injected: [fault], broken: { id: "operator.generation-observed" } })
})

it("a finalizer may wait for an absent Secret only if the controller calls a server", async () => {
  const [bug, id, steps] = cases.find(([name]) => name === "needs-secret")
  const trialWith = (isCalled) => trialOf(["--bug", bug], steps, { world: { ...defaultWorld, isCalled } })
  expect(await trialWith(true)).toMatchObject({ broken: undefined, releases: 1 })
  expect(await trialWith(false)).toMatchObject({ broken: { id }, releases: 0 })
})

it("an administrator needs no role", async () => {
  const [bug, , steps] = cases.find(([name]) => name === "missing-verb")
  const shipped = { ...input.shipped, isAdministrator: true }
  expect((await trialOf(["--bug", bug], steps, { shipped })).broken).toBeUndefined()
})

it("the process gets its pod's files and its webhook's calls in real time too", async () => {
  const { broken, records } = await trialOf([], [apply(site)], { virtual: undefined, skipsTime: true, quiet_ms: 1_000 })
  expect(broken).toBeUndefined()
  expect(records[1].state.find(({ ref }) => ref.kind === "Website").fields.get("status.phase")).toBe("Deployed")
})

const check = async (...args) => {
  const common = ["--out", out, "--json", "--seed", "1", "--jobs", "1", "--horizon-minutes", "0.5"]
  const { status, stderr, stdout } = await inProcess("check", ...common, ...args)
  return { status, stderr, ...(stdout !== "" && controllerJson(stdout)) }
}
const project = ["-k", paths.kustomize[0], "-f", paths.filename[0], "--cluster", cluster, "--faults", "none"]

it("finds a bug from the project alone, and writes a scenario that the fix passes", async () => {
  const found = await check(...project, "--fail-fast", "--", binary, "--bug", "keep-ingress")
  const steps = [{ type: "apply" }, { type: "patch", patch: { spec: { ingress: null } } }]
  expect(found).toMatchObject({ status: 1, findings: [{ property: "operator.history-independent", steps }] })
  const [{ scenario, trace }] = found.findings
  expect((await inProcess("replay", trace)).stdout).toMatch(/^same: /)
  const kept = join(out, "kept.yaml")
  writeFileSync(kept, readFileSync(scenario))
  const again = ["-f", kept, "--deployment", "website-operator"]
  expect(await check(...again, "--", binary)).toMatchObject({ status: 0 })

  const config = join(out, "settings.yaml")
  const waiver = { property: "operator.history-independent", object: "Website default/blog", reason: "It stays." }
  writeFileSync(config, JSON.stringify({ waivers: [waiver] }))
  const waived = await check(...again, "--config", config, "--", binary, "--bug", "keep-ingress")
  expect(waived).toMatchObject({ status: 0, report: { findings: [{ waiver: "It stays." }] } })
})

it("goes on with an edit of a sample on which the controller fails, and is inconclusive about the sample", async () => {
  const sample = join(out, "failing.yaml")
  writeFileSync(sample, JSON.stringify({ ...site, spec: { ...plainSpec, passwordSecret: "absent" } }))
  const failing = project.with(3, sample)
  const corrected = await check(...failing, "--sequences", "12", "--", binary)
  expect(corrected.status).toBe(5)
  expect(corrected.report.undecided).toMatchObject([{ message: expect.stringContaining("default/blog as given") }])
  expect(corrected.fields.effect).toContain("Website spec.env")
  const cut = await check(...failing, "--sequences", "1", "--", binary)
  expect(cut).toMatchObject({ status: 5, undecided: [expect.stringContaining("reports a problem")] })
})

it("makes up a Secret that the controller's pod needs, but no ServiceAccount", async () => {
  const checkWith = (before, after) => {
    const copy = join(out, "edited")
    cpSync(paths.kustomize[0], copy, { recursive: true })
    const file = join(copy, "operator.yaml")
    writeFileSync(file, readFileSync(file, "utf8").replace(before, after))
    return check(...project.with(1, copy), "--deployment", "website-operator", "--sequences", "0", "--", binary)
  }
  const token = "- { name: TOKEN, valueFrom: { secretKeyRef: { name: credentials, key: api-key } } }"
  const supplied = await checkWith("env:\n", `env:\n            ${token}\n`)
  expect(supplied).toMatchObject({
    samples: [{ status: "phase Deployed" }],
    madeUp: ["Secret website-system/credentials"]
  })
  expect(await checkWith("serviceAccountName: website-operator", "serviceAccountName: other")).toMatchObject({
    status: 64,
    stderr: expect.stringContaining("needs ServiceAccount website-system/other")
  })
})
