/** A sync that finds the claim of a scaled-down pod ends without a retry, and the claim's removal triggers no sync. */
import { claimKeys } from "#properties/kubernetes/controllers/stateful-set/claims.ts"
import { nameOf, startOf, type StatefulSet } from "#properties/kubernetes/controllers/stateful-set/pods.ts"
import { stuckRollbackPod } from "#properties/kubernetes/controllers/stateful-set/stuck-rollback.ts"
import type { History } from "#properties/framework/history.ts"
import { viewsSinceLastSync } from "#properties/known-defects/causes/last-sync.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const wasStale = (history: History, set: StatefulSet, claim: string): boolean =>
  viewsSinceLastSync(history, "statefulsets", set)
    .versions("persistentvolumeclaims", claim)
    .some((state) => state?.metadata.ownerReferences?.some(({ kind }) => kind === "Pod") === true)

const cause = (finding: Finding, history: History): boolean => {
  const { pods } = history.now
  const set = objectOf(finding, history, "statefulsets")
  if (set?.spec.persistentVolumeClaimRetentionPolicy?.whenScaled !== "Delete" || finding.field === "status")
    return false
  // The sync ends at a pod that is not Ready, before it reaches the missing one.
  if (stuckRollbackPod(set, pods.by("owner", set.metadata.uid)) !== undefined) return false
  return Array.from({ length: set.spec.replicas ?? 1 }, (_, index) => startOf(set) + index)
    .filter((ordinal) => pods.named(nameOf(set, ordinal)) === undefined)
    .flatMap((ordinal) => claimKeys(set, `${set.metadata.name}-${ordinal}`))
    .some((claim) => wasStale(history, set, claim))
}

export const claimRemovalNotSynced: KnownDefect = {
  name: "claim-removal-not-synced",
  says: "a StatefulSet that is scaled up before a scaled-down pod's claim is removed does not create the pod",
  requires: "With `whenScaled: Delete`, its last sync found the claim of a scaled-down pod",
  source: "pkg/controller/statefulset PodClaimIsStale",
  scenario: "examples/known-defects/claim-removal-not-synced.scenario.yaml",
  isSimulated: true,
  breaks: ["stateful-set.converges", "stateful-set.pods-managed-promptly"],
  cause
}
