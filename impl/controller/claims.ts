/** controller/claims: the PersistentVolumeClaims that a pod event affects. */
import type { Pod } from "#model/objects/pod.ts"
import { claimsOf } from "#model/objects/volume-constants.ts"

/** After a relist, a re-created pod appears as an update, so the previous pod's claims are affected too. */
export const claimsConcerned = (pod: Pod, before: Pod | undefined): ReadonlyArray<string> =>
  before === undefined || before.metadata.uid === pod.metadata.uid ? claimsOf(pod)
    : [...claimsOf(before), ...claimsOf(pod)]
