/** Reads a commit as a write of a workload's controller. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import type { OwnerWrite } from "#model/controller/owner-view.ts"
import type { Line } from "#model/events.ts"
import { externalWriter } from "#model/events/api-server.ts"
import type { Replaceable } from "#model/events/replaceable.ts"
import { type ApiObject, apiVersionOf, kinds, type Resource } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import { deletionBy } from "#properties/kubernetes/controller/decisions.ts"
import { type History, isChange } from "#properties/framework/history.ts"
import { writerOf } from "#properties/framework/history/clients.ts"

export interface Workloads {
  readonly part: Replaceable
  readonly of: Resource
  /** The finalizer that the controller keeps on its pods. */
  readonly finalizer?: string | undefined
}

export type Write = OwnerWrite<ApiObject>

const changeOfPod = (pod: Pod, previous: Pod, isRemoved: boolean, finalizer: string | undefined): Write | undefined => {
  const hasFinalizer = ({ metadata }: Pod): boolean => metadata.finalizers?.includes(finalizer ?? "") === true
  if (!hasDeletionTimestamp(previous) && (isRemoved || hasDeletionTimestamp(pod))) {
    return { type: "pod.deleted", pod, previous }
  }
  const [before, after] = [controllerOf(previous)?.uid, controllerOf(pod)?.uid]
  if (before !== after) return { type: after === undefined ? "pod.released" : "pod.adopted", pod, previous }
  if (hasFinalizer(previous) && (isRemoved || !hasFinalizer(pod))) return { type: "finalizer.removed", pod, previous }
  // A repeated deletion, which may shorten the grace period or remove a pod that has finished.
  return isRemoved || hasDeletionTimestamp(previous) ? undefined : { type: "other.written", object: pod }
}

/** Undefined for a change that no decision causes. */
export const writeAt = ({ now }: History, line: Line, { finalizer, of }: Workloads): Write | undefined => {
  const { event } = line
  if (!isChange(event) || event.type === "object.seen") return undefined
  if (event.resource === "pods") {
    if (event.type === "object.created") return { type: "pod.created", pod: event.object }
    const previous = now.pods.before(line)?.object
    return previous && changeOfPod(event.object, previous, event.type === "object.deleted", finalizer)
  }
  if (event.resource === of && event.type === "object.updated" && !equal(event.object.status, event.previous.status)) {
    return { type: "status.written", owner: event.object, previous: event.previous }
  }
  // Admission charges a quota within the request that creates a pod.
  return event.resource === of ? { type: "other.written", object: event.object } : undefined
}

const referredTo = (of: Resource, pod: Pod): string | undefined => {
  const reference = controllerOf(pod)
  const isOfKind = reference?.kind === kinds[of].kind && reference.apiVersion === apiVersionOf(kinds[of])
  return isOfKind ? reference.uid : undefined
}

/** The uid of the workload that the write concerns. */
export const ownerOfWrite = (of: Resource, write: Write): string | undefined => {
  if (write.type === "other.written") return undefined
  if (write.type === "status.written") return write.owner.metadata.uid
  return referredTo(of, write.type === "pod.created" || write.type === "pod.adopted" ? write.pod : write.previous)
}

/**
 * For a commit that names no sync: true if the workload's controller is taken to have made it. A request does not name
 * its controller, and a recording does not even name its client.
 */
export const isTakenAsOwn = (history: History, line: Line, { of, part }: Workloads, write: Write): boolean => {
  const { now, views } = history
  const writer = writerOf(line)
  if (!views.isBy(line, "controller-manager")) return false
  if (views.isExternal(part) !== (writer?.startsWith(externalWriter) === true)) return false
  if (write.type === "pod.deleted") return deletionBy(of, history, line) !== undefined
  if (write.type !== "pod.released" && write.type !== "finalizer.removed") return true
  // The garbage collector releases the pods of a deleted owner, and they lose their finalizer without a sync.
  const owner = now[of].get(ownerOfWrite(of, write)!)
  return owner !== undefined && (write.type === "finalizer.removed" || !hasDeletionTimestamp(owner))
}
