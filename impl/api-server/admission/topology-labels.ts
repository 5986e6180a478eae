/**
 * The PodTopologyLabels plugin: copies a node's zone and region labels to a pod that is bound to it. A node that is not
 * in the cache has no effect. Spec: model/pod.ts.
 *
 * Source: kubernetes plugin/pkg/admission/podtopologylabels/admission.go, v1.36.
 */
import type { Base } from "#impl/api-server/base.ts"
import { keyFor } from "#impl/api-server/codec.ts"

const topologyKeys = ["topology.kubernetes.io/region", "topology.kubernetes.io/zone"]

export const topologyLabelsOf = ({ cachers }: Base, node: string): Readonly<Record<string, string>> | undefined => {
  const { labels = {} } = cachers.nodes.cache.get(keyFor("nodes", "", node))?.metadata ?? {}
  const found = topologyKeys.filter((key) => labels[key] !== undefined).map((key) => [key, labels[key]!] as const)
  return found.length === 0 ? undefined : Object.fromEntries(found)
}
