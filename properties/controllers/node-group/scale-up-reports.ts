/**
 * The autoscaler's reports about its scale-ups match what the cloud did. Other properties rely on them: they check a
 * scale-up by `nodeGroup.asked`, and exempt a group after `nodeGroup.failed`.
 *
 * Exemptions: a request without a response may take effect once, at any time; a request for the current size changes
 * nothing; after any fault, any call may be lost.
 */
import type { Line } from "#model/events.ts"
import { failedKept_ms } from "#model/limits/cloud-provider.ts"
import { Account } from "#properties/cloud-provider/account.ts"
import { isLongPast } from "#properties/controller/expiry.ts"
import type { History } from "#properties/history.ts"
import { always, type Exemption, satisfied, type MonitorResult } from "#properties/property.ts"
import { afterFault } from "#properties/exemptions.ts"

const hears = ["instanceGroup.", "nodeGroup.asked", "nodeGroup.accepted", "nodeGroup.failed",
  "fault.injected", "fault.ended", "process.crashed", "process.stopped"]

/** The cloud's error for each kind of fault. */
const errors: Readonly<Record<string, string>> = { failing: "InternalError", throttling: "Throttling" }

/** A resize request that awaits its response. */
interface Resize {
  readonly group: string
  readonly size: number
  /** The responses that the cloud can have given since. */
  readonly responses: Set<string | undefined>
}

class Resizes {
  readonly #history: History
  readonly #account: Account
  /** By process. An iteration makes at most one request. */
  readonly #open = new Map<string, Resize>()
  readonly #unanswered: Array<Resize> = []
  /** The kind of each active cloud fault, by fault id. */
  readonly #troubles = new Map<number, string>()

  constructor(history: History) {
    this.#history = history
    this.#account = history.part(Account)
  }

  readonly line = (line: Line): MonitorResult => {
    const result = this.#onEvent(line)
    for (const { responses, group, size } of this.#open.values()) {
      const has = this.#account.sizeOf(group)
      if (size === has) responses.add("done")
      if (size < has || size > this.#account.configOf(group).size_max) responses.add("InvalidSize")
      for (const trouble of this.#troubles.values()) responses.add(errors[trouble])
    }
    return result
  }

  #onEvent({ actor, at_ms, entity, event }: Line): MonitorResult {
    switch (event.type) {
      case "fault.injected":
        if (event.fault.type === "cloud.trouble") this.#troubles.set(event.fault.id, event.fault.trouble)
        return undefined
      case "fault.ended": return void this.#troubles.delete(event.fault.id)
      case "process.crashed":
      case "process.stopped": return void this.#end(event.process, false)
      case "nodeGroup.asked":
        return void this.#open.set(actor, { group: entity, size: event.size, responses: new Set() })
      case "instanceGroup.resized": return this.#resized(entity, event.size)
      case "nodeGroup.accepted":
        return this.#end(actor, true)?.responses.has("done") === true ? satisfied
          : `${actor} reported a scale-up of ${entity}, which never had the requested size`
      case "nodeGroup.failed": {
        const result = this.#isTrue(actor, entity, event.reason, at_ms)
        return result === true ? satisfied
          : result || `${actor} reported that ${entity} failed for "${event.reason}", but no cloud event shows that`
      }
      default: return undefined
    }
  }

  #end(process: string, isAnswered: boolean): Resize | undefined {
    const resize = this.#open.get(process)
    this.#open.delete(process)
    if (resize !== undefined && !isAnswered) this.#unanswered.push(resize)
    return resize
  }

  #resized(group: string, size: number): MonitorResult {
    const isIt = (resize: Resize): boolean => resize.group === group && resize.size === size
    if ([...this.#open.values()].some(isIt)) return satisfied
    const late = this.#unanswered.findIndex(isIt)
    if (late < 0) return `${group} was resized to ${size} machines, but no autoscaler reported that request`
    this.#unanswered.splice(late, 1)
    return satisfied
  }

  #isTrue(actor: string, group: string, reason: string, at_ms: number): boolean | Exemption {
    if (this.#open.get(actor)?.group === group) {
      const { responses } = this.#end(actor, reason !== "unknown")!
      return reason === "unknown" || reason === "unreachable" ? !this.#history.faultFree.isSinceStart && afterFault
        : reason !== "done" && responses.has(reason)
    }
    // Another property checks that the timeout had passed.
    if (reason === "timeout") return true
    const failed_ms = this.#account.group(group).failed_ms
    return reason === "no machine came" && failed_ms > -Infinity
      && !isLongPast(this.#history, failed_ms + failedKept_ms, at_ms)
  }
}

export const reportsMatchCloud = always("node-group.reported-size-matches-cloud",
  "the sizes and failures that the autoscaler reports for a node group match the cloud's", [],
  (history) => new Resizes(history).line, hears, {
    trust: { unchecked: "after a fault, that the cloud was unreachable or did not respond: cloud calls emit no "
      + "events" }
  })
