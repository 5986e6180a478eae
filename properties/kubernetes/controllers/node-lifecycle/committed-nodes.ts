/** Queries on the history about the aspects of nodes and their pods that the node controller acts on. */
import { isEvicting, readyOf } from "#model/controllers/node-lifecycle/taints.ts"
import { requestTimeout_ms } from "#model/limits.ts"
import { excludeDisruptionLabel } from "#model/limits/controllers/node-lifecycle.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { Stored } from "#properties/framework/history/store.ts"

/** Whether the node counts for its zone's disruption (isNodeExcludedFromDisruptionChecks). */
export const isCounted = ({ metadata }: Node): boolean => metadata.labels?.[excludeDisruptionLabel] === undefined

/** The zone's name in the controller's events: "region/zone", or the zone alone if there is no region (GetZoneKey). */
export const labelledZone = ({ metadata: { labels } }: Node): string => {
  const zone = labels?.["failure-domain.beta.kubernetes.io/zone"] ?? labels?.["topology.kubernetes.io/zone"] ?? ""
  const region = labels?.["failure-domain.beta.kubernetes.io/region"] ?? labels?.["topology.kubernetes.io/region"] ?? ""
  return region === "" ? zone : `${region}/${zone}`
}

/** A user's taint has no timeAdded: neither kubectl nor the API server sets it. */
export const isTaintedByController = ({ spec }: Node): boolean =>
  (spec.taints ?? []).some((taint) => isEvicting(taint) && taint.timeAdded !== undefined)

/** An abandoned request may still take effect. Allows for its timeout on a slow clock, and for a retry. */
export const inFlight_ms = 2 * requestTimeout_ms

/** When the Ready condition took its current status. */
export const readySince_ms = ({ nodes }: Stored, { metadata }: Node): number =>
  nodes.since(metadata.uid, (a, b) => readyOf(a) === readyOf(b))?.at_ms ?? -Infinity

export const boundSince_ms = ({ pods }: Stored, { metadata }: Pod): number =>
  pods.since(metadata.uid, (a, b) => a.spec.nodeName === b.spec.nodeName)?.at_ms ?? -Infinity
