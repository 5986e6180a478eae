/**
 * controllers/job/back-off: the delay before a Job replaces a failed pod, which grows with each failure since the last
 * success. It is kept in memory, so a leader change resets it.
 * Source: pkg/controller/job/backoff_utils.go, v1.36.
 */
import { exponentialBackoff_ms } from "#impl/backoff.ts"
import { endedAt_ms } from "#impl/controllers/job/pods.ts"
import * as limits from "#model/limits/controllers/job.ts"
import type { Pod } from "#model/objects/pod.ts"

export interface BackOff {
  readonly failures: number
  readonly last_ms: number
}
export const none: BackOff = { failures: 0, last_ms: 0 }

/** Returns the back-off state after these pods have finished. */
export const after = (before: BackOff, succeeded: ReadonlyArray<Pod>, failed: ReadonlyArray<Pod>): BackOff => {
  const lastSuccess_ms = Math.max(-Infinity, ...succeeded.map(endedAt_ms))
  const later = failed.map(endedAt_ms).filter((at_ms) => at_ms > lastSuccess_ms)
  const since = succeeded.length === 0 ? before : none
  return later.length === 0 ? since : { failures: since.failures + later.length, last_ms: Math.max(...later) }
}

/** The remaining delay; 0 if there were no failures. */
export const left_ms = ({ failures, last_ms }: BackOff, now_ms: number): number => {
  const whole_ms = exponentialBackoff_ms(limits.podBackOff_ms, limits.podBackOff_ms_max, failures - 1)
  return Math.max(0, last_ms + whole_ms - now_ms)
}
