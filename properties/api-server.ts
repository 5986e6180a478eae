/**
 * Properties of the API server: stored objects, lists and watches, and readiness.
 * Invariants 14 to 30, 47 and 81 of model/invariants.ts.
 */
import { lastStateProperties } from "#properties/api-server/last-state.ts"
import { namespaceProperties } from "#properties/api-server/namespaces.ts"
import { objectProperties } from "#properties/api-server/objects.ts"
import { order } from "#properties/api-server/order.ts"
import { serviceProperties } from "#properties/api-server/services.ts"
import { servingProperties } from "#properties/api-server/serving.ts"
import { always, leadsTo, type Obligation, type Property, sometimes } from "#properties/property.ts"

/** Allows for dials, four lists and their retries after etcd has a leader again; ASSUMED generous. */
const ready_ms = 60_000

const isEnd = (type: string): boolean =>
  type === "process.terminating" || type === "process.crashed" || type === "process.stopped"

const readiness = leadsTo("api-server.becomes-ready",
  "an API server that has started, or has lost etcd, eventually becomes ready", [], () => {
    const starting = new Map<string, Obligation>()
    return {
      line: ({ actor, at_ms, entity, event, seq }) => {
        if (event.type === "apiServer.started" || event.type === "apiServer.becameUnready") {
          starting.set(actor, { entity: actor, since_ms: at_ms, within_ms: ready_ms, seq, by: actor })
        } else if (event.type === "apiServer.becameReady") starting.delete(actor)
        else if (isEnd(event.type)) starting.delete(entity)
      },
      open: () => starting.values()
    }
  }, ["apiServer.", "process."])

/** A request in the same instant was already accepted. The machine reports the signal, whatever the server does. */
const closed = always("api-server.no-requests-after-shutdown",
  "an API server that received SIGTERM begins no new read or write", [], () => {
    const since_ms = new Map<string, number>()
    return ({ actor, at_ms, entity, event }) => {
      if (event.type === "process.terminating") since_ms.set(event.process, at_ms)
      else if (event.type === "apiServer.draining") since_ms.set(actor, since_ms.get(actor) ?? at_ms)
      else if (event.type === "apiServer.started") since_ms.delete(actor)
      else if (at_ms > (since_ms.get(actor) ?? Infinity)) return `${actor} began ${event.type} ${entity} after SIGTERM`
      return undefined
    }
  }, ["process.terminating", "apiServer.started", "apiServer.draining", "read.requested", "write.requested"])

const reached: ReadonlyArray<Property> = [
  sometimes("api-server.request-retried-after-delay", "a request is told to retry later, and is retried", () => {
    const postponed = new Set<string>()
    return ({ actor, entity, event }) => {
      if (event.type === "request.postponed") postponed.add(`${actor} ${entity}`)
      return event.type === "request.sent" && postponed.has(`${actor} ${entity}`)
    }
  }, ["request.postponed", "request.sent"]),
  sometimes("api-server.unready-without-etcd", "an API server that cannot read from etcd becomes unready",
    () => ({ event }) =>
      event.type === "apiServer.becameUnready",
      ["apiServer.becameUnready"]),
  sometimes("api-server.write-conflict", "a conditional write fails with a conflict", () => ({ event }) =>
    event.type === "write.refused" && event.reason === "Conflict", ["write.refused"]),
  sometimes("api-server.conditional-write-succeeded", "a conditional write succeeds", () => {
    const conditional = new Set<string>()
    return ({ actor, entity, event }) => {
      if (event.type === "write.requested" && event.expected > 0) conditional.add(`${actor} ${entity}`)
      return event.type === "write.done" && conditional.delete(`${actor} ${entity}`)
    }
  }, ["write."]),
  sometimes("api-server.write-outcome-unknown", "an API server does not learn the outcome of a write to etcd",
    () => ({ event }) => event.type === "write.outcomeUnknown"
      || (event.type === "kv.returned" && event.outcome === "unknown"), ["write.outcomeUnknown", "kv.returned"]),
  sometimes("api-server.delete-with-uid-precondition", "a delete carries a UID precondition", () => ({ event }) =>
    event.type === "write.requested" && event.verb === "delete" && event.uid !== "", ["write.requested"]),
  sometimes("api-server.finalizers-delayed-removal", "finalizers delay the removal of an object and are then removed",
    () => ({ event }) => event.type === "finalizers.emptied",
    ["finalizers."]),
  sometimes("api-server.watch-cache-switched-member",
    "a watch cache switches to another etcd member after its stream fails", () => ({ event }) =>
      event.type === "watchCache.resumed", ["watchCache.resumed"]),
  sometimes("api-server.watch-expired", "a watch is rejected because its resourceVersion is too old",
    () => ({ event }) =>
      event.type === "serverWatch.refused" && event.reason === "Expired", ["serverWatch.refused"]),
  sometimes("api-server.consistent-list-from-cache", "a consistent list is served from the watch cache", () => {
    const consistent = new Set<string>()
    return ({ actor, entity, event }) => {
      if (event.type === "read.requested" && event.mode === "consistent") consistent.add(`${actor} ${entity}`)
      return event.type === "read.served" && consistent.delete(`${actor} ${entity}`) && event.source === "cache"
    }
  }, ["read."]),
  sometimes("api-server.watch-delivered-changes", "a watch reports that it delivered changes", () => ({ event }) =>
    event.type === "serverWatch.bookmarked" && event.events > 0, ["serverWatch.bookmarked"])
]

export const properties: ReadonlyArray<Property> = [
  ...objectProperties, ...lastStateProperties, ...namespaceProperties, ...serviceProperties,
  ...servingProperties, ...order, closed,
  readiness, ...reached
]
