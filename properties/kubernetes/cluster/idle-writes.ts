/**
 * Components write only changes: a no-op write costs the API server as much as any other.
 *
 * Only writes whose resourceVersion is the object's current version are checked, because their sender knew that nothing
 * would change. Source: updateReplicaSetStatus in replica_set_utils.go, updatePod in schedule_one.go
 * (UpdatePodCondition reports whether anything changed), v1.36.
 */
import type { Line } from "#model/events.ts"
import type { Resource } from "#model/kinds.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import type { History } from "#properties/framework/history.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { always, type MonitorResult, type Property, satisfied } from "#properties/framework/property.ts"

/** A client repeats a write whose response it did not get, although the first one may have committed. */
const statusRetry = { name: "status-retry" }

interface Write {
  readonly agent: string
  readonly key: string
  readonly latest: number
}

/**
 * After a conflict or a lost response, the status is written to the current version without comparing again. Source:
 * its single GET/PUT retry. A process that is paused in between continues the retry when it resumes.
 */
const retry_ms = requestTimeout_ms

const monitor = (userAgent: string, kind: Resource) => ({ now }: History) => {
  const requests = new ByActor<Write>()
  const sent = new ByActor<string>()
  const failedAt_ms = new Map<string, number>()
  const pausedAt_ms = new Map<string, number>()
  /** The sender and the API server. A paused server handles its pending requests when it resumes. */
  const isBetween = (component: string): boolean => userAgent.endsWith(component) || component === "api-server"
  /** The last revision of any object with the key; 0 if there never was one. */
  const latestOf = (key: string): number => {
    for (const { revision } of now[kind].history(key.slice(`/registry/${kind}/`.length))) return revision
    return 0
  }
  return ({ actor, at_ms, entity, event }: Line): MonitorResult => {
    switch (event.type) {
      case "process.crashed":
      case "process.stopped":
        requests.forget(event.process)
        sent.forget(event.process)
        return undefined
      case "process.paused":
        if (isBetween(event.process.slice(0, event.process.indexOf("/")))) pausedAt_ms.set(event.process, at_ms)
        return undefined
      case "process.resumed": {
        const since_ms = pausedAt_ms.get(event.process) ?? Infinity
        pausedAt_ms.delete(event.process)
        for (const [key, last_ms] of failedAt_ms) if (since_ms - last_ms <= retry_ms) failedAt_ms.set(key, at_ms)
        return undefined
      }
      case "request.sent":
        if (event.resource === kind) sent.set(actor, entity, `/registry/${kind}/${event.key}`)
        return undefined
      case "request.answered":
        sent.take(actor, entity)
        return undefined
      case "request.outcomeUnknown": {
        const key = sent.take(actor, entity)
        if (key !== undefined) failedAt_ms.set(key, at_ms)
        return undefined
      }
      case "write.requested": {
        const { agent, expected, key, resource, verb } = event
        if (agent !== userAgent || resource !== kind || verb === "delete" || expected === 0) return undefined
        requests.set(actor, entity, { agent, key, latest: latestOf(key) })
        return undefined
      }
      case "write.refused": {
        const write = requests.take(actor, entity)
        if (write !== undefined && event.code === 409) failedAt_ms.set(write.key, at_ms)
        return undefined
      }
      case "write.done": {
        const write = requests.take(actor, entity)
        if (write === undefined) return undefined
        if (event.revision > write.latest) return satisfied
        return at_ms - (failedAt_ms.get(write.key) ?? -Infinity) <= retry_ms ? statusRetry
          : `${write.agent} rewrote ${write.key} without a change at revision ${event.revision}`
      }
      default:
        return undefined
    }
  }
}

/** The second half of the check "settled": the component with this user agent repeats no write that changes nothing. */
export const changesStatus = (
  id: string, says: string, kind: Resource, userAgent = "kube-controller-manager"
): Property => always(id, says, [], monitor(userAgent, kind), ["write.", "request.", "process."])
