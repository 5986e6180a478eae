/** The planted near misses of the exemptions and the known defects. */
import { nearMisses as controllers } from "#properties/harness/dev/strength/near-misses/controllers.ts"
import type { NearMiss } from "#properties/harness/dev/strength/near-misses/near-miss.ts"

export const nearMisses: ReadonlyArray<NearMiss> = [...controllers]
