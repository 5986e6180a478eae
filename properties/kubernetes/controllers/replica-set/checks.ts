/**
 * The properties that ReplicaSets and ReplicationControllers share. The rules are in model/controllers/replica-set/,
 * and each property here names the conditions or the work that it checks.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { censusOf, missingPods, type View, type Write } from "#model/controllers/replica-set/rules.ts"
import { kinds } from "#model/kinds.ts"
import { changesStatus } from "#properties/kubernetes/cluster/idle-writes.ts"
import type { Invariants, Property } from "#properties/framework/property.ts"
import { allowed, type Conditions, prompt, settled } from "#properties/framework/specification/checks.ts"
import type { Component } from "#properties/framework/specification/component.ts"
import { guarantee } from "#properties/framework/specification/guarantee.ts"
import { toCreation } from "#properties/framework/obstacles/creation.ts"

type Controller = Component<View, Write>

const writesAreAllowed = (prefix: string, controller: Controller, set: string): ReadonlyArray<Property> => {
  const rule = (id: string, says: string, invariants: Invariants, conditions: Conditions<Write>): Property =>
    allowed(controller, { id: `${prefix}.${id}`, says, invariants, conditions })
  return [
    rule("no-excess-creations", `the controller never creates more Pods for ${set} than desired`, [80], {
      "pod.created": ["isMissing"]
    }),
    rule(
      "creates-only-missing-pods",
      `${set} creates a pod only while it has fewer active pods than replicas, counting those that it has just created`,
      [80],
      { "pod.created": ["isMissing", "isWithinBurst", "meetsExpectations", "isAllowedInState"] }
    ),
    rule("pod-matches-template", `the pod of ${set} refers to its owner, and matches its template`, [81], {
      "pod.created": ["refersToOwner", "followsTemplate"]
    }),
    rule(
      "deletes-only-surplus-pods",
      `${set} deletes only as many active pods as exceed its replicas, and only those that rank first for deletion`,
      [80],
      { "pod.deleted": "all" }
    ),
    rule("owner-exists", `a Pod is created for or adopted by ${set} only if that owner exists`, [81], {
      "pod.created": ["hasSubject"],
      "pod.adopted": ["hasSubject", "hasConfirmedOwner", "isAllowedInState"]
    }),
    rule("inactive-not-adopted", `${set} adopts only an active orphan that it selects`, [81], {
      "pod.adopted": ["isAdoptable"]
    }),
    rule(
      "other-owners-preserved",
      `when ${set} adopts or releases a Pod, the Pod's other ownerReferences are unchanged`,
      [81],
      { "pod.adopted": ["refersToOwner", "changesOneReference"], "pod.released": ["changesOneReference"] }
    ),
    rule("ownership-changed-by-controller", `${set} releases only an active Pod that it no longer selects`, [81], {
      "pod.released": ["hasSubject", "isAllowedInState", "isUnselected"]
    }),
    rule("status-matches-recent-pods", `the status of ${set} counts its pods, and reports its failures`, [79], {
      "status.written": "all"
    }),
    allowed(controller, {
      id: `${prefix}.writes-match-cache`,
      says: `every write in a sync of ${set} is justified by the controller's informer caches`,
      invariants: [79, 80, 81],
      needs: ["informers"],
      conditions: {
        "pod.created": "all",
        "pod.deleted": "all",
        "pod.adopted": "all",
        "pod.released": "all",
        "status.written": "all",
        "other.written": "all"
      }
    })
  ]
}

export const checksOf = (prefix: string, controller: Controller): ReadonlyArray<Property> => {
  const set = `a ${kinds[controller.of].kind}`
  return [
    ...writesAreAllowed(prefix, controller, set),
    prompt(controller, {
      id: `${prefix}.converges-promptly`,
      says: `${set} gets its desired number of Pods and a correct status within seconds`,
      invariants: [79],
      work: { creation: "pod.created", deletion: "pod.deleted", release: "pod.released", status: "status.written" }
    }),
    prompt(controller, {
      id: `${prefix}.orphan-adopted`,
      says: `a Pod without a controller is adopted within seconds if ${set} selects it`,
      invariants: [81],
      work: { adoption: "pod.adopted" }
    }),
    prompt(controller, {
      id: `${prefix}.ready-pod-becomes-available`,
      says: `${set} counts a pod as available within seconds of when it has been Ready for minReadySeconds`,
      invariants: [79],
      work: { availability: "status.written" }
    }),
    guarantee({
      id: `${prefix}.desired-count-reached`,
      says: `${set} eventually has its desired number of Pods`,
      invariants: [79],
      by: controller,
      lacks: (view) => {
        const { owner } = view.cached
        if (hasDeletionTimestamp(owner) || missingPods(view) <= 0) return undefined
        return `it has ${censusOf(view).active.length}, expected ${owner.spec.replicas}`
      },
      write: "pod.created",
      step: "creation",
      unless: toCreation,
      within_ms: 60_000
    }),
    settled(controller, {
      id: `${prefix}.converges`,
      says: `at quiescence ${set} has its desired number of Pods and a correct status`,
      invariants: [79]
    }),
    changesStatus(
      `${prefix}.no-redundant-status-write`,
      `the controller writes the status of ${set} only to change it`,
      controller.of
    )
  ]
}
