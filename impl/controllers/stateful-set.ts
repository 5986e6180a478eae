/**
 * stateful-set: keeps one pod for each ordinal of a StatefulSet. Spec: model/controllers/stateful-set.ts.
 *
 * It has no expectations: a pod's name is its identity, so a second creation fails with AlreadyExists.
 * Source: pkg/controller/statefulset/stateful_set_control.go, stateful_set.go, v1.36.
 * Deviates: A failed status write is retried once, on the live object. A terminating StatefulSet keeps the orphaned
 * revisions that it selects; Kubernetes' sync fails. With MaxUnavailableStatefulSet, a finished pod is deleted only
 * once in a sync, and currentReplicas is never negative. (row stateful-set-sync)
 * Deviates: The volumes of an adopted pod are not compared with the claim templates. (row adopted-pod-without-claim)
 */
import { Effect, Result } from "effect"
import { controller as make, type Seen, type Services } from "#impl/controller.ts"
import type * as framework from "#impl/controller.ts"
import type { ApiError } from "#impl/client/errors.ts"
import { availableIn_ms, nextAvailableIn_ms } from "#impl/controller/pod-progress.ts"
import { revisionLabel, Revisions, templateIn } from "#impl/controller/revisions.ts"
import { controllerOf } from "#impl/controller/references.ts"
import type { MayNotAdopt, NotYet, Sync } from "#impl/controller/sync.ts"
import { templateHash } from "#impl/controller/template-hash.ts"
import { Claims } from "#impl/controllers/stateful-set/claims.ts"
import { DecisionJournal, type Phase } from "#impl/controllers/stateful-set/trace-events.ts"
import {
  identityLabels, isDesired, isMember, newPod, ordinalOf, podNameLabel, type Revision, revisionOf, startOf, staysCurrent
} from "#impl/controllers/stateful-set/identity.ts"
import * as limits from "#model/limits/controllers/stateful-set.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver, isReady } from "#model/objects/pod/phase.ts"
import type { StatefulSet, StatefulSetStatus } from "#model/objects/stateful-set.ts"
import { scaled } from "#model/objects/int-or-string.ts"
import { isAtLeast, isOn } from "#model/kinds/releases.ts"

interface OwnParts {
  /** The release whose feature gates apply, if it is not the default one. */
  readonly release?: string | undefined
  /** Builds the pod of a missing ordinal. */
  readonly podFor: (set: StatefulSet, ordinal: number, current: Revision, update: Revision) => ReturnType<typeof newPod>
  /** The pods that a scale-down removes. */
  readonly condemned: (set: StatefulSet, owned: ReadonlyArray<Pod>) => ReadonlyArray<Pod>
  /** Whether the rolling update may go on, as far as the pods below the next one are concerned. */
  readonly mayRoll: (owned: ReadonlyArray<Pod>) => boolean
  readonly Claims: typeof Claims
  /** A whole sync. */
  readonly act: (sync: Sync<"statefulsets">, input: SyncInput, services: Services) =>
    Effect.Effect<number | undefined, ApiError | MayNotAdopt | NotYet>
}
export interface Parts extends framework.Parts, OwnParts {}

export type SyncInput = Seen<"statefulsets", "pods", OwnParts>
/** Succeeds with true if an OrderedReady StatefulSet must not go on to the next pod. */
type Step = Effect.Effect<boolean, ApiError | NotYet>

const isDeleted = ({ metadata }: Pod): boolean => metadata.deletionTimestamp !== undefined
const isUp = (pod: Pod): boolean => pod.status.phase === "Running" && isReady(pod)
const compared = ["replicas", "readyReplicas", "availableReplicas", "currentReplicas", "updatedReplicas",
  "currentRevision", "updateRevision", "observedGeneration"] as const

/** Undefined if the release lacks the feature gate. */
const maxUnavailableOf = ({ object: { spec }, parts }: SyncInput): number | undefined => {
  if (!isOn("MaxUnavailableStatefulSet", parts.release)) return undefined
  return Math.max(1, scaled(spec.updateStrategy.rollingUpdate?.maxUnavailable, spec.replicas))
}

/** The pod writes of one sync, once its revisions are known. */
export class Replicas {
  /** The number of pods that the rolling update deleted in this sync. */
  replaced = 0
  readonly #sync: Sync<"statefulsets">
  readonly #input: SyncInput
  readonly #claims: Claims
  readonly #revisions: readonly [current: Revision, update: Revision]
  readonly #pods: Map<number, Pod>
  readonly #isOrdered: boolean
  readonly #journal: DecisionJournal

  constructor(
    sync: Sync<"statefulsets">, input: SyncInput, claims: Claims, current: Revision, update: Revision,
    journal: Services["journal"]
  ) {
    this.#journal = new DecisionJournal(journal, input.object)
    this.#sync = sync
    this.#input = input
    this.#claims = claims
    this.#revisions = [current, update]
    this.#pods = new Map(input.owned.map((pod) => [ordinalOf(pod), pod]))
    this.#isOrdered = input.object.spec.podManagementPolicy !== "Parallel"
  }

  get run(): Effect.Effect<void, ApiError | NotYet> {
    return Effect.suspend(() => {
      const { object: set, owned, wall_ms } = this.#input
      this.#journal.observed(owned, ...this.#revisions, wall_ms, maxUnavailableOf(this.#input))
      return (set.metadata.deletionTimestamp === undefined ? this.#steps : Effect.void).pipe(
        Effect.tap(() => Effect.sync(() => this.#journal.ended("statefulSet.decided"))),
        Effect.tapError(() => Effect.sync(() => this.#journal.ended("statefulSet.aborted"))))
    })
  }

  #remove(pod: Pod, phase: Phase): Effect.Effect<void, ApiError> {
    this.#journal.deletes(pod, phase)
    return this.#sync.remove("pods", pod)
  }

  get #steps(): Effect.Effect<void, ApiError | NotYet> {
    return Effect.gen({ self: this }, function*() {
      const { object: set, owned, parts } = this.#input
      const ordinals = Array.from({ length: set.spec.replicas }, (_, i) => startOf(set) + i)
      if (yield* this.#forAll(ordinals, (ordinal) => this.#keep(ordinal))) return
      const condemned = parts.condemned(set, owned).toSorted((a, b) => ordinalOf(b) - ordinalOf(a))
      yield* this.#forAll(condemned, (pod) => Effect.as(this.#claims.applyRetention(pod), false))
      const firstUnavailable = condemned.findLast((pod) => !this.#isAvailable(pod))
      const isWaiting = yield* this.#forAll(condemned, (pod) => isDeleted(pod)
        || (this.#isOrdered && !this.#isAvailable(pod) && pod !== firstUnavailable) ? Effect.succeed(true)
        : Effect.as(this.#remove(pod, "scalingDown"), true))
      const { rollingUpdate, type } = set.spec.updateStrategy
      if (isWaiting || type === "OnDelete" || !parts.mayRoll(owned)) return
      const updated = ordinals.slice(rollingUpdate?.partition ?? 0)
      const maxUnavailable = maxUnavailableOf(this.#input)
      yield* maxUnavailable === undefined ? this.#roll(updated) : this.#rollSeveral(ordinals, updated, maxUnavailable)
    })
  }

  #isAvailable(pod: Pod): boolean {
    const { object: { spec }, wall_ms } = this.#input
    return !isDeleted(pod) && availableIn_ms(pod, spec.minReadySeconds, wall_ms) <= 0
  }

  /** OrderedReady takes the steps one by one until one waits. Parallel takes all, in batches of 1, 2, 4, … */
  #forAll<T>(items: ReadonlyArray<T>, step: (item: T) => Step): Step {
    return Effect.gen({ self: this }, function*() {
      if (this.#isOrdered) {
        for (const item of items) if (yield* step(item)) return true
        return false
      }
      for (let from = 0, size = 1; from < items.length; from += size, size = Math.min(2 * size, limits.batch_max)) {
        const results = yield* Effect.forEach(items.slice(from, from + size), (item) => Effect.result(step(item)),
          { concurrency: "unbounded" })
        for (const result of results) if (Result.isFailure(result)) return yield* Effect.fail(result.failure)
      }
      return false
    })
  }

  #keep(ordinal: number): Step {
    return Effect.gen({ self: this }, function*() {
      const { object: set, parts } = this.#input
      const pod = this.#pods.get(ordinal)
      if (pod === undefined) {
        if (this.#claims.areStale(ordinal)) {
          this.#journal.defers(ordinal)
          return true
        }
        yield* this.#claims.createMissing(ordinal)
        this.#sync.acts()
        const given = parts.podFor(set, ordinal, ...this.#revisions)
        this.#journal.creates(ordinal, given.metadata?.labels?.[revisionLabel] === this.#revisions[1].name)
        // The claims get their owners even if the pod is rejected. It then has no UID, as in CreateStatefulPod.
        const rejected = { ...given, metadata: { ...given.metadata, uid: "" } } as Pod
        const created = yield* Effect.tapError(this.#sync.make("pods", given), (error) =>
          error._tag === "AlreadyExists" ? Effect.void : this.#claims.applyRetention(rejected))
        this.#pods.set(ordinal, created)
        yield* this.#claims.applyRetention(created)
        return true
      }
      if (isOver(pod)) {
        if (!isDeleted(pod)) yield* this.#remove(pod, "replenishing")
        return true
      }
      const isPending = pod.status.phase === "Pending"
      if (isPending) yield* this.#claims.createMissing(ordinal)
      const mustWait = this.#isOrdered && !(isUp(pod) && this.#isAvailable(pod))
      if (isPending || !mustWait) yield* this.#claims.applyRetention(pod)
      if (!mustWait && pod.metadata.labels?.[podNameLabel] !== pod.metadata.name) {
        this.#sync.acts()
        const labels = { ...identityLabels(set, ordinal), [podNameLabel]: pod.metadata.name }
        yield* this.#sync.patch("pods", pod, { metadata: { labels, resourceVersion: pod.metadata.resourceVersion } })
      }
      return mustWait
    })
  }

  /** Deletes the highest pod of another revision, once all pods above it are available. */
  #roll(ordinals: ReadonlyArray<number>): Effect.Effect<void, ApiError> {
    for (const ordinal of ordinals.toReversed()) {
      const pod = this.#pods.get(ordinal)
      if (pod === undefined) break
      if (revisionOf(pod) !== this.#revisions[1].name && !isDeleted(pod)) {
        return Effect.map(this.#remove(pod, "updating"), () => {
          this.replaced++
        })
      }
      if (!this.#isAvailable(pod)) break
    }
    return Effect.void
  }

  /**
   * Deletes the outdated pods that are unavailable anyway, and then the highest others that maxUnavailable allows.
   * Source: updateStatefulSetAfterInvariantEstablished, v1.37.
   */
  #rollSeveral(
    desired: ReadonlyArray<number>, updated: ReadonlyArray<number>, maxUnavailable: number
  ): Effect.Effect<void, ApiError> {
    const podsAt = (ordinals: ReadonlyArray<number>): ReadonlyArray<Pod> =>
      ordinals.flatMap((ordinal) => this.#pods.get(ordinal) ?? [])
    const unavailable = desired.length - podsAt(desired).filter((pod) => this.#isAvailable(pod)).length
    const outdated = podsAt(updated).toReversed()
      .filter((pod) => revisionOf(pod) !== this.#revisions[1].name && !isDeleted(pod) && !isOver(pod))
    const replaced = [
      ...outdated.filter((pod) => !this.#isAvailable(pod)),
      ...outdated.filter((pod) => this.#isAvailable(pod)).slice(0, Math.max(0, maxUnavailable - unavailable))
    ]
    return Effect.forEach(replaced, (pod) => Effect.map(this.#remove(pod, "updating"), () => {
      this.replaced++
    }), { discard: true })
  }
}

const statusOf = ({ object: { metadata, spec }, owned, parts, wall_ms }: SyncInput, current: string, update: string,
  replaced: number): StatefulSetStatus => {
  const countOf = (revision: string): number =>
    owned.filter((pod) => !isDeleted(pod) && revisionOf(pod) === revision).length
  const ready = owned.filter(isUp)
  const counts = { replicas: owned.length, readyReplicas: ready.length, updatedReplicas: countOf(update) }
  // Before 1.37, an update with OnDelete never completes (kubernetes/kubernetes#136833).
  const isComplete = (spec.updateStrategy.type === "RollingUpdate" || isAtLeast(parts.release, "1.37"))
    && Object.values(counts).every((count) => count === spec.replicas)
  return {
    ...counts, observedGeneration: metadata.generation, updateRevision: update,
    availableReplicas: ready.filter((pod) => availableIn_ms(pod, spec.minReadySeconds, wall_ms) <= 0).length,
    currentRevision: isComplete ? update : current,
    currentReplicas: isComplete ? counts.updatedReplicas : countOf(current) - replaced
  }
}

export const act: OwnParts["act"] = Effect.fnUntraced(function*(sync, input, { client, journal }) {
  const { object: set, owned, parts, view, wall_ms } = input
  const { minReadySeconds, revisionHistoryLimit, template } = set.spec
  const revisions = new Revisions(sync, view, client)
  yield* revisions.adoptOrphans
  let { collisionCount = 0 } = set.status
  let newest = revisions.matching && (yield* revisions.promote(revisions.matching))
  while (newest === undefined) {
    const created = yield* revisions.create("controller.kubernetes.io/hash", templateHash(template, collisionCount))
    if (revisions.matches(created)) newest = created
    else collisionCount++
  }
  const update = { name: newest.metadata.name, template }
  const found = revisions.all.find(({ metadata }) => metadata.name === set.status.currentRevision)
  const current = found === undefined ? update : { name: found.metadata.name, template: templateIn(found) ?? template }

  const replicas = new Replicas(sync, input, new parts.Claims(sync, view, client), current, update, journal)
  const written = yield* Effect.result(replicas.run)
  const status = { ...statusOf(input, current.name, update.name, replicas.replaced), collisionCount }
  if (maxUnavailableOf(input) !== undefined) status.currentReplicas = Math.max(0, status.currentReplicas ?? 0)
  if (compared.some((field) => (status[field] ?? 0) !== (set.status[field] ?? 0))) yield* sync.reportActing(status)
  const live = new Set([current.name, update.name, ...owned.map(revisionOf)])
  const history = revisions.all.filter((one) => controllerOf(one) !== undefined && !live.has(one.metadata.name))
  if (revisionHistoryLimit >= 0) {
    yield* revisions.delete(history.slice(0, Math.max(0, history.length - revisionHistoryLimit)))
  }
  if (Result.isFailure(written)) return yield* Effect.fail(written.failure)
  return nextAvailableIn_ms(owned, minReadySeconds, wall_ms)
})

export const ownParts: OwnParts = {
  podFor: (set, ordinal, current, update) => newPod(set, ordinal, staysCurrent(set, ordinal) ? current : update),
  condemned: (set, owned) => owned.filter((pod) => !isDesired(set, ordinalOf(pod))),
  mayRoll: () => true, Claims, act
}

export const controller = make<"statefulsets", "pods", OwnParts>("statefulset-controller", {
  queue: "statefulset", of: "statefulsets", owns: "pods", selector: ({ spec }) => spec.selector, isMember,
  also: {
    // The controller reads these, and has no handlers for them.
    controllerrevisions: () => [],
    persistentvolumeclaims: () => []
  },
  workers: limits.workers, isConsistent: true, parts: ownParts,
  act: (sync, input, services) => input.parts.act(sync, input, services)
})
