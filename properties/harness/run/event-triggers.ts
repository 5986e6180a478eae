/** Holds the faults and operations that have an event trigger until their event occurs. */
import type { Fault } from "#model/events/faults.ts"
import type { Moment } from "#model/events/moment.ts"
import type { Line } from "#model/events.ts"
import { machineOf } from "#properties/framework/faults.ts"
import { Names } from "#traces/names.ts"

interface Waiting {
  readonly upon: Moment
  readonly from_ms: number
  readonly reached: (line: Line) => void
  seen: number
}

/** Events of requests and watches. Only the first event of each names its subject. */
const isOfRequest = /^(request|write|read|serverWatch|etcdWatch|kv)\./

const isByActor = (upon: Moment, { actor }: Line): boolean =>
  actor.startsWith(upon.actor) && (actor.length === upon.actor.length || actor[upon.actor.length] === "/")

export class EventTriggers {
  readonly #waiting = new Map<string, Array<Waiting>>()
  /** Created only if a trigger has a subject, because it keeps a name for every object. */
  #names: Names | undefined
  /** The triggers that still wait for a request with a certain subject. Only their actors' requests get names. */
  #onRequests: ReadonlyArray<Waiting> = []

  /** `reached` is called in the middle of the actor's work, so it must defer its action, however briefly. */
  wait(upon: Moment, from_ms: number, reached: (line: Line) => void): void {
    if (upon.of !== undefined) this.#names ??= new Names()
    const one: Waiting = { upon, from_ms, reached, seen: 0 }
    if (upon.of !== undefined && isOfRequest.test(upon.event)) this.#onRequests = [...this.#onRequests, one]
    const same = this.#waiting.get(upon.event)
    if (same === undefined) this.#waiting.set(upon.event, [one])
    else same.push(one)
  }

  /** Returns true if the event fires a trigger. */
  onEvent(line: Line): boolean {
    this.#names?.onEvent(
      line,
      this.#onRequests.some(({ upon }) => isByActor(upon, line))
    )
    const waiting = this.#waiting.get(line.event.type)
    if (waiting === undefined) return false
    let hasFired = false
    for (const trigger of waiting) {
      if (trigger.seen >= trigger.upon.nth || !this.#matches(trigger, line) || ++trigger.seen !== trigger.upon.nth)
        continue
      trigger.reached(line)
      this.#onRequests = this.#onRequests.filter((other) => other !== trigger)
      hasFired = true
    }
    return hasFired
  }

  #matches({ from_ms, upon }: Waiting, line: Line): boolean {
    if (line.at_ms < from_ms || !isByActor(upon, line)) return false
    if (upon.of === undefined) return true
    const about = this.#names!.about(line)
    if (upon.of.endsWith("#")) return about.startsWith(upon.of) || about === upon.of.slice(0, -1)
    return upon.of.endsWith("/") ? about.startsWith(upon.of) : upon.of === about
  }
}

/** The fault with its time and target resolved by the triggering event. */
export const triggeredBy = (fault: Fault, { actor, at_ms }: Line): Fault => {
  const { delay_ms, actor: triggerActor } = fault.upon!
  const target =
    "process" in fault && !fault.process.includes("/")
      ? { process: neighbour(actor, fault.process) }
      : "machine" in fault && fault.machine === triggerActor
        ? { machine: machineOf(actor) }
        : {}
  return { ...fault, ...target, at_ms: at_ms + delay_ms } as Fault
}

/** The component's process on the actor's machine. */
const neighbour = (actor: string, component: string): string => {
  const machine = machineOf(actor)
  return `${component}/${machine.replace(/^cp-/, "")}`
}
