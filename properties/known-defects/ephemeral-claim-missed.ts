/**
 * The ephemeral volume controller handles only an added pod and a PVC whose deletion its watch shows. After a new list,
 * an informer shows a pod's namesake as an update, and a deleted PVC as a tombstone.
 */
import { keyOf } from "#model/kinds.ts"
import { claimsOf } from "#model/objects/volume-constants.ts"
import type { History } from "#properties/framework/history.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const cause = (finding: Finding, history: History): boolean => {
  const { now, views } = history
  const pod = objectOf(finding, history, "pods")
  if (pod === undefined) return false
  const isNamesake = [...now.pods.history(keyOf(pod))].some(
    ({ object }) => object && views.mayHaveMissedDeletion("pods", object.metadata.uid)
  )
  const isTombstone = (key: string): boolean => {
    const claim = [...now.persistentvolumeclaims.history(key)].find(({ object }) => object)?.object
    if (claim === undefined || now.persistentvolumeclaims.named(key) !== undefined) return false
    return views.mayHaveMissedLastChange("persistentvolumeclaims", claim.metadata.uid)
  }
  return isNamesake || claimsOf(pod).some(isTombstone)
}

export const ephemeralClaimMissed: KnownDefect = {
  name: "ephemeral-claim-missed",
  says: "a pod never gets its ephemeral PVC if the PVC is deleted, or the pod replaces a namesake, between two lists",
  requires: "A fault delayed the controller at that change, and the controller has then listed again",
  source: "pkg/controller/volume/ephemeral onPVCDelete, enqueuePod",
  scenario: "examples/known-defects/ephemeral-claim-missed.scenario.yaml",
  isSimulated: false,
  components: ["ephemeral-volume-controller"],
  breaks: ["ephemeral-volume.claim-created", "ephemeral-volume.converges"],
  cause
}
