/** What a kubelet computes a pod's status from. */
import type { Run, Sandbox } from "#model/kubelet/runs.ts"
import type { ContainerState, ContainerStatus, Pod, PodCondition } from "#model/objects/pod.ts"

export interface View {
  readonly pod: Pod
  readonly observedConditions: ReadonlyArray<PodCondition>
  readonly images: Readonly<Record<string, ReadonlyArray<string>>>
  readonly runs: ReadonlyArray<Run>
  readonly sandboxes: ReadonlyArray<Sandbox>
  readonly isUndisturbed: boolean
  readonly areTimesKnown: boolean
  readonly isWaiting: boolean
  readonly isStopping: boolean
}

export interface Write {
  readonly type: "status.written"
  readonly status: Pod["status"]
}

export const conditionIn = (
  conditions: ReadonlyArray<PodCondition> | undefined,
  type: string
): PodCondition | undefined => conditions?.find((condition) => condition.type === type)

/** The container's last termination. */
export const endOf = ({ lastState, state }: ContainerStatus): ContainerState["terminated"] =>
  state.terminated ?? lastState.terminated
