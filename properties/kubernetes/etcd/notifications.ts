/**
 * A watch learns of each revision once. Real etcd repeats a progress notification on request; the simulated member
 * sends one only if its revision has advanced since the last.
 */
import { ByActor } from "#properties/framework/by-actor.ts"
import { always, satisfied, simulatorOnly, type Property } from "#properties/framework/property.ts"

export const notifications: ReadonlyArray<Property> = [
  simulatorOnly(always("etcd.watch-no-duplicates",
    "an etcd watch repeats no progress notification, and sends no revision that it has already sent or notified", [],
    () => {
      const notified = new ByActor<number>()
      const covered = new ByActor<number>()
      return ({ actor, entity, event }) => {
        if (event.type === "process.crashed" || event.type === "process.stopped") {
          notified.forget(event.process)
          covered.forget(event.process)
        }
        if (event.type !== "etcdWatch.sent" && event.type !== "etcdWatch.progressed") return undefined
        const { revision } = event
        const coveredUpTo = covered.get(actor, entity) ?? 0
        covered.set(actor, entity, Math.max(coveredUpTo, revision))
        if (event.type === "etcdWatch.sent") {
          return revision > coveredUpTo ? satisfied
            : `${actor} sent revision ${revision} on watch ${entity}, expected one after ${coveredUpTo}`
        }
        const before = notified.get(actor, entity)
        notified.set(actor, entity, revision)
        return before === revision ? `${actor} reported progress to ${revision} twice on watch ${entity}` : satisfied
      }
    }, ["etcdWatch.sent", "etcdWatch.progressed", "process.crashed", "process.stopped"], { trust: "stated" }))
]
