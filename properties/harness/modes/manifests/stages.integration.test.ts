import { rmSync } from "node:fs"
import { afterAll, describe, expect, it } from "vitest"
import { inProcess, newDirectory } from "#properties/testing/cli.ts"
import { budget, checkObjects, hookJob, manifest, service, workload } from "#properties/testing/manifest-check.ts"

const directory = newDirectory()
afterAll(() => rmSync(directory, { recursive: true }))
const check = (objects, ...flags) => checkObjects(directory, objects, ...flags)
const broken = (name) => workload(name, { container: { image: "example.com/app:" } })
const waiving = (property, object) => ({
  ...object,
  metadata: { ...object.metadata, annotations: { [`plimsoll/waive.${property}`]: "known" } }
})

it("gives one finding for each cause, and checks the other workloads", async () => {
  const { failed, findings } = await check([
    broken("a"),
    service("a"),
    budget("a"),
    broken("b"),
    workload("c"),
    budget("c")
  ])
  expect(failed).toEqual(["app.pod-ready a", "app.pod-ready b", "app.drain-finishes c"])
  expect((await inProcess("replay", findings[1].trace)).stdout).toMatch(/^same: /)
  expect((await inProcess("run", findings[2].scenario, "--out", directory)).stdout).toMatch(
    /Found +PodDisruptionBudget default\/c/
  )
})

describe("a waiver", () => {
  const blocked = [workload("a"), waiving("app.drain-finishes", budget("a"))]
  it("accepts its violation, also in generated runs", async () => {
    expect(await check(blocked, "--runs", "2", "--faults", "none")).toMatchObject({
      verdict: "held",
      findings: [{ waiver: "known" }],
      warnings: []
    })
  })
  it("hides no violation of another object", async () => {
    const objects = [
      waiving("app.available", workload("a", { kind: "StatefulSet" })),
      workload("b", { kind: "StatefulSet" })
    ]
    expect((await check(objects, "--expect", "available:rollout")).failed).toEqual(["app.available b"])
  })
  it("is reported if it is stale", async () => {
    expect((await check([waiving("app.pod-ready", workload("a"))])).warnings).toMatchObject([
      { id: "waiver.stale", source: { line: 6 } }
    ])
  })
  it("must name a property", async () => {
    await expect(check([waiving("app.pod-redy", workload("a"))])).rejects.toThrow(/app.yaml:6: .*app.pod-ready/)
  })
})

it("--strict fails on a warning, unless it is waived", async () => {
  const hooked = (seconds) =>
    workload("a", { container: { lifecycle: { preStop: { exec: { command: ["sleep", seconds] } } } } })
  expect(await check([hooked("60")], "--strict")).toMatchObject({ exitCode: 1, failed: ["run.grace-period a"] })
  expect(await check([waiving("run.grace-period", hooked("60"))], "--strict")).toMatchObject({ exitCode: 0 })
  expect(await check([hooked("20")], "--strict")).toMatchObject({ exitCode: 0 })
})

it.each([
  ["has no request to compare with", {}, "a", ["app.autoscaler-acts a"]],
  ["has no target", { cpu: "100m" }, "b", ["app.autoscaler-acts a"]],
  ["can act", { cpu: "100m" }, "a", []]
])("decides an autoscaler that %s", async (_, requests, name, failed) => {
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name }
  const autoscaler = manifest("autoscaling/v2", "HorizontalPodAutoscaler", "a", { scaleTargetRef, maxReplicas: 2 })
  expect(
    (await check([workload("a", { container: { resources: { requests } } }), autoscaler], "--fail-fast")).failed
  ).toEqual(failed)
})

it.each([
  ["never starts, and is deleted", { image: "example.com/app:" }, ["app.job-starts a"], []],
  ["starts and fails", { command: ["false"] }, [], ["run.job-failed"]],
  ["completes", {}, [], []]
])("decides a Job that %s", async (_, container, failed, warnings) => {
  const { template } = workload("a", { container, pod: { restartPolicy: "Never" } }).spec
  const result = await check([
    manifest("batch/v1", "Job", "a", { template, activeDeadlineSeconds: 60, ttlSecondsAfterFinished: 0 })
  ])
  expect([result.failed, result.warnings.map(({ id }) => id)]).toEqual([failed, warnings])
})

it("warns if availability rests on the scheduler's default spread", async () => {
  const constraint = {
    topologyKey: "kubernetes.io/hostname",
    maxSkew: 1,
    whenUnsatisfiable: "ScheduleAnyway",
    labelSelector: { matchLabels: { app: "b" } }
  }
  const spec = { replicas: 2 }
  const objects = [workload("a", { spec }), workload("b", { spec, pod: { topologySpreadConstraints: [constraint] } })]
  const { failed } = await check(objects, "--runs", "0", "--expect", "available:node", "--strict")
  // Without matchLabelKeys, some order of a rollout ends with both new pods of b in one domain.
  expect(failed).toEqual(["workload.ends-spread b", "run.assumed-spread a"])
})

it("rolls out a workload that is a hook by applying it", async () => {
  const hook = {
    ...workload("a"),
    metadata: { name: "a", annotations: { "helm.sh/hook": "post-install,post-upgrade" } }
  }
  expect((await check([hook], "--expect", "available:rollout", "--fail-fast")).failed).toEqual(["app.available a"])
})

it("does not disrupt a deployment that a hook has stopped", async () => {
  const objects = [hookJob("pre-install", ["sleep", "infinity"]), workload("a")]
  expect(await check(objects, "--skip", "app.job-ends")).toMatchObject({ verdict: "unknown", failed: [] })
})
