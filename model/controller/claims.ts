/**
 * When a workload adopts and releases pods.
 * Source: pkg/controller/controller_ref_manager.go ClaimPods, AdoptPod, ReleasePod, RecheckDeletionTimestamp, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf, isOwnersChange } from "#model/controller.ts"
import type { Cached, OwnerView, OwnerWrite, PodChange } from "#model/controller/owner-view.ts"
import { comparing, type Condition, type Rule } from "#model/described.ts"
import { differenceAt } from "#model/difference.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { Work } from "#model/specification.ts"

export interface Claiming {
  /** The pods that the controller adopts and releases. */
  readonly claims: (pod: Pod) => boolean
  /** The finalizer that it adds on adoption and removes on release. */
  readonly finalizer?: string
}

type View = OwnerView<ApiObject>
type Claim = PodChange<string>

const includes = (pods: ReadonlyArray<Pod>, pod: Pod): boolean =>
  pods.some(({ metadata }) => metadata.uid === pod.metadata.uid)

const adoptable = ({ orphans }: Cached<unknown>, { claims }: Claiming): ReadonlyArray<Pod> =>
  orphans.filter((pod) => claims(pod) && !hasDeletionTimestamp(pod))

export const refersToOwner: Condition<View, { readonly pod: Pod }> = comparing(
  "the controller reference of event.pod names the owner, and sets blockOwnerDeletion",
  ({ cached: { owner } }, { pod }) => {
    const { apiVersion, kind, metadata } = owner
    const { name, namespace, uid } = metadata
    const expected = { apiVersion, kind, name, uid, controller: true, blockOwnerDeletion: true }
    return (
      differenceAt("metadata.ownerReferences[controller]", controllerOf(pod), expected) ??
      differenceAt("metadata.namespace", pod.metadata.namespace, namespace)
    )
  }
)

const without = (finalizer: string | undefined, pod: Pod): Pod => {
  const finalizers = (pod.metadata.finalizers ?? []).filter((name) => name !== finalizer)
  return { ...pod, metadata: { ...pod.metadata, finalizers } }
}

const changesOneReference = ({ finalizer }: Claiming): Condition<View, Claim> => ({
  requires: `event.pod differs from event.previous in one owner reference, and otherwise at most in the controller's
    finalizer and in the fields that the API server sets`,
  holds: (_, { pod, previous }) => isOwnersChange(without(finalizer, previous), without(finalizer, pod))
})

export const adoption = (claiming: Claiming): Rule<View, Claim> => ({
  isAdoptable: {
    requires: "context.cached.orphans has the uid of event.pod, in a claimed pod without a deletionTimestamp",
    holds: ({ cached }, { pod }) => includes(adoptable(cached, claiming), pod)
  },
  hasConfirmedOwner: {
    requires: "the sync has read the owner from the API server, with the same uid and not terminating",
    holds: ({ sync }) => sync.hasConfirmedOwner
  },
  refersToOwner,
  changesOneReference: changesOneReference(claiming)
})

export const release = (claiming: Claiming): Rule<View, Claim> => ({
  isUnselected: {
    requires: "context.cached.unselected has the uid of event.pod, in a claimed pod",
    holds: ({ cached }, { pod }) => includes(cached.unselected.filter(claiming.claims), pod)
  },
  changesOneReference: changesOneReference(claiming)
})

export const claimWork = {
  adoption: "The owner has no deletionTimestamp, and selects an orphan that it claims and that has none either.",
  release: "The owner has no deletionTimestamp, and controls a pod that it claims and does not select."
}

/** The adoptions and releases that an owner owes unless it is terminating. */
export function* dueClaims<Owner>(cached: Cached<Owner>, claiming: Claiming): Generator<Work<OwnerWrite<Owner>>> {
  const [orphan] = adoptable(cached, claiming)
  if (orphan !== undefined) {
    yield {
      name: "adoption",
      write: "pod.adopted",
      detail: `it selects ${orphan.metadata.name}, and has not adopted it`
    }
  }
  const stray = cached.unselected.find(claiming.claims)
  if (stray !== undefined) {
    yield { name: "release", write: "pod.released", detail: `it controls ${stray.metadata.name} without selecting it` }
  }
}
