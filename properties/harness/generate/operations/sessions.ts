/** Users send sessions of API requests. The sessions themselves are in sessions/. */
import { Effect } from "effect"
import * as fc from "fast-check"
import { Client } from "#impl/client.ts"
import { errorFromStatus } from "#impl/client/errors.ts"
import type { Request } from "#impl/ports/api.ts"
import type { OperationOf } from "#model/events/operations.ts"
import { notRefused } from "#model/events/operations/sessions.ts"
import { ownValue } from "#model/objects/own.ts"
import type { StatusReason } from "#model/objects/status.ts"
import { type Act, fields, type OperationKinds, type Scene } from "#harness/generate/operations/operation-kind.ts"
import { sessionsIn } from "#harness/generate/sessions.ts"
import { withSmallerObject } from "#harness/generate/sessions/created-objects.ts"

type Session = OperationOf<"api.session">
type Fields = Readonly<Record<string, unknown>>

/** Replaces each "{{NAME.PATH}}". `missing` receives those that the responses lack. */
export const resolved = (value: unknown, responses: Fields, missing: Array<string>): unknown => {
  if (Array.isArray(value)) return value.map((item) => resolved(item, responses, missing))
  if (typeof value === "object" && value !== null) {
    return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, resolved(item, responses, missing)]))
  }
  const path = typeof value === "string" ? /^\{\{(.+)\}\}$/.exec(value)?.[1] : undefined
  if (path === undefined) return value
  const found = path.split(".")
    .reduce<unknown>((part, key) => ownValue(part as Fields | undefined ?? {}, key), responses)
  if (found === undefined) missing.push(path)
  return found
}

const watch_ms = 2_000 // ASSUMED: long enough for the initial events and a few changes.
/** A watch stays open for a short time. Properties check its events at the server. */
const send = (client: Client["Service"], request: Request): Act<unknown> => {
  if (request.verb !== "watch") return client.send(request)
  const { resource, verb: _verb, ...options } = request
  return Effect.flatMap(client.watch(resource, options), ({ cancel }) => Effect.delay(Effect.sync(cancel), watch_ms))
}

const failWith = (reason: string, code: number): Act =>
  Effect.fail(errorFromStatus({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", code,
    reason: reason as StatusReason }))

const play = ({ isStrict = false, steps }: Session): Act => Effect.gen(function*() {
  const client = yield* Client
  const responses: Record<string, unknown> = {}
  for (const { after_ms, as, isInvalid, mayFail = isInvalid, request } of steps) {
    if (after_ms !== undefined) yield* Effect.sleep(after_ms)
    const missing: Array<string> = []
    const complete = resolved(request, responses, missing) as Request
    if (missing.length > 0 && isStrict) return yield* failWith("NotFound", 404)
    if (missing.length > 0) continue
    const result = yield* Effect.result(send(client, complete))
    if (result._tag === "Success" && isInvalid === true) return yield* failWith(notRefused, 200)
    if (result._tag === "Failure" && isStrict && mayFail !== true) return yield* result.failure
    if (as !== undefined) responses[as] = result._tag === "Success" ? result.success : undefined
  }
})

/** Without its second half, or without one step. */
const shorter = (session: Session): ReadonlyArray<Session> => {
  const { steps } = session
  return steps.length < 2 ? [] : [steps.slice(0, Math.ceil(steps.length / 2)),
    ...steps.map((_, i) => steps.toSpliced(i, 1))].map((fewer) => ({ ...session, steps: fewer }))
}

/** A strict session is a case of a suite. Its outcome holds only for its objects as they are. */
const simpler = (session: Session): ReadonlyArray<Session> => [
  ...shorter(session),
  ...session.isStrict === true ? [] : session.steps.flatMap((step, index) =>
    withSmallerObject(step).map((smaller) => ({ ...session, steps: session.steps.with(index, smaller) })))
]

const generate = (scene: Scene) => fc.constantFrom(...sessionsIn(scene)).chain(([topic, steps]) =>
  fields("api.session", { topic: fc.constant(topic), steps: steps(scene) }))

/** The likelihood is ASSUMED. Most sessions come from operation-sequences.ts, besides a run's other operations. */
export const sessionOperation: OperationKinds<"api.session"> =
  { "api.session": { weight: 1, likelihood: 0.25, generate, act: play, simpler } }
