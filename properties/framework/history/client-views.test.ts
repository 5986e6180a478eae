import { describe, expect, it } from "vitest"
import { make as makeInformers } from "#impl/informer.ts"
import { generateRun } from "#harness/generate.ts"
import { Run, run } from "#harness/run.ts"
import { History, isChange } from "#properties/framework/history.ts"
import { caughtUp_ms, reported_ms, viewLag_ms } from "#properties/framework/history/bounds.ts"
import { setsOf } from "#properties/framework/history/committed-sets.ts"
import { always } from "#properties/framework/property.ts"
import { Commits, lined, nodeOf, podOf } from "#properties/testing/history.ts"
import { smallRun } from "#properties/testing/small-run.ts"

/** A trace in which a scheduler writes pods, while a user changes them and the label of a node. */
class Trace {
  commits = new Commits()
  given = [[0, "world", { type: "run.started", schedulers: 1, controllerManagers: 1 }]]
  requests = 0

  constructor(client = "scheduler/0", writer = "kube-scheduler") {
    this.client = client
    this.writer = writer
  }
  add(at_ms, event, actor = "world", entity = undefined) {
    this.given.push([at_ms, actor, event, entity])
    return this
  }
  label(at_ms, label) {
    this.given.push(this.commits.put(at_ms, "nodes", { ...nodeOf("n"), label }))
    return this
  }
  pod(at_ms, name, writer = "kubectl") {
    const [, actor, event, entity] = this.commits.put(at_ms, "pods", podOf(name, name))
    return this.add(at_ms, { ...event, writer }, actor, entity)
  }
  send(at_ms, name, incarnation = 1) {
    this.request = `${incarnation}.${++this.requests}`
    const event = { type: "request.sent", verb: "create", resource: "pods", key: `default/${name}` }
    return this.add(at_ms, event, this.client, this.request)
  }
  write(at_ms, name, incarnation = 1) {
    return this.send(at_ms, name, incarnation).pod(at_ms, name, this.writer)
  }
  answer(at_ms) {
    return this.add(at_ms, { type: "request.answered", code: 201 }, this.client, this.request)
  }
  fault(from_ms, to_ms, fault) {
    return this.add(from_ms, { type: "fault.injected", fault: { id: 1, ...fault } }).add(to_ms, {
      type: "fault.ended",
      fault: { id: 1, ...fault }
    })
  }
  /** The views of the last event. */
  views(options = undefined) {
    const history = new History()
    const lines = lined(this.given.toSorted((a, b) => a[0] - b[0]))
    for (const line of lines) history.onEvent(line)
    return history.views.of(lines.at(-1), options)
  }
  labels(options = undefined) {
    return this.views(options)
      .versions("nodes", "n")
      .map((node) => node?.label)
  }
}
const relabelled = (...client) => new Trace(...client).label(1_000, "a").label(20_000, "b")
const late_ms = 20_000 + viewLag_ms + 1

describe("the views of a write", () => {
  it("lag by a bounded time", () => {
    expect(relabelled().write(20_100, "p").labels()).toEqual(["b", "a"])
    expect(relabelled().write(late_ms, "p").labels()).toEqual(["b"])
    expect(relabelled().write(late_ms, "p").labels({ decidedSince_ms: 2_000 })).toEqual(["b", "a", undefined])
  })

  it.each([
    ["renews its Lease", Array.from({ length: 24 }, (_, i) => [2_000 * (i + 1), "x"]), ["b"]],
    ["has missed its renewals", [[18_000, "x"]], ["b", "a"]],
    ["has just renewed again", [18_000, 49_000].map((at_ms) => [at_ms, "x"]), ["b", "a"]],
    [
      "has a successor",
      [
        [18_000, "x"],
        [49_000, "y"]
      ],
      ["b"]
    ],
    ["has released its Lease", [[18_000, ""]], ["b"]]
  ])("in a recording whose leader %s", (_, renewals, labels) => {
    const trace = relabelled()
    trace.given.shift()
    for (const [at_ms, holderIdentity] of [[0, "x"], ...renewals]) {
      const metadata = { name: "kube-scheduler", namespace: "kube-system", uid: "lease" }
      trace.given.push(trace.commits.put(at_ms, "leases", { metadata, spec: { holderIdentity } }))
    }
    expect(trace.pod(50_000, "p").labels()).toEqual(labels)
  })

  it("date from the request, however late it commits", () => {
    expect(relabelled().send(10_000, "p").pod(90_000, "p", "kube-scheduler").labels()).toEqual(["a"])
  })

  it("date from the first of several requests without a break", () => {
    const trace = relabelled()
    for (let at_ms = 19_000; at_ms < 30_000; at_ms += 100) trace.send(at_ms, "other")
    expect(trace.write(30_000, "p").labels()).toEqual(["b", "a"])
  })

  it("date from the first write of an external process's long sync, despite a short stall", () => {
    const stalled = (writes, stall_ms) => {
      const trace = relabelled("user/external", "external/mine")
      for (let sent = 0; sent < writes; sent++) trace.send(19_000 + 200 * sent, "other")
      return trace.write(19_000 + 200 * (writes - 1) + stall_ms, "p").labels()
    }
    expect(stalled(60, 2_900)).toEqual(["b", "a"])
    expect(stalled(60, 3_100)).toEqual(["b"])
    expect(stalled(40, 600)).toEqual(["b"])
  })

  it("date from a slow request that an external process has just waited for", () => {
    const waited = () => relabelled("user/external", "external/mine").send(19_000, "other").answer(30_000)
    expect(waited().write(30_001, "p").labels()).toEqual(["b", "a"])
    expect(waited().write(31_000, "p").labels()).toEqual(["b"])
  })

  it.each([
    [{ type: "watch.hold", process: "scheduler/0" }, true],
    [{ type: "watch.hold", process: "scheduler/0", resource: "pods" }, false],
    [{ type: "watch.hold", process: "api-server/0" }, true],
    [{ type: "process.pause", process: "controller-manager/0" }, false],
    [{ type: "network.partition", from: ["cp-0"], to: ["cp-1", "worker-1"] }, true],
    [{ type: "network.partition", from: ["cp-0"], to: ["worker-1"] }, false]
  ])("stay behind during %j: %s", (fault, isBehind) => {
    const faulty = () => relabelled().fault(15_000, 60_000, fault)
    expect(faulty().write(60_001, "p").labels()).toEqual(isBehind ? ["b", "a"] : ["b"])
    expect(
      faulty()
        .write(70_000 + caughtUp_ms, "p")
        .labels()
    ).toEqual(["b"])
  })

  it("stay behind while an external process is stopped", () => {
    const stopped = relabelled("user/external", "external/mine")
      .add(15_000, { type: "operator.interrupted", cause: "SIGSTOP" })
      .add(30_000, { type: "operator.continued", cause: "SIGSTOP" })
    expect(stopped.write(30_001, "p").labels()).toEqual(["b", "a"])
  })

  it("are no older than the oldest list that a new process was sent", () => {
    const restarted = (...revisions) => {
      const trace = relabelled()
        .fault(15_000, 60_000, { type: "watch.hold", process: "api-server/0" })
        .add(30_000, { type: "process.started", process: "scheduler/0" })
      for (const revision of revisions) {
        trace.add(31_000, { type: "read.requested", agent: "kube-scheduler", resource: "nodes" }, "api-server/0")
        trace.add(31_000, { type: "read.served", revision }, "api-server/0")
      }
      return trace.write(60_001, "p", 2).labels()
    }
    expect(restarted(3)).toEqual(["b"])
    expect(restarted(3, 2)).toEqual(["b", "a"])
  })

  it("combine the states of resources independently", () => {
    const views = relabelled().pod(20_001, "q").write(20_100, "p").views()
    const seen = []
    const result = views.allow({ nodes: {}, pods: {} }, ({ nodes, pods }) => {
      seen.push(`${nodes.named("n").label} ${pods.all().length}`)
      return seen.at(-1)
    })
    expect(seen).toEqual(["b 1", "b 0", "a 1", "a 0"])
    expect(result).toBe("b 1")
    expect(views.allow({ nodes: {} }, ({ nodes }) => nodes.named("n").label === "a" || "no")).toBe(true)
    expect(views.allow({ nodes: { atLeast: 3 } }, ({ nodes }) => nodes.named("n").label === "a" || "no")).toBe("no")
  })

  it("include the acknowledged writes of the same process on request", () => {
    const canLackOwn = (trace) =>
      trace.views().allow({ pods: { withOwnWrites: true } }, ({ pods }) => pods.get("own") === undefined)
    const written = () => new Trace().pod(10_000, "q").write(10_001, "own")
    expect(canLackOwn(written().write(10_003, "p"))).toBe(true)
    expect(canLackOwn(written().answer(10_002).write(10_003, "p", 2))).toBe(true)
    const acknowledged = written().answer(10_002).write(10_003, "p")
    expect(canLackOwn(acknowledged)).toBe(false)
    const lacksOther = ({ pods }) => pods.get("q") === undefined && pods.get("own") !== undefined
    expect(acknowledged.views().allow({ pods: { withOwnWrites: true } }, lacksOther)).toBe(true)
  })

  it("may have the acknowledged writes of the same process ahead of the watch, but no others", () => {
    const canBeAhead = (trace) =>
      trace.views().allow({ pods: {} }, ({ pods }) => pods.get("q") === undefined && pods.get("own") !== undefined)
    const written = () => new Trace().pod(10_000, "q").write(10_001, "own")
    expect(canBeAhead(written().answer(10_002).write(10_003, "p"))).toBe(true)
    expect(canBeAhead(written().write(10_003, "p"))).toBe(false)
    expect(canBeAhead(written().answer(10_002).write(10_003, "p", 2))).toBe(false)
    expect(canBeAhead(new Trace().pod(10_000, "q").pod(10_001, "own").write(10_003, "p"))).toBe(false)
  })

  it("are not all tried if they are very many", () => {
    const trace = new Trace()
    for (let i = 0; i < 50; i++) trace.label(10_000, i).pod(10_000, `q${i}`)
    const views = trace.write(10_001, "p").views()
    expect(views.allow({ nodes: {}, pods: {} }, () => "no")).toEqual({ name: "too-many-views" })
    expect(views.allow({ nodes: {}, pods: { only: ({ metadata }) => metadata.name === "q7" } }, () => "no")).toBe("no")
  })
})

/** Compares the bounds with what the simulated informers report, which the views never read. */
const containsCaches = always(
  "test.views-contain-caches",
  "the cache of a client that writes is among its possible views",
  [],
  (history) => {
    const cycles = new Map()
    return (line) => {
      const { actor, event } = line
      if (event.type === "scheduling.began") return void cycles.set(`${actor} ${event.uid}`, event.revision)
      if (!isChange(event) || !["kube-scheduler", "kube-controller-manager"].includes(event.writer)) return undefined
      const [request, other] = history.requests.of(line)
      if (request === undefined || other !== undefined) return undefined
      const views = history.views.of(line)
      for (const entity of history.informers.of(request.actor)) {
        const [resource] = entity.split("?")
        const report = history.informers.last(request.actor, entity, request.seq)
        if (report === undefined || resource === "leases") continue
        // A cycle reports its exact revision, and a pod without volumes is bound right after it.
        const isExact = resource === "pods" && request.event.subresource === "binding" && !event.object.spec.volumes
        const revision = isExact ? cycles.get(`${request.actor} ${line.entity}`) : report.revision
        const uncertain = new Set(views.uncertain(resource).map((commit) => commit.revision))
        for (let next = revision + 1; next < event.revision; next++) {
          const change = history.changes.at(next)
          const version =
            change?.key.startsWith(`/registry/${resource}/`) && history.now[resource].written(change.uid, next)
          if (!version?.object || !setsOf(resource, version.object).includes(entity)) continue
          const isReportDue = isExact || request.at_ms - version.at_ms > reported_ms
          if (isReportDue && !uncertain.has(next)) return `${request.actor} lacked ${change.key} at revision ${next}`
          break
        }
      }
      return 1
    }
  },
  ["object.", "scheduling.began"]
)

it("the caches of the simulated components are among their views, under generated faults", () => {
  for (let index = 0; index < Number(process.env.PLIMSOLL_CASES ?? 2); index++) {
    const input = { ...generateRun(61, index), core_ms: 0, healed_ms: 200_000 }
    const checked = new Run(input, { properties: [containsCaches], patient: true })
    while (checked.step());
    expect(checked.result().broken?.message, `run ${index}`).toBeUndefined()
    if (index === 0) expect(checked.cases()[containsCaches.id].premises).toBeGreaterThan(0)
  }
}, 3_600_000)

it("a cache that lags without a fault is not among the views", () => {
  const parts = {
    controllerManager: { informers: makeInformers({ lag_ms: (resource) => (resource === "pods" ? 20_000 : 0) }) }
  }
  const input = smallRun([])
  const operations = [...input.operations, { ...input.operations[0], id: 2, at_ms: 18_000, name: "web-1" }]
  const { broken } = run({ ...input, operations, healed_ms: 0 }, { properties: [containsCaches], parts })
  expect(broken?.message).toMatch(/lacked .registry.pods/)
})
