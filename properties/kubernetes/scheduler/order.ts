/** The order of a scheduler's events: its Lease, queue and cycles, relative to the committed objects. */
import { committed } from "#properties/framework/history.ts"
import { ofElectors } from "#properties/kubernetes/leader-election/unelected.ts"
import { after, atOnce, keyed } from "#properties/framework/order.ts"
import { itself, processOf, startOf } from "#properties/framework/order/keys.ts"
import { alsoKnownAs, always, type Property, satisfied } from "#properties/framework/property.ts"

const leading: ReadonlyArray<Property> = [
  atOnce({ id: "scheduler.starts-as-standby",
    says: "a scheduler enters standby as soon as its process starts, with that process's incarnation number",
    trust: "stated",
    home: processOf,
    first: startOf("scheduler"), second: keyed("schedulerProcess.started", ({ incarnation }) => String(incarnation)) }),
  ofElectors(after({ id: "scheduler.leads-after-lease-acquired",
    says: "a scheduler becomes leader only after it acquires the Lease, once per acquisition", spends: true,
    trust: "stated",
    first: keyed("elector.acquired"), second: keyed("schedulerProcess.led") })),
  after({ id: "scheduler.pops-only-while-leading", says: "a scheduler pops pods from its queue only while it is leader",
    trust: "stated",
    first: keyed("schedulerProcess.led", itself), second: keyed("schedulingQueue.popped", itself) })
]

const scheduling: ReadonlyArray<Property> = [
  atOnce({ id: "scheduler.popped-pod-scheduled-next",
    says: "the scheduler runs its next cycle for the pod that it popped",
    trust: "stated",
    first: keyed("schedulingQueue.popped"), second: keyed("scheduling.began", ({ uid }) => uid) }),
  alsoKnownAs(["scheduler.assumed-once"], atOnce({ id: "scheduler.placed-pod-assumed",
    says: "the scheduler assumes a pod exactly when it has chosen a node for it",
    trust: "stated",
    first: keyed("scheduling.placed", ({ node, uid }) => `${uid} ${node}`),
    second: keyed("schedulerCache.assumed", ({ node }, { entity }) => `${entity} ${node}`) })),
  atOnce({ id: "scheduler.assumed-before-binding",
    says: "the scheduler begins a binding exactly when it assumes a pod, and to the same node",
    trust: "stated",
    first: keyed("schedulerCache.assumed", ({ node }, { entity }) => `${entity} ${node}`),
    second: keyed("podBinding.began", ({ node }, { entity }) => `${entity} ${node}`) }),
  after({ id: "scheduler.requeue-needs-failure",
    says: "a pod returns to the scheduling queue only after a failed attempt, once per failure", spends: true,
    trust: "stated",
    first: { ...keyed("scheduling.failed", ({ uid }) => uid), ...keyed("podBinding.failed") },
    second: keyed("schedulingQueue.returned") })
]

/**
 * A Binding carries the uid of the observed pod, so it cannot bind a later pod with that name. Users may bind too, with
 * any delay: an uncommitted write waits in etcd's log until the next leader is elected.
 */
const bindsSamePod = always("scheduler.binding-targets-same-pod",
  "a pod is bound only by a binding that a scheduler or a user began for that pod's UID", [36], ({ now }) => {
    const begun = new Set<string>()
    /** The uids of the pods for which a user sent a binding, to any node. */
    const byUser = new Set<string>()
    /** Those requests. One may be sent before its pod's creation is committed. */
    const requests = new Set<string | undefined>()
    // A trace without scheduler events shows nothing about bindings.
    let hasScheduler = false
    return (line) => {
      const { actor, entity, event } = line
      if (event.type === "schedulerProcess.started") hasScheduler = true
      else if (event.type === "podBinding.began") begun.add(`${entity} on ${event.node}`)
      else if (event.type === "request.sent" && event.subresource === "binding" && !actor.startsWith("scheduler/")) {
        const meant = now.pods.named(event.key)?.metadata.uid
        if (meant !== undefined) byUser.add(meant)
        requests.add(`${actor} ${entity}`)
      }
      const change = committed(line, "pods")
      if (!hasScheduler || change?.type !== "object.updated") return undefined
      const { nodeName = "" } = change.object.spec
      if (nodeName === "" || nodeName === change.previous.spec.nodeName) return undefined
      const isByUser = byUser.has(entity) || (event.type === "object.updated" && requests.has(event.request))
      return begun.has(`${entity} on ${nodeName}`) || isByUser ? satisfied
        : `pod ${change.key} (${entity}) was bound to ${nodeName}, but no scheduler began that binding`
    }
  }, ["pods.updated", "podBinding.began", "schedulerProcess.started", "request.sent"], {
    trust: { taken: "that it started, and began that binding: its machine confirms the first, and the second must "
      + "follow from a cycle" }
  })

export const order: ReadonlyArray<Property> = [
  bindsSamePod, ...leading, ...scheduling]
