/** The claims that the cases of the Endpoints controller share. */
import type { Fields } from "#harness/generate/sessions/steps.ts"
import { counted } from "#properties/cases/objects.ts"
import { countedItems, type Counts } from "#properties/cases/outcomes.ts"

export const resource = "endpoints"
/** There is one Endpoints object, with these numbers of addresses that have the fields of `having`. */
export const addresses = (ready: number, notReady = 0, having: Fields = {}): Counts => [
  ...counted(resource, 1),
  ...countedItems(resource, "subsets.addresses", ready, having),
  ...countedItems(resource, "subsets.notReadyAddresses", notReady, having)
]
/** Exactly one subset has this port and a ready address. */
export const onPort = (port: Fields): Counts => countedItems(resource, "subsets", 1, { ports: [port], addresses: [{}] })
export const hasLabels = (labels: Fields): Counts => counted(resource, 1, { metadata: { labels } })
export const managedBy = "endpoints.kubernetes.io/managed-by"
