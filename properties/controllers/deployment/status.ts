/**
 * A Deployment's status agrees with its ReplicaSets, at each write and at quiescence.
 * Source: pkg/controller/deployment/sync.go calculateStatus, cleanupDeployment, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { conditionOf } from "#model/api-server/status-laws.ts"
import { controllerOf } from "#model/controller.ts"
import { maxUnavailableOf } from "#model/controllers/deployment.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import { equal } from "#model/objects/equality.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { checkStatusCounts } from "#properties/controller/dependents.ts"
import { lag_ms, recentRevisions } from "#properties/controller/recent.ts"
import { areSetsOverQuota } from "#properties/controller/rejections.ts"
import { unlessStale } from "#properties/controller/staleness.ts"
import { prunable } from "#properties/controllers/deployment/set-writes.ts"
import {
  countsOf, highestRevision, isOf, isRolling, newSetOf, prefix, sum
} from "#properties/controllers/deployment/sets.ts"
import { awaitsTermination } from "#properties/history/deadlines.ts"
import type { History } from "#properties/history.ts"
import { isNamespaceTerminating } from "#properties/obstacles/creation.ts"
import { always, type Checked, eventually, type Property } from "#properties/property.ts"

/**
 * The ReplicaSets that the Deployment gained after that revision, as they were then. The controller knows them from its
 * own writes, whatever its cache holds, and even if they have since been deleted.
 */
const gainedSince = (
  { now: { replicasets } }: History, uid: string, revision: number, at_ms: number
): ReadonlyArray<ReplicaSet> =>
  [...replicasets.changedBy("owner", uid, at_ms - lag_ms)].flatMap((set) => {
    const versions = replicasets.versions(set)
    const isOwn = (i: number): boolean => {
      const object = versions[i]?.object
      return object !== undefined && controllerOf(object)?.uid === uid
    }
    const gained = versions.findLast((_, i) => isOwn(i) && !isOwn(i - 1))
    return gained?.object === undefined || gained.revision <= revision ? [] : [gained.object]
  })

/** The controller may know a newer state of the new ReplicaSet, which it has just written. */
const matchesRecentSets = always({
  id: "deployment.status-matches-recent-replica-sets",
  says: "a Deployment's status matches its ReplicaSets at some recent revision",
  trust: { taken: "that its sync is over 10 s old, which ends the check: a fault of the control plane, its client's "
    + "requests or another client's must explain the delay" },
  each: "deployments.updated", needs: ["replicasets", "leases", "times"],
  while: ({ metadata, status }, { previous }) => status.observedGeneration === metadata.generation
    && !equal({ ...status, conditions: [] }, { ...previous.status, conditions: [] }),
  check: (deployment, context) => {
    const { at_ms, entity: uid, history, line } = context
    const matches = (sets: ReadonlyArray<ReplicaSet>): boolean =>
      checkStatusCounts(deployment, countsOf(deployment, sets)) === undefined
    const seen: Array<ReadonlyArray<ReplicaSet>> = []
    for (const revision of recentRevisions(history, "replicasets", line)) {
      const sets = history.at(revision).replicasets.by("owner", uid)
      const gained = gainedSince(history, uid, revision, at_ms)
      // After an adoption Kubernetes goes on with the orphan in its cache (ClaimReplicaSets).
      const cached = gained.map((set) => history.at(revision).replicasets.get(set.metadata.uid) ?? set)
      for (const candidateSets of gained.length === 0 ? [sets] : [sets, [...sets, ...gained], [...sets, ...cached]]) {
        if (matches(candidateSets)) return true
        seen.push(candidateSets)
      }
    }
    const newSets = [...new Set(seen.flat().filter((set) => isOf(deployment, set)))]
    const { conditions: _, ...counts } = deployment.status
    return seen.map((sets) => sets.filter((set) => !isOf(deployment, set)))
      .some((old) => newSets.some((set) => matches([...old, set]))) || unlessStale(context, deployment,
      `has status ${JSON.stringify(counts)}, matching no recent state of its ReplicaSets`)
  }
})

/** At the end of a recording: its new ReplicaSet cannot be created, or Recreate still waits for old pods to stop. */
const mayLackNewSet = (history: History, deployment: Deployment, sets: ReadonlyArray<ReplicaSet>): boolean =>
  history.end_ms !== undefined && (isNamespaceTerminating(history, deployment.metadata.namespace)
    || (!isRolling(deployment) && sets.some(({ metadata, status }) =>
      status.terminatingReplicas !== 0 || awaitsTermination(history, metadata.uid))))

/** The desired replicas are requested unless pods fail to become ready. */
const checkSets = (history: History, deployment: Deployment, sets: ReadonlyArray<ReplicaSet>): Checked => {
  const { metadata, spec, status } = deployment
  const current = sets.filter((set) => isOf(deployment, set))
  if (current.length === 0) {
    if (conditionOf(status.conditions, "Progressing")?.status === "False" || areSetsOverQuota(history, deployment)) {
      return { name: "creation-rejected" }
    }
    return mayLackNewSet(history, deployment, sets) ? { name: "recording-ended" }
      : "has no ReplicaSet for its template"
  }
  const [revision, expected] = [metadata.annotations?.[`${prefix}revision`], highestRevision(current)]
  if (revision !== `${expected}`) return `has revision ${revision}, expected ${expected}`
  const [desired, requested] = [spec.replicas ?? 1, sum(sets.map((set) => set.spec.replicas))]
  if (newSetOf(deployment, sets)?.status.availableReplicas === desired) {
    if (requested !== desired) return `has ReplicaSets that request ${requested} pods, expected ${desired}`
    const old = sets.filter((set) => !isOf(deployment, set) && !hasDeletionTimestamp(set)).length
    const limit = spec.revisionHistoryLimit ?? Infinity
    return old <= limit || `keeps ${old} old ReplicaSets, expected at most ${limit}`
  }
  const least = desired - maxUnavailableOf(deployment)
  return !isRolling(deployment) || requested >= least
    || `has ReplicaSets that request ${requested} pods, expected at least ${least}`
}

const converges = eventually({
  id: "deployment.converges",
  says: "at quiescence a Deployment's status is correct and its ReplicaSets request the desired replicas",
  each: "deployments", needs: ["replicasets"], optional: ["pods", "resourcequotas"],
  while: (deployment) => !hasDeletionTimestamp(deployment),
  check: (deployment, { history, now }) => {
    const { metadata, spec } = deployment
    const sets = now.replicasets.by("owner", metadata.uid)
    const wrong = checkStatusCounts(deployment, countsOf(deployment, sets))
    if (wrong !== undefined) return { field: "status", found: `${wrong} from its ReplicaSets` }
    if (spec.paused === true) {
      const surplus = prunable({ deployment, sets })
      return surplus && `is paused and keeps ${surplus.metadata.name} beyond its history limit`
    }
    return checkSets(history, deployment, sets)
  }
})

export const status: ReadonlyArray<Property> = [matchesRecentSets, converges]
