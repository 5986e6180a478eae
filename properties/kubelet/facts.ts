/** Queries on the history that several kubelet properties share. */
import type { Line } from "#model/events.ts"
import type { ContainerStatus, Pod } from "#model/objects/pod.ts"
import { Marked } from "#properties/controllers/pod-gc/collectable.ts"
import type { History } from "#properties/history.ts"
import { caughtUp_ms } from "#properties/history/bounds.ts"
import { Forced } from "#properties/kubelet/forced.ts"

export const podKey = (namespace: string, name: string): string => `${namespace}/${name}`
/** "worker-1" of "kubelet/worker-1". */
export const machineOf = (actor: string): string => actor.slice(actor.indexOf("/") + 1)

/** The statuses of the regular containers, then those of the init containers. */
export const statusesOf = (pod: Pod | undefined): ReadonlyArray<ContainerStatus> => {
  const { containerStatuses = none, initContainerStatuses } = pod?.status ?? {}
  return initContainerStatuses === undefined ? containerStatuses : [...containerStatuses, ...initContainerStatuses]
}
const none: ReadonlyArray<ContainerStatus> = []

/** The container's last termination. */
export const endOf = ({ lastState, state }: ContainerStatus) => state.terminated ?? lastState.terminated
/** True if every regular container last exited with 0. */
export const haveSucceeded = ({ status: { containerStatuses = [] } }: Pod): boolean =>
  containerStatuses.every((one) => endOf(one)?.exitCode === 0)

/** The pod or mirror pod as the kubelet wrote it. Undefined if nothing was written or the write removed the pod. */
export const postedPod = ({ now }: History, { entity, event }: Line): Pod | undefined =>
  event.type === "podStatus.posted" ? now.pods.written(event.mirror ?? entity, event.revision)?.object : undefined

/**
 * True if no fault was active at that time and the kubelets' informers had caught up. After a fault a kubelet may have
 * to wait for its connection, and twice for its next list.
 */
export const wasInformed = ({ calm }: History, at_ms: number): boolean =>
  calm.isUntouched ? calm.wasSettled(at_ms) : calm.wasWellFor(caughtUp_ms, at_ms)

/** The events with which a machine loses its memory. */
export const memoryLost: ReadonlyArray<string> = ["machine.powerLost", "machine.panicked", "machine.reset",
  "machine.poweredOff"]

/**
 * Returns a test, by uid, for pods that may be removed before their kubelet confirms that they have stopped: pods that
 * another client force-deleted (grace period 0), and pods that pod GC marked Failed, which any deletion then removes at
 * once. Other properties check that those actions were valid.
 */
export const excuses = (history: History): (uid: string) => boolean => {
  const forced = history.part(Forced)
  const marked = history.part(Marked)
  return (uid) => forced.has(uid) || marked.has(uid)
}
