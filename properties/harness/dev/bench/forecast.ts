/** The forecast for 100 nodes, relative to that of an earlier release. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { mainOf } from "#harness/dev/bench/campaign.ts"
import type { Measured } from "#harness/dev/bench/measured.ts"
import { largeBudget_s, measureProcess } from "#harness/dev/bench/process.ts"
import { packageFile } from "#harness/package-files.ts"
import { workerGcFlags } from "#harness/processes/worker.ts"
import { budget, deployment, exported, node, podSpec, writtenList } from "#harness/dev/exported-clusters.ts"

const replicas = 3

/** Each Deployment has a Service and a PodDisruptionBudget. Its pods are on neighbouring nodes. */
const applications = (nodes: number, podsPerNode: number): ReadonlyArray<Record<string, any>> =>
  Array.from({ length: (nodes * podsPerNode) / replicas }, (_, index) => {
    const app = `app-${index}`
    const places = Array.from({ length: replicas }, (_, i) => `node-${(index * replicas + i) % nodes}`)
    const service = exported("v1", "Service", app, { spec: { selector: { app }, ports: [{ port: 80 }] } })
    return [...deployment(app, places, podSpec({}, "50m")), service, budget(app, { maxUnavailable: 1 })]
  }).flat()

/** The objects with the statuses that their controllers give them, as a real export has them. */
const settled = (objects: ReadonlyArray<Record<string, any>>): ReadonlyArray<object> => {
  const available = { observedGeneration: 1, replicas, readyReplicas: replicas, availableReplicas: replicas }
  const statuses: Readonly<Record<string, object>> = {
    Deployment: { ...available, updatedReplicas: replicas },
    ReplicaSet: { ...available, fullyLabeledReplicas: replicas, terminatingReplicas: 0 }
  }
  return objects.map((object) => ({ status: statuses[object["kind"]], ...object }))
}

const usageOf = (checkout: string, ...args: ReadonlyArray<string>): ReturnType<typeof measureProcess> => {
  const usage = measureProcess([...workerGcFlags(), mainOf(checkout), ...args, "--json"], largeBudget_s)
  const { verdict } = JSON.parse(usage.stdout).report
  if (verdict !== "held") throw new Error(`${args.join(" ")} has the verdict ${verdict}`)
  return usage
}

/** `base` is a checkout of release 0.7.0 or a later one. */
export const forecastBench = (base: string): ReadonlyArray<Measured> => {
  const directory = mkdtempSync(join(tmpdir(), "plimsoll-bench-"))
  const nodes = Array.from({ length: 100 }, (_, index) => node(`node-${index}`, "abc"[index % 3]))
  const snapshot = writtenList([...nodes, ...settled(applications(100, 30))], directory)
  const flags = ["--covers", "all-namespaces", "--faults", "none", "--out", join(directory, "out")]
  const { cpu_s, memory_GB } = usageOf(packageFile("."), "check", "-f", snapshot, ...flags)
  const ofBase = usageOf(base, "check", "-f", snapshot, ...flags)
  rmSync(directory, { recursive: true })
  return [
    { name: "the upgrade of 100 nodes with 3,000 pods", value: cpu_s, unit: "CPU seconds" },
    { name: "the same with the base", value: ofBase.cpu_s, unit: "CPU seconds" },
    { name: "that time / the base's", value: cpu_s / ofBase.cpu_s, unit: "times", goal: { most: 1.25 } },
    { name: "its memory", value: memory_GB, unit: "GB", goal: { most: 2 } }
  ]
}
