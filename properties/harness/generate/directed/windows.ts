/**
 * Lands a step inside a window: while a timer of the rules runs, during a back-off or a nomination, or while a request
 * is stalled. Each kind of window meets each kind of step in turn. All numbers are ASSUMED.
 */
import type { Line } from "#model/events.ts"
import type { Window } from "#harness/checks/windows.ts"
import type { Random } from "#harness/generate/directed/random.ts"
import type { Subject } from "#harness/generate/directed/subjects.ts"
import type { Targets } from "#harness/generate/directed/targets.ts"
import type { Tried } from "#harness/generate/directed/tried.ts"
import { committed } from "#properties/framework/history.ts"

const steps = ["delete", "recreate", "relabel", "restart", "change", "delayWatch"] as const

export interface Landing {
  readonly step: (typeof steps)[number]
  readonly subject: Subject
  readonly delay_ms: number
}

interface Aimed {
  readonly name: string
  readonly subject: Subject
  readonly ends_ms: number
}

const landings_max = 4
/** Most timers begin within seconds of a change. */
const polls_max = 4
const poll_ms = 2_000
/** The victims of a preemption take about this long to stop. */
const nomination_ms = 2_000
const delay_max_ms = 90_000
/** A kind of window that has met each step this often is used less and less. */
const rounds = 4

export class Windows {
  readonly #random: Random
  readonly #tried: Tried
  readonly #targets: Targets
  /** By process: its last request. */
  readonly #requests = new Map<string, Extract<Line["event"], { readonly type: "request.sent" }>>()
  #aimed: Aimed | undefined
  #landings = 0
  #polls = polls_max
  #nextPoll_ms = 0

  constructor(random: Random, tried: Tried, targets: Targets) {
    this.#random = random
    this.#tried = tried.within("windows")
    this.#targets = targets
  }

  beginEpisode(): void {
    this.#polls = polls_max
  }

  /** Looks for a timer or a back-off. The step follows with the next event. */
  poll(now_ms: number, open: () => ReadonlyArray<Window>): void {
    if (this.#polls === 0 || now_ms < this.#nextPoll_ms || this.#landings >= landings_max) return
    this.#nextPoll_ms = now_ms + poll_ms * (1 + polls_max - this.#polls--)
    const candidates = open().flatMap(({ ends_ms, name, uid }): ReadonlyArray<Aimed> => {
      const subject = this.#targets.withUid(uid)
      return subject === undefined ? [] : [{ name, subject, ends_ms }]
    })
    if (candidates.length === 0) return
    this.#aim(this.#tried.newest(candidates, ({ name }) => [name]))
    this.#polls = 0
  }

  onEvent(line: Line): Landing | undefined {
    const { actor, at_ms, event } = line
    if (event.type === "request.sent") this.#requests.set(actor, event)
    if (event.type === "fault.injected" && event.fault.type === "request.fail" && event.fault.outcome === "stall") {
      this.#aimAtRequest(event.fault.process, at_ms + (event.fault.duration_ms ?? 0))
    }
    const pod = committed(line, "pods")
    if (
      pod?.type === "object.updated" &&
      pod.object.status.nominatedNodeName &&
      !pod.previous.status.nominatedNodeName
    ) {
      const subject = this.#targets.withUid(line.entity)
      if (subject !== undefined) this.#aim({ name: "nomination", subject, ends_ms: at_ms + nomination_ms })
    }
    const aimed = this.#aimed
    this.#aimed = undefined
    if (aimed === undefined || aimed.ends_ms <= at_ms) return undefined
    this.#landings++
    this.#tried.add(aimed.name)
    const step = this.#tried.pick(this.#random, aimed.name, steps)
    return { step, subject: aimed.subject, delay_ms: this.#delayWithin(Math.floor(aimed.ends_ms - at_ms)) }
  }

  #aimAtRequest(process: string, ends_ms: number): void {
    const request = this.#requests.get(process)
    if (request === undefined) return
    const name = request.key.slice(request.key.indexOf("/") + 1)
    const subject = this.#targets.all(request.resource).find((target) => target.name === name)
    if (subject !== undefined) this.#aim({ name: `${request.verb} ${request.resource}`, subject, ends_ms })
  }

  #aim(window: Aimed): void {
    const share = 1 / (1 + this.#tried.count(window.name) / (rounds * steps.length))
    if (this.#landings < landings_max && this.#random.chance(Math.max(0.2, 0.8 * share))) this.#aimed = window
  }

  /** Some steps come just before the end, so that they race with what the window has delayed. */
  #delayWithin(left_ms: number): number {
    const isAtEnd = left_ms <= delay_max_ms && this.#random.chance(0.3)
    if (isAtEnd) return Math.max(0, left_ms - this.#random.logUniform(1, 300))
    return this.#random.below(Math.max(1, Math.min(left_ms, delay_max_ms / 3)))
  }
}
