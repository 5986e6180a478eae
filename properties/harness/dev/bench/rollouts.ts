/** The search of larger rollouts, relative to the exact search of six replicas. Each runs once, in a new process. */
import { execFileSync } from "node:child_process"
import * as samples from "#model/composition/samples.ts"
import type { Workload } from "#model/composition/workloads.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import type { Measured } from "#harness/dev/bench/measured.ts"
import { packageFile } from "#harness/package-files.ts"
import { workerGcFlags } from "#harness/processes/worker.ts"

interface Rollout {
  readonly name: string
  readonly workload: Workload
  readonly zones: string
}

const { daemonSetWith, deploymentWith, hostnameLabel, nodesIn, selector, spreadOver } = samples
const term = { topologyKey: hostnameLabel, labelSelector: selector }
const apart = { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } }
const six = "aabbcc"
const ten = "aaaabbbccc"

const plain: Rollout = { name: "6 replicas", workload: deploymentWith({ replicas: 6 }), zones: six }
const larger: ReadonlyArray<Rollout> = [
  { name: "12 replicas", workload: deploymentWith({ replicas: 12 }), zones: ten },
  { name: "8 replicas with anti-affinity", workload: deploymentWith({ replicas: 8 }, apart), zones: ten },
  { name: "6 replicas over zones", workload: deploymentWith({ replicas: 6 }, spreadOver([zoneLabel])), zones: six },
  { name: "a DaemonSet", workload: daemonSetWith({}), zones: ten }
]

const costOf = ({ name, workload, zones }: Rollout, checkout: string, method: "exact" | "coarse"): Measured => {
  const args = [...workerGcFlags(), packageFile("properties/harness/dev/bench/rollout-process.ts"), checkout, method]
  const input = JSON.stringify({ subject: name, workloads: [workload], nodes: nodesIn(zones) })
  const { cpu_s, states } = JSON.parse(execFileSync(process.execPath, args, { input, encoding: "utf8" }))
  return { name: `${name} on ${zones.length} nodes: ${states} ${method} states`, value: cpu_s, unit: "CPU seconds" }
}

/** `base` is a checkout of release 0.5.0 or a later one, which makes the exact search. */
export const rolloutsBench = (base: string): ReadonlyArray<Measured> => {
  const exact = costOf(plain, base, "exact")
  const rows = [plain, ...larger].flatMap((rollout) => {
    const coarse = costOf(rollout, packageFile("."), "coarse")
    const name = `${rollout.name}: the base's time for 6 replicas / this one`
    const goal = { least: rollout === plain ? 10 : 1 }
    return [coarse, { name, value: exact.value / coarse.value, unit: "times", goal }]
  })
  return [exact, ...rows]
}
