/**
 * The periods in which a client may fall behind the store without limit: a fault holds what it is sent, keeps it from
 * reconnecting, or delays a write that it has decided on. They follow from the faults alone, so they are known for an
 * external process too. Each period includes the time to recover.
 */
import type { Line } from "#model/events.ts"
import { type Fault, lasting } from "#model/events/faults.ts"
import { relayMachine } from "#model/events/replaceable.ts"
import { http2PingTimeout_ms } from "#model/limits.ts"
import { machinesOf } from "#properties/faults.ts"
import { caughtUp_ms, relist_ms, request_ms, retried_ms, viewLag_ms } from "#properties/history/bounds.ts"
import { type ClientKind, kindOfProcess } from "#properties/history/clients.ts"
import type { Period } from "#properties/history/periods.ts"

interface Failing {
  readonly verb?: string
  readonly resource?: string
}

interface Delay extends Period {
  /** Absent if every client is affected. Every delay affects the clients of the kind "other". */
  readonly client?: ClientKind | undefined
  /** Present if only the watches of this resource are affected. */
  readonly resource?: string | undefined
  /** Present if requests may also fail: those with this verb and resource, or all. */
  readonly fails?: Failing | undefined
}

const affects = (delay: Delay, client: ClientKind): boolean =>
  delay.client === undefined || delay.client === client || client === "other"

const isServer = (process: string): boolean => /^(etcd|api-server)(\/|$)/.test(process)
/** The servers, the control plane's clients and the external clients run on these machines. */
const isOnPath = (machine: string): boolean =>
  machine.startsWith("cp-") || machine === "user" || machine === relayMachine

const clientOf = (fault: Fault): ClientKind | undefined => {
  if ("process" in fault) return isServer(fault.process) ? undefined : kindOfProcess(fault.process)
  if ("from" in fault) return [fault.from, fault.to].every((side) => [side].flat().some(isOnPath)) ? undefined : "other"
  // A host also runs machines that the fault does not name.
  return fault.type === "host.fail" || machinesOf(fault).some(isOnPath) ? undefined : "other"
}

const failingOf = (fault: Fault): Failing | undefined => {
  if (fault.type === "watch.hold") return undefined
  if (!("process" in fault) || isServer(fault.process)) return {}
  return fault.type === "request.fail" ? fault : undefined
}

const failsUpdates = (failing: Failing, resource: string): boolean =>
  (failing.resource ?? resource) === resource && [undefined, "get", "update", "patch"].includes(failing.verb)

/** How long after the end of a fault its clients may still be behind. */
const recovery_ms = (fault: Fault, lasted_ms: number): number => {
  switch (fault.type) {
    case "watch.hold":
      return 0
    case "process.pause":
      // A client's connection survives a short pause. A server's pause also causes elections and failed health checks.
      return !isServer(fault.process) && lasted_ms < http2PingTimeout_ms ? 0 : caughtUp_ms
    case "process.crash":
    case "process.restart":
      // A client's next process lists before it writes.
      return isServer(fault.process) ? caughtUp_ms : 0
    case "request.fail":
      return [undefined, "list", "watch"].includes(fault.verb) || isServer(fault.process) ? caughtUp_ms : retried_ms
    default:
      return caughtUp_ms
  }
}

export class Delays {
  readonly hears = [
    "run.started",
    "fault.injected",
    "fault.ended",
    "process.started",
    "process.crashed",
    "process.stopped",
    "operator.faulted",
    "operator.interrupted",
    "operator.continued"
  ] as const
  /** In the order in which they began. They may extend past the current event. */
  readonly #all: Array<Delay> = []
  /** Those that still last, by fault, by server that is down, or by the cause of an interruption. */
  readonly #open = new Map<string, Delay>()
  #isReplaced = false

  onEvent({ at_ms, event }: Line): void {
    switch (event.type) {
      case "run.started":
        this.#isReplaced = event.replaced !== undefined
        return
      case "fault.injected": {
        const { fault } = event
        // Such a fault stands for an interruption of an external process, which has events of its own.
        if (fault.id < 0) return
        const resource = fault.type === "watch.hold" && !isServer(fault.process) ? fault.resource : undefined
        this.#begin(`fault ${fault.id}`, at_ms, {
          client: clientOf(fault),
          resource,
          fails: failingOf(fault)
        })
        if (!lasting.has(fault.type)) this.#end(`fault ${fault.id}`, at_ms, () => recovery_ms(fault, 0))
        return
      }
      case "fault.ended":
        return this.#end(`fault ${event.fault.id}`, at_ms, (lasted_ms) => recovery_ms(event.fault, lasted_ms))
      case "process.crashed":
      case "process.stopped":
        if (isServer(event.process)) this.#begin(event.process, at_ms, { fails: {} })
        return
      case "process.started":
        return this.#end(event.process, at_ms, () => caughtUp_ms)
      case "operator.faulted":
        // The faults of a replacement are kills and pauses. Those of a user's controller also hold its watches.
        if (!this.#isReplaced) this.#begin("operator", at_ms, { client: "external" })
        return
      case "operator.interrupted":
        return this.#begin(`operator ${event.cause}`, at_ms, { client: "external" })
      case "operator.continued":
        // An exponential back-off is at most about twice as long as the failures before it.
        return this.#end(`operator ${event.cause}`, at_ms, (lasted_ms) =>
          Math.min(relist_ms, request_ms + 2 * lasted_ms)
        )
      default:
    }
  }

  #begin(key: string, from_ms: number, effects: Omit<Delay, keyof Period>): void {
    if (this.#open.has(key)) return
    const delay: Delay = { from_ms, to_ms: Infinity, ...effects }
    this.#open.set(key, delay)
    this.#all.push(delay)
  }

  #end(key: string, at_ms: number, recoveryAfter: (lasted_ms: number) => number): void {
    const delay = this.#open.get(key)
    if (delay === undefined) return
    this.#open.delete(key)
    delay.to_ms = at_ms + recoveryAfter(at_ms - delay.from_ms)
  }

  /** True if any delay of the client lies partly between the two times. */
  overlap(client: ClientKind, from_ms: number, to_ms: number): boolean {
    return this.#all.some((delay) => delay.to_ms >= from_ms && delay.from_ms < to_ms && affects(delay, client))
  }

  /** True if a fault may have failed the client's reading or updating of an object after its commit at that time. */
  mayFailReaction(client: ClientKind, resource: string, committed_ms: number): boolean {
    return this.#all
      .filter(({ fails }) => fails !== undefined && failsUpdates(fails, resource))
      .filter((delay) => affects(delay, client) && delay.to_ms >= committed_ms)
      .some(({ from_ms }) => this.observedUntil_ms(client, resource, from_ms) <= committed_ms)
  }

  /** The time by which the client has acted on a response that it was sent at `at_ms`. Infinity during a delay. */
  actedBy_ms(client: ClientKind, at_ms: number): number {
    let by_ms = at_ms + viewLag_ms
    for (const delay of this.#all) {
      if (delay.from_ms > by_ms) break
      if (delay.resource === undefined && affects(delay, client)) by_ms = Math.max(by_ms, delay.to_ms + viewLag_ms)
    }
    return by_ms
  }

  /** The time up to which a client that writes at `at_ms` must have observed every commit of the resource. */
  observedUntil_ms(client: ClientKind, resource: string, at_ms: number): number {
    let until_ms = at_ms - viewLag_ms
    for (let index = this.#all.length - 1; index >= 0; index--) {
      const delay = this.#all[index]!
      if (delay.to_ms < until_ms || delay.from_ms >= until_ms + viewLag_ms) continue
      if (!affects(delay, client) || (delay.resource ?? resource) !== resource) continue
      until_ms = delay.from_ms - viewLag_ms
    }
    return until_ms
  }
}
