/** Exemptions that only an external scheduler needs, each beside the nearest history that it does not cover. */
import { describe, expect, it } from "vitest"
import { ExternalScheduler } from "#properties/testing/external-scheduler.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf } from "#properties/testing/outcomes.ts"

describe("a binding to the fuller node", () => {
  const start = () => new ExternalScheduler().pod("q", { cpu: 2, nodeName: "a" })
  const bound = (trace) => trace.wait().bind("p", "a").check("best-node-chosen")
  const violation = "but b has"

  it("is exempt only if a Service selects the pod", () => {
    const selecting = (app) => start().put("services", objectOf("Service", "web", { spec: { selector: { app } } }))
    expect(bound(selecting("web").pod("p"))).toBe("spread-by-service")
    expectNearMiss("spread-by-service", bound(selecting("db").pod("p"))).toContain(violation)
  })
  it("is exempt only if the nominated pod has no lower priority", () => {
    const beside = (priority) => start().pod("n", { priority }).reject("n", "b").pod("p", { priority: 5 })
    expect(bound(beside(10))).toBe("nominated-pods")
    expectNearMiss("nominated-pods", bound(beside(1))).toContain(violation)
  })
  it("is exempt only if the failed write was of this pod's status", () => {
    const patch = { verb: "patch", resource: "pods", subresource: "status" }
    const afterFailure = (key) =>
      start()
        .pod("p")
        .request({ ...patch, key })
    expect(bound(afterFailure("default/p"))).toBe("lost-write")
    expectNearMiss("lost-write", bound(afterFailure("default/q"))).toContain(violation)
  })
})

it("a binding may be late only by the cycles of the pods that waited before it", () => {
  const behind = (count) => {
    const trace = new ExternalScheduler()
    for (let index = 0; index < count; index++) trace.pod(`large-${index}`, { cpu: 64 })
    return trace.wait().pod("p").wait(20_000).bind("p", "a").check("binds-promptly", 0)
  }
  expect(behind(200)).toBe("pods-ahead")
  expectNearMiss("pods-ahead", behind(1)).toContain("it fits")
})
