/** Searches small scopes of the components' rules. */
import { expect, it } from "vitest"
import { drain, lostMachine, overlappingRollouts, rollout, scaling } from "#model/composition.ts"
import { moverOf, NoCandidate } from "#model/composition/mover.ts"
import { staysAvailable } from "#model/composition/properties.ts"
import { deploymentWith, hostnameLabel, nodesIn, spreadOver } from "#model/composition/samples.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { runBlocking } from "#harness/processes/slices.ts"
import { searchRules } from "#harness/model-check/explore/composition.ts"
import { pathStepText } from "#harness/model-check/explore/composition/turns.ts"

const pair = { name: "pair", workload: deploymentWith({ replicas: 2 }), nodes: nodesIn("ab") }
const search = (scope, options) => runBlocking(searchRules(scope, options))

const violationIn = (scope) => {
  const { property, violation } = search(scope).verdicts.find((verdict) => verdict.violation !== undefined) ?? {}
  return violation && { ...violation, id: property.id, steps: violation.path.map(pathStepText) }
}

it("a rollout holds with lagging caches and a crash, and every property has a case", () => {
  const { end, verdicts } = search(rollout({ ...pair, lag: { "controller-manager": 1, scheduler: 1 }, crashes: 1 }))
  expect(end).toBe("complete")
  expect(verdicts.filter(({ premises, violation }) => premises === 0 || violation !== undefined)).toEqual([])
})

it("a cap ends the search without a verdict", () => {
  expect(search(rollout(pair), { states_max: 10 }).end).toBe("cap")
})

it.each([
  ["isMissing", "controller.no-extra-pods"],
  ["isSurplus", "workload.stays-available"]
])("scaling without %s violates %s", (without, id) => {
  const setting = { ...pair, workload: deploymentWith({ replicas: 3 }) }
  expect(violationIn(scaling(setting, [1, 4]))).toBeUndefined()
  expect(violationIn(scaling({ ...setting, without }, [1, 4]))).toMatchObject({ id })
})

it("refuses to remove a condition that no rule has", () => {
  expect(() => search(rollout({ ...pair, without: "isMising" }))).toThrow('the condition "isMising"')
})

it("work that is due without an allowed candidate is an error, and no deadlock", () => {
  const scope = rollout(pair)
  const movers = scope.movers.map((mover) =>
    mover.process === "scheduler" ? moverOf({ ...mover, candidates: () => [] }) : mover
  )
  expect(() => search({ ...scope, movers })).toThrow(NoCandidate)
})

it("the symmetry of nodes saves states, and changes no verdict", () => {
  const scope = rollout({ ...pair, nodes: nodesIn("aab") })
  const exact = search({ ...scope, movers: scope.movers.map((mover) => ({ ...mover, namesNodes: true })) })
  const reduced = search(scope)
  expect(reduced.states).toBeLessThan(exact.states)
  expect([reduced.end, exact.end]).toEqual(["complete", "complete"])
})

it("the pods of a lost machine are scheduled again only if they are evicted", () => {
  expect(search(lostMachine(pair)).end).toBe("complete")
  const tolerant = deploymentWith({ replicas: 2 }, { tolerations: [{ operator: "Exists" }] })
  expect(violationIn(lostMachine({ ...pair, workload: tolerant }))).toMatchObject({ id: "app.recovers" })
})

it("finds the known defect stale-available-count", () => {
  const strategy = { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 1 } }
  const workload = deploymentWith({ replicas: 2, strategy }, { terminationGracePeriodSeconds: 0 })
  const scope = overlappingRollouts({ name: "overlap", workload, nodes: nodesIn("a") }, ["web:2", "web:3"])
  const { id, path } = violationIn(scope)
  expect(id).toBe("deployment.max-unavailable-respected")
  const commits = path.slice(0, -1).flatMap((step) => step.commits)
  const sets = new Map(commits.filter(({ after }) => after?.kind === "ReplicaSet").map((one) => [one.label, one.after]))
  const surplusOf = ({ spec, status }) => status.availableReplicas - spec.replicas
  expect(surplusOf(sets.get("web#1"))).toBeLessThan(0)
  expect(surplusOf(sets.get("web#2"))).toBeGreaterThan(0)
})

// The next three cases are those of "Kivi: Verification for Cluster Management", USENIX ATC 2024.
it("two spread constraints leave the sixth pod no node", () => {
  const workload = deploymentWith({ replicas: 5 }, spreadOver([zoneLabel, hostnameLabel]))
  const { id, problem } = violationIn(scaling({ name: "spread", workload, nodes: nodesIn("aab") }, [6]))
  expect([id, problem]).toEqual(["app.rollout-finishes", expect.stringContaining("6 pods, 5 ready")])
})

it("a drain leaves too few replicas, unless a PDB keeps them", () => {
  const keepingOne = (minAvailable) => ({
    ...drain({ ...pair, workload: deploymentWith({ replicas: 1 }) }, minAvailable),
    properties: [staysAvailable(pair.workload, () => 1)]
  })
  expect(violationIn(keepingOne(0)).steps.at(-1)).toContain("is evicted")
  expect(violationIn(keepingOne(1))).toBeUndefined()
})

it("a pod that names a node with a NoExecute taint is evicted for ever", () => {
  const nodes = nodesIn("a").map((node) => ({ ...node, spec: { taints: [{ key: "k", effect: "NoExecute" }] } }))
  const workload = deploymentWith({ replicas: 1 }, { nodeName: "a1" })
  const { loop, steps } = violationIn(rollout({ name: "tainted", workload, nodes }))
  expect(steps.slice(-loop).join("\n")).toMatch(/is evicted/)
  expect(loop).toBeGreaterThan(2)
})
