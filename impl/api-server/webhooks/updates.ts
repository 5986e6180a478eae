/** An update in which webhooks take part. They answer later, so the update starts again if the object has changed. */
import { Effect } from "effect"
import type { RequestWebhooks, ServerContext } from "#impl/api-server/context.ts"
import { ApiFailed, modified } from "#impl/api-server/status.ts"
import type { Decision } from "#impl/api-server/storage.ts"
import type { ApiObject, Resource } from "#model/kinds.ts"
import { scaleOf } from "#model/objects/scale.ts"
import { isStatus, type Status } from "#model/objects/status.ts"

export interface Update<Result> {
  readonly resource: Resource
  readonly namespace: string
  readonly name: string
  readonly deadline_ms: number
  /** Returns the requested object. */
  readonly make: (existing: ApiObject | undefined) => ApiObject | Status
  /** Absent if validation needs allocations, as that of a Service does. */
  readonly replace: ((existing: ApiObject | undefined, given: ApiObject) => Decision) | undefined
  /** Must refuse with what `check` returns for the object that it would replace. */
  readonly write: (
    given: ApiObject, decision: Decision | undefined, check: (current: ApiObject | undefined) => Status | undefined
  ) => Effect.Effect<Result, ApiFailed>
}

export const updateWithWebhooks = <Result>(
  context: ServerContext, hooks: RequestWebhooks, update: Update<Result>
): Effect.Effect<Result, ApiFailed> => Effect.gen(function*() {
  const { deadline_ms, make, name, namespace, replace, resource, write } = update
  const stored = yield* context.storage.find(resource, namespace, name, deadline_ms)
  const old = stored && (yield* hooks.inRequestVersion(stored))
  const made = make(old)
  if (isStatus(made)) return yield* new ApiFailed({ status: made })
  const paths = hooks.subresource === "scale" ? context.catalogue.of(resource, made).scale : undefined
  const given = paths === undefined ? yield* hooks.mutate(made, old) : made
  let decision = replace?.(old, given)
  if (decision?.type === "refuse") return yield* new ApiFailed({ status: decision.status })
  const object = decision?.type === "write" ? decision.object : given
  const asScale = (one: ApiObject): ApiObject => scaleOf(one, paths!) as unknown as ApiObject
  yield* paths === undefined ? hooks.check({ object, old }, ["validating"])
    : hooks.check({ object: asScale(object), old: asScale(old!) })
  if (decision?.type === "write") decision = { type: "write", object: yield* hooks.inStorageVersion(object) }
  const changed = modified(resource, name)
  return yield* write(given, decision, (current) =>
    current?.metadata.resourceVersion === stored?.metadata.resourceVersion ? undefined : changed).pipe(
    Effect.catchTag("ApiFailed", (failure) =>
      failure.status === changed ? updateWithWebhooks(context, hooks, update) : Effect.fail(failure)))
})
