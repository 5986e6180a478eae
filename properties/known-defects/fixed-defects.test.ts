/** A defect that 1.37 has fixed is exempt in 1.36 and a violation in 1.37, where the simulator does not have it. */
import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { inputOfFile } from "#harness/dev/defect-input.ts"
import { scriptChecks } from "#harness/options/script-checks.ts"
import { Run } from "#harness/run.ts"
import { knownDefects } from "#properties/known-defects.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes, ownedBy } from "#properties/testing/outcomes.ts"

const played = (name, kubernetes, options) => {
  const given = inputOfFile(knownDefects.find((defect) => defect.name === name).scenario)
  const input = { ...given, topology: { ...given.topology, kubernetes } }
  const run = new Run(input, options ?? scriptChecks(input.script))
  while (run.step());
  return { broken: run.result().broken, cases: run.cases(), steps: input.script.steps.length }
}

it.each(["autoscaler-sync-delayed", "empty-resources-best-effort", "on-delete-never-completes"])(
  "the simulator of 1.37 lacks the symptom of %s",
  (name) => {
    const { broken, steps } = played(name, "1.37")
    expect([broken?.id, Number(broken?.line?.entity)]).toEqual(["app.step-succeeds", steps])
  }
)

it("an update with OnDelete that never completes", () => {
  const id = "stateful-set.on-delete-update-completes"
  const verdict = (kubernetes, parts) => {
    const only = properties.filter((property) => property.id === id)
    const { broken, cases } = played("on-delete-never-completes", kubernetes, { properties: only, parts })
    return broken?.id ?? Object.keys(cases[id].exempted)
  }
  expect(verdict("1.36")).toEqual(["on-delete-never-completes"])
  expect(verdict("1.37")).toEqual([])
  expectNearMiss("on-delete-never-completes", verdict("1.37", { statefulSet: { release: "1.36" } })).toBe(id)
})

it("a new currentRevision under OnDelete fits that defect only if the cache may have lacked the old one", () => {
  const labels = { app: "db" }
  const spec = { replicas: 0, selector: { matchLabels: labels }, updateStrategy: { type: "OnDelete" } }
  const set = (currentRevision, updateRevision) =>
    objectOf("StatefulSet", "db", {
      spec,
      status: { observedGeneration: 1, replicas: 0, currentRevision, updateRevision }
    })
  const first = objectOf("ControllerRevision", "a", {}, { ...ownedBy("StatefulSet", "db"), labels })
  const start = () => new Outcomes().led().put(0, "statefulsets", set("a", "a")).put(0, "controllerrevisions", first)
  const verdict = (outcomes) =>
    outcomes
      .put(60_000, "statefulsets", set("b", "b"))
      .put(70_000, "statefulsets", set("b", "c"))
      .check("stateful-set.on-delete-update-completes")
  expect(verdict(start().drop(50_000, "controllerrevisions", first))).toBe("on-delete-never-completes")
  expect(verdict(start())).toContain("has the currentRevision b, expected c")
  const createdAt = (at_ms) =>
    new Outcomes().led().put(0, "statefulsets", set("a", "a")).put(at_ms, "controllerrevisions", first)
  expect(verdict(createdAt(59_990))).toBe("on-delete-never-completes")
  expect(verdict(createdAt(50_000))).toContain("has the currentRevision b, expected c")
})

it("a BestEffort pod whose container has a request", () => {
  const containers = [{ name: "main", resources: { requests: { cpu: "100m" } } }]
  const verdict = (kubernetes, resources, qosClass = "BestEffort") =>
    new Outcomes({ limits: { kubernetes } })
      .put(0, "pods", objectOf("Pod", "web", { spec: { containers, resources }, status: { qosClass } }))
      .check("pod.best-effort-only-without-requests")
  expect(verdict("1.36", {})).toBe("empty-resources-best-effort")
  expectNearMiss("empty-resources-best-effort", verdict("1.36", undefined)).toContain("is BestEffort")
  expect(verdict("1.37", { requests: {} })).toContain("is BestEffort")
  expect(verdict("1.37", {}, "Burstable")).toBe("held")
})

it("an allocation that repeats a configuration", () => {
  const setting = { requests: ["first", "second"], opaque: { driver: "gpu.example.com" } }
  const claimWith = (status) => objectOf("ResourceClaim", "gpus", { spec: { devices: { config: [setting] } }, status })
  const verdict = (release, copies) => {
    const config = Array.from({ length: copies }, () => ({ ...setting, source: "FromClaim" }))
    return new Outcomes({ isExternal: true, replaced: "scheduler", resources: ["resourceclaims"], limits: { release } })
      .put(0, "resourceclaims", claimWith({}))
      .put(1_000, "resourceclaims", claimWith({ allocation: { devices: { config } } }))
      .check("scheduler.configuration-copied-once")
  }
  expect(verdict("1.36", 2)).toBe("configuration-repeated")
  expectNearMiss("configuration-repeated", verdict("1.36", 3)).toContain("3 copies")
  expect(verdict("1.37", 2)).toContain("2 copies")
  expect(verdict("1.37", 1)).toBe("held")
})
