/** Time bounds that several properties share, derived from the model's limits. */
import { reflectorBackoff_max_ms } from "#model/limits/client.ts"
import { dialTimeout_ms } from "#model/limits/hardware.ts"
import { http2PingTimeout_ms, http2ReadIdle_ms, requestTimeout_ms } from "#model/limits.ts"

/** Allows for work queued ahead of a timer, a slow clock, and one or two requests. */
const slack_ms = 15_000 // ASSUMED

/** The time for the HTTP/2 keep-alive to detect a dead connection. */
export const noticed_ms = http2ReadIdle_ms + http2PingTimeout_ms
/** The time to detect a dead connection, dial again and send the requests that queued up. */
export const reconnected_ms = noticed_ms + dialTimeout_ms
/** A reflector's longest backoff; jitter can double it. */
export const relist_ms = 2 * reflectorBackoff_max_ms
/** If the next watch fails because its revision has expired, the reflector backs off once more before it lists. */
export const expiredRelist_ms = 2 * relist_ms
/** After this long without a fault, every informer is up to date. */
export const caughtUp_ms = reconnected_ms + relist_ms + slack_ms
/** After this long, work in flight during a fault has finished or timed out, and every component has observed it. */
export const settled_ms = noticed_ms + reflectorBackoff_max_ms + requestTimeout_ms + slack_ms
