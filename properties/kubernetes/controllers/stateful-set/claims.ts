/**
 * A StatefulSet's claims exist for its pods, stay while they are needed, and go when its policy says so.
 * Source: pkg/controller/statefulset/stateful_pod_control.go, v1.36; invariant 86.
 */
import { Iterable } from "effect"
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { ordinalOf, revisionOf } from "#model/controllers/stateful-set/view.ts"
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import {
  beginsDeletion, deletionBy, isManagersWrite, type OwnersWrite, writersAndFaults
} from "#properties/kubernetes/controller/decisions.ts"
import { hasRivalRevision } from "#properties/kubernetes/controller/revisions.ts"
import { recentVersions } from "#properties/framework/specification/recent.ts"
import { desires, type StatefulSet } from "#properties/kubernetes/controllers/stateful-set/pods.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { isNamespaceTerminating } from "#properties/framework/obstacles/creation.ts"
import { about, always, eventually, needing, type Property, type Violation } from "#properties/framework/property.ts"

const claims = "persistentvolumeclaims"

/** The keys of the claims of the pod with that name. */
export const claimKeys = ({ metadata, spec }: StatefulSet, pod: string): ReadonlyArray<string> =>
  (spec.volumeClaimTemplates ?? []).map((template) => `${metadata.namespace}/${template.metadata?.name}-${pod}`)

/** Whether the claim has ever had an owner other than the StatefulSet. The garbage collector may then delete it. */
const hadOtherOwner = ({ now }: History, claim: string, set: StatefulSet): boolean => now[claims].versions(claim)
  .some(({ object }) => object?.metadata.ownerReferences?.some(({ uid }) => uid !== set.metadata.uid))

const claimsCreated = eventually({
  id: "stateful-set.claims-created", invariants: [86],
  says: "at quiescence every claim that a StatefulSet has given one of its pods has been created",
  each: "statefulsets", needs: ["pods", claims],
  while: (set) => !hasDeletionTimestamp(set) && (set.spec.volumeClaimTemplates ?? []).length > 0,
  check: (set, { history, now }) => {
    for (const { metadata: { name, uid } } of now.pods.by("owner", set.metadata.uid)) {
      const isOwnCreation = history.origins.seen_ms(uid) === undefined
        && now.pods.first(uid)?.object?.metadata.ownerReferences?.[0]?.uid === set.metadata.uid
      const missing = claimKeys(set, name).find((key) => Iterable.isEmpty(now[claims].history(key)))
      if (isOwnCreation && missing !== undefined) return `never created ${missing}, which ${name} mounts`
    }
    return true
  }
})

/** The StatefulSet that has wanted a pod with this claim in all its recent versions. */
const userOf = ({ at_ms, now: { statefulsets } }: History, key: string): StatefulSet | undefined => {
  const ordinal = Number(/-(\d+)$/.exec(key)?.[1])
  return statefulsets.by("namespace", key.slice(0, key.indexOf("/"))).find((set) =>
    claimKeys(set, `${set.metadata.name}-${ordinal}`).includes(key)
    && recentVersions(statefulsets, set, at_ms).every((one) => !hasDeletionTimestamp(one) && desires(one, ordinal)))
}

/**
 * Kubernetes deletes such a claim only through its owner references, and the garbage collector's deletion names the
 * claim's UID. So however stale a controller's cache is, it cannot hit the claim of a later pod or StatefulSet.
 */
const neededClaimKept = always({
  id: "stateful-set.needed-claim-not-deleted", invariants: [86],
  says: "no controller deletes a claim that a StatefulSet needs, unless the claim has had another owner",
  each: ["persistentvolumeclaims.updated", "persistentvolumeclaims.deleted"], needs: ["statefulsets", writersAndFaults],
  while: (_, { history, line }) => beginsDeletion(history, line) && isManagersWrite(history, line)
    && !history.requests.of(line).some(({ event }) => event.verb === "deletecollection"),
  check: (claim, { history }) => {
    const set = userOf(history, keyOf(claim))
    return set === undefined || hadOtherOwner(history, claim.metadata.uid, set) 
      || isNamespaceTerminating(history, set.metadata.namespace)
      || about([claim, set], `was deleted by a controller, although the StatefulSet ${set.metadata.name} needs it`)
  }
})

/** The keys of the claims that a deletion of the pod gives up, because every view that allows it shows a scale-down. */
const claimsScaledDown = (
  history: History, { owner, views }: OwnersWrite<StatefulSet>, pod: Pod
): ReadonlyArray<string> => {
  const ordinal = ordinalOf(pod, owner) ?? -1
  const states = views.versions("pods", keyOf(pod)).filter((state) => state !== undefined)
  const isKept = ({ metadata, status }: StatefulSet): boolean => status.observedGeneration === metadata.generation
    && states.every((state) => !isOver(state) && revisionOf(state) === status.updateRevision)
    && !hasRivalRevision(history, views, owner, status.updateRevision)
  const isScaleDown = views.versions("statefulsets", keyOf(owner)).every((set) =>
    set?.metadata.uid !== owner.metadata.uid
    || (desires(set, ordinal) ? isKept(set) : set.spec.persistentVolumeClaimRetentionPolicy?.whenScaled === "Delete"))
  return isScaleDown && !desires(owner, ordinal) ? claimKeys(owner, pod.metadata.name) : []
}

/** A claim that once belongs to its pod is left to the garbage collector, whose own properties cover it. */
const releasesClaims = (history: History) => {
  /** By the claim's uid: the StatefulSet when its controller deleted the claim's pod to scale down. */
  const owed = new Map<string, StatefulSet>()
  return {
    line: (line: Line): void => {
      const write = deletionBy("statefulsets", history, line)
      if (write === undefined) return
      for (const key of claimsScaledDown(history, write, committed(line, "pods")!.object)) {
        const [uid, ...others] = new Set(write.views.versions(claims, key).map((claim) => claim?.metadata.uid))
        if (uid !== undefined && others.length === 0) owed.set(uid, write.owner)
      }
    },
    holds: (): Violation | number => {
      const { now } = history
      for (const [uid, set] of owed) {
        const claim = now[claims].get(uid)
        if (claim === undefined || hasDeletionTimestamp(claim) || hadOtherOwner(history, uid, set)
          || now.statefulsets.get(set.metadata.uid)?.metadata.generation !== set.metadata.generation) continue
        return about([set, claim],
          `${set.metadata.name} has scaled down with whenScaled: Delete, but keeps ${claim.metadata.name}`)
      }
      return owed.size
    }
  }
}

export const claimProperties: ReadonlyArray<Property> = [
  claimsCreated, neededClaimKept,
  needing(["statefulsets", "pods", claims, writersAndFaults], eventually("stateful-set.scaled-down-claim-deleted",
    "with whenScaled: Delete, the claims of a pod that a scale-down removed are gone at quiescence", [],
    releasesClaims, ["pods.updated", "pods.deleted"]))
]
