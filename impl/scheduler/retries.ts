/** Source: PatchPodStatus in pkg/scheduler/util/utils.go, v1.36. */
import { Effect } from "effect"
import type { ApiError } from "#impl/client/errors.ts"
import * as limits from "#model/limits/scheduler.ts"

type Request = () => Effect.Effect<unknown, ApiError>

const isTransient = ({ _tag }: ApiError): boolean => _tag === "Unreachable" || _tag === "Refused"

/** Retries transient failures, with a new request each time. */
export const withRetries = (request: Request, omitsRetry?: () => boolean): Effect.Effect<void, ApiError> =>
  Effect.gen(function* () {
    for (const wait_ms of limits.patchRetries_ms) {
      const result = yield* Effect.result(request())
      if (result._tag === "Success") return
      if (!isTransient(result.failure) || omitsRetry?.() === true) return yield* Effect.fail(result.failure)
      yield* Effect.sleep(wait_ms)
    }
    yield* request()
  })
