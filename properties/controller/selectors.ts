/**
 * Checks pod ownership from committed objects alone. A controller adopts the orphans that its
 * selector matches and releases the pods that no longer match. A ReplicaSet's status matches a recent state of its
 * pods.
 *
 * Exemptions: a terminating or finished pod is not adopted, and two controllers that select one pod compete for it.
 * Source: pkg/controller/controller_ref_manager.go (ClaimObject), replicaset/replica_set_utils.go (calculateStatus),
 * v1.36; invariants 74, 75, 81.
 */
import { isFinished, type Job } from "#model/controllers/job/laws.ts"
import { isExternallyManaged } from "#model/controllers/job/pods.ts"
import { selects } from "#model/controllers/replica-set.ts"
import { controllerOf, isSelected } from "#model/controller.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Line } from "#model/events.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { isActive, isReady } from "#model/pod/phase.ts"
import { mayBePredecessorsStatus, reusedName } from "#properties/controller/reused-names.ts"
import { lag_ms, recentRevisions } from "#properties/controller/recent.ts"
import { staleSync } from "#properties/controller/staleness.ts"
import { workloadStatus } from "#properties/foreign-writes.ts"
import { committed, type History } from "#properties/history.ts"
import {
  about, alsoReading, always, eventually, isViolation, type MonitorResult, needing, type Property, satisfied,
  type Violation
} from "#properties/property.ts"

interface Selecting {
  readonly kind: string
  readonly metadata: ApiObject["metadata"]
  readonly spec: { readonly selector?: ReplicaSet["spec"]["selector"] }
}
const adopters = ["replicasets", "statefulsets", "daemonsets", "jobs"] as const

/** The Job controller does not sync a Job that is finished or has another manager. */
const isSynced = (owner: Selecting): boolean =>
  owner.kind !== "Job" || !(isFinished(owner as Job) || isExternallyManaged(owner as Job))
/** A StatefulSet adopts only pods that are named after it and an ordinal (isMemberOf). */
const mayAdopt = (owner: Selecting, { metadata: { name } }: ApiObject): boolean => isSynced(owner)
  && (owner.kind !== "StatefulSet" || name.replace(/-\d+$/, "/") === `${owner.metadata.name}/`)

const ownershipMatches = (history: History) => {
  const wrong = (
    objects: ReadonlyArray<ApiObject>, owners: ReadonlyArray<Selecting>, canBeAdopted: (object: ApiObject) => boolean
  ): Violation | number => {
    let held = 0
    const byUid = new Map(owners.map((owner) => [owner.metadata.uid, owner]))
    for (const object of objects) {
      if (!canBeAdopted(object)) continue
      const { name, namespace } = object.metadata
      const reference = controllerOf(object)
      const owner = byUid.get(reference?.uid ?? "")
      if (owner !== undefined) {
        if (!isSelected(owner.spec.selector ?? {}, object) && isSynced(owner)) {
          return about([object, owner], `${name} is controlled by ${reference!.name}, whose selector does not match it`)
        }
        held++
      } else if (reference === undefined) {
        const [one] = owners.filter((other) => other.metadata.namespace === namespace
          && isSelected(other.spec.selector ?? {}, object) && mayAdopt(other, object))
        if (one !== undefined) return about([object, one],
          `${name} has no controller, although ${one.metadata.name} selects it`)
      }
    }
    return held
  }
  const live = (owners: ReadonlyArray<Selecting>): ReadonlyArray<Selecting> =>
    owners.filter(({ metadata }) => metadata.deletionTimestamp === undefined)
  return {
    holds: (): MonitorResult => {
      const { now } = history
      const sets = live(adopters.flatMap((resource) => now[resource].all() as unknown as ReadonlyArray<Selecting>))
      const pods = wrong(now.pods.all(), sets, (pod) => isActive(pod as Pod))
      if (isViolation(pods)) return pods
      const ofDeployments = wrong(now.replicasets.all(), live(now.deployments.all() as ReadonlyArray<Selecting>),
        ({ metadata }) => metadata.deletionTimestamp === undefined)
      return isViolation(ofDeployments) ? ofDeployments : pods + ofDeployments
    }
  }
}

const isOwnedAfter = ({ now }: History, pod: string, owner: string, after: number): boolean =>
  now.pods.versions(pod).some(({ object, revision }) =>
    revision > after && object !== undefined && controllerOf(object)?.uid === owner)

const isReported = (set: ReplicaSet, pods: ReadonlyArray<Pod>): boolean => {
  const active = pods.filter((pod) => isActive(pod))
  const labelled = active.filter((pod) => Object.entries(set.spec.template.metadata.labels ?? {})
    .every(([key, value]) => pod.metadata.labels?.[key] === value))
  const { availableReplicas = 0, fullyLabeledReplicas = 0, readyReplicas = 0, replicas } = set.status
  const ready = active.filter((pod) => isReady(pod)).length
  return replicas === active.length && readyReplicas === ready && fullyLabeledReplicas === labelled.length
    && ((set.spec.minReadySeconds ?? 0) > 0 ? availableReplicas <= ready : availableReplicas === ready)
}
/**
 * One worker at a time syncs a ReplicaSet, and its informer cache never goes back, so each status reflects a revision
 * no older than the previous one did. The check assumes the earliest revision that explains the status.
 * Source: util/workqueue Get; reflector's relistResourceVersion, v1.36.
 */
const statusMatchesRecentPods = (history: History) => {
  /** By ReplicaSet: the earliest revision that its last status can reflect. */
  const views = new Map<string, number>()
  return (line: Line): MonitorResult => {
    const change = committed(line, "replicasets")
    if (change?.type === "object.deleted") views.delete(line.entity)
    if (change?.type !== "object.updated") return undefined
    const { object, previous } = change
    const { conditions: _, ...counts } = object.status
    const exemption = staleSync(history, line, line.entity)
      ?? (mayBePredecessorsStatus(history, line) ? reusedName : undefined)
    if (exemption !== undefined) views.delete(line.entity)
    if (equal({ ...counts, conditions: [] }, { ...previous.status, conditions: [] })) return undefined
    if (exemption !== undefined) return exemption
    const last = views.get(line.entity) ?? 0
    const claimed = [...history.now.pods.changedBy("owner", line.entity, line.at_ms - lag_ms)]
    let view = Infinity
    for (const revision of [last, ...recentRevisions(history, "pods", line)]) {
      if (revision < last || revision >= view) continue
      const pods = history.at(revision).pods.by("owner", line.entity).filter((pod) => selects(object, pod))
      // After an adoption Kubernetes goes on with the orphan in its cache (ClaimPods).
      const adopted = claimed.filter((uid) => isOwnedAfter(history, uid, line.entity, revision))
        .flatMap((uid) => history.at(revision).pods.get(uid) ?? [])
        .filter((pod) => controllerOf(pod) === undefined && selects(object, pod))
      if (isReported(object, pods) || isReported(object, [...pods, ...adopted])) view = revision
    }
    if (view < Infinity) views.set(line.entity, view)
    const since = last > 0 ? ` since revision ${last}, which its previous status reflected` : ""
    return view < Infinity ? satisfied
      : `${object.metadata.name} has status ${JSON.stringify(counts)}, matching no recent state of its pods${since}`
  }
}

export const ownershipMatchesSelector: Property =
  needing(["pods", "replicasets"], alsoReading(["deployments", ...adopters], eventually(
    "controller.ownership-matches-selector",
    "at quiescence every selected object has a controller, and every controlled object matches its controller's "
    + "selector", [81], ownershipMatches, ["object."], {
      releasedBy: workloadStatus,
      alsoAbout: ["replicaset-controller"]
    })))

/** In simulated runs `replica-set.writes-match-cache` covers it. */
export const claimProperties: ReadonlyArray<Property> = [
  needing(["pods", "replicasets", "leases", "times"], always("replica-set.status-matches-recent-pods",
    "a ReplicaSet's status matches its pods at some recent revision",
    [], statusMatchesRecentPods, ["replicasets.updated", "replicasets.deleted"], {
      releasedBy: ["replicasets/status"]
    }))
]
