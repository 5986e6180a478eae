/** A written input for tests: the smallest cluster, with one ReplicaSet of two pods that is created after 5 s. */
import type { Fault } from "#model/events/faults.ts"
import type { RunInput } from "#harness/generate/run-input.ts"

export const smallRun = (faults: ReadonlyArray<Fault>): RunInput => ({
  seed: 1, swarm: [], faults, choices: [], safety_ms: 80_000, core_ms: 0, healed_ms: 1_500_000,
  topology: { etcds: 1, apiServers: 1, schedulers: 1, controllerManagers: 1,
    workers: [{ name: "worker-1", zone: "zone-a", capacity: { cpu: "4", memory: "8Gi", pods: "110" } }] },
  operations: [{ type: "replicaSet.create", id: 1, at_ms: 5_000, name: "web-0", replicas: 2,
    template: { containers: [{ name: "main", image: "web:1" }] } }]
})
