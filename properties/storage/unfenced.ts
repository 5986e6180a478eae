/**
 * storage/unfenced: attachments without a VolumeAttachment. A driver that was paused during an attach continues when it
 * resumes, and calls the storage system before it learns that it lost the leadership and that the VolumeAttachment is
 * gone. The call is not fenced, and no controller ever detaches such a volume.
 * Source: kubernetes-csi/external-attacher csi_handler.go csiAttach, v4.
 */
import type { Line } from "#model/events.ts"
import { storageCall_ms_max } from "#model/limits/storage.ts"
import { ByActor } from "#properties/by-actor.ts"
import { committed, type History } from "#properties/history.ts"
import { volumeAt } from "#properties/storage/attachments.ts"

export const unfencedEvents = ["process.resumed", "volume.attached", "volume.detached"] as const

/** From the driver's resumption to the end of its storage call. */
const late_ms = storageCall_ms_max + 1_000 // ASSUMED

export class UnfencedAttachments {
  readonly #history: History
  /** By volume: the nodes. */
  readonly #all = new Map<string, Set<string>>()
  #resumed_ms = -Infinity

  constructor(history: History) {
    this.#history = history
  }
  hear({ at_ms, entity, event }: Line): void {
    if (event.type === "process.resumed" && event.process.startsWith("csi-driver/")) this.#resumed_ms = at_ms
    else if (event.type === "volume.detached") this.#all.get(entity)?.delete(event.node)
    else if (event.type === "volume.attached" && at_ms - this.#resumed_ms <= late_ms
      && !this.#isOrdered(entity, event.node)) {
      this.#all.set(entity, (this.#all.get(entity) ?? new Set()).add(event.node))
    }
  }
  #isOrdered(handle: string, node: string): boolean {
    const name = volumeAt(this.#history, handle)?.metadata.name
    return this.#history.now.volumeattachments.all()
      .some(({ spec }) => spec.nodeName === node && spec.source.persistentVolumeName === name)
  }
  has(handle: string, node: string): boolean {
    return this.#all.get(handle)?.has(node) === true
  }
  /** True if the volume has such an attachment, which blocks its deletion. */
  hold(handle: string): boolean {
    return (this.#all.get(handle)?.size ?? 0) > 0
  }
}

export const lateAttachmentEvents = ["volumeattachments.created", "request.sent", "request.answered"] as const

/**
 * VolumeAttachments that a deposed leader requested before another one was created. A paused API server still creates
 * them, and the next leader removes them again.
 */
export class LateAttachments {
  readonly #now: History["now"]
  /** The create requests that have no response yet. */
  readonly #pending = new ByActor<{ readonly key: string; readonly at_ms: number }>()
  readonly #late = new Set<string>()

  constructor({ now }: History) {
    this.#now = now
  }
  hear(line: Line): void {
    const { actor, at_ms, entity, event } = line
    if (event.type === "request.answered") return void this.#pending.take(actor, entity)
    if (event.type === "request.sent") {
      const isMeant = event.verb === "create" && event.resource === "volumeattachments"
      return isMeant ? this.#pending.set(actor, entity, { key: event.key, at_ms }) : undefined
    }
    const made = committed(line, "volumeattachments")?.object
    if (made === undefined) return
    const { nodeName, source: { persistentVolumeName: volume } } = made.spec
    const since_ms = Math.min(at_ms, ...Array.from(this.#pending, ([, , { key, at_ms: asked_ms }]) =>
      key === made.metadata.name ? asked_ms : at_ms))
    const isLate = this.#now.volumeattachments.all().some(({ metadata: { uid }, spec }) => uid !== made.metadata.uid
      && spec.source.persistentVolumeName === volume && this.#now.volumeattachments.first(uid)!.at_ms > since_ms)
    if (isLate) this.#late.add(`${volume} ${nodeName}`)
    else this.#late.delete(`${volume} ${nodeName}`)
  }
  has(volume: string, node: string): boolean {
    return this.#late.has(`${volume} ${node}`)
  }
}
