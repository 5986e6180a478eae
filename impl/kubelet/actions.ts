/**
 * Computes what to start so that a pod matches its spec (computePodActions). Pure. Init containers and sidecars are
 * handled in init-containers.ts.
 * Deviates: A container that has ended for good stays terminated when its pod gets a new sandbox. Kubernetes runs it
 * again if it has a policy of its own (the known defect finished-container-rerun). No verdict rests on this, because
 * that defect has a recording.
 */
import { type Initialisation, initialisationOf, isCutOff } from "#impl/kubelet/init-containers.ts"
import { restartsForResize } from "#impl/kubelet/resize.ts"
import type { PodView } from "#impl/kubelet/runtime-client.ts"
import {
  hasRun, type HasStarted, lostExitCode, newestSandbox, nextRun, policyFor, restartsAfter, runsOf, shouldRestart,
  type ShouldRestart, type Start, statusOf
} from "#impl/kubelet/runs.ts"
import type { ContainerState, SandboxStatus } from "#impl/ports/runtime.ts"
import type { Container, Pod } from "#model/objects/pod.ts"
import { actionFor } from "#model/objects/pod/restart-rules.ts"
import { containerNamed, lastingOf } from "#model/objects/pod/roles.ts"

export interface Actions {
  /** The sandbox to use; undefined if a new one is needed. */
  readonly sandbox: SandboxStatus | undefined
  readonly attempt: number
  readonly start: ReadonlyArray<Start>
  /** Set if the pod has init containers and a sandbox. */
  readonly initialisation?: Initialisation
  /** No container will run again, apart from sidecars that are no longer needed. */
  readonly isOver: boolean
}

/** The next start of a regular container that is not running, if its restart policy allows one. */
const startOf = (
  pod: Pod, container: Container, latest: ContainerState | undefined, restarts: ShouldRestart
): Start | undefined => {
  const reported = latest === undefined ? statusOf(pod, container.name) : undefined
  const isReportedEnded = hasRun(reported) && reported!.state.waiting === undefined
  const hasEnded = latest === undefined ? isReportedEnded : latest.state === "exited"
  const exitCode = latest === undefined ? reported?.state.terminated?.exitCode : latest.exitCode
  if (hasEnded && !restartsAfter(restarts, pod, container.name, exitCode ?? lostExitCode)) return undefined
  return nextRun(pod, container, latest)
}

const none: ReadonlyArray<Start> = []
/** The ephemeral containers that have not run yet. Each runs once, even while the pod is initializing. */
const ephemeralStarts = (pod: Pod, view: PodView): ReadonlyArray<Start> =>
  pod.spec.ephemeralContainers === undefined ? none
    : pod.spec.ephemeralContainers.filter(({ name }) => runsOf(view, name).length === 0 && !hasRun(statusOf(pod, name)))
      .map((one) => nextRun(pod, one, undefined))

export const actionsFor = (pod: Pod, view: PodView, restarts: ShouldRestart, hasStarted: HasStarted): Actions => {
  const newest = newestSandbox(view)
  const sandbox = newest?.state === "ready" ? newest : undefined
  const attempt = newest === undefined ? 0 : newest.attempt + 1
  const start: Array<Start> = []
  let isOver = true
  for (const container of pod.spec.containers) {
    const [latest] = runsOf(view, container.name)
    const one = latest?.state === "running" ? undefined : startOf(pod, container, latest, restarts)
    if (one !== undefined) start.push(one)
    if (one !== undefined || latest?.state === "running") isOver = false
  }
  if (isOver) return { sandbox, attempt, start, isOver }
  // A pod with the policy Never gets no second sandbox, even if a container has a policy or a rule of its own.
  if (isCutOff(pod, view, sandbox) && pod.spec.containers.every(({ name }) => runsOf(view, name).length > 0)) {
    return { sandbox, attempt, start: none, isOver }
  }
  const added = sandbox === undefined ? none : ephemeralStarts(pod, view)
  if (pod.spec.initContainers === undefined) return { sandbox, attempt, start: [...added, ...start], isOver }
  const initialisation = initialisationOf(pod, view, sandbox, restarts, hasStarted)
  const { hasFailed, isDone, start: first } = initialisation
  return {
    sandbox, attempt, start: [...hasFailed ? none : added, ...first, ...isDone ? start : none], isOver: hasFailed,
    ...(sandbox === undefined ? {} : { initialisation })
  }
}

const isOutdated = (pod: Pod, { image }: Container, run: ContainerState): boolean =>
  run.image !== image || restartsForResize(pod, run)

/** The running containers and sidecars that must restart for a new image (containerChanged) or a resize. */
export const outdatedRuns = (pod: Pod, view: PodView): ReadonlyArray<ContainerState> =>
  lastingOf(pod.spec).flatMap((container) =>
    runsOf(view, container.name).filter((run) => run.state === "running" && isOutdated(pod, container, run)))

/**
 * The restart of a container that is killed for a failed probe or a new spec, regardless of its exit code. Its
 * back-off counts from the previous exit.
 * Source: computePodActions and doBackOff, which use the status from before the kill.
 */
export const successorOf = (pod: Pod, view: PodView, run: ContainerState): Start | undefined => {
  const container = containerNamed(pod.spec, run.name)!
  if (policyFor(pod.spec, run.name) === "Never" && !isOutdated(pod, container, run)) return undefined
  const ended = runsOf(view, run.name).find(({ state }) => state === "exited")
  return { container, attempt: run.attempt + 1, finished_ms: ended?.finished_ms, previousId: run.id }
}

/**
 * Whether these kills, which were for failed probes, stop the sandbox of a pod with the policy Never. Kubernetes
 * decides that before the exits, so it overlooks a rule that would restart one of the containers (computePodActions).
 */
export const killsStopSandbox = (pod: Pod, view: PodView, killed: ReadonlyArray<ContainerState>): boolean => {
  if (pod.spec.restartPolicy !== "Never") return false
  const isKilled = (run: ContainerState): boolean => killed.some(({ id }) => id === run.id)
  let hasRule = false
  for (const container of pod.spec.containers) {
    const [latest] = runsOf(view, container.name)
    if (latest?.state !== "exited") return false
    if (!isKilled(latest) && restartsAfter(shouldRestart, pod, container.name, latest.exitCode!)) return false
    if (isKilled(latest) && policyFor(pod.spec, container.name) !== "Never") return false
    hasRule ||= actionFor(container, latest.exitCode!) === "Restart"
  }
  return hasRule
}
