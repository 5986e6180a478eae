/**
 * controller/at-once: how a controller asks for what it planned: whoever will count on it notes so first, and then all
 * deletions, or all creations of a batch, are asked for in one instant, not one after the other. Nothing is said
 * where there is no connection, or where the client has asked so much lately that it may have to wait: by a slow clock
 * it waits longer.
 * Source: pkg/controller/controller_utils.go slowStartBatch; replicaset/replica_set.go manageReplicas;
 * job/job_controller.go deleteActivePods, manageJob, v1.36.
 */
import type { Line } from "#model/events.ts"
import { controllerBurst, controllerRate_per_s } from "#model/limits/client.ts"
import { ByActor } from "#properties/by-actor.ts"
import type { History } from "#properties/history.ts"
import { kept, type Said } from "#properties/property.ts"

interface Batch {
  readonly entity: string
  readonly at_ms: number
  readonly size: number
  asked: number
}

/** How much a client had asked for, reads included, at some time: its requests are numbered. */
interface Spent {
  readonly at_ms: number
  readonly requests: number
}

/** "what is asked for at once": counted until its instant is over, or the first of it is answered. */
export const asksAtOnce = ({ calm }: Pick<History, "calm">): (line: Line) => Said => {
  const batches = new Map<string, Batch>()
  let burst = controllerBurst
  /** In that time its client may ask as often as at once. */
  let refilled_ms = 1000 * burst / controllerRate_per_s
  const spent = new Map<string, ReadonlyArray<Spent>>()
  /** Asked again for those that the server put off. */
  const again = new Map<string, number>()
  /** Notes it, and says how many of them were lately. */
  const spend = (actor: string, at_ms: number, number: number): number => {
    const all = spent.get(actor) ?? []
    // One that another controller's client has held back leaves with an older number.
    const requests = Math.max(number, all.at(-1)?.requests ?? 0)
    const old = all.findLastIndex((one) => at_ms - one.at_ms >= refilled_ms)
    spent.set(actor, [...all.slice(Math.max(0, old)), { at_ms, requests }])
    return requests - (all[old]?.requests ?? 0)
  }
  return ({ actor, at_ms, entity, event }) => {
    if (event.type === "process.crashed" || event.type === "process.stopped" || event.type === "process.paused") {
      batches.delete(event.process)
      if (event.type !== "process.paused") for (const all of [spent, again]) all.delete(event.process)
      return undefined
    }
    if (event.type === "run.started" && event.controllerRequests_per_s !== undefined) {
      burst = event.controllerRequests_per_s
      refilled_ms = 1000
    }
    // Whoever else asks plans nothing.
    if (!actor.includes("controller-manager/")) return undefined
    const batch = batches.get(actor)
    const isAnswer = event.type === "sync.wrote" || event.type === "sync.failed"
    if (event.type === "request.postponed") again.set(actor, (again.get(actor) ?? 0) + 1)
    if (event.type === "request.sent") {
      const number = Number(entity.slice(entity.indexOf(".") + 1))
      const lately = spend(actor, at_ms, number + (again.get(actor) ?? 0))
      if (batch?.at_ms === at_ms) {
        // With the first of it is known what the client had to spare.
        if (batch.asked === 0 && lately - 1 + batch.size > burst) return void batches.delete(actor)
        batch.asked++
      }
    }
    const isOver = batch !== undefined && (at_ms > batch.at_ms || (isAnswer && entity === batch.entity))
    if (isOver) batches.delete(actor)
    const size = event.type === "sync.batchStarted" ? event.size
      : event.type === "sync.planned" && !event.acts ? event.deletes.length : 0
    if (size > 1) batches.set(actor, { entity, at_ms, size, asked: 0 })
    // It asked for none in that instant: it has no connection.
    if (!isOver || batch.asked === 0) return undefined
    return batch.asked >= batch.size ? kept : !calm.doClocksAgree ? undefined
      : `${actor} asks for ${batch.asked} of ${batch.size} that it planned for ${batch.entity} at once`
  }
}

/** Whose controllers wait until they are shown what they did. */
const expecting = /^(replicaset|job):/

/** After it planned and before it writes, unless it waits still for what it did before. */
export const expectsFirst = (): (line: Line) => Said => {
  const outstanding = new ByActor<true>()
  /** Whether it has to. */
  const planned = new ByActor<boolean>()
  return ({ actor, entity, event }) => {
    switch (event.type) {
      case "process.crashed":
      case "process.stopped":
        for (const all of [outstanding, planned]) all.forget(event.process)
        return undefined
      case "sync.planned":
        if (expecting.test(entity) && event.creates + event.deletes.length > 0) {
          planned.set(actor, entity, outstanding.get(actor, entity) === undefined)
        }
        return undefined
      case "expectations.set":
        outstanding.set(actor, entity, true)
        return planned.take(actor, entity) === undefined ? `${actor} counts on what it has not planned for ${entity}`
          : kept
      case "expectations.met":
      case "expectations.expired":
      case "expectations.forgotten":
        outstanding.take(actor, entity)
        return undefined
      case "sync.batchStarted":
      case "sync.wrote":
      case "sync.failed":
        if (event.type !== "sync.batchStarted" && event.verb !== "delete") return undefined
        return planned.take(actor, entity) !== true ? undefined
          : `${actor} writes for ${entity} and does not note what it is to be shown`
      default:
        return undefined
    }
  }
}
