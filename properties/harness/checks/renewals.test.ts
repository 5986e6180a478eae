import { describe, expect, it } from "vitest"
import { Monitors } from "#harness/checks/monitors.ts"
import { isRenewal } from "#harness/checks/renewals.ts"
import { always } from "#properties/framework/property.ts"

const lease = (version, spec = {}, metadata = {}) => ({
  metadata: { name: "a", namespace: "kube-node-lease", uid: "u", resourceVersion: String(version), ...metadata },
  spec: { holderIdentity: "a", renewTime: `time ${version}`, ...spec }
})
const update = (revision, object = lease(revision), previous = lease(revision - 1)) => ({
  type: "object.updated", resource: "leases", key: "/registry/leases/kube-node-lease/a", revision, object, previous
})

describe("a renewal", () => {
  it("changes the renewTime and nothing else", () => {
    expect(isRenewal(update(2))).toBe(true)
    expect([
      update(2, lease(2, { renewTime: "time 1" })),
      update(2, lease(2, { holderIdentity: "b" })),
      update(2, lease(2, {}, { uid: "other" })),
      update(2, lease(2, {}, { generation: 1 })),
      update(2, lease(2), lease(1, {}, { deletionTimestamp: "time 0" })),
      update(2, lease(2, {}, { finalizers: ["a/b"] }), lease(1, {}, { finalizers: ["a/b"] })),
      { ...update(2), resource: "pods" }
    ].filter(isRenewal)).toEqual([])
  })

  it("reaches a property by default, one that needs the time once a second, and the others never", () => {
    const received = { all: [], ticks: [], none: [] }
    const monitors = new Monitors(Object.keys(received).map((id) =>
      always(id, "receives events", [], () => ({ at_ms }) => void received[id].push(at_ms), ["object."],
        id === "all" ? {} : { renewals: id })))
    monitors.onEvent([0, 400, 900, 1000, 1100, 1200].map((at_ms, seq) => ({
      seq, at_ms, clock_ms: at_ms, actor: "etcd", chart: "etcd.object", entity: "u", state: "live",
      event: at_ms === 1100 ? update(seq + 2, lease(seq + 2, { holderIdentity: "b" })) : update(seq + 2)
    })))
    expect(Object.values(received)).toEqual([[0, 400, 900, 1000, 1100, 1200], [0, 1000, 1100], [1100]])
  })
})
