/**
 * Computes what to start so that a pod matches its spec (computePodActions). Pure. Init containers and sidecars are
 * handled in init-containers.ts.
 * Deviates: A running container is not resized. A regular container's own `restartPolicy` and `restartPolicyRules` are
 * ignored.
 */
import { type Initialisation, initialisationOf } from "#impl/kubelet/init-containers.ts"
import type { PodView } from "#impl/kubelet/runtime-client.ts"
import {
  hasRun, type HasStarted, lostExitCode, newestSandbox, nextRun, policyFor, policyOf, runsOf, type ShouldRestart,
  type Start, statusOf
} from "#impl/kubelet/runs.ts"
import type { ContainerState, SandboxStatus } from "#impl/ports/runtime.ts"
import type { Container, Pod } from "#model/objects/pod.ts"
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
  const hasEnded = latest === undefined ? hasRun(reported) : latest.state === "exited"
  const exitCode = latest === undefined ? reported?.state.terminated?.exitCode : latest.exitCode
  if (hasEnded && !restarts(policyOf(pod.spec), exitCode ?? lostExitCode)) return undefined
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
  const added = sandbox === undefined ? none : ephemeralStarts(pod, view)
  if (pod.spec.initContainers === undefined) return { sandbox, attempt, start: [...added, ...start], isOver }
  const initialisation = initialisationOf(pod, view, sandbox, restarts, hasStarted)
  const { hasFailed, isDone, start: first } = initialisation
  return {
    sandbox, attempt, start: [...hasFailed ? none : added, ...first, ...isDone ? start : none], isOver: hasFailed,
    ...(sandbox === undefined ? {} : { initialisation })
  }
}

/** The running containers and sidecars whose image is no longer that of the spec (containerChanged). */
export const outdatedRuns = (pod: Pod, view: PodView): ReadonlyArray<ContainerState> =>
  lastingOf(pod.spec).flatMap(({ image, name }) =>
    runsOf(view, name).filter((run) => run.state === "running" && run.image !== image))

/**
 * The restart of a container that is killed for a failed probe or a new image, regardless of its exit code. Its
 * back-off counts from the previous exit.
 * Source: computePodActions and doBackOff, which use the status from before the kill.
 */
export const successorOf = (pod: Pod, view: PodView, run: ContainerState): Start | undefined => {
  const container = containerNamed(pod.spec, run.name)!
  if (policyFor(pod.spec, run.name) === "Never" && container.image === run.image) return undefined
  const ended = runsOf(view, run.name).find(({ state }) => state === "exited")
  return { container, attempt: run.attempt + 1, finished_ms: ended?.finished_ms, previousId: run.id }
}
