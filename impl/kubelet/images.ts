/**
 * Ensures that images are present. Pulls are serialized (serializeImagePulls), with a back-off per pod and image.
 * The termination of a pod waits for its pull (kubernetes#113606).
 * Source: pkg/kubelet/images/image_manager.go, v1.36.
 */
import { Effect } from "effect"
import { BackOff } from "#impl/keyed-backoff.ts"
import type { PullIntents } from "#impl/kubelet/pull-intents.ts"
import type { RuntimeClient, RuntimeFailed } from "#impl/kubelet/runtime-client.ts"
import type { Cell, Process } from "#impl/ports.ts"
import type { Answer } from "#impl/ports/runtime.ts"
import { imagePullBackOff_max_ms, imagePullBackOff_ms } from "#model/limits/kubelet.ts"
import type { Container } from "#model/objects/pod.ts"

/** Why a container's image is not available. */
export interface NoImage {
  readonly reason: "ErrImagePull" | "ImagePullBackOff" | "ErrImageNeverPull"
  /** The new back-off; set only if a pull has just failed. */
  readonly delay_ms?: number
}

/** The text of the runtime's error is containerd's. Source: image_manager.go, v1.36. */
export const messageOf = (image: string, { reason }: NoImage): string => {
  if (reason === "ErrImageNeverPull") return `Container image "${image}" is not present with pull policy of Never`
  const error = `rpc error: code = Unknown desc = failed to pull and unpack image "${image}"`
  return reason === "ErrImagePull" ? error : `Back-off pulling image "${image}": ErrImagePull: ${error}`
}

interface Pull {
  readonly image: string
  readonly outcome: Cell<boolean>
}

export class Images {
  readonly #process: Process["Service"]
  readonly #runtime: RuntimeClient
  readonly #intents: PullIntents
  readonly #backOff = new BackOff(imagePullBackOff_ms, imagePullBackOff_max_ms, 2 * imagePullBackOff_max_ms)
  readonly #queue: Array<Pull> = []
  #isPulling = false

  constructor(process: Process["Service"], runtime: RuntimeClient, intents: PullIntents) {
    this.#intents = intents
    this.#process = process
    this.#runtime = runtime
  }

  /** Pulls the container's image if its pull policy requires it. `onPull` is called if a pull is needed. */
  ensure(
    uid: string, { image, imagePullPolicy }: Container, onPull?: () => void
  ): Effect.Effect<NoImage | undefined, RuntimeFailed> {
    return Effect.gen({ self: this }, function*() {
      const isPresent = imagePullPolicy !== "Always" && (yield* this.#isPresent(image))
      if (isPresent && (imagePullPolicy === "Never" || !this.#intents.isUnverified(image))) return undefined
      if (imagePullPolicy === "Never") return { reason: "ErrImageNeverPull" } satisfies NoImage
      const key = `${uid}_${image}`
      if (this.#isInBackOff(key)) return { reason: "ImagePullBackOff" } satisfies NoImage
      onPull?.()
      const outcome = this.#process.cell<boolean>()
      this.#queue.push({ image, outcome })
      this.#next()
      if (yield* outcome.await) return undefined
      const failed_ms = this.#process.monotonic_ms()
      const delay_ms = this.#backOff.next(key, failed_ms, failed_ms)
      return { reason: "ErrImagePull", delay_ms } satisfies NoImage
    })
  }

  #isInBackOff(key: string): boolean {
    const now_ms = this.#process.monotonic_ms()
    return now_ms < this.#backOff.updated_ms(key) + this.#backOff.delay_ms(key, now_ms)
  }

  #isPresent(image: string): Effect.Effect<boolean, RuntimeFailed> {
    return Effect.map(this.#runtime.call({ verb: "imageStatus", image }),
      (response) => (response as Extract<Answer, { readonly type: "image" }>).present)
  }

  #next(): void {
    if (this.#isPulling) return
    const pull = this.#queue.shift()
    if (pull === undefined) return
    // A request whose image has arrived meanwhile is still sent (puller.go).
    this.#isPulling = true
    const call = this.#runtime.begin({ verb: "pullImage", image: pull.image }, pullTimeout_ms)
    // The kubelet asks for the image's size before it takes the next pull.
    const pulled = Effect.andThen(call.answer, Effect.ignore(this.#isPresent(pull.image)))
    this.#process.fork(Effect.match(this.#intents.during(pull.image, pulled), {
      onSuccess: () => this.#pulled(pull, true),
      onFailure: () => this.#pulled(pull, false)
    }))
  }
  #pulled({ outcome }: Pull, isPresent: boolean): void {
    this.#isPulling = false
    outcome.succeed(isPresent)
    this.#next()
  }
}

/** Upstream, a pull has no deadline. */
const pullTimeout_ms = 3_600_000
