/** The API of the simulated cloud, for a process that replaces the cloud controller manager: POST /plimsoll/cloud. */
import { Result, Schema } from "effect"
import { failure, methodNotAllowed } from "#impl/api-server/status.ts"
import type { Call, Reply } from "#impl/http/call.ts"
import { invalidRequest, Refusal } from "#impl/http/refusals.ts"
import type { Request } from "#impl/ports/api.ts"
import { cloudCallResource } from "#impl/ports/cloud.ts"

const name = Schema.String
const hosts = Schema.Array(Schema.String)

/** The calls of model/objects/cloud.ts that the cloud controllers make. */
const ControllerCall = Schema.Union([
  Schema.Struct({ verb: Schema.Literals(["getInstance", "getBalancer", "deleteBalancer", "deleteRoute"]), name }),
  Schema.Struct({ verb: Schema.Literals(["listInstances", "listRoutes"]) }),
  Schema.Struct({
    verb: Schema.tag("ensureBalancer"),
    name,
    ports: Schema.Array(Schema.Struct({ port: Schema.Int, nodePort: Schema.Int })),
    hosts,
    check: Schema.optionalKey(Schema.Int)
  }),
  Schema.Struct({ verb: Schema.tag("setBalancerHosts"), name, hosts }),
  Schema.Struct({
    verb: Schema.tag("createRoute"),
    route: Schema.Struct({ name, node: Schema.String, range: Schema.String })
  })
])

const forward = async ({ backend, body, client, user }: Call): Promise<Reply> => {
  const decoded = Schema.decodeUnknownResult(ControllerCall)(await body())
  if (Result.isFailure(decoded)) throw invalidRequest(`the body is no call to the cloud: ${decoded.failure.message}`)
  const request = { verb: "create", resource: cloudCallResource, namespace: "", object: decoded.success, user }
  const result = await backend.send(client, request as unknown as Request).result
  if (result.type !== "object") throw new Refusal(failure(503, "ServiceUnavailable", "the cloud has not answered"))
  return { code: 200, object: result.object }
}

/** Returns undefined for any other path. Throws Refusal. */
export const cloudCallAt = (call: Call): Promise<Reply> | undefined => {
  if (call.path !== "/plimsoll/cloud") return undefined
  if (call.method !== "POST") throw new Refusal(methodNotAllowed)
  return forward(call)
}
