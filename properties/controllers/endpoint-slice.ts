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
import type { Endpoint, EndpointSlice } from "#model/objects/endpoint-slice.ts"
import { equal } from "#model/objects/equality.ts"
import type { Service } from "#model/objects/service.ts"
import { exponentialBackoff_ms } from "#properties/backoff.ts"
import { dependentHasOwner, namespaceTerminating } from "#properties/controller/dependents.ts"
import { recentStatesByName, wasRecently } from "#properties/controller/recent.ts"
import { staleCaches } from "#properties/controller/staleness.ts"
import { recentFault } from "#properties/exemptions.ts"
import { keyIn } from "#properties/controller/description.ts"
import { decisions } from "#properties/controllers/endpoint-slice/decisions.ts"
import { syncEvents, queue, slicesMatchCache } from "#properties/controllers/endpoint-slice/syncs.ts"
import { isReconciled, checkSlices } from "#properties/controllers/endpoint-slice/expected.ts"
import { sync_ms } from "#properties/history/bounds.ts"
import { type History, isChange } from "#properties/history.ts"
import { isNamespaceTerminating } from "#properties/obstacles/creation.ts"
import {
  about, always, type CountExemption, eventually, type MonitorResult, needing, type Property, sometimes
} from "#properties/property.ts"

const ownerOf = (slice: EndpointSlice): string => controllerOf(slice)?.uid ?? ""
/** An unchanged endpoint was checked when it was written. */
const changedIn = (slice: EndpointSlice, previous: EndpointSlice | undefined): ReadonlyArray<Endpoint> =>
  endpointsOf(slice).filter((one) => previous === undefined || !endpointsOf(previous).some((was) => equal(was, one)))

const endpointsMatchRecentPods = always({
  id: "endpoint-slice.endpoint-matches-recent-pod",
  says: "an endpoint's conditions, address and zone match a recent state of its pod",
  trust: { taken: "that its sync is over 10 s old, which ends the check: a fault of the control plane, its client's "
    + "requests or another client's must explain the delay" },
  invariants: [98], each: "endpointslices", needs: ["services", "pods", "nodes", "leases", "times"],
  while: (slice, { at_ms, now, previous }) => isManaged(slice) && changedIn(slice, previous).length > 0
    && wasRecently(now.services, ownerOf(slice), at_ms, () => true),
  check: (slice, { at_ms, history, line, now, previous }) => {
    const stale = staleCaches(history, line, ownerOf(slice))
    if (stale !== undefined) return stale
    for (const endpoint of changedIn(slice, previous)) {
      const { name, uid = "" } = endpoint.targetRef ?? {}
      if (now.pods.known(uid) === undefined) return `lists pod ${name}, which never existed`
      if (!wasRecently(now.services, ownerOf(slice), at_ms, (service) =>
        wasRecently(now.pods, uid, at_ms, (pod) => wrongEndpoint(endpoint, service, pod) === undefined))) {
        return `has conditions ${JSON.stringify(endpoint.conditions)} for pod ${name} at `
          + `${endpoint.addresses.join()}, matching no recent state of that pod`
      }
      const nodes = [...recentStatesByName(now.nodes, endpoint.nodeName ?? "", at_ms)]
      if (!nodes.some((node) => isInZone(endpoint, node))) return `has the wrong zone ${endpoint.zone} for pod ${name}`
    }
    return true
  }
})

/** Source: apis/discovery/validation maxEndpoints; --max-endpoints-per-slice is at most as much. */
const endpoints_max = 1_000
const isSmall = always({
  id: "endpoint-slice.max-endpoints-respected",
  says: "an EndpointSlice holds no more than the maximum number of endpoints",
  invariants: [100], each: "endpointslices", while: isManaged,
  check: (slice) => endpointsOf(slice).length <= endpoints_max
    || `has ${endpointsOf(slice).length} endpoints, expected at most ${endpoints_max}`
})

/** Describes what is wrong with the Service's slices as of the current event. */
const checkCurrentSlices = ({ now, requests }: History, service: Service): string | undefined => {
  const { namespace, uid } = service.metadata
  // Removing an ownerReference does not change the generation, so the controller does not notice it.
  const isDisowned = (slice: EndpointSlice): boolean => controllerOf(slice) === undefined
    && controllerOf(now.endpointslices.first(slice.metadata.uid)!.object!)?.uid === uid
  // Ignore a slice whose managed-by label was removed. One that never had the label was created wrongly.
  const slices = now.endpointslices.by("namespace", namespace).filter((slice) => isManaged(slice)
    ? serviceKeyOf(slice) === keyOf(service)
    : controllerOf(slice)?.uid === uid && !isManaged(now.endpointslices.first(slice.metadata.uid)!.object!))
  // Kubernetes keeps an equal placeholder, whichever Service it was created for (reconcileByAddressType).
  const isOrphanedPlaceholder = (slice: EndpointSlice): boolean =>
    !requests.isSimulated && slices.length === 1 && controllerOf(slice) === undefined && endpointsOf(slice).length === 0
  const foreign = slices
    .find((slice) => controllerOf(slice)?.uid !== uid && !isDisowned(slice) && !isOrphanedPlaceholder(slice))
  return foreign === undefined ? checkSlices(service, {
    slices, pods: now.pods.by("namespace", namespace), hasNode: (name) => now.nodes.named(name) !== undefined
  }) : `has ${foreign.metadata.name}, which was created for another owner`
}

const converges = eventually({
  id: "endpoint-slice.converges",
  says: "at quiescence a Service's EndpointSlices list each of its pods once, and no other pod",
  invariants: [99], each: "services", needs: ["endpointslices", "pods", "nodes"], while: isReconciled,
  unless: [namespaceTerminating],
  check: (service, { history }) => checkCurrentSlices(history, service)
})

const headless = "service.kubernetes.io/headless"
const isHeadless = ({ spec: { clusterIP = "" } }: Service): boolean => clusterIP === "" || clusterIP === "None"

const visibleToProxies = eventually({
  id: "endpoint-slice.visible-to-proxies",
  says: "at quiescence no EndpointSlice of a Service with a cluster IP is labelled headless",
  each: "services", needs: ["endpointslices"], while: (service) => isReconciled(service) && !isHeadless(service),
  check: ({ metadata: { uid } }, { now }) => {
    const slice = now.endpointslices.by("owner", uid)
      .find((one) => isManaged(one) && one.metadata.labels?.[headless] !== undefined)
    return slice === undefined || `is not headless, but ${slice.metadata.name} has the label ${headless}`
  }
})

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
const convergesPromptly = (history: History, _: unknown, exempted?: CountExemption) => {
  const { faultFree, now } = history
  const relevant: ReadonlySet<string> = new Set(["services", "endpointslices", "pods", "nodes"])
  /** The current mismatch of each Service, by uid, oldest first. */
  const wrong = new Map<string, { readonly what: string; readonly since_ms: number }>()
  /** By the Service's key: when its backoff ends. */
  const waits = new Map<string, number>()
  /** Returns 1 if a mismatch has ended in time. */
  const compare = (service: Service, at_ms: number): number => {
    const { namespace, uid } = service.metadata
    const what = !isReconciled(service) || isNamespaceTerminating(history, namespace) ? undefined
      : checkCurrentSlices(history, service)
    if (what === wrong.get(uid)?.what) return 0
    const hasEnded = wrong.delete(uid)
    if (what !== undefined) wrong.set(uid, { what, since_ms: at_ms })
    return Number(hasEnded)
  }
  const overdue = (at_ms: number): MonitorResult => {
    for (const [uid, { since_ms, what }] of wrong) {
      if (at_ms - since_ms <= sync_ms) return undefined
      wrong.delete(uid)
      const service = now.services.get(uid)
      if (service === undefined || checkCurrentSlices(history, service) !== what) continue
      const exemption = !faultFree.wasCaughtUp(since_ms) ? recentFault
        : (waits.get(keyOf(service)) ?? 0) >= since_ms ? { name: "retry-backoff" }
        : hasPodOnRecreatedNode(history, service) ? { name: "recreated-object" } : undefined
      if (exemption === undefined) return about([service],
        `Service ${keyOf(service)} ${what} since ${Math.round(since_ms)} ms`)
      exempted?.(exemption)
    }
    return undefined
  }
  return ({ at_ms, entity, event }: Line): MonitorResult => {
    if (event.type === "retry.postponed" && entity.startsWith(`${queue}:`)) {
      const delay_ms = exponentialBackoff_ms(retry_ms, retry_max_ms, event.failures - 1)
      waits.set(entity.slice(queue.length + 1), at_ms + delay_ms)
    }
    if (!isChange(event)) return undefined
    const late = history.justBefore(() => overdue(at_ms))
    if (!relevant.has(event.resource)) return late
    const { namespace } = (event.object as ApiObject).metadata
    let ended = 0
    for (const service of now.services.by("namespace", namespace ?? "")) ended += compare(service, at_ms)
    if (event.type === "object.deleted" && event.resource === "services") wrong.delete(event.object.metadata.uid)
    return late ?? ended
  }
}

const sliceHasOwner = dependentHasOwner({
  id: "endpoint-slice.slice-has-owner",
  says: "an EndpointSlice is created for an existing Service and is named after it",
  of: "services", owns: "endpointslices",
  check: (slice, service) => !isManaged(slice)
    || (serviceKeyOf(slice) === keyOf(service) && slice.metadata.name.startsWith(`${service.metadata.name}-`))
    || `is labelled for ${serviceKeyOf(slice)}; expected the label and name prefix of its owner ${keyOf(service)}`
})

const situations: ReadonlyArray<Property> = [
  sometimes({
    id: "endpoint-slice.terminating-endpoint-serving", says: "an endpoint is terminating and still serving",
    each: "endpointslices", while: (slice) => endpointsOf(slice).some(({ conditions }) =>
      conditions.terminating === true && conditions.serving === true && conditions.ready === false)
  }),
  sometimes({
    id: "endpoint-slice.slice-emptied", says: "an EndpointSlice loses all its endpoints",
    each: "endpointslices.updated",
    while: (slice, { previous }) => endpointsOf(slice).length === 0 && endpointsOf(previous).length > 0
  }),
  sometimes({
    id: "endpoint-slice.multiple-slices", says: "a Service needs more than one EndpointSlice", each: "endpointslices",
    while: (slice, { now }) =>
      now.endpointslices.by("owner", ownerOf(slice)).filter((one) => endpointsOf(one).length > 0).length > 1
  }),
  sometimes({
    id: "endpoint-slice.recreated-service-found-old-slices",
    says: "a recreated Service finds EndpointSlices of the earlier Service with its name", each: "services.created",
    while: (service, { now }) => now.endpointslices.by("namespace", service.metadata.namespace)
      .some((slice) => isManaged(slice) && serviceKeyOf(slice) === keyOf(service))
  }),
  sometimes("endpoint-slice.sync-with-stale-cache",
    "the sync of a Service fails after its plan without having sent a write", () => {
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
    "the EndpointSlices that a sync writes match its informer caches, list each pod once and need few writes",
    [98, 99, 100], slicesMatchCache, syncEvents, {
      trust: { witnessed: "that the sync failed: it reports no cause, which may be a stale cache or an unknown "
        + "node; the slices must be correct at quiescence",
        by: ["endpoint-slice.endpoint-matches-recent-pod"] }
    }),
  converges, visibleToProxies,
  needing(["services", "endpointslices", "pods", "nodes", "faults", "times"], always(
    "endpoint-slice.converges-promptly", "while no fault is active, a Service's EndpointSlices are correct within 10 s",
    [98, 99], convergesPromptly, [...changes, "leases.updated", "retry.postponed"], {
      renewals: "ticks",
      trust: { unchecked: "that a sync failed, which allows a backoff: a read or a stale cache may be the cause, "
        + "and no event shows it" }
    })),
  isSmall, endpointsMatchRecentPods, ...decisions, ...situations
]

/** A watch of any cluster can check this. In simulated runs the first property above covers it. */
export const watchProperties: ReadonlyArray<Property> = [sliceHasOwner]
