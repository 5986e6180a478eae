import { describe, expect, it } from "vitest"
import { ExternalScheduler } from "#properties/testing/external-scheduler.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf } from "#properties/testing/outcomes.ts"

const cluster = () => new ExternalScheduler()
/** Node a has the pods low and middle, and node b one pod that fills it. */
const full = (priorityOnB = 1_000) =>
  cluster()
    .pod("low", { cpu: 2, priority: 1, nodeName: "a" })
    .pod("middle", { cpu: 2, priority: 2, nodeName: "a" })
    .pod("other", { cpu: 4, priority: priorityOnB, nodeName: "b" })
const preemptor = (trace, spec = {}) => trace.pod("p", { cpu: 2, priority: 10, ...spec }).wait()

describe("a victim", () => {
  it.each([
    ["is the least important pod that makes room", preemptor(full()).preempt("low"), "held"],
    ["may be one of two that are needed", preemptor(full(), { cpu: 4 }).preempt("middle").preempt("low"), "held"],
    ["is not a more important one", preemptor(full()).preempt("middle"), "p fits beside it"],
    ["is not one too many", preemptor(full()).preempt("low").preempt("middle"), "p fits beside it"],
    ["has a lower priority", preemptor(full()).preempt("other"), "no waiting pod of higher priority"],
    [
      "has a preemptor that may preempt",
      preemptor(full(), { preemptionPolicy: "Never" }).preempt("low"),
      "may preempt"
    ],
    ["has a preemptor that fits nowhere", preemptor(full().remove("other")).preempt("low"), "fits on b without"],
    ["makes room", preemptor(full(), { cpu: 5 }).preempt("low"), "would not fit on a"]
  ])("%s", (_, trace, outcome) => expect(trace.check("victim-needed")).toContain(outcome))

  it("may be a pod whose binding is still on its way", () => {
    const deleted = () => preemptor(full().remove("low").pod("q", { cpu: 2, priority: 1 })).preempt("q")
    expect(deleted().bind("q", "a").check("victim-needed")).toBe("held")
    expect(deleted().check("victim-needed")).toContain("fits on a without")
  })

  it("of equal priority is not one too many", () => {
    const twins = cluster()
      .node("b", { unschedulable: true })
      .pod("x", { cpu: 2, nodeName: "a" })
      .pod("y", { cpu: 2, nodeName: "a" })
    expect(preemptor(twins).preempt("x").preempt("y").check("victim-needed")).toContain("default/y was deleted")
  })

  it("is on the node with the lowest priorities", () => {
    expect(preemptor(full(5)).preempt("low").check("cheapest-victims-chosen")).toBe("held")
    expect(preemptor(full(5)).preempt("other").check("cheapest-victims-chosen")).toContain("on a needs only victims")
  })

  it("is on a node where no PodDisruptionBudget protects it", () => {
    const fields = { spec: { selector: { matchLabels: { app: "db" } } }, status: { disruptionsAllowed: 0 } }
    const guarded = () =>
      cluster()
        .put("poddisruptionbudgets", objectOf("PodDisruptionBudget", "db", fields))
        .pod("db", { app: "db", cpu: 4, priority: 1, nodeName: "a" })
        .pod("other", { cpu: 4, priority: 5, nodeName: "b" })
    expect(preemptor(guarded()).preempt("other").check("cheapest-victims-chosen")).toBe("held")
    expect(preemptor(guarded()).preempt("db").check("cheapest-victims-chosen")).toContain("on b violates no")
  })

  it("may be dearer if a write that removed its pod may have nominated the cheaper node", () => {
    const rivals = () => preemptor(full(5).pod("q", { cpu: 4, priority: 10, preemptionPolicy: "Never" }))
    const patch = { verb: "patch", resource: "pods", subresource: "status", key: "default/q" }
    const patched = rivals()
    patched.request(patch, () => patched.remove("q"))
    expect(patched.preempt("other").check("cheapest-victims-chosen")).toBe("held")
    expect(rivals().remove("q").preempt("other").check("cheapest-victims-chosen")).toContain("on a needs only")
  })

  it("is marked before its deletion", () => {
    expect(preemptor(full()).preempt("low").check("victim-marked-first")).toBe("held")
    expect(preemptor(full()).preempt("low", { marks: false }).check("victim-marked-first")).toContain("without a")
  })
})

describe("a nomination", () => {
  it("names a node on which the pod will fit", () => {
    expect(preemptor(full()).reject("p", "a").check("nominated-node-feasible")).toBe("held")
    expect(preemptor(full()).reject("p", "b").check("nominated-node-feasible")).toContain("does not fit")
  })

  it("keeps the capacity from pods of lower priority, unless it is dropped", () => {
    const nominated = () => preemptor(full(), { cpu: 4 }).reject("p", "a").remove("low")
    const outcome = (trace) => trace.check("nomination-respected")
    expect(outcome(nominated().pod("q").bind("q", "a"))).toContain("no room for the nominated pod p")
    expect(outcome(nominated().pod("q").bind("q", "a").reject("p"))).toBe("held")
    expect(outcome(nominated().pod("q", { priority: 11 }).bind("q", "a"))).toBe("untested")
  })

  it("ends when preemption cannot help any more", () => {
    const outdone = () =>
      preemptor(full(), { cpu: 4 }).reject("p", "a").remove("low").pod("q", { priority: 11, nodeName: "a" })
    expect(outdone().reject("p").check("useless-nomination-cleared")).toBe("held")
    expect(outdone().check("useless-nomination-cleared")).toContain("still nominated to a")
  })
})

describe("of two pods that wait together, the one of higher priority", () => {
  const waiting = (cpu) =>
    cluster().node("b", { unschedulable: true }).pod("low", { cpu }).pod("high", { cpu, priority: 10 })
  const outcome = (trace) => trace.check("higher-priority-first")
  it("may be bound a moment later", () => {
    expect(outcome(waiting(1).wait().bind("low", "a").bind("high", "a"))).toBe("held")
  })
  it("is not attempted much later", () => {
    expect(outcome(waiting(1).wait().bind("low", "a").wait().bind("high", "a"))).toContain("ms after low")
  })
  it("gets the only place, if the scheduler must have known it", () => {
    expect(outcome(waiting(3).wait().bind("high", "a").reject("low"))).toBe("held")
    expect(outcome(waiting(3).wait().bind("low", "a").reject("high"))).toContain("would have fitted on a")
    expect(outcome(waiting(3).bind("low", "a").reject("high"))).toBe("untested")
  })
})

it.each([{ schedulingGates: [{ name: "g" }] }, { schedulerName: "another" }])("a pod with %j is left alone", (spec) => {
  expect(cluster().pod("p", spec).check("gates-respected")).toBe("held")
  expect(cluster().pod("p", spec).failToBind("p").check("gates-respected")).toContain("sent a request to bind")
})

it("a failed binding is repeated after a backoff", () => {
  const outcome = (wait_ms) =>
    cluster().pod("p").failToBind("p").wait(wait_ms).bind("p", "a").check("failed-binding-backs-off")
  expect(outcome(1_000)).toBe("held")
  expect(outcome(500)).toContain("501 ms after it had failed")
})

it("only the three quick retries of 1.37 are named as its change", () => {
  const outcome = (...waits_ms) =>
    waits_ms
      .reduce((trace, wait_ms) => trace.wait(wait_ms).failToBind("p"), cluster().pod("p").failToBind("p"))
      .check("failed-binding-backs-off")
  expect(outcome(10, 50, 250)).toBe("binding-retried")
  expectNearMiss("binding-retried", outcome(10, 10)).toContain("after it had failed")
  expect(outcome(10, 50, 250, 250)).toContain("after it had failed")
})

it("a preemptor that stays pending is a known defect only if its victim's namesake was marked", () => {
  const vacated = () => preemptor(full()).reject("p", "a").remove("low")
  const conditions = [{ type: "DisruptionTarget", status: "True", reason: "PreemptionByScheduler" }]
  const namesake = (status: object) =>
    objectOf("Pod", "low", { spec: { containers: [], schedulerName: "other" }, status }, { uid: "new" })
  for (const claim of ["feasible-pod-scheduled", "binds-promptly"]) {
    expect(vacated().put("pods", namesake({ conditions })).check(claim)).toMatch(/(^|,)preemptor-not-woken/)
  }
  expect(vacated().put("pods", namesake({ conditions })).remove("middle").check("useless-nomination-cleared")).toBe(
    "preemptor-not-woken"
  )
  expect(vacated().put("pods", namesake({})).check("feasible-pod-scheduled")).toContain("has no node")
})
