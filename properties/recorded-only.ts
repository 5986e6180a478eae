/**
 * The properties that are checked only on recorded clusters, including their `sometimes` properties. Those of
 * controllers are keyed by the name under which the controller manager starts each. They need only committed
 * objects. Campaigns omit them, because a simulated run has more events and is checked by properties that use those.
 */
import { identityProperties } from "#properties/api-server/identity.ts"
import { watchProperties as endpointSlice } from "#properties/controllers/endpoint-slice.ts"
import type { Property } from "#properties/property.ts"
import { boundProperties } from "#properties/scheduler/bound.ts"

export const recordedOnlyControllers: Readonly<Record<string, ReadonlyArray<Property>>> = {
  "endpointslice-controller": endpointSlice
}

/** Properties that a watch of any cluster can check. Simulated runs have equivalents that use more events. */
const watchProperties: ReadonlyArray<Property> = [...identityProperties, ...boundProperties]

export const recordedOnly: ReadonlyArray<Property> =
  [...Object.values(recordedOnlyControllers).flat(), ...watchProperties]
