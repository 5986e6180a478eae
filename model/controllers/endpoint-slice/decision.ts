/**
 * endpoint-slice: what one sync of a Service may write. Every written slice is sent to every node, so a sync writes as
 * little as it can.
 *
 * States: idle, managed, ignored (initial: idle).
 * Time:   a change of a slice by another client is handled after sliceChange_ms.
 * Errors: a sync ends at its first failed write. It also fails if its cache lacks its own writes, or a pod's Node. The
 *         key is then retried with a back-off.
 * Source: endpointslice/reconciler.go reconcileByAddressType, reconcileByPortMapping, finalize;
 *         endpointslice/util/{endpointslice_tracker,trigger_time_tracker}.go, v1.36; invariants 98 to 100.
 * Deviates: The rules for EndpointSlices allow any hints for a Service with the annotation topology-mode. They also
 * allow a new endpoint in any slice, so only the suite checks slice.write/fill. No property sees this, because these
 * rules only check the simulator, and do not decide what it does.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { conditionOf } from "#model/api-server/status-laws.ts"
import { isNamedAfter } from "#model/controller.ts"
import {
  endpointsOf,
  labelsWanted,
  needsSlices,
  portsListed,
  portsWanted
} from "#model/controllers/endpoint-slice/endpoints.ts"
import { differenceOfHints } from "#model/controllers/endpoint-slice/hints.ts"
import {
  differenceFromPod,
  differenceOfLabels,
  differenceOfOwner,
  due,
  isListable,
  isOwn,
  podOf,
  type View,
  words,
  type Write
} from "#model/controllers/endpoint-slice/view.ts"
import { decisionChart } from "#model/decision-chart.ts"
import { comparing, type Condition, type Rule } from "#model/described.ts"
import { type Difference, differenceAt, valueText } from "#model/difference.ts"
import type { Endpoint, EndpointSlice } from "#model/objects/endpoint-slice.ts"
import { equal } from "#model/objects/equality.ts"
import { ownValue } from "#model/objects/own.ts"
import { createdAt_ms, millisOf } from "#model/objects/time.ts"
import type { Specification } from "#model/specification.ts"

export const triggerTime = "endpoints.kubernetes.io/last-change-trigger-time"

const isAlike = (a: EndpointSlice, b: EndpointSlice): boolean =>
  a.addressType === b.addressType && portsListed(a) === portsListed(b)
const isPlaceholder = (slice: EndpointSlice): boolean => endpointsOf(slice).length === 0 && portsListed(slice) === ""
const identityOf = ({ addresses, hostname = "", targetRef }: Endpoint): string =>
  `${addresses} ${hostname} ${targetRef?.name}`
const lists = (slice: EndpointSlice, endpoint: Endpoint): boolean =>
  endpointsOf(slice).some((other) => identityOf(other) === identityOf(endpoint))

const cachedSlice = ({ slices }: View, { slice }: Write): EndpointSlice | undefined =>
  slices.find(({ metadata }) => metadata.name === slice.metadata.name)
const othersThan = (view: View, slice: EndpointSlice): ReadonlyArray<EndpointSlice> =>
  view.slices.filter((other) => other.metadata.name !== slice.metadata.name && isOwn(view, other))

/** The endpoints of the slice that still belong in it, although their conditions may have changed. */
export const keptIn = (view: View, slice: EndpointSlice): ReadonlyArray<Endpoint> =>
  endpointsOf(slice).filter((endpoint) => {
    const pod = podOf(view, endpoint)
    if (pod === undefined || !isListable(view, pod) || portsWanted(view.service, pod) !== portsListed(slice))
      return false
    const hostname = pod.spec.subdomain === view.service.metadata.name ? pod.spec.hostname : undefined
    return (
      endpoint.hostname === hostname &&
      equal(
        endpoint.addresses,
        pod.status.podIPs?.map(({ ip }) => ip)
      )
    )
  })

const hasVerb = (verb: Write["verb"]): Condition<View, Write> => ({
  requires: `event.verb is ${verb}`,
  holds: (_, write) => write.verb === verb
})

const hasObservedOwnWrites: Condition<View, Write> = {
  requires: "context.isBehindOwnWrites is false",
  holds: ({ isBehindOwnWrites }) => !isBehindOwnWrites
}

/** The first difference that `of` finds in an endpoint of the slice. */
const inEndpoints = (
  slice: EndpointSlice,
  of: (endpoint: Endpoint, index: number) => Difference | undefined
): Difference | undefined => {
  for (const [index, endpoint] of endpointsOf(slice).entries()) {
    const difference = of(endpoint, index)
    if (difference !== undefined) return difference
  }
  return undefined
}

const duplicateIn = (view: View, write: Write): Difference | undefined => {
  const { slice } = write
  const before = cachedSlice(view, write)
  const others = othersThan(view, slice).filter((other) => isAlike(other, slice))
  const earlier = new Set<string>()
  return inEndpoints(slice, (endpoint, index) => {
    const isAdded = before === undefined || !lists(before, endpoint)
    const other = isAdded ? others.find((candidate) => lists(candidate, endpoint)) : undefined
    const holder = earlier.has(identityOf(endpoint)) ? slice : other
    earlier.add(identityOf(endpoint))
    if (holder === undefined) return undefined
    const found = `a duplicate of one in ${holder.metadata.name}`
    return { field: `endpoints[${index}]`, found, expected: "one endpoint", cause: podOf(view, endpoint) }
  })
}

const content: Rule<View, Write> = {
  isOwned: comparing("the controller reference of event.slice has the uid of the Service", (view, { slice }) =>
    differenceOfOwner(view, slice)
  ),
  describesPods: comparing("each endpoint describes a pod, and the slice has the pod's ports", (view, { slice }) =>
    inEndpoints(slice, (endpoint) => differenceFromPod(view, slice, endpoint))
  ),
  hasZones: comparing(
    "the zone of each endpoint is that of its Node in context.zones, and is absent if that is empty or absent",
    (view, { slice }) =>
      inEndpoints(slice, (endpoint, index) => {
        const zone = ownValue(view.zones, endpoint.nodeName ?? "")
        const difference = differenceAt(`endpoints[${index}].zone`, endpoint.zone || undefined, zone || undefined)
        return difference && { ...difference, cause: podOf(view, endpoint) }
      })
  ),
  hasHints: comparing("each endpoint has the right hints", ({ service }, { slice }) =>
    inEndpoints(slice, (endpoint, index) => differenceOfHints(service, endpoint, index))
  ),
  addsNoDuplicate: comparing(
    "no endpoint occurs twice in event.slice, and no other own slice has the same endpoint as one that it adds",
    duplicateIn
  ),
  isWithinLimit: comparing(
    "event.slice has no more endpoints than context.endpoints_max, or than the cached slice",
    (view, write) => {
      if (view.endpoints_max === undefined) return undefined
      const most = Math.max(view.endpoints_max, cachedSlice(view, write)?.endpoints?.length ?? 0)
      const { length } = endpointsOf(write.slice)
      return length > most ? { field: "endpoints", found: `${length} long`, expected: `at most ${most}` } : undefined
    }
  ),
  hasTrueTriggerTime: {
    requires: `the annotation ${triggerTime} is absent, or is the Service's creationTimestamp, or the
      lastTransitionTime of the condition Ready of one of context.pods`,
    holds: ({ pods, service }, { slice }) => {
      const time = slice.metadata.annotations?.[triggerTime]
      const changes = pods.flatMap(({ status }) => conditionOf(status.conditions, "Ready")?.lastTransitionTime ?? [])
      return time === undefined || [createdAt_ms(service.metadata), ...changes.map(millisOf)].includes(millisOf(time))
    }
  },
  hasObservedOwnWrites
}

const dropsNoEndpoint: Condition<View, Write> = comparing(
  `no kept endpoint is lost. If the cached slice is an own slice, the same endpoint as each of its kept ones is in
    event.slice or in another own slice. A deleted event.slice does not count`,
  (view, write) => {
    const before = cachedSlice(view, write)
    if (before === undefined || !isOwn(view, before)) return undefined
    const remaining = [...othersThan(view, before), ...(write.verb === "delete" ? [] : [write.slice])]
    const lost = keptIn(view, before).find(
      (endpoint) => !remaining.some((other) => isAlike(other, before) && lists(other, endpoint))
    )
    if (lost === undefined) return undefined
    const found = `without ${lost.addresses.join()}`
    return { field: "endpoints", found, expected: "that endpoint", cause: podOf(view, lost) }
  }
)

const isCached: Condition<View, Write> = {
  requires: "the cached slice exists",
  holds: (view, write) => cachedSlice(view, write) !== undefined
}

/** The own slice that makes the new one needless. */
const sufficientSlice = (view: View, slice: EndpointSlice): EndpointSlice | undefined => {
  const others = othersThan(view, slice).filter(({ addressType }) => addressType === slice.addressType)
  const listable = view.pods.filter((pod) => isListable(view, pod))
  if (endpointsOf(slice).length === 0) return listable.length > 0 ? others[0] : others.find(isPlaceholder)
  const alike = others.filter((other) => isAlike(other, slice))
  const kept = alike.flatMap((other) => keptIn(view, other))
  const distinct = new Set(kept.map(identityOf)).size
  // A slice that only repeats endpoints of others may lose them all.
  if (distinct < kept.length) return undefined
  const wanted = listable.filter((pod) => portsWanted(view.service, pod) === portsListed(slice))
  const missing = Math.max(endpointsOf(slice).length, wanted.length - distinct)
  return alike.find((other) => {
    const { length } = keptIn(view, other)
    return length > 0 && length + missing <= (view.endpoints_max ?? 0)
  })
}

const creation: Rule<View, Write> = {
  applies: hasVerb("create"),
  isLive: { requires: "the Service has no deletionTimestamp", holds: ({ service }) => !hasDeletionTimestamp(service) },
  isLabelled: comparing(
    "event.slice has the Service's labels, and its name begins with the Service's name and a hyphen",
    ({ service }, { slice }) => {
      if (isNamedAfter(service, slice))
        return differenceAt("metadata.labels", slice.metadata.labels, labelsWanted(service))
      const expected = `the prefix "${service.metadata.name}-"`
      return { field: "metadata.name", found: valueText(slice.metadata.name), expected }
    }
  ),
  ...content,
  isNeeded: comparing(
    `the new slice is needed:
      - One without endpoints is needed if the Service has no own slice of that addressType. It is also needed if none
        of these is a placeholder and no pod is listable, so that the sync deletes them all.
      - Any other slice is not needed if one own slice with the same ports has a kept endpoint, and has room under
        context.endpoints_max for all the listable pods with these ports that have no kept endpoint.
      - It is always allowed while two such slices have the same kept endpoint`,
    (view, { slice }) => {
      const other = sufficientSlice(view, slice)
      const found = `${endpointsOf(slice).length} long in a new slice`
      return other && { field: "endpoints", found, expected: `no new slice beside ${other.metadata.name}` }
    }
  )
}

const update: Rule<View, Write> = {
  applies: hasVerb("update"),
  isCached,
  isLabelled: comparing("event.slice has the Service's labels", (view, { slice }) => differenceOfLabels(view, slice)),
  ...content,
  dropsNoEndpoint,
  isChange: {
    requires: "event.slice has no endpoints, or differs from the cached slice in its endpoints, ports or labels",
    holds: (view, write) => {
      const { slice } = write
      const before = cachedSlice(view, write)
      if (before === undefined || endpointsOf(slice).length === 0 || !isAlike(before, slice)) return true
      return !equal(before.endpoints, slice.endpoints) || !equal(before.metadata.labels, slice.metadata.labels)
    }
  }
}

const deletion: Rule<View, Write> = { applies: hasVerb("delete"), isCached, dropsNoEndpoint, hasObservedOwnWrites }

const chart = decisionChart<View, Write>({
  ...words,
  states: {
    managed: {
      when: {
        requires: "the Service has a selector, and its type is not ExternalName",
        holds: ({ service }) => needsSlices(service)
      },
      description: "The sync makes the slices list each pod once. A Service without pods gets one placeholder.",
      allows: {
        "slice.written": { createsNeededSlice: creation, updatesSlice: update, deletesUnneededSlice: deletion }
      }
    },
    ignored: { description: "The Service keeps the slices that it has. The sync writes nothing." }
  }
})

export const specification: Specification<View, Write> = { chart, due }
