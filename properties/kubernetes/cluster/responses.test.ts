/** Checks on synthetic events what a component reports about a response. */
import { describe, expect, it } from "vitest"
import { properties } from "#properties/kubernetes/cluster/responses.ts"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"

const property = named(properties,
  "cluster.reported-outcome-matches-response")

it("a deletion may hit a later pod with the intended name, but no pod with another name", () => {
  const commits = new Commits()
  const [first, next, other] = [podOf("web", "first"), podOf("web", "next"), podOf("db", "other")]
  const past = [commits.put(0, "pods", first), commits.drop(0, "pods", first), commits.put(0, "pods", next),
    commits.put(0, "pods", other)]
  const actor = "controller-manager/0"
  const deletes = (uid: string): ReadonlyArray<Given> => [...past,
    [1, actor, { type: "request.sent", verb: "delete", resource: "pods", key: "default/web" }, "1.1"],
    [2, actor, { type: "request.answered", code: 200, uid: "next" }, "1.1"],
    [2, actor, { type: "sync.wrote", verb: "delete", resource: "pods", uid }, "replicaset:default/web"]]
  expect(broken(property, deletes("next"))).toBeUndefined()
  expect(broken(property, deletes("first"))).toBeUndefined()
  expect(broken(property, deletes("other"))).toContain("without a matching response")
})

const actor = "controller-manager/0"
const sends = (verb: string, resource: string, more: object = {}, id = "1.1"): Given =>
  [1, actor, { type: "request.sent", verb, resource, key: "default/web", ...more }, id]
const ends = (event: object, id = "1.1"): Given => [2, actor, event, id]
const answered = (code: number, more: object = {}, id = "1.1"): Given =>
  ends({ type: "request.answered", code, ...more }, id)
const says = (event: object): Given => [2, actor, event, "replicaset:default/web"]
const goesOn: Given = [3, actor, { type: "request.sent", verb: "create", resource: "pods", key: "default/" }, "1.9"]
const unfounded = "without a matching response"

describe("a failure", () => {
  const creation = sends("create", "pods")
  const failed = (reason: string): Given => says({ type: "sync.failed", verb: "create", resource: "pods", reason })
  const forbidden = answered(403, { reason: "Forbidden" })
  it("is reported with the reason that the client received", () => {
    const unknown = ends({ type: "request.outcomeUnknown", reason: "timeout" })
    expect(broken(property, [creation, forbidden, failed("Forbidden"), goesOn])).toBeUndefined()
    expect(broken(property, [creation, answered(500), failed("500"), goesOn])).toBeUndefined()
    expect(broken(property, [creation, unknown, failed("unknown"), goesOn])).toBeUndefined()
    expect(broken(property, [ends({ type: "request.unreached" }), failed("unreachable"), goesOn])).toBeUndefined()
    expect(broken(property, [creation, forbidden, failed("unknown")])).toContain(unfounded)
  })
  it("is neither invented nor omitted", () => {
    expect(broken(property, [failed("unknown")])).toContain(unfounded)
    expect(broken(property, [creation, forbidden, goesOn])).toContain("did not report its create pods")
  })
  it("is NamespaceTerminating only if the namespace is terminating", () => {
    const refusedIn = (meta: object) => broken(property, [new Commits().put(0, "namespaces",
      { kind: "Namespace", metadata: { name: "default", uid: "n", ...meta }, spec: {}, status: {} }),
    creation, forbidden, failed("NamespaceTerminating")])
    expect(refusedIn({ deletionTimestamp: "1970-01-01T00:00:00Z" })).toBeUndefined()
    expect(refusedIn({})).toContain(unfounded)
  })
  it("may refer to an earlier namespace with that name only until the cluster has long been fault-free", () => {
    const refusedAt = (at_ms: number) => {
      const commits = new Commits()
      const of = (meta: object) => ({ kind: "Namespace", metadata: { name: "default", ...meta }, spec: {}, status: {} })
      const going = of({ uid: "n", deletionTimestamp: "1970-01-01T00:00:00Z" })
      return broken(property, [[0, "world", { type: "fault.injected", fault: { type: "network.reset" } }],
        commits.put(0, "namespaces", going), commits.drop(0, "namespaces", going),
        commits.put(0, "namespaces", of({ uid: "m" })), [0, "world", { type: "phase.began", phase: "healed" }],
        ...[creation, forbidden, failed("NamespaceTerminating")].map(([, ...line]): Given => [at_ms, ...line])])
    }
    expect(refusedAt(60_000)).toBeUndefined()
    expect(refusedAt(600_000)).toContain(unfounded)
  })
})

it("a write is reported as the request that it was", () => {
  const as = (what: object) => broken(property, [sends("update", "namespaces", { subresource: "finalize" }),
    answered(200, { uid: "n", revision: 3 }), says({ type: "sync.wrote", verb: "update", resource: "namespaces",
      subresource: "finalize", uid: "n", revision: 3, ...what })])
  expect(as({})).toBeUndefined()
  for (const other of [{ subresource: undefined }, { verb: "patch" }, { resource: "pods" }]) {
    expect(as(other)).toContain(unfounded)
  }
})

describe("a deletion", () => {
  const deletes = (resource: string, id = "1.1") => [sends("delete", resource, {}, id), answered(200, {}, id)]
  const pod = (phase: string): Given => new Commits().put(0, "pods", podOf("web", "u", {}, { phase }))
  it("must be reported", () => {
    expect(broken(property, [...deletes("jobs"), goesOn])).toContain("did not report its delete jobs")
    expect(broken(property, [pod("Running"), ...deletes("pods"), goesOn])).toContain("did not report its delete pods")
  })
  it("need not be reported for a finished pod, nor once for a marked pod", () => {
    const marks = [sends("patch", "pods", { subresource: "status" }, "1.0"), answered(200, { uid: "u" }, "1.0")]
    const [mark, marked] = marks as [Given, Given]
    const [one, oneEnds, two, twoEnds] = [...deletes("pods"), ...deletes("pods", "1.2")] as [Given, Given, Given, Given]
    expect(broken(property, [pod("Failed"), one, oneEnds, goesOn])).toBeUndefined()
    expect(broken(property, [pod("Running"), mark, one, marked, oneEnds, goesOn])).toBeUndefined()
    expect(broken(property,
      [pod("Running"), mark, one, two, marked, oneEnds, twoEnds, goesOn])).toContain("did not report")
  })
})

it("a kubelet need not report a patch that was pending when it forgot the static pod, but any other", () => {
  const mirror = podOf("web", "m", {}, {}, { annotations: { "kubernetes.io/config.mirror": "static" } })
  const returns = (uid: string): Array<Given> =>
    ["podWorker.forgotten", "podWorker.started"].map((type) => [1, "kubelet/n", { type }, uid])
  const patch = { type: "request.sent", verb: "patch", resource: "pods", subresource: "status", key: "default/web" }
  const sent: Given = [1, "kubelet/n", patch, "1.1"]
  const after = (...given: Array<Given>) => broken(property, [new Commits().put(0, "pods", mirror), ...given,
    [2, "kubelet/n", { type: "request.answered", code: 200, uid: "m" }, "1.1"], [3, "kubelet/n", patch, "1.2"]])
  expect(after(sent, ...returns("static"))).toBeUndefined()
  expect(after(...returns("static"), sent)).toContain("did not report")
  expect(after(sent, ...returns("other"))).toContain("did not report")
})
