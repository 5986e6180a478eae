import { describe, expect, it } from "vitest"
import { charts } from "#model/cluster.ts"
import type { Line } from "#model/events.ts"
import type { Fault } from "#model/events/faults.ts"
import type { Operation } from "#model/events/operations.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { rarePremises } from "#properties/kubernetes/node-network.ts"
import type { RunInput, Topology } from "#harness/generate/run-input.ts"
import type { GivenPodSpec } from "#model/objects/pod.ts"
import { Conformance } from "#harness/checks/conformance.ts"
import { run } from "#harness/run.ts"

const topology: Topology = {
  etcds: 1, apiServers: 1, schedulers: 1, controllerManagers: 1,
  workers: [1, 2].map((i) => ({ name: `worker-${i}`, zone: "z", capacity: { cpu: "8", memory: "32Gi" } }))
}
const template = (...args: ReadonlyArray<string>) => ({ containers: [{ name: "main", image: "web:1", args }] })
const serving = (spec: GivenPodSpec = template("--answer-ms=40"), more: object = {}): ReadonlyArray<Operation> => [
  { id: 0, at_ms: 5_000, type: "replicaSet.create", name: "web-0", replicas: 2, template: spec },
  { id: 1, at_ms: 6_000, type: "service.create", name: "svc-0", set: "web-0", kind: "NodePort", ...more }
]

/** Returns the clients' responses by operation, and all events. */
const play = (
  operations: ReadonlyArray<Operation>, faults: ReadonlyArray<Fault> = [], before: ReadonlyArray<Operation> = serving()
) => {
  const lines: Array<Line> = []
  const input: RunInput = { seed: 5, topology, swarm: [], choices: [], faults, safety_ms: 40_000, core_ms: 0,
    healed_ms: 0, operations: [...before, ...operations] }
  const { broken, reached } = run(input, { properties: [...properties, ...rarePremises],
    judge: () => new Conformance({ charts }), record: (line) => void lines.push(line) })
  expect(broken).toBeUndefined()
  return { lines, reached, of: (id: number) =>
    new Set(lines.flatMap(({ entity, event, state }) => entity.startsWith(`${id}.`)
      && event.type.startsWith("connection.") ? [state] : [])) }
}
const sending = { type: "traffic.send", service: "svc-0", node: "worker-1" } as const

describe("traffic", () => {
  it("comes from pods, nodes and outside, by the Service's address and by node ports", () => {
    const { of } = play([
      { ...sending, id: 2, at_ms: 12_000, from: "pod", count: 20, every_ms: 10 },
      { ...sending, id: 3, at_ms: 12_000, from: "node", door: "worker-1", count: 20, every_ms: 10 },
      { ...sending, id: 4, at_ms: 12_000, from: "outside", door: "worker-2", count: 20, every_ms: 10 }
    ])
    for (const id of [2, 3, 4]) expect(of(id)).toEqual(new Set(["sent", "routed", "arrived", "answered"]))
  })

  it("follows stale rules while kube-proxy is down: to no pod, or to the address's new owner", () => {
    const { lines, of } = play([
      { ...sending, id: 2, at_ms: 12_000, from: "node", count: 200, every_ms: 100 },
      { id: 3, at_ms: 15_000, type: "replicaSet.scale", name: "web-0", replicas: 0 },
      { id: 4, at_ms: 24_000, type: "replicaSet.create", name: "web-1", replicas: 6, template: template() }
    ], [{ id: 0, type: "process.crash", at_ms: 13_000, process: "kube-proxy/worker-1", restart_ms: 60_000 }])
    expect(of(2)).toContain("timedOut")
    const podOf = new Map(lines.flatMap(({ event }) =>
      event.type === "container.started" ? [[event.podUid, event.pod.slice(0, "web-0".length)]] : []))
    const reached = lines.flatMap(({ event }) => event.type === "connection.arrived" ? [podOf.get(event.podUid!)] : [])
    expect(new Set(reached)).toEqual(new Set(["web-0", "web-1"]))
  })

  it("may time out forever at a pod that responds more slowly than the client waits", () => {
    let timeouts = 0
    const { broken } = run({ seed: 5, topology: { ...topology, store: "abstract" }, swarm: [], choices: [], faults: [],
      safety_ms: 20_000, core_ms: 0, healed_ms: 600_000, persistentUsers: true, operations: [
        ...serving(template("--answer-ms=20000")),
        { ...sending, id: 2, at_ms: 12_000, from: "node", count: 1, every_ms: 10 }] },
    { properties: properties.filter(({ id }) => id === "node-network.service-reachable"),
      record: ({ event }) => void (timeouts += Number(event.type === "connection.timedOut")) })
    expect(broken).toBeUndefined()
    expect(timeouts).toBeGreaterThan(0)
  })

  it("is not lost at a pod with a preStop delay", () => {
    const [main] = template("--stop-ms=100").containers
    const pausing = { containers: [{ ...main!, lifecycle: { preStop: { sleep: { seconds: 5 } } } }] }
    const { of, reached } = play([
      { ...sending, id: 2, at_ms: 15_000, from: "node", count: 1_000, every_ms: 5 },
      { id: 3, at_ms: 17_000, type: "pod.delete", name: "web-0/0" }
    ], [], serving(pausing))
    expect(of(2)).toEqual(new Set(["sent", "routed", "arrived", "answered"]))
    expect(reached).toContain("node-network.answered-during-pre-stop")
  })

  it("stays on its node under a Local traffic policy", () => {
    const { reached } = play([
      { ...sending, id: 2, at_ms: 15_000, from: "node", count: 10, every_ms: 5 },
      { ...sending, id: 3, at_ms: 15_000, from: "node", node: "worker-2", count: 10, every_ms: 5 }
    ], [], serving(undefined, { local: true }))
    expect(reached).toContain("node-network.local-traffic-policy-used")
  })

  it("reaches only one of two containers that want the same port", () => {
    const { lines } = play([{ id: 2, at_ms: 7_000, type: "pod.create", name: "twins", spec: {
      containers: [{ name: "a", image: "web:1" }, { name: "b", image: "web:1" }], nodeName: "worker-1" } }])
    const taken = lines.flatMap(({ event }) => event.type === "container.started" && event.portTaken !== undefined
      ? [[event.name, event.portTaken]] : [])
    expect(taken[0]).toEqual(["b", 8080])
  })
})
