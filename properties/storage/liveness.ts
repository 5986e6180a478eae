/**
 * storage/liveness: liveness of volumes. A pod whose claims no other pod needs runs, an unneeded volume is detached,
 * and a released volume is deleted.
 */
import { needsVolumes } from "#model/controllers/attach-detach.ts"
import { hasClaims, isUsedBy } from "#model/controllers/volume-protection.ts"
import { isGoing } from "#model/api-server/life.ts"
import type { Line } from "#model/events.ts"
import { volumesPerNode_max } from "#model/limits/storage.ts"
import { unmountTimeout_ms } from "#model/limits/controllers/attach-detach.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import { committed, type History } from "#properties/history.ts"
import { leadsTo, needing, type Obligation, type Property } from "#properties/property.ts"
import { hasDefaultScheduler, isReady, nodeOf } from "#properties/scheduler/fit.ts"
import { Bound } from "#properties/scheduler/free-capacity.ts"
import {
  isInZones, namesUnusableVolume, Places, placesHear, volumeAt, zonesOf
} from "#properties/storage/attachments.ts"
import { UnfencedAttachments, unfencedEvents } from "#properties/storage/unfenced.ts"

/** A new leader restarts the timeout, and the storage system may fail several times in a row. */
const detach_ms = unmountTimeout_ms + 240_000 // ASSUMED
const run_ms = detach_ms + 300_000 // ASSUMED: attached, mounted, its image pulled, after it was detached elsewhere.
const delete_ms = 600_000 // ASSUMED: the longest back-off of the driver, twice.

/** Tracks since when each key has been waiting without interruption. */
class Since {
  readonly #since = new Map<string, Line>()
  /** True if the wait has just begun. */
  set(key: string, waits: boolean, line: Line): boolean {
    if (!waits) this.#since.delete(key)
    else if (!this.#since.has(key)) return this.#since.set(key, line).size > 0
    return false
  }
  *open(within_ms: number): Generator<Obligation> {
    for (const [entity, { at_ms, seq }] of this.#since) yield { entity, since_ms: at_ms, seq, within_ms }
  }
}

/** Tracks the pods with claims, and whether each could run now. */
class Claimers {
  readonly #now: History["now"]
  readonly #bound: Bound
  readonly pods = new Map<string, Pod>()

  constructor(history: History) {
    this.#now = history.now
    this.#bound = new Bound(history)
  }

  hear(line: Line): void {
    const pod = committed(line, "pods")
    if (pod !== undefined) {
      const isGone = pod.type === "object.deleted"
      this.#bound.pod(pod.object, isGone)
      if (isGone) this.pods.delete(pod.object.metadata.uid)
      else if (hasClaims(pod.object)) this.pods.set(pod.object.metadata.uid, pod.object)
    } else if (committed(line, "nodes") !== undefined) this.#bound.nodeChanged()
  }

  /**
   * True if the pod's claims are usable and no other pod needs them. If a user binds the pod directly, a
   * WaitForFirstConsumer claim may wait forever, since no node is selected for it. Kubernetes does the same.
   */
  #canHave(pod: Pod): boolean {
    const { namespace, uid } = pod.metadata
    const isPlaced = nodeOf(pod) !== ""
    return pod.spec.volumes!.every(({ persistentVolumeClaim: wanted }) => {
      if (wanted === undefined) return true
      const claim = this.#now.persistentvolumeclaims.named(`${namespace}/${wanted.claimName}`)
      return claim !== undefined && !isGoing(claim) && claim.status.phase !== "Lost"
        && (!isPlaced || claim.status.phase === "Bound") && !namesUnusableVolume({ now: this.#now }, claim)
        && !this.#isGoing(claim.spec.volumeName)
        && ![...this.pods.values()].some((other) => other.metadata.uid !== uid
          && isUsedBy(namespace, wanted.claimName, other))
    })
  }
  /** A claim may keep a terminating volume, with or without its data, but no driver attaches it any more. */
  #isGoing(volume = ""): boolean {
    const one = this.#now.persistentvolumes.named(volume)
    return one !== undefined && isGoing(one)
  }
  #hasCapacity(node: string): boolean {
    let others = 0
    for (const pod of this.pods.values()) if (nodeOf(pod) === node) others++
    return others < volumesPerNode_max
  }
  shouldRun(pod: Pod): boolean {
    if (isGoing(pod) || isOver(pod) || pod.status.phase !== "Pending" || !this.#canHave(pod)) return false
    const own = nodeOf(pod)
    if (own !== "") {
      const node = this.#now.nodes.named(own)
      return node !== undefined && isReady(node)
    }
    if (!hasDefaultScheduler(pod)) return false
    const zones = zonesOf({ now: this.#now }, pod)
    // A WaitForFirstConsumer claim may already have a selected node, which may be full by now.
    return this.#now.nodes.all().every(({ metadata: { name } }) => this.#hasCapacity(name))
      && this.#now.nodes.all().some((node) => isInZones(node, zones) && this.#bound.takes(node.metadata.name, pod))
  }
}

const claimersRun = leadsTo("storage.pod-with-claims-runs", "a pod whose claims no other pod needs eventually runs",
  [], (history) => {
    const claimers = new Claimers(history)
    const since = new Since()
    return {
      line: (line) => {
        const gone = committed(line, "pods")
        claimers.hear(line)
        if (gone?.type === "object.deleted") since.set(gone.object.metadata.uid, false, line)
        let begun = 0
        for (const [uid, pod] of claimers.pods) if (since.set(uid, claimers.shouldRun(pod), line)) begun++
        return begun
      },
      open: () => since.open(run_ms)
    }
  }, ["pods.", "nodes.", "persistentvolumeclaims."])

const unwantedIsDetached = leadsTo("storage.unused-volume-detached",
  "a volume that no pod on a node needs is eventually detached from that node", [], (history) => {
    const { now } = history
    const places = new Places()
    const since = new Since()
    const unfenced = new UnfencedAttachments(history)
    const isWanted = (handle: string, node: string): boolean => {
      const claimRef = now.persistentvolumes.all().find(({ spec }) => spec.csi?.volumeHandle === handle)?.spec.claimRef
      return now.pods.by("node", node).some((pod) => needsVolumes(pod)
        && isUsedBy(claimRef?.namespace ?? "", claimRef?.name ?? "", pod))
    }
    return {
      line: (line) => {
        places.hear(line)
        unfenced.hear(line)
        let begun = 0
        if (line.event.type === "volume.detached") since.set(`${line.entity} on ${line.event.node}`, false, line)
        for (const [handle, { nodes }] of places.all()) {
          for (const node of nodes) {
            const isLeft = !isWanted(handle, node) && !unfenced.has(handle, node)
            if (since.set(`${handle} on ${node}`, isLeft, line)) begun++
          }
        }
        return begun
      },
      open: () => since.open(detach_ms)
    }
  }, [...placesHear, ...unfencedEvents, "pods."])

const releasedIsDeleted = leadsTo("storage.released-volume-deleted",
  "a released volume with reclaim policy Delete is eventually deleted", [], (history) => {
    const since = new Since()
    const unfenced = new UnfencedAttachments(history)
    return {
      line: (line) => {
        unfenced.hear(line)
        const stray = unfenced.hold(line.entity) ? volumeAt(history, line.entity) : undefined
        if (stray !== undefined) since.set(stray.metadata.name, false, line)
        const volume = committed(line, "persistentvolumes")
        if (volume === undefined) return 0
        const { spec, status } = volume.object
        const mustBeDeleted = volume.type !== "object.deleted" && status.phase === "Released"
          && spec.persistentVolumeReclaimPolicy === "Delete" && !unfenced.hold(spec.csi?.volumeHandle ?? "")
        return Number(since.set(volume.object.metadata.name, mustBeDeleted, line))
      },
      open: () => since.open(detach_ms + delete_ms)
    }
  }, ["persistentvolumes.", ...unfencedEvents])

export const liveness: ReadonlyArray<Property> = [
  needing(["pods", "nodes", "persistentvolumeclaims", "persistentvolumes"], claimersRun), unwantedIsDetached,
  releasedIsDeleted
]
