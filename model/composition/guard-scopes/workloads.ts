/** The scopes that test the guards of the workload controllers. */
import { deletePod, onceComplete, restart, scale } from "#model/composition/changes.ts"
import { jobCompletes, rolloutFinishes } from "#model/composition/properties.ts"
import { daemonSetWith, deploymentWith, jobWith, nodesIn, statefulSetWith } from "#model/composition/samples.ts"
import type { Changes, RuleProperty, RuleScope } from "#model/composition/scope.ts"
import type { Workload } from "#model/composition/workloads.ts"
import { onePodPerNode } from "#model/composition/guard-scopes/guarantees/placement.ts"
import * as order from "#model/composition/guard-scopes/guarantees/stateful-set.ts"
import * as guarantees from "#model/composition/guard-scopes/guarantees/workloads.ts"
import * as neighbours from "#model/composition/guard-scopes/neighbours/workloads.ts"
import { guardScope } from "#model/composition/guard-scopes/scope.ts"
import { hashOf } from "#model/composition/new-objects.ts"
import { zoneLabel } from "#model/objects/taints.ts"

const rolling = (rollingUpdate: object): object => ({ type: "RollingUpdate", rollingUpdate })

const rollOut = (workload: Workload): Changes => onceComplete([workload], restart(workload))

const getsItsPods = (workload: Workload): ReadonlyArray<RuleProperty> => [
  guarantees.ownsPodsWith(workload.spec.template.spec.containers[0]!.image),
  ...(workload.kind === "Deployment" ? [guarantees.ownsReplicaSets] : []),
  workload.kind === "Job" ? jobCompletes : rolloutFinishes(workload)
]

const pair = deploymentWith({ replicas: 2, strategy: rolling({ maxSurge: 1, maxUnavailable: 0 }) })
const single = deploymentWith({ replicas: 1 })
const recreated = deploymentWith({ replicas: 2, strategy: { type: "Recreate" } })

const deploymentScopes: ReadonlyArray<RuleScope> = [
  guardScope({
    name: "deployment-surge",
    says: "two replicas are rolled out with a maxSurge of 1 and a maxUnavailable of 0",
    objects: [...nodesIn("a"), pair],
    tests: [neighbours.deployment],
    sequences: [[rollOut(pair)]],
    properties: [guarantees.requestsAtMost(3), guarantees.keepsReady(2), ...getsItsPods(pair)]
  }),
  guardScope({
    name: "deployment-recreate",
    says: "two replicas are rolled out with the strategy Recreate",
    objects: [...nodesIn("a"), recreated],
    tests: [neighbours.deployment],
    sequences: [[rollOut(recreated)]],
    properties: [guarantees.runsOneRevision, guarantees.runsAtMost(2), ...getsItsPods(recreated)]
  }),
  guardScope({
    name: "deployment-status",
    says: "a Deployment and its ReplicaSet report the start of one replica",
    objects: [...nodesIn("a"), single],
    options: { statuses: ["Deployment"] },
    tests: [neighbours.deployment, neighbours.replicaSet],
    sequences: [],
    properties: [guarantees.runsAtMost(1), ...getsItsPods(single)]
  }),
  guardScope({
    name: "replica-set-scale-down",
    says: "two replicas are scaled to one at any time",
    objects: [...nodesIn("a"), pair],
    tests: [neighbours.replicaSet],
    sequences: [[scale(pair, 1)]],
    properties: [
      guarantees.deletesUnreadyFirst,
      guarantees.runsAtMost(2),
      guarantees.keepsReady(1),
      ...getsItsPods(pair)
    ]
  })
]

const ordered = statefulSetWith({ replicas: 3 })
const partitioned = statefulSetWith({ replicas: 3, updateStrategy: rolling({ partition: 1 }) })
const ordering = [order.createsInOrder, order.deletesInOrder, order.deletesGracefully, guarantees.runsAtMost(3)]

const statefulSetScopes: ReadonlyArray<RuleScope> = [
  guardScope({
    name: "stateful-set-scale-down",
    says: "a StatefulSet is scaled from three replicas to one, and rolled out at any time after that",
    objects: [...nodesIn("a"), ordered],
    options: { statuses: ["StatefulSet"] },
    tests: [neighbours.statefulSet],
    sequences: [[onceComplete([ordered], scale(ordered, 1)), restart(ordered)]],
    properties: [...ordering, ...getsItsPods(ordered)]
  }),
  guardScope({
    name: "stateful-set-partition",
    says: "a StatefulSet of three replicas is rolled out down to a partition of 1, and a pod is deleted",
    objects: [...nodesIn("a"), partitioned],
    tests: [neighbours.statefulSet],
    sequences: [[rollOut(partitioned), deletePod(partitioned)]],
    properties: [
      order.keepsPartition(1, `web-${hashOf(partitioned.spec.template)}`),
      ...ordering,
      ...getsItsPods(partitioned)
    ]
  })
]

const selecting = daemonSetWith({}, { nodeSelector: { [zoneLabel]: "a" } })
const surging = daemonSetWith({ updateStrategy: rolling({ maxSurge: 1, maxUnavailable: 0 }) })
const onDelete = daemonSetWith({ updateStrategy: { type: "OnDelete" } })

const daemonSetScopes: ReadonlyArray<RuleScope> = [
  guardScope({
    name: "daemon-set-selector",
    says: "a DaemonSet that selects two of three nodes is rolled out with a maxUnavailable of 1",
    objects: [...nodesIn("aab"), selecting],
    tests: [neighbours.daemonSet],
    sequences: [[rollOut(selecting)]],
    properties: [onePodPerNode, guarantees.runsAtMost(2), guarantees.keepsReady(1), ...getsItsPods(selecting)]
  }),
  guardScope({
    name: "daemon-set-surge",
    says: "a DaemonSet is rolled out with a maxSurge of 1",
    objects: [...nodesIn("aa"), surging],
    tests: [neighbours.daemonSet],
    sequences: [[rollOut(surging)]],
    properties: [guarantees.limitsSurgingPods(1), guarantees.keepsReady(2), ...getsItsPods(surging)]
  }),
  guardScope({
    name: "daemon-set-on-delete",
    says: "the template of a DaemonSet with the strategy OnDelete changes",
    objects: [...nodesIn("a"), onDelete],
    options: { statuses: ["DaemonSet"] },
    tests: [neighbours.daemonSet],
    sequences: [[rollOut(onDelete)]],
    properties: [onePodPerNode, guarantees.keepsReady(1), ...getsItsPods(onDelete)]
  })
]

const serial = jobWith({ completions: 2, parallelism: 1 })

const jobScope: RuleScope = guardScope({
  name: "job-parallelism",
  says: "a Job runs two pods with a parallelism of 1",
  objects: [...nodesIn("a"), serial],
  tests: [neighbours.job],
  sequences: [],
  properties: [
    guarantees.runsAtMost(1),
    guarantees.keepsFinishedPods,
    guarantees.countsTrueSuccesses,
    ...getsItsPods(serial)
  ]
})

export const workloadScopes: ReadonlyArray<RuleScope> = [
  ...deploymentScopes,
  ...statefulSetScopes,
  ...daemonSetScopes,
  jobScope
]
