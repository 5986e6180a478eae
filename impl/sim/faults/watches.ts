/** Fault that delays the delivery of watch events to a process. */
import type { FaultEffects } from "#impl/sim/faults/effect.ts"
import type { ServerFrame as ApiFrame } from "#impl/ports/api.ts"
import type { ServerFrame as EtcdFrame } from "#impl/ports/etcd.ts"

/** Excludes the response to the watch request itself, because flow control does not apply to headers. */
const streamFrameTypes: ReadonlySet<string> = new Set<(ApiFrame | EtcdFrame)["type"]>(
  ["event", "watchClosed", "watchCreated", "watchEvents", "watchCanceled"])

export const watchEffects: FaultEffects<"watch.hold"> = {
  "watch.hold": {
    isGray: true,
    apply: (fault, { inForce, network }) => {
      const resources = inForce("watch.hold").filter(({ process }) => process === fault.process)
        .map(({ resource }) => resource)
      const holdsAllResources = resources.includes(undefined)
      network.hold(fault.process, resources.length === 0 ? undefined : (frame, kind) =>
        streamFrameTypes.has((frame as ApiFrame | EtcdFrame).type)
        && (holdsAllResources || resources.some((resource) => kind === `watch ${resource}`)))
    }
  }
}
