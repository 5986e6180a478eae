/** Kubelet behaviour from upstream's source, in small runs that also check all charts and properties. */
import { expect, it } from "vitest"
import { podOf, runOf } from "#properties/testing/kubelet-run.ts"

it("a pod shows ImagePullBackOff from the first sync after a failed pull until the next pull", () => {
  const events = runOf({ p: podOf("missing/web:1") }, 120_000)
  const reasons = events("object.updated", "pods").map(({ at_ms, event }) =>
    ({ at_ms, reason: event.object.status.containerStatuses?.[0].state.waiting.reason }))
  const first = reasons.findIndex(({ reason }) => reason === "ImagePullBackOff")
  expect(reasons.slice(first - 1, first + 2).map(({ reason }) => reason))
    .toEqual(["ErrImagePull", "ImagePullBackOff", "ErrImagePull"])
  const failed_ms = events("containerStatus.pullFailed").findLast(({ at_ms }) => at_ms < reasons[first]!.at_ms).at_ms
  expect(reasons[first]!.at_ms - failed_ms).toBeGreaterThanOrEqual(10_000)
  expect(reasons[first]!.at_ms - failed_ms).toBeLessThan(15_500)
})

it("a crash loop restarts up to half of its back-off late", () => {
  const events = runOf({ p: podOf("crasher:1", {}, ["--run-ms=100"]) }, 150_000)
  const [starts, exits] = [events("container.started"), events("container.exited")]
  const ratios = [10_000, 20_000, 40_000].map((delay_ms, i) => (starts[i + 2].at_ms - exits[i + 1].at_ms) / delay_ms)
  expect(Math.min(...ratios)).toBeGreaterThanOrEqual(1)
  expect(Math.max(...ratios)).toBeGreaterThan(1.1)
  expect(Math.max(...ratios)).toBeLessThan(1.55)
})

it("each queued pull of an image is made, even after the image has arrived", () => {
  const events = runOf({ p: podOf("web:1"), q: podOf("web:1"), r: podOf("web:1") }, 30_000)
  expect(events("image.pulled")).toHaveLength(3)
  expect(events("container.started")).toHaveLength(3)
})

it("a pod that selects kubernetes.io/os and kubernetes.io/arch runs", () => {
  const nodeSelector = { "kubernetes.io/os": "linux", "kubernetes.io/arch": "amd64" }
  expect(runOf({ p: podOf("web:1", { nodeSelector }) }, 20_000)("container.started")).toHaveLength(1)
})

it("the first periodic Node status after a change has jitter, and the next one has none", () => {
  const posts = runOf({}, 780_000)("nodeStatus.posted")
  const [changed, first, second] =
    posts.slice(posts.findLastIndex(({ event }) => event.changed)).map((one) => one.at_ms)
  expect(Math.abs(first - changed - 305_000)).toBeGreaterThan(10_000)
  expect(Math.abs(second - first - 305_000)).toBeLessThan(10_000)
})

it("a pod fails with DeadlineExceeded after its activeDeadlineSeconds", () => {
  const events = runOf({ p: podOf("web:1", { activeDeadlineSeconds: 20 }) }, 40_000)
  expect(Math.round(events("container.stopping")[0].at_ms / 1000)).toBe(25)
  expect(events("object.updated", "pods").at(-1).event.object.status)
    .toMatchObject({ phase: "Failed", reason: "DeadlineExceeded" })
  expect(events.checked("kubelet.active-deadline-enforced")).toBeGreaterThan(0)
})

it("evictions pause when hard pressure ends within the soft threshold's grace period", () => {
  const pressure = { type: "machine.pressure", machine: "worker-1", resource: "pid" }
  const events = runOf({}, 70_000, [{ ...pressure, id: 1, at_ms: 15_000, duration_ms: 10_000 },
    { ...pressure, id: 2, at_ms: 16_000, isSoft: true }])
  expect(events("shortage.observed").map(({ state }) => state)).toEqual(["short", "scarce"])
  expect(events("shortage.lasted")).toHaveLength(1)
})

it("an evicted pod is Succeeded if its container exits with 0, and Failed otherwise", () => {
  const events = runOf({ p: podOf("web:1"), q: podOf("stubborn:1") }, 60_000,
    [{ type: "machine.pressure", machine: "worker-1", resource: "pid", id: 1, at_ms: 30_000 }])
  const [p, q] = ["p", "q"].map((name) => events("object.updated", "pods")
    .findLast(({ event }) => event.object.metadata.name === name).event.object.status)
  expect([p.phase, p.reason, q.phase, q.reason]).toEqual(["Succeeded", undefined, "Failed", "Evicted"])
  expect(p.conditions).toContainEqual(expect.objectContaining({ type: "DisruptionTarget" }))
})

it("disk pressure evicts the pods, and their images are then removed", () => {
  const events = runOf({ p: podOf("web:1"), q: podOf("web:2") }, 460_000,
    [{ type: "machine.pressure", machine: "worker-1", resource: "disk", id: 1, at_ms: 30_000 }])
  expect(events("shortage.evicted")).toHaveLength(2)
  expect(events("image.removed")).toHaveLength(2)
  for (const id of ["kubelet.eviction-rank-and-grace-period", "kubelet.unused-images-collected",
    "container-runtime.image-removal-justified"]) expect(events.checked(id), id).toBe(2)
})

it("sidecars stop after the regular container, in reverse order", () => {
  const initContainers = ["first", "second"].map((name, i) =>
    ({ name, image: "web:1", args: [`--port=${9000 + i}`], restartPolicy: "Always" }))
  const events = runOf({ p: podOf("web:1", { initContainers }) }, 60_000, [],
    [{ at_ms: 40_000, type: "pod.delete", name: "p" }])
  const names = new Map(events("container.started").map(({ entity, event }) => [entity, event.name]))
  expect(events("container.stopping").map(({ entity }) => names.get(entity))).toEqual(["main", "second", "first"])
  expect(events.checked("kubelet.sidecar-stopped-promptly")).toBeGreaterThan(0)
})

it("a static pod that does not fit preempts the smallest pod that suffices", () => {
  const requesting = (cpu: string) =>
    ({ containers: [{ name: "main", image: "web:1", resources: { requests: { cpu } } }] })
  const events = runOf({ p: requesting("2500m"), q: requesting("1500m") }, 60_000, [],
    [{ at_ms: 30_000, type: "manifest.write", name: "agent", node: "worker-1", spec: requesting("1") }])
  expect(events("container.exited").map(({ event }) => event.pod)).toEqual(["q"])
  expect(events.checked("kubelet.preemption-victims-minimal")).toBe(1)
})
