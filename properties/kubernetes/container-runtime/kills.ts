/**
 * A runtime ends the containers that it is asked to stop.
 * Source: containerd's internal/cri/server/container_stop.go stopContainer, sandbox_stop.go stopPodSandbox, v2.
 */
import { request_ms } from "#properties/framework/history/bounds.ts"
import { always, type Property, satisfied } from "#properties/framework/property.ts"

/**
 * A runtime sends no SIGKILL for a call that was cancelled. The simulated kubelet cancels a pod's calls when the pod's
 * termination begins or is shortened. It repeats them only after the preStop hooks.
 */
const killsPromptly = always(
  "container-runtime.sigkill-sent-promptly",
  "without faults, a container has ended when the grace period of its last stop is over",
  [],
  ({ faultFree }) => {
    const stops = new Map<string, { readonly podUid: string; readonly deadline_ms: number }>()
    return ({ at_ms, entity, event }) => {
      if (!faultFree.isSinceStart) return undefined
      for (const [id, { deadline_ms, podUid }] of stops) {
        if (at_ms > deadline_ms + request_ms) {
          stops.delete(id)
          return `container ${id} still ran at ${at_ms} ms; expected SIGKILL at ${deadline_ms} ms`
        }
        if (event.type === "podWorker.terminating" && entity === podUid) stops.delete(id)
      }
      if (event.type === "container.stopping") {
        stops.set(entity, { podUid: event.podUid, deadline_ms: at_ms + event.grace_ms })
      }
      return event.type === "container.exited" && stops.delete(entity) ? satisfied : undefined
    }
  },
  ["container.stopping", "container.exited", "podWorker.terminating", "leases."],
  {
    renewals: "ticks",
    trust: { taken: "that it terminates the pod, which cancels a stop: each further time needs a shorter grace period" }
  }
)

/** A sandbox that is found stopped after a reboot may be reported before its containers. */
const stopsContainersFirst = always(
  "container-runtime.stopped-sandbox-runs-nothing",
  "a runtime stops a sandbox only after each container in it has exited",
  [],
  () => {
    const sandboxOf = new Map<string, string>()
    const running = new Map<string, Set<string>>()
    return ({ entity, event }) => {
      if (event.type === "container.created") sandboxOf.set(entity, event.sandbox)
      if (event.type === "sandbox.stopped") {
        const [left] = running.get(entity) ?? []
        running.delete(entity)
        if (event.lost) return undefined
        return left === undefined ? satisfied : `sandbox ${entity} was stopped while its container ${left} ran`
      }
      const sandbox = sandboxOf.get(entity)
      if (sandbox === undefined) return undefined
      if (event.type === "container.started") running.getOrInsert(sandbox, new Set()).add(entity)
      if (event.type === "container.exited") {
        running.get(sandbox)?.delete(entity)
        sandboxOf.delete(entity)
      }
      return undefined
    }
  },
  ["container.created", "container.started", "container.exited", "sandbox.stopped"]
)

export const kills: ReadonlyArray<Property> = [killsPromptly, stopsContainersFirst]
