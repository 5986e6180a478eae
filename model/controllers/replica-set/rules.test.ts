import { expect, it } from "vitest"
import { podOf } from "#model/composition/new-objects.ts"
import { now_ms, patched, time } from "#model/composition/requests.ts"
import { deploymentWith } from "#model/composition/samples.ts"
import { idleView } from "#model/controller/owner-view.ts"
import { alone } from "#model/controllers/replica-set/ranking.ts"
import { censusOf, deletion, due, type View } from "#model/controllers/replica-set/rules.ts"

it("owes a missing pod only if the template has labels", () => {
  const workWith = (labels: object): Array<string> => {
    const owner = { metadata: {}, spec: { replicas: 1, template: { metadata: { labels } } }, status: {} }
    const view = { cached: { owner, pods: [], unselected: [], orphans: [] } } as unknown as View
    return Array.from(due(view), ({ name }) => name)
  }
  expect(workWith({ app: "web" })).toContain("creation")
  expect(workWith({})).not.toContain("creation")
})

it("one sync may not delete two ready pods and spare an unscheduled one", () => {
  const owner = { ...deploymentWith({ replicas: 1 }), kind: "ReplicaSet" }
  const status = { phase: "Running", conditions: [{ type: "Ready", status: "True", lastTransitionTime: time }] }
  const [first, second] = ["a", "b"].map((name) =>
    patched(podOf(owner, {}, name), { spec: { nodeName: name }, status })
  )
  const unscheduled = podOf(owner, {}, "c")
  const cached = { owner, pods: [first, second, unscheduled], unselected: [], orphans: [] }
  const allowsAfter = (earlier, pod) => {
    const unobserved = [{ type: "pod.deleted", pod: earlier, isOfEarlierSync: false, age_ms: 0 }]
    const view = { ...idleView(cached, now_ms), unobserved, crowd: () => alone }
    return deletion.ranksFirst.holds(view, { type: "pod.deleted", pod, previous: pod })
  }
  expect(allowsAfter(first, second)).toBe(false)
  expect(allowsAfter(first, unscheduled)).toBe(true)
  expect(allowsAfter(unscheduled, second)).toBe(true)
})

it("a new view counts a pod that its caller has changed in place", () => {
  const owner = { spec: { template: { metadata: {} } } }
  const pods = [{ metadata: {}, status: { phase: "Running" } }]
  const replicas = () => censusOf({ cached: { owner, pods } }).counts.replicas
  expect(replicas()).toBe(1)
  pods[0].status.phase = "Failed"
  expect(replicas()).toBe(0)
})
