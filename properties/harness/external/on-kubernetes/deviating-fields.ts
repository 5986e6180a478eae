/** The fields in which the simulator is known to differ from Kubernetes. Comparisons of the two leave them out. */

import { controllerOf } from "#model/controller.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { ContainerStatus, Pod } from "#model/objects/pod.ts"
import { isTerminal } from "#model/objects/pod/phase.ts"
import { isMirror } from "#model/objects/pod/static.ts"

/** By kind: the paths, without list indexes. */
const deviating: Readonly<Record<string, ReadonlyArray<RegExp>>> = {
  /** Deviates: After a conflict of names, a simulated definition does not list its plural as accepted. */
  CustomResourceDefinition: [/^status\.acceptedNames\.plural$/],
  /**
   * Deviates: A simulated Node has no ephemeral storage, images or declared features. It lacks the annotations of the
   * TTL controller and of the kubelet's volume manager, and in generated runs the labels for its platform.
   */
  Node: [
    /^status\.(allocatable|capacity)\.ephemeral-storage$/,
    /^status\.(declaredFeatures|images\..*)$/,
    /^metadata\.annotations\.(node\.alpha\.kubernetes\.io\/ttl|.*\/controller-managed-attach-detach)$/,
    /^metadata\.labels\.(beta\.)?kubernetes\.io\/(arch|os)$/,
    // An adapter has no version stamp.
    /^status\.nodeInfo\.kubeletVersion$/
  ],
  /**
   * Deviates: A simulated pod's status lacks the resources of the whole pod and a container's volume mounts and empty
   * resources. It has the signal that ended a container, which CRI does not report. A mirror pod lacks the time at
   * which the kubelet saw it. An instance that a reboot has ended lacks its start time.
   */
  Pod: [
    /^status\.(allocatedResources|resources)\./,
    /Statuses\.(volumeMounts|resources)\./,
    /\.terminated\.signal$/,
    /\.lastState\.terminated\.startedAt$/,
    /\/config\.seen$/
  ],
  /** As impl/controllers/persistent-volume/claims.ts says. */
  PersistentVolumeClaim: [/\.beta\.kubernetes\.io\/storage-provisioner$/],
  /** Deviates: A simulated ServiceCIDR has no finalizer. */
  ServiceCIDR: [/^metadata\.finalizers$/]
}

/**
 * The simulated API server keeps a zero in a status where Go omits it (impl/api-server/decode.ts).
 * Deviates: It also keeps the empty name of a reference to an image pull secret.
 */
export const isDeviation = (kind: string, path: string, value: unknown): boolean =>
  (path.startsWith("status.") && (value === 0 || value === false)) ||
  (value === "" && path.endsWith("imagePullSecrets.name")) ||
  deviating[kind]?.some((pattern) => pattern.test(path)) === true

/**
 * A container that waits for its restart is CrashLoopBackOff only from the kubelet's next sync, whose time is random.
 * Deviates: If the kubelet ends a pod while a container waits for its restart, the simulated container shows its last
 * exit, and the real one is ContainerStatusUnknown.
 */
const withoutRestartWait = (status: ContainerStatus, { status: { phase, reason } }: Pod): object => {
  const hasRun = (status.state.terminated ?? status.lastState?.terminated) !== undefined
  const mayHaveWaited = !isTerminal(phase) || reason !== undefined
  const isBetweenRuns = hasRun && status.state.running === undefined && mayHaveWaited
  return isBetweenRuns ? { ...status, state: "ended", lastState: undefined } : status
}

/**
 * Deviates: A pod that the simulated kubelet rejects has conditions and no startTime, and a static one has a mirror
 * pod. With a real kubelet it is the other way round.
 */
const isRejected = ({ status }: Pod): boolean => status.phase === "Failed" && status.containerStatuses === undefined

/**
 * True of a rejected mirror pod, and of a rejected pod that a controller replaces. How often a controller does so
 * before the scheduler knows better depends on milliseconds (the known defect `rejected-pods-pile-up`).
 */
export const isRejectedByChance = (object: ApiObject): boolean =>
  object.kind === "Pod" && isRejected(object) && (isMirror(object) || controllerOf(object) !== undefined)

/**
 * The simulator gives a mirror pod a ServiceAccount (impl/api-server/admission/service-account.ts), and no PodScheduled
 * condition to a pod that was created with a nodeName (impl/kubelet/phase.ts). A bound pod's nodeName says as much.
 */
export const withoutDeviations = (object: ApiObject): object => {
  if (object.kind !== "Pod" || object.spec.nodeName === undefined) return object
  const { conditions, containerStatuses, initContainerStatuses } = object.status
  if (isRejected(object)) return { ...object, status: { phase: object.status.phase, reason: object.status.reason } }
  const status = {
    ...object.status,
    // Deviates: A finished pod keeps its address. A real kubelet drops that when it restarts.
    ...(isTerminal(object.status.phase) && { podIP: undefined, podIPs: undefined }),
    conditions: conditions?.filter(({ type }) => type !== "PodScheduled"),
    containerStatuses: containerStatuses?.map((one) => withoutRestartWait(one, object)),
    initContainerStatuses: initContainerStatuses?.map((one) => withoutRestartWait(one, object))
  }
  return { ...object, ...(isMirror(object) && { spec: undefined }), status }
}
