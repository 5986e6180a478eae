/** The fields in which the simulator is known to differ from Kubernetes. Comparisons of the two leave them out. */

import { controllerOf } from "#model/controller.ts"
import type { ApiObject } from "#model/kinds.ts"
import { unwrittenFields } from "#model/objects/fields/unwritten.ts"
import type { ContainerStatus, Pod } from "#model/objects/pod.ts"
import { isTerminal } from "#model/objects/pod/phase.ts"
import { isMirror } from "#model/objects/pod/static.ts"

/** By kind: the paths, without list indexes, that differ besides those which the simulator never writes. */
const deviating: Readonly<Record<string, RegExp>> = {
  /**
   * An adapter has no version stamp, and lacks one feature. A Node's images follow from the scheduler's choices.
   * Deviates: A generated run has no TTL controller.
   */
  Node: /^status\.(nodeInfo\.kubeletVersion|declaredFeatures|images\..*)$|alpha\.kubernetes\.io\/ttl$/,
  /** Deviates: A mirror pod lacks the time at which the kubelet saw it. */
  Pod: /\/config\.seen$/
}

const isUnwritten = (kind: string, path: string): boolean =>
  unwrittenFields.get(kind)?.some((field) => `${path}.`.startsWith(`${field.replaceAll("[]", "")}.`)) === true

/** Deviates: The simulated API server keeps the empty name of a reference to an image pull secret. */
export const isDeviation = (kind: string, path: string, value: unknown): boolean =>
  (value === "" && path.endsWith("imagePullSecrets.name")) ||
  isUnwritten(kind, path) ||
  deviating[kind]?.test(path) === true

/** A container that waits for its restart is CrashLoopBackOff only from the kubelet's next sync, at a random time. */
const withoutRestartWait = (status: ContainerStatus, { status: { phase, reason } }: Pod): object => {
  const hasRun = (status.state.terminated ?? status.lastState?.terminated) !== undefined
  const mayHaveWaited = !isTerminal(phase) || reason !== undefined
  const isBetweenRuns = hasRun && status.state.running === undefined && mayHaveWaited
  return isBetweenRuns ? { ...status, state: "ended", lastState: undefined } : status
}

/** Deviates: A static pod that the simulated kubelet rejects has a mirror pod. With a real kubelet it has none. */
const isRejected = ({ status }: Pod): boolean => status.phase === "Failed" && status.containerStatuses === undefined

/**
 * True of a rejected mirror pod, and of a rejected pod that a controller replaces. How often a controller does so
 * before the scheduler knows better depends on milliseconds (the known defect `rejected-pods-pile-up`).
 */
export const isRejectedByChance = (object: ApiObject): boolean =>
  object.kind === "Pod" && isRejected(object) && (isMirror(object) || controllerOf(object) !== undefined)

/** The simulator gives a mirror pod a ServiceAccount (impl/api-server/admission/service-account.ts). */
export const withoutDeviations = (object: ApiObject): object => {
  if (object.kind !== "Pod") return object
  const comparable = (statuses: ReadonlyArray<ContainerStatus> | undefined): ReadonlyArray<object> | undefined =>
    statuses?.map((one) => withoutRestartWait(isMirror(object) ? { ...one, volumeMounts: [] } : one, object))
  const status = {
    ...object.status,
    containerStatuses: comparable(object.status.containerStatuses),
    initContainerStatuses: comparable(object.status.initContainerStatuses)
  }
  return { ...object, ...(isMirror(object) && { spec: undefined }), status }
}
