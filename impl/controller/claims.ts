/** controller/claims: which claims a change of a pod concerns. */
import type { Pod } from "#model/objects/pod.ts"
import { claimsOf } from "#model/objects/volume-words.ts"

/** After a list another pod of that name is shown as the same one: the claims of the former are free, too. */
export const claimsConcerned = (pod: Pod, before: Pod | undefined): ReadonlyArray<string> =>
  before === undefined || before.metadata.uid === pod.metadata.uid ? claimsOf(pod)
    : [...claimsOf(before), ...claimsOf(pod)]
