/** The committed heartbeats of each node, by the node's name: changes of its Node's status and of its Lease. */
import { readyOf } from "#model/controllers/node-lifecycle/taints.ts"
import type { Line } from "#model/events.ts"
import type { Node } from "#model/objects/node.ts"
import { committed } from "#properties/framework/history.ts"

interface Renewal {
  readonly at_ms: number
  readonly revision: number
  readonly renewTime: string
}

/** More than a grace period has. */
const renewals_max = 16

const heartbeatTimeOf = ({ status }: Node): unknown =>
  status.conditions?.find(({ type }) => type === "Ready")?.lastHeartbeatTime

export class Heartbeats {
  /** The last heartbeat of each node that has had one recently, oldest first. The creation of a Node counts as one. */
  readonly #recent = new Map<string, Line>()
  /** The same for the other nodes. */
  readonly silent = new Map<string, Line>()
  readonly #posted_ms = new Map<string, number>()
  /** The last renewals that raised renewTime, oldest first. Kubernetes counts no others. */
  readonly #renewals = new Map<string, Array<Renewal>>()

  /** Returns the name of the node if the event ends its silence. */
  onEvent(line: Line): string | undefined {
    const name = this.#postedBy(line) ?? this.#renewedBy(line)
    if (name === undefined) return undefined
    this.#recent.delete(name)
    this.#recent.set(name, line)
    return this.silent.delete(name) ? name : undefined
  }

  #postedBy(line: Line): string | undefined {
    const change = committed(line, "nodes")
    if (change === undefined || change.type === "object.deleted") return undefined
    const { object: node } = change
    // Only the controller writes Unknown, and that is not a heartbeat.
    const isSame =
      change.type === "object.updated" &&
      (readyOf(node) === "Unknown" || heartbeatTimeOf(node) === heartbeatTimeOf(change.previous))
    if (isSame) return undefined
    this.#posted_ms.set(node.metadata.name, line.at_ms)
    return node.metadata.name
  }

  #renewedBy(line: Line): string | undefined {
    const change = committed(line, "leases")
    if (change?.object.metadata.namespace !== "kube-node-lease" || change.type === "object.deleted") return undefined
    const { name } = change.object.metadata
    const renewTime = change.object.spec.renewTime ?? ""
    if (change.type === "object.updated" && renewTime === (change.previous.spec.renewTime ?? "")) return undefined
    const renewals = this.#renewals.get(name) ?? []
    this.#renewals.set(name, renewals)
    if (renewTime > (renewals.at(-1)?.renewTime ?? "")) {
      renewals.push({ at_ms: line.at_ms, revision: change.revision, renewTime })
      if (renewals.length > renewals_max) renewals.shift()
    }
    return name
  }

  /**
   * Counts as silent each node whose last heartbeat is older than that time, and yields those that are newly silent.
   */
  *lapse(before_ms: number): Generator<readonly [name: string, line: Line]> {
    for (const [name, line] of this.#recent) {
      if (line.at_ms > before_ms) return
      this.#recent.delete(name)
      this.silent.set(name, line)
      yield [name, line]
    }
  }

  /**
   * The last heartbeat that a controller has observed, if it has the latest Node and the renewals that `has` accepts.
   */
  observed_ms(name: string, has: (renewal: Renewal) => boolean): number {
    const renewed_ms = this.#renewals.get(name)?.findLast(has)?.at_ms ?? -Infinity
    return Math.max(renewed_ms, this.#posted_ms.get(name) ?? -Infinity)
  }
}
