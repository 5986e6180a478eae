/** The objects and claims that the cases of the volume binder share. */
import { create, type Fields, kept, named, type Steps } from "#harness/generate/sessions/steps.ts"
import { caseId, type Situation } from "#properties/cases/case.ts"
import { claimSpec, counted, own } from "#properties/cases/objects.ts"
import type { Counts } from "#properties/cases/outcomes.ts"
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { claim, claims, inPhase, volume, volumes } from "#properties/cases/components/storage/objects.ts"
import { bindCompleted, driver } from "#model/objects/volume-constants.ts"

export const storageClass = (volumeBindingMode: string): SessionStep =>
  create("storageclasses", named(caseId, { provisioner: driver, volumeBindingMode }))
export const boundTo = (volumeName = own("volume"), status: Fields = {}): Counts => [
  ...counted(claims, 1, {
    metadata: { annotations: { [bindCompleted]: "yes" } },
    spec: { volumeName },
    status: { phase: "Bound", ...status }
  }),
  ...counted(volumes, 1, {
    metadata: { name: volumeName },
    spec: { claimRef: { uid: {} } },
    status: { phase: "Bound" }
  })
]
export const staysUnbound = [...inPhase(claims, "Pending"), ...inPhase(volumes, "Available")]
export const volumeWith = (spec: Fields, metadata?: Fields): SessionStep => volume("1Gi", own("volume"), spec, metadata)
export const forClaim = (name: string): Fields => ({ claimRef: { namespace: caseId, name } })
export const ofAbsentDriver = { hostPath: null, csi: { driver: "absent.plimsoll.test", volumeHandle: caseId } }
/** The PVC passes over a smaller volume. */
export const takesLarge = (name: string, wanted: Fields, ofLarge: Fields, metadata?: Fields): Situation => ({
  name,
  given: [volume(), volume("5Gi", own("large"), { ...ofAbsentDriver, ...ofLarge }, metadata)],
  when: [claim(caseId, wanted)],
  ends: [...boundTo(own("large"), { capacity: { storage: "5Gi" } }), ...inPhase(volumes, "Available")]
})
export const unbound = (name: string, ...given: Steps): Situation => ({
  name,
  given,
  lasts_ms: 20_000,
  ends: staysUnbound
})
export const ofClaim = (uid = "{{claim.metadata.uid}}"): Fields => ({
  claimRef: { namespace: caseId, name: "data", uid }
})
export const annotated = (annotations: Fields, spec: Fields = {}): SessionStep =>
  create(claims, named("data", { spec: { ...claimSpec, storageClassName: caseId, ...spec } }, { annotations }))
export const naming = { volumeName: own("volume") }
export const isCompleted = { [bindCompleted]: "yes" }
/** The PVC is bound already when a second volume refers to it. */
export const secondVolume = (has: string, spec: Fields, annotations: Fields, outcome: Fields): Situation => ({
  name: `A second volume refers to a bound PVC, and ${has}`,
  given: [volume(), kept("claim", claim(caseId))],
  when: [volume("1Gi", own("second"), { ...ofAbsentDriver, ...ofClaim(), ...spec }, { annotations })],
  ends: [...boundTo(), ...counted(volumes, 1, { metadata: { name: own("second") }, ...outcome })]
})
