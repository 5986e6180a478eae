/** Compares the search that merges symmetric states with the plain one, on generated scopes. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { deploymentWith, hostnameLabel, nodesIn, spreadOver } from "#model/composition/samples.ts"
import { withSymmetry } from "#model/composition/scope.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { runBlocking } from "#properties/harness/engine/processes/slices.ts"
import { searchRules } from "#properties/harness/engine/search/composition.ts"
import { nodeLossOf, rolloutOf, upgradeOf } from "#properties/harness/manifests/search/scopes.ts"

const term = { topologyKey: hostnameLabel, labelSelector: { matchLabels: { app: "web" } } }
const apart = { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } }
const demands = { requirements: [{ name: "recovers", under: "node" }], expected: [], kinds: [], objects: [] }

const placementsOn = (nodes) => {
  const selectors = nodes.flatMap(({ metadata }) =>
    [hostnameLabel, zoneLabel].map((key) => ({ nodeSelector: { [key]: metadata.labels[key] } }))
  )
  const constraint = fc.constantFrom({}, apart, spreadOver([zoneLabel]))
  const selector = fc.oneof(fc.constant({}), fc.constantFrom(...selectors))
  return fc.tuple(constraint, selector).map((parts) => Object.assign({}, ...parts))
}

const settings = fc.constantFrom("aa", "ab", "aab").chain((zones) =>
  fc.record({
    zones: fc.constant(zones),
    replicas: fc.integer({ min: 1, max: 2 }),
    before: placementsOn(nodesIn(zones)),
    after: placementsOn(nodesIn(zones)),
    scopeOf: fc.constantFrom(rolloutOf, upgradeOf, upgradeOf, nodeLossOf),
    lag: fc.constantFrom({}, {}, { scheduler: 1 }, { "controller-manager": 1 })
  })
)

it("the symmetry of nodes changes no verdict", () => {
  const ends = new Set()
  let saved = 0
  const agrees = ({ after, before, lag, replicas, scopeOf, zones }) => {
    const group = { subject: "web", workloads: [deploymentWith({ replicas }, before)], nodes: nodesIn(zones), pods: [] }
    const { laterObjects, scope } = scopeOf(group, demands, [deploymentWith({ replicas }, after)])
    const plain = runBlocking(searchRules({ ...scope, lag }))
    const reduced = runBlocking(searchRules(withSymmetry({ ...scope, lag }, laterObjects)))
    expect(reduced.end).toBe(plain.end)
    ends.add(plain.end)
    saved += plain.states - reduced.states
  }
  fc.assert(fc.property(settings, agrees), { seed: 1, numRuns: Number(process.env.PLIMSOLL_CASES ?? 40) })
  expect([...ends].sort()).toEqual(["complete", "violation"])
  expect(saved).toBeGreaterThan(0)
})
