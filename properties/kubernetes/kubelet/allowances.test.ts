/** What the checks allow because Kubernetes' kubelet does it. The same events without their cause must fail. */
import { expect, it } from "vitest"
import { create, named, patch, remove, strategic } from "#harness/generate/sessions/steps.ts"
import { podOf, replaced, runOf, violates } from "#properties/testing/kubelet-run.ts"
import { claimSpec, removeByForce } from "#properties/cases/objects.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"

const edited = (lines, chosen, fields) =>
  lines.map((line) => (line === chosen ? { ...line, event: { ...line.event, ...fields } } : line))
const without = (lines, prefix) => lines.filter(({ event }) => !event.type.startsWith(prefix))
const session = (at_ms, ...steps) => ({ at_ms, type: "api.session", topic: "test", steps })
const withMain = (fields, spec = {}) => ({ containers: [{ name: "main", image: "web:1", ...fields }], ...spec })
const manifest = (at_ms, spec) => ({ at_ms, type: "manifest.write", name: "agent", node: "worker-1", spec })
const reboot = { id: 1, at_ms: 30_000, type: "machine.reboot", machine: "worker-1" }
const deletion = (at_ms, name = "p") => ({ at_ms, type: "pod.delete", name })
const requesting = (cpu, spec) => withMain({ resources: { requests: { cpu } } }, spec)
const byAnother = (lines) => replaced(lines, '"writer":"kubectl"', '"writer":"kube-controller-manager"')
/** The line comes later. From the line `from` until then, only the informers report. */
const delayed = (lines, line, delay_ms, from = line) => {
  const at_ms = line.at_ms + delay_ms
  const isReport = (other) => other.event.type === "reflector.reported" && other.at_ms < at_ms
  return [...lines.filter((other) => other.seq < from.seq || isReport(other)), { ...line, at_ms, seq: lines.length }]
}
const pressure = {
  id: 1,
  at_ms: 30_000,
  type: "machine.pressure",
  machine: "worker-1",
  resource: "memory",
  level: "hard",
  duration_ms: 30_000
}
const stubborn = withMain({ args: ["--stop-ms=3600000"] })

it("a deletion waits for a postStart hook, but not for one that has ended", () => {
  const p = withMain({ lifecycle: { postStart: { sleep: { seconds: 29 } } } })
  const events = runOf({ p }, 60_000, [], [{ at_ms: 20_000, type: "pod.delete", name: "p", gracePeriodSeconds: 1 }])
  expect(events("container.stopping")[0].at_ms - events("container.started")[0].at_ms).toBeGreaterThanOrEqual(29_000)
  expect(violates("kubelet.grace-period-enforced", replaced(events.lines, '"seconds":29', '"seconds":1'))).toBe(true)
})

it("a container restarts during its back-off only with a new image", () => {
  const newImage = patch("pods", "p", { spec: { containers: [{ name: "main", image: "crasher:2" }] } }, strategic)
  const p = withMain({ image: "crasher:1", args: ["--run-ms=100"] })
  const { lines } = runOf({ p }, 60_000, [], [session(30_000, newImage)])
  const id = "container-runtime.restart-backoff-respected"
  expect([violates(id, lines), violates(id, replaced(lines, "crasher:2", "crasher:1"))]).toEqual([false, true])
})

it("a deletion waits for a pull, but not without one", () => {
  const pods = Object.fromEntries([1, 2, 3, 4, 5, 6, 7, 8].map((tag) => [`p${tag}`, podOf(`web:${tag}`)]))
  const deletions = Object.keys(pods).map((name) => ({ at_ms: 6_500, type: "pod.delete", name }))
  const events = runOf(pods, 60_000, [], deletions)
  expect(events("image.pulled")).toHaveLength(8)
  expect(violates("kubelet.image-pulled-promptly", without(events.lines, "image."))).toBe(true)
})

it("a new image restarts a container under any policy, and the same image does not", () => {
  const change = patch("pods", "p", { spec: withMain({ image: "web:2" }) }, strategic)
  const events = runOf({ p: withMain({}, { restartPolicy: "Never" }) }, 60_000, [], [session(30_000, change)])
  expect(events("container.created").map(({ event }) => event.image)).toEqual(["web:1", "web:2"])
  const unchanged = replaced(events.lines, "web:2", "web:1")
  expect(violates("kubelet.probe-kill-justified", unchanged)).toBe(true)
  expect(violates("container-runtime.restart-policy-respected", unchanged)).toBe(true)
})

it("victims are preempted one after the other, and each must be needed", () => {
  const pods = { p: requesting("1900m"), q: requesting("1900m"), small: requesting("100m") }
  const events = runOf(pods, 60_000, [], [manifest(30_000, requesting("3"))])
  const [, second] = events("podWorker.preempted")
  expect(second.seq).toBeGreaterThan(events("podWorker.terminated")[0].seq)
  const small = events("podWorker.started").find(({ event }) => event.pod === "small").entity
  expect(violates("kubelet.preemption-victims-minimal", edited(events.lines, second, { victims: [small] }))).toBe(true)
})

it("a mirror pod leaves its terminal phase after a reboot, and no other pod may", () => {
  const events = runOf({}, 240_000, [reboot], [manifest(5_000, withMain())])
  const phases = events("object.updated", "pods").map(({ event }) => event.object.status.phase)
  expect([phases.includes("Succeeded"), phases.at(-1)]).toEqual([true, "Running"])
  expect(events("object.created", "pods")).toHaveLength(1)
  expectNearMiss("kept-mirror", violates("pod.phase-monotonic", replaced(events.lines, "config.mirror", "other"))).toBe(
    true
  )
})

it("only a mirror pod is deleted by its name", () => {
  const removal = { at_ms: 20_000, type: "manifest.remove", name: "agent", node: "worker-1" }
  const { lines } = runOf({}, 40_000, [], [manifest(5_000, withMain()), removal])
  expectNearMiss(
    "orphaned-mirror",
    violates("pod.kubelet-deletes-by-uid", replaced(lines, "config.mirror", "other"))
  ).toBe(true)
})

it("an init container is purged for a new sandbox, and only then may its count begin again", () => {
  const initContainers = [{ name: "init", image: "web:1", args: ["--port=9000"], restartPolicy: "Always" }]
  const events = runOf({ p: podOf("web:1", { initContainers }) }, 240_000, [{ ...reboot, type: "machine.kernelPanic" }])
  const [first, , init, main] = events("container.created")
  expect([events("container.removed")[0].entity, init.event.attempt]).toEqual([first.entity, 1])
  const isWrong = (line) => violates("container-runtime.attempts-increase", edited(events.lines, line, { attempt: 0 }))
  expect([isWrong(init), isWrong(main)]).toEqual([false, true])
})

it("a deleted Lease is renewed twice at once, and an existing one must not be", () => {
  const events = runOf(
    {},
    50_000,
    [],
    [session(15_000, remove("leases", "worker-1", { namespace: "kube-node-lease" }))]
  )
  const isOwn = ({ event }) => event.object.metadata.name === "worker-1"
  const [, created] = events("object.created", "leases").filter(isOwn)
  const [repeated, next] = events("object.updated", "leases").filter(({ entity }) => entity === created.entity)
  expect(repeated.at_ms - created.at_ms).toBeLessThan(1_000)
  const renewTime = new Date(Date.parse(repeated.event.object.spec.renewTime) + 1_000).toISOString()
  const object = { ...next.event.object, spec: { ...next.event.object.spec, renewTime } }
  expect(violates("kubelet.lease-renewed", edited(events.lines, next, { object }))).toBe(true)
})

it("a user may write an old heartbeat over the kubelet's, but the kubelet may not report one", () => {
  const lastHeartbeatTime = "2000-01-01T00:00:00Z"
  const status = { conditions: [{ type: "Ready", lastHeartbeatTime }] }
  const old = patch("nodes", "worker-1", { status }, { ...strategic, subresource: "status" })
  const { lines } = runOf({}, 60_000, [], [session(30_000, old)])
  const text = JSON.stringify(lines)
  expect(text).toContain(lastHeartbeatTime)
  const allOld = text.replaceAll(/(?<="lastHeartbeatTime":")[^"]+/g, lastHeartbeatTime)
  expect(violates("kubelet.lease-renewed", JSON.parse(allOld))).toBe(true)
})

const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }]
const onNode = { volumes, nodeName: "worker-1" }

it("a pod waits only for the PVCs that its containers mount", () => {
  const p = withMain(
    { volumeMounts: [{ name: "tmp", mountPath: "/tmp" }] },
    { ...onNode, volumes: [...volumes, { name: "tmp", emptyDir: {} }] }
  )
  const { lines } = runOf({ p }, 30_000)
  const mounting = replaced(lines, '"name":"tmp","mountPath"', '"name":"data","mountPath"')
  expect(violates("storage.mounted-before-container-start", mounting)).toBe(true)
})

it("a hostPath PV needs no mount even if it is deleted during the pull, and a CSI volume does", () => {
  const storage = { storage: "1Gi" }
  const common = { accessModes: ["ReadWriteOnce"], storageClassName: "" }
  const given = session(
    10_000,
    create("persistentvolumes", named("data", { spec: { ...common, capacity: storage, hostPath: { path: "/data" } } })),
    create("persistentvolumeclaims", named("data", { spec: { ...common, resources: { requests: storage } } }))
  )
  const spec = withMain({ volumeMounts: [{ name: "data", mountPath: "/data" }] }, onNode)
  const removal = session(
    30_200,
    remove("persistentvolumes", "data"),
    patch("persistentvolumes", "data", { metadata: { finalizers: null } })
  )
  const events = runOf({}, 50_000, [], [given, { at_ms: 30_000, type: "pod.create", name: "p", spec }, removal], {
    hasStorage: true
  })
  expect(events("object.deleted", "persistentvolumes")[0].seq).toBeLessThan(events("container.started")[0].seq)
  expect(violates("storage.mounted-before-container-start", replaced(events.lines, '"hostPath"', '"csi"'))).toBe(true)
})

it("a terminating pod becomes ready without its probe only after the kubelet's restart", () => {
  const p = withMain({
    args: ["--stop-ms=3600000"],
    readinessProbe: { tcpSocket: { port: 8080 }, initialDelaySeconds: 300 }
  })
  const started_ms = runOf({ p }, 30_000)("container.started")[0].at_ms
  const crash = {
    id: 1,
    at_ms: started_ms + 2_000,
    type: "process.crash",
    process: "kubelet/worker-1",
    restart_ms: 500
  }
  const events = runOf({ p }, 40_000, [crash], [deletion(started_ms + 1_000)])
  expect(events("podStatus.posted").some(({ event }) => event.ready)).toBe(true)
  expect(violates("kubelet.ready-needs-probe-success", without(events.lines, "process."))).toBe(true)
})

it("an eviction follows the end of the pressure only if the runtime is slow", () => {
  const slow = {
    id: 2,
    at_ms: 29_000,
    type: "runtime.slow",
    machine: "worker-1",
    latency_ms: 15_000,
    duration_ms: 40_000
  }
  const events = runOf({ p: withMain() }, 80_000, [{ ...pressure, duration_ms: 11_000 }, slow])
  expect(events("shortage.evicted")[0].at_ms).toBeGreaterThan(41_000)
  expect(
    violates("kubelet.eviction-needs-pressure", replaced(events.lines, '"latency_ms":15000', '"latency_ms":0'))
  ).toBe(true)
})

it("an evicted pod lacks the reason only if it was terminating already", () => {
  const { lines } = runOf({ p: stubborn }, 60_000, [pressure])
  expect(violates("kubelet.evicted-pod-failed", replaced(lines, '"reason":"Evicted"', '"other":""'))).toBe(true)
})

it("a pod with a reason may be Succeeded after a shutdown, but not after an eviction", () => {
  const { lines } = runOf({ p: stubborn }, 60_000, [pressure])
  const isWrong = (from, to) => violates("kubelet.failure-reason-correct", replaced(lines, from, to))
  expect(isWrong('"phase":"Failed"', '"phase":"Succeeded"')).toBe(true)
  expect(isWrong('"reason":"Evicted"', '"reason":"DeadlineExceeded"')).toBe(true)
})

it("a mirror pod's restart count falls only after its manifest has changed", () => {
  const kill = { id: 1, at_ms: 30_000, type: "containers.kill", machine: "worker-1" }
  const refusal = {
    id: 2,
    at_ms: 39_000,
    type: "request.fail",
    process: "kubelet/worker-1",
    verb: "delete",
    resource: "pods",
    nth: 1,
    outcome: "error",
    duration_ms: 0
  }
  const second = manifest(40_000, withMain({ args: ["--port=9000"] }))
  const { lines } = runOf({}, 70_000, [kill, refusal], [manifest(5_000, withMain()), second])
  const unchanged = lines.filter(({ event }) => event.operation?.at_ms !== second.at_ms)
  expectNearMiss("static-pod-started-over", violates("kubelet.restart-count-monotonic", unchanged)).toBe(true)
})

it("a config error may have another cause, but must not name an object that the pod does not use", () => {
  const { lines } = runOf({ p: withMain({ envFrom: [{ configMapRef: { name: "absent" } }] }) }, 60_000)
  const isWrong = (message) =>
    violates("kubelet.config-error-names-reference", replaced(lines, 'configmap \\"absent\\"', message))
  expect([isWrong("a file was"), isWrong('configmap \\"other\\"')]).toEqual([false, true])
})

it("a container is killed without a stop request only if the runtime was down during the termination", () => {
  const afterCrashAt = (at_ms) => {
    const crash = { id: 1, at_ms, type: "process.crash", process: "container-runtime/worker-1", restart_ms: 1_000 }
    const { lines } = runOf({ p: stubborn }, 150_000, [crash], [deletion(60_000)])
    const unrequested = without(without(lines, "container.stopping"), "container.killed")
    return violates("container-runtime.sigkill-after-grace-period", unrequested)
  }
  expectNearMiss("failed-stop", [afterCrashAt(61_000), afterCrashAt(30_000)]).toEqual([false, true])
})

it("a pod waits for a preemption only until the victim has stopped", () => {
  const late = { at_ms: 31_000, type: "pod.create", name: "late", spec: withMain() }
  const events = runOf({ p: requesting("3") }, 90_000, [], [manifest(30_000, requesting("3")), late])
  expect(events("podWorker.preempted")).toHaveLength(1)
  const isLate = (delay_ms) =>
    violates("kubelet.admission-prompt", delayed(events.lines, events("podWorker.started").at(-1), delay_ms))
  expectNearMiss("preemption-in-progress", [isLate(3_000), isLate(29_000)]).toEqual([false, true])
  const startsLate = (delay_ms) =>
    violates("kubelet.image-pulled-promptly", delayed(events.lines, events("container.created").at(-1), delay_ms))
  expect([startsLate(3_000), startsLate(29_000)]).toEqual([false, true])
})

it("a pod that gets an ephemeral container before its pull has ended must still start", () => {
  const ephemeralContainers = [{ name: "debugger", image: "web:1" }]
  const debug = patch("pods", "p", { spec: { ephemeralContainers } }, { subresource: "ephemeralcontainers" })
  const events = runOf({ p: withMain() }, 90_000, [], [session(5_100, debug)])
  const debugged = events("object.updated", "pods").find(({ event }) => event.object.spec.ephemeralContainers)
  expect(debugged.seq).toBeLessThan(events("image.pulled")[0].seq)
  const startsLate = (delay_ms) =>
    violates("kubelet.container-started-promptly", delayed(events.lines, events("container.created")[0], delay_ms))
  expect([startsLate(3_000), startsLate(60_000)]).toEqual([false, true])
})

it("a static pod waits for no live read of the Node once every pod with a selector is admitted", () => {
  const p = withMain({}, { nodeSelector: { "kubernetes.io/hostname": "worker-1" } })
  const events = runOf({ p }, 200_000, [], [manifest(30_000, withMain())])
  const { entity } = events("podWorker.started").at(-1)
  const ignored = events.lines.filter((line) => line.entity !== entity && line.event.podUid !== entity)
  expect(violates("kubelet.static-pods-start-without-api", ignored)).toBe(true)
})

it("a restart waits for the sync after its back-off, and no longer", () => {
  const events = runOf({ p: withMain({ image: "job:1", args: ["--run-ms=1000", "--exit-code=1"] }) }, 75_000)
  const afterExit = events.lines.find(({ seq }) => seq > events("container.exited")[1].seq)
  const isLate = (delay_ms) =>
    violates(
      "kubelet.container-started-promptly",
      delayed(events.lines, events("container.created")[2], delay_ms, afterExit)
    )
  expectNearMiss("crash-loop-back-off", [isLate(3_000), isLate(30_000)]).toEqual([false, true])
})

it("that sync is counted from the end of a postStart hook that outlasts its container", () => {
  const lifecycle = { postStart: { sleep: { seconds: 25 } } }
  const events = runOf(
    { p: withMain({ image: "job:1", args: ["--run-ms=1000", "--exit-code=1"], lifecycle }) },
    150_000
  )
  const afterExit = events.lines.find(({ seq }) => seq > events("container.exited")[1].seq)
  const restart = events("container.created")[2]
  const hookEnd_ms = events("container.started")[1].at_ms + 25_000
  const isLate = (wait_ms) =>
    violates(
      "kubelet.container-started-promptly",
      delayed(events.lines, restart, hookEnd_ms + wait_ms - restart.at_ms, afterExit)
    )
  expect([isLate(15_000), isLate(40_000)]).toEqual([false, true])
})

it("a user may write a wrong Lease or replace a Node's taints, and a component must not", () => {
  const lease = create("leases", named("other", { spec: {} }), { namespace: "kube-node-lease" })
  const setTaints = (taints) => patch("nodes", "worker-1", { spec: { taints } })
  const taint = {
    at_ms: 8_000,
    type: "node.taint",
    node: "worker-1",
    key: "a.test/one",
    effect: "NoSchedule",
    present: true
  }
  const { lines } = runOf({}, 20_000, [], [taint, session(10_000, lease, setTaints([]))])
  expect(violates("kubelet.lease-renewed", byAnother(lines))).toBe(true)
  expect(violates("node-lifecycle.user-taint-preserved", byAnother(lines))).toBe(true)
})

it("only a user may remove a PVC in use, and its volume is mounted then only if it was bound", () => {
  const claims = "persistentvolumeclaims"
  const claim = (storageClassName) => create(claims, named("data", { spec: { ...claimSpec, storageClassName } }))
  const spec = withMain({ volumeMounts: [{ name: "data", mountPath: "/data" }] }, onNode)
  const given = [session(10_000, claim("immediate")), { at_ms: 30_000, type: "pod.create", name: "p", spec }]
  const runWith = (...later) => runOf({}, 70_000, [], [...given, ...later], { hasStorage: true })
  const [mounted] = runWith()("volume.mounted")
  const { checked, lines } = runWith(session(mounted.at_ms - 50, ...removeByForce(claims, "data"), claim("absent")))
  expect(checked("storage.claim-in-use-not-removed")).toBe(0)
  expect(violates("storage.claim-in-use-not-removed", byAnother(lines))).toBe(true)
  expect(violates("kubelet.mounts-only-bound-claims", replaced(lines, '"Bound"', '"Pending"'))).toBe(true)
})

it("a pod that is admitted long after its volume's attachment waits for the Node's next status, and no longer", () => {
  const claim = create(
    "persistentvolumeclaims",
    named("data", { spec: { ...claimSpec, storageClassName: "immediate" } })
  )
  const spec = withMain({ volumeMounts: [{ name: "data", mountPath: "/data" }] }, onNode)
  const hold = {
    id: 1,
    at_ms: 29_000,
    type: "watch.hold",
    process: "kubelet/worker-1",
    resource: "pods",
    duration_ms: 50_000
  }
  const given = [session(10_000, claim), { at_ms: 30_000, type: "pod.create", name: "p", spec }]
  const events = runOf({}, 100_000, [hold], given, { hasStorage: true })
  const [mounted] = events("volume.mounted")
  const took_ms = mounted.at_ms - events("podWorker.started")[0].at_ms
  const isLate = (after_ms) =>
    violates("kubelet.volumes-mounted-promptly", delayed(events.lines, mounted, after_ms - took_ms))
  expectNearMiss("volume-back-off", [isLate(20_000), isLate(30_000)]).toEqual([false, true])
})

it("an eviction follows the end of the pressure if the runtime was paused, but not long after that pause", () => {
  const pause = {
    id: 2,
    at_ms: 29_000,
    type: "process.pause",
    process: "container-runtime/worker-1",
    duration_ms: 20_000
  }
  const events = runOf({ p: withMain() }, 60_000, [{ ...pressure, duration_ms: 11_000 }, pause])
  const [observed] = events("shortage.observed")
  expect(observed.at_ms).toBeGreaterThan(41_000)
  expectNearMiss(
    "stale-usage",
    violates("kubelet.eviction-needs-pressure", delayed(events.lines, observed, 10_000))
  ).toBe(true)
})

it("only a mirror pod keeps the condition of a shutdown when it is rejected afterwards", () => {
  const label = (at_ms, team) => session(at_ms, patch("nodes", "worker-1", { metadata: { labels: { team } } }))
  const operations = [
    label(5_000, "a"),
    manifest(8_000, withMain({}, { nodeSelector: { team: "a" } })),
    label(29_000, "b")
  ]
  const events = runOf({}, 240_000, [reboot], operations)
  expect(events("podWorker.rejected")).toHaveLength(1)
  expect(violates("kubelet.failure-reason-correct", replaced(events.lines, "config.mirror", "other"))).toBe(true)
})

it("a sidecar waits for the preStop hook of a container that has exited, but not beyond that hook", () => {
  const initContainers = [{ name: "sidecar", image: "web:1", restartPolicy: "Always" }]
  const main = { image: "job:1", args: ["--run-ms=20000"], lifecycle: { preStop: { sleep: { seconds: 29 } } } }
  const events = runOf({ p: withMain(main, { initContainers }) }, 70_000, [], [deletion(25_000)])
  expect(events("container.stopping")[0].at_ms - events("container.exited")[0].at_ms).toBeGreaterThan(15_000)
  const shorter = replaced(events.lines, '"seconds":29', '"seconds":10')
  expect(violates("kubelet.sidecar-stopped-promptly", shorter)).toBe(true)
})

it("a sidecar waits for the whole grace period only after a failed stop", () => {
  const initContainers = [{ name: "sidecar", image: "web:1", args: ["--port=9000"], restartPolicy: "Always" }]
  const p = withMain({ args: ["--stop-ms=5000"] }, { initContainers })
  const crash = { id: 1, at_ms: 31_000, type: "process.crash", process: "container-runtime/worker-1", restart_ms: 100 }
  const events = runOf({ p }, 90_000, [crash], [deletion(30_000)])
  expect(events("container.stopping")[1].at_ms).toBeGreaterThanOrEqual(60_000)
  const undisturbed = events.lines.filter(
    ({ at_ms, event }) => at_ms < 31_000 || !/^(process|fault)\./.test(event.type)
  )
  expect(violates("kubelet.sidecar-stopped-promptly", undisturbed)).toBe(true)
})

it("an eviction waits for a postStart hook, but not for one that has ended", () => {
  const p = withMain({ lifecycle: { postStart: { sleep: { seconds: 50 } } } }, { terminationGracePeriodSeconds: 60 })
  const events = runOf({ p }, 70_000, [{ ...pressure, duration_ms: 11_000 }])
  expect(events("podWorker.terminating")[0].at_ms - events("shortage.evicted")[0].at_ms).toBeGreaterThan(15_000)
  expect(violates("kubelet.pressure-relieved", replaced(events.lines, '"seconds":50', '"seconds":1'))).toBe(true)
})

it("a static pod that returns has new victims, which must be needed too", () => {
  const slowToStop = (cpu) => withMain({ args: ["--stop-ms=5000"], resources: { requests: { cpu } } })
  const pods = { p: slowToStop("1900m"), q: requesting("1800m"), small: requesting("100m") }
  const removal = { at_ms: 45_000, type: "manifest.remove", name: "agent", node: "worker-1" }
  const next = { at_ms: 50_000, type: "pod.create", name: "next", spec: requesting("2") }
  const operations = [
    manifest(30_000, requesting("3")),
    deletion(31_000, "q"),
    removal,
    next,
    manifest(60_000, requesting("3"))
  ]
  const events = runOf(pods, 80_000, [], operations)
  const preemptions = events("podWorker.preempted")
  expect(preemptions).toHaveLength(2)
  const small = events("podWorker.started").find(({ event }) => event.pod === "small").entity
  expect(
    violates("kubelet.preemption-victims-minimal", edited(events.lines, preemptions[1], { victims: [small] }))
  ).toBe(true)
})
