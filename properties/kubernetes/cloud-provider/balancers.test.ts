import { expect, it } from "vitest"
import { charts } from "#model/cluster.ts"
import type { Line } from "#model/events.ts"
import { properties } from "#properties/kubernetes/all.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { Conformance } from "#harness/checks/conformance.ts"
import { run } from "#harness/run.ts"

const capacity = { cpu: "4", memory: "8Gi" }
const input: RunInput = {
  seed: 5, swarm: [], choices: [], safety_ms: 160_000, core_ms: 0, healed_ms: 0,
  topology: {
    etcds: 1, apiServers: 1, schedulers: 1, controllerManagers: 1,
    workers: [1, 2, 3].map((i) => ({ name: `worker-${i}`, zone: "zone-a", capacity })),
    cloud: { quota: 3, groups: [{ name: "pool-a", zone: "zone-a", capacity, size_min: 3, size_max: 3 }] }
  },
  operations: [
    { id: 0, at_ms: 15_000, type: "replicaSet.create", name: "web-0", replicas: 3,
      template: { containers: [{ name: "main", image: "web:1" }] } },
    { id: 1, at_ms: 15_000, type: "service.create", name: "svc-0", set: "web-0", kind: "LoadBalancer" },
    { id: 2, at_ms: 40_000, type: "traffic.send", service: "svc-0", from: "outside", node: "worker-1",
      door: "worker-1", balanced: true, count: 60, every_ms: 1_000 }
  ],
  faults: [{ id: 0, at_ms: 45_000, type: "nic.fail", machine: "worker-1", state: "down", duration_ms: 200_000 }]
}

it("a load balancer detects that a machine is down and stops sending connections to it", () => {
  const lines: Array<Line> = []
  const { broken, reached } = run(input, {
    properties, judge: () => new Conformance({ charts }), record: (line) => void lines.push(line)
  })
  expect(broken).toBeUndefined()
  expect([...reached])
    .toContain("cloud-provider.balancer-target-removed")
  expect([...reached])
    .toContain("cloud-provider.external-request-answered")
  const out = lines.findIndex(({ at_ms, entity, event, state }) => event.type === "balancerHost.checked"
    && at_ms > 45_000 && state === "outOfService" && entity.endsWith("/worker-1"))
  const chosen = (some: ReadonlyArray<Line>) =>
    new Set(some.flatMap(({ event }) => event.type === "connection.balanced" ? [event.node] : []))
  expect(chosen(lines.slice(0, out))).toContain("worker-1")
  expect(chosen(lines.slice(out))).toEqual(new Set(["worker-2", "worker-3"]))
})

it("with externalTrafficPolicy Local only machines that have an endpoint get connections", () => {
  const served = new Set<string>()
  const inService = new Map<string, boolean>()
  const { broken, reached } = run({
    ...input, faults: [], operations: input.operations.map((one) =>
      one.type === "service.create" ? { ...one, local: true } : one.type === "replicaSet.create"
        ? { ...one, replicas: 1 } : one)
  }, {
    properties, judge: () => new Conformance({ charts }), record: ({ entity, event, state }) => {
      if (event.type === "balancerHost.checked") inService.set(entity, state === "inService")
      if (event.type === "connection.balanced" && [...inService.values()].includes(true)) served.add(event.node)
    }
  })
  expect(broken).toBeUndefined()
  expect([...reached])
    .toContain("cloud-provider.local-endpoint-reported")
  expect([...inService.values()].filter(Boolean)).toHaveLength(1)
  expect(served.size).toBe(1)
})
