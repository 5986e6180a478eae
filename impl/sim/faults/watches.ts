/** Fault that delays the delivery of watch events to a process. */
import type { FaultEffects } from "#impl/sim/faults/effect.ts"
import type { ClientFrame, ServerFrame as ApiFrame } from "#impl/ports/api.ts"
import type { ServerFrame as EtcdFrame } from "#impl/ports/etcd.ts"
import type { End } from "#impl/sim/network/connection.ts"
import type { Status } from "#model/objects/status.ts"

/** Excludes the response to the watch request itself, because flow control does not apply to headers. */
const streamFrameTypes: ReadonlySet<string> = new Set<(ApiFrame | EtcdFrame)["type"]>(
  ["event", "watchClosed", "watchCreated", "watchEvents", "watchCanceled"])

/** Source: apiserver storage/cacher/watch_cache.go, v1.36. */
const expired: Status = { kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", code: 410,
  reason: "Expired", message: "too old resource version" }

/** Ends each watch whose events are held, as a proxy would. Without a resource, it ends those of all resources. */
const expireWatches = (end: End, resource: string | undefined): void => {
  const ended = new Set<number>()
  end.replaceHeld((held, kind): ReadonlyArray<ApiFrame> => {
    const frame = held as ApiFrame
    const { id } = frame
    if (ended.has(id)) return []
    if (frame.type !== "event" || (resource !== undefined && kind !== `watch ${resource}`)) return [frame]
    ended.add(id)
    end.post({ type: "cancel", id } satisfies ClientFrame, kind)
    return [{ type: "event", id, event: { type: "ERROR", status: expired } }, { type: "watchClosed", id }]
  })
}

export const watchEffects: FaultEffects<"watch.hold"> = {
  "watch.hold": {
    isGray: true,
    apply: (fault, { inForce, network }) => {
      const hasEnded = inForce("watch.hold").every(({ id }) => id !== fault.id)
      if (hasEnded && fault.expires === true) {
        for (const end of network.endsOf(fault.process)) expireWatches(end, fault.resource)
      }
      const resources = inForce("watch.hold").filter(({ process }) => process === fault.process)
        .map(({ resource }) => resource)
      const holdsAllResources = resources.includes(undefined)
      network.hold(fault.process, resources.length === 0 ? undefined : (frame, kind) =>
        streamFrameTypes.has((frame as ApiFrame | EtcdFrame).type)
        && (holdsAllResources || resources.some((resource) => kind === `watch ${resource}`)))
    }
  }
}
