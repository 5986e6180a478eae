/** What the checks allow because Kubernetes' kubelet does it. The same events without their cause must fail. */
import { expect, it } from "vitest"
import { properties } from "#properties/all.ts"
import { Monitors } from "#properties/harness/engine/check/monitors.ts"
import { create, named, patch, remove, strategic } from "#properties/harness/engine/generators/sessions/steps.ts"
import { podOf, runOf } from "#properties/testing/kubelet-run.ts"

const violates = (id, lines) => {
  const monitors = new Monitors(properties.filter((property) => property.id === id))
  return lines.some((line) => monitors.onEvent([line]).some((broken) => broken.id === id))
}
const replaced = (lines, from, to) => JSON.parse(JSON.stringify(lines).replaceAll(from, to))
const edited = (lines, chosen, fields) =>
  lines.map((line) => (line === chosen ? { ...line, event: { ...line.event, ...fields } } : line))
const without = (lines, prefix) => lines.filter(({ event }) => !event.type.startsWith(prefix))
const session = (at_ms, ...steps) => ({ at_ms, type: "api.session", topic: "test", steps })
const withMain = (fields, spec = {}) => ({ containers: [{ name: "main", image: "web:1", ...fields }], ...spec })
const manifest = (at_ms, spec) => ({ at_ms, type: "manifest.write", name: "agent", node: "worker-1", spec })
const reboot = { id: 1, at_ms: 30_000, type: "machine.reboot", machine: "worker-1" }

it("a deletion waits for a postStart hook, but not for one that has ended", () => {
  const p = withMain({ lifecycle: { postStart: { sleep: { seconds: 29 } } } })
  const events = runOf({ p }, 60_000, [], [{ at_ms: 20_000, type: "pod.delete", name: "p", gracePeriodSeconds: 1 }])
  expect(events("container.stopping")[0].at_ms - events("container.started")[0].at_ms).toBeGreaterThanOrEqual(29_000)
  expect(violates("kubelet.grace-period-enforced", replaced(events.lines, '"seconds":29', '"seconds":1'))).toBe(true)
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
  const requesting = (cpu) => withMain({ resources: { requests: { cpu } } })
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
  expect(violates("pod.phase-monotonic", replaced(events.lines, "config.mirror", "other"))).toBe(true)
})

it("only a mirror pod is deleted by its name", () => {
  const removal = { at_ms: 20_000, type: "manifest.remove", name: "agent", node: "worker-1" }
  const { lines } = runOf({}, 40_000, [], [manifest(5_000, withMain()), removal])
  expect(violates("pod.kubelet-deletes-by-uid", replaced(lines, "config.mirror", "other"))).toBe(true)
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
