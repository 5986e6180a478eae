/** What the checks allow of a kubelet's rejections in simulated runs. The nearest wrong behaviour must fail. */
import { expect, it } from "vitest"
import { create, held, named, patch, remove, strategic } from "#harness/generate/sessions/steps.ts"
import { replaced, runOf, violates } from "#properties/testing/kubelet-run.ts"

const session = (at_ms, ...steps) => ({ at_ms, type: "api.session", topic: "test", steps })
const withMain = (fields, spec = {}) => ({ containers: [{ name: "main", image: "web:1", ...fields }], ...spec })
const requesting = (cpu, spec) => withMain({ resources: { requests: { cpu } } }, spec)
const deletion = (at_ms, name) => ({ at_ms, type: "pod.delete", name })

it("a rejected pod counts against the capacity only once it is being deleted", () => {
  const large = named("large", { spec: requesting("5", { nodeName: "worker-1" }) }, held)
  const small = { at_ms: 20_500, type: "pod.create", name: "small", spec: requesting("1", { nodeName: "worker-1" }) }
  const events = runOf({}, 30_000, [], [session(10_000, create("pods", large)), deletion(20_000, "large"), small])
  expect(events("podWorker.rejected").map(({ event }) => event.pod)).toEqual(["large", "small"])
  expect(violates("kubelet.rejection-justified", replaced(events.lines, "deletionTimestamp", "other"))).toBe(true)
})

it("a rejection may name the request from before a resize, but none that the pod never had", () => {
  const pause = { id: 1, at_ms: 4_000, duration_ms: 10_000, type: "process.pause", process: "kubelet/worker-1" }
  const resize = patch("pods", "p", { spec: requesting("3") }, { ...strategic, subresource: "resize" })
  const { lines } = runOf({ p: requesting("5", { nodeName: "worker-1" }) }, 30_000, [pause], [session(10_000, resize)])
  const { object: failed } = lines.find(({ event }) => event.object?.status?.phase === "Failed").event
  expect(failed.spec.containers[0].resources.requests.cpu).toBe("3")
  expect(failed.status.message).toContain("requested: 5000")
  expect(violates("kubelet.failure-reason-correct", replaced(lines, "requested: 5000", "requested: 5500"))).toBe(true)
})

it("a rejected pod may lack its reason only while its phase is withheld", () => {
  const { lines } = runOf({ p: requesting("5", { nodeName: "worker-1" }) }, 20_000)
  const unexplained = replaced(lines, '"reason":"OutOfcpu"', '"other":""')
  const isWrong = (phase) => violates("kubelet.failure-reason-correct", replaced(unexplained, '"Failed"', `"${phase}"`))
  expect([isWrong("Pending"), isWrong("Failed")]).toEqual([false, true])
})

it("a pod may be rejected for the host port of a pod whose worker has yet to start, but not for a free port", () => {
  const onPort = (hostPort) => withMain({ ports: [{ containerPort: 8080, hostPort }] }, { nodeName: "worker-1" })
  const second = { at_ms: 20_000, type: "pod.create", name: "second", spec: onPort(29_007) }
  const first = { ...second, name: "first" }
  const events = runOf({}, 21_000, [], [first, second])
  const [started] = events("podWorker.started")
  const unstarted = events.lines.filter(
    ({ actor, entity, event }) => actor === "etcd" || (entity !== started.entity && event.podUid !== started.entity)
  )
  const onOtherPort = unstarted.map((line) =>
    line.entity === started.entity ? replaced(line, "29007", "29008") : line
  )
  expect(events("podWorker.rejected")).toHaveLength(1)
  expect([unstarted, onOtherPort].map((lines) => violates("kubelet.rejection-justified", lines))).toEqual([false, true])
})

it("a rejected pod that the API has removed counts only until the kubelet forgets it", () => {
  const bound = (name, cpu, metadata) =>
    create("pods", named(name, { spec: requesting(cpu, { nodeName: "worker-1" }) }, metadata))
  const hold = {
    id: 1,
    at_ms: 19_000,
    type: "watch.hold",
    process: "kubelet/worker-1",
    resource: "pods",
    duration_ms: 3_000
  }
  const changes = session(
    20_000,
    remove("pods", "large"),
    bound("small", "1"),
    patch("pods", "large", { metadata: { finalizers: null } })
  )
  const events = runOf({}, 30_000, [hold], [session(10_000, bound("large", "5", held)), changes])
  const [, rejected] = events("podWorker.rejected")
  expect(events("object.deleted", "pods")[0].seq).toBeLessThan(rejected.seq)
  const [forgotten] = events("podWorker.forgotten")
  const before = events.lines.filter(({ seq }) => seq < rejected.seq)
  expect(violates("kubelet.rejection-justified", [...before, forgotten, { ...rejected, seq: forgotten.seq + 1 }])).toBe(
    true
  )
})
