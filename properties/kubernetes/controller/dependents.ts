/** Two allowances that the properties of several controllers share. */
import { requestTimeout_ms } from "#model/limits.ts"
import { longestPause_ms } from "#properties/framework/specification/staleness.ts"
import type { History } from "#properties/framework/history.ts"
import { sync_ms } from "#properties/framework/history/bounds.ts"
import { isNamespaceTerminating } from "#properties/framework/obstacles/creation.ts"
import type { Unless } from "#properties/framework/property.ts"

/**
 * True if a controller may not have known of a change at `changed_ms` when it wrote. A live GET precedes the write, and
 * each of the two requests may take until its timeout, or longer if a process was paused.
 */
export const isRace = (history: History, changed_ms: number, at_ms: number): boolean =>
  at_ms - changed_ms <= 2 * requestTimeout_ms + sync_ms + longestPause_ms(history, changed_ms, at_ms)

/** The API server refuses every creation in a namespace that is terminating. */
export const namespaceTerminating: Unless<{ readonly metadata: { readonly namespace?: string } }> = {
  name: "namespace-terminating",
  when: ({ metadata }, { history }) => isNamespaceTerminating(history, metadata.namespace)
}
