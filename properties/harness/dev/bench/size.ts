/** Scale: a cluster with 30 pods per node, from its boot to quiescence, compared with one of a tenth of its size. */
import type { Operation } from "#model/events/operations.ts"
import type { Measured } from "#harness/dev/bench/measured.ts"
import { largeBudget_s, measureProcess } from "#harness/dev/bench/process.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { withoutIdleComponents } from "#harness/generate/trimmed.ts"
import { packageFile } from "#harness/package-files.ts"

const podsPerNode = 30
const perSet = 250
/** The rate at which the simulated scheduler places them. */
const setEvery_ms = 1_250
const booted_ms = 20_000
/** At the default rate limit a controller creates 20 pods a second, and the benchmark would measure idle nodes. */
const controllerRequests_per_s = 500 // As in Kubernetes' own scale tests: kubernetes/kops#18070.
const memory_max_GB = 8
/** Node's default is too small for 150,000 pods. This leaves room for the memory outside the old generation. */
const heapFlag = "--max-old-space-size=6900"

/** One control-plane machine with the abstract store, and only the components that ReplicaSets need. */
export const inputOf = (nodes: number): RunInput => {
  const workers = Array.from({ length: nodes }, (_, i) =>
    ({ name: `worker-${i}`, zone: `zone-${i % 3}`, capacity: { cpu: "32", memory: "128Gi" } }))
  const template = {
    containers: [{ name: "main", image: "web:1", resources: { requests: { cpu: "100m", memory: "64Mi" } } }]
  }
  const sets = Math.ceil(nodes * podsPerNode / perSet)
  const operations = Array.from({ length: sets }, (_, i): Operation =>
    ({ type: "replicaSet.create", id: i, at_ms: booted_ms + i * setEvery_ms, name: `web-${i}`,
      replicas: Math.min(perSet, nodes * podsPerNode - i * perSet), template }))
  return withoutIdleComponents({
    seed: 1, swarm: ["bench"], operations, faults: [], choices: [],
    topology: { etcds: 1, apiServers: 1, schedulers: 1, controllerManagers: 1, workers, store: "abstract",
      controllerRequests_per_s },
    safety_ms: 2 * booted_ms + sets * setEvery_ms, core_ms: 0, healed_ms: 1_500_000
  })
}

export interface Sized {
  /** The pods that became Running. */
  readonly running: number
  /** True if it became quiescent with every property holding. */
  readonly isQuiescent: boolean
  readonly virtual_s: number
}

const measure = (nodes: number): { readonly perPod_ms: number; readonly rows: ReadonlyArray<Measured> } => {
  const { cpu_s, memory_GB, stdout } =
    measureProcess([heapFlag, packageFile("properties/harness/dev/bench/size-run.ts"), String(nodes)], largeBudget_s)
  const { isQuiescent, running, virtual_s } = JSON.parse(stdout) as Sized
  const name = `${nodes.toLocaleString("en")} nodes`
  const perPod_ms = 1000 * cpu_s / running
  return { perPod_ms, rows: [
    { name: `${name}: pods that run`, value: running, unit: "pods", least: nodes * podsPerNode },
    { name: `${name}: quiescent, and every property held`, value: Number(isQuiescent), unit: "of 1", least: 1 },
    { name: `${name}: simulated time`, value: virtual_s, unit: "s" },
    { name: `${name}: CPU time`, value: cpu_s, unit: "s" },
    { name: `${name}: CPU time per pod`, value: perPod_ms, unit: "ms" },
    { name: `${name}: peak resident memory`, value: memory_GB, unit: "GB", most: memory_max_GB }
  ] }
}

export const sizeBench = (nodes: number): ReadonlyArray<Measured> => {
  const [small, large] = [measure(nodes / 10), measure(nodes)]
  return [...small.rows, ...large.rows, { name: "CPU time per pod / that at a tenth of the size",
    value: large.perPod_ms / small.perPod_ms, unit: "ratio", most: 2 }]
}
