import { expect, it } from "vitest"
import type { RunInput } from "#harness/generate/run-input.ts"
import { judging } from "#harness/options/checks.ts"
import { run } from "#harness/run.ts"

it("a DaemonSet whose stale cache gave two revisions one number raises that of its template in its next sync", () => {
  const workers = [{ name: "worker-1", zone: "zone-a", capacity: { cpu: "2", memory: "4Gi" } }]
  const input: RunInput = {
    seed: 1,
    swarm: [],
    choices: [],
    safety_ms: 45_000,
    core_ms: 0,
    healed_ms: 300_000,
    topology: {
      etcds: 1,
      apiServers: 1,
      schedulers: 1,
      controllerManagers: 1,
      workers,
      store: "abstract",
      leaderElect: false,
      resources: ["daemonsets"]
    },
    operations: [
      { type: "daemonSet.create", id: 1, at_ms: 4_000, name: "agent", image: "missing/server:1", spec: {} },
      { type: "daemonSet.update", id: 2, at_ms: 5_000, name: "agent", image: "web:2" },
      { type: "daemonSet.change", id: 4, at_ms: 40_000, name: "agent", spec: { minReadySeconds: 1 } }
    ],
    faults: [
      {
        type: "watch.hold",
        id: 3,
        at_ms: 3_500,
        process: "controller-manager/0",
        resource: "controllerrevisions",
        duration_ms: 20_000
      }
    ]
  }
  const numbers: Array<unknown> = []
  const { broken, verdict } = run(input, {
    ...judging().options,
    record: ({ event }) => {
      if ((event.type === "object.created" || event.type === "object.updated") && "revision" in event.object)
        numbers.push(event.object.revision)
    }
  })
  expect([verdict, broken?.message, numbers]).toEqual(["held", undefined, [1, 1, 2]])
})
