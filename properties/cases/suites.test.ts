import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { casesIn, casesOf, currentId, suites } from "#properties/cases/suites.ts"
import { inputOf } from "#harness/suite/input.ts"
import { judgeRun, noProgress } from "#harness/suite/results.ts"
import { runsOf } from "#harness/suite/sharing.ts"
import { builtInResources } from "#model/kinds/catalogue.ts"
import { knownDefects } from "#properties/known-defects.ts"
import { factSources } from "#properties/outcome/claims.ts"

const all = suites.flatMap(casesIn)
const ofSlices = casesOf("endpointslice-controller")
const [first, second, third] = ofSlices

it("each case has an id of its own, with which no other id begins", () => {
  const ids = all.map(({ id }) => id).toSorted()
  expect(ids.filter((id, index) => ids[index + 1]?.startsWith(id))).toEqual([])
})

it("each case states its end", () => {
  expect(all.filter(({ ends = [] }) => ends.length === 0).map(({ name }) => name)).toEqual([])
})

it("each Node that a case offers to a scheduler is Ready", () => {
  const requests = casesOf("scheduler").flatMap(({ given, when = [] }) =>
    [...given, ...when].map((step) => step.request)
  )
  const nodes = requests.filter(({ resource, verb }) => resource === "nodes" && verb === "create")
  const states = nodes.map(({ object }) => object.status.conditions?.find(({ type }) => type === "Ready").status)
  expect(new Set(states)).toEqual(new Set(["True"]))
})

it("no case plays the same as another", () => {
  const plays = all.map(({ cluster, component, faults, given, lasts_ms, operations, when, workers }) =>
    JSON.stringify([component, given, when, faults, operations, cluster, workers, lasts_ms])
  )
  expect(new Set(plays).size).toBe(all.length)
})

it("each released id selects a case", () => {
  const released = readFileSync("traces/fixtures/releases/7246c98d/case-ids.txt", "utf8").trim().split(/\s/)
  const ids = new Set(all.map(({ id }) => id))
  expect(released.filter((id) => !ids.has(currentId(id)))).toEqual([])
})

it("a retired case is not played, and the case that covers it is", () => {
  const ids = new Set(all.map(({ id }) => id))
  const retired = suites.flatMap((suite) => Object.entries(suite.retired ?? {}))
  expect(retired.filter(([id, covering]) => ids.has(id) || !ids.has(covering))).toEqual([])
})

it("an outcome names only resources and known defects that exist", () => {
  const counts = all.flatMap(({ ends = [], timeline = [] }) => [...ends, ...timeline.flatMap((claim) => claim.counts)])
  const resources = new Set([...builtInResources, ...factSources.flatMap((source) => source.resources)])
  const defects = new Set([undefined, ...knownDefects.map(({ name }) => name)])
  expect(counts.filter(({ knownDefect, resource }) => !resources.has(resource) || !defects.has(knownDefect))).toEqual(
    []
  )
})

it("the controller manager has the cases of its controllers, and etcd has none", () => {
  const components = new Set(casesOf("controller-manager").map(({ component }) => component))
  expect([components.has("job-controller"), components.has("scheduler"), casesOf("etcd")]).toEqual([true, false, []])
})

it.each(["virtual", "real"])("each case is in one run in %s time, whose cases agree in their cluster", (clock) => {
  const runs = runsOf(all, clock)
  expect(runs.flat().toSorted((a, b) => all.indexOf(a) - all.indexOf(b))).toEqual(all)
  for (const cases of runs) expect(new Set(cases.map(({ cluster }) => JSON.stringify(cluster))).size).toBe(1)
})

it("a change of a pod and a deletion of a pod never share a cluster", () => {
  const runOf = (name) => runsOf(ofSlices, "virtual").findIndex((cases) => cases.some((one) => one.name === name))
  expect(runOf("A pod is deleted at once")).toBe(runOf("The last pod is deleted"))
  expect(runOf("A pod is deleted at once")).not.toBe(runOf("A pod becomes ready"))
})

it("a write that fails once shares no cluster with one that fails for seconds, which stops every deadline", () => {
  const failed = ofSlices.filter(({ group }) => group === "failed-writes")
  const durations = runsOf(failed, "virtual").map((cases) => new Set(cases.map(({ faults }) => faults[0].duration_ms)))
  expect(durations).toEqual([new Set([0]), new Set([4_000])])
})

it("a run has each case's own faults, and the shared ones once", () => {
  const faultsIn = (group) => {
    const [cases] = runsOf(
      ofSlices.filter((one) => one.group === group),
      "virtual"
    )
    return { cases: cases.length, faults: inputOf(cases, 1).faults }
  }
  const failed = faultsIn("failed-writes")
  expect(new Set(failed.faults.map(({ namespace }) => namespace)).size).toBe(failed.cases)
  const expired = faultsIn("expired-watches")
  expect([expired.cases > 1, expired.faults.length]).toEqual([true, 1])
})

const played = (fields) => ({ violations: [], undecided: [], progress: noProgress(), ...fields })
const statuses = ({ results }) => [...results].map(([{ id }, { status }]) => [id, status])

it("a violation fails the case of its object, and the other cases are played again", () => {
  const violations = [{ objects: [{ name: "worker-1" }, { namespace: `${second.id}-other`, name: "web" }] }]
  const judged = judgeRun([first, second, third], played({ violations }))
  expect([statuses(judged), judged.again]).toEqual([[[second.id, "failed"]], [[first, third]]])
})

it("a violation that names no case splits the run, until a case is alone", () => {
  const run = played({ violations: [{ objects: [] }] })
  expect(judgeRun([first, second, third], run)).toMatchObject({ again: [[first, second], [third]] })
  expect(statuses(judgeRun([third], run))).toEqual([[third.id, "failed"]])
})

it("a case does not pass if its step was refused, its fault never occurred, or its run was inconclusive", () => {
  const faulty = ofSlices.find(({ group }) => group === "failed-writes")
  const statusesWith = (progress) =>
    statuses(judgeRun([first, faulty], played({ progress }))).map(([, status]) => status)
  expect(statusesWith({ refusals: {}, faulted: [1] })).toEqual(["passed", "passed"])
  expect(statusesWith({ refusals: { 0: "NotFound" }, faulted: [0] })).toEqual(["skipped", "skipped"])
  expect([...judgeRun([first], played({ undecided: ["why"] })).results.values()]).toMatchObject([{ isOpen: true }])
})

it("a defect of the garbage collector excuses a case only if the garbage collector is replaced too", () => {
  const name = "A StatefulSet is replaced by a namesake, and the watch expires"
  const defectWithout = (replaced) => casesOf(replaced).find((one) => one.name === name).ends[0].knownDefect
  expect(["controller-manager", "statefulset-controller"].map(defectWithout)).toEqual([
    "recreated-owner-missed",
    undefined
  ])
})
