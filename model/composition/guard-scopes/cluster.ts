/** The scopes that test the guards for endpoints, disruptions, nodes and a pod's status. */
import { deletePod, drain, loseMachine, onceComplete } from "#model/composition/changes.ts"
import { drainFinishes, listsReadyPods, recovers, rolloutFinishes } from "#model/composition/properties.ts"
import { patched } from "#model/composition/requests.ts"
import { budgetWith, deploymentWith, nodesIn, service } from "#model/composition/samples.ts"
import type { RuleScope } from "#model/composition/scope.ts"
import * as guarantees from "#model/composition/guard-scopes/guarantees/cluster.ts"
import { keepsReady, runsAtMost } from "#model/composition/guard-scopes/guarantees/workloads.ts"
import * as neighbours from "#model/composition/guard-scopes/neighbours/cluster.ts"
import { guardScope } from "#model/composition/guard-scopes/scope.ts"

const single = deploymentWith({ replicas: 1 })
const triple = deploymentWith({ replicas: 3 })
const tolerant = deploymentWith({ replicas: 1 }, { tolerations: [{ key: "team", operator: "Exists" }] })
const taintedNodes = nodesIn("aa").map((node) =>
  patched(node, { spec: { taints: [{ key: "team", effect: "NoExecute" }] } })
)

export const clusterScopes: ReadonlyArray<RuleScope> = [
  guardScope({
    name: "terminating-endpoints",
    says: "the pod of a Service is deleted and replaced",
    objects: [...nodesIn("a"), single, service],
    tests: [neighbours.endpointSlice],
    sequences: [[onceComplete([single], deletePod(single))]],
    properties: [guarantees.marksTerminatingEndpoints, guarantees.keepsEndpoints, listsReadyPods(single)]
  }),
  guardScope({
    name: "disruption-budget",
    says: "a node is drained, and a PodDisruptionBudget lets one of three pods be unavailable",
    objects: [...nodesIn("aa"), triple, budgetWith({ maxUnavailable: 1 })],
    options: { drainsNodes: true },
    tests: [neighbours.disruption],
    sequences: [[onceComplete([triple], drain)]],
    properties: [keepsReady(2), drainFinishes, rolloutFinishes(triple)]
  }),
  guardScope({
    name: "taint-eviction",
    says: "a pod tolerates a NoExecute taint of every node, and a machine is lost",
    objects: [...taintedNodes, tolerant],
    options: { losesMachines: true },
    tests: [neighbours.nodeLifecycle, neighbours.taintEviction],
    sequences: [[onceComplete([tolerant], loseMachine)]],
    properties: [guarantees.sparesHealthyNodes, guarantees.keepsNodeSettings("team"), recovers(tolerant)]
  }),
  guardScope({
    name: "pod-status",
    says: "a kubelet reports a pod that starts and keeps running",
    objects: [...nodesIn("a"), single],
    tests: [neighbours.kubelet],
    sequences: [],
    properties: [keepsReady(1), runsAtMost(1), rolloutFinishes(single)]
  })
]
