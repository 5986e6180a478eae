/**
 * The mirroring controller turns a creation and a deletion into one update. It removes the creation from its list by
 * name, but slices that are still to be created have none, so it may remove another. It then creates the recycled slice
 * under the old slice's name, which fails, and backs off.
 */
import { keyOf } from "#model/kinds.ts"
import { serviceNameLabel } from "#model/objects/endpoints.ts"
import type { History } from "#properties/framework/history.ts"
import type { Finding, KnownDefect } from "#properties/framework/property/known-defect.ts"

const cause = ({ objects }: Finding, { now, requests, views }: History): boolean => {
  const [endpoints] = objects
  if (endpoints === undefined) return false
  if (!views.isExternal("endpointslice-mirroring-controller")) return false
  // The recycled slice stays until a sync succeeds.
  return now.endpointslices
    .by("namespace", endpoints.namespace ?? "")
    .filter(({ metadata }) => metadata.labels?.[serviceNameLabel] === endpoints.name)
    .some((slice) => {
      const refused_ms = requests.foundExisting_ms("endpointslices", keyOf(slice))
      return refused_ms >= now.endpointslices.versions(slice.metadata.uid).at(-1)!.at_ms
    })
}

export const wrongSliceRecycled: KnownDefect = {
  name: "wrong-slice-recycled",
  says: "mirrored EndpointSlices stay outdated for some back-offs if Endpoints with both IP families change a port",
  requires: "The creation of a slice got AlreadyExists for an outdated slice of the same Endpoints",
  source: "pkg/controller/endpointslicemirroring/reconciler_helpers.go removeSlice",
  scenario: "examples/known-defects/wrong-slice-recycled.scenario.yaml",
  isSimulated: false,
  components: ["endpointslice-mirroring-controller"],
  breaks: ["endpoint-slice-mirroring.slices-match-endpoints", "endpoint-slice-mirroring.converges"],
  cause
}
