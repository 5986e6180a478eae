/** Ordering rules of an API server: its start, its watch caches, the requests that it serves and its etcd requests. */
import { waitForRevision_ms } from "#model/limits/api-server.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { resources } from "#model/kinds.ts"
import { after, atOnce, inTime, keyed } from "#properties/framework/order.ts"
import { anywhere, clockLeeway, itself, processOf } from "#properties/framework/order/keys.ts"
import { always, satisfied, simulatorOnly, type Property } from "#properties/framework/property.ts"

/**
 * A malformed request, invalid DeleteOptions and the deletion of a protected namespace are refused before storage is
 * read. Source: apiserver endpoints/handlers/{update,delete}.go; admission/plugin/namespace/lifecycle.
 */
const needsNoRead = (verb: string | undefined, reason: string): boolean =>
  reason === "BadRequest" || (verb === "delete" && (reason === "Invalid" || reason === "Forbidden"))

/** A custom monitor, for speed: etcd responses make up half of a run's events. */
const responsesFollowEtcd = simulatorOnly(always("api-server.write-response-matches-etcd",
  "an API server responds to a well-formed write only in an instant in which etcd or a webhook has answered", [],
  () => {
    /** The verb of the write that began last. A refusal that needs no read follows at once. */
    let verb: string | undefined
    const returned_ms = new Map<string, number>()
    /** The processes that were paused in that instant, which continues when they resume. */
    const held = new Set<string>()
    return ({ actor, at_ms, entity, event }) => {
      if (event.type === "process.paused") {
        if (returned_ms.get(event.process) === at_ms) held.add(event.process)
      } else if (event.type === "process.resumed") {
        if (held.delete(event.process)) returned_ms.set(event.process, at_ms)
      } else if (event.type === "kv.returned") returned_ms.set(actor, at_ms)
      else if (event.type === "webhook.returned") returned_ms.set(event.caller, at_ms)
      else if (event.type === "write.requested") verb = event.verb
      else if (event.type !== "write.refused" || !needsNoRead(verb, event.reason)) {
        return returned_ms.get(actor) === at_ms ? satisfied
          : `${actor} emitted ${event.type} for ${entity} without an etcd response in the same instant`
      }
      return undefined
    }
  }, ["kv.returned", "write.requested", "write.done", "write.refused", "write.outcomeUnknown", "process.paused",
    "process.resumed", "webhook.returned"], {
      trust: { taken: "that etcd responded: a write that it reports as acknowledged must be in the history, and "
        + "linearizable" }
    }))

const conditional = (verb: string): boolean => verb === "update" || verb === "patch" || verb === "delete"
const isRecorded = (resource: string): boolean => resource !== "leases" && resource !== "events"
/** The whole cluster is one home, because a server records only the user agent, not the requesting process. */
const sentBeforeServed = after({
  id: "api-server.write-served-once",
  says: "an API server handles only conditional writes that a client sent, each at most once",
  trust: "stated",
  home: anywhere, spends: true,
  stays: true,
  first: keyed("request.sent", ({ key, resource, verb }) =>
    conditional(verb) && isRecorded(resource) ? `${verb} /registry/${resource}/${key}` : undefined),
  second: keyed("write.requested", ({ key, resource, verb }) => isRecorded(resource) ? `${verb} ${key}` : undefined)
})

/** "<process>#<incarnation>.<number>". */
const numberOf = (id: string): number => Number(id.slice(id.lastIndexOf(".") + 1))
const numbersRise = always("api-server.etcd-requests-sequential",
  "an API server's process gives its etcd requests increasing numbers", [], () => {
    const last = new Map<string, number>()
    return ({ actor, event }) => {
      if (event.type === "process.crashed" || event.type === "process.stopped") last.delete(event.process)
      if (event.type !== "kv.invoked") return undefined
      const number = numberOf(event.id)
      const before = last.get(actor) ?? 0
      last.set(actor, number)
      return number > before ? satisfied : `${actor} sent etcd request ${event.id} after number ${before}`
    }
  }, ["kv.invoked", "process.crashed", "process.stopped"], { trust: "stated" })

const bound = (): number => requestTimeout_ms * clockLeeway
/** A list that learns its revision just before the timeout still waits for the watch cache. */
const boundOfLists = (): number => (requestTimeout_ms + waitForRevision_ms) * clockLeeway
const responsesInTime: ReadonlyArray<Property> = [
  inTime({ id: "api-server.write-completes", says: "an API server completes every write that it begins",
    trust: { taken: "that it began: its client's request must end, and a server must have reported every success" },
    within_ms: bound, first: keyed("write.requested"),
    second: { ...keyed("write.done"), ...keyed("write.refused"), ...keyed("write.outcomeUnknown") } }),
  inTime({ id: "api-server.list-completes", says: "an API server completes every list that it begins",
    trust: { taken: "that it began: every informer must eventually hold the committed state" },
    within_ms: boundOfLists,
    first: keyed("read.requested"), second: { ...keyed("read.served"), ...keyed("read.refused") } }),
  inTime({ id: "api-server.etcd-request-completes", says: "every request to etcd gets a response or times out",
    trust: { taken: "that it sent a request and timed out: a write is forwarded at once, and a healthy etcd leaves "
      + "no outcome unknown" },
    within_ms: bound, first: keyed("kv.invoked"),
    second: keyed("kv.returned") })
]

export const order: ReadonlyArray<Property> = [
  atOnce({ id: "api-server.starts-with-process", says: "an API server starts when its process starts",
    trust: "stated",
    home: processOf,
    first: keyed("process.started", ({ process }) => process.startsWith("api-server/") ? process : undefined),
    second: keyed("apiServer.started") }),
  atOnce({ id: "api-server.write-handled-on-arrival",
    says: "an API server starts handling a write as soon as it arrives", onlyForth: true, orElse: "write.refused",
    trust: "stated",
    first: keyed("write.requested", ({ key }) => key), second: keyed("kv.invoked", ({ key }) => key) }),
  after({ id: "api-server.watch-cache-filled-after-start",
    says: "an API server initializes its watch caches only after it has started",
    trust: "stated",
    first: keyed("apiServer.started", itself),
    second: { ...keyed("watchCache.initialised", itself), ...keyed("watchCache.resumed", itself) } }),
  ...resources.map((resource) => after({
    id: `api-server.ready-after-${resource}-cache`,
    says: `an API server becomes ready only after its watch cache of ${resource} is initialized`,
    trust: "stated",
    first: keyed("watchCache.initialised", (_event, { entity }) => entity === resource ? entity : undefined),
    second: keyed("apiServer.becameReady", () => resource)
  })),
  after({ id: "api-server.no-serving-before-ready",
    says: "an API server serves no request before it has first become ready",
    trust: "stated",
    first: keyed("apiServer.becameReady", itself),
    second: { ...keyed("serverWatch.opened", itself), ...keyed("serverWatch.refused", itself),
      ...keyed("read.requested", itself), ...keyed("write.requested", itself) } }),
  responsesFollowEtcd, sentBeforeServed, numbersRise, ...responsesInTime
]
