/** Kubernetes' controller waits until each slice that it has written for a Service of this name is listed for it. */
import { isManaged, serviceKeyOf } from "#model/controllers/endpoint-slice/endpoints.ts"
import { keyOf } from "#model/kinds.ts"
import type { EndpointSlice } from "#model/objects/endpoint-slice.ts"
import type { Service } from "#model/objects/service.ts"
import type { History } from "#properties/framework/history.ts"
import { type Finding, type KnownDefect, objectOf } from "#properties/framework/property/known-defect.ts"

const hasLostSlice = ({ now }: History, service: Service): boolean => {
  const isListed = ({ object }: { readonly object?: EndpointSlice | undefined }): boolean =>
    object === undefined || (isManaged(object) && serviceKeyOf(object) === keyOf(service))
  return [...now.endpointslices.changedBy("namespace", service.metadata.namespace, 0)].some((uid) => {
    const versions = now.endpointslices.versions(uid)
    return versions.slice(0, 1).every(isListed) && !versions.every(isListed)
  })
}

const cause = (finding: Finding, history: History): boolean => {
  const service = objectOf(finding, history, "services")
  return service !== undefined && hasLostSlice(history, service)
}

export const relabelledSlice: KnownDefect = {
  name: "relabelled-slice",
  says: "a Service's EndpointSlices are no longer updated after one is relabelled, until the controller restarts",
  requires: "One of its slices has lost the label `service-name` or `managed-by` that it was created with",
  source: "endpointslice/util/endpointslice_tracker.go StaleSlices",
  scenario: "examples/known-defects/relabelled-slice.scenario.yaml",
  isSimulated: false,
  components: ["endpointslice-controller"],
  breaks: ["endpoint-slice.converges", "endpoint-slice.converges-promptly"],
  cause
}
