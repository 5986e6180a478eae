/** The explanations that `show --why` prints. */
import { describe, expect, it } from "vitest"
import type { Line } from "#model/events.ts"
import { changesText } from "#traces/changes.ts"
import { Names } from "#traces/names.ts"
import { explainedRows } from "#traces/timeline.ts"
import { why } from "#traces/why.ts"

const uid = "00000001-0000-4000-8000-000000000000"
const other = "00000002-0000-4000-8000-000000000000"
type Row = readonly [at_ms: number, actor: string, chart: string, entity: string, event: object, cause?: number]
const lined = (...given: ReadonlyArray<Row>): ReadonlyArray<Line> =>
  given.map(([at_ms, actor, chart, entity, event, cause], seq) => ({ seq, at_ms, clock_ms: at_ms, actor, chart, entity,
    event, state: "s", ...(cause === undefined ? {} : { cause }) }) as unknown as Line)
const pod = (of: string, name: string, type: string, revision: number) => ({ type, revision, resource: "pods",
  key: `/registry/pods/default/${name}`, object: { metadata: { uid: of, name, namespace: "default" } } })
const copy = (revision: number, type = "reflector.reported") => ({ type, resource: "pods", resourceVersion: revision })

const lines = lined(
  [0, "machine/cp", "hardware.process", "scheduler/0", { type: "process.started" }],
  [5, "etcd", "pod.pod", uid, pod(uid, "web", "object.created", 7)],
  [5, "etcd", "pod.pod", other, pod(other, "idle", "object.created", 8)],
  [9, "scheduler/0", "informer.reflector", "pods?a=b", copy(7)],
  [10, "scheduler/0", "scheduler.binding", uid, { type: "podBinding.began", pod: "default/web" }, 1],
  [10, "scheduler/0", "scheduler.binding", uid, { type: "podBinding.failed", node: "n" }],
  [11, "scheduler/0", "scheduler.binding", other, { type: "podBinding.began", pod: "default/idle" }],
  [12, "kubelet/n", "client.request", "1.1", { type: "request.sent", verb: "patch", resource: "pods",
    key: "default/web" }],
  [13, "machine/cp", "hardware.process", "scheduler/0", { type: "process.paused" }],
  [14, "etcd/0", "etcd.raft", "etcd/0", { type: "entry.applied", key: "/registry/pods/default/web" }],
  [15, "etcd", "pod.pod", uid, pod(uid, "web", "object.updated", 9)],
  [99, "api-server/0", "etcd.kv", "x", { type: "kv.returned" }]
)
const broke = (entity: string, since_ms: number, more: object = {}) =>
  ({ property: "a pod whose binding failed is queued again", obligation: { entity, since_ms, ...more } })

describe("the refused attempt of a liveness violation", () => {
  const request = (id: string, code: number, fields: object): ReadonlyArray<Row> => [
    [9, "client", "client.request", id, { type: "request.sent", verb: "create", resource: "pods", ...fields }],
    [9, "client", "client.request", id, { type: "request.answered", code }]
  ]
  const eviction = (id: string, code: number, name = "web") =>
    request(id, code, { key: `default/${name}`, subresource: "eviction" })
  const created: ReadonlyArray<Row> = [
    [5, "etcd", "pod.pod", uid, pod(uid, "web", "object.created", 7)],
    [5, "etcd", "pod.pod", other, pod(other, "idle", "object.created", 8)]
  ]
  const stuck = { kind: "liveness", property: "p", message: "default/web is stuck" } as const
  const explained = (...rows: ReadonlyArray<Row>) => why(stuck, lined(...created, ...rows))

  it("is the first of the refusals that last", () => {
    const rows = [429, 201, 429, 429].flatMap((code, i) => eviction(`1.${i}`, code))
    expect(explained(...rows)).toMatchObject({ seq: 7, refused: 7 })
  })
  it.each([
    ["was accepted later", [...eviction("1.1", 429), ...eviction("1.2", 201)]],
    ["met a conflict", eviction("1.1", 409)],
    ["concerns another object", eviction("1.1", 429, "idle")]
  ])("is no request that %s", (_, rows) => {
    expect(explained(...rows)).toMatchObject({ seq: 0, refused: undefined })
  })
  it("may be a scheduling cycle", () => {
    expect(explained([9, "scheduler/0", "scheduler.cycle", "cycle", { type: "scheduling.failed", uid }]).seq).toBe(2)
  })
  it("may be a creation in the sync of a dependent", () => {
    const object = { kind: "ReplicaSet", metadata: { ownerReferences: [{ uid }] } }
    const event = { type: "object.created", resource: "replicasets", key: "/registry/replicasets/default/r", object }
    const creation = request("1.1", 403, { key: "default/", sync: { key: "replicaset:default/r" } })
    expect(explained([6, "etcd", "api-server.object", "r-uid", event], ...creation).seq).toBe(4)
  })
  it("leaves the mark on the start of a deadline", () => {
    const obligation = { entity: uid, since_ms: 5, seq: 0 }
    const { refused, relevant, seq } = why({ ...stuck, obligation }, lined(...created, ...eviction("1.1", 403)))
    expect([seq, refused, relevant.at(-1)?.seq]).toEqual([0, 3, 3])
  })
})

describe("the explanation of a missed deadline", () => {
  it("has the starting event, the entity's events and those of the responsible actor", () => {
    const explained = why(broke(`${uid} at scheduler/0`, 10), lines)
    expect(explained.seq).toBe(5)
    expect(explained.actors).toEqual(["scheduler/0"])
    // Its causal past and the pod's later events, but not those of the other pod or of etcd members.
    expect(explained.lines.map(({ seq }) => seq)).toEqual([1, 4, 5, 7, 8, 10])
  })
  it("finds the object by name, and takes the actors that handled it", () => {
    const explained = why(broke("web on n", 5), lines)
    expect(explained.seq).toBe(1)
    expect(explained.actors).toEqual(["scheduler/0", "kubelet/n"])
  })
  it("starts at the event that the chart or property names", () => {
    expect(why(broke(uid, 10, { actor: "scheduler/0", seq: 4 }), lines)).toMatchObject(
      { seq: 4, actors: ["scheduler/0"] })
  })
  it("is the causal past for a requested or violating event", () => {
    expect(why(broke(uid, 10), lines, 4).lines.map(({ seq }) => seq)).toEqual([1, 4])
    expect(why({ property: "p", seq: 4 }, lines)).toMatchObject({ seq: 4, actors: ["scheduler/0"] })
    expect(why(undefined, lines).seq).toBe(11)
  })
})

describe("names", () => {
  const names = new Names()
  for (const line of lines) names.onEvent(line)
  it("follow uids in messages, and replace them in rows", () => {
    expect(names.beside(`${uid} is late`)).toBe(`${uid} (pods/default/web) is late`)
    expect(explainedRows(lines.slice(4, 5), 4, names)[1])
      .toBe("     4    0.010 s  scheduler/0  podBinding.began  pods/default/web  [s]  ✗")
  })
})

describe("the relevant events", () => {
  const heartbeats = Array.from({ length: 300 }, (_, i): Row =>
    [20 + i, "etcd/0", "etcd.raft", "etcd/0", { type: "entry.applied", index: i }, 3 + i])
  const updates = Array.from({ length: 40 }, (_, i): Row =>
    [400 + i, "etcd", "pod.pod", uid, pod(uid, "web", "object.updated", 9 + i), 303 + i])
  const operation = { type: "operation.invoked", operation: { type: "pod.create", name: "web" } }
  const long = lined(
    [1, "world", "run.operation", "0", operation],
    [5, "etcd", "pod.pod", uid, pod(uid, "web", "object.created", 7)],
    [5, "etcd", "pod.pod", other, pod(other, "idle", "object.created", 8)],
    [9, "machine/n", "hardware.process", "kubelet/m", { type: "process.crashed" }],
    ...heartbeats, ...updates)
  const { lines: past, relevant } = why({ property: "p", message: "pod web is Failed", seq: 343 }, long)

  it("are the operations and the object's latest changes, without heartbeats and other objects", () => {
    expect(past.length).toBeGreaterThan(300)
    expect(relevant.length).toBeLessThanOrEqual(20)
    expect(relevant.slice(0, 2).map(({ seq }) => seq)).toEqual([0, 1])
    expect(relevant.slice(-3).map(({ seq }) => seq)).toEqual([341, 342, 343])
    expect(relevant.slice(1).filter(({ entity }) => entity !== uid)).toEqual([])
  })
  it("are none in an empty trace", () => {
    expect(why(undefined, []).relevant).toEqual([])
  })
})

it("describes an update by its changed fields", () => {
  const version = (phase: string, ready: string, more: object) => ({
    metadata: { resourceVersion: phase, ...more }, status: { conditions: [{ type: "Ready", status: ready }], phase }
  })
  expect(changesText(version("Running", "True", { finalizers: ["a"] }), version("Failed", "False", { labels: {} })))
    .toBe("labels set, finalizers removed, status.phase Running → Failed, status.conditions.Ready.status True → False")
})

it("has the history of an object that the violation names, although that is not in its causal past", () => {
  const seqs = (message) => why({ property: "", seq: 10, message }, lines).lines.map(({ seq }) => seq)
  expect(seqs("expected false for Pod default/idle")).toContain(2)
  expect(seqs("expected false")).not.toContain(2)
})
