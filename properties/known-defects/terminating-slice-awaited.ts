/**
 * Kubernetes' controller drops the terminating slices from its list, and then takes its cache for stale, because a
 * slice that it has written is not in that list.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { isManaged, serviceKeyOf } from "#model/controllers/endpoint-slice/endpoints.ts"
import { keyOf } from "#model/kinds.ts"
import type { History } from "#properties/framework/history.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const cause = (finding: Finding, history: History): boolean => {
  const service = objectOf(finding, history, "services")
  if (service === undefined) return false
  return history.now.endpointslices
    .by("namespace", service.metadata.namespace)
    .some((slice) => hasDeletionTimestamp(slice) && isManaged(slice) && serviceKeyOf(slice) === keyOf(service))
}

export const terminatingSliceAwaited: KnownDefect = {
  name: "terminating-slice-awaited",
  says: "a Service's EndpointSlices are not updated while a finalizer keeps one that a user has deleted",
  requires: "A slice of the Service has a deletionTimestamp",
  source: "pkg/controller/endpointslice dropEndpointSlicesPendingDeletion, StaleSlices",
  scenario: "examples/known-defects/terminating-slice-awaited.scenario.yaml",
  isSimulated: false,
  components: ["endpointslice-controller"],
  breaks: ["endpoint-slice.converges", "endpoint-slice.converges-promptly"],
  cause
}
