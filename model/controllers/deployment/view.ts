/** What one sync of a Deployment knows and writes, and the words in which the exported specification says it. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import type { Caches } from "#model/caches.ts"
import { controllerOf, isSelected } from "#model/controller.ts"
import { isRolling, type Sets } from "#model/controllers/deployment/sets.ts"
import type { Words } from "#model/decision-chart.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { isOver } from "#model/pod/phase.ts"

export interface View {
  readonly deployment: Deployment
  readonly sets: Sets
  readonly unselected: Sets
  readonly withPods: ReadonlyArray<string>
  readonly creation: "none" | "succeeded" | "existed" | "collided" | "failed"
  readonly resized?: ReadonlyArray<string> | undefined
}

export interface SetWrite<Type extends string> {
  readonly type: Type
  readonly set: ReplicaSet
}
export interface SetUpdate<Type extends string> extends SetWrite<Type> {
  readonly before: ReplicaSet
}
export interface StatusWrite {
  readonly type: "status.written"
  readonly before: Deployment
  readonly after: Deployment
}
export type Write =
  | SetWrite<"set.created">
  | SetWrite<"set.deleted">
  | SetUpdate<"set.adopted">
  | SetUpdate<"set.released">
  | SetUpdate<"set.annotated">
  | SetUpdate<"set.scaled">
  | StatusWrite

export const words: Words<View, Write> = {
  view: {
    deployment: "The cached Deployment, or the response to the sync's last write of its status.",
    sets: `The cached ReplicaSets of its namespace that its selector matches, and that it controls or may adopt. It may
      adopt one without a controller if neither has a deletionTimestamp. The ReplicaSet that the sync has created joins
      them. The sync's other writes leave them as they were.`,
    unselected: "The cached ReplicaSets that it controls, and that its selector does not match.",
    withPods: "For Recreate: the uids of those of sets that control a cached pod that is neither Succeeded nor Failed.",
    creation: `The outcome of the sync's request to create a ReplicaSet. "collided": the name belongs to a ReplicaSet
      with another controller or template. "existed": the Deployment's own ReplicaSet has the name. "none": there was
      no request. "failed": any other error.`,
    resized: `The uids of those of sets whose size or size annotations have been written since they were cached, as by
      an earlier write of this sync. It may be absent if that is not known.`
  },
  writes: {
    "set.created": "Creates the ReplicaSet event.set.",
    "set.deleted": "Deletes the ReplicaSet event.set by its name.",
    "set.adopted": `Patches event.before into event.set, which has a controller. Before its first adoption, a sync reads
      the Deployment from the API server, and fails if that has another uid or a deletionTimestamp.`,
    "set.released": "Patches event.before into event.set, which has no controller.",
    "set.annotated": "Updates event.before to event.set, and keeps spec.replicas and the size annotations.",
    "set.scaled": "Updates event.before to event.set, and changes spec.replicas or a size annotation.",
    "status.written": `Updates the status subresource from event.before to event.after, which may also change the
      revision annotation. The conditions that it changes have the controller's clock as their lastUpdateTime.`
  },
  work: {
    adoption: "One of sets has no controller. No other work is due before this.",
    release: "unselected is not empty, and the Deployment has no deletionTimestamp. No other work is due before this.",
    annotation: "The new ReplicaSet lacks a rollout annotation, or the Deployment's minReadySeconds.",
    pause: "The pause is unreported.",
    revision: "The Deployment lacks the new ReplicaSet's revision.",
    creation: "The state is rollingOut, and there is no new ReplicaSet. The status is not due before this.",
    scaling: "The state allows a planned size, and the ReplicaSet lacks the last one, or its size annotations.",
    cleanup: "The state allows the deletion of a ReplicaSet.",
    status: "The status differs from the next status at a time before the progress deadline.",
    timeout: "From 1 s after the progress deadline, if the next status then has the reason ProgressDeadlineExceeded."
  },
  terms: {
    "the new ReplicaSet": `The oldest of sets whose template equals the Deployment's, apart from the label
      pod-template-hash. The others are old. Age goes by creationTimestamp, then by name.`,
    active: "A ReplicaSet is active if its spec.replicas, its size, is positive.",
    "the surge": `maxSurge, with a percentage of spec.replicas rounded up. It is 0 for Recreate.`,
    "the minimum": `spec.replicas less maxUnavailable, whose percentage is rounded down. maxUnavailable is 1 if it and
      the surge are 0, at most spec.replicas, and 0 for Recreate.`,
    "the size annotations": `deployment.kubernetes.io/desired-replicas is the Deployment's spec.replicas, and
      deployment.kubernetes.io/max-replicas is that plus the surge.`,
    "the rollout annotations": `The Deployment's annotations, except kubectl.kubernetes.io/last-applied-configuration,
      deprecated.deployment.rollback.to, the size annotations, and revision and revision-history with the prefix
      deployment.kubernetes.io/. If the ReplicaSet's revision is not above those of all old ones (0 if absent), also
      the highest of these plus 1 as its revision. Its former revision is then appended to the comma-separated
      revision-history, whose first entries are dropped to keep it within 2,000 characters.`,
    "the scale-up limit": `spec.replicas for Recreate. Otherwise the new ReplicaSet's size (0 before its creation) plus
      what the sizes of all sets together lack of spec.replicas plus the surge, and at most spec.replicas.`,
    "the planned sizes": `In the state scaling: if at most one ReplicaSet is active, spec.replicas for that one, or else
      for the new one, or else for the youngest. With several: 0 for the old ones if the new one's size,
      desired-replicas and availableReplicas all equal spec.replicas; otherwise the proportional sizes for
      RollingUpdate, and none for Recreate. In the other states: for Recreate, 0 for each active old ReplicaSet.
      Without any, and for RollingUpdate, the scale-up limit for the new one. If it has that size, the old ones get the
      reduced sizes. Only a proportional size may equal the present one.`,
    "the proportional sizes": `The target is spec.replicas plus the surge, or 0 if spec.replicas is 0. The change is the
      target less the sum of the sizes. The active ReplicaSets take turns, the largest first; of equals the younger if
      the change is positive, else the older. A ReplicaSet's share is its size × the target / its max-replicas, rounded
      to the nearest, less its size. The Deployment's status.replicas stands in for an absent or zero max-replicas; if
      that is 0 too, so is the share, unless the target is 0. Each changes by its share, but not beyond what is left of
      the change, and by 0 once nothing is left. The first also takes the remainder, down to a size of 0.`,
    "the reduced sizes": `The allowance is the sum of the old sizes plus the new ReplicaSet's availableReplicas, less
      the minimum. If it is positive, the active old ReplicaSets, oldest first, lose their unavailable replicas, within
      the allowance. One that has more availableReplicas than its size ends this step, and the next one too unless the
      allowance is used up. Next, oldest first, they lose as many replicas as their and the new one's availableReplicas
      together exceed the minimum. The size between the two steps may be written or skipped.`,
    "the order of the scalings": `Proportional sizes are written in the order of their turns. Reduced sizes are written
      in two rounds, each oldest first: first the ReplicaSets that lose only unavailable replicas, and then the others.
      The size between the two steps belongs to the first round. Other sizes are written oldest first.`,
    complete: `A status is complete if it has the Deployment's generation, and its replicas, updatedReplicas and
      availableReplicas equal spec.replicas.`,
    "a deadline": "A Deployment has a deadline unless its progressDeadlineSeconds is 2,147,483,647.",
    "the progress deadline": "The lastUpdateTime of the condition Progressing, plus progressDeadlineSeconds.",
    "the pause is unreported": `The Deployment has a deadline and no deletionTimestamp, the reason of Progressing is not
      ProgressDeadlineExceeded, and spec.paused differs from whether that reason is DeploymentPaused.`,
    "to set a condition": `A condition with the same status and reason is kept as it is. Otherwise it is replaced, and
      keeps its lastTransitionTime if its status stays.`,
    "the counts": `observedGeneration is the generation. replicas, readyReplicas, availableReplicas and
      terminatingReplicas are the sums over the statuses of sets, and updatedReplicas is the new one's status.replicas.
      unavailableReplicas is the sum of the sizes less availableReplicas, and at least 0. An absent count is 0.
      terminatingReplicas is absent if a ReplicaSet with an observedGeneration lacks it.`,
    "the next status": `It has the counts. Available is set to True (MinimumReplicasAvailable) if availableReplicas
      reaches the minimum, else to False (MinimumReplicasUnavailable). In the states scaling and terminating the other
      conditions stay. Otherwise ReplicaFailure is set to that of the new ReplicaSet, or else of the oldest that has
      one, or is removed. Progressing is removed without a deadline. It stays if its reason is NewReplicaSetAvailable
      and replicas equals updatedReplicas. Otherwise it is set to True (NewReplicaSetAvailable) if the status is
      complete. Otherwise it is set to True (ReplicaSetUpdated), always with a new lastUpdateTime, if updatedReplicas,
      readyReplicas or availableReplicas has risen or replicas less updatedReplicas has fallen. Otherwise, if it exists
      with another reason than NewReplicaSetAvailable, it is set to False (ProgressDeadlineExceeded) after the progress
      deadline. These three reasons have a message with the quoted name of the new ReplicaSet, or of the Deployment.`
  }
}

/** The Deployment with its ReplicaSets in these caches. */
export const viewIn = (caches: Caches, deployment: Deployment): View => {
  const { replicasets } = caches
  const { namespace, uid } = deployment.metadata
  const isClaimable = (set: ReplicaSet): boolean =>
    controllerOf(set) === undefined && !hasDeletionTimestamp(set) && !hasDeletionTimestamp(deployment)
  const owned = replicasets.by("owner", uid).filter((set) => set.metadata.namespace === namespace)
  const candidates = [...owned, ...replicasets.by("namespace", namespace).filter(isClaimable)]
  const sets = candidates.filter((set) => isSelected(deployment.spec.selector, set))
  const uids = isRolling(deployment) ? [] : sets.map(({ metadata }) => metadata.uid)
  return {
    deployment,
    sets,
    unselected: owned.filter((set) => !sets.includes(set)),
    withPods: uids.filter((owner) => !caches.pods.by("owner", owner).every(isOver)),
    creation: "none"
  }
}
