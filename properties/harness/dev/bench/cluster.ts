/** The standard cluster: 3 etcd, 2 API servers, 2 schedulers, 2 controller-managers, 5 workers, 50 pods, faults on. */
import { charts } from "#model/cluster.ts"
import type { Operation } from "#model/events/operations.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { generateFaults } from "#harness/generate.ts"
import { cost_ms, measured, type Measured } from "#harness/dev/bench/measured.ts"
import { checkCosts } from "#harness/dev/bench/check-cost.ts"
import { Conformance } from "#harness/checks/conformance.ts"
import { run, type Options } from "#harness/run.ts"
import type { RunInput, Topology } from "#harness/generate/run-input.ts"

const topology: Topology = {
  etcds: 3, apiServers: 2, schedulers: 2, controllerManagers: 2,
  workers: [1, 2, 3, 4, 5].map((i) =>
    ({ name: `worker-${i}`, zone: `zone-${i % 3}`, capacity: { cpu: "8", memory: "32Gi" } }))
}
const sets = 5
const minutes = 30

/** Five ReplicaSets of ten pods, of which one is scaled every minute. */
const operations = (): ReadonlyArray<Operation> => {
  const template = {
    containers: [{ name: "main", image: "web:1", args: ["--stop-ms=500"],
      resources: { requests: { cpu: "100m", memory: "64Mi" } } }]
  }
  const created = Array.from({ length: sets }, (_, i): Operation =>
    ({ type: "replicaSet.create", id: i, at_ms: 10_000 + i * 500, name: `web-${i}`, replicas: 10, template }))
  const scaled = Array.from({ length: minutes - 2 }, (_, i): Operation =>
    ({ type: "replicaSet.scale", id: 100 + i, at_ms: (i + 2) * 60_000, name: `web-${i % sets}`,
      replicas: i % 2 === 0 ? 8 : 10 }))
  return [...created, ...scaled]
}

const standardRun = (seed: number): RunInput => {
  const ops = operations()
  const safety_ms = minutes * 60_000
  return {
    seed, topology, swarm: ["bench"], operations: ops, choices: [], safety_ms, core_ms: 90_000, healed_ms: 1_500_000,
    faults: generateFaults(seed, topology, ops.map(({ at_ms }) => at_ms), safety_ms, 30)
  }
}

export const clusterBench = (): ReadonlyArray<Measured> => {
  const inputs = [11, 12, 13].map(standardRun)
  const time = (options: Options): { readonly times: number; readonly cost: number } => {
    let virtual_ms = 0
    const cost = cost_ms(() => {
      for (const input of inputs) virtual_ms += run(input, options).counts.virtual_ms
    })
    return { times: virtual_ms / cost, cost: cost / virtual_ms }
  }
  const withChecks: Options = { properties, judge: () => new Conformance({ charts }), collect: true }
  const withoutChecks: Options = { properties: [], collect: true }
  // Warm up the JIT first, because a campaign runs for minutes.
  for (let i = 0; i < 3; i++) for (const options of [withChecks, withoutChecks]) time(options)
  const rounds = [0, 1, 2, 3, 4].map(() => ({ silent: time(withoutChecks), listening: time(withChecks) }))
  const all = measured(rounds.map((round) => round.listening.times))
  const alone = measured(rounds.map((round) => round.silent.times))
  const ratio = measured(rounds.map((round) => round.listening.cost / round.silent.cost - 1))
  return [
    { name: "simulated time / time on one core, faults on, all checks", ...all, unit: "times" },
    { name: "the same without checks", ...alone, unit: "times" },
    { name: "cost of checking / cost of running", ...ratio, unit: "ratio", most: 1 },
    ...checkCosts(inputs[0]!)
  ]
}
