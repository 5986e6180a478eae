/** A slow runtime's late stop is exempt once; every other stop must give the pod its grace period. */
import { describe, expect, it } from "vitest"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"
import { properties } from "#properties/kubernetes/container-runtime.ts"

const property = named(properties, "container-runtime.full-grace-period-given")
const machine = (at_ms: number, type: string): Given => [at_ms, "machine/n", { type, process: "kubelet/n" }]
const deletedPod = podOf(
  "web",
  "u",
  {
    nodeName: "n",
    terminationGracePeriodSeconds: 30,
    containers: [{ name: "c", livenessProbe: { terminationGracePeriodSeconds: 2 } }]
  },
  {},
  { deletionTimestamp: "2026-01-01T00:01:00Z", deletionGracePeriodSeconds: 30 }
)
const terminating = (at_ms: number, grace_s: number, reason: string): Given => [
  at_ms,
  "kubelet/n",
  { type: "podWorker.terminating", grace_s, reason },
  "u"
]
const stopping = (at_ms: number, grace_ms: number): Given => [
  at_ms,
  "container-runtime/n",
  { type: "container.stopping", podUid: "u", namespace: "default", pod: "web", grace_ms },
  "c1"
]
const evicted = (at_ms: number): Given => [
  at_ms,
  "kubelet/n",
  { type: "shortage.evicted", podUid: "u", namespace: "default", pod: "web" },
  "n/memory"
]
const deleted = (...then: ReadonlyArray<Given>) => [
  machine(0, "process.started"),
  ...then,
  new Commits().put(2_000, "pods", deletedPod)
]

describe("a late container stop", () => {
  it("may have been requested by an earlier kubelet that evicted the pod", () => {
    const again = [
      ...deleted(evicted(1_000), terminating(1_000, 1, "evicted")),
      machine(3_000, "process.crashed"),
      machine(4_000, "process.started"),
      terminating(4_000, 30, "deleted")
    ]
    expect(broken(property, [...again, stopping(9_000, 2_000), stopping(10_000, 30_000)])).toBeUndefined()
    expect(broken(property, [...again, stopping(9_000, 2_000), stopping(10_000, 2_000)])).toContain(
      "at least the timeout for the pod's grace period"
    )
  })
  it("is not exempt if the pod was not evicted", () => {
    const lines = deleted(terminating(3_000, 30, "deleted"))
    expect(broken(property, [...lines, stopping(9_000, 30_000)])).toBeUndefined()
    expect(broken(property, [...lines, stopping(9_000, 2_000)])).toContain(
      "at least the timeout for the pod's grace period"
    )
  })
  it("may have been requested repeatedly from a paused runtime, which runs all requests at once", () => {
    const created: Given = [0, "container-runtime/n", { type: "container.created", podUid: "u", name: "c" }, "c1"]
    const failed: Given = [1_000, "kubelet/n", { type: "probe.failed", id: "c1" }, "u/c/liveness", "condemned"]
    const lines = [...deleted(created, failed), terminating(3_000, 30, "deleted"), stopping(5_000, 2_000)]
    expect(broken(property, [...lines, stopping(5_000, 2_000)])).toBeUndefined()
    expect(broken(property, [...lines, stopping(5_001, 2_000)])).toContain(
      "at least the timeout for the pod's grace period"
    )
  })
  it("is exempt once more after a restart only if the new kubelet has found the failure again", () => {
    const created: Given = [0, "container-runtime/n", { type: "container.created", podUid: "u", name: "c" }, "c1"]
    const failed = (at_ms: number): Given => [
      at_ms,
      "kubelet/n",
      { type: "probe.failed", id: "c1" },
      "u/c/liveness",
      "condemned"
    ]
    const restarted = [
      ...deleted(created, failed(1_000)),
      stopping(2_000, 2_000),
      machine(2_500, "process.crashed"),
      machine(3_000, "process.started")
    ]
    const lateStop = [terminating(5_000, 30, "deleted"), stopping(5_000, 2_000)]
    const failedAgain = [...restarted, failed(5_000), ...lateStop]
    const tooShort = "at least the timeout for the pod's grace period"
    expect(broken(property, failedAgain)).toBeUndefined()
    expect(broken(property, [...failedAgain, stopping(5_001, 2_000)])).toContain(tooShort)
    expect(broken(property, [...restarted, ...lateStop])).toContain(tooShort)
  })
})
