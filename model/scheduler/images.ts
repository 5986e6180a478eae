/**
 * The ImageLocality score: the sizes of the pod's images on the node, each scaled by the share of nodes that have it,
 * from 23 MB up to 1,000 MB per container.
 *
 * Source: plugins/imagelocality/image_locality.go, v1.36.
 */
import { imageThreshold_bytes_max as mostOfOne, imageThreshold_bytes_min as least } from "#model/limits/scheduler.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { withTag } from "#model/objects/programs.ts"

export const imagesOf = ({ spec: { containers, initContainers = [] } }: Pod): ReadonlyArray<string> =>
  [...containers, ...initContainers].map(({ image }) => withTag(image))
export const bytesOf = (node: Node, image: string): number =>
  (node.status.images ?? []).find(({ names }) => names?.includes(image))?.sizeBytes ?? 0

/** Scores out of 100, in the order of `candidates`. `nodes` are all nodes. */
export const imageScores = (
  pod: Pod, candidates: ReadonlyArray<Node>, nodes: ReadonlyArray<Node>
): ReadonlyArray<number> => {
  const images = imagesOf(pod)
  const most = mostOfOne * images.length
  const spreads = images.map((image) => nodes.filter((node) => bytesOf(node, image) > 0).length / nodes.length)
  return candidates.map((node) => {
    const sum = images.reduce((all, image, i) => all + Math.floor(bytesOf(node, image) * spreads[i]!), 0)
    return Math.floor(100 * (Math.min(Math.max(sum, least), most) - least) / (most - least))
  })
}
