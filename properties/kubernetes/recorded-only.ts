/**
 * The properties that are checked only on recorded clusters, including their `sometimes` properties. They need only
 * committed objects. Campaigns omit them, because a simulated run is checked by properties that use more events.
 */
import { identityProperties } from "#properties/kubernetes/api-server/identity.ts"
import type { Property } from "#properties/framework/property.ts"
import { boundProperties } from "#properties/kubernetes/scheduler/bound.ts"

export const recordedOnly: ReadonlyArray<Property> = [...identityProperties, ...boundProperties]
