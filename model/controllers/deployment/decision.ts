/**
 * deployment: what one sync of a Deployment may write, and what it owes.
 *
 * States: idle, terminating, scaling, stoppingOldPods, rollingOut (initial: idle).
 * Time:   progressDeadlineSeconds from the last progress, on the controller's clock.
 * Errors: a write that fails is no event of this chart. The key is retried with a back-off, at least 15 times, except
 *         in a terminating namespace. A sync ends at a failed creation, and reports it.
 * Source: pkg/controller/deployment/deployment_controller.go syncDeployment, v1.36.
 * Deviates: The specification omits the deprecated annotation for rollbacks. No verdict rests on this, because the
 * table of fields lists the annotation as not modelled.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import {
  adoption,
  annotation,
  awaitsOldPods,
  cleanup,
  creation,
  expiredSets,
  plannedSizes,
  release,
  scaling
} from "#model/controllers/deployment/set-rules.ts"
import {
  hasAll,
  newSetOf,
  revisionOf,
  rolloutAnnotations,
  sizeAnnotations
} from "#model/controllers/deployment/sets.ts"
import { isOnlyScaled, type Sizes } from "#model/controllers/deployment/sizes.ts"
import {
  areSame,
  countsOf,
  isPauseUnreported,
  nextConditions,
  progressDeadline_ms,
  statusWrites,
  wrongCount
} from "#model/controllers/deployment/status.ts"
import { type View, words, type Write } from "#model/controllers/deployment/view.ts"
import { type Allowed, decisionChart } from "#model/decision-chart.ts"
import type { Specification, Work } from "#model/specification.ts"
import { isOverlooked } from "#model/difference/overlooked-fields.ts"

/** Describes the first of the sizes that is not yet written. */
export const unscaled = ({ deployment, sets }: View, sizes: Sizes): string | undefined => {
  for (const { metadata, spec } of sets) {
    const size = sizes.get(metadata.uid)?.at(-1)
    if (size === undefined) continue
    if (size !== spec.replicas) return `it has not scaled ${metadata.name} from ${spec.replicas} to ${size}`
    if (!hasAll(metadata.annotations, sizeAnnotations(deployment))) return `${metadata.name} has old size annotations`
  }
  return undefined
}

/** True if the strategy allows the creation of the new ReplicaSet, and there is none. */
export const lacksNewSet = (view: View): boolean =>
  newSetOf(view.deployment, view.sets) === undefined && !awaitsOldPods(view)

function* dueForNewSet({ deployment, sets }: View): Generator<Work<Write>> {
  const current = newSetOf(deployment, sets)
  if (current === undefined) return
  const { annotations, name } = current.metadata
  const hasMinReadySeconds = (current.spec.minReadySeconds ?? 0) === (deployment.spec.minReadySeconds ?? 0)
  if (!hasMinReadySeconds || !hasAll(annotations, rolloutAnnotations(deployment, sets, current))) {
    yield { name: "annotation", write: "set.annotated", detail: `${name} lacks its annotations or minReadySeconds` }
  } else if (revisionOf(deployment) !== revisionOf(current)) {
    const detail = `it has revision ${revisionOf(deployment)}, expected ${revisionOf(current)}`
    yield { name: "revision", write: "status.written", detail }
  }
}

const dueStatus = (view: View): ReadonlyArray<Work<Write>> => {
  const { status } = view.deployment
  const write = "status.written"
  const wrong = wrongCount(status, countsOf(view))
  if (wrong !== undefined) return [{ name: "status", write, field: "status", detail: wrong }]
  if (!areSame(status.conditions, nextConditions(view, "", false))) {
    if (isOverlooked("status.conditions")) return []
    return [{ name: "status", write, field: "status", detail: "its conditions do not follow from its ReplicaSets" }]
  }
  if (areSame(status.conditions, nextConditions(view, "", true))) return []
  const from_ms = progressDeadline_ms(view.deployment) + 1_000
  return [{ name: "timeout", write, from_ms, detail: "it does not report ProgressDeadlineExceeded" }]
}

function* due(view: View): Generator<Work<Write>> {
  const { deployment, sets, unselected } = view
  if (hasDeletionTimestamp(deployment)) return yield* [...dueForNewSet(view), ...dueStatus(view)]
  const orphan = sets.find((set) => controllerOf(set) === undefined)
  if (orphan) yield { name: "adoption", write: "set.adopted", detail: `it has not adopted ${orphan.metadata.name}` }
  if (unselected[0]) {
    yield { name: "release", write: "set.released", detail: `it has not released ${unselected[0].metadata.name}` }
  }
  if (orphan || unselected[0]) return
  if (isPauseUnreported(deployment)) {
    yield { name: "pause", write: "status.written", detail: "its condition Progressing contradicts spec.paused" }
  }
  yield* dueForNewSet(view)
  if (!isOnlyScaled(deployment, sets) && lacksNewSet(view)) {
    return yield { name: "creation", write: "set.created", detail: "it has no ReplicaSet for its template" }
  }
  const detail = unscaled(view, plannedSizes(view))
  if (detail !== undefined) yield { name: "scaling", write: "set.scaled", detail }
  const [expired] = expiredSets(view)
  if (expired) {
    yield {
      name: "cleanup",
      write: "set.deleted",
      detail: `it keeps ${expired.metadata.name} beyond its history limit`
    }
  }
  yield* dueStatus(view)
}

const reporting: Allowed<View, Write> = {
  "set.annotated": { annotatesNewSet: annotation },
  "status.written": statusWrites
}
const managing: Allowed<View, Write> = {
  ...reporting,
  "set.adopted": { adoptsOrphan: adoption },
  "set.released": { releasesSet: release },
  "set.scaled": { scalesAsPlanned: scaling }
}
const deleting: Allowed<View, Write> = { "set.deleted": { limitsHistory: cleanup } }

const chart = decisionChart<View, Write>({
  ...words,
  states: {
    terminating: {
      when: {
        requires: "the Deployment has a deletionTimestamp",
        holds: (view) => hasDeletionTimestamp(view.deployment)
      },
      description: "The Deployment is being deleted. The sync only annotates and reports.",
      allows: reporting
    },
    scaling: {
      when: {
        requires: "spec.paused is true, or an active ReplicaSet has a desired-replicas other than spec.replicas",
        holds: ({ deployment, sets }) => isOnlyScaled(deployment, sets)
      },
      description:
        "The Deployment is paused or has been scaled. The sync resizes its ReplicaSets, and rolls out nothing.",
      allows: { ...managing, ...deleting }
    },
    stoppingOldPods: {
      when: {
        requires: "the strategy is Recreate, and an old ReplicaSet is active, has status.replicas, or is in withPods",
        holds: awaitsOldPods
      },
      description: "The sync scales the old ReplicaSets to 0. The new one is neither created nor scaled.",
      allows: managing
    },
    rollingOut: {
      description: "The sync creates the new ReplicaSet, and takes the next step toward it.",
      allows: { ...managing, ...deleting, "set.created": { createsNewSet: creation } }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
