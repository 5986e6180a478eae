/**
 * The deadlines of the controller's duties (duties.ts): once faults have ended, and within seconds whenever the control
 * plane is fault-free, whatever happens to the nodes. Invariants 71-73, 76.
 */
import type { Line } from "#model/events.ts"
import type { Node } from "#model/objects/node.ts"
import {
  checkTaints, heartbeats_ms, queued_ms, readyOf
} from "#properties/controllers/node-lifecycle/committed-nodes.ts"
import * as duties from "#properties/controllers/node-lifecycle/duties.ts"
import { Zones } from "#properties/controllers/node-lifecycle/zones.ts"
import { controlPlaneFault } from "#properties/exemptions.ts"
import { committed, type History } from "#properties/history.ts"
import { expiredRelist_ms, retried_ms, slow, sync_ms } from "#properties/history/bounds.ts"
import { disturbedUntil_ms } from "#properties/controllers/node-lifecycle/disturbances.ts"
import {
  about, always, type Invariants, leadsTo, needing, type Property, satisfied, type Violation
} from "#properties/property.ts"

const begun = (all: ReadonlyArray<duties.Duty>, line: Line): number => {
  const change = committed(line, "nodes")
  return Number(change?.type === "object.updated" && all.some(({ begins }) => begins(change.object, change.previous)))
}

/** Lets a monitor pass over the nodes of a large cluster for which no duty can be due. */
class HealthyNodes {
  readonly #history: History
  /** By Node version: until when it stays healthy without a further heartbeat. */
  readonly #until_ms = new WeakMap<Node, number>()

  constructor(history: History) {
    this.#history = history
  }

  /** True if it is Ready, has a recent heartbeat, and neither has nor needs a taint. */
  has(node: Node): boolean {
    const { at_ms, heartbeats, now } = this.#history
    const known_ms = this.#until_ms.get(node)
    if (known_ms !== undefined && at_ms < known_ms) return true
    if (readyOf(node) !== "True" || (node.spec.taints ?? []).length > 0 || checkTaints(node) !== undefined) return false
    const until_ms = heartbeats_ms(now, node)[0] + duties.tolerated_ms(heartbeats)
    this.#until_ms.set(node, until_ms)
    return at_ms < until_ms
  }
}

/** Yields what is due from the leader, with two monitor passes added to its timers. A new leader restarts them. */
function* dueNow(all: ReadonlyArray<duties.Duty>, history: History, zones: Zones, healthy: HealthyNodes) {
  const leader = history.holders.of("kube-controller-manager", history.at_ms)
  if (leader === undefined) return
  for (const node of history.now.nodes.all()) {
    if (healthy.has(node)) continue
    for (const { detail, since_ms, timers_ms = 0 } of all.flatMap(({ due }) => due(node, history, zones))) {
      yield { objects: [node],
        entity: `Node ${node.metadata.name}`, detail, since_ms: Math.max(since_ms, leader.since_ms),
        timers_ms: timers_ms + 2 * history.limits.nodeMonitorPeriod_ms }
    }
  }
}

interface Claim {
  readonly id: string
  readonly says: string
  readonly invariants?: Invariants
  readonly duties: ReadonlyArray<duties.Duty>
}
interface EventualClaim extends Claim {
  readonly reads: ReadonlyArray<"nodes" | "pods">
  /** `History.able` counts no time in the core phase, so such a bound allows for a relist itself. */
  readonly inCore?: true
}

const afterFaults = ({ duties: all, id, inCore, invariants = [], reads, says }: EventualClaim): Property =>
  needing([...reads, "leases", "times"], leadsTo(id, says, invariants, (history) => {
    const [zones, healthy] = [new Zones(history), new HealthyNodes(history)]
    return {
      line: (line) => {
        zones.onEvent(line)
        return begun(all, line)
      },
      *open() {
        let throttled_ms: number | undefined
        for (const { timers_ms, ...due } of dueNow(all, history, zones, healthy)) {
          const within_ms = slow(timers_ms) + retried_ms
          const by = "controller-manager"
          yield inCore ? { ...due, by, within_ms: within_ms + expiredRelist_ms }
            : { ...due, by, reads, within_ms: within_ms + (throttled_ms ??= queued_ms(history.now)) }
        }
      }
    }
  }, ["nodes."], inCore))

/** Checked once per monitor period. Lease renewals serve as clock ticks. A disturbance restarts the deadline. */
const promptly = ({ duties: all, id, invariants = [], says }: Claim): Property =>
  always(id, says, invariants, (history) => {
    const [zones, healthy] = [new Zones(history), new HealthyNodes(history)]
    let checked_ms = 0
    const overdue = (): Violation | undefined => {
      const { at_ms, now } = history
      checked_ms = at_ms
      let throttled_ms: number | undefined
      const late: Array<Violation> = []
      for (const { detail, entity, objects, since_ms, timers_ms } of dueNow(all, history, zones, healthy)) {
        const late_ms = at_ms - Math.max(since_ms, disturbedUntil_ms(history)) - timers_ms - sync_ms
        if (late_ms > 0 && late_ms > (throttled_ms ??= queued_ms(now))) {
          late.push(about(objects, `${entity} ${detail}; due since ${since_ms} ms, and ${late_ms} ms late`))
        }
      }
      const [first, ...others] = late
      return first && { ...first, others }
    }
    return (line) => {
      const isDue = line.at_ms - checked_ms >= history.limits.nodeMonitorPeriod_ms
      const late = isDue ? history.justBefore(overdue) : undefined
      zones.onEvent(line)
      if (late !== undefined || begun(all, line) === 0) return late
      return disturbedUntil_ms(history) > line.at_ms ? controlPlaneFault : satisfied
    }
  }, ["nodes.", "pods.", "leases.updated", "fault.injected"])

export const liveness: ReadonlyArray<Property> = [
  afterFaults({ id: "node-lifecycle.silent-node-marked-unknown", invariants: [71],
    says: "a node without heartbeats is eventually marked Unknown",
    duties: [duties.markUnknown], reads: ["nodes"], inCore: true }),
  afterFaults({ id: "node-lifecycle.unknown-node-pods-not-ready",
    says: "the pods of an Unknown node are eventually marked not ready",
    duties: [duties.markPodsNotReady], reads: ["nodes", "pods"], inCore: true }),
  afterFaults({ id: "node-lifecycle.taints-match-conditions", invariants: [72],
    says: "a node's taints eventually match its conditions",
    duties: [duties.syncNoScheduleTaints, duties.removeStaleTaint], reads: ["nodes"], inCore: true }),
  afterFaults({ id: "node-lifecycle.expired-toleration-evicts", invariants: [76],
    says: "a pod on a node that stays not ready is eventually evicted after its tolerations expire",
    duties: [duties.evictFromUnhealthyNode], reads: ["nodes", "pods"] }),
  afterFaults({ id: "node-lifecycle.untolerated-taint-evicts", invariants: [76],
    says: "a pod that does not tolerate a NoExecute taint of its node is eventually evicted",
    duties: [duties.evictIntolerantPods], reads: ["nodes", "pods"] }),
  promptly({ id: "node-lifecycle.silent-node-marked-promptly", invariants: [71], duties: [duties.markUnknown],
    says: "while no fault is active, a node without heartbeats is marked Unknown soon after the grace period" }),
  promptly({ id: "node-lifecycle.taints-synced-promptly", invariants: [72], duties: [duties.syncNoScheduleTaints],
    says: "while no fault is active, a node's NoSchedule taints soon match its conditions" }),
  promptly({ id: "node-lifecycle.stale-taint-removed-promptly", invariants: [72], duties: [duties.removeStaleTaint],
    says: "while no fault is active, a NoExecute taint that does not match the node's Ready condition is soon removed"
  }),
  promptly({ id: "node-lifecycle.pods-marked-not-ready-promptly", duties: [duties.markPodsNotReady],
    says: "while no fault is active, the pods of an Unknown node are soon marked not ready" }),
  promptly({ id: "node-lifecycle.unready-node-tainted-promptly", invariants: [73], duties: [duties.addNoExecuteTaint],
    says: "while no fault is active, a node that is not ready gets a NoExecute taint as soon as the rate limit allows"
  }),
  promptly({ id: "node-lifecycle.untolerated-taint-evicts-promptly", invariants: [76],
    duties: [duties.evictIntolerantPods],
    says: "while no fault is active, a pod that does not tolerate a NoExecute taint of its node is soon evicted" })
]
