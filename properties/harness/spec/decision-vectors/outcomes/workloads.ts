/** The pods that a workload's sync creates and deletes, and the counts of its status. */
import type { AnyStateMachine } from "xstate"
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { OwnerView } from "#model/controller/owner-view.ts"
import * as daemonSet from "#model/controllers/daemon-set/rules.ts"
import { countsOf as daemonSetCounts } from "#model/controllers/daemon-set/due.ts"
import type { View as DaemonSetView } from "#model/controllers/daemon-set/writes.ts"
import { countsOf as deploymentCounts } from "#model/controllers/deployment/status.ts"
import type { View as DeploymentView } from "#model/controllers/deployment/view.ts"
import { countsOf as budgetCounts } from "#model/controllers/disruption/decision.ts"
import * as job from "#model/controllers/job/census.ts"
import { outcomeWithoutPods } from "#model/controllers/job/outcome.ts"
import { mayCreateFrom_ms, type View as JobView } from "#model/controllers/job/view.ts"
import * as replicaSet from "#model/controllers/replica-set/rules.ts"
import * as statefulSet from "#model/controllers/stateful-set/rules.ts"
import type { View as StatefulSetView } from "#model/controllers/stateful-set/writes.ts"
import { isIndexed } from "#model/controllers/job/laws.ts"
import type { Pod } from "#model/objects/pod.ts"
import { stateFor, unmetBy } from "#model/specification.ts"
import type { Outcome } from "#harness/spec/decision-vectors/outcomes/outcome.ts"

/** Above this, the limits on one sync's writes leave the number open. */
const smallBatch_max = 100

const status = "These fields of the status, for the pods of the view. An absent count is 0."

/** True at the start of a sync that has observed all earlier writes, and has nothing to adopt or release. */
const isAtStart = ({ cached, isBehindOwnWrites, mayAwaitWrites, sync, unobserved }: OwnerView<unknown>): boolean => {
  if (isBehindOwnWrites || mayAwaitWrites || sync.written !== undefined || sync.hasFailed.possibly) return false
  const others = [...unobserved, ...cached.orphans, ...cached.unselected, ...sync.deleted.possibly, ...sync.patched]
  return others.length === 0 && sync.created.possibly === 0
}

/** The names of the pods that the sync may delete first. A Job removes a pod's finalizer before that. */
const deletable = (chart: AnyStateMachine, view: OwnerView<unknown>): ReadonlyArray<string> => {
  const mayDelete = (pod: Pod): boolean => {
    const write = { type: "pod.deleted", pod, previous: { ...pod, metadata: { ...pod.metadata, finalizers: [] } } }
    return unmetBy(chart, view, write).length === 0
  }
  return view.cached.pods.filter(mayDelete).map(({ metadata }) => metadata.name)
}

const podKeys = {
  creations: "The number of pods that the sync creates.",
  deletions: "The number of pods that it deletes.",
  deletable: "Each pod that it deletes is one of these."
}

const replicas: Outcome<replicaSet.View> = {
  keys: { ...podKeys, status },
  of: (view, chart) => {
    const missing = hasDeletionTimestamp(view.cached.owner) ? 0 : replicaSet.missingPods(view)
    const hasLabels = Object.keys(view.cached.owner.spec.template.metadata.labels ?? {}).length > 0
    if (!isAtStart(view) || !hasLabels || Math.abs(missing) > smallBatch_max) return undefined
    const { availableFrom_ms, counts } = replicaSet.censusOf(view)
    const availableReplicas = availableFrom_ms.filter((from_ms) => from_ms <= view.now_ms).length
    return {
      creations: Math.max(0, missing),
      deletions: Math.max(0, -missing),
      deletable: deletable(chart, view),
      status: { ...counts, availableReplicas }
    }
  }
}

const jobs: Outcome<JobView> = {
  keys: {
    ...podKeys,
    indexes: "For an Indexed Job: each pod that it creates has another of these indexes.",
    outcome: "The type and the reason of the condition that the Job gets once it has no active pod, if any.",
    succeeded: "status.succeeded, once the pods that have finished are counted."
  },
  of: (view, chart) => {
    const state = stateFor(chart, view)
    if (!isAtStart(view) || (state !== "running" && state !== "finishing")) return undefined
    const { active, succeeded } = job.censusOf(view)
    const outcome = outcomeWithoutPods(view.cached, view.now_ms)
    if (state === "finishing") {
      return { creations: 0, deletions: active.length, deletable: deletable(chart, view), outcome, succeeded }
    }
    const deletions = job.surplusOf(view).count
    const missing = deletions > 0 ? 0 : Math.max(0, job.missingPods(view))
    if (missing > smallBatch_max || (view.cached.owner.spec.completions ?? 0) > smallBatch_max) return undefined
    const common = { deletions, deletable: deletable(chart, view), outcome, succeeded }
    const mayCreate = (index?: number): boolean => view.now_ms >= mayCreateFrom_ms(view, index)
    if (!isIndexed(view.cached.owner)) return { creations: mayCreate() ? missing : 0, ...common }
    const indexes = job.pendingIndexes(view).filter(mayCreate)
    return { creations: Math.min(missing, indexes.length), indexes, ...common }
  }
}

const firstWrite = "If this list or the other is not empty, it makes at least one such write."

const statefulSets: Outcome<StatefulSetView> = {
  keys: {
    creatable: `The ordinals whose pods the sync may create first. ${firstWrite}`,
    deletable: "The ordinals whose pods it may delete first."
  },
  of: (view) => {
    if (view.chosen.length > 0 || view.view.isTerminating || (view.set.spec.replicas ?? 1) > smallBatch_max)
      return undefined
    const creatable = [...statefulSet.openCreations(view)].map(({ ordinal }) => ordinal)
    return { creatable, deletable: statefulSet.openDeletions(view) }
  }
}

const daemonSets: Outcome<DaemonSetView> = {
  keys: {
    creatable: `The nodes for which the sync may create a pod first. ${firstWrite}`,
    deletable: "The pods that it may delete first.",
    status
  },
  of: (view) => {
    if (view.creations.length + view.deletions.length > 0 || hasDeletionTimestamp(view.set)) return undefined
    if (daemonSet.isUpdateBlocked(view.view)) return undefined
    const phases = [daemonSet.managing, daemonSet.rolling]
    return {
      creatable: phases.flatMap((phase) => daemonSet.openCreations(phase, view)),
      deletable: phases.flatMap((phase) => daemonSet.openDeletions(phase, view, Number.MAX_SAFE_INTEGER)),
      status: daemonSetCounts(view.view)
    }
  }
}

const deployments: Outcome<DeploymentView> = {
  keys: { status: "These fields of the status, for the ReplicaSets of the view. An absent count is 0." },
  of: (view) => ({ status: deploymentCounts(view) })
}

const budgets: Outcome<Parameters<typeof budgetCounts>[0]> = {
  keys: { status },
  of: (view, chart) =>
    stateFor(chart, view) === "counting" && !view.hasFailedRequest ? { status: budgetCounts(view) } : undefined
}

export const workloadOutcomes: Readonly<Record<string, Outcome<never>>> = {
  "replica-set": replicas,
  "replication-controller": replicas,
  job: jobs,
  "stateful-set": statefulSets,
  "daemon-set": daemonSets,
  deployment: deployments,
  disruption: budgets
}
