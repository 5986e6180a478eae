/** The planted near misses of the exemptions and the known defects. */
import { nearMisses as cluster } from "#harness/dev/strength/near-misses/cluster.ts"
import { nearMisses as controllers } from "#harness/dev/strength/near-misses/controllers.ts"
import { nearMisses as kubelet } from "#harness/dev/strength/near-misses/kubelet.ts"
import type { NearMiss } from "#harness/dev/strength/near-misses/near-miss.ts"
import { nearMisses as scheduler } from "#harness/dev/strength/near-misses/scheduler.ts"

export const nearMisses: ReadonlyArray<NearMiss> = [...cluster, ...controllers, ...kubelet, ...scheduler]
