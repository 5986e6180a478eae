/**
 * Image garbage collection removes only images that are unused and have reached the minimum age. A kubelet removes them
 * under disk pressure, and pulls them again when a pod needs them.
 * Source: pkg/kubelet/images/image_gc_manager.go freeSpace, v1.36.
 */
import { slowestClock, slowSync_us_max } from "#model/limits/hardware.ts"
import { imageMinimumGcAge_ms } from "#model/limits/kubelet.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { decidedAt_ms } from "#properties/kubernetes/container-runtime/pulls.ts"
import { slow } from "#properties/framework/history/bounds.ts"
import { machineOf } from "#properties/kubernetes/kubelet/facts.ts"
import { pullRace_ms } from "#properties/kubernetes/kubelet/images.ts"
import { NodeFaults } from "#properties/kubernetes/kubelet/node-faults.ts"
import { Runs } from "#properties/kubernetes/kubelet/runs.ts"
import { always, satisfied, needing, type Property, sometimes } from "#properties/framework/property.ts"

interface Pass {
  /** When the kubelet listed the images in use, and when that pass last removed an image. */
  readonly at_ms: number
  readonly last_ms: number
}

/**
 * The kubelet lists the images in use once, then removes the others one at a time (imagesInEvictionOrder, freeImage).
 * If the runtime is slow or the kubelet is paused, a container may start using an image in between.
 */
const onlyUnused = always("container-runtime.image-removal-justified",
  "an image is removed only if no container uses it and it has reached the minimum age",
  [], (history) => {
    const [faults, runs] = [history.part(NodeFaults), history.part(Runs)]
    /** By runtime and image: since when the image has been present. A repeated pull does not reset that. */
    const since = new ByActor<number>()
    const passes = new Map<string, Pass>()
    return ({ actor, at_ms, entity, event }) => {
      if (event.type === "image.pulled") return void since.set(actor, entity, since.get(actor, entity) ?? at_ms)
      const machine = machineOf(actor)
      const age_ms = at_ms - (since.take(actor, entity) ?? 0)
      // A slow disk confirms an image's removal late, and the event follows the confirmation.
      const confirms_ms = slow(slowSync_us_max / 1000)
      const isSlow = faults.disk(machine).some(({ state, to_ms }) => state === "slow" && at_ms <= to_ms + confirms_ms)
      const decided_ms = decidedAt_ms(history, machine) - (isSlow ? confirms_ms : 0)
      const before = passes.get(actor)
      const pass_ms = before !== undefined && decided_ms - before.last_ms <= pullRace_ms
        ? Math.min(before.at_ms, decided_ms) : decided_ms
      passes.set(actor, { at_ms: pass_ms, last_ms: at_ms })
      const user = history.containers.onNode(machine).find(({ id }) => {
        const { created } = runs.get(id) ?? {}
        return created?.event.image === entity && created.at_ms < pass_ms - pullRace_ms
      })
      if (user !== undefined) return `image ${entity} was removed from ${machine} while ${user.pod} used it`
      return age_ms >= imageMinimumGcAge_ms * slowestClock ? satisfied
        : `image ${entity} was removed after ${Math.round(age_ms)} ms; the minimum age is ${imageMinimumGcAge_ms} ms`
    }
  }, ["image.pulled", "image.removed"])

export const images: ReadonlyArray<Property> = [
  needing(["runtimes", "processes", ...NodeFaults.needs], onlyUnused),
  sometimes({
    id: "container-runtime.image-pulled-after-collection",
    says: "an image is pulled again after image garbage collection",
    each: "image.pulled", recalls: ["image.removed"], while: (_, { last }) => last("image.removed") !== undefined
  })
]
