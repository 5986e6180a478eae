/** Describes the cluster of a run, so that a scenario or a session can have the same one. */
import type { Topology } from "#harness/generate/run-input.ts"
import { hasRegion } from "#harness/manifests/cluster-description/region.ts"

/** Deviates: The nodes do not autoscale, and have no devices. */
export const descriptionOf = ({ etcds, kubernetes, programs = [], workers }: Topology): object => ({
  ...(kubernetes !== undefined && { kubernetes }),
  ...(etcds > 1 && { controlPlane: etcds }),
  nodes: workers.map(({ capacity, labels, name, taints, zone }) => ({
    name,
    count: 1,
    zones: [zone],
    ...(!hasRegion(labels) && { region: "" }),
    resources: capacity,
    ...(labels && { labels }),
    ...(taints && { taints })
  })),
  ...(programs.length > 0 && { programs })
})
