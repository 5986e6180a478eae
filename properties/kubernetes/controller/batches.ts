/**
 * Checks how a controller sends the writes that it planned. It sets its expectations first, if it uses them, and then
 * sends all deletions, or all creations of a batch, concurrently in one instant. The check is skipped if the client has
 * no connection or may be rate limited; with a slow clock it is limited for longer.
 * Source: pkg/controller/controller_utils.go slowStartBatch; replicaset/replica_set.go manageReplicas;
 * job/job_controller.go deleteActivePods, manageJob, v1.36.
 */
import type { Line } from "#model/events.ts"
import { controllerBurst, controllerRate_per_s } from "#model/limits/client.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { objectOfInstance } from "#properties/framework/event-objects.ts"
import { clockSkew } from "#properties/framework/exemptions.ts"
import type { History } from "#properties/framework/history.ts"
import { about, type MonitorResult, satisfied } from "#properties/framework/property.ts"

/** The client's rate limiter holds back the requests beyond its burst. */
const rateLimited = { name: "rate-limited" }

interface Batch {
  readonly entity: string
  readonly at_ms: number
  readonly size: number
  sent: number
  /** Requests that were made at once too, but whose connection was refused. */
  refused: number
}

/** A token bucket for the requests of all controllers. One controller's own bucket has at least as many tokens. */
interface Bucket {
  readonly at_ms: number
  /** Requests are numbered, so this count includes the reads. */
  readonly requests: number
  readonly tokens: number
}

/** Counts a batch's requests until the instant ends or the first response arrives. */
export const batchIsConcurrent = ({ faultFree, now }: History): (line: Line) => MonitorResult => {
  const batches = new Map<string, Batch>()
  let burst = controllerBurst
  let rate_per_s = controllerRate_per_s
  const buckets = new Map<string, Bucket>()
  /** By actor: the number of retries of requests that the server postponed. */
  const retries = new Map<string, number>()
  /** Records a request, and returns the tokens that are left. */
  const spend = (actor: string, at_ms: number, number: number): number => {
    const before = buckets.get(actor) ?? { at_ms, requests: 0, tokens: burst }
    // A request that another controller's client delayed is sent with an older number.
    const requests = Math.max(number, before.requests)
    const refilled = Math.min(burst, before.tokens + rate_per_s * (at_ms - before.at_ms) / 1000)
    const tokens = refilled - (requests - before.requests)
    buckets.set(actor, { at_ms, requests, tokens })
    return tokens
  }
  return ({ actor, at_ms, entity, event }) => {
    if (event.type === "process.crashed" || event.type === "process.stopped" || event.type === "process.paused") {
      batches.delete(event.process)
      if (event.type !== "process.paused") for (const all of [buckets, retries]) all.delete(event.process)
      return undefined
    }
    if (event.type === "run.started" && event.controllerRequests_per_s !== undefined) {
      burst = event.controllerRequests_per_s
      rate_per_s = burst
    }
    // Only controller managers plan batches.
    if (!actor.includes("controller-manager/")) return undefined
    const batch = batches.get(actor)
    const isResponse = event.type === "sync.wrote" || (event.type === "sync.failed" && event.reason !== "unreachable")
    if (event.type === "request.postponed") retries.set(actor, (retries.get(actor) ?? 0) + 1)
    if (event.type === "request.unreached" && batch?.at_ms === at_ms) batch.refused++
    if (event.type === "request.sent") {
      const number = Number(entity.slice(entity.indexOf(".") + 1))
      const tokens = spend(actor, at_ms, number + (retries.get(actor) ?? 0))
      if (batch?.at_ms === at_ms) {
        // The batch's first request reveals how much of the burst was left.
        if (batch.sent === 0 && tokens < batch.size - 1) {
          batches.delete(actor)
          return rateLimited
        }
        batch.sent++
      }
    }
    const isOver = batch !== undefined && (at_ms > batch.at_ms || (isResponse && entity === batch.entity))
    if (isOver) batches.delete(actor)
    const size = event.type === "sync.batchStarted" ? event.size
      : event.type === "sync.planned" && !event.acts ? event.deletes.length : 0
    if (size > 1) batches.set(actor, { entity, at_ms, size, sent: 0, refused: 0 })
    // No request in that instant means that the client has no connection.
    if (!isOver || batch.sent === 0) return undefined
    return batch.sent + batch.refused >= batch.size ? satisfied : !faultFree.doClocksAgree ? clockSkew
      : about([objectOfInstance(now, { chart: "controller.sync", entity: batch.entity })],
        `${actor} sent ${batch.sent} concurrent requests for ${batch.entity}, expected the batch of ${batch.size}`)
  }
}

/** The queues whose controllers use expectations. */
const expecting = /^(replicaset|replicationmanager|job|daemonset):/

/** Expectations are set between planning and writing, unless earlier ones are still unsatisfied. */
export const expectationsComeFirst = (): (line: Line) => MonitorResult => {
  const outstanding = new ByActor<true>()
  /** Whether the planned sync must set expectations. */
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
        return planned.take(actor, entity) === undefined ? `${actor} set expectations for ${entity} without a plan`
          : satisfied
      case "sync.ended":
        planned.take(actor, entity)
        return undefined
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
          : `${actor} wrote for ${entity} without setting expectations first`
      default:
        return undefined
    }
  }
}
