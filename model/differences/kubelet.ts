/** The differences of the kubelet. */
import type { Difference } from "#model/differences/difference.ts"

export const kubeletDifferences: ReadonlyArray<Difference> = []
