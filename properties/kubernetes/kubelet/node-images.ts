/**
 * A Node's status.images lists the images on its machine, largest first. The scheduler uses the
 * list to prefer nodes on which a pod starts sooner.
 * Source: Images in pkg/kubelet/nodestatus/setters.go; imageCache in pkg/kubelet/images/image_gc_manager.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import { imageListPeriod_ms, nodeStatusUpdateFrequency_ms } from "#model/limits/kubelet.ts"
import { withTag } from "#model/objects/programs.ts"
import { committed, type History } from "#properties/framework/history.ts"
import { machineOf, prompt_ms } from "#properties/kubernetes/kubelet/facts.ts"
import { heartbeatOf } from "#properties/kubernetes/kubelet/node-status.ts"
import { always, satisfied, type Property, type MonitorResult } from "#properties/framework/property.ts"

/** The kubelet's next image list, its next status update, and the request. */
const reported_ms = imageListPeriod_ms + nodeStatusUpdateFrequency_ms + prompt_ms

const listsItsImages = ({ faultFree, now }: History) => {
  /**
   * By machine. `had`: every image that may ever have been present, since a runtime that crashes during a pull emits no
   * result. `has`: the images present now, and since when.
   */
  const had = new Map<string, Set<string>>()
  const has = new Map<string, Map<string, number>>()
  return (line: Line): MonitorResult => {
    const { actor, at_ms, entity, event } = line
    const machine = machineOf(actor)
    if (event.type === "image.pullBegan") had.set(machine, (had.get(machine) ?? new Set()).add(withTag(entity)))
    else if (event.type === "image.pulled") {
      const own = has.get(machine) ?? new Map<string, number>()
      if (!own.has(withTag(entity))) has.set(machine, own.set(withTag(entity), at_ms))
    } else if (event.type === "image.removed") has.get(machine)?.delete(withTag(entity))
    const change = committed(line, "nodes")
    if (change?.type !== "object.updated") return undefined
    const { metadata: { name }, status: { images = [] } } = change.object
    const listed = images.flatMap(({ names = [] }) => names)
    // A user may create a Node with any status.
    const given = now.nodes.first(line.entity)?.object?.status.images?.flatMap(({ names = [] }) => names)
    const unknown = listed.find((image) => had.get(name)?.has(image) !== true && given?.includes(image) !== true)
    if (unknown !== undefined) return `Node ${name} lists image ${unknown}, which its machine never had`
    if (images.some(({ sizeBytes = 0 }, i) => sizeBytes > (images[i - 1]?.sizeBytes ?? Infinity))) {
      return `the status.images of Node ${name} are not sorted by size, largest first`
    }
    // Other components also write the Node, even after its machine is gone. A new kubelet has not listed images yet.
    const isReport = heartbeatOf(change.object) !== heartbeatOf(change.previous)
    const isOld = faultFree.isSinceStart && faultFree.hadLasted(reported_ms, at_ms)
      && at_ms - (now.nodes.first(line.entity)?.at_ms ?? at_ms) > reported_ms
    const missing = !isReport || !isOld ? undefined
      : [...has.get(name) ?? []].find(([image, since_ms]) => at_ms - since_ms > reported_ms && !listed.includes(image))
    return missing === undefined ? images.length === 0 ? undefined : satisfied
      : `Node ${name} does not list image ${missing[0]}, which has been present since ${missing[1]} ms`
  }
}

export const nodeImages: ReadonlyArray<Property> = [
  always("kubelet.node-images-correct", "a Node's status.images lists the images on its machine, largest first",
    [], listsItsImages, ["nodes.", "image.pullBegan", "image.pulled", "image.removed"], {
      releasedBy: ["nodes/status"]
    })
]
