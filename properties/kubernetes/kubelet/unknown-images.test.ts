import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { run } from "#harness/run.ts"

it("a pod of unknown images becomes ready after its start-up time, and every property holds", () => {
  const spec = {
    nodeSelector: { "kubernetes.io/os": "linux" }, initContainers: [{ name: "init", image: "migrate:1" }],
    containers: [
      { name: "a", image: "redis:7", args: ["--save", ""], readinessProbe: { grpc: { port: 6379 } },
        livenessProbe: { exec: { command: ["redis-cli", "ping"] } } },
      { name: "b", image: "nginx", readinessProbe: { httpGet: { port: 80 } },
        lifecycle: { postStart: { exec: { command: ["sh", "-c", "sleep 1; true"] } } } }
    ]
  }
  let ready_ms = Infinity
  const record = ({ at_ms, event }) => {
    if (event.object?.status?.containerStatuses?.every(({ ready }) => ready)) ready_ms = Math.min(ready_ms, at_ms)
  }
  const { broken, verdict } = run({
    seed: 1, swarm: [], faults: [], choices: [], safety_ms: 90_000, core_ms: 0, healed_ms: 600_000,
    topology: { etcds: 1, apiServers: 1, schedulers: 1, controllerManagers: 1,
      workers: [{ name: "node-0", zone: "a", capacity: { cpu: "4", memory: "8Gi" } }],
      programs: [{ image: "redis", startup: "15s" }] },
    operations: [{ id: 1, at_ms: 15_000, type: "pod.create", name: "p", spec }]
  }, { properties, record })
  expect({ broken, verdict }).toEqual({ broken: undefined, verdict: "held" })
  expect(ready_ms).toBeGreaterThan(30_000)
  expect(ready_ms).toBeLessThan(90_000)
})
