/** The image registry. Pulls take time, and fail if the registry is down or the image does not exist. */
import { Effect } from "effect"
import { ImagePullFailed, type ImageRegistry } from "#impl/ports.ts"
import type { Chance } from "#impl/sim/draws.ts"
import type { ProcessScheduler } from "#impl/sim/scheduler.ts"
import * as limits from "#model/limits/hardware.ts"
import { isKnownImage, isMissing } from "#model/objects/programs.ts"

/** ASSUMED: a stalled transfer goes on this soon after the registry does. */
const resumption_ms = 1_000

export class Registry {
  isDown = false
  isStalled = false
  readonly #chance: Chance
  readonly #has: (image: string) => boolean
  readonly #isFast: boolean
  constructor(chance: Chance, hasEveryImage = false, isFast = false) {
    this.#isFast = isFast
    this.#has = hasEveryImage ? (image) => !isMissing(image) : isKnownImage
    this.#chance = chance
  }

  port(owner: ProcessScheduler): ImageRegistry["Service"] {
    return { pull: (image, identity, isCached) => this.#pull(image, identity, isCached, owner) }
  }

  #pull(
    image: string, identity: string, isCached: boolean, owner: ProcessScheduler
  ): Effect.Effect<void, ImagePullFailed> {
    return Effect.suspend(() => {
      if (this.isStalled) {
        return Effect.andThen(owner.sleep(resumption_ms), this.#pull(image, identity, isCached, owner))
      }
      if (this.isDown || !this.#has(image)) return this.#reject(image, owner)
      const u = isCached || this.#isFast ? 0 : this.#chance.stream("registry/pull", `${image} ${identity}`).unit()
      const pull_ms = limits.pull_ms_min + Math.floor((limits.pull_ms_max - limits.pull_ms_min) * u * u)
      return Effect.flatMap(owner.sleep(pull_ms), () =>
        // A registry that went down meanwhile breaks the transfer.
        this.isDown ? Effect.fail(new ImagePullFailed({ image, reason: "registry unavailable" })) : Effect.void)
    })
  }

  #reject(image: string, owner: ProcessScheduler): Effect.Effect<void, ImagePullFailed> {
    const reason = this.isDown ? "registry unavailable" as const : "not found" as const
    return Effect.andThen(owner.sleep(limits.pullRefused_ms), Effect.fail(new ImagePullFailed({ image, reason })))
  }
}
