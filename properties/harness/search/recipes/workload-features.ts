/** The features of the workloads: sizes, strategies, limits and schedules. */
import {
  batch,
  entry,
  type Features,
  type Fields,
  finalizer,
  oneOf,
  rolling,
  scalable
} from "#harness/search/recipes/feature.ts"

const ofDeployment = { kinds: ["Deployment"] } as const
const ofStatefulSet = { kinds: ["StatefulSet"] } as const
const ofJob = { kinds: batch }
const ofCronJob = { kinds: ["CronJob"] } as const

const surges = oneOf<Fields>(
  { maxSurge: 0, maxUnavailable: 1 },
  { maxSurge: 1, maxUnavailable: 0 },
  { maxSurge: "100%", maxUnavailable: 0 }
)

export const claimSpec = {
  accessModes: [oneOf("ReadWriteOnce", "ReadWriteOnce", "ReadWriteOncePod", "ReadWriteMany")],
  resources: { requests: { storage: "1Gi" } }
}
export const dataMount = { volumeMounts: [{ name: "data", mountPath: "/data" }] }

const setFeatures: Features = {
  replicas: entry({ spec: { replicas: oneOf(0, 1, 1, 3, 3, 4, 5) } }, { kinds: scalable }),
  workloadFinalizer: entry(
    { metadata: { finalizers: [finalizer] } },
    { does: ["finalizer"], causes: "deletionTimestamp" }
  ),
  ownNamespace: entry({ namespace: "team" }, { causes: "namespaces" }),
  minReady: entry(
    { spec: { minReadySeconds: 20 } },
    { kinds: [...rolling, "ReplicaSet"], causes: "availableReplicas" }
  ),
  historyLimit: entry({ spec: { revisionHistoryLimit: oneOf(0, 1) } }, { kinds: rolling }),
  recreate: entry({ spec: { strategy: { type: "Recreate" } } }, ofDeployment),
  surge: entry({ spec: { strategy: { rollingUpdate: surges } } }, ofDeployment),
  paused: entry({ spec: { paused: true } }, ofDeployment),
  progressDeadline: entry(
    { spec: { progressDeadlineSeconds: 30 } },
    { ...ofDeployment, causes: "Progressing ProgressDeadlineExceeded" }
  ),
  onDelete: entry({ spec: { updateStrategy: { type: "OnDelete" } } }, { kinds: ["StatefulSet", "DaemonSet"] }),
  daemonSurge: entry({ spec: { updateStrategy: { rollingUpdate: surges } } }, { kinds: ["DaemonSet"] }),
  partition: entry({ spec: { updateStrategy: { rollingUpdate: { partition: 1 } } } }, ofStatefulSet),
  parallel: entry({ spec: { podManagementPolicy: "Parallel" } }, ofStatefulSet),
  firstOrdinal: entry({ spec: { ordinals: { start: oneOf(1, 2) } } }, ofStatefulSet),
  claimTemplate: entry(
    { spec: { volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claimSpec }] }, container: dataMount },
    { ...ofStatefulSet, causes: "persistentvolumeclaims persistentvolumes persistentVolumeClaim volumeattachments" }
  ),
  claimRetention: entry(
    {
      spec: {
        persistentVolumeClaimRetentionPolicy: {
          whenDeleted: oneOf("Delete", "Retain"),
          whenScaled: oneOf("Delete", "Retain")
        }
      }
    },
    { ...ofStatefulSet, needs: ["claimTemplate"] }
  )
}

const failureRule = {
  action: oneOf("FailJob", "Ignore", "Count"),
  onExitCodes: { operator: "In", values: [1, 42] }
}
const disruptionRule = { action: "Ignore", onPodConditions: [{ type: "DisruptionTarget" }] }

const batchFeatures: Features = {
  completions: entry({ job: { completions: oneOf(1, 2, 3), parallelism: oneOf(1, 2, 2, 3) } }, ofJob),
  workQueue: entry({ job: { parallelism: 2 } }, ofJob),
  indexed: entry(
    { job: { completionMode: "Indexed" } },
    { ...ofJob, needs: ["completions"], causes: "completedIndexes" }
  ),
  backoffLimit: entry(
    { job: { backoffLimit: oneOf(0, 1, 2) } },
    { ...ofJob, goesWith: ["fails"], causes: "Failed BackoffLimitExceeded" }
  ),
  limitPerIndex: entry(
    { job: { backoffLimitPerIndex: oneOf(0, 1), maxFailedIndexes: oneOf(undefined, 0) } },
    { ...ofJob, needs: ["indexed", "fails"], causes: "failedIndexes" }
  ),
  failurePolicy: entry(
    { job: { podFailurePolicy: { rules: [oneOf<Fields>(failureRule, disruptionRule)] } } },
    { ...ofJob, goesWith: ["fails"] }
  ),
  successPolicy: entry(
    { job: { successPolicy: { rules: [{ succeededCount: 1 }] } } },
    { ...ofJob, needs: ["indexed"], causes: "SuccessCriteriaMet Complete" }
  ),
  replacementPolicy: entry({ job: { podReplacementPolicy: "Failed" } }, { ...ofJob, needs: ["runTime"] }),
  jobDeadline: entry(
    { job: { activeDeadlineSeconds: oneOf(15, 60) } },
    { ...ofJob, needs: ["runTime"], causes: "Failed DeadlineExceeded" }
  ),
  timeToLive: entry({ job: { ttlSecondsAfterFinished: oneOf(0, 20, 120) } }, ofJob),
  suspend: entry({ spec: { suspend: true } }, { ...ofJob, causes: "Suspended" }),
  concurrency: entry({ spec: { concurrencyPolicy: oneOf("Forbid", "Replace") } }, { ...ofCronJob, needs: ["runTime"] }),
  startingDeadline: entry({ spec: { startingDeadlineSeconds: oneOf(10, 100) } }, ofCronJob),
  jobHistory: entry(
    { spec: { successfulJobsHistoryLimit: oneOf(0, 1), failedJobsHistoryLimit: oneOf(0, 1) } },
    ofCronJob
  ),
  schedule: entry({ spec: { schedule: oneOf("*/2 * * * *", "0 * * * *") } }, ofCronJob)
}

export const workloadFeatures: Features = { ...setFeatures, ...batchFeatures }
