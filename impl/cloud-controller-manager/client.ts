/** cloud-controller-manager/client: a client for the cloud API that opens one connection per call, and records it. */
import { Effect } from "effect"
import { CurrentSync } from "#impl/client/current-sync.ts"
import { Journal, journalOf } from "#impl/journal.ts"
import { type Cloud, type CloudAnswer, type CloudCall, CloudFailed } from "#impl/ports/cloud.ts"
import { Network, Process } from "#impl/ports.ts"
import { callTimeout_ms } from "#model/limits/cloud-provider.ts"

const failed = (reason: CloudFailed["reason"]): CloudFailed => new CloudFailed({ reason })

/** Returns the function that makes any call. A refusal is an answer. */
export const makeCloudCall = Effect.fnUntraced(function*(endpoint: string) {
  const network = yield* Network
  const process = yield* Process
  const journal = yield* Journal
  let calls = 0
  const send = (request: CloudCall): Effect.Effect<CloudAnswer, CloudFailed> => Effect.gen(function*() {
    const connection = yield* Effect.mapError(network.dial(endpoint), () => failed("unreachable"))
    const response = process.cell<CloudAnswer, CloudFailed>()
    const giveUp = (): void => response.isDone ? undefined : response.fail(failed("unknown"))
    connection.handle({
      frame: (frame: CloudAnswer) => response.isDone ? undefined : response.succeed(frame), closed: giveUp
    })
    connection.send(request, request.verb)
    const timer = process.after(callTimeout_ms, giveUp)
    return yield* Effect.ensuring(response.await, Effect.sync(() => {
      timer.cancel()
      connection.close()
    }))
  })
  return (request: CloudCall): Effect.Effect<CloudAnswer, CloudFailed> => Effect.flatMap(CurrentSync, (sync) => {
    const record = journalOf(journal, "cloud-controller-manager.call", `${process.incarnation}.call-${++calls}`)
    record({ type: "cloudCall.sent", call: request, ...sync && { sync } }, "waiting")
    return send(request).pipe(
      Effect.tap((response) => Effect.sync(() => record({ type: "cloudCall.ended", response }, "ended"))),
      Effect.tapError(({ reason }) => Effect.sync(() =>
        record({ type: "cloudCall.ended", response: { type: "failed", reason } }, "ended"))))
  })
})

export const makeCloud = Effect.fnUntraced(function*(endpoint: string) {
  const call = yield* makeCloudCall(endpoint)
  const callFor = <Type extends CloudAnswer["type"]>(request: CloudCall, type: Type) =>
    Effect.flatMap(call(request), (response) => response.type === type
      ? Effect.succeed(response as Extract<CloudAnswer, { readonly type: Type }>)
      : Effect.fail(failed(response.type === "failed" ? response.reason : "unknown")))
  return {
    instance: (name) => Effect.catch(
      Effect.map(callFor({ verb: "getInstance", name }, "instances"), ({ instances }) => instances[0]),
      (error) => error.reason === "NotFound" ? Effect.succeed(undefined) : Effect.fail(error)),
    instances: Effect.map(callFor({ verb: "listInstances" }, "instances"), ({ instances }) => instances),
    groups: Effect.map(callFor({ verb: "listGroups" }, "groups"), ({ groups }) => groups),
    resize: (group, size) => Effect.asVoid(callFor({ verb: "resizeGroup", group, size }, "done")),
    balance: (balancerSpec) => Effect.map(callFor({ verb: "ensureBalancer", ...balancerSpec }, "balancer"),
      ({ balancer }) => balancer.ip),
    unbalance: (name) => Effect.asVoid(callFor({ verb: "deleteBalancer", name }, "done")),
    routes: Effect.map(callFor({ verb: "listRoutes" }, "routes"), ({ routes }) => routes),
    route: (route) => Effect.asVoid(callFor({ verb: "createRoute", route }, "done")),
    unroute: (name) => Effect.asVoid(callFor({ verb: "deleteRoute", name }, "done")),
    remove: (id) => Effect.asVoid(callFor({ verb: "deleteInstance", id }, "done"))
  } satisfies Cloud["Service"]
})
