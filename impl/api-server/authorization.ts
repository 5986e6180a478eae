/**
 * Authorizes the requests of users by the roles and bindings in the watch caches.
 *
 * Source: apiserver endpoints/request/requestinfo.go, endpoints/handlers/{update,patch}.go, v1.36.
 * Deviates: The authorizer uses a dry run to see whether a write would create its object or escalate privileges. So any
 * other error comes before Forbidden, and a change between the dry run and the write is not noticed.
 * (row client-requests)
 */
import { Effect } from "effect"
import type { Base } from "#impl/api-server/base.ts"
import { keyFor } from "#impl/api-server/codec.ts"
import type { Incoming } from "#impl/api-server/context.ts"
import { ApiFailed } from "#impl/api-server/status.ts"
import type { Request, ServerFrame } from "#impl/ports/api.ts"
import type { Resource } from "#model/kinds.ts"
import { builtInKind } from "#model/kinds/catalogue.ts"
import {
  denialOf, isPrivileged, type Policy, rbacResources, type Requester, type ResourceAction, type Role, selectedName
} from "#model/objects/rbac.ts"
import { escalationOf } from "#model/objects/rbac/escalation.ts"
import type { Status } from "#model/objects/status.ts"

type Response = Effect.Effect<ServerFrame | undefined, ApiFailed>

export const actionOf = (request: Request): ResourceAction => {
  const [resource = "", ...domain] = request.resource.split(".")
  const name = "name" in request ? request.name : ""
  return {
    verb: request.verb, group: builtInKind(request.resource)?.group ?? domain.join("."), resource,
    subresource: ("subresource" in request ? request.subresource : undefined) ?? "",
    // A namespace counts as being in itself.
    namespace: request.resource === "namespaces" ? name : request.namespace ?? "",
    name: request.verb === "list" || request.verb === "watch" ? selectedName(request.fieldSelector) : name
  }
}

const reject = (status: Status): Response => Effect.fail(new ApiFailed({ status }))

export class Authorization {
  readonly #storage: Base["storage"]
  readonly policy: Policy

  constructor({ cachers, storage }: Base) {
    this.#storage = storage
    this.policy = {
      all: (resource) => cachers[resource as Resource].cache.list({ index: undefined, matches: () => true }),
      get: (resource, key) => cachers[resource as Resource].cache.get(keyFor(resource as Resource, "", key))
    }
  }

  /** Passes the request to `handle` if its user may make it. */
  guard(incoming: Incoming, handle: (incoming: Incoming) => Response): Response {
    const { deadline_ms, request } = incoming
    const user: Requester | undefined = request.user
    if (user === undefined || isPrivileged(user)) return handle(incoming)
    const action = user.requested ?? actionOf(request)
    const denial = denialOf(this.policy, user, action)
    if (denial !== undefined) return reject(denial)
    const { resource, verb } = request
    if ((verb !== "create" && verb !== "update" && verb !== "patch") || action.subresource !== "") {
      return handle(incoming)
    }
    const grants = rbacResources.some((one) => one === resource as string)
    const creationDenial = verb === "create" ? undefined : denialOf(this.policy, user, { ...action, verb: "create" })
    if (!grants && creationDenial === undefined) return handle(incoming)
    return Effect.gen({ self: this }, function*() {
      const existing = verb === "create" ? undefined
        : yield* this.#storage.find(resource, request.namespace, request.name, deadline_ms)
      if (!grants && existing !== undefined) return yield* handle(incoming)
      const trial = yield* handle({ ...incoming, request: { ...request, dryRun: true } })
      if (trial?.type !== "object") return trial
      const status = (trial.code === 201 ? creationDenial : undefined) ?? (!grants ? undefined
        : escalationOf(this.policy, user, action, trial.object as unknown as Role, existing as Role | undefined))
      return yield* status === undefined ? handle(incoming) : reject(status)
    })
  }
}
