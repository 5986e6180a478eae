/**
 * A fault on single requests: those of a client to an API server, or those of an API server to etcd. Other requests on
 * the same connection are unaffected.
 *
 * The fault waits from `at_ms` on, and is injected when the `nth` matching request is sent. Its events name the
 * process, verb and resource of that request. If no such request is sent before the safety phase ends, it has no event.
 */
import { Schema } from "effect"
import { lasting } from "#model/events/faults/fields.ts"

export const requestOutcomes = ["error", "refused", "throttled", "conflict", "timeout", "lost", "stall"] as const
export const requestVerbs =
  ["get", "list", "watch", "create", "update", "patch", "delete", "deletecollection"] as const

export const requestFaults = [
  /**
   * `process`: the client, or a component ("kubelet", "user") for any of its processes. For "api-server" the requests
   * are those to etcd, with the verb of their effect on the key. `resource` may name a subresource, as in
   * "pods/status". Without `verb`, any verb matches; without `resource`, any resource but Leases. With
   * `namespace`, only a client's requests in that namespace match.
   *
   * `outcome`:
   * - "error": 500, without effect. etcd reports that it has no leader.
   * - "refused": the connection is refused, so the request is never sent. Not for etcd.
   * - "throttled": 429 with Retry-After, as from API Priority and Fairness. Not for etcd.
   * - "conflict": another client annotates the object first, so the server responds with 409. It matches only requests
   *   that are conditional on a resourceVersion. Not for etcd.
   * - "timeout": the request takes effect, but the response is 504, or etcd's timeout error.
   * - "lost": the request takes effect, and no response arrives.
   * - "stall": the request is held for `duration_ms` while later ones pass. It is dropped if its client gives up.
   *
   * Except with "stall", further matching requests of that process have the same outcome for `duration_ms`.
   */
  Schema.Struct({ ...lasting, type: Schema.tag("request.fail"), process: Schema.String,
    verb: Schema.optionalKey(Schema.Literals(requestVerbs)), resource: Schema.optionalKey(Schema.String),
    namespace: Schema.optionalKey(Schema.String), nth: Schema.Number, outcome: Schema.Literals(requestOutcomes) })
] as const
