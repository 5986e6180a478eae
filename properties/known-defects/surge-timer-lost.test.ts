import { expect, it } from "vitest"
import { History } from "#properties/framework/history.ts"
import { surgeTimerLost } from "#properties/known-defects/surge-timer-lost.ts"
import { Commits, lined, podOf } from "#properties/testing/history.ts"

const explains = (...pods) => {
  const commits = new Commits()
  const set = {
    kind: "DaemonSet",
    metadata: { namespace: "default", name: "web", uid: "d" },
    spec: { minReadySeconds: 10 },
    status: {}
  }
  const ready = pods.map(([nodeName, since_s], index) => {
    const time = new Date(since_s * 1_000).toISOString()
    const conditions = [{ type: "Ready", status: "True", lastTransitionTime: time }]
    const metadata = { creationTimestamp: time, ownerReferences: [{ uid: "d", controller: true }] }
    return commits.put(0, "pods", podOf(`p${index}`, `u${index}`, { nodeName }, { conditions }, metadata))
  })
  const history = new History()
  for (const line of lined([...ready, commits.put(0, "daemonsets", set)])) history.onEvent(line)
  return surgeTimerLost.cause({ id: "daemon-set.pods-managed-promptly", objects: [{ uid: "d" }] }, history)
}

it("only a surge pod loses its timer, and only to a pod that became Ready shortly before", () => {
  expect(explains(["a", 0], ["b", 95], ["a", 100])).toBe(true)
  expect(explains(["a", 0], ["b", 70], ["a", 100])).toBe(false)
  expect(explains(["b", 95], ["a", 100])).toBe(false)
})
