/**
 * Each pod that a ReplicaSet or a ReplicationController creates or deletes is justified in a view that its controller
 * could have had.
 * Source: pkg/controller/replicaset/replica_set.go manageReplicas, getPodsRankedByRelatedPodsOnSameNode, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf, isSelected } from "#model/controller.ts"
import { alone, betterVictims, type CrowdOf } from "#model/controllers/replica-set/ranking.ts"
import { type ApiObject, kinds } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { asReplicaSet } from "#model/objects/replication-controller.ts"
import { isActive } from "#model/pod/phase.ts"
import {
  creationBy,
  deletionBy,
  inNoView,
  isClaimable,
  wallPeriodOf,
  withPodsOf,
  writersAndFaults
} from "#properties/controller/decisions.ts"
import { ownCreations, ownDeletions } from "#properties/controller/own-batch.ts"
import type { Stored } from "#properties/history/store.ts"
import { always, type Property } from "#properties/property.ts"

type Of = "replicasets" | "replicationcontrollers"
type View = Pick<Stored, Of | "pods">

const setIn = (of: Of, view: View, { metadata: { uid } }: ApiObject): ReplicaSet | undefined => {
  const controller = of === "replicationcontrollers" ? view.replicationcontrollers.get(uid) : undefined
  const set = of === "replicasets" ? view.replicasets.get(uid) : controller && asReplicaSet(controller)
  return set === undefined || hasDeletionTimestamp(set) ? undefined : set
}

/** Counts the active pods of all ReplicaSets with the same controller on each node. */
const crowdIn = (of: Of, view: View, set: ReplicaSet): CrowdOf => {
  const controller = controllerOf(set)
  if (controller === undefined) return alone
  if (of === "replicationcontrollers") return undefined
  const siblings = view.replicasets.by("owner", controller.uid)
  const counts = new Map<string, number>()
  for (const pod of view.pods.by("namespace", set.metadata.namespace)) {
    if (!isActive(pod) || !siblings.some(({ spec }) => isSelected(spec.selector, pod))) continue
    counts.set(pod.spec.nodeName ?? "", (counts.get(pod.spec.nodeName ?? "") ?? 0) + 1)
  }
  return ({ spec }) => counts.get(spec.nodeName ?? "") ?? 0
}

const isLive = "its owner exists and is not terminating"

const creationAllowed = (component: string, of: Of): Property =>
  always({
    id: `${component}.creates-only-missing-pods`,
    says:
      `a ${kinds[of].kind} creates a pod only while it has fewer active pods than ` +
      `replicas, counting those that it has just created`,
    invariants: [80],
    each: "pods.created",
    needs: [of, writersAndFaults],
    while: (_, { history, line }) => creationBy(of, history, line) !== undefined,
    check: (_, { history, line }) => {
      const write = creationBy(of, history, line)!
      const { owner, views } = write
      const unobserved = ownCreations(history, write)
      const reads = {
        [of as "replicasets"]: { only: (set: ApiObject) => set.metadata.uid === owner.metadata.uid },
        pods: { only: isClaimable(owner) }
      }
      const result = views.allow(reads, (view) => {
        const set = setIn(of, view as View, owner)
        if (set === undefined) return isLive
        const own = view.pods
          .by("owner", owner.metadata.uid)
          .filter((pod) => isActive(pod) && isSelected(set.spec.selector, pod))
        const count = own.length + unobserved(view.pods).length
        return (
          count < set.spec.replicas || `its ${count} other active pods are fewer than its ${set.spec.replicas} replicas`
        )
      })
      return typeof result === "string" ? inNoView("was created", result) : result
    }
  })

const deletionAllowed = (component: string, of: Of): Property =>
  always({
    id: `${component}.deletes-only-surplus-pods`,
    says:
      `a ${kinds[of].kind} deletes only as many active pods as exceed its replicas, ` +
      `and only those that rank first for deletion`,
    invariants: [80],
    each: ["pods.updated", "pods.deleted"],
    needs: [of, writersAndFaults],
    while: (_, { history, line }) => deletionBy(of, history, line) !== undefined,
    check: ({ metadata: { namespace, uid } }, { history, line }) => {
      const write = deletionBy(of, history, line)!
      const { owner, views } = write
      const unobserved = ownDeletions(history, write)
      const { to_ms } = wallPeriodOf(history, views, "pods")
      const isRelated = (set: ApiObject): boolean =>
        set.metadata.uid === owner.metadata.uid ||
        (controllerOf(set) !== undefined && controllerOf(set)?.uid === controllerOf(owner)?.uid)
      const reads = {
        [of as "replicasets"]: { only: isRelated },
        pods: { only: (pod: Pod) => pod.metadata.namespace === namespace }
      }
      const result = views.allow(reads, (view) => {
        const set = setIn(of, view as View, owner)
        if (set === undefined) return isLive
        return withPodsOf(set, set.spec.selector, view.pods, (owned) => {
          const active = owned.filter(isActive)
          const victim = active.find((pod) => pod.metadata.uid === uid)
          const surplus = active.length - set.spec.replicas
          if (victim === undefined) return "the pod is active"
          if (unobserved(view.pods).length >= surplus)
            return `its owner has more active pods than its ${set.spec.replicas} replicas`
          const better = betterVictims(
            active,
            victim,
            to_ms === Infinity ? undefined : to_ms,
            crowdIn(of, view as View, set)
          )
          return better.length < surplus || `the surplus of ${surplus} is taken from ${better.join("; ")}`
        })
      })
      return typeof result === "string" ? inNoView("was deleted", result) : result
    }
  })

export const decisions = (component: string, of: Of): ReadonlyArray<Property> => [
  creationAllowed(component, of),
  deletionAllowed(component, of)
]
