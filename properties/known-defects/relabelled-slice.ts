/**
 * Kubernetes' two controllers wait until each slice that they have written for a Service is listed for it. After a new
 * list, an informer shows a slice's namesake as an update, so they also wait for the old slice.
 */
import { isManaged, serviceKeyOf } from "#model/controllers/endpoint-slice/endpoints.ts"
import type { EndpointSlice } from "#model/objects/endpoint-slice.ts"
import { managedByLabel, mirroringManager } from "#model/objects/endpoints.ts"
import type { History } from "#properties/framework/history.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"

const isMirrored = ({ metadata }: EndpointSlice): boolean => metadata.labels?.[managedByLabel] === mirroringManager

const cause = ({ objects }: Finding, { now, views }: History): boolean => {
  const subject = objects.find(({ kind }) => kind === "Service" || kind === "Endpoints")
  if (subject === undefined) return false
  const { kind, name, namespace = "" } = subject
  const isOwn = kind === "Endpoints" ? isMirrored : isManaged
  const isListed = ({ object }: { readonly object?: EndpointSlice | undefined }): boolean =>
    object === undefined || (isOwn(object) && serviceKeyOf(object) === `${namespace}/${name}`)
  return [...now.endpointslices.changedBy("namespace", namespace, 0)].some((uid) => {
    const versions = now.endpointslices.versions(uid)
    if (!versions.slice(0, 1).every(isListed)) return false
    return !versions.every(isListed) || views.mayHaveMissedDeletion("endpointslices", uid)
  })
}

export const relabelledSlice: KnownDefect = {
  name: "relabelled-slice",
  says: "a Service's EndpointSlices are no longer updated after one is relabelled, until the controller restarts",
  requires:
    "A slice has lost the label `service-name` or `managed-by`, or was replaced by a namesake between two lists",
  source: "endpointslice/util/endpointslice_tracker.go StaleSlices",
  scenario: "examples/known-defects/relabelled-slice.scenario.yaml",
  isSimulated: false,
  components: ["endpointslice-controller", "endpointslice-mirroring-controller"],
  breaks: [
    "endpoint-slice.converges",
    "endpoint-slice.converges-promptly",
    "endpoint-slice-mirroring.slices-match-endpoints",
    "endpoint-slice-mirroring.converges"
  ],
  cause
}
