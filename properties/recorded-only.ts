/**
 * The properties that are checked only on recorded clusters, including their `sometimes` properties. Those of
 * controllers are keyed by the name under which the controller manager starts each. Campaigns omit them: no simulated
 * run creates such objects, so none could violate or reach them.
 */
import { identityProperties } from "#properties/api-server/identity.ts"
import { claimProperties } from "#properties/controller/selectors.ts"
import { watchProperties as endpointSlice } from "#properties/controllers/endpoint-slice.ts"
import type { Property } from "#properties/property.ts"
import { boundProperties } from "#properties/scheduler/bound.ts"

export const recordedOnlyControllers: Readonly<Record<string, ReadonlyArray<Property>>> = {
  "endpointslice-controller": endpointSlice
}

/** Properties that a watch of any cluster can check. Simulated runs have equivalents that use more events. */
const watchProperties: ReadonlyArray<Property> = [...identityProperties, ...claimProperties, ...boundProperties]

export const recordedOnly: ReadonlyArray<Property> =
  [...Object.values(recordedOnlyControllers).flat(), ...watchProperties]
