/**
 * Properties for clients of a Service: which pods they reach, that they get responses, and whether a pod's deletion
 * loses requests. Checked on the network's events, which show where packets actually went.
 */
import { addresses } from "#properties/kubernetes/node-network/addresses.ts"
import { networkPolicy } from "#properties/kubernetes/node-network/network-policy.ts"
import { responses } from "#properties/kubernetes/node-network/responses.ts"
import { policies, staysLocal } from "#properties/kubernetes/node-network/policies.ts"
import { reach } from "#properties/kubernetes/node-network/reach.ts"
import { pauses, deletions } from "#properties/kubernetes/node-network/deletions.ts"
import { verdicts } from "#properties/kubernetes/node-network/verdicts.ts"
import type { Property } from "#properties/framework/property.ts"

/** Too rare to require in a campaign; the tests trigger them. */
export const rarePremises: ReadonlyArray<Property> = [staysLocal, pauses]

export const properties: ReadonlyArray<Property> = [addresses, ...reach, ...verdicts, ...policies, ...deletions,
  ...responses, ...networkPolicy]
