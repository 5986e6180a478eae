/** The events that start a timer. A fault at such an event, and a later change of the object, test the timer. */
import type { Steps } from "#harness/search/recipes/actions.ts"
import {
  batch,
  type Entry,
  entry,
  type Fields,
  rolling,
  taintKey,
  web,
  webLabels
} from "#harness/search/recipes/feature.ts"

export interface TimerStart {
  /** The last of them returns at the event. */
  readonly steps: Steps
  /** The object that has the timer. */
  readonly target: string
}

const somePod = `pod/${web}*`
const someJob = `job/${web}*`

const untilSome = (kind: string, condition: string): Fields => ({
  wait: {
    select: { kind, ...(kind === "Pod" && { labels: webLabels }) },
    until: `objects.exists(o, ${condition})`,
    timeout: "150s"
  }
})
const hasCondition = (type: string): string =>
  `has(o.status.conditions) && o.status.conditions.exists(c, c.type in ${type} && c.status == "True")`

const podIsReady = untilSome("Pod", hasCondition('["Ready"]'))
const hasStarted = "has(o.status.startTime)"
const taint = { spec: { taints: [{ key: taintKey, effect: "NoExecute" }] } }

export const timerStarts: Readonly<Record<string, Entry<TimerStart>>> = {
  finishedJob: entry(
    { steps: [untilSome("Job", hasCondition('["Complete", "Failed"]'))], target: someJob },
    { kinds: batch, needs: ["timeToLive"], causes: "ttlSecondsAfterFinished" }
  ),
  startedJob: entry(
    { steps: [untilSome("Job", hasStarted)], target: someJob },
    { kinds: batch, needs: ["jobDeadline"], causes: "activeDeadlineSeconds DeadlineExceeded" }
  ),
  failedJobPod: entry(
    { steps: [untilSome("Job", "has(o.status.failed)")], target: someJob },
    { kinds: batch, needs: ["fails"], causes: "backoffLimit" }
  ),
  scheduledJob: entry(
    { steps: [untilSome("Job", "true")], target: `cronjob/${web}` },
    { kinds: ["CronJob"], goesWith: ["startingDeadline", "concurrency"], causes: "lastScheduleTime schedule" }
  ),
  startedPod: entry(
    { steps: [untilSome("Pod", hasStarted)], target: somePod },
    { kinds: ["Pod", ...batch], needs: ["podDeadline"], causes: "activeDeadlineSeconds DeadlineExceeded" }
  ),
  readyPod: entry(
    { steps: [podIsReady], target: somePod },
    { kinds: [...rolling, "ReplicaSet"], needs: ["minReady"], causes: "minReadySeconds availableReplicas" }
  ),
  deletedPod: entry(
    { steps: [podIsReady, { delete: somePod }], target: somePod },
    { needs: ["slowStop"], goesWith: ["gracePeriod"], does: ["delete-pod"], causes: "deletionGracePeriodSeconds" }
  ),
  taintedNode: entry(
    { steps: [podIsReady, { patch: { target: "node/node-a1", patch: taint } }], target: somePod },
    { needs: ["toleration"], does: ["edit-node"], causes: "tolerationSeconds DeletionByTaintManager" }
  ),
  stalledRollout: entry(
    {
      steps: [podIsReady, { setImage: { target: `deployment/${web}`, image: "missing/web:2" } }],
      target: `deployment/${web}`
    },
    { kinds: ["Deployment"], needs: ["progressDeadline"], does: ["rollout"], causes: "progressDeadlineSeconds" }
  )
}

const crashOf = (process: string): Fields => ({ inject: { type: "process.crash", process, restart_ms: 1_000 } })

/** After each of these steps, a component computes the timer of the object again. */
export const timerUpdates = (
  target: string
): ReadonlyArray<Pick<Entry<unknown>, "does"> & { readonly step: Fields }> => {
  const touch = { patch: { target, patch: { metadata: { annotations: { note: "changed" } } } } }
  const change = { step: touch, does: [target === somePod ? "write-owned" : "edit"] } as const
  const owner = target === somePod ? "kubelet/node-a1" : "controller-manager/0"
  return [
    change,
    change,
    ...[owner, "controller-manager/0"].map((name) => ({ step: crashOf(name), does: ["crash"] as const }))
  ]
}
