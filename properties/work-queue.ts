/** Properties of work queues: one worker per key, and no add is lost. Invariants 107, 108. */
import type { Line } from "#model/events.ts"
import { ByActor } from "#properties/by-actor.ts"
import { after, said } from "#properties/order.ts"
import { always, leadsTo, type Obligation, type Property, sometimes } from "#properties/property.ts"

/** A sync may make several requests that each time out, and other keys may be ahead of it. ASSUMED generous. */
const sync_ms = 300_000
const ends = ["process.crashed", "process.stopped"]
/** Drops the entries of a process that exits. Returns true if the event was an exit. */
const ended = (held: ByActor<unknown>, { event }: Line): boolean => {
  if (event.type !== "process.crashed" && event.type !== "process.stopped") return false
  held.forget(event.process)
  return true
}

const oneWorker = always("work-queue.one-worker-per-key",
  "a work queue key is never processed by two workers of a process at once", [108], () => {
    const handled = new ByActor<number>()
    return (line) => {
      if (ended(handled, line)) return undefined
      const { actor, entity, event, at_ms } = line
      const since_ms = handled.get(actor, entity)
      if (event.type === "key.done") handled.take(actor, entity)
      if (event.type !== "key.taken") return undefined
      handled.set(actor, entity, at_ms)
      return since_ms === undefined ? undefined
        : `${actor} took ${entity} at ${at_ms} ms, which a worker has handled since ${since_ms} ms`
    }
  }, ["key.", ...ends])

type Step = "key.added" | "key.taken" | "key.done"
const follows = (id: string, says: string, first: Step, second: Step): Property => leadsTo(id, says, [107], () => {
  const open = new ByActor<Obligation>()
  return {
    line: (line) => {
      if (ended(open, line)) return
      const { actor, entity, event, at_ms, seq } = line
      if (event.type === second) open.take(actor, entity)
      else if (event.type === first) {
        open.set(actor, entity,
          { entity: `${entity} of ${actor}`, since_ms: at_ms, within_ms: sync_ms, seq, by: actor })
      }
    },
    open: () => Array.from(open, ([, , obligation]) => obligation)
  }
}, ["key.", ...ends])

const noAddIsLost = follows("work-queue.added-key-processed",
  "a key that is added to a work queue is eventually processed from the start", "key.added", "key.taken")
const syncsEnd = follows("work-queue.taken-key-done", "a worker that takes a key eventually marks it done",
  "key.taken", "key.done")

export const properties: ReadonlyArray<Property> = [
  oneWorker,
  noAddIsLost,
  syncsEnd,
  after({ id: "work-queue.retry-recorded-by-worker",
    says: "only the worker that holds a key records its failure or success",
    first: said("key.taken"), until: said("key.done"),
    second: { ...said("retry.postponed"), ...said("retry.forgotten") } }),
  sometimes("work-queue.key-added-while-processing", "a key is added to a work queue while it is being processed",
    () => ({ event, state }) =>
      event.type === "key.added" && state === "dirty", ["key.added"]),
  sometimes("work-queue.failed-key-retried", "a key whose processing failed is retried",
    () => ({ event }) => event.type === "retry.due", ["retry.due"])
]
