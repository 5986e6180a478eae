/** The speed of the search of the components' rules, on scopes that grow in size, in lag and in faults. */
import { lostMachine, overlappingRollouts, rollout, type Setting } from "#model/composition.ts"
import { deploymentWith, hostnameLabel, nodesIn, spreadOver } from "#model/composition/samples.ts"
import { type Changes, type RuleScope, withSymmetry } from "#model/composition/scope.ts"
import { powerLoss } from "#model/hardware/steps.ts"
import type { GivenPodSpec } from "#model/objects/pod.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { cost_ms, type Measured } from "#harness/dev/bench/measured.ts"
import { runBlocking } from "#harness/processes/slices.ts"
import { type RuleResult, searchRules } from "#harness/model-check/explore/composition.ts"

const surging = (replicas: number, maxUnavailable: number, pod?: Partial<GivenPodSpec>): Setting["workload"] =>
  deploymentWith({ replicas, strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable } } }, pod)

const plain = { workload: surging(4, 0), nodes: nodesIn("aaa") }
const lag = { "controller-manager": 2 }

const spread = (name: string, matchLabelKeys?: ReadonlyArray<string>): RuleScope =>
  rollout({
    name,
    workload: surging(4, 1, spreadOver([zoneLabel, hostnameLabel], matchLabelKeys)),
    nodes: nodesIn("aab")
  })

/** A machine and its Node disappear together, at any time. */
const terminateInstance: Changes = ({ objects }) =>
  objects.nodes.all().map((target) => ({
    says: `terminate ${target.metadata.name}`,
    requests: [...powerLoss(target.metadata.name), { verb: "delete", target }]
  }))

const withLostNode = (setting: Setting): RuleScope =>
  withSymmetry({
    ...lostMachine(setting),
    sequences: [...rollout(setting).sequences, [terminateInstance]]
  })

const overlapping = {
  name: "three images and a deleted pod",
  workload: surging(2, 1, { terminationGracePeriodSeconds: 0 }),
  nodes: nodesIn("a")
}

const cases: ReadonlyArray<{ readonly scope: RuleScope; readonly end: RuleResult["end"] }> = [
  { scope: rollout({ ...plain, name: "4 replicas on 3 nodes" }), end: "complete" },
  { scope: rollout({ ...plain, name: "6 replicas", workload: surging(6, 0) }), end: "complete" },
  { scope: rollout({ ...plain, name: "4 replicas, caches two commits behind", lag }), end: "complete" },
  { scope: rollout({ ...plain, name: "the same with a crash", lag, crashes: 1 }), end: "complete" },
  { scope: withLostNode({ ...plain, name: "2 replicas, a lost node", workload: surging(2, 0) }), end: "complete" },
  { scope: spread("4 replicas spread over zones and hosts"), end: "violation" },
  { scope: spread("the same with matchLabelKeys", ["pod-template-hash"]), end: "complete" },
  { scope: overlappingRollouts(overlapping, ["web:2", "web:3"]), end: "violation" }
]

export const ruleSearchRows = (): ReadonlyArray<Measured> =>
  cases.map(({ end, scope }) => {
    let result!: RuleResult
    const cost = cost_ms(() => {
      result = runBlocking(searchRules(scope))
    })
    if (result.end !== end) throw new Error(`${scope.name}: the search ended with "${result.end}", not "${end}"`)
    return { name: `rules, ${scope.name}: ${result.states} states`, value: cost / 1_000, unit: "CPU seconds" }
  })
