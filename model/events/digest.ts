/**
 * An order-sensitive digest of the events that a watch delivered. The server computes it from what it sends, and a
 * property from what it should have sent, so the trace needs no event per delivery.
 */
export type WatchEventType = "ADDED" | "MODIFIED" | "DELETED"

const codes: Readonly<Record<WatchEventType, number>> = { ADDED: 1, MODIFIED: 2, DELETED: 3 }

export const emptyDigest = 17

/** The digest after one more watch event. */
export const digested = (digest: number, type: WatchEventType, revision: number): number =>
  (Math.imul(digest, 31) + Math.imul(revision, 4) + codes[type]) >>> 0
