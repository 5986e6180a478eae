/** A Binding carries the uid that was seen. */
import { describe, expect, it } from "vitest"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"
import { order } from "#properties/kubernetes/scheduler/order.ts"

const property = named(order, "scheduler.binding-targets-same-pod")
const started: Given = [0, "scheduler/0", { type: "schedulerProcess.started", incarnation: 1 }]
const begins = (uid: string): Given => [1, "scheduler/0", { type: "podBinding.began", pod: "default/web", node: "n" },
  uid]

const history = (...between: ReadonlyArray<Given>) => {
  const commits = new Commits()
  return [commits.put(0, "pods", podOf("web", "v")), ...between,
    commits.put(2, "pods", podOf("web", "v", { nodeName: "n" }))]
}

describe("a pod", () => {
  it("is not bound by a decision for another pod with its name", () => {
    expect(broken(property, history(started, begins("u")))).toContain("no scheduler began")
    expect(broken(property, history(started, begins("v")))).toBeUndefined()
  })
  it("may be bound by a user who saw it, however late, but not by a request for its predecessor", () => {
    const commits = new Commits()
    const pods = [podOf("web", "u"), podOf("web", "v")] as const
    const binds: Given = [1, "user/0", { type: "request.sent", verb: "create", resource: "pods",
      subresource: "binding", key: "default/web", timeout_ms: 60_000 }, "1.1"]
    const bound = podOf("web", "v", { nodeName: "n" })
    expect(broken(property, [started, commits.put(0, "pods", pods[1]), binds, commits.put(900_000, "pods", bound)]))
      .toBeUndefined()
    const others = new Commits()
    expect(broken(property, [started, others.put(0, "pods", pods[0]), binds, others.drop(2, "pods", pods[0]),
      others.put(3, "pods", pods[1]), others.put(4, "pods", bound)])).toContain("no scheduler began")
  })
  it("may be bound by a user, or in a trace without scheduler events", () => {
    const user: Given = [1, "user/0", { type: "request.sent", verb: "create", resource: "pods",
      subresource: "binding", key: "default/web", timeout_ms: 60_000 }, "1.1"]
    expect(broken(property, history(started, user))).toBeUndefined()
    expect(broken(property, history())).toBeUndefined()
  })
})
