/**
 * A Job replaces a failed pod 10 s after that pod ended, and doubles the delay with each failure since the last
 * success. The controller keeps the count in memory, so a new leader starts again.
 * Source: pkg/controller/job/backoff_utils.go newBackoffRecord, getFinishedTime, getRemainingTime, v1.36.
 */
import { exponentialBackoff_ms } from "#model/backoff.ts"
import { podBackOff_ms, podBackOff_ms_max } from "#model/limits/controllers/job.ts"
import type { ContainerStatus, Pod } from "#model/objects/pod.ts"
import { createdAt_ms, millisOf } from "#model/objects/time.ts"

export interface BackOff {
  readonly failures: number
  /** The Unix time at which the last failed pod ended. */
  readonly last_ms: number
}

export const noBackOff: BackOff = { failures: 0, last_ms: 0 }

/** Undefined if there is no container, or if one may still be running. */
const lastExit_ms = (containers: ReadonlyArray<ContainerStatus>): number | undefined => {
  const exits = containers.flatMap(({ state }) => state?.terminated?.finishedAt ?? [])
  return exits.length === 0 || exits.length < containers.length ? undefined : Math.max(...exits.map(millisOf))
}

/** When a pod ended: by its containers and sidecars, else when it became unready, else by its deletion or creation. */
export const endOf_ms = ({ metadata, spec, status }: Pod): number => {
  const { conditions = [], containerStatuses = [], initContainerStatuses = [] } = status
  const sidecars = initContainerStatuses.filter(({ name }) =>
    spec.initContainers?.some((container) => container.name === name && container.restartPolicy === "Always")
  )
  const exit_ms = lastExit_ms(sidecars.length === 0 ? containerStatuses : sidecars)
  if (exit_ms !== undefined) return Math.max(exit_ms, lastExit_ms(containerStatuses) ?? -Infinity)
  const unready = conditions.find((condition) => condition.type === "Ready" && condition.status === "False")
  if (unready?.lastTransitionTime) return millisOf(unready.lastTransitionTime)
  if (metadata.deletionTimestamp === undefined) return createdAt_ms(metadata)
  return millisOf(metadata.deletionTimestamp) - 1_000 * (metadata.deletionGracePeriodSeconds ?? 0)
}

/** The back-off once these pods have finished too. */
export const backOffAfter = (before: BackOff, succeeded: ReadonlyArray<Pod>, failed: ReadonlyArray<Pod>): BackOff => {
  const success_ms = Math.max(-Infinity, ...succeeded.map(endOf_ms))
  const failures_ms = failed.map(endOf_ms).filter((end_ms) => end_ms > success_ms)
  const kept = succeeded.length > 0 ? noBackOff : before
  if (failures_ms.length === 0) return kept
  return { failures: kept.failures + failures_ms.length, last_ms: Math.max(...failures_ms) }
}

/** The Unix time from which the next pod may be created. */
export const endOfBackOff_ms = ({ failures, last_ms }: BackOff): number =>
  failures === 0 ? -Infinity : last_ms + exponentialBackoff_ms(podBackOff_ms, podBackOff_ms_max, failures - 1)

export const backOffTerms = {
  end: `When a pod ended. If it has sidecars and all have terminated, or it has none and all its containers have: the
    latest finishedAt of those, and of its containers if all have terminated. Otherwise the lastTransitionTime of a
    False condition Ready; otherwise deletionTimestamp less deletionGracePeriodSeconds; otherwise creationTimestamp.`,
  "back-off": `It begins as context.remembered, or with 0 failures if a newly finished pod has Succeeded. Each newly
    finished failed pod whose end is after that of every such success adds a failure, and the latest of their ends
    becomes last_ms. With N failures it ends podBackOff_ms × 2^(N − 1), at most podBackOff_ms_max, after last_ms; with
    none it has ended. With backoffLimitPerIndex each index has its own instead: N is the sum of the failures of its
    index after the pod that awaits replacement, and last_ms is that pod's end.`
}
