/** A simulated scheduler's writes are checked in the one view that the facts give. */
import { expect, it } from "vitest"
import { defaultParts } from "#impl/scheduler.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { run } from "#harness/run.ts"
import { smallRun } from "#properties/testing/small-run.ts"

const workers = [{ name: "worker-1", zone: "zone-a", capacity: { cpu: "4", memory: "8Gi", pods: "20" } }]
const pod = (id, at_ms, more = {}) => {
  const containers = [{ name: "main", image: "web:1", resources: { requests: { cpu: "3" } } }]
  return { type: "pod.create", id, at_ms, name: `pod-${id}`, spec: { containers, ...more } }
}
const brokenBy = (id, operations, parts?, hides?) => {
  const base = smallRun([])
  const input = { ...base, topology: { ...base.topology, workers }, operations, safety_ms: 60_000 }
  const selected = properties.filter((property) => property.id === `scheduler.${id}`)
  return run(input, { properties: selected, parts: { scheduler: parts }, hides }).broken?.message
}
const withFit = (change) => ({
  plugins: defaultParts.plugins.flatMap((plugin) => (plugin.name === "NodeResourcesFit" ? change(plugin) : plugin))
})

it("a cycle counts the pod of an earlier cycle", () => {
  const twins = [pod(1, 20_000), pod(2, 20_000)]
  expect(brokenBy("no-overcommit", twins)).toBeUndefined()
  expect(brokenBy("unschedulable-only-if-no-node-fits", twins)).toBeUndefined()
  expect(
    brokenBy(
      "no-overcommit",
      twins,
      withFit(() => [])
    )
  ).toContain("6000 cpu of 4000")
})

it("a stale view that an external scheduler could have had exempts nothing", () => {
  const operations = [pod(1, 20_000, { nodeName: "worker-1" }), pod(2, 20_100)]
  const blind = withFit(() => [])
  expect(brokenBy("no-overcommit", operations, blind)).toContain("6000 cpu of 4000")
  expect(brokenBy("no-overcommit", operations, blind, "scheduler")).toBeUndefined()
})

it("a cycle does not count a pod whose deletion its cache has", () => {
  const operations = [pod(1, 20_000), { type: "pod.delete", id: 3, at_ms: 30_000, name: "pod-1" }, pod(2, 50_000)]
  const leaking = { cache: { ...defaultParts.cache, uncount: () => {} } }
  expect(brokenBy("unschedulable-only-if-no-node-fits", operations)).toBeUndefined()
  expect(brokenBy("unschedulable-only-if-no-node-fits", operations, leaking)).toContain("it fits on worker-1")
})

it("a cycle does not count a pod whose end its cache has, if no binding of that pod is in flight", () => {
  const containers = [{ name: "main", image: "job:1", args: ["--run-ms=1000"], resources: { requests: { cpu: "3" } } }]
  const operations = [pod(1, 20_000, { containers, restartPolicy: "Never" }), pod(2, 50_000)]
  const leaking = { cache: { ...defaultParts.cache, uncount: () => {} } }
  expect(brokenBy("unschedulable-only-if-no-node-fits", operations)).toBeUndefined()
  expect(brokenBy("unschedulable-only-if-no-node-fits", operations, leaking)).toContain("it fits on worker-1")
})
