/** Properties of generic ephemeral volumes. Those of the garbage collector cover the deletion of the claims. */
import { controllerOf } from "#model/controller.ts"
import { specification, templatesOf, type View, type Write } from "#model/controllers/ephemeral-volume.ts"
import { keyOf } from "#model/kinds.ts"
import type { PersistentVolumeClaim } from "#model/objects/persistent-volume-claim.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isManagersWrite, writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import { unlessObserved } from "#properties/kubernetes/controller/missed.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { type Property, sometimes } from "#properties/framework/property.ts"
import { cachedComponent } from "#properties/framework/specification/cached.ts"
import { allowed, prompt, settled } from "#properties/framework/specification/checks.ts"
import { unlessStarted } from "#properties/kubernetes/storage/absent.ts"

const part = "ephemeral-volume-controller"
const claimsOf = (pod: Pod): ReadonlyArray<string> => [...templatesOf(pod).keys()]

/** The keys of the pods that have an ephemeral volume whose claim has this name. */
const podsNaming = ({ metadata }: PersistentVolumeClaim, { pods }: Stored): ReadonlyArray<string> =>
  pods
    .by("namespace", metadata.namespace)
    .filter((pod) => claimsOf(pod).includes(metadata.name))
    .map(keyOf)

const ephemeralVolumeController = cachedComponent<View, Write>({
  name: "the ephemeral volume controller",
  part,
  queues: ["ephemeral_volume"],
  of: "pods",
  reads: ["pods", "persistentvolumeclaims"],
  reaction_ms: 0,
  specification,
  isSubject: ({ spec }: Pod) => spec.volumes?.some(({ ephemeral }) => ephemeral !== undefined) === true,
  viewOf: ({ persistentvolumeclaims }, pod: Pod) => ({
    pod,
    claims: claimsOf(pod).filter((name) => persistentvolumeclaims.named(`${pod.metadata.namespace}/${name}`))
  }),
  subjectsOf: { persistentvolumeclaims: podsNaming },
  writeOf: ({ change, object, resource }) =>
    resource === "persistentvolumeclaims" && change === "created"
      ? { type: "claim.created", claim: object as PersistentVolumeClaim }
      : undefined,
  madeFor: ({ claim }, { line }, history) => {
    const owner = controllerOf(claim)
    // A StatefulSet's claim gets its pod as the owner only later.
    if (owner?.kind === "Pod") return `${claim.metadata.namespace}/${owner.name}`
    // The rule checks the owner, so a claim without the right one must be found by its name.
    return isManagersWrite(history, line) ? podsNaming(claim, history.now)[0] : undefined
  },
  waits: (history) => (pod) => [
    ...unlessStarted(history),
    ...claimsOf(pod as Pod).flatMap((name) =>
      unlessObserved(history, part, "persistentvolumeclaims", `${pod.metadata.namespace}/${name}`)
    )
  ]
})

export const properties: ReadonlyArray<Property> = [
  allowed(ephemeralVolumeController, {
    id: "ephemeral-volume.claim-matches-template",
    says: "the claim of an ephemeral volume is named after the pod and the volume, and has its owner and template",
    needs: [writersAndFaults],
    conditions: { "claim.created": "all" }
  }),
  prompt(ephemeralVolumeController, {
    id: "ephemeral-volume.claim-created",
    says: "each ephemeral volume of a pod that is not terminating gets a claim within seconds",
    work: { creation: "claim.created" }
  }),
  settled(ephemeralVolumeController, {
    id: "ephemeral-volume.converges",
    says: "at quiescence each ephemeral volume of a pod that is not terminating has a claim",
    needs: [writersAndFaults]
  }),
  sometimes({
    id: "ephemeral-volume.mounted",
    says: "a pod mounts a generic ephemeral volume",
    each: "volume.mounted",
    while: ({ podUid, volume }, { now }) =>
      now.pods.known(podUid)?.spec.volumes?.some(({ ephemeral, name }) => ephemeral && name === volume) === true
  })
]
