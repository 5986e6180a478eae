/**
 * A StatefulSet's claims exist for its pods, stay while they are needed, and go when its policy says so.
 * Source: pkg/controller/statefulset/stateful_pod_control.go, v1.36; invariant 86.
 */
import { Iterable } from "effect"
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { ordinalOf } from "#model/controllers/stateful-set/view.ts"
import type { Line } from "#model/events.ts"
import { keyIn } from "#properties/controller/description.ts"
import { recentVersions } from "#properties/controller/recent.ts"
import { desires, type StatefulSet } from "#properties/controllers/stateful-set/pods.ts"
import { committed, type History } from "#properties/history.ts"
import {
  about, always, eventually, type MonitorResult, needing, type Property, satisfied, type Violation
} from "#properties/property.ts"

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
const keepsNeededClaims = (history: History) => {
  /** The keys that controllers and that other clients have asked to delete. "<namespace>/" stands for a collection. */
  const [byControllers, byOthers] = [new Set<string>(), new Set<string>()]
  return (line: Line): MonitorResult => {
    const { actor, event } = line
    if (event.type === "request.sent" && event.resource === claims && event.verb.startsWith("delete")) {
      (event.verb === "delete" && actor.startsWith("controller-manager/") ? byControllers : byOthers).add(event.key)
    }
    const change = committed(line, claims)
    if (change?.type !== "object.updated" || !hasDeletionTimestamp(change.object)
      || hasDeletionTimestamp(change.previous)) return undefined
    const { name, namespace, uid } = change.object.metadata
    const key = `${namespace}/${name}`
    if (!byControllers.has(key)) return undefined
    if (byOthers.has(key) || byOthers.has(`${namespace}/`)) return { name: "deleted-by-another-client" }
    const set = userOf(history, key)
    return set === undefined || hadOtherOwner(history, uid, set) ? satisfied
      : about([change.object, set],
        `a controller deleted the claim ${key}, which the StatefulSet ${set.metadata.name} needs`)
  }
}

/** A claim that once belongs to its pod is left to the garbage collector, whose own properties cover it. */
const releasesClaims = (history: History) => {
  /** By the claim's uid: the StatefulSet, as its controller saw it when it deleted the claim's pod to scale down. */
  const owed = new Map<string, StatefulSet>()
  return {
    line: ({ actor, entity, event }: Line): void => {
      if (event.type !== "sync.wrote" || event.verb !== "delete" || event.resource !== "pods") return
      const key = keyIn("statefulset", entity)
      const owner = key === undefined ? undefined : history.now.statefulsets.named(key)
      const began = owner && history.origins.lastSync(owner.metadata.uid)
      if (began?.actor !== actor) return
      const set = history.view(actor, "statefulsets", began).get(owner!.metadata.uid)
      const pod = history.view(actor, "pods", began).get(event.uid)
      if (set?.spec.persistentVolumeClaimRetentionPolicy?.whenScaled !== "Delete" || pod === undefined
        || desires(set, ordinalOf(pod, set)!)) return
      for (const claim of claimKeys(set, pod.metadata.name)) {
        const uid = history.view(actor, claims, began).named(claim)?.metadata.uid
        if (uid !== undefined) owed.set(uid, set)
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
  claimsCreated,
  needing(["statefulsets", claims, "informers"], always("stateful-set.needed-claim-not-deleted",
    "no controller deletes a claim that a StatefulSet needs, unless the claim has had another owner", [86],
    keepsNeededClaims, ["request.sent", `${claims}.updated`])),
  needing(["statefulsets", "pods", claims, "informers"], eventually("stateful-set.scaled-down-claim-deleted",
    "with whenScaled: Delete, the claims of a pod that a scale-down removed are gone at quiescence", [],
    releasesClaims, ["sync.wrote"], {
      trust: { unchecked: "when its sync began, which selects the cached StatefulSet that is held to have wanted "
        + "the scale-down" }
    }))
]
