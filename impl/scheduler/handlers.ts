/**
 * Informer event handlers that update the queue and the cache. Source: pkg/scheduler/eventhandlers.go, v1.36.
 * Deviates: A pod that is deleted while it is being bound counts on its node until the binding ends. Kubernetes forgets
 * it at once (`handleAssumedPodDeletion`). (row deleted-pod-still-counted)
 */
import type { Handlers } from "#impl/informer.ts"
import { isResized, podInfo, sameRecord } from "#impl/scheduler/node-info.ts"
import { isAssigned, nominationEnded, type Parts, type SchedulerState } from "#impl/scheduler/parts.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"

type HandlerState = Pick<SchedulerState, "queue" | "cache" | "nominator">

/** The scheduler has one profile. Pods of other schedulers count only once they are bound. */
const isResponsibleFor = ({ spec }: Pod): boolean => spec.schedulerName === "default-scheduler"

export const podHandlers = (
  state: HandlerState, isSamePod: Parts["isSamePod"], isBinding: (uid: string) => boolean
): Handlers<Pod> => {
  const { cache, nominator, queue } = state
  const countResize = (pod: Pod): void => {
    const cached = cache.pod(pod)!
    if (!isResized(cached.info, pod)) return
    const info = podInfo(pod)
    cache.resize(cached, info)
    queue.moved({ kind: "podResized", pod: info, before: cached.info })
  }

  const added = (pod: Pod): void => {
    const { uid } = pod.metadata
    cache.namespaces?.watchFor(pod)
    if (isAssigned(pod)) {
      const info = podInfo(pod)
      nominationEnded(state, uid)
      cache.confirm(info, pod.spec.nodeName!)
      queue.moved({ kind: "assignedPodAdded", pod: info })
      queue.remove(uid, "bound")
      countResize(pod)
    } else if (isResponsibleFor(pod) && cache.pod(pod) === undefined) {
      queue.add(pod)
      const { nominatedNodeName = "" } = pod.status
      if (nominatedNodeName !== "") nominator.nominate(queue.find(uid)!.info, nominatedNodeName)
    }
  }
  /** Updates a pending pod. An in-memory nomination is kept unless nominatedNodeName changes to another value. */
  const pendingUpdated = (before: Pod, pod: Pod): void => {
    const { uid } = pod.metadata
    queue.update(pod)
    const [oldNomination = "", newNomination = ""] = [before.status.nominatedNodeName, pod.status.nominatedNodeName]
    const entry = queue.find(uid)
    if (entry !== undefined) nominator.replace(entry.info)
    if (oldNomination === newNomination || entry === undefined || cache.pod(pod) !== undefined) return
    if (newNomination === nominator.nodeOf(uid)) return
    nominationEnded(state, uid)
    if (newNomination !== "") nominator.nominate(entry.info, newNomination)
  }
  /** Updates a bound pod in the cache: plugins read its labels, deletionTimestamp and conditions. */
  const assignedUpdated = (before: Pod, pod: Pod): void => {
    const cached = cache.pod(pod)
    if (cached === undefined) return
    // kube-scheduler exits in this case too, since no later decision could be trusted.
    if (cached.node !== pod.spec.nodeName) {
      throw new Error(`the cache is corrupted: ${cached.info.key} moved from ${cached.node} to ${pod.spec.nodeName}`)
    }
    cached.info.pod = pod
    countResize(pod)
    if (sameRecord(before.metadata.labels, pod.metadata.labels)) return
    queue.moved({ kind: "assignedPodUpdated", pod: cached.info, before })
  }
  const deleted = (pod: Pod): void => {
    const { uid } = pod.metadata
    nominationEnded(state, uid)
    const removed = cache.remove(pod)
    if (removed !== undefined) queue.moved({ kind: "assignedPodDeleted", pod: removed.info })
    // If the pod was bound and deleted during a watch gap, nothing will confirm the assumption. While a binding is in
    // flight, `bindingEnded` cleans up instead.
    else if (!isBinding(uid) && cache.forget(pod)) queue.moved({ kind: "assignedPodDeleted", pod: podInfo(pod) })
    if (!isBinding(uid)) queue.remove(uid, "deleted")
  }
  return {
    added,
    updated: (before, pod) => {
      if (!isSamePod(before, pod)) {
        deleted(before)
        added(pod)
      } else if (isAssigned(before)) assignedUpdated(before, pod)
      else if (isAssigned(pod)) added(pod)
      else pendingUpdated(before, pod)
    },
    deleted
  }
}

export const nodeHandlers = ({ queue, cache }: Pick<SchedulerState, "queue" | "cache">): Handlers<Node> => {
  const set = (node: Node): void => {
    const event = cache.setNode(node)
    if (event !== undefined) queue.moved(event)
  }
  return {
    added: set,
    updated: (_before, node) => set(node),
    deleted: (node) => {
      const event = cache.removeNode(node.metadata.name)
      if (event !== undefined) queue.moved(event)
    }
  }
}
