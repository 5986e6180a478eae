import { expect, it } from "vitest"
import { integerValue } from "#model/objects/large-integers.ts"
import { History } from "#properties/framework/history.ts"
import { deviceCountsOverflow } from "#properties/known-defects/device-counts-overflow.ts"
import { preemptorNotWoken } from "#properties/known-defects/preemptor-not-woken.ts"
import { Commits, lined, podOf } from "#properties/testing/history.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"

const explains = (defect, lines) => {
  const history = new History()
  for (const line of lined(lines)) history.onEvent(line)
  return defect.cause({ id: "scheduler.binds-promptly", objects: [{ uid: "waiting" }] }, history)
}

const withCounts = (counts, spec = {}) => {
  const commits = new Commits()
  const requests = counts.map((count, index) => ({ name: `r${index}`, exactly: { count } }))
  const metadata = { namespace: "default", name: "gpus", uid: "c" }
  const claim = { kind: "ResourceClaim", metadata, spec: { devices: { requests } }, status: {} }
  const pod = podOf("web", "waiting", { resourceClaims: [{ name: "gpus", resourceClaimName: "gpus" }], ...spec })
  return explains(deviceCountsOverflow, [commits.put(0, "resourceclaims", claim), commits.put(0, "pods", pod)])
}

it("the counts do not overflow if the sum fits 64 bits, or the pod has its node", () => {
  expect(withCounts([2 ** 62, 2 ** 62])).toBe(true)
  expect(withCounts([integerValue(2n ** 63n - 1n), 2 ** 20])).toBe(true)
  expectNearMiss("device-counts-overflow", withCounts([2 ** 62, 2 ** 61])).toBe(false)
  expect(withCounts([2 ** 62, 2 ** 62], { nodeName: "a" })).toBe(false)
})

const marked = { conditions: [{ type: "DisruptionTarget", status: "True", reason: "PreemptionByScheduler" }] }

/** Each victim has its status and the time of its removal. The preemptor is nominated after 100 s. */
const afterRemovalOf = (...victims) => {
  const commits = new Commits()
  const pods = victims.map(([status], index) => podOf(`low-${index}`, `v${index}`, { nodeName: "a" }, status))
  const preemptor = (status) => podOf("high", "waiting", { priority: 1 }, status)
  const changes = [
    ...pods.map((pod) => [0, () => commits.put(0, "pods", pod)]),
    [0, () => commits.put(0, "pods", preemptor({}))],
    [100_000, () => commits.put(100_000, "pods", preemptor({ nominatedNodeName: "a" }))],
    ...victims.map(([, at_ms], index) => [at_ms, () => commits.drop(at_ms, "pods", pods[index])])
  ]
  const lines = changes.toSorted(([a], [b]) => a - b).map(([, commit]) => commit())
  return explains(preemptorNotWoken, lines)
}

it("the preemptor must be woken if the scheduler has marked every victim, or there is only one", () => {
  expect(afterRemovalOf([marked, 100_010], [{}, 100_005])).toBe(true)
  expectNearMiss("preemptor-not-woken", afterRemovalOf([marked, 100_010], [marked, 100_005])).toBe(false)
  expect(afterRemovalOf([marked, 100_010], [{}, 10_000])).toBe(false)
  expect(afterRemovalOf([{}, 100_005])).toBe(false)
})
