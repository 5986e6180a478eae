/**
 * The built-in scopes that are searched with the components' own rules. composition/scope.ts defines their type, and
 * each component's steps.ts has its view and its candidate writes.
 */
import * as changes from "#model/composition/changes.ts"
import { moversFor } from "#model/composition/movers.ts"
import * as properties from "#model/composition/properties.ts"
import type { Stored } from "#model/composition/requests.ts"
import * as samples from "#model/composition/samples.ts"
import { type RuleBounds, type RuleProperty, type RuleScope, withSymmetry } from "#model/composition/scope.ts"
import type { Workload } from "#model/composition/workloads.ts"
import { clusterScopes } from "#model/composition/guard-scopes/cluster.ts"
import { placementScopes } from "#model/composition/guard-scopes/placement.ts"
import { workloadScopes } from "#model/composition/guard-scopes/workloads.ts"
import type { Job } from "#model/objects/job.ts"
import type { Node } from "#model/objects/node.ts"

export interface Setting<Subject = Workload> extends RuleBounds {
  readonly name: string
  readonly workload: Subject
  readonly nodes: ReadonlyArray<Node>
}

/** The properties of every scope with a workload that keeps its pods running. */
export const propertiesOf = (workload: Workload): ReadonlyArray<RuleProperty> => [
  properties.rolloutFinishes(workload),
  properties.podScheduled,
  properties.settles,
  properties.noOvercommit,
  ...(workload.kind === "Deployment" && workload.spec.strategy.type === "RollingUpdate"
    ? properties.deploymentBounds
    : [])
]

/** Only a rollout scales a ReplicaSet down while pods must stay available. */
export const propertiesWithoutRollout = (workload: Workload): ReadonlyArray<RuleProperty> =>
  propertiesOf(workload).filter(({ kind }) => kind !== "decision")

/** The workload is installed, and then restarted. `others` are further objects, such as a Service. */
export const rollout = ({ nodes, workload, ...bounds }: Setting, others: ReadonlyArray<Stored> = []): RuleScope => {
  const objects = [...nodes, workload, ...others]
  return withSymmetry({
    ...bounds,
    says: `a ${workload.kind} is installed and rolled out`,
    objects,
    movers: moversFor(objects),
    sequences: [[changes.onceComplete([workload], changes.restart(workload))]],
    properties: [
      ...propertiesOf(workload),
      properties.staysAvailable(workload, (stored) => properties.leastInRollout(workload, stored)),
      properties.noExtraPods("replicas" in workload.spec ? workload.spec.replicas : 2 * nodes.length),
      ...(others.some(({ kind }) => kind === "Service") ? [properties.listsReadyPods(workload)] : [])
    ]
  })
}

/** The workload is installed, and then scaled to one of the sizes. */
export const scaling = ({ nodes, workload, ...bounds }: Setting, sizes: ReadonlyArray<number>): RuleScope => {
  const objects = [...nodes, workload]
  const all = [...sizes, (workload.spec as { readonly replicas: number }).replicas]
  return withSymmetry({
    ...bounds,
    says: `a ${workload.kind} is installed and scaled`,
    objects,
    movers: moversFor(objects),
    sequences: [
      [changes.onceComplete([workload], changes.anyOf(...sizes.map((size) => changes.scale(workload, size))))]
    ],
    properties: [
      ...propertiesWithoutRollout(workload),
      properties.staysAvailable(workload, () => Math.min(...all)),
      properties.noExtraPods(Math.max(...all))
    ]
  })
}

/** After the installation the user sets each image in turn, without waiting, and may delete a pod at any time. */
export const overlappingRollouts = (setting: Setting, images: ReadonlyArray<string>): RuleScope => {
  const { workload } = setting
  const [first, ...later] = images.map((image) => changes.setImage(workload, image))
  return withSymmetry({
    ...rollout(setting),
    says: "rollouts of a workload overlap, and a pod is deleted",
    sequences: [[changes.onceComplete([workload], first!), ...later], [changes.deletePod(workload)]],
    properties: propertiesOf(workload)
  })
}

/** A machine loses power at any time. Later it may start again, or its Node may be deleted. */
const lossAtAnyTime = [
  changes.loseMachine,
  changes.anyOf(changes.onceQuiescent(changes.restoreMachine), changes.deleteLostNode)
]

export const lostMachine = (setting: Setting): RuleScope => {
  const scope = rollout(setting)
  const { workload } = setting
  return withSymmetry({
    ...scope,
    says: `a machine is lost during or after the installation of a ${workload.kind}`,
    movers: moversFor(scope.objects, { losesMachines: true }),
    sequences: [lossAtAnyTime],
    properties: [...propertiesWithoutRollout(workload), properties.recovers(workload)]
  })
}

export const jobCompletion = ({ nodes, workload, ...bounds }: Setting<Job>): RuleScope => {
  const objects = [...nodes, workload]
  return withSymmetry({
    ...bounds,
    says: "a Job runs, and one of its pods is deleted",
    objects,
    movers: moversFor(objects),
    sequences: [[changes.deletePod(workload)]],
    properties: [properties.jobCompletes, properties.jobCountsOnce, properties.podScheduled, properties.settles]
  })
}

export const drain = ({ nodes, workload, ...bounds }: Setting, minAvailable: number): RuleScope => {
  const objects = [...nodes, workload, samples.budgetWith({ minAvailable })]
  return withSymmetry({
    ...bounds,
    says: "a node is drained under a PodDisruptionBudget",
    objects,
    movers: moversFor(objects, { drainsNodes: true }),
    sequences: [[changes.onceComplete([workload], changes.drain)]],
    properties: [
      ...propertiesWithoutRollout(workload),
      properties.drainFinishes,
      properties.staysAvailable(workload, () => minAvailable)
    ]
  })
}

const web = samples.deploymentWith({ replicas: 3 })
const pair = samples.deploymentWith({ replicas: 2 })
const twoNodes = samples.nodesIn("aa")
const threeNodes = samples.nodesIn("aaa")
const lag = { "controller-manager": 1, scheduler: 1 }

/** What `plimsoll model-check` searches beside the scopes of cluster.ts. */
export const ruleScopes: ReadonlyArray<RuleScope> = [
  rollout({ name: "deployment-rollout", workload: web, nodes: samples.nodesIn("aa", 2), lag, crashes: 1 }),
  scaling({ name: "deployment-scaling", workload: web, nodes: samples.nodesIn("aa", 2), lag, crashes: 1 }, [1, 4]),
  rollout({ name: "stateful-set-rollout", workload: samples.statefulSetWith({ replicas: 3 }), nodes: threeNodes, lag }),
  rollout({ name: "daemon-set-rollout", workload: samples.daemonSetWith({}), nodes: threeNodes, lag }),
  jobCompletion({
    name: "job-completion",
    workload: samples.jobWith({ completions: 2, parallelism: 2 }),
    nodes: twoNodes
  }),
  drain({ name: "drain", workload: web, nodes: twoNodes }, 2),
  rollout({ name: "service-rollout", workload: pair, nodes: twoNodes }, [samples.service]),
  lostMachine({ name: "lost-machine", workload: web, nodes: threeNodes }),
  ...workloadScopes,
  ...placementScopes,
  ...clusterScopes
]
