/**
 * Properties of the EndpointSlice controller: a Service's endpoints match its pods. Slices with another manager
 * (mirrored ones and those of the API servers) are not checked.
 *
 * The controller acts on slightly stale caches. Exemptions: publishNotReadyAddresses; a Service whose selector was
 * removed keeps its slices; a pod whose node is unknown is omitted; and those in endpoint-slice/expected.ts.
 * Source: pkg/controller/endpointslice/endpointslice_controller.go; endpointslice/{utils,reconciler}.go, v1.36;
 * invariants 98, 99, 100.
 */
import { controllerOf } from "#model/controller.ts"
import {
  endpointsOf, isInZone, isManaged, serviceKeyOf, wrongEndpoint
} from "#model/controllers/endpoint-slice/endpoints.ts"
import type { Line } from "#model/events.ts"
import { type ApiObject, keyOf } from "#model/kinds.ts"
import { retry_max_ms, retry_ms } from "#model/limits/controllers/endpoint-slice.ts"
import type { EndpointSlice } from "#model/objects/endpoint-slice.ts"
import type { Service } from "#model/objects/service.ts"
import { isEnding, createdForExistingOwner } from "#properties/controller/dependents.ts"
import { lately, latelyNamed, wasLately } from "#properties/controller/recent.ts"
import { staleSync, WriteOrigins } from "#properties/controller/staleness.ts"
import { keyIn } from "#properties/controller/description.ts"
import { syncEvents, queue, slicesMatchCache } from "#properties/controllers/endpoint-slice/syncs.ts"
import { isReconciled, wrongSlices } from "#properties/controllers/endpoint-slice/expected.ts"
import { type Committed, committed, type History, isChange } from "#properties/history.ts"
import {
  always, eventually, kept, needing, type Property, type Said, sometimes
} from "#properties/property.ts"

const endpointsMatchRecentPods = (history: History) => {
  history.part(WriteOrigins)
  return (line: Line): Said => {
    const change = committed(line, "endpointslices")
    if (change === undefined || change.type === "object.deleted" || !isManaged(change.object)) return undefined
    const { now } = history
    const owner = controllerOf(change.object)?.uid ?? ""
    const services = [...lately(now.services, owner, line.at_ms)].filter((one) => one !== undefined)
    if (services.length === 0 || staleSync(history, line, owner) !== undefined) return undefined
    const before = change.type === "object.updated" ? endpointsOf(change.previous) : []
    let held = 0
    for (const endpoint of endpointsOf(change.object)) {
      const { name, uid = "" } = endpoint.targetRef ?? {}
      // An unchanged endpoint was checked when it was written.
      if (before.some((other) => JSON.stringify(other) === JSON.stringify(endpoint))) continue
      if (now.pods.known(uid) === undefined) return `${change.object.metadata.name} lists ${name}, which never existed`
      if (!services.some((service) => wasLately(now.pods, uid, line.at_ms, (pod) =>
        wrongEndpoint(endpoint, service, pod) === undefined))) {
        return `${change.object.metadata.name} has conditions ${JSON.stringify(endpoint.conditions)} for ${name} at `
          + `${endpoint.addresses.join()}, matching no recent state of that pod`
      }
      const nodes = latelyNamed(now.nodes, endpoint.nodeName ?? "", line.at_ms)
      if (![...nodes].some((node) => isInZone(endpoint, node))) return `${name} is not in the zone ${endpoint.zone}`
      held++
    }
    return held > 0 ? held : undefined
  }
}

/** Source: apis/discovery/validation maxEndpoints; --max-endpoints-per-slice is at most as much. */
const endpoints_max = 1_000
const isSmall = (): (line: Line) => Said => (line) => {
  const change = committed(line, "endpointslices")
  if (change === undefined || change.type === "object.deleted" || !isManaged(change.object)) return undefined
  const count = endpointsOf(change.object).length
  return count <= endpoints_max ? kept
    : `${change.object.metadata.name} has ${count} endpoints, expected at most ${endpoints_max}`
}

/** Describes what is wrong with the Service's slices as of the current event. */
const wrongNow = ({ now }: History, service: Service): string | undefined => {
  const { namespace, uid } = service.metadata
  // Removing an ownerReference does not change the generation, so the controller does not notice it.
  const isDisowned = (slice: EndpointSlice): boolean => controllerOf(slice) === undefined
    && controllerOf(now.endpointslices.first(slice.metadata.uid)!.object!)?.uid === uid
  // Ignore a slice whose managed-by label was removed. One that never had the label was created wrongly.
  const slices = now.endpointslices.by("namespace", namespace).filter((slice) => isManaged(slice)
    ? serviceKeyOf(slice) === keyOf(service)
    : controllerOf(slice)?.uid === uid && !isManaged(now.endpointslices.first(slice.metadata.uid)!.object!))
  const foreign = slices.find((slice) => controllerOf(slice)?.uid !== uid && !isDisowned(slice))
  return foreign === undefined ? wrongSlices(service, {
    slices, pods: now.pods.by("namespace", namespace), hasNode: (name) => now.nodes.named(name) !== undefined
  }) : `has ${foreign.metadata.name}, which was created for another owner`
}

const converges = (history: History) => ({
  holds: (): Said => {
    let held = 0
    for (const service of history.now.services.all()) {
      if (!isReconciled(service) || isEnding(history, service.metadata.namespace)) continue
      const wrong = wrongNow(history, service)
      if (wrong !== undefined) return `Service ${keyOf(service)} ${wrong}`
      held++
    }
    return held
  }
})

/** After this long, no earlier fault can make a request fail. */
const well_ms = 150_000 // ASSUMED: as in controller/converge.ts
/** A slice that another client changed is synced after 1 s. Also allows for a few requests and a retry or two. */
const acts_ms = 10_000 // ASSUMED

/**
 * True if a pod's Node was recreated with the same name. Node events trigger no sync, and after enough failures the
 * next retry comes a quarter of an hour later (maxSyncBackOff).
 */
const hasPodOnRecreatedNode = ({ now }: History, { metadata: { namespace } }: Service): boolean =>
  now.pods.by("namespace", namespace).some(({ metadata, spec }) => {
    const node = now.nodes.named(spec.nodeName ?? "")
    return node !== undefined && node.metadata.creationTimestamp > metadata.creationTimestamp
  })

/**
 * Each distinct mismatch has its own deadline, since with pod churn some mismatch may always exist. A sync on a stale
 * cache is retried with backoff, and observing the controller's own write triggers no sync (ShouldSync).
 */
const convergesPromptly = (history: History) => {
  const { calm, now } = history
  const heard: ReadonlySet<string> = new Set(["services", "endpointslices", "pods", "nodes"])
  /** By uid, oldest first. */
  const wrong = new Map<string, { readonly what: string; readonly since_ms: number }>()
  /** By the Service's key: when its backoff ends. */
  const waits = new Map<string, number>()
  const look = (service: Service, at_ms: number): void => {
    const { namespace, uid } = service.metadata
    const what = !isReconciled(service) || isEnding(history, namespace) ? undefined : wrongNow(history, service)
    if (what === wrong.get(uid)?.what) return
    wrong.delete(uid)
    if (what !== undefined) wrong.set(uid, { what, since_ms: at_ms })
  }
  const overdue = (at_ms: number): Said => {
    for (const [uid, { since_ms, what }] of wrong) {
      if (at_ms - since_ms <= acts_ms) return undefined
      wrong.delete(uid)
      const service = now.services.get(uid)
      const isStill = service !== undefined && wrongNow(history, service) === what
      const isPutOff = isStill && (waits.get(keyOf(service)) ?? 0) >= since_ms
      if (isStill && !isPutOff && calm.wasWellFor(well_ms, since_ms) && !hasPodOnRecreatedNode(history, service)) {
        return `Service ${keyOf(service)} ${what} since ${Math.round(since_ms)} ms`
      }
    }
    return undefined
  }
  return ({ at_ms, entity, event }: Line): Said => {
    if (event.type === "retry.postponed" && entity.startsWith(`${queue}:`)) {
      waits.set(entity.slice(queue.length + 1), at_ms + Math.min(retry_max_ms, retry_ms * 2 ** (event.failures - 1)))
    }
    if (!isChange(event) || !heard.has(event.resource)) return undefined
    const late = overdue(at_ms)
    const { namespace } = (event.object as ApiObject).metadata
    if (namespace !== undefined) for (const service of now.services.by("namespace", namespace)) look(service, at_ms)
    if (event.type === "object.deleted" && event.resource === "services") wrong.delete(event.object.metadata.uid)
    return late
  }
}

const wrongSlice = (owner: unknown, made: unknown): string | undefined => {
  const [{ metadata: { name } }, slice] = [owner as Service, made as EndpointSlice]
  if (!isManaged(slice)) return undefined
  if (!serviceKeyOf(slice).endsWith(`/${name}`)) return `${slice.metadata.name} is labelled as another Service's`
  return slice.metadata.name.startsWith(`${name}-`) ? undefined
    : `${slice.metadata.name} is not named after its Service`
}

/** Builds a `sometimes` property over committed changes to EndpointSlices. */
const slicesSometimes = (
  id: string, says: string, isSo: (change: Committed<"endpointslices">, history: History) => boolean
): Property => sometimes(id, says, (history) => (line) => {
  const change = committed(line, "endpointslices")
  return change !== undefined && change.type !== "object.deleted" && isSo(change, history)
}, ["endpointslices."])

const situations: ReadonlyArray<Property> = [
  slicesSometimes("endpoint-slice.terminating-endpoint-serving", "an endpoint is terminating and still serving",
    ({ object }) => endpointsOf(object).some(
      ({ conditions }) => conditions.terminating === true && conditions.serving === true
        && conditions.ready === false)),
  slicesSometimes("endpoint-slice.slice-emptied", "an EndpointSlice loses all its endpoints",
    (change) => change.type === "object.updated"
      && endpointsOf(change.object).length === 0 && endpointsOf(change.previous).length > 0),
  slicesSometimes("endpoint-slice.multiple-slices", "a Service needs more than one EndpointSlice",
    ({ object }, { now }) => endpointsOf(object).length > 0
      && now.endpointslices.by("owner", controllerOf(object)?.uid ?? "").some((other) =>
        other.metadata.uid !== object.metadata.uid && endpointsOf(other).length > 0)),
  sometimes("endpoint-slice.recreated-service-found-old-slices",
    "a recreated Service finds EndpointSlices of the earlier Service with its name", ({ now }) => (line) => {
      const change = committed(line, "services")
      return change?.type === "object.created" && now.endpointslices.by("namespace", change.object.metadata.namespace)
        .some((slice) => isManaged(slice) && serviceKeyOf(slice) === keyOf(change.object))
    }, ["services.created"]),
  sometimes("endpoint-slice.sync-with-stale-cache",
    "a Service is synced before the informers have observed the controller's earlier writes", () => {
      const waiting = new Set<string>()
      return ({ actor, entity, event }) => {
        if (event.type === "sync.planned") waiting.add(`${actor} ${entity}`)
        else if (event.type !== "sync.ended") waiting.delete(`${actor} ${entity}`)
        return event.type === "sync.ended" && event.outcome === "failed" && waiting.has(`${actor} ${entity}`)
          && keyIn(queue, entity) !== undefined
      }
    }, ["sync."])
]

const changes = ["services.", "endpointslices.", "pods.", "nodes."]

export const properties: ReadonlyArray<Property> = [
  always("endpoint-slice.slices-match-cache",
    "the EndpointSlices that a sync writes match the controller's informer caches and list each pod once",
    [98, 99, 100], slicesMatchCache, syncEvents),
  needing(["services", "endpointslices", "pods", "nodes"], eventually("endpoint-slice.converges",
    "at quiescence a Service's EndpointSlices list each of its pods once, and no other pod",
    [99], converges, ["endpointslices."])),
  needing(["services", "endpointslices", "pods", "nodes", "faults", "times"], always(
    "endpoint-slice.converges-promptly", "while no fault is active, a Service's EndpointSlices are correct within 10 s",
    [98, 99], convergesPromptly, [...changes, "retry.postponed"])),
  always("endpoint-slice.max-endpoints-respected",
    "an EndpointSlice holds no more than the maximum number of endpoints", [100], isSmall, ["endpointslices."]),
  ...situations
]

/** Properties that a watch of any cluster can check. In simulated runs the first property above covers them. */
export const shown: ReadonlyArray<Property> = [
  needing(["services", "endpointslices", "times"], always("endpoint-slice.slice-has-owner",
    "an EndpointSlice is created for an existing Service and is named after it",
    [], createdForExistingOwner("services", "endpointslices", wrongSlice), ["endpointslices.created"])),
  needing(["services", "endpointslices", "pods", "nodes", "leases", "times"], always(
    "endpoint-slice.endpoint-matches-recent-pod",
    "an endpoint's conditions, address and zone match a recent state of its pod",
    [98], endpointsMatchRecentPods, ["endpointslices."]))
]

