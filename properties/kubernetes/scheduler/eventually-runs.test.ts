/** When the binding of a pod is due, and how long the scheduler may take for it. */
import { describe, expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { plantedInputs } from "#harness/cli/commands/regressions.ts"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import { Run } from "#harness/run.ts"
import { bugs } from "#harness/bugs/scheduler.ts"
import { outsideChecks } from "#harness/dev/strength/from-outside.ts"
import { knownDefectsIn } from "#harness/report/known-defects.ts"
import { ExternalScheduler } from "#properties/testing/external-scheduler.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"

describe("a lost wake-up", () => {
  const { parts } = bugs.find(({ id }) => id === "SCH-FREED")!
  const saved = decodeRunInput([...plantedInputs().values()].find(({ bug }) => bug === "SCH-FREED")!.input)
  const only = (id) => ({ properties: properties.filter((property) => property.id === id) })
  const ran = (faults, options) => {
    const run = new Run({ ...saved, faults }, options)
    while (run.step());
    return run.result()
  }
  const crash = (process, at_ms) => ({ type: "process.crash", id: 1, at_ms, process, restart_ms: 500 })

  it.each([
    ["without a fault", []],
    ["after a restart of the API server", [crash("api-server/0", 20_000)]],
    ["after a restart of the controller manager", [crash("controller-manager/0", 95_000)]]
  ])("is found in mid-run %s, although the flush binds the pod", (_, faults) => {
    const { broken } = ran(faults, { ...only("scheduler.binds-promptly"), parts })
    expect(broken).toMatchObject({ kind: "liveness", message: expect.stringContaining("it was done late") })
    expect(broken.objects.map(({ name }) => name)).toEqual(["x", "worker-1"])
    expect(broken.at_ms).toBeLessThan(saved.safety_ms)
    expect(ran(faults, { properties }).verdict).toBe("held")
  })

  it("violates the guarantee, from the outside too", () => {
    expect(ran([], { ...outsideChecks("scheduler"), parts }).broken?.id).toBe("scheduler.feasible-pod-scheduled")
    expect(ran([], outsideChecks("scheduler")).verdict).toBe("held")
  })
})

const oneNode = () => new ExternalScheduler().node("b", { unschedulable: true })
const boundAfter = (trace, wait_ms) => trace.wait(wait_ms).bind("p", "a").check("binds-promptly", 0)
const term = (app, topologyKey = "zone") => ({ labelSelector: { matchLabels: { app } }, topologyKey })
const required = (side, ...terms) => ({
  affinity: { [side]: { requiredDuringSchedulingIgnoredDuringExecution: terms } }
})

describe("a pod that fits", () => {
  it("is bound within the longest back-off and a few seconds", () => {
    expect(boundAfter(oneNode().pod("p"), 15_000)).toBe("held")
    expect(boundAfter(oneNode().pod("p"), 20_000)).toContain("it fits a")
  })

  it("counts from the commit that made room", () => {
    const freed = () => oneNode().pod("q", { cpu: 4, nodeName: "a" }).pod("p").wait(60_000).remove("q")
    expect(boundAfter(freed(), 15_000)).toBe("held")
    expect(boundAfter(freed(), 20_000)).toContain("done late, after 20.0 s")
  })

  it("counts from the removal of a pod that kept it out of another node of the zone", () => {
    const guard = { ...required("podAntiAffinity", term("web", "pool")), app: "db", nodeName: "b" }
    expect(boundAfter(oneNode().pod("q", guard).pod("p").wait(60_000).remove("q"), 20_000)).toContain("after 20.0 s")
  })

  it("is not due while the scheduler may hold its place for a pod with claims", () => {
    const volumes = [{ name: "v", persistentVolumeClaim: { claimName: "c" } }]
    expect(boundAfter(oneNode().pod("q", { cpu: 4, volumes }).pod("p"), 60_000)).toBe("untested")
    expect(boundAfter(oneNode().pod("q", { cpu: 3, volumes }).pod("p"), 60_000)).toContain("it fits a")
  })

  it("is not due while its place is kept for a nominated pod of its priority", () => {
    const beside = (priority) =>
      oneNode().pod("r", { nodeName: "a" }).pod("q", { cpu: 4, priority }).reject("q", "a").pod("p")
    expect(boundAfter(beside(0), 60_000)).toBe("untested")
    expect(boundAfter(beside(-1), 60_000)).toContain("it fits a")
  })

  it("is not due while a terminating preemptor may keep a nomination that it could not write", () => {
    const beside = (priority) => oneNode().pod("q", { cpu: 4, priority }).preempt("q", { marks: false }).pod("p")
    expect(boundAfter(beside(10), 60_000)).toBe("untested")
    expect(boundAfter(beside(0), 60_000)).toContain("it fits a")
  })

  it("does not wait at quiescence", () => {
    expect(oneNode().pod("p").wait(20_000).checkAtRest("converges")).toContain("it fits a")
    expect(oneNode().pod("p", { cpu: 5 }).wait(20_000).checkAtRest("converges")).toBeUndefined()
  })
})

it.each([
  ["other-scheduler", { schedulerName: "other" }],
  ["scheduling-gate", { schedulingGates: [{ name: "g" }] }],
  ["waits-for-storage", { volumes: [{ name: "v", persistentVolumeClaim: { claimName: "c" } }] }],
  ["no-feasible-node", { cpu: 5 }]
])("the guarantee counts the obstacle %s", (name, spec) => {
  expect(oneNode().pod("p", spec).check("feasible-pod-scheduled")).toBe(name)
})

describe("a wake-up that Kubernetes omits", () => {
  const spread = { topologySpreadConstraints: [{ ...term("web"), maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" }] }
  const avoidsWeb = { ...required("podAntiAffinity", term("web")), app: "db" }
  const waiting = (trace, spec = {}) => trace.pod("p", spec).wait(30_000)
  const avoidingTeam = () =>
    waiting(
      oneNode().namespace({ team: "a" }).pod("q", { nodeName: "a" }).wait(60_000),
      required("podAntiAffinity", { ...term("web"), namespaceSelector: { matchLabels: { team: "a" } } })
    )
  /** In each cluster, p then fits on node a. */
  const omitted = {
    "no-wake-up-for-selected-namespace": () => avoidingTeam().remove("q"),
    "no-wake-up-for-namespace-labels": () => avoidingTeam().namespace({ team: "b" }),
    "no-wake-up-for-terminating-pod": () => waiting(oneNode().pod("q", { nodeName: "a" }), spread).preempt("q"),
    "no-wake-up-for-node-selection": () =>
      waiting(oneNode().pod("q", { nodeName: "a" }), { ...spread, nodeSelector: { pool: "main" } }).node(
        "b",
        { unschedulable: true },
        { pool: "other" }
      ),
    "no-wake-up-for-last-affinity-match": () =>
      waiting(oneNode().pod("q", { nodeName: "b" }), required("podAffinity", term("web"))).remove("q"),
    "no-wake-up-for-one-of-several-terms": () =>
      waiting(oneNode().pod("q", { nodeName: "a" }), required("podAntiAffinity", term("web"), term("db"))).remove("q"),
    "no-wake-up-for-deleted-node": () =>
      waiting(
        oneNode().pod("q", { ...required("podAntiAffinity", term("web", "pool")), app: "db", nodeName: "b" })
      ).removeNode("b"),
    "no-wake-up-for-node-outside-own-terms": () =>
      waiting(
        oneNode()
          .node("b", { unschedulable: true }, { zone: "a" })
          .pod("q", { ...avoidsWeb, nodeName: "b" })
      ).node("a", {}, { zone: "c" })
  }

  it.each(Object.entries(omitted))("%s is counted, and allows one flush", (name, given) => {
    expect(boundAfter(given(), 300_000)).toBe(name)
  })

  it("does not allow a second flush", () => {
    const late = (name) => boundAfter(omitted[name](), 450_000)
    expectNearMiss("no-wake-up-for-selected-namespace", late("no-wake-up-for-selected-namespace")).toContain(
      "it fits a"
    )
    expectNearMiss("no-wake-up-for-namespace-labels", late("no-wake-up-for-namespace-labels")).toContain("it fits a")
    expectNearMiss("no-wake-up-for-terminating-pod", late("no-wake-up-for-terminating-pod")).toContain("it fits a")
    expectNearMiss("no-wake-up-for-node-selection", late("no-wake-up-for-node-selection")).toContain("it fits a")
    expectNearMiss("no-wake-up-for-last-affinity-match", late("no-wake-up-for-last-affinity-match")).toContain(
      "it fits a"
    )
    expectNearMiss("no-wake-up-for-one-of-several-terms", late("no-wake-up-for-one-of-several-terms")).toContain(
      "it fits a"
    )
    expectNearMiss("no-wake-up-for-deleted-node", late("no-wake-up-for-deleted-node")).toContain("it fits a")
    expectNearMiss("no-wake-up-for-node-outside-own-terms", late("no-wake-up-for-node-outside-own-terms")).toContain(
      "it fits a"
    )
  })

  it("is a known defect exactly if upstream calls it a bug", () => {
    const exempted = Object.fromEntries(Object.values(omitted).map((given) => [boundAfter(given(), 300_000), 1]))
    const sources = knownDefectsIn({ "scheduler.binds-promptly": { exempted } }).map(({ source }) => source)
    expect(sources.toSorted()).toEqual([
      "kubernetes/kubernetes#139161",
      "kubernetes/kubernetes#141354",
      "kubernetes/kubernetes#141953"
    ])
  })

  it("is the binding of a pod that was assumed with a label which kept the pod out", () => {
    const relabelled = (from, beforeBinding_ms = 1) =>
      oneNode().pod("q", { app: from }).pod("p", avoidsWeb).relabel("q", "other").wait(beforeBinding_ms).bind("q", "a")
    expect(boundAfter(relabelled("web"), 300_000)).toBe("no-wake-up-for-changed-assumed-pod")
    const late = boundAfter(relabelled("web"), 450_000)
    expectNearMiss("no-wake-up-for-changed-assumed-pod", late).toContain("it fits a")
    expect(boundAfter(relabelled("cache"), 300_000)).toContain("it fits a")
    expect(boundAfter(relabelled("web", 90_000), 200_000)).toContain("it fits a")
  })

  it("is not a label of a namespace that no term reads", () => {
    const freed = avoidingTeam().namespace({ team: "a", other: "b" }).node("c")
    expect(boundAfter(freed, 30_000)).toContain("it was done late")
  })

  it("is not the removal of a pod whose anti-affinity kept the pod out", () => {
    const freed = waiting(oneNode().pod("q", { ...avoidsWeb, nodeName: "a" })).remove("q")
    expect(boundAfter(freed, 30_000)).toContain("it was done late")
  })
})
