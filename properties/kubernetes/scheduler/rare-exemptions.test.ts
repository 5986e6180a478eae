/** The exemptions of a simulated scheduler that runs rarely reach, each beside the nearest history that it rejects. */
import { expect, it } from "vitest"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes } from "#properties/testing/outcomes.ts"

const scheduler = "scheduler/0"
const pod = ({ spec = {}, status = {}, meta = {} } = {}) =>
  objectOf("Pod", "web", { spec: { containers: [], ...spec }, status: { phase: "Pending", ...status } }, meta)
/** The revision of the first pod. */
const revision = 3
const began = { type: "scheduling.began", pod: "default/web", uid: "web", revision }

it("a cycle's result goes unchecked only if the trace lacks its pod", () => {
  const placed = (outcomes) =>
    outcomes
      .event(1, scheduler, began)
      .event(1, scheduler, { type: "scheduling.placed", uid: "web", node: "absent", evaluated: 1, feasible: 1 })
      .check("scheduler.filter-results-correct")
  expect(placed(new Outcomes())).toBe("pod-unknown")
  expectNearMiss("pod-unknown", placed(new Outcomes().put(0, "pods", pod()))).toContain("expected a filter to reject")
  expect(placed(new Outcomes().put(0, "pods", pod()).drop(0, "pods", pod()))).toContain("expected a filter to reject")
})

it("a preemptor may lose its nomination at once only to a newer version that ends a nomination", () => {
  const endedAfter = (change) => {
    const outcomes = new Outcomes()
      .put(0, "pods", pod())
      .event(1, scheduler, began)
      .event(1, scheduler, { type: "scheduling.failed", uid: "web" })
      .event(1, scheduler, { type: "preemption.began", node: "one" }, "web")
      .event(1, scheduler, { type: "podNomination.began", node: "one" }, "web")
    return change(outcomes)
      .event(1, scheduler, { type: "podNomination.ended" }, "web")
      .event(2, "harness", { type: "phase.began", phase: "core" })
      .check("scheduler.nomination-needs-victims")
  }
  const updated = (fields) => endedAfter((outcomes) => outcomes.put(1, "pods", pod(fields)))
  expect(updated({ status: { nominatedNodeName: "two" } })).toBe("nomination-superseded")
  expect(updated({ spec: { nodeName: "two" } })).toBe("nomination-superseded")
  expectNearMiss("nomination-superseded", updated({ meta: { labels: { app: "web" } } })).toContain("nominated no node")
  expect(updated({ meta: { name: "other", uid: "other" }, spec: { nodeName: "two" } })).toContain("nominated no node")
})

it("a pod may sleep beside a feasible node only if it would be the first to match its own affinity", () => {
  const labels = { app: "web" }
  const terms = [{ topologyKey: "zone", labelSelector: { matchLabels: labels } }]
  const allocatable = { pods: 1, cpu: 0, memory: 0 }
  const status = { allocatable: { pods: "1", cpu: "0", memory: "0" } }
  const cached = { revision: revision + 1, allocatable, unschedulable: false, taints: [], labels: { zone: "a" } }
  const sleeping = (affinity) =>
    new Outcomes()
      .put(0, "pods", pod({ spec: { affinity }, meta: { labels } }))
      .event(2, scheduler, { type: "schedulingQueue.returned", plugins: [] }, "web", "unschedulable")
      .put(3, "nodes", objectOf("Node", "one", { status }, { labels: cached.labels }))
      .event(3, scheduler, { type: "schedulerNode.changed", ...cached }, "one")
      .event(4, scheduler, { type: "schedulingQueue.popped" }, "other")
      .check("scheduler.no-lost-wake-up")
  const required = { requiredDuringSchedulingIgnoredDuringExecution: terms }
  expect(sleeping({ podAffinity: required })).toBe("awaits-resync")
  expect(sleeping({ podAntiAffinity: required })).toContain("has been feasible")
})

it("a pod may be popped before an older one only from a queue of more than 300, and only at the same priority", () => {
  const newestPopped = (length, firstPriority = 0) => {
    const outcomes = new Outcomes()
    for (let number = 1; number <= length; number++) {
      const priority = number === 1 ? firstPriority : 0
      outcomes.event(number, scheduler, { type: "schedulingQueue.added", priority }, `pod-${number}`, "active")
    }
    return outcomes
      .event(1_000, scheduler, { type: "schedulingQueue.popped" }, `pod-${length}`, "inFlight")
      .check("scheduler.queue-priority-order")
  }
  expect(newestPopped(301)).toBe("long-queue")
  expectNearMiss("long-queue", newestPopped(300)).toContain("which has waited longer")
  expectNearMiss("long-queue", newestPopped(301, 10)).toContain("before one of 10")
})

it("a cycle may leave out a feasible node only in a cluster of more than 100", () => {
  const status = { allocatable: { pods: "1", cpu: "0", memory: "0" } }
  const cached = { allocatable: { pods: 1, cpu: 0, memory: 0 }, unschedulable: false, taints: [], labels: {} }
  const skippingOneOf = (nodes) => {
    const outcomes = new Outcomes().put(0, "pods", pod())
    for (let number = 1; number <= nodes; number++) {
      const name = `node-${number}`
      outcomes
        .put(0, "nodes", objectOf("Node", name, { status }))
        .event(0, scheduler, { type: "schedulerNode.changed", ...cached, revision: revision + number }, name)
    }
    const placed = { type: "scheduling.placed", uid: "web", node: "node-1", evaluated: nodes - 1, feasible: nodes - 1 }
    return outcomes.event(1, scheduler, began).event(1, scheduler, placed).check("scheduler.filter-results-correct")
  }
  expect(skippingOneOf(101)).toBe("large-cluster")
  expectNearMiss("large-cluster", skippingOneOf(100)).toContain("expected 100 of 100")
})
