/**
 * The autoscaler's reports about its scale-ups match what the cloud did. Other properties rely on them: they check a
 * scale-up by `nodeGroup.asked`, and exempt a group after `nodeGroup.failed`.
 *
 * Exemptions: a request without a response may take effect once, at any time; a request for the current size changes
 * nothing; after any fault, any call may be lost.
 */
import type { Line } from "#model/events.ts"
import { failedKept_ms } from "#model/limits/cloud-provider.ts"
import { Account, heardByAccount } from "#properties/cloud-provider/account.ts"
import { isLongPast } from "#properties/controller/expiry.ts"
import type { History } from "#properties/history.ts"
import { kept, type Said } from "#properties/property.ts"

export const heardByOrders = [...heardByAccount, "nodeGroup.asked", "nodeGroup.accepted", "nodeGroup.failed",
  "fault.injected", "fault.ended", "process.crashed", "process.stopped"]

/** The cloud's error for each kind of fault. */
const refusals: Readonly<Record<string, string>> = { failing: "InternalError", throttling: "Throttling" }

/** A resize request that awaits its response. */
interface Order {
  readonly group: string
  readonly size: number
  /** The responses that the cloud can have given since. */
  readonly answers: Set<string | undefined>
}

class Orders {
  readonly #history: History
  readonly #account = new Account()
  /** By process. An iteration makes at most one request. */
  readonly #open = new Map<string, Order>()
  readonly #unanswered: Array<Order> = []
  /** By fault id. */
  readonly #troubles = new Map<number, string>()
  /** By group: when a machine last failed to be created. */
  readonly #failed_ms = new Map<string, number>()

  constructor(history: History) {
    this.#history = history
  }

  readonly line = (line: Line): Said => {
    this.#account.hear(line)
    const said = this.#hear(line)
    for (const { answers, group, size } of this.#open.values()) {
      const has = this.#account.sizeOf(group)
      if (size === has) answers.add("done")
      if (size < has || size > this.#account.cloud!.groups.find(({ name }) => name === group)!.size_max) {
        answers.add("InvalidSize")
      }
      for (const trouble of this.#troubles.values()) answers.add(refusals[trouble])
    }
    return said
  }

  #hear({ actor, at_ms, entity, event }: Line): Said {
    switch (event.type) {
      case "fault.injected":
        if (event.fault.type === "cloud.trouble") this.#troubles.set(event.fault.id, event.fault.trouble)
        return undefined
      case "fault.ended": return void this.#troubles.delete(event.fault.id)
      case "instance.failed": return void this.#failed_ms.set(this.#account.machines.get(entity)!.group, at_ms)
      case "process.crashed":
      case "process.stopped": return void this.#end(event.process, false)
      case "nodeGroup.asked": return void this.#open.set(actor, { group: entity, size: event.size, answers: new Set() })
      case "instanceGroup.resized": return this.#resized(entity, event.size)
      case "nodeGroup.accepted":
        return this.#end(actor, true)?.answers.has("done") === true ? kept
          : `${actor} reported a scale-up of ${entity}, which never had the requested size`
      case "nodeGroup.failed":
        return this.#isTrue(actor, entity, event.reason, at_ms) ? kept
          : `${actor} reported that ${entity} failed for "${event.reason}", but no cloud event shows that`
      default: return undefined
    }
  }

  #end(process: string, isAnswered: boolean): Order | undefined {
    const order = this.#open.get(process)
    this.#open.delete(process)
    if (order !== undefined && !isAnswered) this.#unanswered.push(order)
    return order
  }

  #resized(group: string, size: number): Said {
    const isIt = (order: Order): boolean => order.group === group && order.size === size
    if ([...this.#open.values()].some(isIt)) return kept
    const late = this.#unanswered.findIndex(isIt)
    if (late < 0) return `${group} was resized to ${size} machines, but no autoscaler reported that request`
    this.#unanswered.splice(late, 1)
    return kept
  }

  #isTrue(actor: string, group: string, reason: string, at_ms: number): boolean {
    if (this.#open.get(actor)?.group === group) {
      const { answers } = this.#end(actor, reason !== "unknown")!
      return reason === "unknown" || reason === "unreachable" ? !this.#history.calm.isUntouched
        : reason !== "done" && answers.has(reason)
    }
    // Another property checks that the timeout had passed.
    if (reason === "timeout") return true
    const failed_ms = this.#failed_ms.get(group)
    return reason === "no machine came" && failed_ms !== undefined
      && !isLongPast(this.#history, failed_ms + failedKept_ms, at_ms)
  }
}

export const ordersAsItSays = (history: History) => new Orders(history).line
