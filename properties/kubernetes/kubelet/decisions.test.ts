/** The kubelet's stops, evictions, probes and mounts, on a correct run and on copies of it with one wrong event. */
import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { run } from "#harness/run.ts"
import { smallRun } from "#properties/testing/small-run.ts"

const main = { name: "main", image: "web:1" }
const sleep = { preStop: { sleep: { seconds: 5 } } }
const failing = { args: ["--hang-after-ms=1000"], livenessProbe: { httpGet: { port: 8080 }, periodSeconds: 2 } }
const pods = {
  plain: { containers: [main] },
  hooked: { containers: [{ ...main, lifecycle: sleep }] },
  sidecar: {
    containers: [main],
    initContainers: [{ ...main, name: "side", args: ["--ports=81"], restartPolicy: "Always" }]
  },
  probed: { containers: [{ ...main, ...failing }], restartPolicy: "Never" },
  modest: { containers: [{ ...main, args: ["--memory-mib=10"], resources: { requests: { memory: "100Mi" } } }] },
  greedy: { containers: [{ ...main, args: ["--memory-mib=200"] }] }
}
const operations = [
  ...Object.entries(pods).map(([name, spec]) => ({
    type: "pod.create",
    name,
    spec: { ...spec, nodeName: "worker-1" },
    at_ms: 6_000
  })),
  ...["plain", "hooked", "sidecar"].map((name) => ({ type: "pod.delete", name, at_ms: 40_000 }))
].map((operation, id) => ({ id, ...operation }))
const faults = [{ id: 0, type: "machine.pressure", machine: "worker-1", resource: "memory", at_ms: 60_000 }]

const lines = []
const { broken } = run(
  { ...smallRun([]), operations, faults, safety_ms: 75_000 },
  { properties, record: (line) => lines.push(line) }
)

const eventOf = (type, pod) => lines.find(({ event }) => event.type === type && event.pod === pod)

/** The violation if the run ends with this line, in place of the one with its seq. */
const messageOf = (id, last) => {
  const monitors = new Monitors(properties.filter((property) => property.id === id))
  return monitors.onEvent([...lines.slice(0, last.seq), last])[0]?.message
}
const changed = (line, fields) => ({ ...line, event: { ...line.event, ...fields } })

it("the correct run holds", () => expect(broken?.message).toBeUndefined())

it.each([
  ["plain", 29_000, "at least the timeout"],
  ["plain", 31_000, "at most the timeout"],
  ["probed", 2_000, "liveness or startup probe"],
  ["greedy", 30_000, "at most the timeout"]
])("the pod %s may not be stopped with %i ms", (pod, grace_ms, requirement) => {
  const stop = eventOf("container.stopping", pod)
  const id = "container-runtime.full-grace-period-given"
  expect(messageOf(id, stop)).toBeUndefined()
  expect(messageOf(id, changed(stop, { grace_ms }))).toContain(requirement)
})

it("SIGTERM may not precede the end of a preStop sleep", () => {
  const stop = eventOf("container.stopping", "hooked")
  const early = { ...stop, clock_ms: stop.clock_ms - 100 }
  expect(messageOf("kubelet.pre-stop-before-sigterm", early)).toContain("sleep of the container's preStop hook")
})

it("a sidecar may not be stopped in place of the container that depends on it", () => {
  const side = eventOf("container.started", "sidecar")
  const stop = { ...eventOf("container.stopping", "sidecar"), entity: side.entity }
  expect(messageOf("kubelet.sidecars-stopped-last", stop)).toContain("with name=side")
})

it("a running pod within its request may not be evicted before one that exceeds its own", () => {
  const { podUid } = eventOf("container.started", "modest").event
  const eviction = changed(eventOf("shortage.evicted", "greedy"), { pod: "modest", podUid })
  expect(messageOf("kubelet.eviction-rank-and-grace-period", eviction)).toContain("no rival ranks before the pod")
})
