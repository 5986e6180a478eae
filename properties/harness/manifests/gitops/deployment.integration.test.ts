/** A run deploys each release as its tool does, and a counterexample stays a regression test. */
import { readFileSync, writeFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { casesOf, copyOfCases, inDirectory } from "#properties/testing/cases.ts"
import { inProcess } from "#properties/testing/cli.ts"
import {
  application,
  check,
  configMap,
  enterRepository,
  git,
  helmRelease,
  kustomizationInDefault,
  repoURL,
  sourceRef,
  yaml
} from "#properties/testing/gitops.ts"
import { annotated, budget, hookJob, manifest, service, workload } from "#properties/testing/manifest-check.ts"

const directory = copyOfCases("releases")

it.each(casesOf("releases"))("$name", async ({ args, codes, output }) => {
  const { status, stderr, stdout } = await inDirectory(directory, ...args)
  expect(codes, stdout + stderr).toContain(status)
  expect(stdout).toMatch(output)
})

const edit = (file, from, to) => writeFileSync(file, readFileSync(file, "utf8").replace(from, to))
const argo = (spec) => application("app", { source: { repoURL, path: "app" }, ...spec })
const enter = (declaration, ...objects) =>
  enterRepository({ "cluster/all.yaml": yaml(declaration), "app/all.yaml": yaml(...objects) })
const statusOf = async (...flags) => (await check("--fail-fast", ...flags)).status
const run = (name) => inProcess("run", `plimsoll-out/${name}.scenario.yaml`, "--out", "again")
const recreated = workload("web", { spec: { strategy: { type: "Recreate" } } })
const claim = (spec) =>
  manifest("v1", "PersistentVolumeClaim", "data", {
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "1Gi" } },
    ...spec
  })

it.each([
  [[], 0],
  [["ServerSideApply=true"], 1]
])("a change to Recreate under Argo CD with %j gives %i", async (syncOptions, status) => {
  enter(argo({ syncPolicy: { syncOptions } }), workload("web"))
  writeFileSync("app/all.yaml", yaml(recreated))
  expect(await statusOf("--from", "HEAD")).toBe(status)
})

it.each([
  [{}, 1],
  [{ "kustomize.toolkit.fluxcd.io/ssa": "IfNotPresent" }, 0]
])("a changed Job under Flux with %j gives %i", async (annotations, status) => {
  enter(kustomizationInDefault("app"), workload("web"), annotated(hookJob("", ["true"]), annotations))
  edit("app/all.yaml", "busybox", "busybox:2")
  expect(await statusOf("--from", "HEAD")).toBe(status)
})

it("Argo CD cannot replace a bound PVC, or apply a large object on the client", async () => {
  const pod = { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] }
  const user = workload("web", { pod, spec: { strategy: { type: "Recreate" } } })
  enter(argo({ syncPolicy: { syncOptions: ["Replace=true"] } }), claim(), user)
  expect(await check("--fail-fast")).toMatchObject({ status: 1, stdout: expect.stringContaining("spec is immutable") })
  writeFileSync("cluster/all.yaml", yaml(argo()))
  writeFileSync("app/all.yaml", yaml(configMap("large", { text: "a".repeat(300_000) })))
  expect(await check()).toMatchObject({ status: 64, stderr: expect.stringContaining("ServerSideApply=true") })
})

it.each([
  [[], 1],
  [["RespectIgnoreDifferences=true"], 0]
])("a sync with %j of an autoscaled workload gives %i", async (syncOptions, status) => {
  const ignoreDifferences = [{ group: "apps", kind: "Deployment", jsonPointers: ["/spec/replicas"] }]
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" }
  enter(
    argo({ ignoreDifferences, syncPolicy: { syncOptions } }),
    workload("web", { spec: { replicas: 1 }, container: { resources: { requests: { cpu: "100m" } } } }),
    manifest("autoscaling/v2", "HorizontalPodAutoscaler", "web", { scaleTargetRef, minReplicas: 2, maxReplicas: 3 })
  )
  expect(await statusOf("--expect", "steady")).toBe(status)
})

it("Flux waits for an unused PVC, unless it does not wait or the PVC's class is unknown", async () => {
  enter(kustomizationInDefault("app", { wait: true }), workload("web"), claim())
  expect(await statusOf()).toBe(1)
  writeFileSync("app/all.yaml", yaml(workload("web"), claim({ storageClassName: "unknown" })))
  expect(await check()).toMatchObject({ status: 0, stdout: expect.stringContaining("[run.assumed-binding]") })
  writeFileSync("app/all.yaml", yaml(workload("web"), claim()))
  writeFileSync("cluster/all.yaml", yaml(kustomizationInDefault("app")))
  expect(await statusOf()).toBe(0)
})

it.each([
  [{}, 2],
  [{ disableWait: true }, 0]
])("a HelmRelease with %j, whose workload needs a post-install hook, gives %i", async (install, status) => {
  const web = workload("web", { container: { envFrom: [{ configMapRef: { name: "late" } }] } })
  enterRepository({
    "cluster/all.yaml": yaml(helmRelease("web", { chart: { spec: { chart: "app", sourceRef } }, install })),
    "app/Chart.yaml": "{apiVersion: v2, name: app, version: 1.0.0}",
    "app/templates/all.yaml": yaml(web, annotated(configMap("late", {}), { "helm.sh/hook": "post-install" }))
  })
  expect(await statusOf()).toBe(status)
})

it.each([
  [true, 1],
  [false, 0]
])("a failing Job under Flux with wait: %j gives %i", async (wait, status) => {
  enter(kustomizationInDefault("app", { wait }), workload("web"), hookJob("", ["false"]))
  expect(await statusOf()).toBe(status)
})

it("a custom object cannot be beside the release that brings its CRD", async () => {
  const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }]
  const definition = manifest("apiextensions.k8s.io/v1", "CustomResourceDefinition", "widgets.example.com", {
    group: "example.com",
    scope: "Namespaced",
    names: { kind: "Widget", plural: "widgets" },
    versions
  })
  const widget = manifest("example.com/v1", "Widget", "one")
  enterRepository({
    "cluster/all.yaml": yaml(kustomizationInDefault("app")),
    "app/all.yaml": yaml(widget, kustomizationInDefault("operator")),
    "operator/all.yaml": yaml(definition, workload("operator"))
  })
  expect(await check()).toMatchObject({ status: 1, stdout: expect.stringContaining("its CRD comes only later") })
  writeFileSync(
    "cluster/all.yaml",
    yaml(kustomizationInDefault("operator"), kustomizationInDefault("app", { dependsOn: [{ name: "operator" }] }))
  )
  writeFileSync("app/all.yaml", yaml(widget))
  expect(await statusOf()).toBe(0)
})

it.each([
  ["-1", 1],
  ["0", 0]
])("an HPA in wave %s, whose target is in wave 0, gives %i", async (wave, status) => {
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" }
  const autoscaler = manifest("autoscaling/v2", "HorizontalPodAutoscaler", "web", { scaleTargetRef, maxReplicas: 2 })
  const web = workload("web", { container: { resources: { requests: { cpu: "100m" } } } })
  enter(argo(), annotated(autoscaler, { "argocd.argoproj.io/sync-wave": wave }), web, hookJob("post-install", ["true"]))
  expect(await statusOf()).toBe(status)
})

it.each([
  [[], 1],
  [["PruneLast=true"], 0]
])("a renamed workload under Argo CD with %j gives %i", async (syncOptions, status) => {
  const labels = { tier: "front" }
  const objects = (name) => [workload(name, { labels }), service("web", labels), hookJob("post-install", ["true"])]
  enter(argo({ syncPolicy: { syncOptions } }), ...objects("old"))
  writeFileSync("app/all.yaml", yaml(...objects("new")))
  expect(await statusOf("--from", "HEAD")).toBe(status)
})

it.each([
  [[], 1],
  [["CreateNamespace=true"], 0]
])("a new namespace under Argo CD with %j and --strict gives %i", async (syncOptions, status) => {
  enter(argo({ destination: { namespace: "shop" }, syncPolicy: { syncOptions } }), workload("web"))
  expect(await statusOf("--strict")).toBe(status)
})

describe("a counterexample", () => {
  it("follows its pod, is inconclusive without one, and holds after the fix", async () => {
    enter(kustomizationInDefault("app"), workload("web"), budget("web"))
    const { status, stdout } = await check("--fail-fast")
    expect([status, /Deployment web .* blocked\b/.test(stdout)]).toEqual([2, true])
    const text = readFileSync("plimsoll-out/app.drain-finishes.scenario.yaml", "utf8")
    expect(text).toContain("nodeOf: deployment/web")
    expect(text).not.toMatch(/node-|kind:|\$schema=\//)
    writeFileSync("app/other.yaml", yaml(workload("other"), workload("third")))
    edit("app/all.yaml", "app:1", "app:2")
    expect((await run("app.drain-finishes")).status).toBe(2)
    edit("app/all.yaml", '"spec":{', '$&"replicas":0,')
    expect(await run("app.drain-finishes")).toMatchObject({
      status: 5,
      stdout: expect.stringContaining("found no node")
    })
    edit("app/all.yaml", '"replicas":0', '"replicas":2')
    expect((await run("app.drain-finishes")).status).toBe(0)
  })

  it("of an upgrade keeps its old commit, and takes the new version from the repository", async () => {
    enter(kustomizationInDefault("app"), workload("web"))
    writeFileSync("app/all.yaml", yaml(recreated))
    expect(await statusOf("--from", "HEAD")).toBe(1)
    git("commit -am second")
    expect((await run("app.step-succeeds")).status).toBe(1)
    writeFileSync("cluster/all.yaml", yaml(kustomizationInDefault("app", { force: true })))
    expect((await run("app.step-succeeds")).status).toBe(0)
    writeFileSync("cluster/all.yaml", yaml(kustomizationInDefault("app", { suspend: true })))
    expect((await run("app.step-succeeds")).status).toBe(5)
  })
})
