/**
 * client/rate-limit: a client limited by a token bucket (QPS and burst). A throttled request waits before its timeout
 * starts. Watches are not throttled.
 * Source: client-go rest/request.go tryThrottle, util/flowcontrol/throttle.go, v0.37.
 */
import { Effect } from "effect"
import { Client } from "#impl/client.ts"
import type { Process } from "#impl/ports.ts"
import { TokenBucket } from "#impl/work-queue.ts"

type Method = (...args: ReadonlyArray<unknown>) => Effect.Effect<unknown, unknown>

export const withRateLimit = (
  client: Client["Service"], process: Process["Service"], rate_per_s: number, burst: number
): Client["Service"] => {
  const bucket = new TokenBucket(rate_per_s, burst)
  const throttled = (method: Method): Method => (...args) => {
    const request = method(...args)
    return Effect.suspend(() => {
      const wait_ms = bucket.reserve(process.monotonic_ms())
      return wait_ms === 0 ? request : Effect.andThen(Effect.sleep(wait_ms), request)
    })
  }
  const { disconnect, watch, ...rest } = client
  const methods = Object.entries(rest).map(([name, method]) => [name, throttled(method as Method)])
  return Client.of({ ...Object.fromEntries(methods), disconnect, watch } as Client["Service"])
}
