/** The API objects that an event is about, and who is responsible for it. model/events/ defines each chart's entity. */
import type { Line } from "#model/events.ts"
import type { ApiObject, Resource } from "#model/kinds.ts"
import { builtInKind } from "#model/kinds/catalogue.ts"
import { isChange } from "#properties/framework/history.ts"
import { resourcesIn, type Stored } from "#properties/framework/history/store.ts"
import { type ObjectRef, refOf, refOfKey, refsOf, refText } from "#properties/framework/object-ref.ts"

/** The work queues whose keys are those of a resource. */
const queuesOf: { readonly [R in Resource | "endpoints"]?: ReadonlyArray<string> } = {
  cronjobs: ["cronjob"],
  daemonsets: ["daemonset"],
  deployments: ["deployment"],
  endpoints: ["endpoint_slice_mirroring"],
  horizontalpodautoscalers: ["horizontalpodautoscaler"],
  jobs: ["job", "ttl_jobs_to_delete"],
  namespaces: ["namespace", "serviceaccount"],
  nodes: ["cidrallocator_node", "cloud_node"],
  persistentvolumeclaims: ["claims", "pvcprotection", "csi-provisioner", "csi-resizer"],
  persistentvolumes: ["volumes", "pvprotection", "attach-detach", "csi-deleter"],
  poddisruptionbudgets: ["disruption"],
  pods: ["stale_pod_disruption", "job_orphan_pod", "ephemeral_volume", "resource_claim_pod"],
  resourceclaims: ["resource_claim"],
  replicasets: ["replicaset"],
  replicationcontrollers: ["replicationmanager"],
  resourcequotas: ["resourcequota_primary"],
  services: ["service_lb", "endpoint_slice", "endpoint"],
  statefulsets: ["statefulset"],
  volumeattachments: ["csi-attacher"]
}
const resourceOfQueue: ReadonlyMap<string, string> = new Map(
  Object.entries(queuesOf).flatMap(([resource, queues]) => queues.map((queue) => [queue, resource] as const))
)

/** The charts whose entity begins with the name of a Node. */
const chartsOfNodes: ReadonlySet<string> = new Set([
  "cloud-node-lifecycle.node",
  "kube-proxy.proxier",
  "kubelet.nodeStatus",
  "kubelet.process",
  "kubelet.shortage",
  "kubelet.shutdown",
  "node-group.node",
  "node-lifecycle.nodeHealth",
  "node-lifecycle.taint",
  "pod-gc.node",
  "route.node",
  "scheduler.cacheNode"
])

export type Instance = Pick<Line, "chart" | "entity">
type Address = { readonly resource: string; readonly key: string } | { readonly uid: string }

/** How the entity of a chart's instance identifies its object. An entity without an object gives an unknown uid. */
export const addressOf = ({ chart, entity }: Instance): Address => {
  const head = entity.split("/", 1)[0]!
  if (chartsOfNodes.has(chart)) return { resource: "nodes", key: head }
  if (chart === "leader-election.elector") return { resource: "leases", key: `kube-system/${entity}` }
  if (chart === "run.metrics") return { resource: "horizontalpodautoscalers", key: entity }
  const colon = entity.indexOf(":")
  if (colon < 0) return { uid: head }
  const resource = resourceOfQueue.get(entity.slice(0, colon))
  const key = entity.slice(colon + 1)
  return resource === undefined ? { uid: key } : { resource, key }
}

/** The last state of the object with this uid, even if it is deleted. */
export const objectWithUid = (store: Stored, uid: string): ApiObject | undefined => {
  for (const resource of resourcesIn(store)) {
    const object = store[resource].known(uid)
    if (object !== undefined) return object
  }
  return undefined
}

const refAt = (store: Stored, address: Address): ObjectRef | undefined => {
  if ("uid" in address) return refsOf([objectWithUid(store, address.uid)])[0]
  const { key, resource } = address
  const kept = resourcesIn(store).find((other) => other === resource)
  const object = kept && store[kept].named(key)
  if (object !== undefined) return refOf(object)
  const kind = builtInKind(resource)?.kind
  const isCollection = key === "" || key.endsWith("/")
  return kind === undefined || isCollection ? undefined : refOfKey(kind, key)
}

export const objectOfInstance = (store: Stored, instance: Instance): ObjectRef | undefined => {
  if (instance.chart !== "storage.volume") return refAt(store, addressOf(instance))
  const volume = store.persistentvolumes.all().find(({ spec }) => spec.csi?.volumeHandle === instance.entity)
  return volume && refOf(volume)
}

function* addressesIn(event: Line["event"]): Generator<Address> {
  if ("podUid" in event && event.podUid !== undefined) yield { uid: event.podUid }
  if ("uid" in event && event.uid !== undefined) yield { uid: event.uid }
  if ("resource" in event && "key" in event) {
    yield { resource: event.resource, key: event.key.replace(`/registry/${event.resource}/`, "") }
  }
  // A static pod's uid is not in the store.
  if ("namespace" in event && "pod" in event) yield { resource: "pods", key: `${event.namespace}/${event.pod}` }
  if ("victims" in event) for (const uid of event.victims) yield { uid }
  if ("node" in event && event.node) yield { resource: "nodes", key: event.node }
}

/** The object of a commit. For another event: that of its entity, and those that its fields identify. */
export const objectsAt = (store: Stored, line: Line): ReadonlyArray<ObjectRef> => {
  const { event } = line
  if (isChange(event)) return [refOf(event.object as ApiObject)]
  const named = [...addressesIn(event)].map((address) => refAt(store, address))
  const refs = refsOf([objectOfInstance(store, line), ...named])
  return refs.filter((ref, index) => refs.findIndex((other) => refText(other) === refText(ref)) === index)
}

/** Undefined for a commit whose writer the trace does not name, and for an event of the run itself. */
export const actorAt = ({ actor, event }: Line): string | undefined => {
  if (isChange(event)) return "writer" in event ? event.writer : undefined
  return actor === "world" ? undefined : actor
}
