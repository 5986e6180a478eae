/** A pod's termination waits for a sync that is in progress (podWorkerLoop, kubernetes/kubernetes#113606). */
import type { Container, Pod } from "#model/objects/pod.ts"
import { containersOf } from "#model/objects/pod/roles.ts"
import type { History } from "#properties/framework/history.ts"
import { slow } from "#properties/framework/history/bounds.ts"
import { Kubelets } from "#properties/kubelet/kubelets.ts"
import { PullTimes } from "#properties/kubelet/pull-times.ts"
import { Runs, type StartedRun } from "#properties/kubelet/runs.ts"

/** ASSUMED: the longest queue of pulls or postStart hook. */
const sync_max_ms = 300_000

/** True if the container ran throughout that time, and its postStart hook had ended before. */
const ranThroughout = (
  runs: ReadonlyArray<StartedRun>,
  { lifecycle }: Container,
  from_ms: number,
  to_ms: number
): boolean => {
  const postStart = lifecycle?.postStart
  // Only a sleep has a duration that no fault can change.
  const sleep_s = postStart === undefined ? 0 : postStart.sleep?.seconds
  const hook_ms = sleep_s === undefined ? sync_max_ms : slow(sleep_s * 1_000)
  return runs.some(
    ({ exits, started, stops }) =>
      started.at_ms + hook_ms <= from_ms && [...stops, ...exits].every(({ at_ms }) => at_ms >= to_ms)
  )
}

/** True if one sync of the pod can have lasted for that time, for a first start, a pull or a postStart hook. */
const mayHaveSynced = (history: History, { metadata, spec }: Pod, from_ms: number, to_ms: number): boolean => {
  const hasPulled = history.part(PullTimes).ended_ms(spec.nodeName ?? "") >= from_ms
  return containersOf(spec).some((container) => {
    const runs = history.part(Runs).started(metadata.uid, container.name)
    const isFirstStart = runs.every(({ created }) => created.at_ms > from_ms)
    const mayWait = isFirstStart || hasPulled || container.lifecycle?.postStart !== undefined
    return mayWait && !ranThroughout(runs, container, from_ms, to_ms)
  })
}

/** How long after `from_ms` a sync may have delayed the pod's termination. */
export const blocked_ms = (history: History, pod: Pod, from_ms: number): number => {
  const worker = history.part(Kubelets).worker(`kubelet/${pod.spec.nodeName}`, pod.metadata.uid)
  const until_ms = Math.min(from_ms + sync_max_ms, worker?.terminations[0]?.at_ms ?? Infinity)
  return until_ms > from_ms && mayHaveSynced(history, pod, from_ms, until_ms) ? until_ms - from_ms : 0
}
