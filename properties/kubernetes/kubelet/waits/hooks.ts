/**
 * How long a lifecycle hook runs. That follows from the hook, from the program that the runtime has recorded for the
 * container, and from the faults of the machine.
 * Source: Run in pkg/kubelet/lifecycle/handlers.go, v1.36.
 */
import type { History } from "#properties/framework/history.ts"
import { request_ms } from "#properties/framework/history/bounds.ts"
import { podOrStatic } from "#properties/kubernetes/kubelet/manifests.ts"
import { containerOf, type Hook, hookDuration_ms, isPortClosed } from "#properties/kubernetes/kubelet/programs.ts"
import { Runs, type StartedRun } from "#properties/kubernetes/kubelet/runs.ts"
import { onMachine_ms, undelayed_ms, type Wait } from "#properties/kubernetes/kubelet/waits/wait.ts"

/** The latest time at which a hook begins that is due at `due_ms`. */
const hookStart_ms = (history: History, { machine }: StartedRun, due_ms: number): number =>
  undelayed_ms(history, machine, { due_ms, takes_ms: request_ms })

/** The containers of a pod share its ports, so a request goes to the runs that have its port. */
export const respondersOf = (history: History, run: StartedRun, { httpGet }: Hook): ReadonlyArray<StartedRun> => {
  const container = httpGet && containerOf(podOrStatic(history, run.podUid), run.name)
  if (httpGet === undefined || container === undefined) return [run]
  const others = history
    .part(Runs)
    .started(run.podUid)
    .filter(({ name }) => name !== run.name)
  return [run, ...others].filter(({ program }) => !isPortClosed([program], container, { httpGet }))
}

/** The latest time at which the hook ends, if it is due at `due_ms` and may run for `limit_ms`. */
export const hookEnd_ms = (history: History, run: StartedRun, hook: Hook, due_ms: number, limit_ms: number): number => {
  const start_ms = hookStart_ms(history, run, due_ms)
  const isRunning = ({ exits, started }: StartedRun): boolean =>
    started.at_ms <= start_ms && (exits[0]?.at_ms ?? Infinity) >= due_ms
  const responders = respondersOf(history, run, hook).filter((other) => other === run || isRunning(other))
  const durations_ms = responders.map(({ program, started }) =>
    hookDuration_ms(program, hook, onMachine_ms(history, start_ms + request_ms - started.at_ms))
  )
  return start_ms + onMachine_ms(history, Math.min(limit_ms, Math.max(0, ...durations_ms)))
}

export const postStartWaits = (history: History, run: StartedRun, hook: Hook | undefined): ReadonlyArray<Wait> => {
  if (hook === undefined) return []
  const from_ms = run.started.at_ms
  const outages = history.processes.periods(`container-runtime/${run.machine}`, "over")
  // A command ends with the runtime that executes it.
  const failure = hook.exec && outages.find((outage) => outage.from_ms > hookStart_ms(history, run, from_ms))
  const to_ms = Math.min(hookEnd_ms(history, run, hook, from_ms, Infinity), failure?.from_ms ?? Infinity)
  return [{ kind: "postStart", from_ms, to_ms }]
}
