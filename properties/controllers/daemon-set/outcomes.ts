/**
 * What the DaemonSet controller may do to pods, from committed objects and the clients' requests.
 * Source: pkg/controller/daemon/daemon_controller.go podsShouldBeOnNode, update.go rollingUpdate, v1.36; invariant 87.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { conditionOf } from "#model/api-server/status-laws.ts"
import { targetOf } from "#model/controllers/daemon-set/view.ts"
import type { Line } from "#model/events.ts"
import { scaled } from "#model/objects/int-or-string.ts"
import type { Pod } from "#model/objects/pod.ts"
import { millisOf } from "#model/objects/time.ts"
import { isActive, isOver, isReady } from "#model/pod/phase.ts"
import { beginsDeletion, isCreation, isDeletion, type Past, pastOfWrite } from "#properties/controller/past.ts"
import { creationRejected, Restrictions } from "#properties/controller/rejections.ts"
import { hashOf, hasTemplate } from "#properties/controller/revisions.ts"
import { recentOutage } from "#properties/controller/staleness.ts"
import { type DaemonSet, isSurging, isUpdated, runsOn, setOf } from "#properties/controllers/daemon-set/pods.ts"
import { committed, type History } from "#properties/history.ts"
import {
  about, always, eventually, type MonitorResult, needing, type Property, satisfied, simulatorOnly
} from "#properties/property.ts"

const hasTemplateOf = (past: Past, set: DaemonSet, { metadata: { labels } }: Pod): boolean =>
  past.dependents("controllerrevisions", set).some(([revision]) =>
    hashOf(revision!) === labels?.["controller-revision-hash"] && hasTemplate(revision!, set.spec.template))

/** True if the DaemonSet had another pod for that node which was active while this one existed. */
const hadSibling = (past: Past, set: DaemonSet, pod: Pod): boolean => {
  const { pods } = past.history.now
  const { revision } = pods.first(pod.metadata.uid)!
  return past.dependents("pods", set).some((versions) => {
    const { uid } = versions[0]!.metadata
    return uid !== pod.metadata.uid && versions.some((one) => isActive(one) && targetOf(one) === targetOf(pod))
      && isActive(past.history.at(Math.max(revision, pods.first(uid)!.revision)).pods.known(uid)!)
      && (pods.get(uid) !== undefined || pods.versions(uid).at(-1)!.revision > revision)
  })
}

/** True if the pod has finished, its node excludes it or has another, or a rolling update replaces it. */
export const isSurplusOfDaemonSet = (past: Past, pod: Pod): boolean => past.owner("daemonsets", pod).some((set) =>
  isOver(pod) || past.named("nodes", targetOf(pod) ?? "").some((node) => !node || !runsOn(set, node).mayKeepRunning)
  || (set.spec.updateStrategy.type !== "OnDelete" && !hasTemplateOf(past, set, pod)) || hadSibling(past, set, pod))

const podMatchesSpec = always({
  id: "daemon-set.new-pod-for-eligible-node", isOurs: true,
  says: "a DaemonSet's new pod is for a node that is eligible, and has the images of the current template",
  invariants: [87], each: "pods.created", needs: ["daemonsets", "nodes", "clients"],
  while: (pod, { history, line }) =>
    setOf(history, pod) !== undefined && pastOfWrite(history, line, isCreation) !== undefined,
  check: (pod, { history, line }) => {
    const past = pastOfWrite(history, line, isCreation)!
    const sets = past.owner("daemonsets", pod).filter((set) =>
      past.named("nodes", targetOf(pod) ?? "").some((node) => node !== undefined && runsOn(set, node).shouldRun))
    if (sets.length === 0) return `was created for ${targetOf(pod)}, which is not eligible`
    const images = pod.spec.containers.map(({ image }) => image).join()
    return sets.some(({ spec }) => spec.template.spec.containers.map(({ image }) => image).join() === images)
      || `was created with the images ${images}, which its DaemonSet no longer has`
  }
})

/** True if the pod was available in the whole period, up to its deletion. */
const wasAvailable = ({ from_ms, history }: Past, set: DaemonSet, versions: ReadonlyArray<Pod>): boolean => {
  const live = versions.filter((pod) => !hasDeletionTimestamp(pod))
  const { lastTransitionTime } = conditionOf(live[0]?.status.conditions, "Ready") ?? {}
  return Boolean(lastTransitionTime) && live.every(isReady) && (!set.spec.minReadySeconds
    || (history.faultFree.doClocksAgree
      && millisOf(lastTransitionTime!) - history.epoch_ms + 1_000 * set.spec.minReadySeconds < from_ms))
}

/**
 * Counts the eligible nodes that had no Ready pod in the period, or whose only one the controller has deleted. The
 * deleted pod must have been available for the whole period. That is 10 s without faults and over two minutes with
 * them, so the premise is rarely true in a run with faults.
 */
const availabilityKept = (history: History) => {
  const deleted = new Set<string>()
  return (line: Line): MonitorResult => {
    const pod = committed(line, "pods")?.object
    const set = pod && beginsDeletion(history, line) ? setOf(history, pod) : undefined
    const past = set && pastOfWrite(history, line, isDeletion)
    if (set === undefined || past === undefined || hasDeletionTimestamp(set)) return undefined
    const sets = past.versions("daemonsets", set.metadata.uid)
    const isEligible = (name: string): boolean => past.named("nodes", name).every((node) => node !== undefined
      && node.spec.taints?.some(({ effect }) => effect === "NoExecute") !== true
      && sets.every((one) => runsOn(one, node).shouldRun))
    if (!isEligible(targetOf(pod!) ?? "") || hadSibling(past, set, pod!)
      || !sets.every((one) => wasAvailable(past, one, past.versions("pods", line.entity)))) return undefined
    deleted.add(line.entity)
    const served = new Set(past.dependents("pods", set).flatMap((versions) =>
      deleted.has(versions[0]!.metadata.uid) ? [] : versions.filter(isReady).map(targetOf)))
    const nodes = history.now.nodes.all().map(({ metadata }) => metadata.name)
    const unavailable = nodes.filter((name) => !served.has(name) && isEligible(name)).length
    const most = Math.max(nodes.length, ...sets.map(({ status }) => status.desiredNumberScheduled))
    const allowed = Math.max(...sets.map(({ spec: { updateStrategy: { rollingUpdate, type } } }) =>
      type === "OnDelete" ? 0 : scaled(rollingUpdate?.maxUnavailable, most, "up")))
    if (unavailable <= allowed) return satisfied
    const namespaces = past.named("namespaces", set.metadata.namespace)
    if (namespaces.some((one) => one === undefined || hasDeletionTimestamp(one))) return undefined
    return recentOutage(history, line.at_ms) ?? about([pod, set],
      `deleting ${pod!.metadata.name} leaves ${unavailable} nodes without `
      + `a Ready pod of DaemonSet ${set.metadata.name}, expected at most ${allowed}`)
  }
}

/** An old pod that is not Ready is replaced whatever maxUnavailable and maxSurge are. */
const unreadyPodReplaced = eventually({
  id: "daemon-set.unready-old-pod-replaced", isOurs: true,
  says: "at quiescence a rolling DaemonSet has begun to replace every outdated pod that is not Ready",
  each: "daemonsets", needs: ["pods", "nodes", "controllerrevisions"], uses: [Restrictions], unless: [creationRejected],
  while: (set) => !hasDeletionTimestamp(set) && set.spec.updateStrategy.type !== "OnDelete",
  check: (set, { history, now }) => {
    const pods = now.pods.by("owner", set.metadata.uid)
    // The controller handles failed pods and deleted nodes first.
    if (pods.some((pod) => !isActive(pod) || now.nodes.named(targetOf(pod) ?? "") === undefined)) return true
    const isCurrent = isUpdated(history, set)
    const stuck = pods.find((pod) => !isReady(pod) && isCurrent?.(pod) === false
      && runsOn(set, now.nodes.named(targetOf(pod)!)!).shouldRun
      && !(isSurging(set) && pods.some((other) => other !== pod && targetOf(other) === targetOf(pod))))
    return stuck && `keeps the outdated pod ${stuck.metadata.name}, which is not Ready`
  }
})

export const outcomes: ReadonlyArray<Property> = [
  podMatchesSpec, unreadyPodReplaced,
  simulatorOnly(needing(["daemonsets", "pods", "nodes", "clients"], always("daemon-set.availability-kept",
    "the deletions of a rolling update leave at most maxUnavailable eligible nodes without a Ready pod", [87],
    availabilityKept, ["pods.updated", "pods.deleted"])))
]
