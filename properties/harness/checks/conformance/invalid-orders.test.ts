/** Event orders that Kubernetes' source rules out. The chart accepts all events of each but the last. */
import { expect, it } from "vitest"
import { charts } from "#model/cluster.ts"
import { CompiledChart } from "#harness/checks/conformance/compile.ts"

type Given = { readonly type: string; readonly [field: string]: unknown }

/** The number of events that the chart accepts before it rejects one. */
const taken = (name: string, events: ReadonlyArray<Given>): number => {
  const chart = new CompiledChart(charts[name]!, {})
  const instance = chart.start()
  const refused = events.findIndex((event, seq) =>
    !chart.step(instance, { seq, at_ms: seq, clock_ms: seq, actor: "a", entity: "a", ...event } as Given))
  return refused < 0 ? events.length : refused
}

const chosen = (phase: string, reason: string, node = "n"): Given =>
  ({ type: "podGc.chosen", pod: "p", node, phase, reason })
const failed = { type: "podGc.failed", reason: "Conflict" }
const marked = { type: "podGc.markedFailed" }
const deleted = { type: "podGc.deleted" }
const observed = (revision: number, cpu: number): Given =>
  ({ type: "schedulerNode.changed", revision, allocatable: { cpu }, unschedulable: false, taints: [], labels: {} })
const removed = { type: "schedulerNode.removed" }
const started = (incarnation: number): Given => ({ type: "controllerManager.started", incarnation })
const begun = (incarnation: number): Given => ({ type: "process.started", process: "a", incarnation })
const crashed = { type: "process.crashed", process: "a", reason: "r" }
const led = { type: "controllerManager.led" }
const controller = { type: "controllerManager.controllerStarted", controller: "c" }
const probed = (kind: string, more: object = {}): Given => ({ type: "probe.began", id: "r", kind, started_ms: 0,
  delay_ms: 5_000, period_ms: 2_000, timeout_ms: 1_000, successThreshold: 1, failureThreshold: 2, ...more })
const outcome = (type: "failed" | "succeeded", asked_ms: number): Given =>
  ({ type: `probe.${type}`, id: "r", asked_ms, clock_ms: asked_ms + 1_000, why: "refused" })
const backedOff = (delay_ms: number, more: object = {}): Given =>
  ({ type: "containerStatus.backedOff", delay_ms, ...more })
const inBackOff = [
  { type: "containerStatus.found", id: "r", restartCount: 3, running: false, exitCode: 1, finished_ms: 0 },
  backedOff(40_000)
]
const withNewImage = backedOff(10_000, { changed: true })

it.each([
  ["deletes a live pod before it is Failed", "pod-gc.pod", [chosen("Running", "orphaned"), deleted]],
  ["marks a pod that is terminal", "pod-gc.pod", [chosen("Succeeded", "terminated"), marked]],
  ["marks a pod twice", "pod-gc.pod", [chosen("Pending", "unscheduledTerminating", ""), marked, marked]],
  ["chooses a pod that it is working on", "pod-gc.pod", [chosen("Running", "orphaned"), chosen("Running", "orphaned")]],
  ["takes a live pod for terminated", "pod-gc.pod", [chosen("Running", "terminated")]],
  ["takes a pod without a node for an orphan", "pod-gc.pod", [chosen("Running", "orphaned", "")]],
  ["sees an older version of a node", "scheduler.cacheNode", [observed(5, 1), observed(4, 2)]],
  ["sees a node come back as it was before", "scheduler.cacheNode", [observed(5, 1), removed, observed(5, 1)]],
  ["is told of a change that no filter sees", "scheduler.cacheNode", [observed(5, 1), observed(6, 1)]],
  ["speaks after its end", "controller-manager.process", [started(1), crashed, started(2)]],
  ["speaks as an incarnation that is not there", "controller-manager.process",
    [started(1), crashed, begun(2), started(3)]],
  ["starts a controller that does not lead", "controller-manager.process", [started(1), controller]],
  ["starts a controller twice", "controller-manager.process", [started(1), led, controller, controller]],
  ["asks before the initial delay is over", "kubelet.probe", [probed("liveness"), outcome("failed", 3_000)]],
  ["asks before the period is over", "kubelet.probe",
    [probed("liveness"), outcome("failed", 6_000), outcome("failed", 7_000)]],
  ["asks whom it has condemned", "kubelet.probe",
    [probed("startup"), outcome("failed", 6_000), outcome("failed", 8_000), outcome("succeeded", 10_000)]],
  ["asks again who has started", "kubelet.probe",
    [probed("startup"), outcome("succeeded", 6_000), outcome("failed", 8_000)]],
  ["asks a run that is over", "kubelet.probe",
    [probed("readiness"), probed("readiness", { id: "next" }), outcome("succeeded", 6_000)]],
  ["tells that a ready container is ready", "kubelet.probe",
    [probed("readiness"), outcome("succeeded", 6_000), outcome("succeeded", 8_000)]],
  ["shortens the back-off of an unchanged image", "kubelet.container", [...inBackOff, backedOff(10_000)]],
  ["gives a new image a back-off that is no step", "kubelet.container",
    [...inBackOff, backedOff(5_000, { changed: true })]],
  ["restarts a container within the back-off of its new image", "kubelet.container", [...inBackOff, withNewImage,
    { type: "containerStatus.started", id: "s", restartCount: 4, policy: "Always",
      decided_ms: 9_000, clock_ms: 9_000 }]],
  ["leads from before its end", "controller-manager.process", [started(1), led, crashed, begun(2), controller]]
] as const)("no component %s", (_name, chart, events) => {
  expect(taken(chart, events)).toBe(events.length - 1)
})

it.each([
  ["pod-gc.pod", [chosen("Running", "orphaned"), marked, deleted, chosen("Failed", "orphaned"), deleted]],
  ["pod-gc.pod", [chosen("Running", "orphaned"), failed, chosen("Failed", "orphaned")]],
  ["kubelet.container", [...inBackOff, withNewImage, backedOff(20_000)]],
  ["scheduler.cacheNode", [observed(5, 1), observed(7, 2), removed, observed(9, 2)]],
  ["kubelet.probe", [probed("readiness"), outcome("succeeded", 6_000), outcome("failed", 8_000),
    outcome("succeeded", 10_000), outcome("failed", 12_000), outcome("failed", 14_000), outcome("succeeded", 14_500)]],
  ["controller-manager.process", [started(1), led, controller, crashed, begun(2), crashed, begun(3),
    started(3), led, controller]]
] as const)("%s accepts a valid order", (chart, events) => {
  expect(taken(chart, events)).toBe(events.length)
})
