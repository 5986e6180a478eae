/** The statuses that Kubernetes' kubelet is known to report, each beside the nearest one that is a violation. */
import { expect, it } from "vitest"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes } from "#properties/testing/outcomes.ts"

const [kubelet, runtime] = ["kubelet/one", "container-runtime/one"]
const main = { name: "main", image: "web:1" }
const identity = { podUid: "web", namespace: "default", pod: "web", name: "main" }
const podWith = (spec, status) =>
  objectOf("Pod", "web", { spec: { nodeName: "one", containers: [main], ...spec }, status })
const real = () => new Outcomes({ isExternal: true, replaced: "kubelet" })
const started = (outcomes, at_ms, id, program = {}) =>
  outcomes
    .event(at_ms, runtime, { type: "container.created", ...identity, program: { kind: "server", ...program } }, id)
    .event(at_ms, runtime, { type: "container.started", ...identity }, id)

it("Failed is known to follow Succeeded only for a pod whose deadline is given as the reason", () => {
  const failed = (spec, reason) =>
    real()
      .put(0, "pods", podWith(spec, { phase: "Succeeded" }))
      .put(1_000, "pods", podWith(spec, { phase: "Failed", reason }))
      .check("pod.phase-monotonic")
  const withDeadline = { activeDeadlineSeconds: 1 }
  expect(failed(withDeadline, "DeadlineExceeded")).toBe("succeeded-then-failed")
  expectNearMiss("succeeded-then-failed", failed(withDeadline, "Evicted")).toContain("from Succeeded to Failed")
  expectNearMiss("succeeded-then-failed", failed({}, "DeadlineExceeded")).toContain("from Succeeded to Failed")
})

it("Succeeded is known to follow Failed only for a pod that the kubelet has ended without admitting it", () => {
  const succeededAfter = (...events) => {
    const outcomes = real().put(0, "pods", podWith({}, { phase: "Running" }))
    for (const event of events) outcomes.event(0, kubelet, { ...event, ...identity }, "web")
    return outcomes
      .put(1_000, "pods", podWith({}, { phase: "Failed" }))
      .put(2_000, "pods", podWith({}, { phase: "Succeeded" }))
      .check("pod.phase-monotonic")
  }
  const [admitted, ended] = [{ type: "podWorker.started" }, { type: "podWorker.terminating", reason: "finished" }]
  expect(succeededAfter(ended)).toBe("rejected-after-restart")
  expectNearMiss("rejected-after-restart", succeededAfter(admitted, ended)).toContain("from Failed to Succeeded")
})

it("a container is known to be ready before its startup probe passes only if it ran before the kubelet started", () => {
  const spec = { containers: [{ ...main, startupProbe: { httpGet: { path: "/", port: 8080 } } }] }
  const reporting = (ready) => ({
    phase: "Running",
    containerStatuses: [{ name: "main", containerID: "c", state: { running: {} }, ready, started: ready }]
  })
  const run = (outcomes, at_ms) => started(outcomes, at_ms, "c", { ready_ms: 900_000 })
  const restart = (outcomes, at_ms) =>
    outcomes.event(at_ms, "machine/one", { type: "process.started", process: kubelet })
  const start = () => real().put(0, "pods", podWith(spec, reporting(false)))
  const ready = (outcomes) =>
    outcomes.put(5_000, "pods", podWith(spec, reporting(true))).check("kubelet.ready-needs-probe-success")
  expect(ready(restart(run(start(), 1_000), 2_000))).toBe("startup-probe-skipped")
  expectNearMiss("startup-probe-skipped", ready(run(restart(start(), 1_000), 2_000))).toContain("hasPassedProbes")
})
