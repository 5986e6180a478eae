/** The checks of the kubelet's specifications, on a small run and on copies of it with one planted mistake. */
import { describe, expect, it } from "vitest"
import { Monitors } from "#harness/checks/monitors.ts"
import { run } from "#harness/run.ts"
import { properties } from "#properties/kubernetes/kubelet.ts"
import { smallRun } from "#properties/testing/small-run.ts"

const main = { name: "main", image: "web:1" }
const create = (id, name, template) => ({ id, at_ms: 6_000, type: "replicaSet.create", name, replicas: 1, template })
const small = smallRun([])
const operations = [
  create(1, "plain", { containers: [main] }),
  create(2, "gated", { containers: [main], readinessGates: [{ conditionType: "example.com/gate" }] })
]
const lines = []
const { verdict } = run({ ...small, operations }, { properties, record: (line) => lines.push(line) })

const messageOf = (id, events) =>
  new Monitors(properties.filter((property) => property.id === `kubelet.${id}`)).onEvent(events)[0]?.message

it("holds on a correct run", () => expect(verdict).toBe("held"))

describe("a status", () => {
  const isStartOf =
    (set) =>
    ({ event: { object, type } }) =>
      type === "object.updated" && object.metadata.name.startsWith(set) && object.status?.phase === "Running"
  /** Changes the first status in which the set's pod is Running. */
  const messageWith = (set, change) => {
    const index = lines.findIndex(isStartOf(set))
    const { event } = lines[index]
    const object = { ...event.object, status: { ...event.object.status, ...change(event.object.status) } }
    const events = [...lines.slice(0, index), { ...lines[index], event: { ...event, object } }]
    return messageOf("pod-status-follows-containers", events)
  }
  const condition = (type, verdict) => (status) => ({
    conditions: status.conditions.map((one) =>
      one.type === type ? { type, lastTransitionTime: one.lastTransitionTime, ...verdict } : one
    )
  })
  const container = (fields) => (status) => ({ containerStatuses: [{ ...status.containerStatuses[0], ...fields }] })

  it("is allowed as the kubelet wrote it", () => {
    expect(messageWith("plain", () => ({}))).toBeUndefined()
    expect(messageWith("gated", () => ({}))).toBeUndefined()
  })

  it.each([
    ["a running pod that is Pending", "plain", () => ({ phase: "Pending" }), "setsPhase requires"],
    ["ContainersReady with an unready container", "plain", container({ ready: false }), "setsContainersReady requires"],
    ["Ready without its gate", "gated", condition("Ready", { status: "True" }), "Ready equals ContainersReady"],
    ["no Initialized", "plain", condition("Initialized", { status: "False" }), "setsInitialized requires"],
    ["a restart that did not happen", "plain", container({ restartCount: 1 }), "restartCount"],
    ["another's condition", "plain", condition("PodScheduled", { status: "False" }), "keepsOtherConditions requires"]
  ])("is not allowed with %s", (_, set, change, requirement) => {
    expect(messageWith(set, change)).toContain(requirement)
  })
})

it.each([
  ["admission-prompt", "podWorker.started", "neither admitted nor rejected"],
  ["container-started-promptly", "container.created", "can start, but has not started"]
])("%s reports a kubelet that does nothing for a minute before a %s", (id, type, detail) => {
  const first = lines.findLast(({ event }) => event.type === type)
  const isOfNode = ({ actor, event }) =>
    event.type.startsWith("reflector.")
      ? false
      : /^(kubelet|container-runtime)\//.test(actor) || event.writer === "kubelet"
  const until = (end_ms) =>
    lines.filter((line) => line.seq < first.seq || (!isOfNode(line) && line.at_ms < first.at_ms + end_ms))
  const late = (delay_ms) => ({ ...first, seq: lines.length, at_ms: first.at_ms + delay_ms })
  expect(messageOf(id, [...until(1_000), late(1_000)])).toBeUndefined()
  expect(messageOf(id, [...until(60_000), late(60_000)])).toContain(detail)
})
