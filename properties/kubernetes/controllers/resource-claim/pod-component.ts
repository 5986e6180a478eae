/** Connects the rules for the sync of a pod to the facts of a run. */
import { specification, type View, type Write } from "#model/controllers/resource-claim/pod-decision.ts"
import { keyOf } from "#model/kinds.ts"
import {
  deviceClaimsOf,
  hasDeviceClaims,
  owningPodOf,
  type ResourceClaim,
  type ResourceClaimTemplate
} from "#model/objects/devices.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import { unlessObserved } from "#properties/kubernetes/controller/missed.ts"
import { statusChangeOf, uidsOf } from "#properties/framework/claim-changes.ts"
import type { History } from "#properties/framework/history.ts"
import { cachedComponent, type Commit } from "#properties/framework/specification/cached.ts"

export const part = "resourceclaim-controller"

const concerns = (pod: Pod, claim: ResourceClaim): boolean =>
  owningPodOf(claim)?.uid === pod.metadata.uid || deviceClaimsOf(pod).includes(keyOf(claim))

const usesTemplate = ({ spec }: Pod, { metadata }: ResourceClaimTemplate): boolean =>
  spec.resourceClaims?.some((entry) => entry.resourceClaimTemplateName === metadata.name) === true

const statusWrite = (before: Pod, after: Pod, { now }: History): Write | undefined => {
  const earlier = before.status.resourceClaimStatuses ?? []
  const current = after.status.resourceClaimStatuses ?? []
  const changed = current.filter((entry) => !earlier.some((old) => equal(old, entry)))
  const dropsEntry = earlier.some(({ name }) => current.every((entry) => entry.name !== name))
  if (changed.length === 0 && !dropsEntry) return undefined
  const named = changed.map(({ name, resourceClaimName }) => {
    const versions = [...now.resourceclaims.history(`${after.metadata.namespace}/${resourceClaimName}`)]
    const claims = versions.flatMap(({ object }) => object ?? [])
    return { entry: name, claim: claims.find(owningPodOf) ?? claims[0] }
  })
  return { type: "claims.named", named, dropsEntry }
}

const writeOf = (commit: Commit, history: History): Write | undefined => {
  const { change, object, previous, resource } = commit
  if (resource === "pods") return previous && statusWrite(previous as Pod, object as Pod, history)
  if (resource !== "resourceclaims") return undefined
  if (change === "created") return { type: "claim.created", claim: object as ResourceClaim }
  const { added } = statusChangeOf(commit)
  return added.length === 0 ? undefined : { type: "claim.reserved", name: object.metadata.name, uids: uidsOf(added) }
}

export const podSyncs = cachedComponent<View, Write>({
  name: "the ResourceClaim controller",
  decides: "pod",
  part,
  queues: ["resource_claim_pod"],
  of: "pods",
  reads: ["pods", "resourceclaims", "resourceclaimtemplates"],
  reaction_ms: 0,
  specification,
  isSubject: hasDeviceClaims,
  viewOf: ({ resourceclaims, resourceclaimtemplates }, pod: Pod) => ({
    pod,
    claims: resourceclaims.by("namespace", pod.metadata.namespace).filter((claim) => concerns(pod, claim)),
    templates: resourceclaimtemplates.by("namespace", pod.metadata.namespace).filter((one) => usesTemplate(pod, one))
  }),
  subjectsOf: {
    resourceclaims: (claim, { pods }) =>
      pods
        .by("namespace", claim.metadata.namespace)
        .filter((pod) => concerns(pod, claim))
        .map(keyOf),
    resourceclaimtemplates: (template, { pods }) =>
      pods
        .by("namespace", template.metadata.namespace)
        .filter((pod) => usesTemplate(pod, template))
        .map(keyOf)
  },
  writeOf,
  madeFor: (write, commit) => {
    if (write.type === "claims.named") return keyOf(commit.object)
    const pod = write.type === "claim.created" ? owningPodOf(write.claim) : statusChangeOf(commit).added[0]
    return `${commit.object.metadata.namespace}/${pod?.name}`
  },
  readsFor: (_, { type }) => (type === "claim.created" ? { resourceclaims: { withOwnWrites: true } } : {}),
  waits: (history) => (pod) =>
    deviceClaimsOf(pod as Pod).flatMap((key) => unlessObserved(history, part, "resourceclaims", key))
})
