/**
 * ImageLocality: prefers nodes that have the pod's images, weighted by how many nodes have each image.
 * Source: plugins/imagelocality/image_locality.go, v1.36.
 * Deviates: The images of image volumes do not count toward image locality. (row scores-of-nodes)
 */
import type { Plugin, Snapshot } from "#impl/scheduler/framework.ts"
import type { NodeInfo } from "#impl/scheduler/node-info.ts"
import * as limits from "#model/limits/scheduler.ts"
import { withTag } from "#model/objects/programs.ts"

const sizeOn = ({ images }: NodeInfo, name: string): number => images.get(name) ?? 0

const nodesWith = ({ nodes, nodesWithImage }: Snapshot, name: string): number => {
  const count = nodesWithImage?.get(name) ?? nodes.filter((node) => sizeOn(node, name) > 0).length
  nodesWithImage?.set(name, count)
  return count
}

export const imageLocality: Plugin = {
  name: "ImageLocality",
  score: ({ pod: { spec } }, feasible, snapshot) => {
    const images = [...spec.initContainers ?? [], ...spec.containers].map(({ image }) => withTag(image))
    /** Weighting by spread keeps all pods from going to the first node that pulled the image. */
    const shares = images.map((name) => nodesWith(snapshot, name) / snapshot.nodes.length)
    const threshold_bytes_max = limits.imageThreshold_bytes_max * images.length
    return feasible.map((node) => {
      const sum = images.reduce((total, name, i) => total + Math.floor(sizeOn(node, name) * shares[i]!), 0)
      const clamped = Math.min(threshold_bytes_max, Math.max(limits.imageThreshold_bytes_min, sum))
      return Math.floor(limits.nodeScore_max * (clamped - limits.imageThreshold_bytes_min) /
        (threshold_bytes_max - limits.imageThreshold_bytes_min))
    })
  },
  weight: limits.imageLocalityWeight
}
