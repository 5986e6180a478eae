/** Properties of work queues: one worker per key, and no add is lost. Invariants 107, 108. */
import { retried_ms } from "#properties/framework/history/bounds.ts"
import { after, keyed } from "#properties/framework/order.ts"
import { always, leadsTo, type Property, sharing, sometimes, type Traits } from "#properties/framework/property.ts"

/** Several requests of a sync may time out, and so may those of the keys ahead of it. */
const processed_ms = 5 * retried_ms // ASSUMED: five timeouts in a row

const traits: Traits = { checkedWith: "controller-manager" }

export const properties: ReadonlyArray<Property> = sharing(traits, [
  always({ id: "work-queue.one-worker-per-key", invariants: [108],
    says: "a work queue key is never processed by two workers of a process at once",
    trust: { taken: "that it took the key and is done: a controller writes only for a key that a worker holds" },
    each: "key.taken", recalls: ["key.taken"], forgetsAt: ["key.done"],
    check: (_, { entity, last }) => {
      const before = last("key.taken")
      return before === undefined || `took ${entity}, which a worker has been processing since ${before.at_ms} ms`
    } }),
  leadsTo({ id: "work-queue.added-key-processed", invariants: [107],
    says: "a key that is added to a work queue is eventually taken by a worker",
    trust: { taken: "that the key was added: a silently lost add shows in the work that the controller leaves undone" },
    each: "key.added", until: "key.taken", within_ms: processed_ms }),
  leadsTo({ id: "work-queue.taken-key-done", invariants: [107],
    says: "a worker that takes a key eventually marks it done",
    trust: { taken: "that it took the key and is done: a controller writes only for a key that a worker holds" },
    each: "key.taken", until: "key.done", within_ms: processed_ms }),
  after({ id: "work-queue.retry-recorded-by-worker",
    says: "only the worker that holds a key records its failure or success",
    trust: "stated",
    first: keyed("key.taken"), until: keyed("key.done"),
    second: { ...keyed("retry.postponed"), ...keyed("retry.forgotten") } }),
  sometimes({ id: "work-queue.key-added-while-processing",
    says: "a key is added to a work queue while it is being processed",
    each: "key.added", while: (_, { line }) => line.state === "dirty" }),
  sometimes({ id: "work-queue.failed-key-retried", says: "the retry of a key whose processing failed becomes due",
    each: "retry.due" })
])
