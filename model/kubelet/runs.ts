/** What the container runtime has recorded of a pod, as the kubelet's rules read it. */
import type { Container, ContainerStatus, Pod } from "#model/objects/pod.ts"
import { isSidecar } from "#model/objects/pod/roles.ts"

export interface Exit {
  readonly exitCode: number
  readonly signal?: number | undefined
  readonly reason: "Completed" | "Error" | "OOMKilled" | "Unknown"
  readonly finishedAt: string
}

/** One instance of a container. */
export interface Run {
  readonly id: string
  readonly name: string
  readonly attempt: number
  readonly sandbox: string
  readonly startedAt?: string | undefined
  readonly isRunning: boolean
  readonly exits: ReadonlyArray<Exit>
  readonly isRemoved: boolean
}

export interface Sandbox {
  readonly id: string
  readonly ip: string
  readonly isReady: boolean
}

export const runtimeFields = {
  runs: `The instances of the pod's containers, oldest first: the runtime's id, the container's name, the attempt
    number, the id of the sandbox, when it started, whether it runs, its exits, and whether the runtime has removed its
    record. A power loss can give an instance a second exit.`,
  sandboxes: "The pod's sandboxes, oldest first: the id, the IP address, and whether it is ready."
}

/** The container's instance with the highest attempt number. */
export const latestRun = (runs: ReadonlyArray<Run>, name: string): Run | undefined =>
  runs.reduce<Run | undefined>(
    (latest, run) => (run.name === name && run.attempt >= (latest?.attempt ?? 0) ? run : latest),
    undefined
  )

/** True if the init container no longer blocks later ones: it has succeeded, or is a sidecar and has started. */
export const isDone = (init: Container, runs: ReadonlyArray<Run>): boolean =>
  runs.some(
    ({ exits, name, startedAt }) =>
      name === init.name && startedAt !== undefined && (isSidecar(init) || exits.some(({ exitCode }) => exitCode === 0))
  )

/** True if a regular container that ended with this exit code starts again. */
export const restarts = ({ spec }: Pod, exitCode: number | undefined): boolean =>
  spec.restartPolicy === "Always" || (spec.restartPolicy === "OnFailure" && exitCode !== 0)

const none: ReadonlyArray<ContainerStatus> = []

/** The statuses of the regular containers, then those of the init containers. */
export const statusesIn = ({
  containerStatuses = none,
  initContainerStatuses = none
}: Pod["status"]): ReadonlyArray<ContainerStatus> =>
  initContainerStatuses.length === 0 ? containerStatuses : [...containerStatuses, ...initContainerStatuses]
