/**
 * storage/writers: which nodes and pods have a volume, and when it may be detached. Uses the storage system's events.
 */
import { needsVolumes } from "#model/controllers/attach-detach.ts"
import type { Line } from "#model/events.ts"
import { unmountTimeout_ms } from "#model/limits/controllers/attach-detach.ts"
import type { Node } from "#model/objects/node.ts"
import { attachmentNameOf } from "#model/objects/volume-constants.ts"
import { committed, type History } from "#properties/history.ts"
import { always, kept, type Property } from "#properties/property.ts"
import { isForOneNode, type Mount, Places, placesHear, volumeAt } from "#properties/storage/attachments.ts"
import {
  LateAttachments, lateAttachmentEvents, UnfencedAttachments, unfencedEvents
} from "#properties/storage/unfenced.ts"

const oneNodeWrites = always(
  "storage.concurrent-writers-need-force-detach",
  "two nodes write to a volume at once only after it was force-detached from one of them", [58], (history) => {
    const places = new Places()
    return (line) => {
      const { entity, event } = line
      places.hear(line)
      if (event.type !== "volume.written") return undefined
      const { mounts, nodes } = places.of(entity)
      if (mounts.size < 2) return kept
      const volume = volumeAt(history, entity)
      if (volume === undefined || !isForOneNode(volume)) return undefined
      const other = [...mounts.values()].find(({ node }) => node !== event.node && nodes.has(node))
      return other === undefined || !nodes.has(event.node) ? kept
        : `${event.node} wrote to volume ${volume.metadata.name} while ${other.node} had it mounted for pod ` +
          other.podUid
    }
  }, [...placesHear, "volume.written"])

const attachedOnce = always("storage.single-node-attachment", "a single-node volume is attached to at most one node",
  [58], (history) => {
    const places = new Places()
    const unfenced = new UnfencedAttachments(history)
    const late = new LateAttachments(history)
    return (line) => {
      const { entity, event } = line
      places.hear(line)
      unfenced.hear(line)
      late.hear(line)
      if (event.type !== "volume.attached") return undefined
      const { nodes } = places.of(entity)
      const volume = volumeAt(history, entity)
      if (volume === undefined || !isForOneNode(volume) || unfenced.hold(entity)) return undefined
      const { name } = volume.metadata
      return nodes.size < 2 ? kept : [...nodes].some((node) => late.has(name, node)) ? undefined
        : `single-node volume ${name} is attached to ${[...nodes].join(" and ")}`
    }
  }, [...placesHear, ...unfencedEvents, ...lateAttachmentEvents])

/** A controller may act on the previous state for this long after a change. */
const stale_ms = 30_000 // ASSUMED: its informer, and the call to the storage.

/** Tracks the nodes that were recently unhealthy, from which volumes may be force-detached. */
class UnhealthyNodes {
  readonly #history: History
  readonly #lately = new Map<string, number>()
  constructor(history: History) {
    this.#history = history
  }
  hear(line: Line): void {
    const node = committed(line, "nodes")
    if (node !== undefined && node.type !== "object.created" && this.#isLost(node.type === "object.updated"
      ? node.previous : node.object)) this.#lately.set(node.object.metadata.name, line.at_ms)
  }
  #isLost({ status }: Node): boolean {
    return status.conditions?.find(({ type }) => type === "Ready")?.status !== "True"
  }
  isOutOfService(name: string): boolean {
    return this.#history.now.nodes.named(name)?.spec.taints
      ?.some(({ key }) => key === "node.kubernetes.io/out-of-service") === true
  }
  isLost(name: string, at_ms: number): boolean {
    const node = this.#history.now.nodes.named(name)
    return node === undefined || this.#isLost(node) || at_ms - (this.#lately.get(name) ?? -Infinity) < stale_ms
  }
}

/**
 * A recreated Node has no volumesInUse until its kubelet reports them, so its volumes count as unmounted (nodeAdd,
 * processVolumesInUse in attach_detach_controller.go, v1.36).
 */
class RecreatedNodes {
  readonly #now: History["now"]
  /** By volume and node: the uid of the Node for which it was mounted. */
  readonly #uids = new Map<string, string | undefined>()
  constructor({ now }: History) {
    this.#now = now
  }
  hear({ entity, event }: Line): void {
    if (event.type !== "volume.mounted") return
    this.#uids.set(`${entity} ${event.node}`, this.#now.nodes.named(event.node)?.metadata.uid)
  }
  isOf(handle: string, node: string): boolean {
    const uid = this.#uids.get(`${handle} ${node}`)
    for (const { object } of this.#now.nodes.history(node)) {
      if (object?.metadata.uid === uid) return false
      const isSaid = object?.status.volumesInUse?.some((name) => name.endsWith(handle))
      if (object !== undefined && isSaid !== true) return true
    }
    return false
  }
}

/**
 * When the detach was decided. The driver may act much later, when the node is healthy again, because the deletion of a
 * VolumeAttachment is irreversible.
 */
const decidedAt = (history: History, { at_ms, entity }: Line, node: string): number => {
  const { volumeattachments } = history.now
  const one = volumeattachments.named(attachmentNameOf(volumeAt(history, entity)?.metadata.name ?? "", node))
  return one === undefined ? at_ms : volumeattachments.versions(one.metadata.uid)
    .find(({ object }) => object?.metadata.deletionTimestamp !== undefined)?.at_ms ?? at_ms
}

/**
 * When the pod first ceased to need the volume. A later status may show a running container again, after the detach was
 * decided.
 */
const unwantedSince = ({ now }: History, { podUid }: Mount): number | undefined =>
  now.pods.versions(podUid).find(({ object }) => object === undefined || !needsVolumes(object))?.at_ms

const forceDetachIsJustified = always(
  "storage.force-detach-justified",
  "a volume in use is detached only from an unhealthy node, six minutes after it was last needed there",
  [59], (history) => {
    const places = new Places()
    const unhealthy = new UnhealthyNodes(history)
    const recreated = new RecreatedNodes(history)
    return (line) => {
      const { at_ms, entity, event } = line
      unhealthy.hear(line)
      recreated.hear(line)
      if (event.type !== "volume.detached") {
        places.hear(line)
        return undefined
      }
      const { node } = event
      const users = [...places.of(entity).mounts.values()].filter((mount) => mount.node === node)
      places.hear(line)
      if (users.length === 0 || unhealthy.isOutOfService(node)) return kept
      if (recreated.isOf(entity, node)) return undefined
      if (!unhealthy.isLost(node, decidedAt(history, line, node))) {
        return `volume ${entity} was detached from healthy node ${node} while pod ${users[0]!.podUid} had it mounted`
      }
      if (!history.calm.doClocksAgree) return undefined
      const early = users.find((mount) =>
        at_ms - (unwantedSince(history, mount) ?? Infinity) < unmountTimeout_ms - slack_ms)
      return early === undefined ? kept
        : `volume ${entity} was force-detached from ${node} too early: pod ${early.podUid} may still write`
    }
  }, [...placesHear, "nodes."])
/** The leader counts from when it observes the pod's end, which may be just before the history records it. */
const slack_ms = 1_000 // ASSUMED

const onePodWrites = always("storage.single-pod-mount", "a ReadWriteOncePod volume is mounted by at most one pod",
  [62], (history) => {
    const places = new Places()
    return (line) => {
      const { entity, event } = line
      places.hear(line)
      if (event.type !== "volume.mounted") return undefined
      const volume = volumeAt(history, entity)
      if (volume?.spec.accessModes.includes("ReadWriteOncePod") !== true) return undefined
      const { mounts, nodes } = places.of(entity)
      const other = [...mounts.values()].find(({ node, podUid }) => podUid !== event.podUid && nodes.has(node))
      return other === undefined ? kept
        : `pod ${event.podUid} mounted ReadWriteOncePod volume ${volume.metadata.name} while pod ${other.podUid} had it`
    }
  }, placesHear)

export const writers: ReadonlyArray<Property> = [oneNodeWrites, attachedOnce, forceDetachIsJustified, onePodWrites]
