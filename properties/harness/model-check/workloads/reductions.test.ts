/** Compares the search with and without each optimization, on generated scopes. PLIMSOLL_CASES gives their number. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import * as samples from "#model/composition/samples.ts"
import { withSymmetry } from "#model/composition/scope.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { isActive, isReady } from "#model/pod/phase.ts"
import { runBlocking } from "#harness/processes/slices.ts"
import { searchRules } from "#harness/model-check/explore/composition.ts"
import { searchCoarseFirst } from "#harness/model-check/workloads/coarse-first.ts"
import { coarseScopeOf } from "#harness/model-check/workloads/coarse.ts"
import { nodeLossOf, rolloutOf, scalingOf, upgradeOf } from "#harness/model-check/workloads/scopes.ts"
import { controllers, placements } from "#properties/testing/searched-workloads.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

const demands = { requirements: [{ name: "available", under: "node" }], expected: [], kinds: [], objects: [] }
const selectors = {
  none: {},
  firstNode: { nodeSelector: { [samples.hostnameLabel]: "a1" } },
  secondNode: { nodeSelector: { [samples.hostnameLabel]: "a2" } },
  lastZone: { nodeSelector: { [zoneLabel]: "b" } }
}
const version = fc.record({
  placement: fc.constantFrom("anywhere", ...Object.keys(placements)),
  selector: fc.constantFrom("none", "none", "none", "none", ...Object.keys(selectors))
})
const common = {
  controller: fc.constantFrom(...Object.keys(controllers)),
  room: fc.constantFrom(110, 110, 2, 1),
  before: version,
  after: version
}

const sampleOf = (fields, cases) =>
  drawValues(fc.noBias(fc.record({ ...common, ...fields })), {
    seed: Number(process.env.PLIMSOLL_SEED ?? 1),
    numRuns: Number(process.env.PLIMSOLL_CASES ?? cases)
  })

const scopeOf = ({ after, before, bounds, change, controller, replicas, room, zones }) => {
  const { kind, spec } = controllers[controller]
  const workloadOf = ({ placement, selector }) => {
    const pod = { ...placements[placement], ...selectors[selector] }
    if (kind === "DaemonSet") return samples.daemonSetWith(spec, pod)
    return (kind === "Deployment" ? samples.deploymentWith : samples.statefulSetWith)({ ...spec, replicas }, pod)
  }
  const group = { subject: "web", workloads: [workloadOf(before)], nodes: samples.nodesIn(zones, room), pods: [] }
  const made = {
    rollout: () => rolloutOf(group, demands),
    upgrade: () => upgradeOf(group, demands, [workloadOf(after)]),
    scaling: () => scalingOf(group, demands, kind === "DaemonSet" ? [] : [replicas - 1, replicas + 1]),
    loss: () => nodeLossOf(group, demands)
  }[change]()
  // The search goes on after a warning, so that every property gets a verdict.
  const properties = made.scope.properties.map((property) => ({ ...property, isWarning: true }))
  return { ...made, scope: withSymmetry({ ...made.scope, ...bounds, properties }, made.laterObjects) }
}

const search = (scope, options) => runBlocking(searchRules(scope, options))
const violatedIn = ({ verdicts }) => verdicts.filter(({ violation }) => violation).map(({ property }) => property.id)

it("memoization, symmetry and anonymity change no verdict", () => {
  const lag = { "controller-manager": 1 }
  const fields = {
    zones: fc.constantFrom("aa", "ab", "aab"),
    replicas: fc.constantFrom(1, 2),
    change: fc.constantFrom("rollout", "upgrade", "upgrade", "scaling", "loss"),
    bounds: fc.constantFrom({}, {}, { lag: { scheduler: 1 } }, { lag }, { lag, crashes: 1 })
  }
  const compared = new Set()
  for (const setting of sampleOf(fields, 50)) {
    const { scope } = scopeOf(setting)
    const reduced = search(scope, { states_max: 250 })
    if (reduced.end === "cap") continue
    const plain = search(scope, { disabled: ["symmetry", "anonymity"] })
    const computed = search(scope, { disabled: ["memoization"] })
    expect(violatedIn(reduced), JSON.stringify(setting)).toEqual(violatedIn(plain))
    expect([reduced.states, violatedIn(reduced)]).toEqual([computed.states, violatedIn(computed)])
    const { after, bounds, change } = setting
    compared.add(change).add(violatedIn(plain).length > 0 ? "violated" : "held")
    if (change === "upgrade" && after.selector.endsWith("Node")) compared.add("named node")
    if (reduced.states < plain.states) compared.add("fewer states")
    Object.keys(bounds).forEach((bound) => compared.add(bound))
  }
  const wanted = ["upgrade", "loss", "named node", "lag", "crashes", "held", "violated", "fewer states"]
  expect(wanted.filter((feature) => !compared.has(feature))).toEqual([])
})

/** Adds what a coarse counterpart must keep of each state to `summaries`. */
const observed = (scope, summaries) => {
  // A coarse node lacks the zone unless a filter reads it.
  const labelsOf = ({ metadata }) => ({ ...metadata.labels, [zoneLabel]: undefined })
  const podText = (pod) => JSON.stringify([labelsOf(pod), Boolean(pod.spec.nodeName), isReady(pod)])
  const problem = ({ isQuiescent, objects }) => {
    const sets = objects.replicasets.all().map(({ spec, status }) => [spec.replicas, status])
    const summary = JSON.stringify([objects.pods.all().filter(isActive).map(podText).toSorted(), sets])
    summaries.add(summary)
    if (isQuiescent) summaries.add(`quiescent: ${summary}`)
  }
  const properties = [...scope.properties, { id: "observer", kind: "always", problem }]
  return withSymmetry({ ...scope, properties }, scope.symmetry.laterObjects)
}

it("the coarse scope has a counterpart of every state, and changes no verdict", () => {
  const fields = {
    zones: fc.constantFrom("aa", "aab", "abb"),
    replicas: fc.constantFrom(2, 2, 3),
    change: fc.constantFrom("rollout", "upgrade", "scaling")
  }
  const outcomes = new Set()
  // This DaemonSet deletes its last old pod while another one is still terminating.
  const daemons = { controller: "daemons", before: {}, zones: "aab", change: "upgrade", after: { placement: "apart" } }
  for (const setting of [daemons, ...sampleOf(fields, 25)]) {
    const made = scopeOf(setting)
    const [ofExact, ofCoarse] = [new Set(), new Set()]
    const result = runBlocking(searchCoarseFirst(made))
    expect(violatedIn(result), JSON.stringify(setting)).toEqual(violatedIn(search(observed(made.scope, ofExact))))
    outcomes.add(result.isCoarse ? "coarse" : "exact").add(violatedIn(result).length > 0 ? "violated" : "held")
    const coarse = coarseScopeOf(made)
    if (coarse === undefined || search(observed(coarse, ofCoarse)).end !== "complete") continue
    const missing = [...ofExact].filter((summary) => !ofCoarse.has(summary))
    expect(missing, JSON.stringify(setting)).toEqual([])
  }
  expect([...outcomes].toSorted()).toEqual(["coarse", "exact", "held", "violated"])
})

const plainRollout = { controller: "surging", replicas: 2, zones: "ab", change: "rollout", before: {} }

it.each([{ change: "loss" }, { bounds: { lag: { scheduler: 1 } } }, { before: { placement: "together" } }])(
  "the coarse scope is off with %j",
  (difference) => {
    expect(coarseScopeOf(scopeOf(plainRollout))).toBeDefined()
    expect(coarseScopeOf(scopeOf({ ...plainRollout, ...difference }))).toBeUndefined()
  }
)

it("merged nodes hide no pod that fits only into the sum of their capacities", () => {
  const containers = [{ name: "main", image: "web:1", resources: { requests: { cpu: "2500m" } } }]
  const group = { workloads: [samples.deploymentWith({ replicas: 1 }, { containers })], nodes: samples.nodesIn("aa") }
  const endAt = (size) => {
    const made = scalingOf(group, demands, [size])
    return runBlocking(searchCoarseFirst({ ...made, scope: withSymmetry(made.scope) })).end
  }
  expect([endAt(2), endAt(3)]).toEqual(["complete", "violation"])
})
