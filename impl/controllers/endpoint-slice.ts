/**
 * endpoint-slice: maintains the EndpointSlices of each Service. Spec: model/controllers/endpoint-slice.ts.
 *
 * Source: pkg/controller/endpointslice/endpointslice_controller.go; staging/src/k8s.io/endpointslice/reconciler.go,
 * v1.36.
 * Deviates: The EndpointSlice controller writes no hints for the annotation topology-mode. No verdict rests on this,
 * because the table of fields lists the annotation as not modelled.
 * Deviates: A Service is not dropped from the queue after 15 consecutive failures. (row retries-without-limit)
 */
import { Effect } from "effect"
import { type ApiError, hasCause } from "#impl/client/errors.ts"
import {
  controller as make, controllerOf, defaultParts, type ObjectChange, type Seen, type Services
} from "#impl/controller.ts"
import type * as kit from "#impl/controller.ts"
import { omissionOf } from "#impl/controller/shared-parts.ts"
import { NotYet, type Sync } from "#impl/controller/sync.ts"
import { groupsOf, hasChanged } from "#impl/controllers/endpoint-slice/endpoints.ts"
import { type Awaited, OwnWrites, serviceOf } from "#impl/controllers/endpoint-slice/own-writes.ts"
import { type Changes, controllerName, managedBy, pack } from "#impl/controllers/endpoint-slice/packing.ts"
import { triggerTimeAnnotation, TriggerTimes } from "#impl/controllers/endpoint-slice/trigger-time.ts"
import { type Index, Informers } from "#impl/informer.ts"
import { limitOf } from "#impl/limits.ts"
import { Process } from "#impl/ports.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import { keyOf } from "#model/kinds.ts"
import * as limits from "#model/limits/controllers/endpoint-slice.ts"
import type { EndpointSlice, GivenEndpointSlice } from "#model/objects/endpoint-slice.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { Service } from "#model/objects/service.ts"

type View = Informers["Service"]

export interface Config {
  /** --max-endpoints-per-slice */
  readonly endpointsPerSlice_max?: number
}

/** Override points for planted bugs and for other Kubernetes versions. */
export interface Parts extends kit.Parts {
  /** Whether the informer cache is older than this controller's writes to the Service's slices. */
  readonly isBehind: (
    own: OwnWrites, slices: ReadonlyArray<EndpointSlice>, service: string, revision: number
  ) => boolean
  /** Whether the slice belongs to this Service rather than to an earlier one of the same name. */
  readonly isOwn: (slice: EndpointSlice, service: Service) => boolean
  /** Whether another client deleted the slice, given what this controller expected of it. */
  readonly isLoss: (awaited: Awaited | undefined) => boolean
  readonly create: typeof create
  /** Whether a pod update affects its endpoint. */
  readonly hasChanged: (before: Pod, pod: Pod) => boolean
}

const create = (
  sync: Sync<"services">, client: Services["client"], slice: GivenEndpointSlice
): Effect.Effect<EndpointSlice, ApiError> =>
  sync.write({ verb: "create", resource: "endpointslices" }, client.create("endpointslices", slice))

export const ownParts: Omit<Parts, keyof kit.Parts> = {
  isBehind: (own, slices, service, revision) =>
    slices.some((slice) => own.isOlder(slice, service)) || own.lacks(slices, service, revision),
  isOwn: (slice, service) => controllerOf(slice)?.uid === service.metadata.uid,
  isLoss: (awaited) => awaited !== "gone",
  create,
  hasChanged
}

const isManaged = ({ metadata }: EndpointSlice): boolean => metadata.labels?.[managedBy] === controllerName
/** The controller does not manage the slices of ExternalName Services or of Services without a selector. */
const needsSlices = ({ spec: { selector, type } }: Service): boolean =>
  type !== "ExternalName" && selector !== undefined
const selects = ({ spec: { selector } }: Service, labels: Readonly<Record<string, string>> = {}): boolean =>
  selector !== undefined && Object.entries(selector).every(([key, value]) => labels[key] === value)

const inNamespace = ({ metadata }: { readonly metadata: { readonly namespace?: string } }): ReadonlyArray<string> =>
  [metadata.namespace ?? ""]

/** The keys of the Services that a pod event affects, including those that selected the pod's previous labels. */
const servicesOf = (parts: Parts, pod: Pod, view: View, before: Pod = pod): ReadonlyArray<string> => {
  const { labels, namespace } = pod.metadata
  const services = view.of("services").index("namespace", inNamespace)(namespace)
  if (services.length === 0) return []
  const isExternalChange = before === pod || parts.hasChanged(before, pod)
  return services.filter((service) => {
    const [selectsNow, selectedBefore] = [selects(service, labels), selects(service, before.metadata.labels)]
    return isExternalChange ? selectsNow || selectedBefore : selectsNow !== selectedBefore
  }).map(keyOf)
}

/** Returns the cached slices that the controller manages for a Service. */
const slicesByService = (view: View): Index<EndpointSlice> =>
  view.of("endpointslices").index("service", (slice) => isManaged(slice) ? [serviceOf(slice)] : [])

/** The sync logic, with the state that one leader keeps between syncs. */
class Reconciler {
  readonly #endpoints_max: number
  readonly #parts: Parts
  readonly #own = new OwnWrites()
  readonly #times = new TriggerTimes()

  constructor({ endpointsPerSlice_max = limits.endpoints_max }: Config, parts: Parts) {
    this.#endpoints_max = endpointsPerSlice_max
    this.#parts = parts
  }

  forget(service: string): void {
    this.#own.forget(service)
    this.#times.forget(service)
  }

  /** Returns the keys of the Services to sync after another client has changed a slice. */
  readonly servicesOfSlice = (
    slice: EndpointSlice, _: View, change: ObjectChange, before?: EndpointSlice
  ): ReadonlyArray<string> => {
    if (change === "deleted") {
      return isManaged(slice) && this.#parts.isLoss(this.#own.ended(slice)) ? [serviceOf(slice)] : []
    }
    if (before !== undefined && serviceOf(before) !== serviceOf(slice)) return [serviceOf(before), serviceOf(slice)]
    const hasManagerChanged = before !== undefined && isManaged(before) !== isManaged(slice)
    return hasManagerChanged || (isManaged(slice) && this.#own.isExternalChange(slice)) ? [serviceOf(slice)] : []
  }

  /** A new slice that was deleted or relabelled between two lists causes no event for its Service. */
  servicesWithLostSlices(view: View): ReadonlyArray<string> {
    return this.#own.takeLost(slicesByService(view), Number(view.of("endpointslices").resourceVersion()))
  }

  readonly reconcile = (
    sync: Sync<"services">, { object: service, view }: Seen<"services", never, object>, { client }: Services
  ): Effect.Effect<undefined, ApiError | NotYet> => Effect.gen({ self: this }, function*() {
    if (!needsSlices(service)) return undefined
    const { key } = sync
    const informer = view.of("endpointslices")
    const slices = slicesByService(view)(key).filter(({ metadata }) => metadata.deletionTimestamp === undefined)
    if (this.#parts.isBehind(this.#own, slices, key, Number(informer.resourceVersion()))) {
      sync.plan([], false, true)
      return yield* Effect.fail(new NotYet(`its informer does not show what it wrote into the slices of ${key}`))
    }
    const pods = view.of("pods").index("namespace", inNamespace)(service.metadata.namespace)
      .filter(({ metadata }) => selects(service, metadata.labels))
    const triggerTime = this.#times.of(key, service, pods)
    const { groups, podsWithoutNode } = groupsOf(service, pods, (name) => view.of("nodes").get(name))
    const changes = pack(service, groups, slices, this.#endpoints_max, (slice) => this.#parts.isOwn(slice, service))
    const { creates, deletes, updates } = changes
    if (creates.length + deletes.length + updates.length + podsWithoutNode.length === 0) return undefined
    sync.plan([], false, true)
    yield* this.#write(sync, client, changes, triggerTime)
    if (podsWithoutNode.length > 0) {
      return yield* Effect.fail(new NotYet(`nothing is known of the node of ${keyOf(podsWithoutNode[0]!)}`))
    }
    return undefined
  })

  /** Applies the changes and stops at the first failure. NamespaceTerminating is not a failure. */
  #write(
    sync: Sync<"services">, client: Services["client"], { creates, deletes, updates }: Changes,
    triggerTime: string | undefined
  ): Effect.Effect<void, ApiError> {
    const hasDeletionTimestamp = sync.object.metadata.deletionTimestamp !== undefined
    const writes = Effect.gen({ self: this }, function*() {
      for (const slice of hasDeletionTimestamp ? [] : creates) {
        this.#own.wrote(yield* this.#parts.create(sync, client, withTriggerTime(slice, triggerTime)))
      }
      for (const slice of updates) {
        this.#own.wrote(yield* sync.write({ verb: "update", resource: "endpointslices" },
          client.update("endpointslices", withTriggerTime(slice, triggerTime))))
      }
      for (const slice of deletes) {
        const { name, namespace, uid } = slice.metadata
        yield* sync.write({ verb: "delete", resource: "endpointslices", uid },
          client.delete("endpointslices", namespace, name))
        this.#own.deleted(slice)
      }
    })
    return Effect.catch(writes, (error) => hasCause(error, "NamespaceTerminating") ? Effect.void : Effect.fail(error))
  }
}

const withTriggerTime = (slice: GivenEndpointSlice, triggerTime: string | undefined): GivenEndpointSlice => {
  const { [triggerTimeAnnotation]: _, ...others } = slice.metadata?.annotations ?? {}
  const annotations = triggerTime === undefined ? others : { ...others, [triggerTimeAnnotation]: triggerTime }
  return { ...slice, metadata: { ...slice.metadata, annotations } }
}

const name = "endpointslice-controller"

export const controller = (config: Config = {}, replaced: Partial<Parts> = {}): Controller => ({
  name,
  run: Effect.gen(function*() {
    const parts = { ...defaultParts, ...ownParts, ...replaced }
    const omitsWait = yield* omissionOf("wait for own writes")
    const isBehind: Parts["isBehind"] = (...cached) => parts.isBehind(...cached) && !omitsWait()
    const endpointsPerSlice_max = Math.ceil(limitOf(yield* Process)("endpoints_max", config.endpointsPerSlice_max))
    const reconciler = new Reconciler({ ...config, endpointsPerSlice_max }, { ...parts, isBehind })
    const informers = yield* Informers
    informers.of("services").addHandlers({ deleted: (service) => reconciler.forget(keyOf(service)) })
    return yield* make<"services">(name, {
      queue: "endpoint_slice", of: "services", workers: limits.workers, parts: {},
      limiter: { first_ms: limits.retry_ms, max_ms: limits.retry_max_ms },
      also: { pods: (pod, view, _, before) => servicesOf(parts, pod, view, before),
        endpointslices: reconciler.servicesOfSlice, nodes: () => [] },
      discovers: (_on, _watch, enqueue) => informers.of("endpointslices").addHandlers({
        listed: () => reconciler.servicesWithLostSlices(informers).forEach((service) => enqueue(service))
      }),
      alsoAfter_ms: { endpointslices: limits.sliceChange_ms }, act: reconciler.reconcile
    })(replaced).run
  })
})
