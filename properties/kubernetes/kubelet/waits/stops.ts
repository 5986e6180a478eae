/**
 * The waits of a pod's worker while it stops containers: the preStop hook, and the time from SIGTERM to the exit.
 *
 * The runtime does not see a hook that sleeps, so a preStop hook counts from the decision to stop its container. That
 * decision has a deadline of its own, because the stop is due and has no wait until then.
 * Source: killContainer in pkg/kubelet/kuberuntime/kuberuntime_container.go, v1.36.
 */
import { containerGracePeriods_s, gracePeriod_s } from "#model/kubelet/stops/grace-period.ts"
import { relistWait_ms } from "#model/limits/kubelet.ts"
import type { Container, Pod } from "#model/objects/pod.ts"
import { sidecarsOf } from "#model/objects/pod/roles.ts"
import type { History } from "#properties/framework/history.ts"
import { slow, request_ms } from "#properties/framework/history/bounds.ts"
import { syncRetry_ms } from "#properties/kubernetes/kubelet/facts.ts"
import { Kubelets } from "#properties/kubernetes/kubelet/kubelets.ts"
import { mayHaveFailedHook } from "#properties/kubernetes/kubelet/probe-views.ts"
import { containerOf } from "#properties/kubernetes/kubelet/programs.ts"
import type { StartedRun } from "#properties/kubernetes/kubelet/runs.ts"
import { hookEnd_ms, postStartWaits } from "#properties/kubernetes/kubelet/waits/hooks.ts"
import { endOf_ms, onMachine_ms, undelayed_ms, type Wait } from "#properties/kubernetes/kubelet/waits/wait.ts"

/** Until this time the kubelet may take the container for running. Only a relist shows it the exit. */
const seenRunning_ms = (history: History, { exits: [exit], machine }: StartedRun): number => {
  if (exit === undefined) return Infinity
  const outages = history.processes.periods(`container-runtime/${machine}`, "over")
  return undelayed_ms(history, machine, { due_ms: exit.at_ms, takes_ms: relistWait_ms }, outages) + relistWait_ms
}

/** A deletion may shorten the grace period, but a stop keeps the period with which it began. */
const longestGrace_ms = ({ now }: History, pod: Pod, { name }: StartedRun): number => {
  const versions = [pod, ...now.pods.versions(pod.metadata.uid).flatMap(({ object }) => object ?? [])]
  const periods_s = versions.map((version) => gracePeriod_s(version))
  return 1_000 * Math.max(...periods_s, ...containerGracePeriods_s(pod, containerOf(pod, name)))
}

export const sigtermWaits = (history: History, { exits, stops }: StartedRun): ReadonlyArray<Wait> =>
  stops.map(({ at_ms, event }) => ({
    kind: "stop",
    from_ms: at_ms,
    to_ms: exits[0]?.at_ms ?? at_ms + onMachine_ms(history, event.grace_ms)
  }))

/** The hook of a stop that begins at `from_ms`. */
export const preStopWaits = (history: History, pod: Pod, run: StartedRun, from_ms: number): ReadonlyArray<Wait> => {
  const hook = containerOf(pod, run.name)?.lifecycle?.preStop
  if (hook === undefined || from_ms > seenRunning_ms(history, run)) return []
  const due_ms = Math.max(from_ms, run.started.at_ms)
  return [
    { kind: "preStop", from_ms, to_ms: hookEnd_ms(history, run, hook, due_ms, longestGrace_ms(history, pod, run)) }
  ]
}

/** When the kubelet observed that the pod's spec has another image for the container. */
const imageChanged_ms = ({ at_ms, informers, now }: History, run: StartedRun): number | undefined => {
  const versions = now.pods.versions(run.podUid)
  const change = versions.find(({ object }, index) => {
    const wasSuperseded = (versions[index + 1]?.seq ?? Infinity) < run.created.seq
    return object !== undefined && !wasSuperseded && containerOf(object, run.name)?.image !== run.created.event.image
  })
  return change && (informers.observed(`kubelet/${run.machine}`, "pods", change.revision)?.at_ms ?? at_ms)
}

/** A command or a request fails if its container has exited. The kubelet then stops even that container. */
const hasExitedInHook = (history: History, run: StartedRun, { lifecycle }: Container): boolean => {
  const [exit] = run.exits
  if (exit === undefined || lifecycle?.postStart?.sleep !== undefined) return false
  return exit.at_ms <= endOf_ms(postStartWaits(history, run, lifecycle?.postStart)) + request_ms
}

/** When the kubelet last got a reason to stop this container alone. Undefined if it has none. */
const condemned_ms = (history: History, pod: Pod, run: StartedRun): number | undefined => {
  const container = containerOf(pod, run.name)!
  const hasFailedHook = mayHaveFailedHook(history, run, container) || hasExitedInHook(history, run, container)
  const reasons_ms = [run.probeFailure?.at_ms, imageChanged_ms(history, run), hasFailedHook ? 0 : undefined]
    .filter((at_ms) => at_ms !== undefined)
    .filter((at_ms) => at_ms <= seenRunning_ms(history, run))
  if (reasons_ms.length === 0) return undefined
  const admitted = history.part(Kubelets).worker(run.machine, run.podUid)?.admitted
  return Math.max(...reasons_ms, run.started.at_ms, admitted?.at_ms ?? 0)
}

/** The hook of a container that a sync stops. A sync does one thing at a time, so the hook follows the `others`. */
export const restartHookWaits = (
  history: History,
  pod: Pod,
  run: StartedRun,
  others: ReadonlyArray<Wait>
): ReadonlyArray<Wait> => {
  const hook = containerOf(pod, run.name)?.lifecycle?.preStop
  if (hook === undefined) return []
  const decided_ms = condemned_ms(history, pod, run)
  if (decided_ms === undefined || decided_ms > seenRunning_ms(history, run)) return []
  const sigterm = run.stops.find(({ at_ms }) => at_ms >= decided_ms)
  if (sigterm !== undefined) return [{ kind: "preStop", from_ms: decided_ms, to_ms: sigterm.at_ms }]
  const earlier = others.filter(({ from_ms }) => from_ms <= seenRunning_ms(history, run))
  const due_ms = Math.max(decided_ms, endOf_ms(earlier))
  const to_ms = hookEnd_ms(history, run, hook, due_ms, longestGrace_ms(history, pod, run))
  return [{ kind: "preStop", from_ms: decided_ms, to_ms }]
}

/**
 * The waits after the runtime has gone down during stops that began at `since_ms`. The failed attempt lasts until its
 * hooks have ended, and with sidecars for the whole grace period. The next attempt runs the hooks again.
 */
export const failedStopWaits = (
  history: History,
  pod: Pod,
  runs: ReadonlyArray<StartedRun>,
  since_ms: number
): ReadonlyArray<Wait> => {
  const outages = history.processes.periods(`container-runtime/${pod.spec.nodeName}`, "over")
  return outages
    .filter(({ to_ms }) => to_ms >= since_ms)
    .flatMap((outage): ReadonlyArray<Wait> => {
      const from_ms = Math.max(since_ms, outage.from_ms)
      const running = runs.filter((run) => run.started.at_ms <= outage.to_ms && from_ms <= seenRunning_ms(history, run))
      if (running.length === 0) return []
      const hooks = running.flatMap((run) => preStopWaits(history, pod, run, from_ms))
      const hooks_ms = Math.max(0, endOf_ms(hooks) - from_ms)
      const hasSidecars = sidecarsOf(pod.spec).length > 0
      const failed_ms = from_ms + (hasSidecars ? slow(longestGrace_ms(history, pod, running[0]!)) : hooks_ms)
      return [{ kind: "failedStop", from_ms, to_ms: Math.max(failed_ms, outage.to_ms) + slow(syncRetry_ms) + hooks_ms }]
    })
}
