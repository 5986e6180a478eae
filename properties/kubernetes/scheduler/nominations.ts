/** Each update of a scheduler's nominations, which nominees.ts gives to the rules. Invariant 67. */
import type { Line } from "#model/events.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import { nodeOf, priorityOf } from "#model/scheduler/fit.ts"
import { awaitsVictims } from "#model/scheduler/victims.ts"
import { nominationOf } from "#model/scheduler/view.ts"
import type { History } from "#properties/framework/history.ts"
import { Constraints, isNominee } from "#properties/framework/obstacles/constraints.ts"
import {
  about, always, type EventContext, type Exemption, isViolation, type MonitorResult, satisfied
} from "#properties/framework/property.ts"
import { type Attempt, Attempts, cycleOf } from "#properties/kubernetes/scheduler/attempts.ts"
import { Nominees } from "#properties/kubernetes/scheduler/nominees.ts"

const nominationSuperseded: Exemption = {
  name: "nomination-superseded",
  reason: "Right after a cycle, the scheduler may observe a newer version of the pod, which ends the pod's nomination."
}

/**
 * True if a version after that revision can end the pod's nomination. An update keeps it if neither of its two versions
 * has a nominatedNodeName. Source: UpdateNominatedPod in backend/queue/nominator.go, v1.36.
 */
const isSuperseded = ({ now }: History, uid: string, observed: number): boolean =>
  now.pods.versions(uid).some(({ object: pod, revision }, index, versions) => revision > observed
    && (pod === undefined || isOver(pod) || nodeOf(pod) !== ""
      || [pod, versions[index - 1]?.object].some((version) => Boolean(version?.status.nominatedNodeName))))

interface Failure {
  readonly at_ms: number
  readonly attempt: Attempt
  /** The node on which it preempts. */
  preemptsOn?: string
  isSuperseded?: true
}

/**
 * An unschedulable pod is nominated to a node exactly while a lower-priority pod is due to leave it. Checked at a later
 * instant, since all events at the end of an attempt share one.
 */
export const nominatesWithVictims = (history: History): (line: Line) => MonitorResult => {
  const { now } = history
  const attempts = history.part(Attempts)
  const nominees = history.part(Nominees)
  /** By scheduler: the attempt that has just failed. */
  const failed = new Map<string, Failure>()
  const check = (actor: string, attempt: Attempt, preemptsOn: string | undefined): MonitorResult => {
    const { pod: key, uid } = attempt.began.event
    const node = history.justBefore(() => nominees.of(actor).get(uid))
    if (preemptsOn !== undefined) {
      return node === preemptsOn ? satisfied
        : about([now.pods.known(uid)],
          `${actor} preempted pods on ${preemptsOn} for pod ${key}, but nominated ${node ?? "no node"}`)
    }
    if (node === undefined) return undefined
    if (!("pod" in attempt.expected)) return attempt.expected
    const { places, pod, rejected } = attempt.expected
    // A pod keeps the nomination from an earlier binding cycle if its claims are unusable or it may not preempt, since
    // no candidate node is evaluated then.
    if (rejected !== undefined || pod.spec.preemptionPolicy === "Never") return undefined
    // Includes pods that began terminating during the cycle.
    const isLeaving = ({ metadata }: Pod): boolean => {
      const current = now.pods.get(metadata.uid)
      return current === undefined || current.metadata.deletionTimestamp !== undefined
    }
    return places.get(node)?.pods.some((other) => priorityOf(other) < priorityOf(pod) && isLeaving(other)) ? satisfied
      : about([pod], `${actor} keeps pod ${key} nominated to ${node}, where no lower-priority pod is terminating`)
  }
  /** Reports a nomination that was dropped too early, unless the scheduler has just observed a change of the pod. */
  const droppedEarly = ({ actor, entity }: Line): MonitorResult => {
    const attempt = failed.get(actor)?.attempt
    const cycle = cycleOf(attempt)
    if (cycle?.pod.metadata.uid !== entity || cycle.rejected !== undefined || !awaitsVictims(cycle)) return undefined
    return isSuperseded(history, entity, attempt!.began.event.revision) ? nominationSuperseded
      : `${actor} dropped the nomination of pod ${cycle.pod.metadata.name} while its victims were terminating`
  }
  return (line) => {
    const { actor, at_ms, entity, event } = line
    let result: MonitorResult
    for (const [by, last] of failed) {
      if (last.at_ms >= at_ms) continue
      failed.delete(by)
      const checked = check(by, last.attempt, last.preemptsOn)
      result = last.isSuperseded && isViolation(checked) ? nominationSuperseded : checked ?? result
      if (isViolation(result)) return result
    }
    const attempt = attempts.at(line)
    if (event.type === "scheduling.failed" && attempt !== undefined) failed.set(actor, { at_ms, attempt })
    else if (event.type === "preemption.began" && failed.has(actor)) failed.get(actor)!.preemptsOn = event.node
    else if (event.type === "podNomination.ended") {
      const began = failed.get(actor)?.attempt.began.event
      if (began?.uid === entity && isSuperseded(history, entity, began.revision)) failed.get(actor)!.isSuperseded = true
      return droppedEarly(line) ?? result
    } else if (event.type === "process.crashed" || event.type === "process.stopped") failed.delete(event.process)
    return result
  }
}

const cycleEnds = ["scheduling.placed", "scheduling.failed"] as const

/** True if a cycle for the event's pod has ended in this way at this instant. */
const hasJustEnded = (
  { at_ms, entity, last }: EventContext<"podNomination.began" | "podNomination.ended">, type: typeof cycleEnds[number]
): boolean => {
  const end = last(type, "cycle")
  return end?.at_ms === at_ms && end.event.uid === entity
}

/**
 * The informer's revision is known only at the start of a cycle, so any version since the scheduler's last one may
 * cause an update. Source: updatePodInSchedulingQueue in eventhandlers.go, handleSchedulingFailure, v1.36.
 */
export const nominationUpdatesHaveCause = always({
  id: "scheduler.nomination-update-justified",
  says: "the scheduler changes a nomination only in the pod's own cycle, or to follow a change of the pod",
  trust: { taken: "a cycle's result: compared with its snapshot, and the snapshot with the committed nodes and pods" },
  invariants: [67], each: ["podNomination.began", "podNomination.ended"], needs: ["pods"],
  recalls: ["scheduling.began", ...cycleEnds, "podNomination.began"],
  check: (event, context) => {
    const { entity, last, now } = context
    if (hasJustEnded(context, "scheduling.failed")) return true
    const observed = last("scheduling.began", "cycle")?.event.revision ?? 0
    const versions = now.pods.versions(entity).filter(({ revision }) => revision > observed).map(({ object }) => object)
    if (event.type === "podNomination.began") {
      return versions.some((pod) => pod !== undefined && nominationOf(pod) === event.node)
        || `nominated pod ${entity} to ${event.node} without a failed cycle or a new nominatedNodeName`
    }
    const node = last("podNomination.began")?.event.node
    return hasJustEnded(context, "scheduling.placed")
      || versions.some((pod) => pod === undefined || isOver(pod) || nodeOf(pod) !== "" || nominationOf(pod) !== node)
      || `ended the nomination of pod ${entity} to ${node}, although the pod has not changed`
  }
})

/** A scheduler that has not attempted a pod has no nomination of its own for it (addNominatedPod, v1.36). */
export const nominationsAreAdopted = always({
  id: "scheduler.observed-nomination-adopted",
  says: "until a scheduler has attempted a pod, its nomination for the pod is the nominatedNodeName in its cache",
  trust: { taken: "the revision of its pod cache: the pods that it counts must agree with its informer's events" },
  invariants: [67], each: "scheduling.began", needs: ["pods"], uses: [Constraints, Nominees],
  recalls: ["schedulingQueue.popped"], forgetsAt: ["schedulingQueue.removed"],
  while: (_, { history }) => history.part(Constraints).highestNominee > -Infinity,
  check: ({ revision }, { actor, history, last }) => {
    const nominated = history.part(Nominees).of(actor)
    const { pods } = history.at(revision)
    const lacking = [...history.part(Constraints).nominees.values()]
      .flatMap((uids) => [...uids].flatMap((uid) => pods.get(uid) ?? []))
      .filter((pod) => isNominee(pod) && history.now.pods.get(pod.metadata.uid) === pod)
      .filter(({ metadata }) => last("schedulingQueue.popped", metadata.uid) === undefined)
      .find((pod) => nominated.get(pod.metadata.uid) !== nominationOf(pod))
    return lacking === undefined
      || `began a cycle without the nomination of pod ${lacking.metadata.name} to ${nominationOf(lacking)}`
  }
})
