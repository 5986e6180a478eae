/**
 * Properties of the Deployment controller. They use committed objects alone, so that recorded clusters can be checked.
 * In simulated runs deployment/sight.ts also compares each write with the informer caches.
 *
 * The controller acts on slightly stale caches. Exemptions: another client scaled the ReplicaSets (managedFields show
 * this; if they are stripped, the check is skipped), the Deployment was scaled or changed meanwhile, pods failed on
 * their own, or the leader changed.
 * Source: pkg/controller/deployment/{rolling,recreate,sync}.go, util/deployment_util.go, v1.36; invariants 82, 83.
 */
import { controllerOf, isSelected } from "#model/controller.ts"
import { conditionOf } from "#model/api-server/status-laws.ts"
import { maxUnavailableOf } from "#model/controllers/deployment.ts"
import type { Line } from "#model/events.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { isOver } from "#model/pod/phase.ts"
import { isEnding, isReportedOn, createdForExistingOwner } from "#properties/controller/dependents.ts"
import { lag_ms, lately, revisionsLately, wasLately } from "#properties/controller/recent.ts"
import { WriteOrigins } from "#properties/controller/staleness.ts"
import { heardByTrying, onceTried } from "#properties/controller/waiting.ts"
import { forgettable } from "#properties/controllers/deployment/set-writes.ts"
import { isSoonTold, tellsItsProgress } from "#properties/controllers/deployment/progress.ts"
import { sharesItsSize } from "#properties/controllers/deployment/shares.ts"
import { heardBySight, writesByItsSight } from "#properties/controllers/deployment/sync.ts"
import { ScaledBy } from "#properties/controllers/deployment/scaled-by.ts"
import {
  deploymentOf, figuresOf, grows, isOf, isRolling, isSteady, isStuckInScaling, newest, noteOf, prefix, revisionOf,
  setName, sum, wasPaused
} from "#properties/controllers/deployment/sets.ts"
import { byAge } from "#properties/controllers/deployment/sizes.ts"
import { awaitsTermination } from "#properties/history/deadlines.ts"
import { onceShown } from "#properties/history/informed.ts"
import { type Committed, committed, type History } from "#properties/history.ts"
import {
  alsoReading, always, eventually, kept, leadsTo, needing, ours, type Property, type Said, sometimes
} from "#properties/property.ts"

/**
 * True if one ReplicaSet missed a scaling event that the others received. Each is scaled in proportion to its own
 * annotations, so one may grow before another shrinks (sync.go scale, util getReplicaSetFraction).
 */
const isUneven = (change: Committed<"replicasets">, sets: ReadonlyArray<ReplicaSet>): boolean => {
  if (change.type !== "object.updated" || change.previous.spec.replicas === 0) return false
  const known = [change.previous, change.object].map((set) => noteOf(set, "desired-replicas"))
  return known[0] !== known[1]
    && sets.some((set) => set.spec.replicas > 0 && !known.includes(noteOf(set, "desired-replicas")))
}

/**
 * True if an adopted ReplicaSet without size annotations is scaled proportionally. Its share is then based on the
 * Deployment's status.replicas, which may be far lower, so it can grow when all should shrink (util
 * getReplicaSetFraction, GetReplicaSetProportion). Proportional scaling applies only while the Deployment is paused or
 * a ReplicaSet has a different desired-replicas annotation (sync.go isScalingEvent).
 */
const isGuessed = (history: History, deployment: Deployment, change: Committed<"replicasets">, at_ms: number) => {
  const { replicasets } = history.now
  const sets = replicasets.by("owner", deployment.metadata.uid)
  if (change.type !== "object.updated" || change.previous.spec.replicas === 0 || sets.length < 2) return false
  const hasNoSize = (set: ReplicaSet): boolean => set.spec.replicas > 0 && noteOf(set, "max-replicas") === undefined
  if (wasPaused(history, deployment, at_ms)) return [change.previous, ...sets].some(hasNoSize)
  const size = noteOf(change.object, "desired-replicas")
  return hasNoSize(change.previous) && sets.some(({ metadata: { uid } }) => wasLately(replicasets, uid, at_ms,
    (set) => set.spec.replicas > 0 && (noteOf(set, "desired-replicas") ?? size) !== size))
}

/** Invariant 82. The `max-replicas` annotation is the limit that the controller used when it scaled the ReplicaSet. */
const staysWithinSurge = (history: History) => {
  const eyes = history.part(WriteOrigins)
  const scaledBy = history.part(ScaledBy)
  return (line: Line): Said => {
    const change = committed(line, "replicasets")
    if (change === undefined || !grows(change)) return undefined
    const deployment = deploymentOf(history, change.object)
    const limit = noteOf(change.object, "max-replicas")
    if (deployment === undefined || limit === undefined || !isRolling(deployment)
      || !eyes.areClear(line, deployment.metadata.uid)) return undefined
    const sets = history.now.replicasets.by("owner", deployment.metadata.uid)
    if (!sets.every((set) => scaledBy.controllers(set)) || isUneven(change, sets)
      || isGuessed(history, deployment, change, line.at_ms)) return undefined
    // The controller may not have observed the scale-up of the other ReplicaSets yet.
    const total = sum(sets.map(({ metadata: { uid }, spec }) => uid === line.entity ? spec.replicas
      : Math.min(...[...lately(history.now.replicasets, uid, line.at_ms)].map((one) => one?.spec.replicas ?? 0))))
    return total <= limit ? kept : `${change.object.metadata.name} was scaled up to ${change.object.spec.replicas}: `
      + `the ReplicaSets of ${deployment.metadata.name} request ${total} pods, expected at most ${limit}`
  }
}

/**
 * True if an old ReplicaSet recently had more available pods than replicas, and an older one had unavailable replicas.
 * If those use up the allowance, the controller scales down by the stale count (rolling.go cleanupUnhealthyReplicas).
 */
const mayUseStaleCount = (
  { now }: History, deployment: Deployment, sets: ReadonlyArray<ReplicaSet>, at_ms: number
): boolean => {
  const old = sets.filter((set) => !isOf(deployment, set)).toSorted(byAge)
  const had = (sign: 1 | -1) => ({ metadata: { uid } }: ReplicaSet): boolean => wasLately(now.replicasets, uid, at_ms,
    ({ spec, status }) => spec.replicas > 0 && Math.sign((status.availableReplicas ?? 0) - spec.replicas) === sign)
  const unhealthy = old.findIndex(had(-1))
  return unhealthy >= 0 && old.slice(unhealthy + 1).some(had(1))
}

/** Invariant 82. An old ReplicaSet loses only pods that are unavailable or that maxUnavailable permits. */
const keepsEnoughAvailable = (history: History) => {
  const eyes = history.part(WriteOrigins)
  const scaledBy = history.part(ScaledBy)
  /** True if it is, or recently was, the Deployment's new ReplicaSet. */
  const isNew = ({ metadata: { uid } }: Deployment, set: ReplicaSet, at_ms: number): boolean =>
    [...lately(history.now.deployments, uid, at_ms)].some((one) => one !== undefined && isOf(one, set))
  /**
   * The ReplicaSet's highest recent availableReplicas. For an old one this is capped at spec.replicas, because the
   * controller waits for its surplus pods to go. For the new one all count (rolling.go reconcileOldReplicaSets).
   */
  const availableOf = (deployment: Deployment, set: ReplicaSet, at_ms: number): number => Math.min(
    isNew(deployment, set, at_ms) ? Infinity : set.spec.replicas,
    Math.max(...[...lately(history.now.replicasets, set.metadata.uid, at_ms)]
      .map((one) => one?.status.availableReplicas ?? 0)))
  return (line: Line): Said => {
    const change = committed(line, "replicasets")
    if (change?.type !== "object.updated" || change.object.spec.replicas >= change.previous.spec.replicas) {
      return undefined
    }
    const deployment = deploymentOf(history, change.object)
    if (deployment === undefined || !isRolling(deployment) || !eyes.areClear(line, deployment.metadata.uid)
      || !isSteady(history, deployment, line.at_ms, ["strategy"])) return undefined
    const sets = history.now.replicasets.by("owner", deployment.metadata.uid)
    const wanted = deployment.spec.replicas ?? 1
    // All ReplicaSets shrink proportionally when the Deployment is scaled, or adopts one while it is paused.
    const isScaling = [change.previous, ...sets].some((set) => (noteOf(set, "desired-replicas") ?? wanted) !== wanted)
      || wasPaused(history, deployment, line.at_ms)
    if (isScaling || !scaledBy.controllers(change.object)) return undefined
    if (isOf(deployment, change.object)) {
      return newest(deployment, sets) !== change.object || change.object.spec.replicas >= wanted
        || !isSteady(history, deployment, line.at_ms, ["replicas", "template"]) ? undefined
        : `${change.object.metadata.name} is the new ReplicaSet but was scaled down to ${change.object.spec.replicas}`
    }
    if (!sets.every((set) => scaledBy.controllers(set))) return undefined
    // Unavailable pods may always be removed. The update's precondition shows that the controller saw `previous`.
    const { at_ms } = line
    if (change.object.spec.replicas >= (change.previous.status.availableReplicas ?? 0)) return kept
    if (mayUseStaleCount(history, deployment, sets, at_ms)) return undefined
    const available = sum(sets.map((set) => Math.min(availableOf(deployment, set, at_ms),
      set === change.object ? set.spec.replicas : Infinity)))
    const needed = wanted - maxUnavailableOf(deployment)
    return available >= needed ? kept : `${change.object.metadata.name} was scaled down to `
      + `${change.object.spec.replicas}: ${available} pods of ${deployment.metadata.name} stay available, `
      + `expected at least ${needed}`
  }
}

/** When a Deployment is scaled, its active ReplicaSets are resized at once (sync.go isScalingEvent, scale). */
const isScaled = (change: Committed<"replicasets">): boolean => change.type === "object.updated"
  && change.previous.spec.replicas > 0
  && noteOf(change.previous, "desired-replicas") !== noteOf(change.object, "desired-replicas")

/** Invariant 83. Adopting a ReplicaSet may give the Deployment old pods again. */
const recreatesInTurn = (history: History) => {
  const eyes = history.part(WriteOrigins)
  const scaledBy = history.part(ScaledBy)
  return (line: Line): Said => {
    const change = committed(line, "replicasets")
    if (change === undefined || !grows(change) || isScaled(change)) return undefined
    const deployment = deploymentOf(history, change.object)
    if (deployment === undefined || deployment.spec.strategy?.type !== "Recreate" || !isOf(deployment, change.object)
      || !scaledBy.controllers(change.object) || !eyes.areClear(line, deployment.metadata.uid)
      || !isSteady(history, deployment, line.at_ms, ["strategy"])
      || wasPaused(history, deployment, line.at_ms)) return undefined
    const others = history.now.replicasets.by("owner", deployment.metadata.uid)
      .filter(({ metadata }) => metadata.uid !== line.entity)
    if (others.length === 0) return undefined
    const { calm, now: { pods } } = history
    const isShown = ({ metadata: { uid } }: Pod): boolean =>
      calm.isUntouched || line.at_ms - (pods.first(uid)?.at_ms ?? line.at_ms) > lag_ms
    const old = others.flatMap(({ metadata }) => pods.by("owner", metadata.uid))
      .find((pod) => !isOver(pod) && isShown(pod))
    return old === undefined ? kept
      : `${change.object.metadata.name} was scaled up to ${change.object.spec.replicas} pods while `
        + `the old pod ${old.metadata.name} has not terminated`
  }
}

/** A ReplicaSet's revision only increases, and revision-history records the previous value. */
const revisionsRise = (): (line: Line) => Said => (line) => {
  const change = committed(line, "replicasets")
  if (change?.type !== "object.updated" || controllerOf(change.object)?.kind !== "Deployment") return undefined
  const [before, after] = [revisionOf(change.previous), revisionOf(change.object)]
  // Only a user removes the annotation.
  if (before === 0 || after === 0 || before === after) return undefined
  const { annotations = {}, name } = change.object.metadata
  const remembers = annotations[`${prefix}revision-history`]?.split(",").at(-1) === `${before}`
  return after <= before ? `${name} went back from revision ${before} to ${after}`
    : remembers ? kept : `${name} has revision ${after}, but its revision-history does not end with ${before}`
}

const isSaid = ({ status }: Deployment, figures: Readonly<Record<string, number>>): boolean =>
  Object.entries(figures).every(([field, figure]) =>
    ((status as Readonly<Record<string, unknown>>)[field] ?? 0) === figure)

/**
 * The ReplicaSets that the Deployment gained after that revision, as they were then. The controller knows them from its
 * own writes, whatever its cache holds, and even if they have since been deleted.
 */
const takenSince = (
  { now: { replicasets } }: History, uid: string, revision: number, at_ms: number
): ReadonlyArray<ReplicaSet> =>
  [...replicasets.changedBy("owner", uid, at_ms - lag_ms)].flatMap((set) => {
    const versions = replicasets.versions(set)
    const isOwn = (i: number): boolean => {
      const object = versions[i]?.object
      return object !== undefined && controllerOf(object)?.uid === uid
    }
    const taken = versions.findLast((_, i) => isOwn(i) && !isOwn(i - 1))
    return taken?.object === undefined || taken.revision <= revision ? [] : [taken.object]
  })

/**
 * The status matches the ReplicaSets at one recent revision. The controller may know a newer state of the new
 * ReplicaSet, which it has just written.
 */
const saysWhatWas = (history: History) => {
  const eyes = history.part(WriteOrigins)
  return (line: Line): Said => {
    const change = committed(line, "deployments")
    if (change?.type !== "object.updated") return undefined
    const { object, previous } = change
    const isReport = object.status.observedGeneration === object.metadata.generation
      && !equal({ ...object.status, conditions: [] }, { ...previous.status, conditions: [] })
    const { uid } = object.metadata
    if (!isReport || !eyes.areClear(line, uid)) return undefined
    const seen: Array<ReadonlyArray<ReplicaSet>> = []
    for (const revision of revisionsLately(history, "replicasets", line)) {
      const sets = history.at(revision).replicasets.by("owner", uid)
      const taken = takenSince(history, uid, revision, line.at_ms)
      for (const known of taken.length === 0 ? [sets] : [sets, [...sets, ...taken]]) {
        if (isSaid(object, figuresOf(object, known))) return kept
        seen.push(known)
      }
    }
    const fresh = [...new Set(seen.flat().filter((set) => isOf(object, set)))]
    for (const sets of seen) {
      const others = sets.filter((set) => !isOf(object, set))
      if (fresh.some((set) => isSaid(object, figuresOf(object, [...others, set])))) return kept
    }
    const { conditions: _, ...figures } = object.status
    return `${object.metadata.name} has status ${JSON.stringify(figures)}, matching no recent state of its ReplicaSets`
  }
}
/** At the end of a recording: its new ReplicaSet cannot be created, or Recreate still waits for old pods to stop. */
const mayLackNewSet = (history: History, deployment: Deployment, sets: ReadonlyArray<ReplicaSet>): boolean =>
  history.end_ms !== undefined && (isEnding(history, deployment.metadata.namespace) || (!isRolling(deployment)
    && sets.some(({ metadata, status }) =>
      status.terminatingReplicas !== 0 || awaitsTermination(history, metadata.uid))))

const wrongAtRest = (history: History, deployment: Deployment): string | undefined => {
  const { metadata, spec, status } = deployment
  const sets = history.now.replicasets.by("owner", metadata.uid)
  for (const [field, figure] of Object.entries(figuresOf(deployment, sets))) {
    const said = (status as Readonly<Record<string, unknown>>)[field] ?? 0
    if (said !== figure) return `has ${field} ${String(said)}, expected ${figure} from its ReplicaSets`
  }
  if (spec.paused === true) {
    const surplus = forgettable({ deployment, sets })
    return surplus === undefined ? undefined : `is paused and keeps ${surplus.metadata.name} beyond its history limit`
  }
  if (isStuckInScaling(deployment, sets)) return undefined
  const current = sets.filter((set) => isOf(deployment, set))
  if (current.length === 0) {
    const hasFailed = conditionOf(status.conditions, "Progressing")?.status === "False"
    return hasFailed || mayLackNewSet(history, deployment, sets) ? undefined : "has no ReplicaSet for its template"
  }
  const revision = metadata.annotations?.[`${prefix}revision`]
  if (Number(revision) !== Math.max(...current.map(revisionOf))) {
    return `has revision ${revision}, expected ${Math.max(...current.map(revisionOf))}`
  }
  const wanted = spec.replicas ?? 1
  const asked = sum(sets.map((set) => set.spec.replicas))
  const isComplete = newest(deployment, sets)?.status.availableReplicas === wanted
  if (isComplete && asked !== wanted) return `has ReplicaSets that request ${asked} pods, expected ${wanted}`
  const old = sets.filter((set) => !isOf(deployment, set) && set.metadata.deletionTimestamp === undefined)
  const kept_max = spec.revisionHistoryLimit ?? Infinity
  if (isComplete && old.length > kept_max) return `keeps ${old.length} old ReplicaSets, expected at most ${kept_max}`
  const least = wanted - maxUnavailableOf(deployment)
  return isRolling(deployment) && asked < least
    ? `has ReplicaSets that request ${asked} pods, expected at least ${least}` : undefined
}

/** At quiescence the status is correct, and the desired replicas are requested unless pods fail to become ready. */
const isTrueAtRest = (history: History) => ({
  holds: (): Said => {
    let held = 0
    for (const deployment of history.now.deployments.all()) {
      if (deployment.metadata.deletionTimestamp !== undefined) continue
      const wrong = wrongAtRest(history, deployment)
      if (wrong !== undefined) return `${deployment.metadata.namespace}/${deployment.metadata.name} ${wrong}`
      held++
    }
    return held
  }
})

const wrongSet = (owner: unknown, made: unknown): string | undefined => {
  const [deployment, set] = [owner as Deployment, made as ReplicaSet]
  if (!isSelected(deployment.spec.selector, set)) return `${set.metadata.name} is not selected by its Deployment`
  const name = setName(deployment.metadata.name, set.metadata.labels?.["pod-template-hash"] ?? "")
  return set.metadata.name === name ? undefined : `ReplicaSet ${set.metadata.name} should have been named ${name}`
}

const kinds = ["deployments", "replicasets", "leases", "times"] as const
export const properties: ReadonlyArray<Property> = [
  needing(["deployments", "replicasets", "times"], always(
    "deployment.replica-set-has-owner",
    "a Deployment's ReplicaSet is created for an existing Deployment and is named after it", [],
    createdForExistingOwner("deployments", "replicasets", wrongSet), ["replicasets.created"])),
  needing(kinds, always("deployment.max-surge-respected",
    "a rolling update scales no ReplicaSet up beyond replicas plus maxSurge in total", [82],
    staysWithinSurge, ["replicasets."])),
  needing(kinds, always("deployment.max-unavailable-respected",
    "a rolling update scales no old ReplicaSet down so far that maxUnavailable is exceeded", [82], keepsEnoughAvailable,
    ["replicasets.updated"])),
  needing([...kinds, "pods"], always("deployment.recreate-waits-for-old-pods",
    "a Recreate Deployment scales up its new ReplicaSet only after the old pods are gone",
    [83], recreatesInTurn, ["replicasets."])),
  needing(kinds, always("deployment.status-matches-recent-replica-sets",
    "a Deployment's status matches its ReplicaSets at some recent revision", [], saysWhatWas, ["deployments.updated"])),
  needing(["deployments"], always("deployment.conditions-match-counts",
    "a Deployment's Progressing condition agrees with its replica counts and its progress deadline", [],
    tellsItsProgress, ["deployments.updated"])),
  needing(["deployments", "replicasets", "times"], leadsTo(
    "deployment.progress-reported",
    "a Deployment eventually reports that its rollout is complete or has exceeded its progress deadline", [],
    onceTried("deployment", onceShown(["deployments", "replicasets"], isSoonTold)),
    ["deployments.", ...heardByTrying])),
  needing(kinds, always("deployment.proportional-scaling",
    "scaling a Deployment during a rollout distributes the replicas proportionally among its ReplicaSets", [82],
    sharesItsSize, ["replicasets.updated"])),
  ours(always("deployment.writes-match-cache",
    "every write of the Deployment controller is justified by its informer caches", [82], writesByItsSight,
    heardBySight)),
  always("deployment.revision-increases",
    "the revision of a Deployment's ReplicaSet only increases, and its revision history records earlier values",
    [], revisionsRise, ["replicasets.updated"]),
  needing(["deployments"], alsoReading(["pods"], leadsTo("deployment.generation-observed",
    "a Deployment's observedGeneration eventually reaches its generation", [],
    onceShown(["deployments"], isReportedOn("deployments")), ["deployments.", "object.seen", "retry.postponed"]))),
  needing(["deployments", "replicasets"], alsoReading(["pods"], eventually("deployment.converges",
    "at quiescence a Deployment's status is correct and its ReplicaSets request the desired replicas",
    [], isTrueAtRest, ["deployments."])))
]

export const situations: ReadonlyArray<Property> = [
  sometimes("deployment.rolled-out", "a Deployment rolls out a new template", (history) => (line) => {
    const change = committed(line, "replicasets")
    return change?.type === "object.created" && revisionOf(change.object) > 1
      && deploymentOf(history, change.object)?.spec.strategy?.type === "RollingUpdate"
  }, ["replicasets.created"]),
  sometimes("deployment.recreate-waited", "a Recreate Deployment waits for its old pods", () => (line) => {
    const change = committed(line, "deployments")
    return change?.type === "object.updated" && change.object.spec.strategy?.type === "Recreate"
      && (change.object.status.terminatingReplicas ?? 0) > 0 && change.object.status.replicas === undefined
  }, ["deployments.updated"]),
  sometimes("deployment.old-replica-set-scaled-down", "an old ReplicaSet is scaled down in several steps",
    () => (line) => {
      const change = committed(line, "replicasets")
      return change?.type === "object.updated" && controllerOf(change.object)?.kind === "Deployment"
        && change.object.spec.replicas > 0 && change.object.spec.replicas < change.previous.spec.replicas
    }, ["replicasets.updated"])
]
