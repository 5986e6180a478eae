/** The EndpointSlice controller as the checks see it. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { exponentialBackoff_ms } from "#model/backoff.ts"
import { controllerOf } from "#model/controller.ts"
import { specification } from "#model/controllers/endpoint-slice/decision.ts"
import { isManaged, isWanted, selects, serviceKeyOf } from "#model/controllers/endpoint-slice/endpoints.ts"
import { isOf, podsOf, type View, viewIn, type Write, zoneOf } from "#model/controllers/endpoint-slice/view.ts"
import { keyOf } from "#model/kinds.ts"
import { retry_max_ms, retry_ms, sliceChange_ms } from "#model/limits/controllers/endpoint-slice.ts"
import type { EndpointSlice } from "#model/objects/endpoint-slice.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { Service } from "#model/objects/service.ts"
import { isOver, isReady } from "#model/pod/phase.ts"
import { beginsDeletion, deletionBy } from "#properties/kubernetes/controller/decisions.ts"
import { retryBackoff } from "#properties/framework/exemptions.ts"
import type { History } from "#properties/framework/history.ts"
import { slow, viewLag_ms } from "#properties/framework/history/bounds.ts"
import { writerOf } from "#properties/framework/history/clients.ts"
import type { Stored } from "#properties/framework/history/store.ts"
import { isNamespaceTerminating, namespaceTerminating } from "#properties/framework/obstacles/creation.ts"
import { cachedComponent, type Origin } from "#properties/framework/specification/cached.ts"
import type { Component, Postponement } from "#properties/framework/specification/component.ts"

export const queue = "endpoint_slice"
const part = "endpointslice-controller"

const changesEndpoint = (before: Pod, after: Pod): boolean =>
  isReady(before) !== isReady(after) ||
  isOver(before) !== isOver(after) ||
  hasDeletionTimestamp(before) !== hasDeletionTimestamp(after) ||
  !equal(before.status.podIPs, after.status.podIPs) ||
  !equal(before.metadata.labels, after.metadata.labels)

/** The tracker compares generations, which a new trigger time alone does not change. */
const isBehindOwnWrites = ({ metadata }: Service, { history, line, sync }: Origin<Write>): boolean => {
  if (sync === undefined) return false
  const views = history.views.of(line!)
  return views.uncertain("endpointslices", metadata.uid).some((commit) => {
    const { object, previous, revision, seq } = commit
    if (revision <= sync.caches["endpointslices"]! || seq > sync.seq || !views.isAcknowledged(commit)) return false
    return !hasDeletionTimestamp(object) && object.metadata.generation !== previous?.metadata.generation
  })
}

const viewOf = (caches: Stored, service: Service, origin: Origin<Write>): View => ({
  ...viewIn(caches, service),
  endpoints_max: origin.sync && origin.history.endpointsPerSlice_max,
  isBehindOwnWrites: isBehindOwnWrites(service, origin)
})

/** A sync fails for a pod without a Node, and a Node's events trigger none. The next retry may be the latest one. */
const afterUnknownNode_ms = ({ now }: History, service: Service): number => {
  const times = podsOf(now, service).map((pod) => {
    if (!isWanted(service, pod)) return -Infinity
    const node = now.nodes.named(pod.spec.nodeName ?? "")
    if (node === undefined) return Infinity
    const created = now.nodes.first(node.metadata.uid)!
    return created.seq > now.pods.first(pod.metadata.uid)!.seq ? created.at_ms + slow(retry_max_ms) : -Infinity
  })
  return Math.max(...times)
}

/**
 * Each sync fails while a fault keeps the controller's last write from its cache, and the arrival of that write
 * triggers none. Each retry in that time doubles the back-off, as does each change of the Service or its pods.
 */
const afterStaleCache_ms = ({ able, now, views }: History, service: Service): number => {
  const { namespace, uid } = service.metadata
  const client = views.clientOf(part)
  const versions = [...now.endpointslices.changedBy("owner", uid, -Infinity)].flatMap((slice) =>
    now.endpointslices.versions(slice)
  )
  const written_ms = versions.reduce((last_ms, { at_ms }) => Math.max(last_ms, at_ms), -Infinity)
  if (!able.wasDelayed(client, written_ms - viewLag_ms, written_ms + viewLag_ms)) return -Infinity
  const observed_ms = able.actedBy_ms(client, written_ms, "endpointslices")
  const ofPods = [...now.pods.changedBy("namespace", namespace, written_ms)]
    .map((pod) => now.pods.versions(pod))
    .filter((ofPod) => ofPod.some(({ object }) => object && selects(service, object)))
  const changes = [...ofPods.flat(), ...now.services.versions(uid)].filter(
    ({ at_ms }) => at_ms >= written_ms && at_ms <= observed_ms
  )
  const retries = Math.log2(1 + (observed_ms - written_ms) / retry_ms)
  return observed_ms + slow(exponentialBackoff_ms(retry_ms, retry_max_ms, Math.ceil(retries) + changes.length))
}

const waits = (history: History, service: Service): ReadonlyArray<Postponement> => {
  // The controller takes a creation that a terminating namespace refuses for done.
  if (isNamespaceTerminating(history, service.metadata.namespace)) {
    return [{ exemption: namespaceTerminating, until_ms: Infinity }]
  }
  const until_ms = Math.max(afterUnknownNode_ms(history, service), afterStaleCache_ms(history, service))
  return [{ exemption: retryBackoff, until_ms }]
}

const hasSameContent = (before: EndpointSlice, after: EndpointSlice): boolean =>
  equal(before.endpoints, after.endpoints) && equal(before.ports, after.ports)

const changesOnlyAnnotations = (before: EndpointSlice, after: EndpointSlice): boolean => {
  const others = ["labels", "ownerReferences", "finalizers", "deletionTimestamp"] as const
  return hasSameContent(before, after) && others.every((field) => equal(before.metadata[field], after.metadata[field]))
}

export const endpointSliceController: Component<View, Write> = cachedComponent<View, Write>({
  name: "the EndpointSlice controller",
  part,
  queues: [queue],
  of: "services",
  reads: ["services", "endpointslices", "pods", "nodes"],
  // The first sync may find its own last write missing from its cache, and so may its retry.
  reaction_ms: sliceChange_ms + 3 * retry_ms,
  specification,
  viewOf,
  subjectsOf: {
    endpointslices: (slice) => (isManaged(slice) ? [serviceKeyOf(slice)] : []),
    pods: (pod, { services }) =>
      services
        .by("namespace", pod.metadata.namespace)
        .filter((service) => selects(service, pod))
        .map(keyOf),
    nodes: (_, { services }) => services.all().map(keyOf)
  },
  matters: ({ object, previous, resource }) =>
    resource === "pods" ? changesEndpoint(previous as Pod, object as Pod) : resource !== "nodes",
  writeOf: ({ change, line, object, resource }, history) => {
    if (resource !== "endpointslices") return undefined
    const slice = object as EndpointSlice
    if (beginsDeletion(history, line)) return { type: "slice.written", verb: "delete", slice }
    // The update that removes a terminating slice is not stored.
    return change === "deleted"
      ? undefined
      : { type: "slice.written", verb: change === "created" ? "create" : "update", slice }
  },
  madeFor: ({ slice, verb }, { line, previous }, history) => {
    const owner = controllerOf(slice)
    if (verb === "create" && owner?.kind === "Service" && writerOf(line) !== undefined) {
      return `${slice.metadata.namespace}/${owner.name}`
    }
    if (!isManaged(slice) || (verb === "delete" && deletionBy("services", history, line) === undefined))
      return undefined
    if (verb === "update" && writerOf(line) !== undefined && changesOnlyAnnotations(previous as EndpointSlice, slice)) {
      return serviceKeyOf(slice)
    }
    // The garbage collector changes only the metadata.
    const isByOther = verb === "update" && equal(slice.endpoints, (previous as EndpointSlice).endpoints)
    return isByOther ? undefined : serviceKeyOf(slice)
  },
  readsFor: (service: Service) => ({
    endpointslices: { only: (slice) => isOf(service, slice), withOwnWrites: true },
    pods: { only: ({ metadata }) => metadata.namespace === service.metadata.namespace, differs: changesEndpoint },
    nodes: { differs: (before, after) => zoneOf(before) !== zoneOf(after) }
  }),
  relatedTo: (service: Service, { endpointslices }) => endpointslices.by("owner", service.metadata.uid),
  waits: (history) => (service) => waits(history, service as Service)
})
