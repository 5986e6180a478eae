/**
 * The EndpointSlice controller's writes, checked from the outside. Its tracker postpones a sync until the cache has the
 * controller's own writes.
 * Source: pkg/controller/endpointslice/endpointslice_controller.go syncService; endpointslice/reconciler.go
 * reconcileByAddressType, finalize; endpointslice/util/endpointslice_tracker.go StaleSlices, v1.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import { endpointsOf, isManaged, serviceKeyOf } from "#model/controllers/endpoint-slice/endpoints.ts"
import type { Endpoint, EndpointSlice } from "#model/objects/endpoint-slice.ts"
import { equal } from "#model/objects/equality.ts"
import { inNoView, isManagersWrite, writersAndFaults } from "#properties/controller/decisions.ts"
import { always, type Property } from "#properties/property.ts"

const writtenForOwner = always({
  id: "endpoint-slice.written-only-for-owner",
  says: "the controller creates an EndpointSlice or changes its endpoints only for the Service that owns it",
  invariants: [99],
  each: ["endpointslices.created", "endpointslices.updated"],
  needs: ["services", writersAndFaults],
  while: (slice, { history, line, previous }) =>
    isManaged(slice) &&
    (previous === undefined || !equal(endpointsOf(slice), endpointsOf(previous))) &&
    isManagersWrite(history, line),
  check: (slice, { history, line }) =>
    history.views
      .of(line)
      .versions("services", serviceKeyOf(slice))
      .some((service) => service !== undefined && service.metadata.uid === controllerOf(slice)?.uid) ||
    inNoView("was written", `its owner is the Service ${serviceKeyOf(slice)}`)
})

const identityOf = ({ addresses, hostname, targetRef }: Endpoint): string =>
  `${addresses} ${hostname} ${targetRef?.uid}`

/** A slice without endpoints is the placeholder for a Service that has no other. */
const makesRedundant = (other: EndpointSlice, created: EndpointSlice): boolean => {
  if (!isManaged(other) || hasDeletionTimestamp(other) || serviceKeyOf(other) !== serviceKeyOf(created)) return false
  if (other.addressType !== created.addressType) return false
  if (endpointsOf(created).length === 0) return true
  const listed = new Set(endpointsOf(other).map(identityOf))
  return equal(other.ports, created.ports) && endpointsOf(created).some((one) => listed.has(identityOf(one)))
}

const createdOnlyIfNeeded = always({
  id: "endpoint-slice.no-redundant-slice",
  says: "the controller creates an EndpointSlice only for endpoints that no other slice lists, or as the only one",
  invariants: [99, 100],
  each: "endpointslices.created",
  needs: [writersAndFaults],
  while: (slice, { history, line }) => isManaged(slice) && isManagersWrite(history, line),
  check: (slice, { history, line }) => {
    const owner = controllerOf(slice)?.uid ?? ""
    const only = (other: EndpointSlice): boolean => controllerOf(other)?.uid === owner
    return history.views.of(line).allow({ endpointslices: { only, withOwnWrites: true } }, ({ endpointslices }) => {
      const other = endpointslices.by("owner", owner).find((one) => makesRedundant(one, slice))
      return other === undefined || inNoView("was created", `${other.metadata.name} does not make it redundant`)
    })
  }
})

export const decisions: ReadonlyArray<Property> = [writtenForOwner, createdOnlyIfNeeded]
