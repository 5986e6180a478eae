/** The rows of a design's report that say what its search has assumed, left out and refused. */
import type { RuleScope } from "#model/composition/scope.ts"
import { exactGenerations } from "#model/composition/whole-cluster/api-server.ts"
import type { Gap } from "#model/composition/whole-cluster/gaps.ts"
import type { WholeCluster } from "#harness/model-check/explore/whole-cluster.ts"

export interface ClusterNotes {
  /** What a default component would do and the search does not. Each makes a verdict of held inconclusive. */
  readonly gaps: ReadonlyArray<string>
  readonly abstracted: ReadonlyArray<string>
  readonly leftOut: ReadonlyArray<string>
  readonly assumed: ReadonlyArray<string>
  readonly refused: ReadonlyArray<string>
}

const programs: Readonly<Record<string, string>> = {
  "api-server": "the API server",
  kubelet: "the kubelet",
  scheduler: "the scheduler"
}

const componentText = (name: string): string =>
  programs[name] ?? (/^[A-Z]/.test(name) ? `the admission plugin ${name}` : `the ${name} controller`)

const gapText = ({ component, would }: Gap): string => `${componentText(component)} ${would}`

export const leftOutTexts = (leftOut: ReadonlyMap<string, string>): ReadonlyArray<string> =>
  Array.from(leftOut, ([name, reason]) => `${componentText(name)}, because ${reason}`)

export const assumptionsOf = ({ delaysOutlastLag, movers }: RuleScope): ReadonlyArray<string> => [
  ...(delaysOutlastLag === true ? ["every cache is up to date at some moment during each delay of a chart"] : []),
  ...movers
    .filter(({ chartSteps, wakeUps }) => chartSteps !== undefined && wakeUps === undefined)
    .map(({ name }) => `every change wakes ${name}, because it declares neither owns nor watches`)
]

/** By the name of a mover that has taken a step. */
const ofMovers: Readonly<Record<string, string>> = {
  "the kubelet": "a container starts once its pod's ConfigMaps, Secrets and claims exist, and then stays ready",
  "the scheduler": "the scheduler takes any node with the highest score, and does not preempt",
  "the Deployment controller": "a Deployment keeps its old ReplicaSets, and its progress deadline never passes",
  "the StatefulSet controller": "a StatefulSet's pod of an earlier revision has the current template",
  "the Job controller": "the pods of a Job succeed",
  "the EndpointSlice controller": "a Service has one EndpointSlice",
  "the disruption controller": "the disruption controller has no stale cache",
  "the garbage collector": "the garbage collector has no stale cache",
  "the node controller": "the node controller has no stale cache, and its timers may end at any moment",
  "the pod garbage collector": "the pods of a deleted Node may be removed at any moment",
  "the taint eviction controller": "the tolerations of a node's pods may end at any moment, one after the other"
}

/** `steps` has the number of steps of each mover of `scope`. */
export const notesOf = (cluster: WholeCluster, scope: RuleScope, steps: ReadonlyArray<number>): ClusterNotes => {
  const active = scope.movers.filter((mover, index) => mover.chartSteps === undefined && steps[index]! > 0)
  const abstracted = new Set(active.flatMap(({ name }) => ofMovers[name] ?? []))
  if (active.some(({ hasStatus }) => hasStatus === false)) {
    abstracted.add("the fields of a workload's status that nothing reads are not written, so they cause no conflict")
  }
  if (cluster.kinds.has("PersistentVolumeClaim"))
    abstracted.add("a claim at once gets a volume that any node can attach")
  if (cluster.hasLateGenerations) abstracted.add(`the generations after ${exactGenerations} keep only their order`)
  abstracted.add("time stands still, and every request gets its response")
  return {
    gaps: cluster.gaps.map(gapText),
    abstracted: [...abstracted],
    leftOut: leftOutTexts(cluster.leftOut),
    assumed: assumptionsOf(scope),
    refused: [...cluster.invalid]
  }
}
