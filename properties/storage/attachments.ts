/** storage/attachments: the nodes that each volume is attached to and the pods that mount it, from storage events. */
import type { Line } from "#model/events.ts"
import { isGoing } from "#model/api-server/life.ts"
import type { Node } from "#model/objects/node.ts"
import type { PersistentVolumeClaim as Claim } from "#model/objects/persistent-volume-claim.ts"
import type { PersistentVolume } from "#model/objects/persistent-volume.ts"
import type { Pod } from "#model/objects/pod.ts"
import { quantity } from "#model/objects/quantity.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import type { History } from "#properties/history.ts"

export interface Mount {
  readonly node: string
  readonly podUid: string
  readonly volume: string
}
interface Place {
  readonly nodes: Set<string>
  readonly mounts: Map<string, Mount>
}
const nowhere: Place = { nodes: new Set(), mounts: new Map() }
const keyOf = ({ node, podUid, volume }: Mount): string => `${node} ${podUid} ${volume}`

export const placesHear = ["volume.created", "volume.attached", "volume.detached", "volume.mounted",
  "volume.unmounted"] as const

export class Places {
  readonly #byHandle = new Map<string, Place>()

  /** Call after the property has examined the state that the event changes. */
  hear({ entity, event }: Line): void {
    switch (event.type) {
      case "volume.created":
        this.#byHandle.set(entity, { nodes: new Set(), mounts: new Map() })
        return
      case "volume.attached":
        this.of(entity).nodes.add(event.node)
        return
      case "volume.detached":
        this.of(entity).nodes.delete(event.node)
        return
      case "volume.mounted":
        this.of(entity).mounts.set(keyOf(event), event)
        return
      case "volume.unmounted":
        this.of(entity).mounts.delete(keyOf(event))
        return
      default:
    }
  }
  of(handle: string): Place {
    return this.#byHandle.get(handle) ?? nowhere
  }
  all(): Iterable<readonly [handle: string, place: Place]> {
    return this.#byHandle
  }
  isMounted(mount: Mount): boolean {
    for (const { mounts } of this.#byHandle.values()) if (mounts.has(keyOf(mount))) return true
    return false
  }
}

/** The PersistentVolume for that handle. Undefined if none exists. */
export const volumeAt = ({ now }: History, handle: string): PersistentVolume | undefined =>
  now.persistentvolumes.all().find(({ spec }) => spec.csi?.volumeHandle === handle)

const bytesOf = (amounts: Readonly<Record<string, string>>): number => quantity(amounts["storage"] ?? "0")
/** True if the volume has the size, class and modes that the claim requests. */
export const meetsRequest = ({ spec: volume }: PersistentVolume, { spec: claim }: Claim): boolean =>
  bytesOf(volume.capacity) >= bytesOf(claim.resources.requests) && volume.volumeMode === claim.volumeMode
    && (volume.storageClassName ?? "") === (claim.storageClassName ?? "")
    && (volume.volumeAttributesClassName ?? "") === (claim.volumeAttributesClassName ?? "")
    && claim.accessModes.every((mode) => volume.accessModes.includes(mode))

/**
 * True for a pending claim that names a volume which is gone, has another claim, or is unclaimed but terminating or
 * unsuitable. Source: syncUnboundClaim in pv_controller.go, v1.36.
 */
export const namesUnusableVolume = ({ now }: Pick<History, "now">, claim: Claim): boolean => {
  const { metadata: { name, namespace, uid }, spec: { volumeName = "" }, status } = claim
  if (status.phase !== "Pending" || volumeName === "") return false
  const volume = now.persistentvolumes.named(volumeName)
  if (volume === undefined) return true
  const holder = volume.spec.claimRef
  return holder === undefined ? isGoing(volume) || !meetsRequest(volume, claim)
    : holder.name !== name || holder.namespace !== namespace || (holder.uid ?? uid) !== uid
}

/** True if only one node at a time may attach the volume. */
export const isForOneNode = ({ spec }: PersistentVolume): boolean =>
  spec.accessModes.every((mode) => mode === "ReadWriteOnce" || mode === "ReadWriteOncePod")

/** False if a kubelet would refuse to mount the pod's claims after a reboot: one is terminating or lost its volume. */
export const canMountAgain = ({ now }: Pick<History, "now">, { metadata, spec }: Pod): boolean =>
  (spec.volumes ?? []).every(({ persistentVolumeClaim: wanted }) => {
    if (wanted === undefined) return true
    const claim = now.persistentvolumeclaims.named(`${metadata.namespace}/${wanted.claimName}`)
    return claim !== undefined && !isGoing(claim) && claim.status.phase === "Bound"
  })

/** The volumes that the pod's claims are bound to. */
export const volumesOf = ({ now }: Pick<History, "now">, { metadata, spec }: Pod): ReadonlyArray<PersistentVolume> =>
  (spec.volumes ?? []).flatMap(({ persistentVolumeClaim: wanted }) => {
    const claim = wanted && now.persistentvolumeclaims.named(`${metadata.namespace}/${wanted.claimName}`)
    return now.persistentvolumes.named(claim?.spec.volumeName ?? "") ?? []
  })
/** The zones of the pod's volumes. Most volumes have none. */
export const zonesOf = (history: Pick<History, "now">, pod: Pod): ReadonlyArray<string> =>
  volumesOf(history, pod).flatMap(({ metadata }) => metadata.labels?.[zoneLabel] ?? [])
export const isInZones = ({ metadata }: Node, zones: ReadonlyArray<string>): boolean =>
  zones.every((zone) => metadata.labels?.[zoneLabel] === zone)
