/**
 * The ImageLocality score: the sizes of the pod's images on the node, each scaled by the share of nodes that have it,
 * from 23 MB up to 1,000 MB per container.
 *
 * Source: plugins/imagelocality/image_locality.go, v1.36.
 */
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import { withTag } from "#model/objects/programs.ts"
import { backTo } from "#properties/history/versioned.ts"
import type { History } from "#properties/history.ts"
import type { KnownNode } from "#properties/scheduler/plugins.ts"

const mb = 1024 * 1024
const least = 23 * mb // minThreshold
const mostOfOne = 1_000 * mb // maxContainerThreshold

const imagesOf = ({ spec: { containers, initContainers = [] } }: Pod): ReadonlyArray<string> =>
  [...containers, ...initContainers].map(({ image }) => withTag(image))
const bytesOf = (node: Node, image: string): number =>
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

/**
 * The nodes with the images that a scheduler has observed, whose Node informer has reached at least `observed`.
 * Undefined if the versions that it may have differ in the pod's images, and those are large enough to matter.
 */
export const observedImages = (
  { now }: History, pod: Pod, nodes: ReadonlyArray<KnownNode>, observed: number
): ReadonlyArray<Node> | undefined => {
  const images = imagesOf(pod)
  const possible = nodes.map(({ node, revision = 0 }) =>
    [...backTo(now.nodes.history(node.metadata.name), (version) => version.revision <= Math.max(observed, revision))]
      .flatMap(({ object }) => object ?? []))
  const all = possible.flat()
  const largest = images.reduce((sum, image) => sum + Math.max(0, ...all.map((node) => bytesOf(node, image))), 0)
  if (largest <= least) return []
  const isCertain = possible.every(([newest, ...older]) => newest !== undefined
    && older.every((node) => images.every((image) => bytesOf(node, image) === bytesOf(newest, image))))
  return isCertain ? possible.map(([newest]) => newest!) : undefined
}
