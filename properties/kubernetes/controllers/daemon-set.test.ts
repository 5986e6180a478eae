/** DaemonSets together with taints, drains and the node autoscaler. */
import { expect, it } from "vitest"
import { unneeded_ms } from "#model/limits/controllers/node-group.ts"
import { properties } from "#properties/kubernetes/controllers/daemon-set.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { judging } from "#harness/options/checks.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { Run } from "#harness/run.ts"
import { Commits, lined, named, nodeOf, podOf } from "#properties/testing/history.ts"

/** One node is tainted at 60 s, its pod last changes at `podChanged_ms`, and the status still counts the node. */
const violationsOf = (effect: string, podChanged_ms: number) => {
  const commits = new Commits()
  const ownerReferences = [{ apiVersion: "apps/v1", kind: "DaemonSet", name: "agent", uid: "ds", controller: true }]
  const pod = podOf("agent-a", "pod", { nodeName: "n" }, {},
    { ownerReferences, creationTimestamp: "2026-01-01T00:00:00Z" })
  const changes = [
    [0, "nodes", nodeOf("n")], [podChanged_ms, "pods", pod],
    [1_000, "daemonsets", { kind: "DaemonSet", metadata: { name: "agent", namespace: "default", uid: "ds" },
      spec: { template: { spec: {} } }, status: { desiredNumberScheduled: 1, currentNumberScheduled: 1 } }],
    [60_000, "nodes", nodeOf("n", "True", { taints: [{ key: "dedicated", effect }] })]
  ] as const
  const monitors = new Monitors([named(properties, "daemon-set.converges")])
  monitors.onEvent(lined(changes.toSorted((a, b) => a[0] - b[0])
    .map(([at_ms, resource, object]) => commits.put(at_ms, resource, object))))
  return monitors.atEnd(600_000, { faultFreeSince_ms: 0, isAtRest: true }).length
}

it("accepts a status that predates a NoSchedule taint, unless a later change caused a sync", () => {
  expect(violationsOf("NoSchedule", 2_000)).toBe(0)
  expect(violationsOf("NoSchedule", 120_000)).toBe(1)
  expect(violationsOf("NoExecute", 2_000)).toBe(1)
})

it.each([
  ["the first by name of two pods created in one second", { nodeName: "n" }, "2026-01-01T00:00:00Z"],
  ["a bound pod before an older one that is not bound", {}, "2026-01-01T00:00:09Z"]
])("expects the status to count %s", (_, olderSpec, creationTimestamp) => {
  const ownerReferences = [{ apiVersion: "apps/v1", kind: "DaemonSet", name: "agent", uid: "ds", controller: true }]
  const nodeSelectorTerms = [{ matchFields: [{ key: "metadata.name", operator: "In", values: ["n"] }] }]
  const affinity = { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } }
  const violations = (numberReady: number) => {
    const commits = new Commits()
    const monitors = new Monitors([named(properties, "daemon-set.converges")])
    monitors.onEvent(lined([
      commits.put(0, "nodes", nodeOf("n")),
      commits.put(0, "pods", podOf("agent-z", "z", { ...olderSpec, affinity }, {},
        { ownerReferences, creationTimestamp: "2026-01-01T00:00:00Z" })),
      commits.put(0, "pods", podOf("agent-a", "a", { nodeName: "n" },
        { conditions: [{ type: "Ready", status: "True" }] }, { ownerReferences, creationTimestamp })),
      commits.put(0, "daemonsets", { kind: "DaemonSet", metadata: { name: "agent", namespace: "default", uid: "ds" },
        spec: { template: { spec: {} }, updateStrategy: { rollingUpdate: { maxSurge: 1 } } },
        status: { desiredNumberScheduled: 1, currentNumberScheduled: 1, numberReady, numberAvailable: numberReady } })
    ]))
    return monitors.atEnd(600_000, { faultFreeSince_ms: 0, isAtRest: true })[0]?.message
  }
  expect(violations(0)).toContain("status.numberReady 0, expected 1")
  expect(violations(1)).toContain("has not deleted agent-z")
})

it("does not evict a DaemonSet's pod in a drain, and scales down a node that has only such pods", () => {
  const capacity = { cpu: "2", memory: "4Gi", pods: "10" }
  const seen: Array<string> = []
  const run = new Run(decodeRunInput({
    seed: 1, swarm: [], faults: [], choices: [], safety_ms: unneeded_ms + 60_000, core_ms: 0, healed_ms: 600_000,
    topology: { etcds: 1, apiServers: 1, schedulers: 1, controllerManagers: 1, resources: ["daemonsets"],
      workers: ["worker-1", "worker-2"].map((name) => ({ name, zone: "a", capacity })),
      cloud: { groups: [{ name: "pool", zone: "a", capacity, size_min: 1, size_max: 3 }], quota: 10 } },
    operations: [{ id: 0, at_ms: 5_000, type: "daemonSet.create", name: "agent", image: "server:1", spec: {} },
      { id: 1, at_ms: 30_000, type: "node.drain", node: "worker-1" }]
  }), { ...judging().options, record: ({ event }) =>
    void seen.push(event.type === "request.sent" ? event.subresource ?? "" : event.type) })
  while (run.step());
  expect(run.result().broken?.message).toBeUndefined()
  expect(seen.filter((one) => ["eviction", "nodeGroup.asked", "idleNode.returned"].includes(one)))
    .toEqual(["idleNode.returned"])
})
