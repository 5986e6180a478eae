/** The forecast for 100 nodes, relative to the step `upgrade` of release 0.6.0 on 40 nodes. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { mainOf } from "#properties/harness/dev/bench/campaign.ts"
import type { Measured } from "#properties/harness/dev/bench/measured.ts"
import { largeBudget_s, measureProcess } from "#properties/harness/dev/bench/process.ts"
import { packageFile } from "#properties/harness/engine/package-files.ts"
import { workerGcFlags } from "#properties/harness/engine/processes/worker.ts"
import { budget, deployment, exported, node, podSpec, writtenList } from "#properties/harness/dev/exported-clusters.ts"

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

/** `base` is a checkout of release 0.6.0. */
export const forecastBench = (base: string): ReadonlyArray<Measured> => {
  const directory = mkdtempSync(join(tmpdir(), "plimsoll-bench-"))
  const out = ["--out", join(directory, "out")]
  const scenario = join(directory, "upgrade.scenario.json")
  const manifests = applications(40, 15).filter(({ kind }) => kind !== "Pod" && kind !== "ReplicaSet")
  writeFileSync(
    scenario,
    JSON.stringify({ cluster: { nodes: 40 }, manifests, steps: [{ upgrade: { timeout: "12h" } }] })
  )
  const nodes = Array.from({ length: 100 }, (_, index) => node(`node-${index}`, "abc"[index % 3]))
  const snapshot = writtenList([...nodes, ...settled(applications(100, 30))], directory)

  const { cpu_s, memory_GB } = usageOf(
    packageFile("."),
    "check",
    "-f",
    snapshot,
    "--covers",
    "all-namespaces",
    "--faults",
    "none",
    ...out
  )
  const ofBase = usageOf(base, "run", scenario, ...out)
  rmSync(directory, { recursive: true })
  return [
    { name: "the base's upgrade of 40 nodes with 600 pods", value: ofBase.cpu_s, unit: "CPU seconds" },
    { name: "the upgrade of 100 nodes with 3,000 pods", value: cpu_s, unit: "CPU seconds" },
    { name: "that time / the base's", value: cpu_s / ofBase.cpu_s, unit: "times", goal: { most: 3 } },
    { name: "its memory", value: memory_GB, unit: "GB", goal: { most: 2 } }
  ]
}
