/**
 * The endpoints controller: maintains the core/v1 Endpoints of each Service that has a selector, and deletes the
 * Endpoints of any Service with it.
 *
 * Source: pkg/controller/endpoint/endpoints_controller.go syncService, v1.36.
 * Deviates: Endpoints without a Service are deleted at the controller's start only if they have its label, and then
 * also at any later time. (row endpoints-without-service)
 */
import { Effect } from "effect"
import { controller as make, together, type Write } from "#impl/controller.ts"
import type { Subset } from "#impl/controller/hash-order.ts"
import { groupsOf, hasChanged } from "#impl/controllers/endpoint-slice/endpoints.ts"
import { isOverCapacity, repacked, truncated } from "#impl/controllers/endpoint-slice/subsets.ts"
import { triggerTimeAnnotation, TriggerTimes } from "#impl/controllers/endpoint-slice/trigger-time.ts"
import type { Informers } from "#impl/informer.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import { type ApiObject, type GivenObject, keyOf, type Resource } from "#model/kinds.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { Service } from "#model/objects/service.ts"

type View = Informers["Service"]
type Endpoints = ApiObject & { readonly subsets?: ReadonlyArray<object> }

const name = "endpoints-controller"
const resource = "endpoints" as Resource
const [managedBy, manager] = ["endpoints.kubernetes.io/managed-by", "endpoint-controller"]
const headless = "service.kubernetes.io/headless"
const overCapacity = "endpoints.kubernetes.io/over-capacity"
const workers = 5 // --concurrent-endpoint-syncs

const inNamespace = ({ metadata }: ApiObject): ReadonlyArray<string> => [metadata.namespace ?? ""]
const selects = ({ spec: { selector, type } }: Service, { metadata: { labels = {} } }: Pod): boolean =>
  type !== "ExternalName" && selector !== undefined
  && Object.entries(selector).every(([key, value]) => labels[key] === value)

const isAffected = (service: Service, before: Pod, pod: Pod): boolean => {
  const [selectedBefore, selectsNow] = [selects(service, before), selects(service, pod)]
  return before === pod || hasChanged(before, pod) ? selectedBefore || selectsNow : selectedBefore !== selectsNow
}

/** Each incarnation of the process has its own informers, and so its own timestamps. */
const triggerTimes = new WeakMap<View, TriggerTimes>()

const subsetsOf = (service: Service, selected: ReadonlyArray<Pod>): ReadonlyArray<Subset> => {
  const { ports: wanted = [], publishNotReadyAddresses } = service.spec
  const pods = selected.filter(({ metadata }) => publishNotReadyAddresses || metadata.deletionTimestamp === undefined)
  const { groups } = groupsOf(service, pods)
  return repacked([...groups].toSorted(([a], [b]) => a < b ? -1 : 1).flatMap(([, group]) => {
    const endpoints = [...group.endpoints.values()]
    const ports = group.ports.map(({ name, ...port }) => name ? { name, ...port } : port)
    return endpoints.length === 0 || (ports.length === 0 && wanted.length > 0) ? [] : [{ endpoints, ports }]
  }))
}

const labelsOf = ({ metadata, spec }: Service): Readonly<Record<string, string>> => {
  const { [headless]: _, ...labels } = metadata.labels ?? {}
  return { ...labels, ...spec.clusterIP === "None" ? { [headless]: "" } : {}, [managedBy]: manager }
}

const writer = make<"services">(name, {
  queue: "endpoint", of: "services", workers, parts: {},
  also: {
    pods: (pod, view, _, before = pod) => view.of("services").index("namespace", inNamespace)(pod.metadata.namespace)
      .filter((service) => isAffected(service, before, pod)).map(keyOf),
    [resource as never]: (endpoints: ApiObject) => [keyOf(endpoints)]
  },
  act: (sync, { object: service, view }, { client }) => Effect.gen(function*() {
    if (service.spec.type === "ExternalName" || service.spec.selector === undefined) return undefined
    const found: Endpoints | undefined = view.of(resource).get(sync.key)
    const labels = labelsOf(service)
    const { name, namespace } = service.metadata
    const pods = view.of("pods").index("namespace", inNamespace)(namespace).filter((pod) => selects(service, pod))
    const triggerTime = triggerTimes.getOrInsertComputed(view, () => new TriggerTimes()).of(sync.key, service, pods)
    const complete = subsetsOf(service, pods)
    const subsets = truncated(complete)
    const { [overCapacity]: truncation, [triggerTimeAnnotation]: _, ...others } = found?.metadata.annotations ?? {}
    const annotations: Record<string, string> = {
      ...others,
      ...isOverCapacity(complete) && { [overCapacity]: "truncated" },
      ...triggerTime !== undefined && { [triggerTimeAnnotation]: triggerTime }
    }
    const isMarkedRight = truncation === annotations[overCapacity]
    const metadata = { ...found?.metadata, name, namespace, labels, annotations }
    const object = { apiVersion: "v1", kind: "Endpoints", metadata,
      ...subsets.length === 0 ? {} : { subsets } } as unknown as GivenObject
    if (found === undefined) {
      const writes: ReadonlyArray<Write> = [{ verb: "create", resource, object }]
      sync.plan(writes, false, false)
      yield* sync.perform(writes)
    } else if (!equal(found.subsets ?? [], subsets) || !equal(found.metadata.labels, labels) || !isMarkedRight) {
      sync.acts()
      yield* sync.write({ verb: "update", resource, uid: found.metadata.uid }, client.update(resource, object))
    }
    return undefined
  })
})

/** The framework syncs only objects that exist, so a second queue holds the Endpoints that may have no Service. */
const remover = make<Resource>(name, {
  queue: "endpoint_removal", of: resource, workers, parts: {},
  wakes: ({ metadata }) => metadata.labels?.[managedBy] === manager,
  also: { services: (service, _, change) => change === "deleted" ? [keyOf(service)] : [] },
  act: (sync, { object, view }) =>
    view.of("services").get(sync.key) !== undefined || object.metadata.deletionTimestamp !== undefined
      ? Effect.undefined : Effect.as(sync.remove(resource, object), undefined)
})

export const endpointsController = (): Controller => together(writer(), remover())
