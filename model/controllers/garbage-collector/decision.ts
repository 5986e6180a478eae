/**
 * garbage-collector: what the collector may write for one object of any resource, and what it owes.
 *
 * States: idle, unresolved, owned, ownerless, unowned (initial: idle).
 * Time:   none.
 * Errors: a write or a read that fails is no event of this chart. The object is retried with a back-off, without end
 *         while an owner is of an unknown kind.
 * Source: pkg/controller/garbagecollector/garbagecollector.go attemptToDeleteItem, processDeletingDependentsItem,
 *         attemptToOrphanWorker; graph_builder.go processGraphChanges, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { type Allowed, decisionChart } from "#model/decision-chart.ts"
import type { Rule } from "#model/described.ts"
import type { ApiObject } from "#model/kinds.ts"
import { foregroundFinalizer, orphanFinalizer } from "#model/objects/metadata-rules.ts"
import type { Specification, Work } from "#model/specification.ts"

export interface Owner {
  readonly uid: string
  readonly name: string
  readonly state: "staying" | "waiting" | "gone" | "unknown"
  readonly awaitsObject: boolean
}
export interface Dependent {
  readonly name: string
  readonly isBlocking: boolean
  readonly isWaiting: boolean
  readonly isHeld: boolean
}
export interface View {
  readonly object: ApiObject
  readonly owners: ReadonlyArray<Owner>
  readonly dependents: ReadonlyArray<Dependent>
}

export type Write =
  | { readonly type: "object.deleted"; readonly isInForeground: boolean }
  | { readonly type: "owners.removed"; readonly uids: ReadonlyArray<string> }
  | { readonly type: "owners.unblocked" }
  | { readonly type: "dependent.orphaned"; readonly uids: ReadonlyArray<string> }
  | { readonly type: "finalizers.removed"; readonly finalizers: ReadonlyArray<string> }
type Of<Type extends Write["type"]> = Extract<Write, { readonly type: Type }>

export const isDeletedWith = (object: Pick<ApiObject, "metadata">, finalizer: string): boolean =>
  object.metadata.deletionTimestamp !== undefined && object.metadata.finalizers?.includes(finalizer) === true

const has = ({ owners }: View, state: Owner["state"]): boolean => owners.some((owner) => owner.state === state)

const deletion: Rule<View, Of<"object.deleted">> = {
  followsOwner: {
    requires: "event.isInForeground is true if an owner is waiting and the object has dependents",
    holds: (view, { isInForeground }) => isInForeground || !has(view, "waiting") || view.dependents.length === 0
  }
}

const detachment: Rule<View, Of<"owners.removed">> = {
  keepsLiveOwners: {
    requires: "event.uids has no owner that is staying",
    holds: ({ owners }, { uids }) => owners.every(({ state, uid }) => state !== "staying" || !uids.includes(uid))
  }
}

const unblocking: Rule<View, Of<"owners.unblocked">> = {
  mayBeInCycle: {
    requires: "a dependent is waiting",
    holds: ({ dependents }) => dependents.some(({ isWaiting }) => isWaiting)
  }
}

const orphaning: Rule<View, Of<"dependent.orphaned">> = {
  isOrphaning: {
    requires: "the object has a deletionTimestamp and the finalizer orphan",
    holds: ({ object }) => isDeletedWith(object, orphanFinalizer)
  },
  keepsOtherOwners: {
    requires: "event.uids has only the uid of the object",
    holds: ({ object }, { uids }) => uids.every((uid) => uid === object.metadata.uid)
  }
}

const finalization: Rule<View, Of<"finalizers.removed">> = {
  keepsOtherFinalizers: {
    requires: "event.finalizers is either foregroundDeletion or orphan",
    holds: (_, { finalizers }) => [foregroundFinalizer, orphanFinalizer].includes(finalizers.join())
  },
  followsDependents: {
    requires: "no dependent is left for orphan, and no blocking one for foregroundDeletion",
    holds: ({ dependents }, { finalizers }) =>
      !dependents.some(({ isBlocking }) => isBlocking || finalizers.includes(orphanFinalizer))
  }
}

const due = (view: View): ReadonlyArray<Work<Write>> => {
  const { dependents, object, owners } = view
  if (hasDeletionTimestamp(object)) {
    const isFree =
      isDeletedWith(object, foregroundFinalizer) && !dependents.some((other) => other.isBlocking && other.isHeld)
    if (!isFree && !isDeletedWith(object, orphanFinalizer)) return []
    const detail = `it has the finalizers ${object.metadata.finalizers!.join(", ")}, and no terminating dependent blocks
      it`
    return [{ name: "finalization", write: "finalizers.removed", detail }]
  }
  if (has(view, "unknown") || owners.every(({ awaitsObject, state }) => state !== "gone" && !awaitsObject)) return []
  const detail = `its owners are ${owners.map(({ name, state }) => `${name} (${state})`).join(", ")}`
  if (has(view, "staying")) return [{ name: "detachment", write: "owners.removed", detail }]
  const isDue = owners.every(({ awaitsObject, state }) => state === "gone" || awaitsObject)
  return isDue ? [{ name: "deletion", write: "object.deleted", detail }] : []
}

const asOwner: Allowed<View, Write> = {
  "dependent.orphaned": { orphansDependent: orphaning },
  "finalizers.removed": { finalizesOwner: finalization }
}
const detaching: Allowed<View, Write> = { "owners.removed": { removesDanglingReferences: detachment } }

const chart = decisionChart<View, Write>({
  view: {
    object: "The object, as the collector has just read it from the API server.",
    owners: `For each of its ownerReferences: the uid, the name and the state of the owner, which the collector reads
      from the API server unless it knows it to be gone. awaitsObject is true if the owner is waiting, and the collector
      had observed this reference with blockOwnerDeletion before it observed that.`,
    dependents: `The cached objects of any resource that refer to its uid, each with its name. isBlocking is the
      reference's blockOwnerDeletion. isWaiting is true if the dependent is waiting. isHeld is true if it is held.`
  },
  writes: {
    "object.deleted": `Deletes the object, on the condition that its uid and its ownerReferences are unchanged. The
      policy is Foreground if event.isInForeground. Otherwise it is the one that the object's finalizers name, or
      Background.`,
    "owners.removed": "Patches the object to remove the ownerReferences with event.uids.",
    "owners.unblocked": "Patches the object to set blockOwnerDeletion to false in each of its ownerReferences.",
    "dependent.orphaned": "Patches a dependent to remove the ownerReferences with event.uids.",
    "finalizers.removed":
      "Patches the object to remove event.finalizers, on its resourceVersion. It retries a conflict."
  },
  work: {
    deletion: "The object has owners and no deletionTimestamp, and each owner is gone or has awaitsObject.",
    detachment: "The state is owned, the object has no deletionTimestamp, and an owner is gone or has awaitsObject.",
    finalization: `The object has a deletionTimestamp, and the finalizer orphan; or foregroundDeletion, and no blocking
      dependent is held. The work includes orphaning the dependents, or deleting or detaching the blocking ones.`
  },
  terms: {
    "the state of an owner": `"unknown" if its kind is not served, or is namespaced while the object is not. "gone" if
      no object has its kind, name and uid, in the object's namespace or at cluster scope. Otherwise "waiting" or
      "staying".`,
    waiting: "An object is waiting if it has a deletionTimestamp and the finalizer foregroundDeletion.",
    held: `A dependent is held if it has an unknown owner. So is one with a deletionTimestamp and any of these:
      - A grace period.
      - A finalizer of another controller.
      - The finalizer foregroundDeletion, and a held blocking dependent.`
  },
  states: {
    unresolved: {
      when: { requires: "an owner is unknown", holds: (view) => has(view, "unknown") },
      description: "The collector cannot tell whether the object has an owner, and keeps it with all its references.",
      allows: asOwner
    },
    owned: {
      when: { requires: "an owner is staying", holds: (view) => has(view, "staying") },
      description: "The object is kept. It loses its references to the other owners.",
      allows: { ...asOwner, ...detaching }
    },
    ownerless: {
      when: { requires: "the object has owners", holds: ({ owners }) => owners.length > 0 },
      description: "Every owner is gone or waiting. The object is deleted, after it has broken a possible cycle.",
      allows: {
        ...asOwner,
        ...detaching,
        "owners.unblocked": { breaksCycle: unblocking },
        "object.deleted": { collectsObject: deletion }
      }
    },
    unowned: { description: "The object has no ownerReferences, and is kept.", allows: asOwner }
  }
})

export const specification: Specification<View, Write> = { chart, due }
