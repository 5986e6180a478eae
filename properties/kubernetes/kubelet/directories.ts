/** A part of the history: how much each pod has written to each of its directories. */
import type { Line } from "#model/events.ts"
import { record_bytes } from "#model/limits/storage.ts"
import type { Pod } from "#model/objects/pod.ts"
import { quantity } from "#model/objects/quantity.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"
import { Timelines } from "#properties/kubernetes/kubelet/timelines.ts"

export class Directories {
  static readonly needs = ["storage"] as const
  readonly hears = ["directory.written", "directory.lost"] as const
  /** By pod and volume, in bytes. */
  readonly #used: Timelines<number>
  /** By directory: its pod and volume. */
  readonly #owners = new Map<string, string>()

  constructor(moment: Moment) {
    this.#used = new Timelines(moment)
  }

  onEvent({ entity, event }: Line): void {
    if (event.type === "directory.written") this.#owners.set(entity, `${event.podUid} ${event.volume}`)
    this.#used.set(this.#owners.get(entity) ?? "",
      event.type === "directory.written" ? event.records * record_bytes : undefined)
  }
  settle(): void {
    this.#used.settle()
  }

  /** True if no pod has written to a directory yet. */
  get areUnused(): boolean {
    return this.#owners.size === 0
  }
  /** The name of an emptyDir volume that exceeds its sizeLimit, if any. A limit of 0 means no limit. */
  overLimit({ metadata: { uid }, spec: { volumes = [] } }: Pod): string | undefined {
    return volumes.find(({ emptyDir, name }) => emptyDir?.sizeLimit !== undefined
      && (this.#used.get(`${uid} ${name}`) ?? 0) > (quantity(String(emptyDir.sizeLimit)) || Infinity))?.name
  }
  /** The bytes in the pod's emptyDir volumes. */
  ofPod({ metadata: { uid }, spec: { volumes = [] } }: Pod): number {
    return volumes.reduce((sum, { emptyDir, name }) =>
      emptyDir === undefined ? sum : sum + (this.#used.get(`${uid} ${name}`) ?? 0), 0)
  }
}
