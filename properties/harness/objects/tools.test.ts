import { expect, it } from "vitest"
import { withSettings } from "#harness/objects/marks.ts"
import { isDeployed, methodOf, toolOf } from "#harness/objects/tools.ts"
import { wavesOf } from "#harness/run/script/waves.ts"

const object = (settings, annotations = {}, kind = "Job", name = "job") =>
  withSettings({ apiVersion: "v1", kind, metadata: { name, namespace: "shop", annotations } }, settings)
const options = (text) => ({ "argocd.argoproj.io/sync-options": text })

/** The names of the objects in each wave. An awaited one has an exclamation mark. */
const order = (objects, operation = "install") =>
  wavesOf(objects, operation)
    .filter(({ applied }) => applied.length > 0)
    .map(({ applied, awaited }) => applied.map((one) => one.metadata.name + (awaited.includes(one) ? "!" : "")).join())

it.each([
  [{ tool: "Helm" }, { "helm.sh/hook": "pre-upgrade" }, ["web"]],
  [{ tool: "Argo CD" }, { "helm.sh/hook": "pre-upgrade" }, ["job!", "web"]],
  [{ tool: "Flux" }, { "helm.sh/hook": "pre-upgrade" }, ["web,job"]],
  [{ tool: "Helm" }, { "helm.sh/hook": "post-install" }, ["web", "job!"]],
  [{ tool: "Helm", waitsIn: ["install"] }, { "helm.sh/hook": "post-install" }, ["web!", "job!"]],
  [{ tool: "Helm", skipsHooksIn: ["install"] }, { "helm.sh/hook": "post-install" }, ["web"]],
  [{ tool: "Argo CD" }, { "helm.sh/hook": "post-install" }, ["web!", "job!"]],
  [{ tool: "Argo CD" }, { "helm.sh/hook": "pre-install", "argocd.argoproj.io/hook": "PostSync" }, ["web!", "job!"]],
  [{ tool: "Helm" }, { "argocd.argoproj.io/hook": "PreSync", "argocd.argoproj.io/sync-wave": "-1" }, ["web,job"]],
  [{ tool: "Argo CD" }, { "helm.sh/hook-weight": "-1" }, ["job!", "web"]]
])("%j installs a Job with %j as %j", (settings, annotations, waves) =>
  expect(order([object(settings, {}, "Deployment", "web"), object(settings, annotations)])).toEqual(waves)
)

it("a tool that waits awaits a PVC that no workload mounts", () => {
  const settings = { tool: "Flux", waitsIn: ["install"] }
  const claim = object(settings, {}, "PersistentVolumeClaim", "data")
  const spec = { template: { spec: { volumes: [{ persistentVolumeClaim: { claimName: "data" } }] } } }
  expect(order([claim])).toEqual(["data!"])
  expect(order([claim], "upgrade")).toEqual(["data"])
  expect(order([claim, { ...object(settings), spec }])).toEqual(["data,job!"])
})

it.each([
  [{ tool: "Flux" }, {}, "server-side"],
  [{ tool: "Flux" }, { "kustomize.toolkit.fluxcd.io/ssa": "IfNotPresent" }, "if-absent"],
  [{ tool: "Flux" }, options("Replace=true"), "server-side"],
  [{ tool: "Argo CD" }, {}, "client-side"],
  [{ tool: "Argo CD" }, options("ServerSideApply=true"), "server-side"],
  [{ tool: "Argo CD", method: "server-side" }, options("ServerSideApply=false"), "client-side"],
  [{ tool: "Argo CD", method: "replace" }, options("Force=true"), "recreate"]
])("%j applies an object with %j by %s", (settings, annotations, method) =>
  expect(methodOf(object(settings, annotations))).toBe(method)
)

it.each([
  [{ tool: "Helm" }, { "helm.sh/resource-policy": "keep" }, [true, true]],
  [{ tool: "Argo CD" }, { "helm.sh/resource-policy": "keep" }, [false, true]],
  [{ tool: "Flux" }, { "helm.sh/resource-policy": "keep" }, [false, false]],
  [{ tool: "Argo CD" }, options("Prune=false"), [true, false]],
  [{ tool: "Argo CD", outlivesRelease: true }, {}, [false, true]],
  [{ tool: "Flux" }, { "kustomize.toolkit.fluxcd.io/prune": "disabled" }, [true, true]]
])("%j keeps an object with %j after it, and after its release, is removed: %j", (settings, annotations, kept) => {
  const given = object(settings, annotations)
  expect([false, true].map((isReleaseGone) => toolOf(given).keeps(given, isReleaseGone))).toEqual(kept)
})

it("only Flux applies Helm's test, and it skips what it is told to ignore", () => {
  const deploys = (tool) => isDeployed(object({ tool }, { "helm.sh/hook": "test" }))
  expect(["Helm", "Argo CD", "Flux"].map(deploys)).toEqual([false, false, true])
  expect(isDeployed(object({ tool: "Flux" }, { "kustomize.toolkit.fluxcd.io/ssa": "Ignore" }))).toBe(false)
})

const wave = (number: number) => ({ "argocd.argoproj.io/sync-wave": String(number) })

it.each([
  [{ tool: "Argo CD" }, "-late +web web! -early +job job!"],
  [{ tool: "Argo CD", prunesLast: true }, "+web web! -early -late +job job!"],
  [{ tool: "Helm", waitsIn: ["upgrade"] }, "+web -early -late web! +job job!"],
  [{ tool: "Flux", waitsIn: ["upgrade"] }, "+web +job -early -late job!"]
])("%j prunes, applies and waits in the order %s", (settings, expected) => {
  const objects = [object(settings, {}, "Deployment", "web"), object(settings, { "helm.sh/hook": "post-upgrade" })]
  const pruned = [object(settings, wave(0), "Service", "early"), object(settings, wave(1), "Service", "late")]
  const actions = wavesOf(objects, "upgrade", pruned).flatMap(({ applied, awaited, prunedAfter, prunedBefore }) => [
    ...prunedBefore.map(({ metadata }) => `-${metadata.name}`),
    ...applied.map(({ metadata }) => `+${metadata.name}`),
    ...prunedAfter.map(({ metadata }) => `-${metadata.name}`),
    ...awaited.map(({ metadata }) => `${metadata.name}!`)
  ])
  expect(actions.join(" ")).toBe(expected)
})

const onDelete = { updateStrategy: { type: "OnDelete" } }
const ready = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] }

it.each([
  ["Job", { suspend: true }, {}, ["Helm", "Flux"]],
  ["Job", {}, {}, []],
  ["Deployment", { paused: true }, {}, ["Helm"]],
  ["StatefulSet", onDelete, {}, ["Helm", "Flux"]],
  ["DaemonSet", onDelete, {}, ["Argo CD"]],
  ["Pod", { restartPolicy: "Never" }, ready, ["Helm", "Flux"]],
  ["Pod", { restartPolicy: "Always" }, ready, ["Helm", "Argo CD", "Flux"]]
])("a %s with %j and %j that is not rolled out is healthy to %j", (kind, spec, status, tools) => {
  const isHealthyTo = (tool: string): boolean => {
    const given = object({ tool }, {}, kind)
    return toolOf(given).healthCheckOf(given)({ ...given, spec, status }, false).status === "healthy"
  }
  expect(["Helm", "Argo CD", "Flux"].filter(isHealthyTo)).toEqual(tools)
})
