/**
 * Properties of the API server: stored objects, lists and watches, and readiness.
 * Invariants 14 to 30, 47 and 81 of model/invariants.ts.
 */
import { lastStateProperties } from "#properties/kubernetes/api-server/last-state.ts"
import { namespaceProperties } from "#properties/kubernetes/api-server/namespaces.ts"
import { objectProperties } from "#properties/kubernetes/api-server/objects.ts"
import { order } from "#properties/kubernetes/api-server/order.ts"
import { priorityFollowsClass } from "#properties/kubernetes/api-server/priorities.ts"
import { requestProperties } from "#properties/kubernetes/api-server/requests.ts"
import { serviceProperties } from "#properties/kubernetes/api-server/services.ts"
import { resetNeedsCompaction } from "#properties/kubernetes/api-server/relists.ts"
import { servingProperties } from "#properties/kubernetes/api-server/serving.ts"
import { noRequestsAfterShutdown } from "#properties/kubernetes/api-server/shutdown.ts"
import { leadsTo, type Property, sharing, sometimes, type Traits } from "#properties/framework/property.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { dialTimeout_ms } from "#model/limits/hardware.ts"
import { customResourceProperties } from "#properties/kubernetes/api-server/custom-resources.ts"
import { slack_ms } from "#properties/framework/history/bounds.ts"
import { ownEndpointsPublished } from "#properties/kubernetes/api-server/own-endpoints.ts"

const readiness = leadsTo({ id: "api-server.becomes-ready",
  says: "an API server that has started, or has lost etcd, eventually becomes ready",
  trust: { taken: "that it started and is ready: its machine reports the first; it serves nothing earlier, and the "
    + "core must work" },
  each: ["apiServer.started", "apiServer.becameUnready"], until: ["apiServer.becameReady", "process.terminating"],
  // It dials etcd, and lists every resource. A list whose response the last fault has lost must first time out.
  within_ms: dialTimeout_ms + requestTimeout_ms + 2 * slack_ms })

const reached: ReadonlyArray<Property> = [
  sometimes({ id: "api-server.request-retried-after-delay", says: "a request is told to retry later, and is retried",
    each: "request.sent", recalls: ["request.postponed"], while: (_, { last }) =>
      last("request.postponed") !== undefined }),
  sometimes({ id: "api-server.unready-without-etcd", says: "an API server becomes unready",
    each: "apiServer.becameUnready" }),
  sometimes({ id: "api-server.write-conflict", says: "a conditional write fails with a conflict",
    each: "write.refused", while: ({ reason }) => reason === "Conflict" }),
  sometimes({ id: "api-server.conditional-write-succeeded", says: "a conditional write succeeds",
    each: "write.done", recalls: ["write.requested"],
    while: (_, { last }) => (last("write.requested")?.event.expected ?? 0) > 0 }),
  sometimes({ id: "api-server.write-outcome-unknown",
    says: "an API server does not learn the outcome of a write to etcd",
    each: ["write.outcomeUnknown", "kv.returned"],
    while: (event) => event.type !== "kv.returned" || event.outcome === "unknown" }),
  sometimes({ id: "api-server.delete-with-uid-precondition", says: "a delete carries a UID precondition",
    each: "write.requested", while: ({ uid, verb }) => verb === "delete" && uid !== "" }),
  sometimes({ id: "api-server.finalizers-delayed-removal",
    says: "an update removes the last finalizer of a terminating object", each: "finalizers.emptied" }),
  sometimes({ id: "api-server.watch-cache-switched-member",
    says: "a watch cache resumes its etcd watch", each: "watchCache.resumed" }),
  sometimes({ id: "api-server.watch-expired", says: "a watch is rejected because its resourceVersion is too old",
    each: "serverWatch.refused", while: ({ reason }) => reason === "Expired" }),
  sometimes({ id: "api-server.consistent-list-from-cache", says: "a consistent list is served from the watch cache",
    each: "read.served", recalls: ["read.requested"],
    while: ({ source }, { last }) => source === "cache" && last("read.requested")?.event.mode === "consistent" }),
  sometimes({ id: "api-server.watch-delivered-changes", says: "a watch reports that it delivered changes",
    each: "serverWatch.bookmarked", while: ({ events }) => events > 0 })
]

const traits: Traits = { checkedWith: "api-server" }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  ...objectProperties, ...lastStateProperties, ...namespaceProperties, ...serviceProperties,
  ...servingProperties, ...customResourceProperties, ...order, noRequestsAfterShutdown, readiness, priorityFollowsClass,
  ...requestProperties, resetNeedsCompaction, ownEndpointsPublished, ...reached
])
