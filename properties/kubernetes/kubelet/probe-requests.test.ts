import { expect, it } from "vitest"
import { probeRequests } from "#properties/kubernetes/kubelet/probe-requests.ts"
import { broken, named } from "#properties/testing/history.ts"

const started = [0, "machine/n", { type: "process.started", process: "kubelet/n" }]
const terminating = (at_ms) => [at_ms, "kubelet/n", { type: "podWorker.terminating", reason: "deleted" }, "u"]
const exited = [5_000, "kubelet/n", { type: "containerStatus.exited", id: "c1" }, "u/c"]
const probed = [9_000, "kubelet/n", { type: "probe.failed", id: "c1", asked_ms: 9_000 }, "u/c/readiness"]

it("a container may be probed after its exit only if its pod was already terminating", () => {
  const violationIn = (...lines) => broken(named(probeRequests, "kubelet.probe-target-valid"), [started, ...lines])
  expect(violationIn(terminating(4_000), exited, probed)).toBeUndefined()
  expect(violationIn(exited, terminating(6_000), probed)).toContain("after its container had exited")
  expect(violationIn(exited, probed)).toContain("after its container had exited")
})
