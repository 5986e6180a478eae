/**
 * The status of a DaemonSet, and the work that its controller owes.
 * Source: pkg/controller/daemon/daemon_controller.go syncDaemonSet, updateDaemonSet, updateDaemonSetStatus, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import {
  type Decision,
  isUpdateBlocked,
  managing,
  openCreations,
  openDeletions,
  rolling
} from "#model/controllers/daemon-set/rules.ts"
import { summaryOf } from "#model/controllers/daemon-set/summary.ts"
import { type Observed, viewOf } from "#model/controllers/daemon-set/view.ts"
import { readySince_ms } from "#model/controllers/replica-set/ranking.ts"
import type { DaemonSetView } from "#model/events/controllers/daemon-set.ts"
import { isReady } from "#model/pod/phase.ts"
import type { Work } from "#model/specification.ts"
import { isOverlooked } from "#model/difference/overlooked-fields.ts"

export type Objects = Omit<Observed, "wall_ms">
type Owed = Omit<Work, "write"> & { readonly write: "pod.created" | "pod.deleted" | "status.written" }

export const work = {
  generation: "The state is managing, and status.observedGeneration is not metadata.generation.",
  status: "The state is managing, and a count of the status is wrong.",
  availability: "A pod that status.numberAvailable does not count has become available, and the delay has passed.",
  creation: `A rule allows a creation, and will when more pods are available. If that needs an available pod, it is due
    after the delay. The rules for an outdated pod count only once the generation is observed and no other step is
    left.`,
  deletion: "The same for the deletion of a pod that has not Failed.",
  failure: `The rules allow the deletion of a Failed pod. The deletions on one node follow a back-off from
    failedPodBackoff_ms, which doubles up to failedPodBackoff_max_ms.`
}

export const statusTerms = {
  "the delay": "minReadySeconds and one second. A sync that finds a pod not yet available waits that long again.",
  counts: `desiredNumberScheduled counts the eligible nodes, and currentNumberScheduled those with a pod. numberReady,
    numberAvailable and updatedNumberScheduled count those whose first pod, by precedence, is Ready, is available, or is
    not outdated. numberMisscheduled counts the other existing nodes that have a pod.`
}

export const countsOf = (view: DaemonSetView) => {
  const nodes = [...summaryOf(view).nodes.values()]
  const eligible = nodes.filter(({ fit }) => fit === "eligible")
  const first = eligible.flatMap(({ pods }) => pods.slice(0, 1))
  return {
    desiredNumberScheduled: eligible.length,
    currentNumberScheduled: first.length,
    numberMisscheduled: nodes.filter(({ fit, pods }) => fit !== "eligible" && fit !== "deleted" && pods.length > 0)
      .length,
    numberReady: first.filter((pod) => pod.isReady).length,
    numberAvailable: first.filter((pod) => pod.isAvailable).length,
    updatedNumberScheduled: first.filter((pod) => pod.isUpdated).length
  }
}
export type Counts = ReturnType<typeof countsOf>

/** The Unix times at which pods become available, in ascending order. */
export const instantsOf = ({ pods, set }: Objects): ReadonlyArray<number> => {
  const wait_ms = 1_000 * (set.spec.minReadySeconds ?? 0)
  const times = wait_ms === 0 ? [] : pods.filter(isReady).map((pod) => readySince_ms(pod) + wait_ms)
  return [...new Set(times)].sort((a, b) => a - b)
}

/** Describes the first count that is wrong once every Ready pod is available. It may still have too few available. */
export const wrongCount = (objects: Objects, view = viewOf({ ...objects, wall_ms: Infinity })): string | undefined => {
  for (const [field, count] of Object.entries(countsOf(view))) {
    const reported = objects.set.status[field as keyof Counts] ?? 0
    const isOpen = field === "numberAvailable" ? reported < count : field === "updatedNumberScheduled" && !objects.hash
    if (reported === count || isOpen || isOverlooked(`status.${field}`)) continue
    return `it has status.${field} ${reported}, expected ${count}`
  }
  return undefined
}

const stepsIn = (view: DaemonSetView, mayRoll: boolean): ReadonlyArray<Owed> => {
  const decision: Decision = { view, creations: [], deletions: [], backOffs: [] }
  for (const phase of mayRoll && !isUpdateBlocked(view) ? [managing, rolling] : [managing]) {
    const creations = openCreations(phase, decision).map((node): Owed => ({
      name: "creation",
      write: "pod.created",
      detail: `it has no pod for ${node}, or no updated one`
    }))
    const deletions = openDeletions(phase, decision, Infinity).map((pod): Owed => {
      const hasFailed = summaryOf(view).pods.get(pod)!.phase === "Failed"
      return { name: hasFailed ? "failure" : "deletion", write: "pod.deleted", detail: `it has not deleted ${pod}` }
    })
    const steps = [...creations, ...deletions]
    if (steps.length > 0)
      return steps.filter((step, index) => steps.findIndex(({ name }) => name === step.name) === index)
  }
  return []
}

export function* due(objects: Objects): Generator<Owed> {
  const { metadata, spec, status } = objects.set
  if (hasDeletionTimestamp(objects.set)) return
  const isObserved = status.observedGeneration === metadata.generation
  if (!isObserved) {
    const detail = `it has observedGeneration ${status.observedGeneration ?? "unset"}, expected ${metadata.generation}`
    yield { name: "generation", write: "status.written", detail }
  }
  const instants_ms = [-Infinity, ...instantsOf(objects)]
  const views = instants_ms.map((wall_ms) => viewOf({ ...objects, wall_ms }))
  /** When the delay ends after the time from which the condition stays true. */
  const after = (holds: (view: DaemonSetView) => boolean): number =>
    instants_ms[views.findLastIndex((view) => !holds(view)) + 1]! + 1_000 * ((spec.minReadySeconds ?? 0) + 1)
  const last = views.at(-1)!
  const detail = isObserved ? wrongCount(objects, last) : undefined
  if (detail !== undefined) yield { name: "status", write: "status.written", field: "status", detail }
  const { numberAvailable = 0 } = status
  const hasMore = (view: DaemonSetView): boolean => countsOf(view).numberAvailable > numberAvailable
  if (isObserved && detail === undefined && hasMore(last)) {
    const counted = `it has status.numberAvailable ${numberAvailable}, and a further pod is available`
    yield { name: "availability", write: "status.written", field: "status", from_ms: after(hasMore), detail: counted }
  }
  const mayRoll = isObserved && objects.hash !== undefined
  for (const step of stepsIn(last, mayRoll)) {
    yield {
      ...step,
      from_ms: after((view) => view === last || stepsIn(view, mayRoll).some(({ name }) => name === step.name))
    }
  }
}
