import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { conformancePage } from "#harness/modes/component/conformance-page.ts"
import { defectsRemark, placeOf, ShownDefects, strictFinding } from "#harness/modes/component/defects.ts"

const counts = (id, exempted) => ({ [id]: { premises: 9, exempted } })
const converges = "daemon-set.converges"

const shownIn = (...runs) => {
  const shown = new ShownDefects()
  for (const [index, run] of runs.entries()) shown.addRun(index, { cases: {}, replacedCases: {}, ...run })
  return shown.all
}

it("an exemption that is no defect is not held against the program", () => {
  const shown = shownIn({ replacedCases: counts(converges, { "recent-fault": 3 }) })
  expect([shown, defectsRemark(shown)]).toEqual([[], undefined])
})

it("a defect in the rest of the cluster is the program's only if the simulator lacks it", () => {
  const cases = { ...counts("storage.single-node-attachment", { "failed-attach-ignored": 1 }) }
  const ofSimulator = counts("cluster.no-hot-loop", { "preemption-without-backoff": 1 })
  const names = (run) => shownIn(run).map(({ defect }) => defect.name)
  expect(names({ cases: { ...cases, ...ofSimulator } })).toEqual(["failed-attach-ignored"])
  expect(names({ replacedCases: ofSimulator })).toEqual(["preemption-without-backoff"])
})

it("--strict reports a defect as a violation of its property, with its cases and runs", () => {
  const run = { replacedCases: counts(converges, { "taint-not-synced": 2 }) }
  const [shown] = shownIn(run, {}, run)
  const property = properties.find(({ id }) => id === converges)
  expect(strictFinding(shown, property)).toMatchObject({
    property: converges,
    kind: "liveness",
    runs: 2,
    message: expect.stringContaining("taint-not-synced occurred in 4 cases")
  })
})

it("a defect's place is the case that owns its object, or else a run", () => {
  const exemptedObjects = { "taint-not-synced": [{ kind: "DaemonSet", namespace: "daemon-set-2", name: "web" }] }
  const run = { replacedCases: { [converges]: { premises: 9, exempted: { "taint-not-synced": 1 }, exemptedObjects } } }
  const shown = new ShownDefects()
  shown.addRun(3, { cases: {}, ...run })
  expect(placeOf("taint-not-synced", shown.all)).toBe("run 3")
  shown.addRun([{ id: "daemon-set-1" }, { id: "daemon-set-2" }], { cases: {}, ...run })
  expect(placeOf("taint-not-synced", shown.all)).toBe("case daemon-set-2")
  expect(placeOf("surge-timer-lost", shown.all)).toBeUndefined()
})

it("the conformance page marks the requirement as not met, and names the defect", () => {
  const [{ defect }] = shownIn({ replacedCases: counts(converges, { "taint-not-synced": 2 }) })
  const rows = [{ id: converges, says: "it converges", status: "not met", cases: 7, exempted: {}, defects: [defect] }]
  const empty = { facts: [], profiles: [], packages: [], knownDefects: [], otherFailures: [], programs: ["mine"] }
  const verdict = { word: "held", sentence: "no property was violated", reasons: [] }
  const page = conformancePage({
    cases: [],
    ...empty,
    rows,
    verdict,
    specUrl: "spec/",
    othersHeld: 0
  })
  expect(page).toMatch(/<b>0<\/b>passed[^]*<b>1<\/b>not met[^]*Known defect <code>taint-not-synced/)
})
