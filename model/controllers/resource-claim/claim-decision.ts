/**
 * resource-claim: what one sync of a ResourceClaim may write.
 *
 * States: idle, used, unused (initial: idle).
 * Time:   none.
 * Errors: a failed write is retried, except for the removal of the finalizer from a claim that is not terminating.
 * Source: syncClaim in pkg/controller/resourceclaim/controller.go, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { decisionChart } from "#model/decision-chart.ts"
import {
  type Consumer,
  consumersOf,
  hasDeleteProtection,
  isPodConsumer,
  owningPodOf,
  type ResourceClaim
} from "#model/objects/devices.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import type { Specification, Work } from "#model/specification.ts"

export interface View {
  readonly claim: ResourceClaim
  readonly pods: ReadonlyArray<Pod>
  readonly gone: ReadonlyArray<string>
}

export type Write =
  | { readonly type: "claim.released"; readonly uids: ReadonlyArray<string>; readonly deallocates: boolean }
  | { readonly type: "finalizer.removed" }
  | { readonly type: "claim.deleted" }

/** True if no container of the pod will run any more. */
export const isDone = (pod: Pod): boolean => isOver(pod) || (hasDeletionTimestamp(pod) && !pod.spec.nodeName)

const hasEnded = ({ gone, pods }: View, { name, uid }: Pick<Consumer, "name" | "uid">): boolean => {
  const pod = pods.find(({ metadata }) => metadata.name === name)
  return gone.includes(uid) || (pod !== undefined && (pod.metadata.uid !== uid || isDone(pod)))
}

const endedConsumers = (view: View): ReadonlyArray<Consumer> =>
  consumersOf(view.claim).filter((consumer) => isPodConsumer(consumer) && hasEnded(view, consumer))

const isUsed = (view: View): boolean => endedConsumers(view).length < consumersOf(view.claim).length

const due = (view: View): ReadonlyArray<Work<Write>> => {
  const { claim, pods } = view
  const [ended] = endedConsumers(view)
  if (ended !== undefined) {
    return [{ name: "release", write: "claim.released", detail: `it is reserved for ${ended.name}, which has ended` }]
  }
  if (isUsed(view)) return []
  if (!hasDeletionTimestamp(claim)) {
    const owner = pods.find(({ metadata }) => metadata.uid === owningPodOf(claim)?.uid)
    const isNamed = owner?.status.resourceClaimStatuses?.some((one) => one.resourceClaimName === claim.metadata.name)
    return isNamed && isDone(owner!) ? [{ name: "deletion", write: "claim.deleted", detail: "its pod is done" }] : []
  }
  if (!hasDeleteProtection(claim)) return []
  return claim.status.allocation === undefined
    ? [{ name: "finalization", write: "finalizer.removed", detail: "it is terminating and unused, with its finalizer" }]
    : [{ name: "release", write: "claim.released", detail: "it is terminating and unused, with its devices" }]
}

const chart = decisionChart<View, Write>({
  view: {
    claim: "The ResourceClaim, with the earlier writes of this sync.",
    pods: "The cached pods that have the name of one of its consumers or of its controller.",
    gone: "The uids of its consumers that the API server no longer has. The cache alone cannot show that."
  },
  writes: {
    "claim.released": `Removes the consumers with event.uids from status.reservedFor. event.deallocates is true if it
      also removes status.allocation.`,
    "finalizer.removed": "Removes the finalizer.",
    "claim.deleted": "Deletes the claim."
  },
  work: {
    release: `A consumer has ended. Or the claim has no consumer, and has a deletionTimestamp, the finalizer and a
      status.allocation.`,
    finalization:
      "The claim has a deletionTimestamp and the finalizer, and neither a consumer nor a status.allocation.",
    deletion: `The claim has no deletionTimestamp and no consumer. Its controller is among context.pods, is done, and
      names the claim in its status.`
  },
  terms: {
    finalizer: "resource.kubernetes.io/delete-protection, which shows that the scheduler has allocated the claim.",
    consumer: "An item of the claim's status.reservedFor.",
    done: "A pod is done if it has Succeeded or Failed, or has a deletionTimestamp and no spec.nodeName.",
    ended: `A reference to a pod has ended if context.gone has its uid, or if the pod of its name in context.pods has
      another uid or is done. A consumer that is no pod never ends.`
  },
  states: {
    used: {
      when: { requires: "a consumer has not ended", holds: isUsed },
      description: "The claim keeps its devices. The sync removes the consumers that have ended.",
      allows: {
        "claim.released": {
          releasesEndedPods: {
            haveEnded: {
              requires: "each of event.uids is that of a consumer that has ended",
              holds: (view, { uids }) => uids.every((uid) => endedConsumers(view).some((ended) => ended.uid === uid))
            }
          }
        }
      }
    },
    unused: {
      description: "The sync frees the devices, removes the finalizer, and deletes a claim whose pod is done.",
      allows: {
        "claim.released": {
          releasesDevices: {
            deallocatesAfterLastPod: {
              requires: "event.deallocates is true exactly if the claim has the finalizer, and no consumer remains",
              holds: ({ claim }, { deallocates, uids }) =>
                deallocates ===
                (hasDeleteProtection(claim) && consumersOf(claim).every(({ uid }) => uids.includes(uid)))
            }
          }
        },
        "finalizer.removed": {
          endsProtection: {
            isDeallocated: {
              requires: "the claim has no status.allocation",
              holds: ({ claim }) => claim.status.allocation === undefined
            }
          }
        },
        "claim.deleted": {
          deletesGeneratedClaim: {
            ownerHasEnded: {
              requires: "the claim's controller is a pod, and that reference has ended",
              holds: (view) => {
                const owner = owningPodOf(view.claim)
                return owner !== undefined && hasEnded(view, owner)
              }
            }
          }
        }
      }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
