/** The state that all request handlers of one API server process share. Spec: model/api-server.ts. */
import type { Effect } from "effect"
import type { Admission } from "#impl/api-server/admission.ts"
import type { Base, Warn } from "#impl/api-server/base.ts"
import type { Catalogue } from "#impl/api-server/catalogue.ts"
import type { Gate } from "#impl/api-server/gate.ts"
import type { Allocation } from "#impl/api-server/services/allocation.ts"
import type { ApiFailed } from "#impl/api-server/status.ts"
import type { EtcdClient } from "#impl/api-server/etcd-client.ts"
import type { Journal } from "#impl/journal.ts"
import type { Request, ServerFrame } from "#impl/ports/api.ts"
import type { ServiceWebhooks, WebhookPort } from "#impl/ports/webhooks.ts"
import { externalWriter } from "#model/events/api-server.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Policy } from "#model/objects/rbac.ts"

/** The webhooks and admission policies of one write; see webhooks.ts. */
export interface RequestWebhooks {
  /** That of the request, or "". */
  readonly subresource: string
  inRequestVersion(object: ApiObject): Effect.Effect<ApiObject, ApiFailed>
  inStorageVersion(object: ApiObject): Effect.Effect<ApiObject, ApiFailed>
  /** Returns the object after the patches of the mutating webhooks, defaulted again. */
  mutate(object: ApiObject, old: ApiObject | undefined): Effect.Effect<ApiObject, ApiFailed>
  /** Calls the webhooks of these phases, and applies no patch. A deletion has no `object`, and a creation no `old`. */
  check(
    change: Readonly<Record<"object" | "old", ApiObject | undefined>>, phases?: ReadonlyArray<"mutating" | "validating">
  ): Effect.Effect<void, ApiFailed>
}

export interface ServerContext extends Base {
  readonly journal: Journal["Service"]
  readonly etcd: EtcdClient
  readonly admission: Admission
  readonly services: Allocation
  readonly gate: Gate
  readonly catalogue: Catalogue
  readonly webhookPort?: WebhookPort | undefined
  readonly serviceWebhooks?: ServiceWebhooks | undefined
  readonly webhookHosts?: ReadonlyArray<string> | undefined
  /** In the context of a write, the roles and bindings if RBAC is on. */
  readonly rbac?: Policy | undefined
  /** Present in the context of a client's write. */
  readonly warn?: Warn | undefined
  /** Present in the context of one request in which webhooks take part. */
  readonly webhooks?: RequestWebhooks | undefined
}

/** One request of one client. */
export interface Incoming<R extends Request = Request> {
  readonly id: number
  /** "<connection>/<request id>": names the request in the journal. */
  readonly entity: string
  readonly agent: string
  /** The process that sent it, with its incarnation. */
  readonly sender?: string | undefined
  readonly request: R
  /** On the process's monotonic clock. */
  readonly deadline_ms: number
  /** Collects the warnings of the response. */
  readonly warnings?: Array<string>
}

/** The storage through which a request writes, so that its commits name their writer and the request. */
export const storageFor = (
  { storage }: ServerContext, { agent, id, request, sender }: Incoming
): ServerContext["storage"] => {
  const writer = request.user === undefined ? agent : externalWriter + agent
  return storage.writtenBy(writer, sender && `${sender}.${id}`)
}

export const statusFrame = (id: number, failure: ApiFailed): ServerFrame =>
  ({ type: "status", id, status: failure.status })
