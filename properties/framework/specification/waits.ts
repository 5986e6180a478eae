/** What several controllers may wait for before their deadline begins. */
import { retryBackoff } from "#properties/framework/exemptions.ts"
import type { History } from "#properties/framework/history.ts"
import type { Exemption } from "#properties/framework/property/kinds.ts"
import type { Postponement } from "#properties/framework/specification/component.ts"

export const awaitsResync: Exemption = {
  name: "awaits-resync",
  reason: "No event triggers a sync for such a change, so the controller finds it only at its next periodic pass."
}

/**
 * For a controller whose failed reads no event attributes to a subject. Its back-off, or its next pass, may end
 * `wait_ms` after it has caught up with the last fault that reached it.
 */
export const afterFailedReads = ({ able }: History, wait_ms: number): Postponement => ({
  exemption: retryBackoff,
  until_ms: able.caughtUp_ms("controller-manager") + wait_ms
})
