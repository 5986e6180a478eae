/**
 * The PodScheduled condition that a scheduler writes for a pod that is unschedulable, or whose binding failed.
 *
 * Checked on the committed conditions and the results of the scheduler's cycles.
 */
import type { Line } from "#model/events.ts"
import { epoch_ms } from "#model/limits.ts"
import type { Pod, PodCondition } from "#model/objects/pod.ts"
import { committed, type History } from "#properties/history.ts"
import type { Obligation } from "#properties/property.ts"
import { millisOf } from "#model/objects/time.ts"

const scheduledOf = (pod: Pod): PodCondition | undefined =>
  pod.status.conditions?.find(({ type }) => type === "PodScheduled")

/** What a failed cycle's message must contain: the number of nodes, and the count for each reason. */
interface Finding {
  readonly reason: "Unschedulable" | "SchedulerError"
  readonly at_ms: number
  readonly begin: string
  readonly reasons: ReadonlyArray<string>
  /** The message if no node was evaluated. Its reason belongs to no node, so it has no count. */
  readonly whole: string
}
type Failed = Extract<Line["event"], { readonly type: "scheduling.failed" }>
const findingOf = ({ nodes, reasons }: Failed, at_ms: number): Finding => ({
  at_ms, reason: "Unschedulable",
  begin: nodes === 0 ? "no nodes available" : `0/${nodes} nodes are available: `,
  reasons: Object.entries(reasons).map(([reason, count]) => `${count} ${reason}`),
  whole: `0/${nodes} nodes are available: ${Object.keys(reasons).join()}.`
})
/** The message of a failed binding begins with the plugin that failed. */
const bindingFailure = (at_ms: number): Finding =>
  ({ at_ms, reason: "SchedulerError", begin: "running Bind plugin ", reasons: [], whole: "running PreBind plugin " })
const describes = ({ message = "" }: PodCondition, { begin, reasons, whole }: Finding): boolean =>
  message.startsWith(whole) || message.startsWith(begin) && reasons.every((reason) => message.includes(reason))

/** Timestamps have whole seconds and come from another clock. */
const stamp_ms = 2_000 // ASSUMED

/**
 * A merge patch replaces the whole list, so the other conditions must not change, nor lastTransitionTime unless the
 * status does. A new time is that of the cycle, however long the API server or etcd delayed the patch.
 */
const wrongList = (
  pod: Pod, previous: Pod, findings: ReadonlyArray<Finding>, doClocksAgree: boolean
): string | undefined => {
  const before = previous.status.conditions ?? []
  const after = pod.status.conditions ?? []
  if (after.filter(({ type }) => type === "PodScheduled").length > 1) return "in two PodScheduled conditions"
  const others = (list: ReadonlyArray<PodCondition>): string =>
    list.filter(({ type }) => type !== "PodScheduled").map((one) => JSON.stringify(one)).sort().join()
  if (others(before) !== others(after)) return `with the other conditions ${others(after)}; they were ${others(before)}`
  const was = scheduledOf(previous)
  const since = scheduledOf(pod)!.lastTransitionTime ?? undefined
  if (was?.status === "False") {
    return since === was.lastTransitionTime ? undefined : "with a new lastTransitionTime but the same status"
  }
  const isTime = since !== undefined && (!doClocksAgree
    || findings.some(({ at_ms }) => Math.abs(epoch_ms + at_ms - millisOf(since)) <= stamp_ms))
  return isTime ? undefined : `since ${since}, but no cycle failed at that time`
}

/** The condition's content is the result of some cycle. */
export const conditionIsTrue = ({ calm }: History): (line: Line) => string | undefined => {
  /** By pod: what its failed cycles found. */
  const failed = new Map<string, Array<Finding>>()
  return (line) => {
    const { at_ms, entity, event } = line
    const change = committed(line, "pods")
    if (event.type === "scheduling.failed") {
      failed.set(event.uid, (failed.get(event.uid) ?? []).concat(findingOf(event, at_ms)))
    } else if (event.type === "podBinding.failed") {
      failed.set(entity, (failed.get(entity) ?? []).concat(bindingFailure(at_ms)))
    } else if (change?.type === "object.deleted") failed.delete(entity)
    else if (change?.type === "object.updated") {
      const { key, object: pod, previous } = change
      if (pod.status.conditions === previous.status.conditions) return undefined
      const now = scheduledOf(pod)
      const before = scheduledOf(previous)
      if (now === before || now?.status !== "False" || now.message === before?.message) return undefined
      const findings = failed.get(entity)?.filter((one) => one.reason === now.reason && describes(now, one)) ?? []
      const wrong = findings.length > 0 ? wrongList(pod, previous, findings, calm.doClocksAgree)
        : `with reason ${now.reason} and a message that no cycle produced: ${now.message}`
      return wrong === undefined ? undefined : `pod ${key} is reported as unschedulable ${wrong}`
    }
    return undefined
  }
}

/** An unschedulable pod reports why. A lost write is repeated at the next attempt. */
const reported_ms = 400_000 // ASSUMED: 5 min 30 s until the flush, a cycle, a request.
export const reasonIsReported = (
  { now }: History
): { line: (line: Line) => void; open: () => Iterable<Obligation> } => {
  const unreported = new Map<string, Obligation & { finding: Finding }>()
  /** By scheduler: the pod revision that it had observed when its cycle began. */
  const shown = new Map<string, number>()
  /** True if the write will be rejected because the pod has changed since that revision. */
  const isLate = (by: string, uid: string): boolean =>
    (now.pods.versions(uid).at(-1)?.revision ?? 0) > (shown.get(by) ?? Infinity)
  const isReported = (pod: Pod, finding: Finding): boolean => {
    const condition = scheduledOf(pod)
    return condition?.status === "False" && describes(condition, finding)
  }
  /** False for a pod that is bound or terminating. A scheduler that has not observed that yet may still fail it. */
  const isPending = ({ metadata, spec }: Pod) =>
    (spec.nodeName ?? "") === "" && metadata.deletionTimestamp === undefined
  return {
    line: (line) => {
      const { actor: by, at_ms, entity, event, seq } = line
      if (event.type === "scheduling.began") return void shown.set(by, event.revision)
      if (event.type === "scheduling.failed") {
        const pod = now.pods.get(event.uid)
        const finding = findingOf(event, at_ms)
        if (pod === undefined || isReported(pod, finding) || !isPending(pod)) unreported.delete(event.uid)
        else {
          const before = isLate(by, event.uid) ? undefined : unreported.get(event.uid)
          const since = before ?? { since_ms: at_ms, seq, by }
          unreported.set(event.uid, { ...since, entity: pod.metadata.name, within_ms: reported_ms, finding })
        }
        return
      }
      const pod = now.pods.get(entity)
      const owed = unreported.get(entity)
      if (owed !== undefined && (pod === undefined || isReported(pod, owed.finding) || !isPending(pod))) {
        unreported.delete(entity)
      }
    },
    open: () => unreported.values()
  }
}
