import { expect, it } from "vitest"
import { History } from "#properties/framework/history.ts"
import { canOccur } from "#properties/framework/property/known-defect.ts"
import { changedLeaseHidesSilence as defect } from "#properties/known-defects/changed-lease-hides-silence.ts"
import { Commits, lined } from "#properties/testing/history.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"

const explains = (...renewals_s) => {
  const commits = new Commits()
  const node = { kind: "Node", metadata: { name: "one", uid: "n" }, spec: {}, status: {} }
  const leases = renewals_s.map((renewed_s, index) => {
    const metadata = { namespace: "kube-node-lease", name: "one", uid: "l", labels: { index: `${index}` } }
    const spec = { renewTime: new Date(renewed_s * 1_000).toISOString() }
    return commits.put(index * 1_000, "leases", { kind: "Lease", metadata, spec })
  })
  const history = new History()
  for (const line of lined([...leases, commits.put(10_000, "nodes", node)])) history.onEvent(line)
  return defect.cause({ id: defect.breaks[0], objects: [{ uid: "n" }] }, history)
}

it("only a last change of the Lease that is no renewal hides the silence", () => {
  expect([explains(10, 10), explains(20, 10)]).toEqual([true, true])
  expectNearMiss("changed-lease-hides-silence", [explains(10), explains(10, 20), explains(10, 10, 20)]).toEqual([
    false,
    false,
    false
  ])
})

it("a controller of an earlier release gets no exemption", () => {
  const occursIn = (release) => canOccur(defect, { release, views: { isReal: () => true } })
  expect(["1.36", "1.37", undefined].map(occursIn)).toEqual([false, true, true])
})
