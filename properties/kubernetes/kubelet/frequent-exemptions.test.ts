/** The exemptions of nodes that campaigns apply most often, each beside the nearest history that it does not cover. */
import { describe, expect, it } from "vitest"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes } from "#properties/testing/outcomes.ts"

const [kubelet, runtime] = ["kubelet/one", "container-runtime/one"]
const main = { name: "main", image: "web:1" }
const identity = { podUid: "web", namespace: "default", pod: "web", name: "main" }
const podWith = (spec = {}, status = {}) =>
  objectOf("Pod", "web", { spec: { nodeName: "one", containers: [main], ...spec }, status })
const admitted = () =>
  new Outcomes()
    .event(0, "machine/one", { type: "process.started", process: kubelet })
    .put(0, "pods", podWith())
    .event(0, kubelet, { type: "podWorker.started", ...identity }, "web")
const started = (outcomes, at_ms, id) =>
  outcomes
    .event(at_ms, runtime, { type: "container.created", ...identity, image: "web:1", program: { kind: "server" } }, id)
    .event(at_ms, runtime, { type: "container.started", ...identity }, id)
const exited = (outcomes, at_ms, id, reason) =>
  outcomes.event(at_ms, runtime, { type: "container.exited", ...identity, exitCode: 1, finished_ms: at_ms, reason }, id)
const injected = (outcomes, at_ms, fault) =>
  outcomes.event(at_ms, "world", { type: "fault.injected", fault: { id: 1, at_ms, ...fault } })

it("a restart may skip its back-off only if the kubelet has stopped the instance before it", () => {
  const restartedAfterStopOf = (stopped) => {
    const outcomes = admitted()
    for (const [index, id] of ["first", "second"].entries()) {
      started(outcomes, 1_000 * index, id)
      const stop = { type: "container.stopping", ...identity, grace_ms: 30_000 }
      if (id === stopped) outcomes.event(1_000 * index + 500, runtime, stop, id)
      exited(outcomes, 1_000 * (index + 1), id, "failed")
    }
    return started(outcomes, 2_000, "third").check("container-runtime.restart-backoff-respected")
  }
  expect(restartedAfterStopOf("second")).toBe("killed-by-kubelet")
  expectNearMiss("killed-by-kubelet", restartedAfterStopOf(undefined)).toContain("restarted 0 ms after its exit")
})

it("a container may be killed without a request only by a fault of its machine during its life", () => {
  const id = "container-runtime.sigkill-after-grace-period"
  const kill = (outcomes, at_ms, machine) => injected(outcomes, at_ms, { type: "containers.kill", machine })
  const killed = (outcomes) => exited(outcomes, 2_000, "c", "killed").check(id)
  const running = () => started(admitted(), 1_000, "c")
  const violation = "without a stop request or a fault"
  expect(killed(kill(running(), 2_000, "one"))).toBe("injected-kill")
  expectNearMiss("injected-kill", killed(kill(running(), 2_000, "other"))).toContain(violation)
  expectNearMiss("injected-kill", killed(started(kill(admitted(), 999, "one"), 1_000, "c"))).toContain(violation)
})

it("an image that is present may be pulled again only if the kubelet restarted during its pull", () => {
  const restart = (outcomes, at_ms) =>
    outcomes
      .event(at_ms, "machine/one", { type: "process.crashed", process: kubelet })
      .event(at_ms, "machine/one", { type: "process.started", process: kubelet })
      .event(at_ms, kubelet, { type: "podWorker.started", ...identity }, "web")
  const begin = (outcomes, at_ms) => outcomes.event(at_ms, runtime, { type: "image.pullBegan" }, "web:1")
  const end = (outcomes, at_ms) => outcomes.event(at_ms, runtime, { type: "image.pulled" }, "web:1")
  const pulledAgain = (outcomes) => begin(outcomes, 60_000).check("container-runtime.pull-policy-respected")
  const [during, before] = [restart(begin(admitted(), 1_000), 2_000), begin(restart(admitted(), 1_000), 2_000)]
  expect(pulledAgain(end(during, 3_000))).toBe("unverified-image")
  expectNearMiss("unverified-image", pulledAgain(end(before, 3_000))).toContain("it is already present")
})

describe("a rejection for lack of CPU", () => {
  const rejected = ({ cpu, hasFault, used }) => {
    const status = { allocatable: { cpu: "2", memory: "1Gi", pods: "110" } }
    const spec = { containers: [{ ...main, resources: { requests: { cpu } } }] }
    const message = `requested: ${cpu}000, used: ${used}, capacity: 2000`
    const outcomes = new Outcomes()
      .put(0, "nodes", objectOf("Node", "one", { status }))
      .event(0, kubelet, { type: "reflector.listed", resource: "nodes", resourceVersion: 3 }, "nodes?one")
    if (hasFault) injected(outcomes, 0, { type: "watch.hold", process: kubelet, resource: "pods" })
    return outcomes
      .put(1, "pods", podWith(spec))
      .event(10, kubelet, { type: "podWorker.rejected", ...identity, reason: "OutOfcpu" }, "web")
      .put(10, "pods", podWith(spec, { phase: "Failed", reason: "OutOfcpu", message }))
      .event(10, kubelet, { type: "podStatus.posted", revision: 5 }, "web")
      .check("kubelet.rejection-justified")
  }

  it("may report another usage only after a fault", () => {
    expect(rejected({ cpu: "3", used: 0, hasFault: false })).toBe("held")
    expect(rejected({ cpu: "3", used: 500, hasFault: true })).toBe("usage-unknown")
    expectNearMiss("usage-unknown", rejected({ cpu: "3", used: 500, hasFault: false })).toContain("givesNumbers")
  })
  it("must be true even after a fault", () => {
    expectNearMiss("usage-unknown", rejected({ cpu: "2", used: 500, hasFault: true })).toContain("hasTrueReason")
  })
})

it("a finished pod may stay Ready only if the pod garbage collector can have failed it", () => {
  const conditions = [{ type: "Ready", status: "True" }]
  const finishedWithout = (deleted, phase) =>
    new Outcomes()
      .put(0, "nodes", objectOf("Node", "one"), objectOf("Node", "other"))
      .put(0, "pods", podWith({}, { phase: "Running", conditions }))
      .drop(1_000, "nodes", objectOf("Node", deleted))
      .put(70_000, "pods", podWith({}, { phase, conditions }))
      .check("pod.terminal-not-ready")
  expect(finishedWithout("one", "Failed")).toBe("failed-by-pod-gc")
  expectNearMiss("failed-by-pod-gc", finishedWithout("other", "Failed")).toContain("but has Ready True")
  expectNearMiss("failed-by-pod-gc", finishedWithout("one", "Succeeded")).toContain("but has Ready True")
})

it("a running pod may become Pending only if it has init containers, and no other container runs", () => {
  const pendingWith = (initContainers, state) =>
    new Outcomes()
      .put(0, "pods", podWith({ initContainers }, { phase: "Running" }))
      .put(1, "pods", podWith({ initContainers }, { phase: "Pending", containerStatuses: [{ name: "main", state }] }))
      .check("pod.phase-monotonic")
  const init = { name: "init", image: "job:1" }
  expect(pendingWith([init], { waiting: {} })).toBe("reinitializing")
  expectNearMiss("reinitializing", pendingWith([init], { running: {} })).toContain("from Running to Pending")
  expectNearMiss("reinitializing", pendingWith([], { waiting: {} })).toContain("from Running to Pending")
})
