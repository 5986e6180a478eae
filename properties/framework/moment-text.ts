/** A moment in a message. */

export interface Timeline {
  /** The Unix time at which `at_ms` is 0. */
  readonly epoch_ms: number
}

/** ASSUMED: no simulated run lasts longer. The times of a recording count from an epoch that is not its start. */
const run_max_ms = 30 * 24 * 3_600_000

/** "12.5 s" in a run, and a timestamp in a recording. */
export const momentText = (at_ms: number, { epoch_ms }: Timeline): string => {
  const isRecorded = Number.isFinite(at_ms) && Math.abs(at_ms) > run_max_ms
  return isRecorded ? new Date(epoch_ms + at_ms).toISOString() : `${(at_ms / 1_000).toFixed(1)} s`
}
