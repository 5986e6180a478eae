/** Step 0 of a run from a snapshot: the cluster is left alone. A workload that was settled must not change. */
import { Effect } from "effect"
import type { Evidence } from "#impl/cluster/snapshot/evidence.ts"
import type { Warning } from "#model/events/steps.ts"
import { isActive } from "#model/objects/pod/phase.ts"
import { problemsOf } from "#properties/application.ts"
import { independentProblems } from "#properties/application/accepted.ts"
import { workloadOf } from "#properties/application/forecast/workloads.ts"
import type { ApplicationState, Workload } from "#properties/application/state.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import { untilQuiet } from "#harness/run/script/quiet.ts"
import { type Ending, type Stage, until } from "#harness/run/script/stage.ts"

export const changedId = "snapshot.changed"
export const inProgressId = "snapshot.in-progress"
export const brokenId = "snapshot.already-broken"

/** Longer than the default toleration of a node that is down. */
const alone_ms = 6 * 60_000
const restorePoll_ms = 1

/** True if the status says that the controller has work left. A status that the snapshot lacks says nothing. */
const hasWorkLeft = (workload: Workload): boolean => {
  const { metadata, status } = workload
  if (status.observedGeneration === undefined) return false
  if (status.observedGeneration < (metadata.generation ?? 0)) return true
  if (workload.kind === "DaemonSet") {
    const { desiredNumberScheduled, numberMisscheduled, updatedNumberScheduled = 0 } = workload.status
    return updatedNumberScheduled !== desiredNumberScheduled || numberMisscheduled > 0
  }
  const { replicas = 0 } = workload.status
  const isRolling = workload.kind === "Deployment" || workload.kind === "StatefulSet"
  return replicas !== workload.spec.replicas || (isRolling && (workload.status.updatedReplicas ?? 0) !== replicas)
}

/** The workloads that were about to change when the snapshot was taken. */
const workloadsInProgress = (state: ApplicationState, evidence: Evidence): ReadonlySet<string> => {
  const pods = [...evidence.pods.values()].filter((pod) => {
    const podState = evidence.stateOf(pod)
    if (podState === "unscheduled") return !pod.status.conditions?.some(({ type }) => type === "PodScheduled")
    const isOnLostNode = isActive(pod) && evidence.isDown(pod.spec.nodeName ?? "")
    return podState === "starting" || podState === "terminating" || podState === "waiting" || isOnLostNode
  })
  const jobs = state.all("jobs").filter((job) => {
    const hasEnded = job.status.conditions?.some(({ type }) => type === "Complete" || type === "Failed") === true
    return !hasEnded && state.podsOf(job).filter(isActive).length !== job.spec.parallelism
  })
  return new Set([
    ...pods.map((pod) => workloadOf(pod, state)),
    ...jobs.map((job) => nameOf(state.rootOf(job))),
    ...state.workloads.filter(hasWorkLeft).map(nameOf)
  ])
}

export const leaveAlone = (stage: Stage): Effect.Effect<Ending> =>
  Effect.gen(function* () {
    const { podChanges, restored, script, state, world } = stage
    yield* until(() => state.all("nodes").length > 0, Infinity, restorePoll_ms)
    const inProgress = workloadsInProgress(state, restored!.evidence)
    const changes = new Map<string, Warning>()
    podChanges.listener = (pod, change) => {
      const subject = workloadOf(pod, state)
      // Another workload's change may make room for a pod that had none.
      const hadNoNode = restored!.evidence.stateOf(pod) === "unscheduled"
      const id = inProgress.has(subject) || (hadNoNode && inProgress.size > 0) ? inProgressId : changedId
      const message = `pod ${pod.metadata.name} ${change} although the snapshot was left alone`
      if (!changes.has(subject))
        changes.set(subject, { id, subject, message: id === changedId ? message : "it was changing" })
    }
    yield* Effect.sleep(alone_ms)
    yield* untilQuiet(stage)
    podChanges.listener = undefined

    const now = { state, at_ms: world.now_ms, uncheckedServices: script.uncheckedServices ?? [] }
    // A pod that has only just started is no problem.
    const problems = [...problemsOf({ ...now, at_ms: Infinity })]
    const broken = independentProblems(problems.filter(({ id }) => id !== "app.job-ends"))
    return {
      outcome: "ok",
      warnings: [...changes.values(), ...broken.map(({ message, subject }) => ({ id: brokenId, subject, message }))],
      preexisting: problems.map(({ id, subject }) => ({ property: id, object: subject }))
    } as const
  })
