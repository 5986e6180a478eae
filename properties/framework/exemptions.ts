/** The exemptions that the properties of several components share. */
import { caughtUp_ms } from "#properties/framework/history/bounds.ts"
import type { Unless } from "#properties/framework/property.ts"
import type { Exemption } from "#properties/framework/property/kinds.ts"

/** One component writes a timestamp and another counts from it, so their clocks must agree. */
export const clockSkew: Unless<unknown> =
  { name: "clock-skew", when: (_, { history }) => !history.faultFree.doClocksAgree }

/** For claims that hold only until the first fault of a run. */
export const afterFault: Unless<unknown> = {
  name: "after-fault",
  reason: "A fault can fail a request that Kubernetes does not repeat, or that no event of the trace shows.",
  when: (_, { history }) => !history.faultFree.isSinceStart
}

/** For claims that hold only while no fault is active, and every informer has caught up since the last one. */
export const recentFault: Unless<unknown> = {
  name: "recent-fault",
  reason: "During a fault, and until the informers have caught up after it, a component may act on a stale cache.",
  when: (_, { at_ms, history: { faultFree } }) => !faultFree.isSinceStart && !faultFree.hadLasted(caughtUp_ms, at_ms)
}

/** Like `recentFault`, for claims about API servers. Only a fault that reaches a server counts, and only for a time. */
export const recentServerFault: Unless<unknown> = {
  name: recentFault.name,
  when: (subject, context) =>
    context.at_ms - context.history.able.lastFault_ms("servers") < caughtUp_ms && recentFault.when(subject, context)
}

export const retryBackoff: Exemption = {
  name: "retry-backoff",
  reason: "After a failed attempt a component waits for a back-off before it tries again."
}

/** ASSUMED: no run and no recording lasts for a year. */
export const longestTimer_ms: number = 365 * 24 * 3_600_000

export const endlessTimer: Exemption = {
  name: "endless-timer",
  reason: "The work is due only after more than a year, as with the largest threshold of a probe."
}

export const nameTaken: Exemption = {
  name: "name-taken",
  reason: "The object that the controller has to create has a fixed name, and another owner's object has that name."
}

/** Source: pkg/volume/csi/nodeinfomanager; EventsToRegister of pkg/scheduler/framework/plugins, v1.36. */
export const csiNodeDeleted: Exemption = {
  name: "csi-node-deleted",
  reason: "No component reacts to the deletion of a CSINode. The kubelet writes it again only when it starts or a "
    + "driver registers, and the scheduler requeues no pod."
}

export const podsChangeByThemselves: Exemption = {
  name: "pods-change-by-themselves",
  reason: "Pods that exit, crash, lack their image or follow a schedule keep causing writes."
}
