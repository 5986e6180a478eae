/**
 * deployment: rolls out pod templates through ReplicaSets. Spec: model/controllers/deployment.ts.
 *
 * Each sync takes one kind of step and then updates the status. The resulting ReplicaSet events trigger the next sync.
 * Source: pkg/controller/deployment/deployment_controller.go syncDeployment, sync.go, rolling.go, recreate.go, v1.36.
 * Deviates: The Deployment controller ignores the deprecated rollback annotation: a rollback is a change of the
 * template, as `kubectl rollout undo` makes it. No verdict rests on this, because the table of fields lists the
 * annotation as not modelled.
 * Deviates: A failing Deployment is retried without limit, even in a terminating namespace. No verdict rests on this,
 * because every property is checked on the real run deployment-abandoned.
 * Deviates: A failed scale-down of an old ReplicaSet fails the sync; Kubernetes ignores that failure.
 * (row deployment-sync)
 * Deviates: A Deployment's sync continues from the response to each status write; Kubernetes keeps its cached copy, so
 * its next write conflicts and is retried. From 1.35 on, a Recreate Deployment syncs after each pod's removal, not only
 * after the last one. (row deployment-sync)
 * Deviates: When creating the new ReplicaSet fails with AlreadyExists and the cached one is the Deployment's own, the
 * Deployment gets its revision annotation in the next sync; getNewReplicaSet sets it in the same one.
 * (row deployment-sync)
 */
import { Effect, Result } from "effect"
import { byController, controller as make, controllerOf, type Seen, type Services } from "#impl/controller.ts"
import type * as framework from "#impl/controller.ts"
import { type ApiError, hasCause, messageOf } from "#impl/client/errors.ts"
import type { Sync } from "#impl/controller/sync.ts"
import {
  scaleUpTarget, isRescaled, scaleProportionally, rolled, type Sets, type Sizes, split
} from "#impl/controllers/deployment/scaling.ts"
import {
  byAge, hashOf, isOfTemplate, isRolling, newReplicaSet, withCurrentAnnotations, withReplicas, revisionAnnotation,
  revisionOf
} from "#impl/controllers/deployment/sets.ts"
import {
  conditionIn, countedStatus, hasDeadline, isComplete, progressDeadlineIn_ms, progressingCondition, rolloutStatus,
  withCondition
} from "#impl/controllers/deployment/status.ts"
import type { Informers } from "#impl/informer.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import { keyOf } from "#model/kinds.ts"
import { isOn } from "#model/kinds/releases.ts"
import * as limits from "#model/limits/controllers/deployment.ts"
import type { Deployment, DeploymentStatus } from "#model/objects/deployment.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/objects/pod/phase.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"

export interface Parts extends framework.Parts {
  /** Separates the new ReplicaSet from the old ones. */
  readonly split: typeof split
  readonly rolled: typeof rolled
  readonly scaleProportionally: typeof scaleProportionally
  /** Whether the removal of one of its pods syncs a Recreate Deployment. */
  readonly syncsForRemoval?: (deployment: Deployment, view: Caches) => boolean
  readonly release?: string | undefined
}
type OwnParts = Omit<Parts, keyof framework.Parts>
type SyncInput = Seen<"deployments", "replicasets", OwnParts>
type Caches = Informers["Service"]

class Rollout {
  readonly #sync: Sync<"deployments">
  readonly #input: SyncInput
  readonly #client: Services["client"]
  /** For Recreate: the uids of the ReplicaSets that have unfinished pods when the sync begins. */
  readonly #withPods: ReadonlyArray<string>
  #deployment: Deployment
  #began = false

  constructor(sync: Sync<"deployments">, input: SyncInput, { client }: Services) {
    this.#sync = sync
    this.#input = input
    this.#client = client
    this.#deployment = input.object
    this.#withPods = isRolling(input.object) ? [] : input.owned.map(({ metadata }) => metadata.uid)
      .filter((uid) => !input.view.of("pods").index("controller", byController)(uid).every(isOver))
  }

  get run(): Effect.Effect<number | undefined, ApiError> {
    return Effect.gen({ self: this }, function*() {
      const { metadata, spec } = this.#deployment
      if (metadata.deletionTimestamp !== undefined) return yield* this.#report(yield* this.#sets(false), false)
      yield* this.#updatePausedCondition
      const sets = yield* this.#sets(false)
      if (spec.paused === true || isRescaled(this.#deployment, sets)) {
        yield* this.#resize(this.#input.parts.scaleProportionally(this.#deployment, sets))
        if (spec.paused === true) yield* this.#pruneHistory(sets)
        return yield* this.#report(sets, false)
      }
      return yield* isRolling(this.#deployment) ? this.#roll : this.#recreate(sets)
    })
  }

  get #roll(): Effect.Effect<number | undefined, ApiError> {
    return Effect.gen({ self: this }, function*() {
      const sets = yield* this.#sets(true)
      const sizes = this.#input.parts.rolled(this.#deployment, sets)
      yield* this.#resize(sizes)
      if (sizes.length === 0 && isComplete(this.#deployment, this.#deployment.status)) yield* this.#pruneHistory(sets)
      return yield* this.#report(sets, true)
    })
  }

  /** The Recreate strategy: all old pods are gone before the first new pod is created. */
  #recreate(sets: Sets): Effect.Effect<number | undefined, ApiError> {
    return Effect.gen({ self: this }, function*() {
      const scaleDowns: Sizes = sets.old.filter(({ spec }) => spec.replicas > 0).map((set) => [set, 0])
      yield* this.#resize(scaleDowns)
      if (scaleDowns.length > 0) return yield* this.#report(sets, true)
      const hasOldPods = sets.old.some(({ metadata, status }) => status.replicas > 0
        || this.#withPods.includes(metadata.uid))
      if (hasOldPods) return yield* this.#report(sets, true)
      const all = sets.current === undefined ? yield* this.#sets(true) : sets
      const { replicas } = this.#deployment.spec
      yield* this.#resize(all.current === undefined || all.current.spec.replicas === replicas ? []
        : [[all.current, replicas]])
      if (isComplete(this.#deployment, this.#deployment.status)) yield* this.#pruneHistory(all)
      return yield* this.#report(all, true)
    })
  }

  #begin(): void {
    if (!this.#began) this.#sync.plan([], true, true)
    this.#began = true
  }

  #put(status: DeploymentStatus, revision?: string): Effect.Effect<void, ApiError> {
    const { metadata } = this.#deployment
    const annotations = revision === undefined ? metadata.annotations
      : { ...metadata.annotations, [revisionAnnotation]: revision }
    const isAnnotated = equal(annotations, metadata.annotations)
    if (isAnnotated && equal(status, this.#deployment.status)) return Effect.void
    this.#begin()
    const on = isAnnotated || annotations === undefined ? this.#deployment
      : { ...this.#deployment, metadata: { ...metadata, annotations } }
    return Effect.map(this.#sync.put(status, on), (written) => {
      this.#deployment = written
    })
  }

  /** Returns the new ReplicaSet and the old ones. If `mayCreate` is set, a missing new ReplicaSet is created. */
  #sets(mayCreate: boolean): Effect.Effect<Sets, ApiError> {
    return Effect.gen({ self: this }, function*() {
      const { wall_ms, parts } = this.#input
      const { current: found, old } = parts.split(this.#deployment, [...this.#input.owned].sort(byAge))
      const revision = old.map(revisionOf).reduce((highest, other) => other > highest ? other : highest, 0n) + 1n
      if (found === undefined) return mayCreate ? yield* this.#createNewSet(old, revision) : { current: undefined, old }
      const current = yield* this.#update(found, withCurrentAnnotations(this.#deployment, found, revision))
      const { status } = this.#deployment
      if (current === found) {
        const isUpToDate = !hasDeadline(this.#deployment) || conditionIn(status, "Progressing") !== undefined
        yield* this.#put(isUpToDate ? status : withCondition(status,
          progressingCondition("True", "FoundNewReplicaSet", `Found new replica set "${found.metadata.name}"`,
            wall_ms)),
        current.metadata.annotations?.[revisionAnnotation])
      }
      return { current, old }
    })
  }

  #createNewSet(old: ReadonlyArray<ReplicaSet>, revision: bigint): Effect.Effect<Sets, ApiError> {
    return Effect.gen({ self: this }, function*() {
      const { wall_ms } = this.#input
      const deployment = this.#deployment
      const replicas = scaleUpTarget(deployment, { current: undefined, old })
      const set = newReplicaSet(deployment, hashOf(deployment), replicas, revision)
      this.#begin()
      const creation = yield* Effect.result(this.#sync.write({ verb: "create", resource: "replicasets" },
        Effect.suspend(() => this.#client.create("replicasets", set))))
      const name = set.metadata!.name!
      const { status } = this.#deployment
      if (Result.isSuccess(creation)) {
        yield* this.#put(!hasDeadline(deployment) ? status : withCondition(status,
          progressingCondition("True", "NewReplicaSetCreated", `Created new replica set "${name}"`, wall_ms)),
          `${revision}`)
        return { current: creation.success, old }
      }
      const { failure } = creation
      if (failure._tag === "AlreadyExists") {
        const existingSet = this.#input.view.of("replicasets").get(`${deployment.metadata.namespace}/${name}`)
        const isOwn = existingSet !== undefined && controllerOf(existingSet)?.uid === deployment.metadata.uid
          && isOfTemplate(deployment, existingSet)
        if (isOwn) return { current: existingSet, old }
        // A hash collision, or a stale cache. Incrementing collisionCount changes the next hash.
        if (existingSet !== undefined) {
          yield* Effect.ignore(this.#put({ ...status, collisionCount: (status.collisionCount ?? 0) + 1 }))
        }
      } else if (hasDeadline(deployment) && !hasCause(failure, "NamespaceTerminating")) {
        yield* Effect.ignore(this.#put(withCondition(status, progressingCondition("False", "ReplicaSetCreateError",
          `Failed to create new replica set "${name}": ${messageOf(failure)}`, wall_ms))))
      }
      return yield* Effect.fail(failure)
    })
  }

  #update(set: ReplicaSet, after: ReplicaSet): Effect.Effect<ReplicaSet, ApiError> {
    if (after === set) return Effect.succeed(set)
    this.#begin()
    return this.#sync.write({ verb: "update", resource: "replicasets", uid: set.metadata.uid },
      Effect.suspend(() => this.#client.update("replicasets", after)))
  }

  /** The status that follows still uses the ReplicaSets as observed; their update events requeue the key. */
  #resize(sizes: Sizes): Effect.Effect<void, ApiError> {
    return Effect.forEach(sizes, ([set, size]) => this.#update(set, withReplicas(this.#deployment, set, size)),
      { discard: true })
  }

  /** Deletes the empty old ReplicaSets beyond revisionHistoryLimit. The others are kept for rollbacks. */
  #pruneHistory({ old }: Sets): Effect.Effect<void, ApiError> {
    const live = old.filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    const surplus = live.length - this.#deployment.spec.revisionHistoryLimit
    const emptySets = surplus <= 0 ? []
      : [...live].sort((a, b) => Number(revisionOf(a) - revisionOf(b))).slice(0, surplus)
      .filter(({ metadata, spec, status }) => spec.replicas === 0 && status.replicas === 0
        && (status.observedGeneration ?? 0) >= metadata.generation)
    return Effect.forEach(emptySets, ({ metadata: { name, namespace, uid } }) => {
      this.#begin()
      return Effect.catchTag(this.#sync.write({ verb: "delete", resource: "replicasets", uid },
        Effect.suspend(() => this.#client.delete("replicasets", namespace, name))), "NotFound", () => Effect.void)
    }, { discard: true })
  }

  #report(sets: Sets, isRollout: boolean): Effect.Effect<number | undefined, ApiError> {
    const { parts, wall_ms } = this.#input
    const counted = (isRollout ? rolloutStatus : countedStatus)(this.#deployment, sets, wall_ms)
    const { terminatingReplicas: _, ...withoutTerminating } = counted
    const status = isOn("DeploymentReplicaSetTerminatingReplicas", parts.release) ? counted : withoutTerminating
    const overdue_ms = isRollout && !isComplete(this.#deployment, status)
      ? progressDeadlineIn_ms(this.#deployment, status, wall_ms) : undefined
    return Effect.as(this.#put(status), overdue_ms === undefined ? undefined : Math.max(0, overdue_ms) + 1_000)
  }

  get #updatePausedCondition(): Effect.Effect<void, ApiError> {
    const { spec: { paused = false }, status } = this.#deployment
    const reason = conditionIn(status, "Progressing")?.reason
    const isUpToDate = paused === (reason === "DeploymentPaused")
    if (!hasDeadline(this.#deployment) || isUpToDate || reason === "ProgressDeadlineExceeded") return Effect.void
    return this.#put(withCondition(status, paused
      ? progressingCondition("Unknown", "DeploymentPaused", "Deployment is paused", this.#input.wall_ms)
      : progressingCondition("Unknown", "DeploymentResumed", "Deployment is resumed", this.#input.wall_ms)))
  }
}

/** The Recreate Deployment that controls the pod's ReplicaSet. */
const recreatingOwnerOf = (pod: Pod, view: Caches): Deployment | undefined => {
  const { namespace } = pod.metadata
  const owner = controllerOf(pod)
  const set = owner && view.of("replicasets").get(`${namespace}/${owner.name}`)
  const setOwner = set && controllerOf(set)
  const deployment = setOwner && view.of("deployments").get(`${namespace}/${setOwner.name}`)
  return deployment !== undefined && !isRolling(deployment) ? deployment : undefined
}

/** Finished pods count too (deletePod). */
const hasNoPods = ({ metadata }: Deployment, view: Caches): boolean =>
  view.of("replicasets").index("controller", byController)(metadata.uid)
    .every((set) => view.of("pods").index("controller", byController)(set.metadata.uid).length === 0)

export const controller = (replaced: Partial<Parts> = {}): Controller => {
  const reportsTerminating = isOn("DeploymentReplicaSetTerminatingReplicas", replaced.release)
  const { syncsForRemoval = reportsTerminating ? () => true : hasNoPods } = replaced
  return make<"deployments", "replicasets", OwnParts>("deployment-controller", {
    queue: "deployment", of: "deployments", owns: "replicasets", selector: ({ spec }) => spec.selector,
    also: {
      // A Recreate Deployment waits for the deletion of its last old pod.
      pods: (pod, view, change) => {
        const deployment = change === "deleted" ? recreatingOwnerOf(pod, view) : undefined
        return deployment !== undefined && syncsForRemoval(deployment, view) ? [keyOf(deployment)] : []
      }
    },
    workers: limits.workers, parts: { rolled, scaleProportionally, split },
    act: (sync, input, on) => new Rollout(sync, input, on).run
  })(replaced)
}
