/**
 * The kernel of virtual time: heaps of timers and one run queue. Time is counted in whole microseconds.
 *
 * Two sorts of timed work. A task without an owner belongs to the world and runs directly at its instant (a message
 * arrives, a fault strikes). A task with an owner belongs to a process and goes through the run queue, where a
 * choice may put it before up to fifteen others; without choices the queue is first in, first out.
 */
import { Schema } from "effect"
import { Heap, type Scheduled } from "#impl/sim/heap.ts"

export type Task = () => void
/** What waits in the run queue. Of a timer that has gone off its task is asked when its turn comes. */
export type Work = Task | Timer

/** The process incarnation that a task belongs to. */
export interface Owner {
  readonly name: string
  readonly dead: boolean
  readonly paused: boolean
  readonly hold: (work: Work, cause: number) => void
  /** A task of the owner threw. */
  readonly failed: (error: unknown) => void
}

/** More was done within one second of virtual time than any lawful run does: a circle, or a storm of messages. */
export class Livelock extends Schema.TaggedError<Livelock>()("Livelock", {
  at_ms: Schema.Number,
  count: Schema.Number,
  of: Schema.Literals(["steps", "lines", "messages"]),
  /** Whose the last of them were, and how many, busiest first: "kubelet/worker-1 × 63". */
  running: Schema.Array(Schema.String)
}) {
  override get message(): string {
    return `${this.count} ${this.of} within one second of virtual time, at ${this.at_ms} ms; ` +
      `running: ${this.running.join(", ")}`
  }
}

/** The cause of work that nothing led to. */
export const noCause = -1
/**
 * How many queued tasks a choice reaches. A choice is a whole number, `16 * step + which`: at the contested step of
 * that number (one at which several tasks are queued) the task at place `which` runs next. Each names its own step, so
 * taking one away leaves the others where they are.
 */
const reach = 16
/** Far above what fifteen thousand pods do in one second of virtual time (measured: 62,664 steps, 25,254 lines). */
const stepsPerSecond_max = 2_000_000
const linesPerSecond_max = 1_000_000
/** Each is a step when it arrives; but a task that sends without end lets none arrive. */
const messagesPerSecond_max = 1_000_000 // ASSUMED
const second_us = 1_000_000
/** The last steps, lines or messages before their bound, over which a livelock names who ran. */
const sampled = 1_000

/** What is due within this time is mostly a message, a disk or raft's heartbeat. Any value gives the same runs. */
const soon_us = 150_000 // ASSUMED

const nothing: Task = () => {}
const ring = <A>(size: number, empty: A): Array<A> => Array.from({ length: size }, () => empty)

class Timer implements Scheduled {
  time_us: number
  readonly order: number
  index = -1
  task: Task
  readonly owner: Owner | undefined
  readonly cause: number
  readonly #heap: Heap<Timer>
  constructor(heap: Heap<Timer>, time_us: number, order: number, task: Task, owner: Owner | undefined, cause: number) {
    this.#heap = heap
    this.time_us = time_us
    this.order = order
    this.task = task
    this.owner = owner
    this.cause = cause
  }
  /** One that has gone off may still wait in the run queue, for minutes if its process stands still. */
  cancel(): void {
    if (this.index >= 0) this.leave()
    else this.task = nothing
  }
  leave(): void {
    this.#heap.remove(this)
  }
}
export type { Timer }

export class Kernel {
  now_us = 0
  /** Tasks run so far. */
  steps = 0
  /** Choices made so far. */
  choicesUsed = 0
  /** Steps at which more than one task was queued: the places of choices. */
  #contested = 0
  #nextChoiceAt: number
  /** The seq of the last journalled line on this causal thread. */
  cause = noCause
  /** Most timers go off at once: among the others each would climb the whole heap, and leave it by its whole depth. */
  readonly #soon = new Heap<Timer>()
  readonly #later = new Heap<Timer>()
  /** Some of them may be of owners that are dead. */
  #hasStray = false
  readonly #choices: ReadonlyArray<number>
  readonly #bound: number
  #order = 0
  /** Steps, lines and messages of this second of virtual time, and where it ends. */
  #stepsNow = 0
  #linesNow = 0
  #messagesNow = 0
  #secondEnds_us = second_us
  /** A task was stopped in its midst for writing or sending too much: the world ends with the next step. */
  #overrun: Livelock | undefined
  #sample: Record<Livelock["of"], Map<string, number>> | undefined
  // The run queue: three parallel rings.
  #tasks = ring<Work | undefined>(1_024, undefined)
  #owners = ring<Owner | undefined>(1_024, undefined)
  #causes = ring(1_024, noCause)
  #head = 0
  #count = 0

  constructor(choices: ReadonlyArray<number> = [], stepsPerSecond = stepsPerSecond_max) {
    const real = choices.filter((choice) => choice % reach !== 0)
    const made = new Map(real.map((choice) => [this.#stepOf(choice), choice]))
    this.#choices = [...made.values()].sort((a, b) => a - b)
    this.#nextChoiceAt = this.#stepOf(this.#choices[0])
    this.#bound = stepsPerSecond
  }

  #stepOf(choice: number | undefined): number {
    return choice === undefined ? -1 : Math.floor(choice / reach)
  }

  get timersArmed(): number {
    this.#sweep()
    return this.#soon.size + this.#later.size
  }

  /** Runs a task of the world at the instant, before anything of that instant that was scheduled later. */
  at(time_us: number, task: Task): Timer {
    return this.#arm(time_us, task, undefined)
  }

  /** Lets a task of a process join the run queue at the instant. */
  wake(time_us: number, task: Task, owner: Owner): Timer {
    return this.#arm(time_us, task, owner)
  }

  #arm(time_us: number, task: Task, owner: Owner | undefined): Timer {
    const time = time_us > this.now_us ? time_us : this.now_us
    const heap = time - this.now_us <= soon_us ? this.#soon : this.#later
    const timer = new Timer(heap, time, this.#order++, task, owner, this.cause)
    heap.push(timer)
    return timer
  }

  #first(): Timer | undefined {
    const soon = this.#soon.first
    const later = this.#later.first
    if (soon === undefined || later === undefined) return soon ?? later
    return soon.time_us < later.time_us || (soon.time_us === later.time_us && soon.order < later.order) ? soon : later
  }
  #rebuild(keep: (timer: Timer) => boolean): void {
    this.#soon.rebuild(keep)
    this.#later.rebuild(keep)
  }

  /** Puts a task at the end of the run queue. */
  enqueue(task: Work, owner: Owner, cause: number = this.cause): void {
    if (this.#count === this.#tasks.length) this.#grow()
    const i = (this.#head + this.#count++) & (this.#tasks.length - 1)
    this.#tasks[i] = task
    this.#owners[i] = owner
    this.#causes[i] = cause
  }

  /** The owner is dead: its timers go before the clock moves on, with those of whoever dies in the same instant. */
  bury(): void {
    this.#hasStray = true
  }
  #sweep(): void {
    if (!this.#hasStray) return
    this.#hasStray = false
    this.#rebuild(({ owner }) => owner?.dead !== true)
  }

  /** Gives every timer of the owners a new time: a clock changed its rate. */
  retime(concerns: (owner: Owner) => boolean, time_us: (timer: Timer) => number): void {
    this.#rebuild((timer) => {
      if (timer.owner !== undefined && concerns(timer.owner)) timer.time_us = Math.max(time_us(timer), this.now_us)
      return true
    })
  }

  /**
   * Runs everything up to and including the instant, or about so many steps of it: false when there is more to do.
   * Synchronous. Throws Livelock.
   */
  run(until_us: number, steps = Infinity): boolean {
    const stop = this.steps + steps
    for (;;) {
      this.#drain(stop)
      if (this.steps >= stop) return false
      this.#sweep()
      let next = this.#first()
      if (next === undefined || next.time_us > until_us) break
      if (next.time_us !== this.now_us) this.#goTo(next.time_us)
      do {
        next.leave()
        if (next.owner === undefined) this.#runWorld(next)
        else if (!next.owner.dead) this.enqueue(next, next.owner, next.cause)
        next = this.#first()
      } while (next !== undefined && next.time_us === this.now_us)
    }
    if (until_us > this.now_us) this.#goTo(until_us)
    return true
  }

  #goTo(time_us: number): void {
    this.now_us = time_us
    if (time_us < this.#secondEnds_us) return
    this.#secondEnds_us = time_us - time_us % second_us + second_us
    this.#stepsNow = 0
    this.#linesNow = 0
    this.#messagesNow = 0
    this.#sample = undefined
  }

  /** A line was written. Throws into the task that wrote it when that has no end. */
  wroteLine(who: string): void {
    if (++this.#linesNow <= linesPerSecond_max - sampled) return
    this.#mayOverrun(who, "lines", this.#linesNow, linesPerSecond_max)
  }

  /** The same of a message, be it lost. */
  sentMessage(who: string): void {
    if (++this.#messagesNow <= messagesPerSecond_max - sampled) return
    this.#mayOverrun(who, "messages", this.#messagesNow, messagesPerSecond_max)
  }

  #mayOverrun(who: string, of: Livelock["of"], count: number, bound: number): void {
    this.#overrun ??= this.#nearBound(who, of, count, bound)
    if (this.#overrun !== undefined) throw this.#overrun
  }

  #runWorld(timer: Timer): void {
    this.#step("world")
    this.cause = timer.cause
    timer.task()
    this.cause = noCause
  }

  #drain(stop: number): void {
    while (this.#count > 0 && this.steps < stop) {
      if (this.#count > 1 && this.#contested++ === this.#nextChoiceAt) this.#choose()
      const i = this.#head
      const task = this.#tasks[i]!
      const owner = this.#owners[i]!
      const cause = this.#causes[i]!
      this.#tasks[i] = undefined
      this.#owners[i] = undefined
      this.#head = (i + 1) & (this.#tasks.length - 1)
      this.#count--
      if (owner.dead) continue
      if (owner.paused) {
        owner.hold(task, cause)
        continue
      }
      this.#step(owner.name)
      this.cause = cause
      try {
        if (typeof task === "function") task()
        else task.task()
      } catch (error) {
        owner.failed(error)
      }
    }
    this.cause = noCause
  }

  /** Moves the chosen task to the head; those before it keep their order. */
  #choose(): void {
    const choice = this.#choices[this.choicesUsed++]!
    this.#nextChoiceAt = this.#stepOf(this.#choices[this.choicesUsed])
    const mask = this.#tasks.length - 1
    const chosen = choice % reach % this.#count
    if (chosen === 0) return
    const from = (this.#head + chosen) & mask
    const task = this.#tasks[from]
    const owner = this.#owners[from]
    const cause = this.#causes[from]!
    for (let k = chosen; k > 0; k--) {
      const to = (this.#head + k) & mask
      const before = (this.#head + k - 1) & mask
      this.#tasks[to] = this.#tasks[before]
      this.#owners[to] = this.#owners[before]
      this.#causes[to] = this.#causes[before]!
    }
    this.#tasks[this.#head] = task
    this.#owners[this.#head] = owner
    this.#causes[this.#head] = cause
  }

  #step(who: string): void {
    this.steps++
    if (this.#overrun !== undefined) throw this.#overrun
    if (++this.#stepsNow <= this.#bound - sampled) return
    const livelock = this.#nearBound(who, "steps", this.#stepsNow, this.#bound)
    if (livelock !== undefined) throw livelock
  }

  /** Notes who it was; the livelock once the bound is reached. */
  #nearBound(who: string, of: Livelock["of"], count: number, bound: number): Livelock | undefined {
    const sample = (this.#sample ??= { steps: new Map(), lines: new Map(), messages: new Map() })[of]
    sample.set(who, (sample.get(who) ?? 0) + 1)
    if (count < bound) return undefined
    const running = [...sample].sort((a, b) => b[1] - a[1]).slice(0, 8).map(([name, n]) => `${name} × ${n}`)
    return new Livelock({ at_ms: Math.floor(this.now_us / 1_000), count, of, running })
  }

  #grow(): void {
    const size = this.#tasks.length
    const unroll = <A>(full: Array<A>, empty: A): Array<A> =>
      [...full.slice(this.#head), ...full.slice(0, this.#head), ...ring(size, empty)]
    this.#tasks = unroll<Work | undefined>(this.#tasks, undefined)
    this.#owners = unroll<Owner | undefined>(this.#owners, undefined)
    this.#causes = unroll(this.#causes, noCause)
    this.#head = 0
  }
}
