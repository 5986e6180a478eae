/**
 * Image garbage collection removes only images that are unused and have reached the minimum age. A kubelet removes them
 * under disk pressure, and pulls them again when a pod needs them.
 * Source: pkg/kubelet/images/image_gc_manager.go freeSpace, v1.36.
 */
import type { Line } from "#model/events.ts"
import { slowSync_us_max } from "#model/limits/hardware.ts"
import { imageMinimumGcAge_ms } from "#model/limits/kubelet.ts"
import { Hesitations } from "#properties/container-runtime/pulls.ts"
import type { History } from "#properties/history.ts"
import { machineOf } from "#properties/kubelet/facts.ts"
import { always, kept, type Property, sometimes } from "#properties/property.ts"
import { pullRace_ms } from "#properties/kubelet/images.ts"

const fastest = 1.25 // A clock that is fast by clock.rate.

/** A slow disk confirms an image's removal late, and the event follows the confirmation. */
class SlowDisks {
  /** By machine: until when a disk operation may be slow. */
  readonly #until_ms = new Map<string, number>()

  hear({ at_ms, entity, event }: Line): void {
    if (event.type !== "machine.diskChanged") return
    if (event.disk === "slow") this.#until_ms.set(entity, Infinity)
    else if (this.#until_ms.get(entity) === Infinity) this.#until_ms.set(entity, at_ms + slowSync_us_max / 1000)
  }
  /** The possible delay, on the machine's clock. */
  late_ms(machine: string, at_ms: number): number {
    return at_ms <= (this.#until_ms.get(machine) ?? -Infinity) ? slowSync_us_max / 1000 * fastest : 0
  }
}

interface Pass {
  /** On the machine's clock: when the kubelet listed the images in use, and when that pass last removed an image. */
  readonly at_ms: number
  readonly last_ms: number
}

/**
 * The kubelet lists the images in use once, then removes the others one at a time (imagesInEvictionOrder, freeImage).
 * If the runtime is slow or the kubelet is paused, a container may start using an image in between.
 */
const onlyUnused = always("container-runtime.image-removal-justified",
  "an image is removed only if no container uses it and it has reached the minimum age",
  [], ({ containers }: History) => {
    /** `imageOf`: by container id. `since`: by machine and image, since when the image has been present. */
    const imageOf = new Map<string, string>()
    const since = new Map<string, number>()
    const created_ms = new Map<string, number>()
    const passes = new Map<string, Pass>()
    const hesitations = new Hesitations()
    const disks = new SlowDisks()
    return (line) => {
      hesitations.hear(line)
      disks.hear(line)
      const { actor, at_ms, clock_ms, entity, event } = line
      const key = `${machineOf(actor)} ${entity}`
      if (event.type === "container.created") {
        imageOf.set(entity, event.image)
        created_ms.set(entity, clock_ms)
      }
      // A repeated pull does not reset the image's age.
      if (event.type === "image.pulled" && !since.has(key)) since.set(key, at_ms)
      if (event.type !== "image.removed") return undefined
      const age_ms = at_ms - (since.get(key) ?? 0)
      since.delete(key)
      const before = passes.get(actor)
      const decided_ms = hesitations.decided_ms(machineOf(actor), line) - disks.late_ms(machineOf(actor), at_ms)
      const pass_ms = before !== undefined && decided_ms - before.last_ms <= pullRace_ms
        ? Math.min(before.at_ms, decided_ms) : decided_ms
      passes.set(actor, { at_ms: pass_ms, last_ms: clock_ms })
      const user = containers.onNode(machineOf(actor)).find(({ id }) => imageOf.get(id) === entity
        && created_ms.get(id)! < pass_ms - pullRace_ms)
      return user !== undefined ? `image ${entity} was removed from ${machineOf(actor)} while ${user.pod} used it`
        : age_ms * fastest < imageMinimumGcAge_ms
        ? `image ${entity} was removed after ${Math.round(age_ms)} ms; the minimum age is ${imageMinimumGcAge_ms} ms`
        : kept
    }
  }, ["container.created", "image.pulled", "image.removed", "machine.diskChanged", "process.", "fault."])

export const images: ReadonlyArray<Property> = [
  onlyUnused,
  sometimes("container-runtime.image-pulled-after-collection",
    "an image is pulled again after image garbage collection", () => {
      const gone = new Set<string>()
      return ({ actor, entity, event }) => {
        if (event.type === "image.removed") gone.add(`${actor} ${entity}`)
        return event.type === "image.pulled" && gone.has(`${actor} ${entity}`)
      }
    }, ["image."])
]
