import { expect, test } from "vitest"
import { snapshotOf } from "#impl/scheduler/framework.ts"
import { podInfo } from "#impl/scheduler/node-info.ts"
import { PodFilters } from "#impl/scheduler/placement.ts"
import { defaultPlugins } from "#impl/scheduler/plugins.ts"
import { preempt } from "#impl/scheduler/preemption.ts"
import { exampleNode, examplePod } from "#properties/testing/example-objects.ts"
import type { GivenPodSpec, Pod } from "#model/objects/pod.ts"
import type { PodDisruptionBudget } from "#model/objects/pod-disruption-budget.ts"
import { timeOf } from "#model/objects/time.ts"

const node = (name: string) =>
  exampleNode({ name }, {}, { allocatable: { cpu: "4", memory: "8Gi", pods: "110" } })
const pod = (name: string, cpu: string, priority: number, on?: string, spec: Partial<GivenPodSpec> = {}): Pod =>
  examplePod({ name, labels: { app: name[0]! } }, {
    priority, ...(on === undefined ? {} : { nodeName: on }), ...spec,
    containers: [{ name: "c", image: "i", resources: { requests: { cpu } } }]
  }, { startTime: timeOf(priority * 1_000) })

const push = (preemptor: Pod, pods: ReadonlyArray<Pod>, budgets: ReadonlyArray<PodDisruptionBudget> = []) => {
  const snapshot = snapshotOf([node("n1"), node("n2")], pods)
  const podFilters = new PodFilters(defaultPlugins, podInfo(preemptor), snapshot, () => [])
  const rejections = new Map(snapshot.nodes.map((one) => [one, podFilters.runFilters(one)!]))
  const placement = { node: undefined, nodes: 2, rejectedBy: [], rejections }
  const found = preempt({ podFilters, placement, budgets, offset: () => 0, now_ms: 0 })
  return found.kind !== "chosen" ? found.message
    : [found.candidate.node.name, ...found.candidate.victims.map(({ pod: { metadata } }) => metadata.name)].join(" ")
}
const budgetOf = (app: string, disruptionsAllowed: number): PodDisruptionBudget => ({
  apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata: { ...examplePod({ name: app }).metadata },
  spec: { selector: { matchLabels: { app } } },
  status: { disruptionsAllowed, currentHealthy: 1, desiredHealthy: 1, expectedPods: 1 }
})

const full = [pod("a1", "2", 1, "n1"), pod("b1", "2", 2, "n1"), pod("a2", "1", 3, "n2"), pod("c2", "3", 3, "n2")]

test("the least important pods are preempted, and only as many as needed", () => {
  expect(push(pod("p", "2", 9), full)).toBe("n1 a1")
  expect(push(pod("p", "3", 9), full)).toBe("n1 b1 a1")
})

test("a pod preempts nothing if it has no higher priority, has preemptionPolicy Never, or fits no empty node", () => {
  expect(push(pod("p", "2", 1), full)).toBe("preemption: 0/2 nodes are available: "
    + "2 No preemption victims found for incoming pod.")
  expect(push(pod("p", "2", 9, undefined, { preemptionPolicy: "Never" }), full))
    .toBe("preemption: not eligible due to preemptionPolicy=Never.")
  expect(push(pod("p", "5", 9), full)).toBe("preemption: 0/2 nodes are available: "
    + "2 Preemption is not helpful for scheduling.")
})

test("a pod that a PodDisruptionBudget protects is preempted only if there is no alternative", () => {
  expect(push(pod("p", "2", 9), full, [budgetOf("a", 0)])).toBe("n1 b1")
  expect(push(pod("p", "4", 9), full, [budgetOf("a", 0), budgetOf("b", 0)])).toBe("n2 a2 c2")
})

test("a pod without labels is not protected by a budget whose selector matches it", () => {
  const [first, ...rest] = full
  const selector = { matchExpressions: [{ key: "app", operator: "DoesNotExist" }] }
  const unlabelled = { ...first!, metadata: { ...first!.metadata, labels: {} } }
  expect(push(pod("p", "2", 9), [unlabelled, ...rest], [{ ...budgetOf("a", 0), spec: { selector } }])).toBe("n1 a1")
})
