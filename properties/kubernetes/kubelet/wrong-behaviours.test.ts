/** For several allowances of the kubelet's checks: the nearest wrong behaviour, which must still fail. */
import { Effect } from "effect"
import { expect, it } from "vitest"
import { admit } from "#impl/kubelet/admission.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { runOf } from "#properties/testing/kubelet-run.ts"
import { checkRun } from "#properties/testing/outcomes.ts"

const main = { name: "main", image: "web:1" }
const needing = (cpu: string): object => ({ containers: [{ ...main, resources: { requests: { cpu } } }] })
const manifest = (spec: object): object => ({ type: "manifest.write", name: "agent", node: "worker-1", spec })

it("a mirror pod that admission could refuse is still owed if the kubelet never asks for it", () => {
  const operations = [manifest({ containers: [main], priority: 2_000_001_000 })]
  const verdict = checkRun("kubelet.mirror-pod-created-promptly", operations, {
    kubelet: { shows: () => Effect.never }
  })
  expect(verdict).toContain("without a mirror pod")
})

it("a replaced manifest justifies no rejection once the kubelet has had time to read its successor", () => {
  const slow = { containers: [{ ...main, args: ["--stop-ms=100000"] }], terminationGracePeriodSeconds: 120 }
  const operations = [
    manifest(slow),
    manifest(needing("4")),
    manifest(needing("1")),
    { type: "pod.create", at_ms: 65_000, name: "p", spec: { ...needing("1"), nodeName: "worker-1" } }
  ]
  const countsOldManifest: typeof admit = (pod, others, node) =>
    admit(pod, pod.metadata.name === "p" ? [pod, pod, pod, pod] : others, node)
  expect(checkRun("kubelet.rejection-justified", operations, { kubelet: { admit: countsOldManifest } })).toContain(
    "OutOfcpu"
  )
})

it("a container may not become ready while the port of its probe is closed", () => {
  const { lines } = runOf({ p: { containers: [{ ...main, readinessProbe: { tcpSocket: { port: 8080 } } }] } }, 40_000)
  const onOtherPort = lines.map((line) =>
    line.event.type === "container.created"
      ? { ...line, event: { ...line.event, program: { ...line.event.program, ports: [81] } } }
      : line
  )
  const monitors = new Monitors(properties.filter(({ id }) => id === "kubelet.ready-needs-probe-success"))
  expect(monitors.onEvent(onOtherPort)[0]?.message).toContain("hasPassedProbes")
})

it("a preemptor may be admitted beside its running victim only after one and a half grace periods", () => {
  const { lines } = runOf({ p: needing("3") }, 40_000, [], [{ ...manifest(needing("3")), at_ms: 30_000 }])
  const preempted = lines.find(({ event }) => event.type === "podWorker.preempted")!
  const admitted = lines.findLast(({ event }) => event.type === "podWorker.started")!
  const ifAdmittedAfter = (wait_ms: number): string | undefined => {
    const admission = { ...admitted, seq: preempted.seq + 1, clock_ms: preempted.clock_ms + wait_ms }
    const monitors = new Monitors(properties.filter(({ id }) => id === "kubelet.rejection-justified"))
    return monitors.onEvent([...lines.slice(0, admission.seq), admission])[0]?.message
  }
  expect(ifAdmittedAfter(45_000)).toBeUndefined()
  expect(ifAdmittedAfter(44_000)).toContain("fitsResources")
})

it("a mirror pod may lack an empty list of its manifest, but no other list", () => {
  const { lines } = runOf(
    {},
    20_000,
    [],
    [{ ...manifest({ containers: [{ ...main, args: ["--port=9000"], env: [] }] }), at_ms: 5_000 }]
  )
  const withoutArgs = lines.map((line) =>
    "object" in line.event ? JSON.parse(JSON.stringify(line).replace('["--port=9000"]', "[]")) : line
  )
  const monitors = new Monitors(properties.filter(({ id }) => id === "kubelet.mirror-pod-matches-manifest"))
  expect(monitors.onEvent(withoutArgs)[0]?.message).toContain("expected it to match")
})

it("a finished pod may lose its address only once the runtime has no record of its containers", () => {
  const containers = ["main", "side"].map((name) => ({ name, image: "job:1", args: ["--run-ms=2000"] }))
  const { lines } = runOf({ p: { containers, restartPolicy: "Never" } }, 30_000)
  const last = lines.find(({ event }) => event.object?.status?.phase === "Succeeded")!
  const { podIP: _ip, podIPs: _ips, ...status } = last.event.object.status
  const withoutAddress = { ...last, event: { ...last.event, object: { ...last.event.object, status } } }
  const afterRemovals = (count: number): string => {
    const exits = lines.filter(({ event }) => event.type === "container.exited").slice(0, count)
    const removals = exits.map((exit) => ({
      ...exit,
      at_ms: last.at_ms,
      event: { ...exit.event, type: "container.removed" }
    }))
    const edited = [...lines.slice(0, last.seq), ...removals, withoutAddress].map((line, seq) => ({ ...line, seq }))
    const monitors = new Monitors(properties.filter(({ id }) => id.startsWith("kubelet.")))
    return monitors
      .onEvent(edited)
      .map(({ message }) => message)
      .join()
  }
  expect(afterRemovals(1)).toContain("keepsAddress")
  expect(afterRemovals(2)).not.toContain("keepsAddress")
})

it("a container that exits with 0 at its probe's kill may stay terminated only if a fault failed its restart", () => {
  const livenessProbe = { httpGet: { port: 8080 }, periodSeconds: 2, failureThreshold: 1 }
  const sick = { ...main, args: ["--sick-after-ms=15000", "--sick-for-ms=6000"], livenessProbe }
  const spec = { containers: [sick, { ...main, name: "side", args: ["--port=8081"] }], restartPolicy: "OnFailure" }
  const withReadOnlyDisk = (at_ms: number, duration_ms: number) =>
    runOf({ p: spec }, 60_000, [
      { id: 9, at_ms, duration_ms, type: "disk.fail", machine: "worker-1", state: "readonly" }
    ])
  const violationIn = (lines: ReturnType<typeof runOf>["lines"]): string | undefined => {
    const monitors = new Monitors(properties.filter(({ id }) => id === "kubelet.container-started-promptly"))
    return (monitors.onEvent(lines)[0] ?? monitors.overdueWork(600_000, 0))?.message
  }
  const failed = withReadOnlyDisk(18_000, 12_000)
  expect(failed("container.started")).toHaveLength(2)
  expect(violationIn(failed.lines)).toBeUndefined()
  // The disk recovers before the probe fails, and the trace ends with the exit.
  const recovered = withReadOnlyDisk(14_000, 2_000)
  const [exit] = recovered("container.exited")
  expect(exit.event.exitCode).toBe(0)
  expect(violationIn(recovered.lines.slice(0, exit.seq + 1))).toContain("has neither restarted")
})
