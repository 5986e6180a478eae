/**
 * What a kubelet's probes can have found, given the ages at which a container fails them.
 * Source: run and doProbe in pkg/kubelet/prober/worker.go, v1.36.
 */
import type { Container } from "#model/objects/pod.ts"

export type Probe = NonNullable<Container["readinessProbe"]>

/** A period in a container's life in which a probe fails. Without `to_ms` it never ends. */
export interface Failure {
  readonly from_ms: number
  readonly to_ms?: number | undefined
}
export type Failures = ReadonlyArray<Failure>

/** A container's start time has a resolution of one second, so a probe may begin that much earlier. */
const startResolution_ms = 1_000

const endOf = ({ to_ms }: Failure): number => to_ms ?? Infinity

const inOrder = (failures: Failures): Failures => failures.toSorted((first, second) => first.from_ms - second.from_ms)

const delayOf_ms = ({ initialDelaySeconds = 0 }: Probe): number => initialDelaySeconds * 1_000
const periodOf_ms = ({ periodSeconds = 10 }: Probe): number => periodSeconds * 1_000
const timeoutOf_ms = ({ timeoutSeconds = 1 }: Probe): number => timeoutSeconds * 1_000

const firstProbe_ms = (probe: Probe, from_ms: number): number =>
  Math.max(from_ms, delayOf_ms(probe) - startResolution_ms)

/** The least age, from `from_ms` on, at which the probe can run and succeed. It is Infinity if the probe never can. */
export const firstSuccess_ms = (probe: Probe, failures: Failures, from_ms: number): number => {
  let age_ms = firstProbe_ms(probe, from_ms)
  for (const failure of inOrder(failures)) {
    if (age_ms >= failure.from_ms && age_ms < endOf(failure)) age_ms = endOf(failure)
  }
  return age_ms
}

/** The longest time between two ages in which the probe fails without a break. */
const longestFailure_ms = (failures: Failures, from_ms: number, to_ms: number): number => {
  let longest_ms = 0
  let current: Failure | undefined
  for (const failure of inOrder(failures)) {
    const start = current !== undefined && failure.from_ms <= endOf(current) ? current : failure
    current = { from_ms: start.from_ms, to_ms: Math.max(endOf(start), endOf(failure)) }
    longest_ms = Math.max(longest_ms, Math.min(endOf(current), to_ms) - Math.max(current.from_ms, from_ms))
  }
  return longest_ms
}

export interface Probing {
  /** The ages between which the probe ran. */
  readonly from_ms: number
  readonly to_ms: number
  /** True if a probe may have been late, so that the next one followed at once. */
  readonly wasLate: boolean
  /** The failures in a row with which the previous instance ended. They count until a probe succeeds. */
  readonly carried?: number | undefined
}

/** True if the probe can have failed failureThreshold times in a row. */
export const canReachThreshold = (probe: Probe, failures: Failures, probing: Probing): boolean => {
  const { failureThreshold = 3 } = probe
  const { carried = 0, from_ms } = probing
  if (canFailInARow(probe, failures, failureThreshold, probing)) return true
  const latestFirst_ms = firstProbe_ms(probe, from_ms) + startResolution_ms + periodOf_ms(probe)
  const fromFirstProbe = failures.filter((failure) => failure.from_ms <= latestFirst_ms)
  return carried > 0 && canFailInARow(probe, fromFirstProbe, failureThreshold - carried, probing)
}

const canFailInARow = (probe: Probe, failures: Failures, times: number, probing: Probing): boolean => {
  const { from_ms, to_ms, wasLate } = probing
  const periods = times - (wasLate ? 2 : 1)
  const overrun_ms = Math.max(0, timeoutOf_ms(probe) - periodOf_ms(probe))
  const longest_ms = longestFailure_ms(failures, firstProbe_ms(probe, from_ms), to_ms)
  return longest_ms > 0 && longest_ms >= periods * periodOf_ms(probe) - overrun_ms
}

export interface FinalResult {
  /** The age from which the result no longer changes. */
  readonly from_ms: number
  readonly passes: boolean
}

export const finalResultOf = (failures: Failures): FinalResult => {
  const lasting = failures.find(({ to_ms }) => to_ms === undefined)
  if (lasting !== undefined) return { from_ms: lasting.from_ms, passes: false }
  return { from_ms: Math.max(0, ...failures.map(endOf)), passes: true }
}

/** The longest time that a probe needs to reach either threshold, with its initial delay. */
export const rounds_ms = (probe: Probe | undefined): number => {
  if (probe === undefined) return 0
  const { failureThreshold = 3, successThreshold = 1 } = probe
  return delayOf_ms(probe) + (failureThreshold + successThreshold) * (periodOf_ms(probe) + timeoutOf_ms(probe))
}
