/**
 * Properties of ResourceQuotas and LimitRanges: admission charges a quota first and only within its hard limits, the
 * controller reports the actual usage, and pods are within their limits.
 *
 * Exemptions: a recalculation frees charges for objects that are not yet stored or observed, so usage can exceed `hard`
 * until the next one; objects may predate their quota; a failed creation stays charged until the next recalculation.
 * Source: kubernetes.io, "Resource Quotas", "Limit Ranges"; apiserver plugin/resourcequota/controller.go;
 * pkg/controller/resourcequota/resource_quota_controller.go, v1.36; invariant 33.
 */
import type { Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { syncPeriod_ms } from "#model/limits/controllers/resource-quota.ts"
import { quantity } from "#model/objects/quantity.ts"
import type { LimitRange } from "#model/objects/limit-range.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { ResourceQuota } from "#model/objects/resource-quota.ts"
import { ByActor } from "#properties/by-actor.ts"
import { keyIn } from "#properties/controller/description.ts"
import { heardByTrying, onceTried } from "#properties/controller/waiting.ts"
import { chargesFirst, heardOfCharges } from "#properties/controllers/resource-quota/charges.ts"
import { type Range, takersOf, unitsOf, usageIn } from "#properties/controllers/resource-quota/usage.ts"
import { committed, type History } from "#properties/history.ts"
import { changedBeforeEnd } from "#properties/history/deadlines.ts"
import { onceShown } from "#properties/history/informed.ts"
import {
  always, eventually, kept, leadsTo, needing, type Obligation, ours, type Property, type Said, sometimes
} from "#properties/property.ts"

const queue = "resourcequota_primary"
const isGoing = ({ metadata }: ResourceQuota): boolean => metadata.deletionTimestamp !== undefined

/** Describes the first entry of status.used that is out of range. Unsupported resource names are skipped. */
const wrongIn = (
  { status: { used = {} } }: ResourceQuota, rangeOf: (name: string) => Range | undefined
): string | undefined => {
  for (const [name, text] of Object.entries(used)) {
    const range = rangeOf(name)
    const said = unitsOf(name, text)
    if (range === undefined || (said >= range.least && said <= range.most)) continue
    return `reports ${text} of ${name} used, expected ${range.least === range.most ? "" : `${range.least} to `}`
      + range.most
  }
  return undefined
}

interface Look {
  readonly at_ms: number
  readonly shown: ReadonlyMap<string, number>
}
/** The revision of the version that this write replaced. */
const overwritten = ({ now }: History, uid: string, revision: number): number => {
  const versions = now.resourcequotas.versions(uid)
  return versions[versions.findLastIndex((version) => version.revision === revision) - 1]?.revision ?? 0
}

/** Usage reflects each informer cache at the start of the sync, and never overwrites a later charge. */
const saysWhatItSaw = (history: History) => {
  const shown = new ByActor<number>()
  const looks = new ByActor<Look>()
  return ({ actor, at_ms, entity, event }: Line): Said => {
    switch (event.type) {
      case "process.crashed":
      case "process.stopped":
        shown.forget(event.process)
        looks.forget(event.process)
        return undefined
      case "reflector.listed":
      case "reflector.reported":
        shown.set(actor, entity, event.resourceVersion)
        return undefined
      case "sync.began":
        if (keyIn(queue, entity) !== undefined) looks.set(actor, entity, { at_ms, shown: new Map(shown.of(actor)) })
        return undefined
      case "sync.wrote": {
        const look = keyIn(queue, entity) === undefined ? undefined : looks.get(actor, entity)
        const quota = event.revision === undefined || look === undefined ? undefined
          : history.now.resourcequotas.written(event.uid, event.revision)?.object
        if (quota === undefined) return undefined
        const over = overwritten(history, event.uid, event.revision!)
        if (over > (look!.shown.get("resourcequotas") ?? 0)) {
          return `${keyOf(quota)} was overwritten at revision ${over}, which the controller had not observed`
        }
        const when = { at_ms: look!.at_ms, late_ms: 0, doClocksAgree: history.calm.doClocksAgree }
        const wrong = wrongIn(quota, (name) =>
          usageIn(history.at(look!.shown.get(takersOf(name) ?? "") ?? 0), quota, name, when))
        return wrong === undefined ? kept : `${keyOf(quota)} ${wrong} from the controller's caches`
      }
      default: return undefined
    }
  }
}

/** Allows 21 s for a new leader, plus time for its informers and a backoff. */
const counts_ms = 60_000 // ASSUMED
const isCounted = ({ spec, status: { hard = {}, used = {} } }: ResourceQuota): boolean =>
  Object.entries(spec.hard ?? {}).every(([name, bound]) => takersOf(name) === undefined
    || (hard[name] !== undefined && used[name] !== undefined && quantity(hard[name]) === quantity(bound)))
const isSoonCounted = (history: History) => {
  const open = new Map<string, Obligation>()
  return {
    line: (line: Line): number | void => {
      const change = committed(line, "resourcequotas")
      if (change === undefined) return undefined
      const { object, type } = change
      const isEnding = history.now.namespaces.named(object.metadata.namespace)?.metadata.deletionTimestamp !== undefined
      if (type === "object.deleted" || isGoing(object) || isEnding || isCounted(object)) open.delete(line.entity)
      else if (!open.has(line.entity)) {
        open.set(line.entity,
          { entity: `quota ${keyOf(object)}`, since_ms: line.at_ms, seq: line.seq, within_ms: counts_ms })
        return 1
      }
    },
    open: () => open.values()
  }
}

/** True if the recording has no object of the kind that this quota name counts: Secrets are never recorded. */
const mayBeUnrecorded = ({ end_ms, now }: History, name: string): boolean => {
  const resource = takersOf(name)
  return end_ms !== undefined && resource !== undefined && resource !== "pods" && now[resource].all().length === 0
}

/** A change that no sync has counted is counted at the next resync. */
const isTrueAtRest = (history: History) => {
  let at_ms = 0
  return {
    line: (line: Line): void => {
      at_ms = line.at_ms
    },
    holds: (): Said => {
      let held = 0
      for (const quota of history.now.resourcequotas.all()) {
        if (isGoing(quota)) continue
        const when = { at_ms, late_ms: 1.5 * syncPeriod_ms, doClocksAgree: history.calm.doClocksAgree }
        // The charge of a creation that then failed stays until the next resync.
        const mayBeOvercharged = changedBeforeEnd(history, history.now.resourcequotas, quota.metadata.uid, when.late_ms)
        const wrong = wrongIn(quota, (name) => {
          const range = mayBeUnrecorded(history, name) ? undefined : usageIn(history.now, quota, name, when)
          return range !== undefined && mayBeOvercharged ? { ...range, most: Infinity } : range
        })
        if (wrong !== undefined) return `${keyOf(quota)} ${wrong}`
        held++
      }
      return held
    }
  }
}

/** The time for an API server's cache to observe a LimitRange. */
const learns_ms = 5_000 // ASSUMED
const well_ms = 150_000 // ASSUMED: as in controller/converge.ts
const wrongPod = ({ spec }: Pod, { spec: { limits } }: LimitRange): string | undefined => {
  for (const { max = {}, min = {}, type } of limits) {
    if (type !== "Container") continue
    for (const { name: container, resources } of spec.containers) {
      const [requests, most] = [resources?.requests ?? {}, resources?.limits ?? {}]
      const tooMuch = Object.keys(max).find((name) => most[name] === undefined
        || quantity(most[name]) > quantity(max[name]!))
      if (tooMuch !== undefined) return `${container} has no ${tooMuch} limit within the maximum ${max[tooMuch]}`
      const tooLittle = Object.keys(min).find((name) => requests[name] === undefined
        || quantity(requests[name]) < quantity(min[name]!))
      if (tooLittle !== undefined) return `${container} requests less ${tooLittle} than ${min[tooLittle]}`
    }
  }
  return undefined
}
const isWithinLimits = ({ calm, now }: History) => (line: Line): Said => {
  const change = committed(line, "pods")
  if (change?.type !== "object.created") return undefined
  const ranges = now.limitranges.by("namespace", change.object.metadata.namespace)
  if (ranges.length === 0 || !(calm.isUntouched || calm.wasWellFor(well_ms, line.at_ms))) return undefined
  let held = 0
  for (const range of ranges) {
    const since = now.limitranges.versions(range.metadata.uid).at(-1)!
    if (line.at_ms - since.at_ms < learns_ms) continue
    const wrong = wrongPod(change.object, range)
    if (wrong !== undefined) return `${keyOf(change.object)}: ${wrong}, against ${range.metadata.name}`
    held++
  }
  return held === 0 ? undefined : held
}

const isFull = ({ status: { hard = {}, used = {} } }: ResourceQuota): boolean =>
  Object.entries(hard).some(([name, bound]) => used[name] !== undefined && quantity(used[name]) >= quantity(bound))

export const properties: ReadonlyArray<Property> = [
  ours(needing(["servers", "raft", "requests", "resourcequotas", "pods", "processes"], always(
    "resource-quota.admission-charges-quota",
    "an API server admits a pod only after charging the ResourceQuotas that it knows, within their hard limits", [33],
  chargesFirst, heardOfCharges))),
  needing(["controllers", "informers", "resourcequotas", "pods"], always(
    "resource-quota.status-matches-cache",
    "the quota controller writes the usage in its informer caches, on the version that it observed",
    [33], saysWhatItSaw,
    ["sync.began", "sync.wrote", "reflector.listed", "reflector.reported", "process.crashed", "process.stopped"])),
  needing(["resourcequotas", "times"], leadsTo("resource-quota.hard-limits-published",
    "a ResourceQuota's status.hard eventually matches its spec.hard", [],
    onceTried(queue, onceShown(["resourcequotas"], isSoonCounted)), ["resourcequotas.", ...heardByTrying])),
  needing(["resourcequotas", "pods", "times"], eventually("resource-quota.usage-converges",
    "at quiescence a ResourceQuota's status.used matches the actual usage", [33],
    isTrueAtRest, ["resourcequotas.", "pods."])),
  needing(["limitranges", "pods", "faults", "times"], always(
    "resource-quota.limit-range-enforced",
    "while no fault is active, a pod is admitted only within the LimitRanges of its namespace",
    [], isWithinLimits, ["pods.created"]))
]

export const situations: ReadonlyArray<Property> = [
  sometimes("resource-quota.exhausted", "a ResourceQuota is exhausted", () => (line) => {
    const change = committed(line, "resourcequotas")
    return change?.type === "object.updated" && isFull(change.object) && !isFull(change.previous)
      && change.previous.status.hard !== undefined
  }, ["resourcequotas.updated"]),
  sometimes("resource-quota.freed", "an exhausted ResourceQuota has capacity again", () => (line) => {
    const change = committed(line, "resourcequotas")
    return change?.type === "object.updated" && isFull(change.previous) && !isFull(change.object)
  }, ["resourcequotas.updated"]),
  sometimes("resource-quota.controller-create-rejected", "a ResourceQuota rejects a pod that a controller creates",
    (history) => ({ entity, event }) =>
      event.type === "sync.failed" && event.verb === "create" && event.resource === "pods"
        && event.reason === "Forbidden"
        && history.now.resourcequotas.by("namespace", entity.slice(entity.indexOf(":") + 1).split("/")[0]!)
          .some(isFull), ["sync.failed"]),
  sometimes("resource-quota.concurrent-charge", "two API servers update a ResourceQuota concurrently", () => {
    const under = new Map<string, string>()
    return ({ actor, event }) => {
      if (event.type === "kv.returned") under.delete(event.id)
      if (event.type !== "kv.invoked" || event.kind !== "put" || !event.key.startsWith("/registry/resourcequotas/")) {
        return false
      }
      const isShared = [...under.values()].some((other) => other !== `${actor} ${event.key}`
        && other.endsWith(event.key))
      under.set(event.id, `${actor} ${event.key}`)
      return isShared
    }
  }, ["kv."]),
  sometimes("resource-quota.limit-range-defaults-applied", "a container gets default resources from a LimitRange",
    () => (line) => committed(line, "pods")?.object.metadata
      .annotations?.["kubernetes.io/limit-ranger"] !== undefined, ["pods.created"])
]
