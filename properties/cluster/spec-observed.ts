/**
 * A controller reacts to a changed spec at once. The deadlines of the `generation-observed` properties allow for the
 * backoff after a sync that the controller reports as failed, and count only once faults have ended, so they miss a
 * lost wake-up that a later event repairs. Here only a request that really failed, or a fault, allows a delay.
 */
import type { Line } from "#model/events.ts"
import type { ApiObject } from "#model/kinds.ts"
import { lag_ms } from "#properties/controller/recent.ts"
import { isCounted } from "#properties/controllers/resource-quota.ts"
import { recentFault } from "#properties/exemptions.ts"
import { anyStatus } from "#properties/foreign-writes.ts"
import { type History, isChange } from "#properties/history.ts"
import { settled_ms } from "#properties/history/bounds.ts"
import { always, type MonitorResult, needing, type Property, satisfied, simulatorOnly } from "#properties/property.ts"
import { nameOf } from "#properties/property/declaration.ts"

const resources = ["deployments", "statefulsets", "poddisruptionbudgets", "resourcequotas"]

const isObserved = (object: ApiObject): boolean => object.kind === "ResourceQuota" ? isCounted(object)
  : (object as { status?: { observedGeneration?: number } }).status?.observedGeneration === object.metadata.generation

/** `disruption.sync-failure-justified` checks this reason. Such a sync does not report a generation. */
const hasFailedSync = (object: ApiObject): boolean => object.kind === "PodDisruptionBudget"
  && object.status.conditions?.some(({ reason }) => reason === "SyncFailed") === true

const isPrompt = ({ faultFree, requests }: History) => {
  /** By uid: since when the status has not reflected the spec. */
  const waiting = new Map<string, number>()
  let rejected_ms = -Infinity
  return (line: Line): MonitorResult => {
    const { actor, at_ms, entity, event } = line
    if (event.type === "request.answered" && event.code >= 400 && actor.startsWith("controller-manager/")) {
      rejected_ms = at_ms
    }
    if (!isChange(event)) return undefined
    const since_ms = waiting.get(entity)
    if (event.type === "object.deleted" || event.object.metadata.deletionTimestamp !== undefined
      || hasFailedSync(event.object)) return void waiting.delete(entity)
    if (!isObserved(event.object)) return void waiting.set(entity, since_ms ?? at_ms)
    if (since_ms === undefined) return undefined
    waiting.delete(entity)
    if (at_ms - since_ms <= lag_ms) return satisfied
    if (!(faultFree.isSinceStart ? faultFree.wasSettled(since_ms) : faultFree.hadLasted(settled_ms, since_ms))) {
      return recentFault
    }
    if (rejected_ms >= since_ms) return { name: "request-rejected" }
    if (requests.of(line).some(({ busySince_ms }) => busySince_ms - since_ms <= lag_ms)) return { name: "rate-limited" }
    return `${nameOf(event.object)} reflects its spec in its status after ${Math.round(at_ms - since_ms)} ms, ` +
      `although no request failed; expected at most ${lag_ms} ms`
  }
}

export const specObservedPromptly: Property = simulatorOnly(needing(["objects", "clients", "faults"], always(
  "cluster.spec-observed-promptly",
  "while no fault is active and no request fails, the status of an object reflects a change of its spec within 10 s",
  [], isPrompt, ["request.answered", ...resources.map((resource) => `${resource}.`)], {
    releasedBy: anyStatus,
    alsoAbout: ["deployment-controller", "statefulset-controller", "disruption-controller", "resourcequota-controller"]
  })))
