/**
 * Image garbage collection: under disk pressure, removes unused images before any pod is evicted. Recently detected
 * images are kept, since a container may be about to use them. Spec: model/container-runtime.ts.
 * Deviates: Disk usage is not measured, so image garbage collection has no 85% threshold; it runs when disk pressure is
 * signalled. (row measured-usage)
 * Source: pkg/kubelet/images/image_gc_manager.go detectImages, DeleteUnusedImages, GetImageList, v1.36.
 * Deviates: Unused images are removed in the order of their detection, and a failed removal ends the pass; Kubernetes
 * removes the least recently used first and continues after a failure. (row measured-usage)
 */
import { Effect } from "effect"
import type { RuntimeClient } from "#impl/kubelet/runtime-client.ts"
import type { Process } from "#impl/ports.ts"
import type { Answer } from "#impl/ports/runtime.ts"
import { imageDetectionPeriod_ms, imageListPeriod_ms, imageMinimumGcAge_ms } from "#model/limits/kubelet.ts"
import type { Node } from "#model/objects/node.ts"
import { sizeOfImage, withTag } from "#model/objects/programs.ts"

type NodeImages = NonNullable<Node["status"]["images"]>

export class ImageCollector {
  readonly #process: Process["Service"]
  readonly #runtime: RuntimeClient
  /** When each image was first detected. */
  #detected = new Map<string, number>()
  #listed: NodeImages = []
  readonly #runsAnyImage: boolean

  constructor(process: Process["Service"], runtime: RuntimeClient, runsAnyImage: boolean) {
    this.#runsAnyImage = runsAnyImage
    this.#process = process
    this.#runtime = runtime
  }

  readonly run: Effect.Effect<never> = Effect.suspend(() =>
    Effect.forever(Effect.andThen(Effect.ignore(this.#detect), Effect.sleep(imageDetectionPeriod_ms))))

  /**
   * The images for the Node's status, largest first.
   * Deviates: A Node's status lists all of its images, not only the largest 50. (row measured-usage)
   */
  get listed(): NodeImages {
    return this.#listed
  }
  readonly list: Effect.Effect<never> = Effect.suspend(() =>
    Effect.forever(Effect.andThen(Effect.ignore(this.#list), Effect.sleep(imageListPeriod_ms))))

  get #inUse(): ReadonlySet<string> {
    return new Set(this.#runtime.uids().flatMap((uid) =>
      [...this.#runtime.view(uid).containers.values()].map(({ image }) => image)))
  }

  readonly #images = Effect.suspend(() => Effect.map(this.#runtime.call({ verb: "listImages" }),
    (response) => (response as Extract<Answer, { readonly type: "images" }>).images))
  readonly #list = Effect.map(this.#images, (images) => {
    this.#listed = images.map((name) => ({ names: [withTag(name)], sizeBytes: sizeOfImage(name, this.#runsAnyImage) }))
      .sort((a, b) => b.sizeBytes - a.sizeBytes || (a.names[0]! < b.names[0]! ? -1 : 1))
  })
  readonly #detect = Effect.suspend(() => Effect.map(this.#images, (images) => {
    const now_ms = this.#process.monotonic_ms()
    this.#detected = new Map(images.map((image) => [image, this.#detected.get(image) ?? now_ms]))
  }))

  /** Runtime errors are ignored; the next eviction pass retries. */
  readonly deleteUnused: Effect.Effect<void> = Effect.suspend(() =>
    Effect.ignore(Effect.gen({ self: this }, function*() {
      yield* this.#detect
      const now_ms = this.#process.monotonic_ms()
      const used = this.#inUse
      for (const [image, since_ms] of this.#detected) {
        if (used.has(image) || now_ms - since_ms < imageMinimumGcAge_ms) continue
        yield* this.#runtime.call({ verb: "removeImage", image })
        this.#detected.delete(image)
      }
    })))
}
