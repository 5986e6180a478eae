/**
 * Computes the progress of a pod's init containers and which ones to start (computeInitContainerActions). Pure.
 *
 * Only containers in the newest sandbox count. If the old sandbox is gone, as after a reboot, initialization starts
 * over.
 * Deviates: An exited regular container restarts regardless of the sidecars. In Kubernetes, if no regular container is
 * running and the last init container is a sidecar, the restart waits until that sidecar has started again.
 * (row restart-beside-sidecar)
 */
import type { PodView } from "#impl/kubelet/runtime-client.ts"
import {
  hasBegun, type HasStarted, nextRun, restartsAfter, runsOf, type ShouldRestart, type Start
} from "#impl/kubelet/runs.ts"
import type { ContainerState, SandboxStatus } from "#impl/ports/runtime.ts"
import type { Container, Pod } from "#model/objects/pod.ts"
import { initsOf, isSidecar } from "#model/objects/pod/roles.ts"

export interface Initialisation {
  readonly start: ReadonlyArray<Start>
  /** The regular containers may run. */
  readonly isDone: boolean
  /** The number of init containers that have completed, in order. */
  readonly done: number
  /** The next init container has failed, and will not be restarted. */
  readonly hasFailed: boolean
}

/** The progress of the most recently started init container. */
const progressOf = (pod: Pod, init: Container, run: ContainerState, restarts: ShouldRestart, hasStarted: HasStarted
): "waits" | "again" | "done" | "failed" => {
  if (run.state === "created") return "again"
  if (run.state === "running") return isSidecar(init) && hasStarted(run) ? "done" : "waits"
  if (isSidecar(init)) return "again"
  if (run.exitCode === 0) return "done"
  return restartsAfter(restarts, pod, init.name, run.exitCode!) ? "again" : "failed"
}

/**
 * Deviates: A pod with `restartPolicy: Never` fails if its node reboots before its regular containers start. Kubernetes
 * kills it repeatedly, and it stays Pending. No verdict rests on this, because the recording pending-after-reboot has
 * it.
 */
export const isCutOff = (pod: Pod, { containers }: PodView, sandbox: SandboxStatus | undefined): boolean =>
  sandbox === undefined && containers.size > 0 && pod.spec.restartPolicy === "Never"

export const initialisationOf = (
  pod: Pod, view: PodView, sandbox: SandboxStatus | undefined, restarts: ShouldRestart, hasStarted: HasStarted
): Initialisation => {
  const inits = initsOf(pod.spec)
  const latest = inits.map(({ name }) => runsOf(view, name)[0])
  // An init container that is not to restart fails the pod before it can get another sandbox (getPhase).
  const failsPod = (run: ContainerState | undefined, i: number): boolean =>
    run !== undefined && progressOf(pod, inits[i]!, run, restarts, hasStarted) === "failed"
  if (isCutOff(pod, view, sandbox) || (sandbox === undefined && latest.some(failsPod))) {
    return { start: [], isDone: false, done: 0, hasFailed: true }
  }
  const isInSandbox = (run: ContainerState | undefined): run is ContainerState =>
    run !== undefined && run.sandbox === sandbox?.id
  /** Restarts the earlier sidecars that are not running. Later containers do not wait for these restarts. */
  const sidecarsBefore = (end: number): Array<Start> => inits.slice(0, end).flatMap((init, i) =>
    isSidecar(init) && !(isInSandbox(latest[i]) && latest[i].state === "running") ? [nextRun(pod, init, latest[i])]
      : [])
  if (hasBegun(pod, view) && sandbox !== undefined) {
    return { start: sidecarsBefore(inits.length), isDone: true, done: inits.length, hasFailed: false }
  }
  const last = latest.findLastIndex(isInSandbox)
  const progress = last < 0 ? "done" : progressOf(pod, inits[last]!, latest[last]!, restarts, hasStarted)
  const done = progress === "done" ? last + 1 : last
  const isDone = done === inits.length
  const hasFailed = progress === "failed"
  if (hasFailed) return { start: [], isDone, done, hasFailed }
  const start = sidecarsBefore(Math.max(0, last))
  if (!isDone && progress !== "waits") start.push(nextRun(pod, inits[done]!, latest[done]))
  return { start, isDone, done, hasFailed }
}
