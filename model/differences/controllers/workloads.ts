/** The differences of the controllers of workloads. */
import { controllerOf } from "#model/controller.ts"
import {
  type Change,
  isNewManager,
  onChange,
  onEvent,
  onRecreation,
  type Stored
} from "#model/differences/controllers/detectors.ts"
import {
  conflictOfEviction,
  desiredReplicas,
  failureBeforeDeadline,
  hasTrackedPodOfFinishedJob,
  isSaturatedAtZero,
  keepsSomePods,
  reformatsQuantity,
  sharesPod
} from "#model/differences/controllers/workloads/detectors.ts"
import type { Difference } from "#model/differences/difference.ts"
import type { Objects } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import { isIndexed } from "#model/objects/job.ts"
import type { Pod } from "#model/objects/pod.ts"

type ReplicaSet = Objects["replicasets"]

const isScaledDown = ({ object, previous }: Change<{ readonly spec: { readonly replicas: number } }>): boolean =>
  previous !== undefined && object.spec.replicas < previous.spec.replicas

/** True if one step of a rolling update takes both unavailable and available replicas from a ReplicaSet. */
const losesBothKinds = ({ object, previous }: Change<ReplicaSet>, stored: Stored): boolean => {
  if (previous === undefined) return false
  const available = previous.status.availableReplicas ?? 0
  if (previous.spec.replicas <= available || object.spec.replicas >= available) return false
  const isRescaled = object.metadata.annotations?.[desiredReplicas] !== previous.metadata.annotations?.[desiredReplicas]
  const deployment = stored.get("deployments", `${object.metadata.namespace}/${controllerOf(object)?.name}`)
  return !isRescaled && deployment?.spec.strategy.type === "RollingUpdate"
}

const isAdoptedWithoutClaim = ({ object: pod, previous }: Change<Pod>, stored: Stored): boolean => {
  const owner = controllerOf(pod)
  if (previous === undefined || owner?.kind !== "StatefulSet" || controllerOf(previous) !== undefined) return false
  const set = stored.get("statefulsets", `${pod.metadata.namespace}/${owner.name}`)
  const claims = (pod.spec.volumes ?? []).map(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName)
  const templates = set?.spec.volumeClaimTemplates ?? []
  return templates.some(({ metadata }) => !claims.includes(`${metadata?.name}-${pod.metadata.name}`))
}

const isPartialRevision = (revision: Objects["controllerrevisions"]): boolean => {
  const data = revision.data as { readonly spec?: { readonly template?: object } } | undefined
  return controllerOf(revision)?.kind === "StatefulSet" && !("$patch" in (data?.spec?.template ?? {}))
}

/** A group of a CustomResourceDefinition has a dot. */
const describesCustomKind = ({ spec }: Objects["horizontalpodautoscalers"]): boolean =>
  (spec.metrics ?? []).some(({ object }) =>
    /^[^/]*\.[^/]*(?<!k8s\.io)\//.test(object?.describedObject.apiVersion ?? "")
  )

const averagesOverNoPods = ({ status }: Objects["horizontalpodautoscalers"]): boolean =>
  (status?.currentReplicas ?? 0) === 0 &&
  (status?.currentMetrics ?? []).some(
    ({ external, object }) => (external ?? object)?.current.averageValue !== undefined
  )

export const workloadDifferences: ReadonlyArray<Difference> = [
  {
    name: "partial-revision",
    says:
      "Kubernetes applies the data of a StatefulSet's revision as a patch. The simulator takes it for the whole " +
      "template.",
    fields: ["statefulsets status.currentRevision", "statefulsets status.updateRevision", "controllerrevisions"],
    effect: "adds",
    when: "a ControllerRevision has only a part of a template",
    spreads: true,
    detector: onChange("controllerrevisions", ({ object }) => isPartialRevision(object))
  },
  {
    name: "stateful-set-sync",
    says:
      "Kubernetes retries a StatefulSet's status write several times, fails the sync of a terminating StatefulSet " +
      "that selects an orphaned revision, and with maxUnavailable can count a finished pod twice. The simulator " +
      "does none of these.",
    fields: ["statefulsets status"],
    effect: "lacks",
    when:
      "a status write fails, a terminating StatefulSet selects an orphaned revision, or a pod finishes in a " +
      "rollout",
    needs: ["failed-request", "control-plane", "orphan", "rollout"]
  },
  {
    name: "adopted-pod-without-claim",
    says:
      "Kubernetes creates the claims that an adopted pod lacks, and then fails each sync, because it cannot " +
      "change the pod's volumes. The simulator accepts the pod.",
    fields: ["persistentvolumeclaims", "statefulsets status"],
    effect: "adds",
    when: "a StatefulSet adopts a pod that lacks one of its claims",
    detector: onChange("pods", isAdoptedWithoutClaim, ["statefulsets"])
  },
  {
    name: "daemon-set-write-order",
    says: "A sync of Kubernetes' DaemonSet controller creates pods before it deletes any. The simulator deletes first.",
    fields: ["pods metadata.deletionTimestamp"],
    effect: "lacks",
    when: "one sync of a DaemonSet both creates and deletes pods",
    detector: onEvent(
      ({ entity, event }) =>
        event.type === "sync.planned" &&
        entity.startsWith("daemonset:") &&
        event.creates > 0 &&
        event.deletes.length > 0
    )
  },
  {
    name: "daemon-set-availability-timer",
    says:
      "Kubernetes can count a DaemonSet's pod as available up to minReadySeconds late. The simulator counts it at " +
      "once.",
    fields: ["daemonsets status"],
    effect: "lacks",
    when: "a DaemonSet has minReadySeconds",
    detector: onChange("daemonsets", ({ object }) => (object.spec.minReadySeconds ?? 0) > 0)
  },
  {
    name: "daemon-set-revision-repair",
    says:
      "Kubernetes removes a DaemonSet's duplicate revisions before it writes any pod. The simulator does so in a " +
      "sync that writes none.",
    fields: ["controllerrevisions"],
    effect: "adds",
    when: "a DaemonSet has two revisions with the same template",
    spreads: true,
    detector: onChange(
      "controllerrevisions",
      ({ object }, stored) => {
        const owner = controllerOf(object)
        return (
          owner?.kind === "DaemonSet" &&
          stored
            .all("controllerrevisions")
            .some(
              (other) =>
                other.metadata.uid !== object.metadata.uid &&
                controllerOf(other)?.uid === owner.uid &&
                equal(other.data, object.data)
            )
        )
      },
      ["controllerrevisions"]
    )
  },
  {
    name: "deployment-sync",
    says:
      "A sync of Kubernetes' Deployment controller can conflict with its own status write, and goes on after a " +
      "failed scale-down. The simulator divides the same writes among its syncs in another way.",
    fields: ["deployments status.conditions", "deployments metadata.annotations"],
    effect: "lacks",
    when: "a Deployment's sync makes several writes",
    detector: onChange("deployments", () => true)
  },
  {
    name: "old-replicas-in-one-update",
    says:
      "Kubernetes first removes the unavailable replicas of an old ReplicaSet, and then the surplus ones. The " +
      "simulator removes both in one update.",
    fields: ["replicasets spec.replicas", "replicasets metadata.generation"],
    effect: "adds",
    when: "a step of a rolling update takes both unavailable and available replicas from a ReplicaSet",
    detector: onChange("replicasets", losesBothKinds, ["deployments"])
  },
  {
    name: "equal-quantities",
    says:
      "Kubernetes compares the quantities of two templates by value, so 1Gi equals 1073741824. The simulator " +
      "compares their formats too, and starts a rollout.",
    fields: ["replicasets", "pods", "containers", "deployments status", "deployments metadata.annotations"],
    effect: "adds",
    when: "a Deployment's template differs from a ReplicaSet's only in the format of a quantity",
    detector: onChange("deployments", reformatsQuantity, ["replicasets"])
  },
  {
    name: "saturated-at-zero",
    says:
      "Kubernetes scales the old ReplicaSets down if the new one was last sized for zero replicas and the Deployment " +
      "wants none. The simulator leaves them as they are.",
    fields: ["replicasets", "pods", "containers", "deployments status"],
    effect: "adds",
    when: "a Recreate Deployment with several active ReplicaSets returns to zero replicas and an earlier template",
    detector: onChange("deployments", isSaturatedAtZero, ["replicasets"])
  },
  {
    name: "template-without-labels",
    says: "Kubernetes creates no pod for a ReplicaSet whose template has no labels. The simulator does.",
    fields: ["pods", "replicasets status"],
    effect: "adds",
    when: "the template of a ReplicaSet has no labels",
    detector: onChange(
      "replicasets",
      ({ object }) => Object.keys(object.spec.template.metadata?.labels ?? {}).length === 0
    )
  },
  {
    name: "related-pods-of-replication-controller",
    says:
      "Kubernetes ranks a ReplicationController's pods by all the pods of its owner on their nodes. The simulator " +
      "counts only its own.",
    fields: ["pods metadata.deletionTimestamp"],
    effect: "adds",
    when: "a ReplicationController that has an owner scales down",
    detector: onChange(
      "replicationcontrollers",
      (change) => isScaledDown(change) && controllerOf(change.object) !== undefined
    )
  },
  {
    name: "scale-down-ties",
    says:
      "Kubernetes deletes any of the pods that tie on every criterion. The simulator takes them in the order of " +
      "its cache.",
    fields: ["pods metadata.deletionTimestamp"],
    effect: "lacks",
    when: "a ReplicaSet keeps some of its pods in a scale-down",
    detector: onChange("replicasets", (change) => isScaledDown(change) && change.object.spec.replicas > 0)
  },
  {
    name: "budget-from-live-scale",
    says:
      "Kubernetes can compute a budget from the cached scale of a StatefulSet or a ReplicationController. The " +
      "simulator reads the current scale.",
    fields: ["poddisruptionbudgets status"],
    effect: "lacks",
    when: "a StatefulSet or a ReplicationController is scaled under a PodDisruptionBudget",
    detector: onChange(
      "poddisruptionbudgets",
      (_, stored) => stored.all("statefulsets").some(Boolean) || stored.all("replicationcontrollers").some(Boolean),
      ["statefulsets", "replicationcontrollers"]
    )
  },
  {
    name: "budget-of-shared-pod",
    says:
      "For each change of a pod, Kubernetes syncs any one of the PodDisruptionBudgets that cover it. The simulator " +
      "always syncs the same one.",
    fields: ["poddisruptionbudgets status"],
    effect: "lacks",
    when: "several PodDisruptionBudgets cover one pod",
    detector: onEvent(sharesPod, ["poddisruptionbudgets"])
  },
  {
    name: "eviction-of-stale-version",
    says:
      "Kubernetes ignores an eviction's resourceVersion precondition if the pod is not ready and its " +
      "PodDisruptionBudget is not charged. The simulator rejects the eviction.",
    fields: ["requests", "pods", "containers"],
    effect: "adds",
    when: "an eviction is rejected with a conflict",
    detector: conflictOfEviction
  },
  {
    name: "job-deadline-after-failure",
    says:
      "Kubernetes fails a Job at its activeDeadlineSeconds even while its syncs fail, as under a full quota. The " +
      "simulator does so at the next retry, up to 60 s later.",
    fields: ["jobs status", "pods", "containers"],
    effect: "adds",
    when: "a Job's sync fails in the last minute before its deadline",
    detector: failureBeforeDeadline
  },
  {
    name: "ready-after-failed-deletion",
    says:
      "Kubernetes stops counting a Job's pod as ready even if it fails to delete the pod. The simulator still counts " +
      "it.",
    fields: ["jobs status.ready"],
    effect: "lacks",
    when: "the Job controller fails to delete a pod",
    detector: onEvent(
      ({ entity, event }) => event.type === "sync.failed" && event.verb === "delete" && entity.startsWith("job:")
    )
  },
  {
    name: "back-off-of-earlier-job",
    says:
      "Kubernetes can delay a Job's pods by the back-off of an earlier Job of the same name. The simulator forgets " +
      "it.",
    fields: ["pods metadata.creationTimestamp", "jobs status.active"],
    effect: "lacks",
    when: "a Job is created again, and the Job controller misses the deletion",
    detector: onRecreation("jobs")
  },
  {
    name: "finalizer-under-finished-job",
    says:
      "Kubernetes can leave the tracking finalizer on a finished Job's pod until the pod is deleted. The simulator " +
      "removes it when the leader changes.",
    fields: ["pods metadata.finalizers"],
    effect: "lacks",
    when: "the leader changes while a finished Job has a pod with the tracking finalizer",
    detector: onEvent((line, stored) => isNewManager(line) && hasTrackedPodOfFinishedJob(stored), ["jobs", "pods"])
  },
  {
    name: "job-scale-down-ties",
    says:
      "Kubernetes deletes any of a Job's pods that tie on every criterion. The simulator takes them in the order of " +
      "its cache.",
    fields: ["pods metadata.deletionTimestamp"],
    effect: "lacks",
    when: "a Job keeps some of its pods after its parallelism is lowered",
    detector: onChange("jobs", keepsSomePods)
  },
  {
    name: "indexed-job-ties",
    says:
      "Of an Indexed Job's pods that tie on every criterion, Kubernetes deletes the one with the lowest index. The " +
      "simulator takes them in the order of its cache.",
    fields: ["pods metadata.deletionTimestamp"],
    effect: "adds",
    when: "an Indexed Job keeps some of its pods after its parallelism is lowered",
    detector: onChange("jobs", (change) => isIndexed(change.object) && keepsSomePods(change))
  },
  {
    name: "job-expectations",
    says:
      "Kubernetes' Job controller counts the deletion of any pod against its expectations, so it can sync before " +
      "it has observed its own deletion. The simulator waits for the very pods that it deleted.",
    fields: ["jobs status.active", "jobs status.terminating", "jobs status.ready"],
    effect: "lacks",
    when: "a Job's pod is deleted",
    detector: onChange(
      "pods",
      ({ object }) => object.metadata.deletionTimestamp !== undefined && controllerOf(object)?.kind === "Job"
    )
  },
  {
    name: "index-failed-and-completed",
    says:
      "Kubernetes can count an index as both failed and completed, and then never writes the Job's status again. " +
      "The simulator counts it only as failed.",
    fields: ["jobs status"],
    effect: "lacks",
    when: "a pod of a failed index succeeds",
    detector: onChange("jobs", ({ object }) => Boolean(object.status.failedIndexes))
  },
  {
    name: "jobs-of-earlier-cron-job",
    says:
      "Kubernetes takes the Jobs of an earlier CronJob of the same name for those of the new one. The simulator " +
      "compares the owner's uid.",
    fields: ["cronjobs status", "jobs"],
    effect: "adds",
    when: "a CronJob is created again while Jobs of the earlier one exist",
    detector: onChange(
      "cronjobs",
      ({ object: { metadata } }, stored) =>
        stored.all("jobs").some((job) => {
          const owner = controllerOf(job)
          const isNamed = owner?.name === metadata.name && job.metadata.namespace === metadata.namespace
          return isNamed && owner.kind === "CronJob" && owner.uid !== metadata.uid
        }),
      ["jobs"]
    )
  },
  {
    name: "scheduled-time-in-utc",
    says:
      "Kubernetes annotates a Job with its scheduled time in the time zone of its CronJob. The simulator writes " +
      "it in UTC.",
    fields: ["jobs metadata.annotations"],
    effect: "adds",
    when: "a CronJob has a timeZone",
    detector: onChange("cronjobs", ({ object }) => !["UTC", "Etc/UTC", undefined].includes(object.spec.timeZone))
  },
  {
    name: "recommendations-of-earlier-autoscaler",
    says:
      "Kubernetes can stabilize a HorizontalPodAutoscaler with the recommendations of an earlier one of the same " +
      "name. The simulator forgets them.",
    fields: ["horizontalpodautoscalers status", "deployments spec.replicas", "statefulsets spec.replicas"],
    effect: "adds",
    when: "a HorizontalPodAutoscaler is created again",
    detector: onRecreation("horizontalpodautoscalers")
  },
  {
    name: "metric-of-unknown-kind",
    says:
      "Kubernetes cannot get an Object metric of a kind that the cluster does not serve. The simulator assumes " +
      "that a custom kind exists.",
    fields: ["horizontalpodautoscalers status"],
    effect: "adds",
    when: "an Object metric describes a custom kind",
    detector: onChange("horizontalpodautoscalers", ({ object }) => describesCustomKind(object))
  },
  {
    name: "average-without-pods",
    says: "Kubernetes divides a metric by zero pods. The simulator reports the total as the average.",
    fields: ["horizontalpodautoscalers status.currentMetrics"],
    effect: "adds",
    when: "a HorizontalPodAutoscaler's target has no pods, and its metric is an average",
    detector: onChange("horizontalpodautoscalers", ({ object }) => averagesOverNoPods(object))
  },
  {
    name: "collection-of-changed-pod",
    says:
      "Kubernetes' pod garbage collector fails and deletes all its pods at once, even one that has changed since " +
      "it was observed. The simulated one takes them in turn, and reads a changed pod again.",
    fields: ["pods status.phase"],
    effect: "lacks",
    when: "the pods of a deleted or out-of-service Node are collected",
    spreads: true,
    detector: onChange("pods", ({ object }) =>
      (object.status.conditions ?? []).some(({ reason }) => reason === "DeletionByPodGC")
    )
  }
]
