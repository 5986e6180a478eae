/** Where the allowances for long waits end. Each run holds, and the nearest wrong behaviour must fail. */
import { expect, it } from "vitest"
import type { Line } from "#model/events.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { patch, strategic } from "#harness/generate/sessions/steps.ts"
import { podOf, runOf } from "#properties/testing/kubelet-run.ts"
import { History } from "#properties/framework/history.ts"
import { Waits } from "#properties/kubernetes/kubelet/waits.ts"
import { endOf_ms } from "#properties/kubernetes/kubelet/waits/wait.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"

type Lines = ReadonlyArray<Line>

const violation = (id: string, lines: Lines): string | undefined => {
  const monitors = new Monitors(properties.filter((property) => property.id === id))
  return monitors.onEvent(lines.map((line, seq) => ({ ...line, seq })))[0]?.message
}
const movedTo = (line: Line, at_ms: number): Line => ({ ...line, at_ms, clock_ms: line.clock_ms + at_ms - line.at_ms })

/** The events until `at_ms`, if the node does nothing for its pods from the event `first` on. */
const idleUntil = (lines: Lines, first: Line, at_ms: number): Lines => {
  const isBackground = ({ event }: Line): boolean => /^(reflector|process|fault|image)\./.test(event.type)
  return lines.filter((line) => line.seq < first.seq || (isBackground(line) && line.at_ms < at_ms))
}
const postponed = (lines: Lines, line: Line, at_ms: number): Lines => [
  ...idleUntil(lines, line, at_ms),
  movedTo(line, at_ms)
]

const runtime = "container-runtime/worker-1"
const withMain = (fields: object): object => ({ containers: [{ name: "main", image: "web:1", ...fields }] })
const creation = (at_ms: number, name: string, spec: object): object => ({ at_ms, type: "pod.create", name, spec })
const manifest = (at_ms: number, spec: object): object => ({
  at_ms,
  type: "manifest.write",
  name: "agent",
  node: "worker-1",
  spec
})
const newImage = (at_ms: number, image: string): object => ({
  at_ms,
  type: "api.session",
  topic: "test",
  steps: [patch("pods", "p", { spec: withMain({ image }) }, strategic)]
})

it("a container is killed with its sandbox only if the runtime was paused until the stop timed out", () => {
  const id = "container-runtime.sigkill-after-grace-period"
  const p = podOf("web:1", { terminationGracePeriodSeconds: 2 }, ["--stop-ms=3600000"])
  const pause = { id: 1, at_ms: 29_000, type: "process.pause", process: runtime, duration_ms: 125_000 }
  const events = runOf({ p }, 160_000, [pause], [{ at_ms: 30_000, type: "pod.delete", name: "p" }])
  expect(events("container.killed")).toEqual([])
  const ifResumedAt = (at_ms: number): string | undefined =>
    violation(id, [
      ...events.lines.filter((line) => line.at_ms < at_ms),
      movedTo(events("process.resumed")[0]!, at_ms),
      movedTo(events("container.exited")[0]!, at_ms)
    ])
  expect(ifResumedAt(153_000)).toBeUndefined()
  expect(ifResumedAt(149_000)).toContain("killed without a stop request")
})

it("a preemption stalls only if the runtime goes down during it, and only until its timeout", () => {
  const resources = { requests: { cpu: "3" } }
  const p = { ...withMain({ resources, args: ["--stop-ms=5000"] }), terminationGracePeriodSeconds: 200 }
  const withCrashAt = (at_ms: number): ((end_ms: number) => string | undefined) => {
    const crash = { id: 1, at_ms, type: "process.crash", process: runtime, restart_ms: 100 }
    const events = runOf({ p }, 70_000, [crash], [manifest(30_000, withMain({ resources }))])
    const idle = events.lines.slice(0, events("container.exited")[0]!.seq + 1)
    const admitted = events("podWorker.started").at(-1)!
    return (end_ms) => violation("kubelet.static-pods-start-without-api", [...idle, movedTo(admitted, end_ms)])
  }
  // The timeout ends at 330 s, and the static pod's own deadline follows it.
  const stalledUntil = withCrashAt(31_000)
  expect(stalledUntil(360_000)).toBeUndefined()
  expect(stalledUntil(370_000)).toContain("has not started static pod")
  expect(withCrashAt(25_000)(80_000)).toContain("has not started static pod")
})

it("the next eviction waits longer only for a blocked victim, and only for the timeout of its stop", () => {
  const pressure = {
    id: 1,
    at_ms: 30_000,
    type: "machine.pressure",
    machine: "worker-1",
    resource: "memory",
    level: "hard",
    duration_ms: 90_000
  }
  const withHookOf = (seconds: number): ((wait_ms: number) => string | undefined) => {
    const p = { ...withMain({ lifecycle: { postStart: { sleep: { seconds } } } }), terminationGracePeriodSeconds: 120 }
    const events = runOf({ p, q: p }, 80_000, [pressure])
    const [first, second] = events("shortage.evicted")
    const cleanup = events("podWorker.finished")[0] ?? second!
    const tick = events("object.updated", "leases").at(-1)!
    return (wait_ms) =>
      violation("kubelet.pressure-relieved", [
        ...events.lines.slice(0, cleanup.seq),
        movedTo(tick, first!.at_ms + wait_ms)
      ])
  }
  const afterBlockedVictim = withHookOf(120)
  expect(afterBlockedVictim(40_000)).toBeUndefined()
  expect(afterBlockedVictim(51_000)).toContain("has needed an eviction")
  expect(withHookOf(1)(40_000)).toContain("has needed an eviction")
})

it("a container's memory justifies a shortage only for one call after its exit", () => {
  const events = runOf({ p: podOf("web:1", {}, ["--memory-mib=16350"]) }, 40_000)
  const exited = events("container.exited")[0]!
  const ifReportedAfter = (wait_ms: number): string | undefined =>
    violation("kubelet.eviction-needs-pressure", [
      ...events.lines.slice(0, exited.seq + 1),
      movedTo(events("shortage.observed")[0]!, exited.at_ms + wait_ms)
    ])
  expect(ifReportedAfter(900)).toBeUndefined()
  expect(ifReportedAfter(1_100)).toContain("is not low")
})

it("a read of the Node outlasts its manifest only after a fault, and only until its timeout", () => {
  const selecting = podOf("web:1", { nodeSelector: { team: "a" } })
  const reset = { id: 1, at_ms: 19_000, type: "network.reset", from: "worker-1", to: "cp-0" }
  const id = "kubelet.static-pods-start-without-api"
  const ifIdleUntil = (at_ms: number, faults: ReadonlyArray<object>): string => {
    const { lines } = runOf({}, at_ms, faults, [manifest(20_000, selecting), manifest(30_000, podOf("web:1"))])
    const idle = lines.filter(({ event }) => !/^(podWorker|sandbox|container)/.test(event.type))
    const monitors = new Monitors(properties.filter((property) => property.id === id))
    const [broken] = monitors.onEvent(idle.map((line, seq) => ({ ...line, seq })))
    return broken?.message ?? Object.keys(monitors.cases[id]!.exempted).join()
  }
  expect(ifIdleUntil(130_000, [reset])).toBe("node-read-in-progress")
  expectNearMiss("node-read-in-progress", ifIdleUntil(160_000, [reset])).toContain("has not started static pod")
  expect(ifIdleUntil(80_000, [])).toContain("has not started static pod")
})

/** Pods that keep the node pulling images from `at_ms` on. */
const pullers = (at_ms: number): ReadonlyArray<object> =>
  [1, 2, 3, 4, 5, 6, 7, 8].map((tag) => creation(at_ms, `other-${tag}`, podOf(`web:1${tag}`)))

it("a sync waits for a superseded image only until it has arrived", () => {
  const operations = [...pullers(30_000), creation(31_000, "p", podOf("web:2")), newImage(32_000, "web:1")]
  const events = runOf({ first: podOf("web:1") }, 90_000, [], operations)
  const created = events("container.created").find(({ event }) => "pod" in event && event.pod === "p")!
  expect(created.at_ms).toBeGreaterThan(50_000)
  const ifLateBy = (wait_ms: number): string | undefined =>
    violation("kubelet.image-pulled-promptly", postponed(events.lines, created, created.at_ms + wait_ms))
  expect(ifLateBy(3_000)).toBeUndefined()
  expect(ifLateBy(20_000)).toContain("has not started")
})

it("a superseded image that never arrived excuses nothing once its successor has run", () => {
  const p = podOf("missing/server:1", {}, ["--run-ms=30000"])
  const events = runOf({ p }, 90_000, [], [newImage(15_000, "job:1"), ...pullers(45_000)])
  const exited = events("container.exited")[0]!
  const history = new History()
  const waits = history.part(Waits)
  for (const line of events.lines.slice(0, exited.seq + 1)) history.onEvent(line)
  const isBlocked = (name: string): boolean =>
    endOf_ms(waits.ofWorker(history.now.pods.named(`default/${name}`)!)) > exited.at_ms
  expect([isBlocked("other-8"), isBlocked("p")]).toEqual([true, false])
})

it("a failed pull excuses no start once the container has its image", () => {
  const p = podOf("missing/server:1", {}, ["--run-ms=10000"])
  const events = runOf({ p }, 70_000, [], [newImage(15_000, "job:1")])
  const restart = events("container.created")[1]!
  const ifLateBy = (wait_ms: number): string | undefined =>
    violation("kubelet.container-started-promptly", postponed(events.lines, restart, restart.at_ms + wait_ms))
  expect(ifLateBy(0)).toBeUndefined()
  expect(ifLateBy(60_000)).toContain("default/p")
})

it("a pod that stops slowly after its deletion does not excuse a late admission", () => {
  const p = podOf("web:1", { terminationGracePeriodSeconds: 200 }, ["--stop-ms=3600000"])
  const operations = [{ at_ms: 30_000, type: "pod.delete", name: "p" }, creation(35_000, "q", podOf("web:1"))]
  const events = runOf({ p }, 40_000, [], operations)
  const admitted = events("podWorker.started").at(-1)!
  const ifLateBy = (wait_ms: number): string | undefined =>
    violation("kubelet.admission-prompt", postponed(events.lines, admitted, admitted.at_ms + wait_ms))
  expect(ifLateBy(2_000)).toBeUndefined()
  expect(ifLateBy(60_000)).toContain("neither admitted nor rejected")
})

it("an eviction delays admissions only if a critical pod has waited during it", () => {
  const pressure = {
    id: 1,
    at_ms: 30_000,
    type: "machine.pressure",
    machine: "worker-1",
    resource: "memory",
    level: "hard",
    duration_ms: 20_000
  }
  const p = {
    ...withMain({ lifecycle: { postStart: { sleep: { seconds: 120 } } } }),
    terminationGracePeriodSeconds: 120
  }
  const delayedUntil_ms = (spec: object): number => {
    const events = runOf(
      { p },
      70_000,
      [pressure],
      [creation(60_000, "q", { ...withMain({}), nodeName: "worker-1", ...spec })]
    )
    const history = new History()
    const waits = history.part(Waits)
    for (const line of events.lines.slice(0, events("object.created", "pods").at(-1)!.seq + 1)) {
      history.onEvent(line)
      history.settle()
    }
    expect(waits.ofAdmission("worker-1")).toHaveLength(1)
    return waits.ofAdmission("worker-1")[0]!.to_ms
  }
  const ofCriticalPod_ms = delayedUntil_ms({ priorityClassName: "system-node-critical" })
  expect(ofCriticalPod_ms).toBeGreaterThan(120_000)
  expect(ofCriticalPod_ms).toBeLessThan(Infinity)
  expect(delayedUntil_ms({})).toBeLessThan(60_000)
})

it.each([
  ["a pause", (at_ms) => ({ type: "process.pause", process: "kubelet/worker-1", duration_ms: 49_000 - at_ms })],
  ["an outage", (at_ms) => ({ type: "process.crash", process: runtime, restart_ms: 44_500 - at_ms })]
])("the preStop hook of an exited container counts only if %s has kept the kubelet from seeing the exit", (_, from) => {
  const p = {
    restartPolicy: "Never",
    containers: [
      { name: "main", image: "web:1" },
      { name: "side", image: "job:1", args: ["--run-ms=25000"], lifecycle: { preStop: { sleep: { seconds: 25 } } } }
    ]
  }
  // The container exits at 36 s.
  const removedLate = (at_ms: number): string | undefined => {
    const deletion = { at_ms: 45_000, type: "pod.delete", name: "p" }
    const events = runOf({ p }, 100_000, [{ id: 1, at_ms, ...from(at_ms) }], [deletion])
    const lastExit = events("container.exited").at(-1)!
    const removal = movedTo(events("object.deleted", "pods")[0]!, 74_000)
    return violation("kubelet.pod-handled-promptly", [
      ...idleUntil(events.lines, events.lines[lastExit.seq + 1]!, 74_000),
      removal
    ])
  }
  expect(removedLate(29_000)).toBeUndefined()
  expect(removedLate(40_000)).toContain("it has stopped, but is not removed")
})
