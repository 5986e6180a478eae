/**
 * resource-claim: what one sync of a pod may write.
 *
 * States: idle, terminating, live (initial: idle).
 * Time:   none.
 * Errors: a failed write is retried. A missing template ends the sync.
 * Source: syncPod and handleClaim in pkg/controller/resourceclaim/controller.go, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { decisionChart } from "#model/decision-chart.ts"
import { keyOf } from "#model/kinds.ts"
import { consumers_max } from "#model/limits/devices.ts"
import {
  type ClaimEntry,
  claimFor,
  consumersOf,
  entriesOf,
  entryAnnotation,
  isReservedFor,
  owningPodOf,
  type ResourceClaim,
  type ResourceClaimTemplate
} from "#model/objects/devices.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import type { Specification, Work } from "#model/specification.ts"

export interface View {
  readonly pod: Pod
  readonly claims: ReadonlyArray<ResourceClaim>
  readonly templates: ReadonlyArray<ResourceClaimTemplate>
}

export type Write =
  | { readonly type: "claim.created"; readonly claim: ResourceClaim }
  | {
      readonly type: "claims.named"
      readonly named: ReadonlyArray<{ readonly entry: string; readonly claim?: ResourceClaim | undefined }>
      readonly dropsEntry: boolean
    }
  | { readonly type: "claim.reserved"; readonly name: string; readonly uids: ReadonlyArray<string> }

const claimOf = ({ claims, pod }: View, entry: ClaimEntry): ResourceClaim | undefined =>
  claimFor(pod, entry, (key) => claims.find((claim) => keyOf(claim) === key))

const entryNameOf = ({ metadata }: ResourceClaim): string | undefined => metadata.annotations?.[entryAnnotation]

const isGeneratedFor = (pod: Pod, entry: string, claim: ResourceClaim): boolean =>
  owningPodOf(claim)?.uid === pod.metadata.uid && entryNameOf(claim) === entry

const templateOf = ({ templates }: View, entry: ClaimEntry | undefined): ResourceClaimTemplate | undefined =>
  templates.find(({ metadata }) => metadata.name === entry?.resourceClaimTemplateName)

const openEntries = (view: View): ReadonlyArray<ClaimEntry> =>
  entriesOf(view.pod).filter((entry) => entry.resourceClaimTemplateName !== undefined && !claimOf(view, entry))

const missingEntries = (view: View): ReadonlyArray<ClaimEntry> =>
  openEntries(view).filter(({ name }) => !view.claims.some((claim) => isGeneratedFor(view.pod, name, claim)))

const followsTemplate = (view: View, claim: ResourceClaim): boolean => {
  const entry = entriesOf(view.pod).find(({ name }) => name === entryNameOf(claim))
  const template = templateOf(view, entry)?.spec
  if (template === undefined || !equal(template.spec, claim.spec)) return false
  return (["labels", "annotations"] as const).every((part) =>
    Object.entries(template.metadata?.[part] ?? {}).every(
      ([key, value]) => key === entryAnnotation || claim.metadata[part]?.[key] === value
    )
  )
}

const dueReservation = (view: View): ReadonlyArray<Work<Write>> => {
  const { pod } = view
  const claims = entriesOf(pod).map((entry) => claimOf(view, entry))
  const takesPod = (claim: ResourceClaim | undefined): claim is ResourceClaim =>
    claim !== undefined && !hasDeletionTimestamp(claim) && consumersOf(claim).length < consumers_max
  if (!pod.spec.nodeName || !claims.every(takesPod)) return []
  const claim = claims.find((one) => one.status.allocation !== undefined && !isReservedFor(one, pod))
  if (claim === undefined) return []
  return [{ name: "reservation", write: "claim.reserved", detail: `${claim.metadata.name} is not reserved for it` }]
}

const due = (view: View): ReadonlyArray<Work<Write>> => {
  if (hasDeletionTimestamp(view.pod) || isOver(view.pod)) return []
  const missing = missingEntries(view)
  if (missing.some((entry) => templateOf(view, entry) === undefined)) return []
  if (missing.length > 0) {
    return [{ name: "creation", write: "claim.created", detail: `its entry ${missing[0]!.name} has no ResourceClaim` }]
  }
  const [open] = openEntries(view)
  if (open === undefined) return dueReservation(view)
  return [{ name: "naming", write: "claims.named", detail: `its status does not name the claim of ${open.name}` }]
}

const chart = decisionChart<View, Write>({
  view: {
    pod: "The pod.",
    claims: "The ResourceClaims that the pod names or owns, including those that the controller has just created.",
    templates: "The ResourceClaimTemplates that the pod names."
  },
  writes: {
    "claim.created": "Creates the ResourceClaim event.claim.",
    "claims.named": `Changes the pod's status.resourceClaimStatuses. event.named has each new or changed entry, with the
      claim that it names if that has ever existed. event.dropsEntry is true if it removes an entry.`,
    "claim.reserved": "Adds the consumers with event.uids to status.reservedFor of the claim event.name."
  },
  work: {
    creation: "The pod is active, an entry is missing, and the template of each missing entry exists.",
    naming: "The pod is active, an entry is open, and none is missing.",
    reservation: `The pod is active and has a spec.nodeName. Each entry has its claim, which has no deletionTimestamp
      and fewer than 256 consumers. One of them has a status.allocation, and lacks the pod's uid in status.reservedFor.`
  },
  terms: {
    active: "The pod has no deletionTimestamp, and has neither Succeeded nor Failed.",
    entry: `An item of the pod's spec.resourceClaims, unless status.resourceClaimStatuses lists it without a
      resourceClaimName. Its claim is the one of its resourceClaimName. For an entry with a template, it is the one that
      the pod's status names, if the pod is that claim's controller.`,
    open: "An entry is open if it has a resourceClaimTemplateName, and context.claims lacks its claim.",
    generated: `A claim is generated for an entry if the pod is its controller, and its annotation
      resource.kubernetes.io/pod-claim-name is the entry's name.`,
    missing: "An open entry is missing if none of context.claims is generated for it."
  },
  states: {
    terminating: {
      when: { requires: "the pod has a deletionTimestamp", holds: ({ pod }) => hasDeletionTimestamp(pod) },
      description: "The pod needs no more claims. The sync writes nothing."
    },
    live: {
      description: "The sync creates the missing claims and names them. It reserves them for a pod that is bound.",
      allows: {
        "claim.created": {
          createsMissingClaim: {
            isMissing: {
              requires: "event.claim is generated for a missing entry",
              holds: (view, { claim }) => missingEntries(view).some(({ name }) => isGeneratedFor(view.pod, name, claim))
            },
            followsTemplate: {
              requires: "event.claim has the spec, the labels and the annotations that its entry's template gives",
              holds: (view, { claim }) => followsTemplate(view, claim)
            }
          }
        },
        "claims.named": {
          namesGeneratedClaims: {
            namesOwnClaims: {
              requires: "each item of event.named has a claim that is generated for its entry",
              holds: ({ pod }, { named }) =>
                named.every(({ claim, entry }) => claim && isGeneratedFor(pod, entry, claim))
            },
            keepsOtherEntries: { requires: "event.dropsEntry is false", holds: (_, { dropsEntry }) => !dropsEntry }
          }
        },
        "claim.reserved": {
          reservesForBoundPod: {
            isOwnClaim: {
              requires: "event.name is the claim of an entry, and event.uids has only the pod's uid",
              holds: (view, { name, uids }) =>
                equal(uids, [view.pod.metadata.uid]) &&
                entriesOf(view.pod).some((entry) => claimOf(view, entry)?.metadata.name === name)
            },
            mayRun: {
              requires: "the pod has a spec.nodeName, and has neither Succeeded nor Failed",
              holds: ({ pod }) => Boolean(pod.spec.nodeName) && !isOver(pod)
            }
          }
        }
      }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
