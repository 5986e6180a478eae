/**
 * deployment: rolls a Deployment's pods from one template to the next through ReplicaSets. The chart is the committed
 * lifecycle of a Deployment; the controller's syncs are in model/controller.ts.
 *
 * States: absent, unobserved, progressing, complete, stalled, paused, terminating, removed (initial: absent). The live
 *         states give the progress of the latest rollout, according to the status.
 * Time:   none; progressDeadlineSeconds is measured by its controller's clock.
 * Errors: a rejected request does not change the store.
 * Source: kubernetes apis/apps/validation ValidateDeploymentUpdate, ValidateDeploymentStatusUpdate;
 *         registry/apps/deployment/strategy.go; pkg/controller/deployment/progress.go, sync.go, v1.36.
 */
import { setup } from "xstate"
import {
  absent, type Args, hasDeletionTimestamp, live, objectActions, objectGuard, removed, terminating
} from "#model/api-server/life.ts"
import { nothingRemembered, type ObjectEvent, type Remembered } from "#model/api-server/object-laws.ts"
import { type ChangeRules, ofStatus, stages } from "#model/api-server/stages.ts"
import {
  areNatural, areNotRefreshed, areSingle, conditionOf, keeps, keepTheirTimes, observesInOrder
} from "#model/api-server/status-laws.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import { equal } from "#model/objects/equality.ts"
import { scaled } from "#model/objects/int-or-string.ts"
import { ownValue } from "#model/objects/own.ts"

const deploymentOf = (event: ObjectEvent): Deployment => event.object as unknown as Deployment

/** The progress of the latest rollout, from the Progressing condition once the current generation is observed. */
const progressOf = ({ metadata, status }: Deployment) => {
  if ((status.observedGeneration ?? 0) !== metadata.generation) return "unobserved"
  const condition = conditionOf(status.conditions, "Progressing")
  if (condition?.reason === "DeploymentPaused") return "paused"
  if (condition?.status === "False") return "stalled"
  return condition?.status === "True" && condition.reason === "NewReplicaSetAvailable" ? "complete" : "progressing"
}

/** The number of pods that may be unavailable during a rollout. Source: deployment/util MaxUnavailable. */
export const maxUnavailableOf = ({ spec: { replicas = 1, strategy } }: Deployment): number => {
  if (strategy?.type !== "RollingUpdate" || replicas === 0) return 0
  const { maxSurge, maxUnavailable } = strategy.rollingUpdate ?? {}
  const missing = scaled(maxUnavailable, replicas)
  // With maxUnavailable and maxSurge both 0, the rollout could not progress.
  return Math.min(replicas, missing === 0 && scaled(maxSurge, replicas, "up") === 0 ? 1 : missing)
}

/** The replica counts in the status are consistent with each other. */
const addsUp = ({ status }: Deployment): boolean => {
  const { availableReplicas = 0, collisionCount, readyReplicas = 0, replicas = 0, terminatingReplicas,
    unavailableReplicas, updatedReplicas = 0 } = status
  return areNatural(availableReplicas, collisionCount, readyReplicas, replicas, terminatingReplicas,
    unavailableReplicas, updatedReplicas) && areSingle(status.conditions)
    && updatedReplicas <= replicas && readyReplicas <= replicas && availableReplicas <= readyReplicas
}
/** Once the current generation is observed, the Available condition says whether enough replicas are available. */
const availabilityMatches = (deployment: Deployment): boolean => {
  const { metadata, spec, status } = deployment
  if (status.observedGeneration !== metadata.generation) return true
  const isEnough = (status.availableReplicas ?? 0) >= (spec.replicas ?? 1) - maxUnavailableOf(deployment)
  return conditionOf(status.conditions, "Available")?.status === (isEnough ? "True" : "False")
}
/** The valid reasons by condition type and status. Other clients may add conditions of other types. */
const reasons: Readonly<Record<string, Readonly<Record<string, ReadonlyArray<string>>>>> = {
  Available: { True: ["MinimumReplicasAvailable"], False: ["MinimumReplicasUnavailable"] },
  Progressing: {
    True: ["NewReplicaSetCreated", "FoundNewReplicaSet", "ReplicaSetUpdated", "NewReplicaSetAvailable"],
    False: ["ReplicaSetCreateError", "ProgressDeadlineExceeded"], Unknown: ["DeploymentPaused", "DeploymentResumed"]
  }
}
const hasReasons = ({ status: { conditions = [] } }: Deployment): boolean => conditions.every((condition) =>
  ownValue(reasons, condition.type) === undefined
    || ownValue(ownValue(reasons, condition.type), condition.status)?.includes(condition.reason ?? "") === true)

/** The Progressing condition is kept while there is a deadline. Source: deployment/util HasProgressDeadline. */
const hasDeadline = ({ spec: { progressDeadlineSeconds } }: Deployment): boolean =>
  progressDeadlineSeconds !== undefined && progressDeadlineSeconds !== 2_147_483_647

/** A new Deployment has an empty status. */
const isFresh = ({ status }: Deployment): boolean => Object.keys(status).length === 0

/** True if a status write may remove a condition of this type. */
const mayBeRemoved = (type: string, deployment: Deployment): boolean =>
  type === "ReplicaFailure" || (type === "Progressing" && !hasDeadline(deployment))
const statusRules: ChangeRules<Deployment> = [
  ["its labels changed in a status write", (before, { metadata }) =>
    equal(before.metadata.labels ?? {}, metadata.labels ?? {})],
  ["status.observedGeneration decreased, or is ahead of metadata.generation", (before, { metadata, status }) =>
    observesInOrder(before.status, status, metadata.generation)],
  ["status.collisionCount decreased", (before, { status }) =>
    (status.collisionCount ?? 0) >= (before.status.collisionCount ?? 0)],
  ["a condition has a reason that does not fit its type and status", (_before, now) => hasReasons(now)],
  ["a condition's lastTransitionTime changed although its status did not", (before, { status }) =>
    keepTheirTimes(before.status.conditions, status.conditions)],
  // Progress refreshes lastUpdateTime.
  ["a condition was rewritten although its status and reason are unchanged", (before, { status }) =>
    areNotRefreshed(before.status.conditions, status.conditions, ({ reason }) => reason === "ReplicaSetUpdated")],
  ["a condition was removed", (before, now) => (before.status.conditions ?? []).every(({ type }) =>
    mayBeRemoved(type, now) || conditionOf(now.status.conditions, type) !== undefined)]
]
/**
 * A rollout becomes complete only when all replicas are updated and available. A spec change that needs no new
 * ReplicaSet leaves the last rollout complete.
 */
const completes = (before: Deployment, now: Deployment): boolean => {
  const reasonOf = ({ status }: Deployment) => conditionOf(status.conditions, "Progressing")?.reason
  if (hasDeletionTimestamp(now) || progressOf(now) !== "complete" || reasonOf(before) === reasonOf(now)) return true
  const { spec: { replicas }, status: { availableReplicas = 0, replicas: total = 0, updatedReplicas = 0 } } = now
  return updatedReplicas === replicas && total === replicas && availableReplicas === replicas
}

const { becomes, createdAs, ends, seenAs, terms } = stages<Deployment, ReturnType<typeof progressOf>>({
  stageOf: progressOf, isFresh,
  isSound: [
    ["the replica counts in its status contradict each other, or a condition occurs twice", addsUp],
    ["its Available condition contradicts status.availableReplicas", availabilityMatches]
  ],
  mayBecome: [
    ["spec.selector changed", (before, now) => keeps(before.spec, now.spec, ["selector"])],
    ...ofStatus(statusRules),
    ["it reports its rollout as complete while not all replicas are updated and available", completes]
  ],
  inWords: {
    stage: `"unobserved" if status.observedGeneration differs from metadata.generation. Otherwise, by the condition
      Progressing: "paused" if its reason is DeploymentPaused; "stalled" if it is False; "complete" if it is True with
      the reason NewReplicaSetAvailable; and else "progressing".`,
    always: `no count of the status is negative, and no type of condition occurs twice. updatedReplicas ≤
      status.replicas, and availableReplicas ≤ readyReplicas ≤ status.replicas. Once the generation is observed, the
      condition Available is True if availableReplicas ≥ spec.replicas − the unavailable pods allowed, and otherwise
      False. Those are 0 unless the strategy is RollingUpdate; then they are maxUnavailable rounded down, or 1 if that
      and maxSurge rounded up are 0, up to spec.replicas.`,
    atCreation: "the status is empty.",
    atUpdate: `spec.selector is unchanged. If the reason of Progressing changes and a live Deployment is then
      "complete", updatedReplicas, availableReplicas and status.replicas equal spec.replicas. If the status changes: the
      labels are unchanged; status.observedGeneration neither decreases nor exceeds metadata.generation; collisionCount
      does not decrease; a condition whose status is unchanged keeps its lastTransitionTime; a condition with the same
      status and reason is identical, unless the reason is ReplicaSetUpdated; only ReplicaFailure is removed, and
      Progressing if progressDeadlineSeconds is absent or 2,147,483,647. The reason of Available is
      MinimumReplicasAvailable if True, and MinimumReplicasUnavailable if False. That of Progressing is
      NewReplicaSetCreated, FoundNewReplicaSet, ReplicaSetUpdated or NewReplicaSetAvailable if True;
      ReplicaSetCreateError or ProgressDeadlineExceeded if False; DeploymentPaused or DeploymentResumed if Unknown.`
  }
})

const deployment = setup({
  types: { context: {} as Remembered, events: {} as ObjectEvent },
  guards: {
    isCreated: createdAs("unobserved"),
    isSeenUnobserved: seenAs("unobserved"),
    isSeenProgressing: seenAs("progressing"),
    isSeenComplete: seenAs("complete"),
    isSeenStalled: seenAs("stalled"),
    isSeenPaused: seenAs("paused"),
    isUnobserved: becomes("unobserved"),
    progresses: becomes("progressing"),
    isComplete: becomes("complete"),
    isStalled: becomes("stalled"),
    /** A complete rollout has no deadline, but its ReplicaSet may be deleted and fail to be recreated. */
    failsToRecreate: objectGuard(
      `The event is a valid update that satisfies the kind's rules. The object is live, and the stage is "stalled" with
        a reason other than ProgressDeadlineExceeded.`,
      (args: Args) => becomes("stalled")(args)
      && conditionOf(deploymentOf(args.event).status.conditions, "Progressing")?.reason !== "ProgressDeadlineExceeded"
    ),
    isPaused: becomes("paused"),
    ...ends
  },
  actions: objectActions
}).createMachine({
  id: "deployment",
  meta: { terms },
  context: nothingRemembered,
  initial: "absent",
  states: {
    absent: absent({ isCreated: "unobserved" }, {
      isSeenUnobserved: "unobserved", isSeenProgressing: "progressing", isSeenComplete: "complete",
      isSeenStalled: "stalled", isSeenPaused: "paused", isSeenTerminating: "terminating"
    }),
    unobserved: live("status.observedGeneration differs from metadata.generation: the status is stale.", {
      isUnobserved: "unobserved", progresses: "progressing", isComplete: "complete", isStalled: "stalled",
      isPaused: "paused"
    }),
    progressing: live("A rollout is in progress, or progress is not tracked.", {
      progresses: "progressing", isComplete: "complete", isStalled: "stalled", isUnobserved: "unobserved"
    }),
    complete: live("The latest rollout completed. Pods may have been lost and replaced since.", {
      isComplete: "complete", progresses: "progressing", failsToRecreate: "stalled", isUnobserved: "unobserved"
    }),
    stalled: live("The progress deadline passed, or creating the ReplicaSet failed. The controller keeps trying.", {
      isStalled: "stalled", progresses: "progressing", isComplete: "complete", isUnobserved: "unobserved"
    }),
    paused: live("The Deployment scales but does not roll out, until a spec change resumes it.", {
      isPaused: "paused", isUnobserved: "unobserved"
    }),
    terminating,
    removed
  }
})

export const charts = { "deployment.deployment": deployment } as const
