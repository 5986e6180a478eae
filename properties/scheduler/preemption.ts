/**
 * Preemption: which victims a scheduler selects, on which node, and how long it keeps the nomination. Invariant 67.
 *
 * Checked on the snapshot of the cycle that found no node. Source: kubernetes.io/docs/concepts/scheduling-eviction/
 * pod-priority-preemption; plugins/defaultpreemption, framework/preemption/preemption.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import { ownValue } from "#model/objects/own.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { PodDisruptionBudget } from "#model/objects/pod-disruption-budget.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { millisOf } from "#model/objects/time.ts"
import { covers } from "#properties/controllers/disruption/disrupted-pods.ts"
import { committed, type History } from "#properties/history.ts"
import { ByActor } from "#properties/by-actor.ts"
import { kept, type Obligation, type Said } from "#properties/property.ts"
import { hasInterPodConstraints } from "#properties/scheduler/inter-pod-constraints.ts"
import { add, nodeOf, priorityOf, type Sums } from "#properties/scheduler/fit.ts"
import { isFinal, type Refusal } from "#properties/scheduler/plugins.ts"
import type { Place } from "#properties/scheduler/snapshot.ts"
import { type Cycle, Cycles, refusalOn } from "#properties/scheduler/cycle-results.ts"

/** Why the node would still reject the pod if those pods were removed. */
export const refusalWithout = (
  { around, coming, pod }: Cycle, place: Place, gone: ReadonlySet<Pod>
): Refusal | undefined => {
  const used: Sums = new Map(place.used)
  for (const { spec } of gone) add(used, requestsOf(spec), -1)
  const staying = { ...around, placed: around.placed.filter((other) => !gone.has(other.pod)) }
  return refusalOn(pod, around.placed.length === 0 ? around : staying, coming)(place.known, used)
}
const fitsWithout = (cycle: Cycle, place: Place, gone: ReadonlySet<Pod>): boolean =>
  refusalWithout(cycle, place, gone) === undefined

const startOf = ({ status }: Pod): number => status.startTime === undefined ? Infinity : millisOf(status.startTime)
const byImportance = (a: Pod, b: Pod): number => priorityOf(b) - priorityOf(a) ||
  (startOf(a) === startOf(b) ? 0 : startOf(a) - startOf(b))

/** Preemption ignores a PodDisruptionBudget with an empty selector. */
const hasNoTerms = ({ spec: { selector } }: PodDisruptionBudget): boolean =>
  Object.values(selector ?? {}).every((terms) => Object.keys(terms).length === 0)
/** The pods whose eviction would violate a PodDisruptionBudget. Each pod, most important first, uses up its budgets. */
const brokenBy = (pods: ReadonlyArray<Pod>, budgets: ReadonlyArray<PodDisruptionBudget>): ReadonlySet<Pod> => {
  const left = new Map(budgets.map((budget) => [budget, budget.status.disruptionsAllowed]))
  const broken = new Set<Pod>()
  // filterPodsWithPDBViolation skips pods without labels.
  for (const pod of pods.filter(({ metadata }) => Object.keys(metadata.labels ?? {}).length > 0)) {
    for (const budget of budgets) {
      const isOut = ownValue(budget.status.disruptedPods, pod.metadata.name) !== undefined
      if (isOut || !covers(budget, pod) || hasNoTerms(budget)) continue
      left.set(budget, left.get(budget)! - 1)
      if (left.get(budget)! < 0) broken.add(pod)
    }
  }
  return broken
}

interface Loss {
  readonly victims: ReadonlyArray<Pod>
  /** How many victims violate a PodDisruptionBudget. */
  readonly violations: number
}
/** The fewest and least important victims on that node. Undefined if preemption does not help there. */
const lossAt = (cycle: Cycle, place: Place, budgets: ReadonlyArray<PodDisruptionBudget>): Loss | undefined => {
  const lower = place.pods.filter((other) => priorityOf(other) < priorityOf(cycle.pod)).toSorted(byImportance)
  const gone = new Set(lower)
  if (lower.length === 0 || !fitsWithout(cycle, place, gone)) return undefined
  const broken = brokenBy(lower, budgets)
  for (const one of [...broken, ...lower.filter((other) => !broken.has(other))]) {
    gone.delete(one)
    if (!fitsWithout(cycle, place, gone)) gone.add(one)
  }
  const victims = lower.filter((one) => gone.has(one))
  return { victims, violations: victims.filter((one) => broken.has(one)).length }
}

/**
 * The cost of preempting the victims, in order: budget violations, highest priority, sum of priorities, number of
 * victims, and how long the most important ones have run. Lower is better.
 */
const costOf = ({ victims, violations }: Loss): ReadonlyArray<number> => {
  const highest = Math.max(...victims.map(priorityOf))
  return [violations, highest, victims.reduce((sum, one) => sum + priorityOf(one) + 2 ** 31, 0), victims.length,
    -Math.min(...victims.filter((one) => priorityOf(one) === highest).map(startOf))]
}
const isLess = (a: ReadonlyArray<number>, b: ReadonlyArray<number>): boolean => {
  const place = a.findIndex((value, i) => value !== b[i])
  return place >= 0 && a[place]! < b[place]!
}

type Began = Extract<Line["event"], { readonly type: "preemption.began" }>
const nameOf = ({ metadata }: Pod): string => metadata.name

/** `budgets` is undefined if the scheduler's view of them is unknown. */
const whyInvalid = (
  cycle: Cycle, { node, victims, violations }: Began, budgets: ReadonlyArray<PodDisruptionBudget> | undefined
): string | undefined => {
  const { pod, places } = cycle
  const name = nameOf(pod)
  if (cycle.rejected !== undefined) return `${name} has to wait for its claims`
  const place = places.get(node)
  if (place === undefined) return `node ${node} is not in the snapshot`
  const gone = new Set(place.pods.filter(({ metadata }) => victims.includes(metadata.uid)))
  if (gone.size < victims.length) return `only ${gone.size} of the ${victims.length} victims are on ${node}`
  if ([...gone].every(({ metadata }) => metadata.deletionTimestamp !== undefined)) {
    return "all victims are already terminating"
  }
  if (!fitsWithout(cycle, place, gone)) return `${name} would not fit on ${node} without them`
  for (const victim of hasInterPodConstraints(pod) ? [] : gone) {
    const fewer = new Set([...gone].filter((one) => one !== victim))
    if (fitsWithout(cycle, place, fewer)) return `${nameOf(victim)} could stay on ${node} beside ${name}`
  }
  if (budgets === undefined) return undefined
  const lower = place.pods.filter((other) => priorityOf(other) < priorityOf(pod)).toSorted(byImportance)
  const broken = [...brokenBy(lower, budgets)].filter((one) => gone.has(one))
  if (broken.length !== violations) {
    return `it reported ${violations} PodDisruptionBudget violations; expected ${broken.length}`
  }
  const chosen = { victims: [...gone], violations }
  for (const [other, at] of places) {
    const loss = lossAt(cycle, at, budgets)
    if (loss !== undefined && isLess(costOf(loss), costOf(chosen))) {
      return `preempting ${loss.victims.map(nameOf).join(", ")} on ${other} costs less, with ${loss.violations} `
        + `PodDisruptionBudget violations against ${violations}`
    }
  }
  return undefined
}

/** The checks that need no snapshot, since a pod's priority and preemption policy never change. */
const whyNeverValid = ({ now }: History, uid: string, { victims }: Began): string | undefined => {
  const pod = now.pods.known(uid)
  if (pod === undefined) return undefined
  if (pod.spec.preemptionPolicy === "Never") return `${nameOf(pod)} has preemptionPolicy Never`
  const urgent = victims.flatMap((one) => now.pods.known(one) ?? []).find((one) => priorityOf(one) >= priorityOf(pod))
  return urgent && `victim ${nameOf(urgent)} has no lower priority than ${nameOf(pod)}`
}

/** Time for the scheduler's informer to observe a PodDisruptionBudget change. */
const learns_ms = 10_000 // ASSUMED: the latency of a watch

/** Invariant 67. */
export const preemptsMinimally = (history: History): (line: Line) => Said => {
  const cycles = new Cycles(history)
  /** By scheduler: its last cycle, if it found no node and has not preempted. Not every cycle can be recomputed. */
  const failed = new Map<string, { readonly uid: string; readonly cycle: Cycle | undefined }>()
  let changed_ms = -Infinity
  /** Schedulers whose PodDisruptionBudget informer has no watch. Its backoff may outlast the fault. */
  const unwatched = new Set<string>()
  return (line) => {
    const { actor, at_ms, entity, event } = line
    if (event.type.startsWith("reflector.")) {
      if (entity !== "poddisruptionbudgets") return undefined
      if (event.type === "reflector.watchEnded" || event.type === "reflector.failed") unwatched.add(actor)
      else unwatched.delete(actor)
      return undefined
    }
    const cycle = cycles.line(line)
    if (event.type === "scheduling.failed") failed.set(actor, { uid: event.uid, cycle })
    else if (event.type === "scheduling.began") failed.delete(actor)
    else if (event.type === "process.crashed" || event.type === "process.stopped") failed.delete(event.process)
    if (committed(line, "poddisruptionbudgets") !== undefined) changed_ms = at_ms
    if (event.type !== "preemption.began") return undefined
    const last = failed.get(actor)
    failed.delete(actor)
    const budgets = history.now.poddisruptionbudgets.all()
    // Start times come from the clocks of different machines.
    const areKnown = history.calm.doClocksAgree && !unwatched.has(actor)
      && (changed_ms === -Infinity || (at_ms - changed_ms > learns_ms && history.calm.wasSettled(at_ms)))
    const why = last?.uid !== entity ? "the pod's scheduling cycle did not just fail"
      : whyNeverValid(history, entity, event)
        ?? (last.cycle && whyInvalid(last.cycle, event, areKnown ? budgets : undefined))
    if (why === undefined) return last?.cycle && kept
    return `${actor} preempted ${event.victims.length} pods on ${event.node} for ${event.pod}: ${why}`
  }
}

const isPreempted = ({ metadata, status }: Pod): boolean => metadata.deletionTimestamp !== undefined &&
  status.conditions?.some(({ reason, type }) =>
    type === "DisruptionTarget" && reason === "PreemptionByScheduler") === true
/** True if a preempted lower-priority pod is terminating on the pod's nominated node, and the node can still fit it. */
export const awaitsVictims = (cycle: Cycle): boolean => {
  const { places, pod } = cycle
  const place = places.get(pod.status.nominatedNodeName ?? "")
  return place !== undefined && !isFinal(refusalWithout(cycle, place, new Set())!, pod, place.known)
    && place.pods.some((other) => priorityOf(other) < priorityOf(pod) && isPreempted(other))
}

/**
 * An unschedulable pod is nominated to a node exactly while a lower-priority pod is due to leave it. Checked at a later
 * instant, since all events at the end of an attempt share one.
 */
export const nominatesWithVictims = (history: History): (line: Line) => string | undefined => {
  const cycles = new Cycles(history)
  const kept = new ByActor<string>()
  /** By pod: the node and time of its last preemption. */
  const asked = new ByActor<string>()
  const failed = new Map<string, { readonly at_ms: number; readonly cycle: Cycle; readonly revision: number }>()
  /** By scheduler: the pod revision that its cycle had observed. */
  const shown = new Map<string, number>()
  /** Pending nominations: a preemption must nominate its node at the same instant. */
  const due = new Map<string, { readonly at_ms: number; readonly node: string; readonly uid: string }>()
  const check = (actor: string, at_ms: number): string | undefined => {
    const owed = due.get(actor)
    if (owed !== undefined && owed.at_ms < at_ms) {
      return `${actor} preempted pods on ${owed.node} for pod ${owed.uid} but did not nominate that node`
    }
    const last = failed.get(actor)
    if (last === undefined || last.at_ms >= at_ms) return undefined
    failed.delete(actor)
    const { places, pod, uid } = last.cycle
    const node = kept.get(actor, uid)
    if (node === undefined || asked.get(actor, uid) === `${node} ${last.at_ms}`) return undefined
    // Includes pods that began terminating during the cycle.
    const isLeaving = ({ metadata }: Pod): boolean => {
      const now = history.now.pods.get(metadata.uid)
      return now === undefined || now.metadata.deletionTimestamp !== undefined
    }
    const isWaiting = places.get(node)?.pods.some((other) => priorityOf(other) < priorityOf(pod) && isLeaving(other))
    return isWaiting === true ? undefined
      : `${actor} keeps pod ${nameOf(pod)} nominated to ${node}, where no lower-priority pod is terminating`
  }
  /** Reports a nomination that was dropped too early, unless the scheduler has just observed a change of the pod. */
  const givenUp = (actor: string, uid: string, at_ms: number): string | undefined => {
    const last = failed.get(actor)
    if (last?.at_ms !== at_ms || last.cycle.uid !== uid || !awaitsVictims(last.cycle)) return undefined
    const isAsShown = (history.now.pods.versions(uid).at(-1)?.revision ?? Infinity) <= last.revision
    return isAsShown
      ? `${actor} dropped the nomination of pod ${nameOf(last.cycle.pod)} while its victims were ` +
        "terminating" : undefined
  }
  return (line) => {
    const { actor, at_ms, entity, event } = line
    let broken: string | undefined
    for (const one of new Set([...failed.keys(), ...due.keys()])) broken ??= check(one, at_ms)
    const cycle = cycles.line(line)
    // A pod keeps the nomination from an earlier binding cycle if its claims are unusable or it may not preempt, since
    // no candidate node is evaluated then.
    const isOpen = cycle !== undefined && cycle.rejected === undefined && cycle.pod.spec.preemptionPolicy !== "Never"
    if (event.type === "scheduling.began") shown.set(actor, event.revision)
    else if (event.type === "scheduling.failed" && isOpen) {
      failed.set(actor, { at_ms, cycle, revision: shown.get(actor)! })
    } else if (event.type === "podNomination.began") {
      kept.set(actor, entity, event.node)
      if (due.get(actor)?.uid === entity) due.delete(actor)
    } else if (event.type === "podNomination.ended") {
      kept.take(actor, entity)
      broken ??= givenUp(actor, entity, at_ms)
    } else if (event.type === "preemption.began") {
      asked.set(actor, entity, `${event.node} ${at_ms}`)
      if (kept.get(actor, entity) !== event.node) due.set(actor, { at_ms, node: event.node, uid: entity })
    } else if (event.type === "process.crashed" || event.type === "process.stopped") {
      for (const known of [kept, asked]) known.forget(event.process)
      for (const known of [failed, due]) known.delete(event.process)
    }
    return broken
  }
}

/** The informer must observe that the pod is deleted or bound, and may first have to reconnect. */
const notices_ms = 180_000 // ASSUMED: as for a pod that fits.

/** The nomination of a deleted or bound pod eventually ends. */
export const nominationsEnd = ({ now }: History): {
  readonly line: (line: Line) => void; readonly open: () => Iterable<Obligation>
} => {
  const kept = new ByActor<Line>()
  const idle = new ByActor<Line>()
  const isOver = (uid: string): boolean => {
    const pod = now.pods.get(uid)
    return pod === undefined || nodeOf(pod) !== ""
  }
  return {
    line: (line) => {
      const { actor, entity, event } = line
      if (event.type === "podNomination.began") kept.set(actor, entity, line)
      else if (event.type === "podNomination.ended") {
        kept.take(actor, entity)
        idle.take(actor, entity)
      } else if (event.type === "process.crashed" || event.type === "process.stopped") {
        kept.forget(event.process)
        idle.forget(event.process)
      }
      for (const [by, uid] of kept) if (idle.get(by, uid) === undefined && isOver(uid)) idle.set(by, uid, line)
    },
    open: function*() {
      for (const [by, uid, { at_ms: since_ms, seq }] of idle) {
        yield { entity: `${uid} at ${by}`, since_ms, within_ms: notices_ms, seq, by }
      }
    }
  }
}
