/** The kubelet's exemptions that runs rarely reach, each beside the nearest history that it does not cover. */
import { expect, it } from "vitest"
import { kubeletStarts, manifestOf, ofKubelet, ofMachine, ofRuntime } from "#properties/testing/kubelet-history.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes } from "#properties/testing/outcomes.ts"

const after = (outcomes, ...events) => events.reduce((trace, given) => trace.event(...given), outcomes)
const identity = { podUid: "web", namespace: "default", pod: "web", name: "main", attempt: 0 }
const podWith = (spec = {}, meta = {}) =>
  objectOf("Pod", "web", { spec: { nodeName: "n", containers: [{ name: "main", image: "web:1" }], ...spec } }, meta)
const created = ofRuntime("container.created", "c", { ...identity, image: "web:1", program: { kind: "server" } })
const running = [created, ofRuntime("container.started", "c", identity)]

it("a real kubelet's shutdown may give a pod up only after the period, and only if it could not stop it", () => {
  const allowedAfter = (wait_ms, events, isExternal = true) =>
    after(
      new Outcomes({ isExternal, replaced: "kubelet" }).put(0, "pods", podWith()),
      kubeletStarts(),
      ofKubelet("podWorker.started", "web", identity),
      ...events,
      ofKubelet("shutdown.began", "n", {}, 60_000),
      ofKubelet("shutdown.allowed", "n", {}, 60_000 + wait_ms)
    ).check("kubelet.shutdown-prompt-and-complete")
  const pulling = [ofRuntime("image.pullBegan", "web:1")]
  const paused = ["process.started", "process.paused"].map((type) =>
    ofMachine(type, { process: "container-runtime/n" })
  )
  const violation = "never terminated pod web"

  expect(allowedAfter(20_000, pulling)).toBe("blocked-worker")
  expect(allowedAfter(20_000, [...running, ...paused])).toBe("blocked-worker")
  expectNearMiss("blocked-worker", allowedAfter(20_000, running)).toContain(violation)
  expect(allowedAfter(5_000, pulling)).toContain(violation)
  expect(allowedAfter(20_000, pulling, false)).toContain(violation)
})

it("a kubelet may miss its machine's shutdown only if it was paused itself", () => {
  const stoppedAfterPause = (process) =>
    after(
      new Outcomes(),
      kubeletStarts(),
      ofKubelet("kubelet.synced", "n"),
      ofMachine("machine.shutdownBegan"),
      ofMachine("process.paused", { process }),
      ofMachine("process.stopped", { process: "kubelet/n" })
    ).check("kubelet.shutdown-follows-machine")
  expect(stoppedAfterPause("kubelet/n")).toBe("other-fault")
  expect(stoppedAfterPause("kube-proxy/n")).toContain("without a graceful shutdown")
})

it("a mirror pod may wait for the next sync only if its Node was created again", () => {
  const { started, written } = manifestOf()
  const node = (uid) => objectOf("Node", "n", {}, { uid })
  const start = () => after(new Outcomes(), ...written, started)
  const lacking = (outcomes) =>
    outcomes
      .put(100_000, "nodes", node("new"))
      .put(170_000, "nodes", node("new"))
      .check("kubelet.mirror-pod-created-promptly")
  expect(lacking(start().put(0, "nodes", node("old")).drop(0, "nodes", node("old")))).toBe("awaits-resync")
  expectNearMiss("awaits-resync", lacking(start())).toContain("without a mirror pod")
})

it("a kubelet may try to create a mirror pod that exists only if that is terminating", () => {
  const refused = (meta) =>
    after(
      new Outcomes().put(0, "pods", podWith({}, meta)),
      ofKubelet("request.sent", "1.1", { verb: "create", resource: "pods", key: "default/web" }),
      ofKubelet("request.answered", "1.1", { code: 409, reason: "AlreadyExists" })
    ).check("kubelet.no-duplicate-mirror-pod")
  expect(refused({ deletionTimestamp: "2026-01-01T00:00:00Z" })).toBe("name-taken")
  expectNearMiss("name-taken", refused({})).toContain("already exists")
})

it("a pod may end before its deadline only if it has one, and the clocks have disagreed", () => {
  const endedAfter = (type, spec) =>
    after(
      new Outcomes().put(0, "pods", podWith(spec)),
      ofKubelet("podWorker.started", "web", identity),
      ofMachine(type, {}, 1_000),
      ofKubelet("podWorker.terminating", "web", { reason: "finished" }, 2_000)
    ).check("kubelet.termination-reason-correct")
  const withDeadline = { activeDeadlineSeconds: 600 }
  expect(endedAfter("machine.clockJumped", withDeadline)).toBe("clock-skew")
  expect(endedAfter("machine.clockJumped", {})).toContain("does not apply")
  expect(endedAfter("machine.unitsStarted", withDeadline)).toContain("does not apply")
})

it("a container may be found dead without a reset only on a machine whose disk has failed", () => {
  const foundWith = (disk) =>
    after(
      new Outcomes(),
      created,
      ofMachine("machine.diskChanged", { disk }),
      ofRuntime("container.exited", "c", { ...identity, reason: "unknown" })
    ).check("container-runtime.reboot-kills-only-running")
  expect(foundWith("io")).toBe("records-lost")
  expect(foundWith("slow")).toContain("its machine was not reset")
})

it("a real kubelet may start a static pod in a shutdown only if its manifest returned while its worker existed", () => {
  const { removed, started, uid, written } = manifestOf()
  const terminating = ofKubelet("podWorker.terminating", uid, { reason: "removed", grace_s: 30 })
  const forgotten = ofKubelet("podWorker.forgotten", uid)
  const startedAfter = (events, isExternal = true) =>
    after(
      new Outcomes({ isExternal, replaced: "kubelet" }),
      kubeletStarts(),
      ...written,
      started,
      ...removed,
      terminating,
      ...events,
      ofKubelet("shutdown.began", "n"),
      started
    ).check("kubelet.rejection-justified")

  expect(startedAfter([...written, forgotten])).toBe("restarted-without-admission")
  expectNearMiss("restarted-without-admission", startedAfter([forgotten, ...written])).toContain("isNotShuttingDown")
  const evicted = ofKubelet("podWorker.terminating", uid, { reason: "evicted", grace_s: 30 })
  expect(startedAfter([...written, forgotten, started, evicted, forgotten])).toContain("isNotShuttingDown")
  expect(startedAfter([...written, forgotten], false)).toContain("isNotShuttingDown")
})

it("a ResourceSlice may lack a repaired device only while the kubelet of its own node is down", () => {
  const spec = { driver: "d", nodeName: "n", pool: { name: "n" } }
  const slice = objectOf("ResourceSlice", "gpus", { spec }, { namespace: undefined })
  const repairedAfter = (...events) =>
    after(
      new Outcomes({ limits: { resources: ["resourceclaims"] } }).put(0, "resourceslices", slice),
      kubeletStarts(),
      ofMachine("process.started", { process: "kubelet/other" }),
      ...events,
      ofMachine("device.repaired", { driver: "d", name: "gpu-0" }, 2_000)
    ).check("kubelet.slice-lists-healthy-devices")
  const crashOf = (process) => ofMachine("process.crashed", { process }, 1_000)
  const violation = "lacks the repaired device gpu-0"
  expect(repairedAfter(crashOf("kubelet/n"))).toBe("driver-not-running")
  expectNearMiss("driver-not-running", repairedAfter(crashOf("kubelet/n"), kubeletStarts(1_500))).toContain(violation)
  expectNearMiss("driver-not-running", repairedAfter(crashOf("kubelet/other"))).toContain(violation)
})

it("the victim of an OOM kill goes unchecked only if the trace lacks its pod or its Node's memory", () => {
  const using = (podUid, memory_mib) => [
    ofRuntime("container.created", podUid, { ...identity, podUid, program: { kind: "server", memory_mib } }),
    ofRuntime("container.started", podUid, { ...identity, podUid })
  ]
  const bestEffort = (name) => ({ ...podWith({}, { name, uid: name }), status: { qosClass: "BestEffort" } })
  const killed = { ...identity, podUid: "small", reason: "oomKilled", byNode: true, finished_ms: 1_000 }
  const smallKilled = (capacity, ...pods) =>
    after(
      new Outcomes().put(0, "nodes", objectOf("Node", "n", { status: { capacity } })).put(0, "pods", ...pods),
      ...using("small", 100),
      ...using("large", 1_000),
      ofRuntime("container.exited", "small", killed, 1_000)
    )
      .put(10_000, "leases", objectOf("Lease", "n"))
      .check("container-runtime.oom-victim-has-highest-score")
  const small = bestEffort("small")
  const large = bestEffort("large")
  expect(smallKilled({}, small, large)).toBe("score-unknown")
  expect(smallKilled({ memory: "1Gi" }, large)).toBe("score-unknown")
  expectNearMiss("score-unknown", smallKilled({ memory: "1Gi" }, small, large)).toContain("but main of pod large has")
})

it("a shutdown may continue late only just after its own kubelet has resumed", () => {
  const allowedAfterPause = (process, resumed_ms) =>
    after(
      new Outcomes(),
      kubeletStarts(),
      ofKubelet("shutdown.began", "n"),
      ofMachine("process.paused", { process }),
      ofMachine("process.resumed", { process }, resumed_ms),
      ofKubelet("shutdown.allowed", "n", {}, 20_000)
    ).check("kubelet.shutdown-prompt-and-complete")
  const violation = "continued its shutdown 20000 ms after"
  expect(allowedAfterPause("kubelet/n", 15_000)).toBe("kubelet-paused")
  expectNearMiss("kubelet-paused", allowedAfterPause("kubelet/n", 14_000)).toContain(violation)
  expectNearMiss("kubelet-paused", allowedAfterPause("kube-proxy/n", 15_000)).toContain(violation)
})
