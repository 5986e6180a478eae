/** Properties of the EndpointSlice controller. Its rules are in model/controllers/endpoint-slice/. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import {
  endpointsOf,
  headlessLabel,
  isManaged,
  labelsWanted,
  needsSlices,
  serviceKeyOf
} from "#model/controllers/endpoint-slice/endpoints.ts"
import { keyOf } from "#model/kinds.ts"
import { keyIn } from "#properties/kubernetes/controller/description.ts"
import { endpointSliceController, queue } from "#properties/kubernetes/controllers/endpoint-slice/component.ts"
import { eventually, type Property, sometimes } from "#properties/framework/property.ts"
import { allowed, prompt, settled } from "#properties/framework/specification/checks.ts"

/** No rule makes this due, because Kubernetes' controller ignores the label when it compares a slice. */
const visibleToProxies = eventually({
  id: "endpoint-slice.visible-to-proxies",
  says: "at quiescence no EndpointSlice of a Service with a cluster IP is labelled headless",
  each: "services",
  needs: ["endpointslices"],
  while: (service) =>
    needsSlices(service) && !hasDeletionTimestamp(service) && !(headlessLabel in labelsWanted(service)),
  check: ({ metadata: { uid } }, { now }) => {
    const slice = now.endpointslices
      .by("owner", uid)
      .find((one) => isManaged(one) && one.metadata.labels?.[headlessLabel] !== undefined)
    return slice === undefined || `is not headless, but ${slice.metadata.name} has the label ${headlessLabel}`
  }
})

export const properties: ReadonlyArray<Property> = [
  allowed(endpointSliceController, {
    id: "endpoint-slice.slices-match-cache",
    aliases: [
      "endpoint-slice.endpoint-matches-recent-pod",
      "endpoint-slice.max-endpoints-respected",
      "endpoint-slice.no-redundant-slice",
      "endpoint-slice.slice-has-owner",
      "endpoint-slice.written-only-for-owner"
    ],
    says: "the EndpointSlices that a sync writes match its informer caches, list each pod once and need few writes",
    invariants: [98, 99, 100],
    conditions: { "slice.written": "all" }
  }),
  settled(endpointSliceController, {
    id: "endpoint-slice.converges",
    says: "at quiescence a Service's EndpointSlices list each of its pods once, and no other pod",
    invariants: [99]
  }),
  visibleToProxies,
  prompt(endpointSliceController, {
    id: "endpoint-slice.converges-promptly",
    says: "a Service's EndpointSlices follow its pods within seconds",
    invariants: [98, 99],
    work: { slices: "slice.written" }
  })
]

export const situations: ReadonlyArray<Property> = [
  sometimes({
    id: "endpoint-slice.terminating-endpoint-serving",
    says: "an endpoint is terminating and still serving",
    each: "endpointslices",
    while: (slice) =>
      endpointsOf(slice).some(
        ({ conditions }) => conditions.terminating === true && conditions.serving === true && conditions.ready === false
      )
  }),
  sometimes({
    id: "endpoint-slice.slice-emptied",
    says: "an EndpointSlice loses all its endpoints",
    each: "endpointslices.updated",
    while: (slice, { previous }) => endpointsOf(slice).length === 0 && endpointsOf(previous).length > 0
  }),
  sometimes({
    id: "endpoint-slice.multiple-slices",
    says: "a Service needs more than one EndpointSlice",
    each: "endpointslices",
    while: (slice, { now }) =>
      now.endpointslices.by("owner", controllerOf(slice)?.uid ?? "").filter((one) => endpointsOf(one).length > 0)
        .length > 1
  }),
  sometimes({
    id: "endpoint-slice.recreated-service-found-old-slices",
    says: "a recreated Service finds EndpointSlices of the earlier Service with its name",
    each: "services.created",
    while: (service, { now }) =>
      now.endpointslices
        .by("namespace", service.metadata.namespace)
        .some((slice) => isManaged(slice) && serviceKeyOf(slice) === keyOf(service))
  }),
  sometimes(
    "endpoint-slice.sync-with-stale-cache",
    "the sync of a Service fails after its plan without having sent a write",
    () => {
      const waiting = new Set<string>()
      return ({ actor, entity, event }) => {
        if (event.type === "sync.planned") waiting.add(`${actor} ${entity}`)
        else if (event.type !== "sync.ended") waiting.delete(`${actor} ${entity}`)
        return (
          event.type === "sync.ended" &&
          event.outcome === "failed" &&
          waiting.has(`${actor} ${entity}`) &&
          keyIn(queue, entity) !== undefined
        )
      }
    },
    ["sync."]
  )
]
