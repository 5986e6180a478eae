/** How the stand-ins for kubelets and operators send their requests. */
import { Effect } from "effect"
import { type ApiError, reasonOf } from "#impl/client/errors.ts"

const retry_ms = 500 // ASSUMED
const finalReasons: ReadonlySet<string> = new Set(["NotFound", "Conflict", "AlreadyExists", "Invalid"])

/** Repeats the request until the API server accepts it, or refuses it for good. */
export const untilAnswered = (
  request: () => Effect.Effect<unknown, ApiError>,
  every_ms = retry_ms
): Effect.Effect<void> =>
  Effect.gen(function* () {
    for (;;) {
      const result = yield* Effect.result(request())
      if (result._tag === "Success" || finalReasons.has(reasonOf(result.failure))) return
      yield* Effect.sleep(every_ms)
    }
  })
