import { expect, it } from "vitest"
import { epoch_ms } from "#model/limits.ts"
import { History } from "#properties/framework/history.ts"
import { surgeTimerLost } from "#properties/known-defects/surge-timer-lost.ts"
import { Commits, lined, podOf } from "#properties/testing/history.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"

/** Each pod has its node and the second at which it became Ready. The DaemonSet last changed at `changed_s`. */
const explainsAt = ({ changed_s = 100, now_s = 200 }, ...pods) => {
  const commits = new Commits()
  const set = {
    kind: "DaemonSet",
    metadata: { namespace: "default", name: "web", uid: "d" },
    spec: { minReadySeconds: 10 },
    status: {}
  }
  const ready = pods.map(([nodeName, since_s], index) => {
    const time = new Date(epoch_ms + since_s * 1_000).toISOString()
    const conditions = [{ type: "Ready", status: "True", lastTransitionTime: time }]
    const metadata = { creationTimestamp: time, ownerReferences: [{ uid: "d", controller: true }] }
    return commits.put(0, "pods", podOf(`p${index}`, `u${index}`, { nodeName }, { conditions }, metadata))
  })
  const history = new History()
  for (const part of surgeTimerLost.uses) history.part(part)
  for (const line of lined([...ready, commits.put(changed_s * 1_000, "daemonsets", set)])) history.onEvent(line)
  history.advanceTo(now_s * 1_000)
  return surgeTimerLost.cause({ id: "daemon-set.pods-managed-promptly", objects: [{ uid: "d" }] }, history)
}

const explains = (...pods) => explainsAt({}, ...pods)

it("only a surge pod loses its timer, and only to a pod that became Ready shortly before", () => {
  expect(explains(["a", 0], ["b", 95], ["a", 100])).toBe(true)
  expectNearMiss("surge-timer-lost", explains(["a", 0], ["b", 70], ["a", 100])).toBe(false)
  expectNearMiss("surge-timer-lost", explains(["b", 95], ["a", 100])).toBe(false)
})

it("a near miss of surge-timer-lost: the pod is not available yet, or a change has caused a sync since then", () => {
  const pods = [
    ["a", 0],
    ["b", 95],
    ["a", 100]
  ]
  expect(explainsAt({ changed_s: 110 }, ...pods)).toBe(true)
  expectNearMiss("surge-timer-lost", explainsAt({ now_s: 105 }, ...pods)).toBe(false)
  expectNearMiss("surge-timer-lost", explainsAt({ changed_s: 120 }, ...pods)).toBe(false)
})
