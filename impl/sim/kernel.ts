/**
 * The simulation kernel: timer heaps and one run queue. Simulated time is counted in whole microseconds.
 *
 * There are two kinds of timed work. A task without an owner belongs to the simulator and runs directly when due (a
 * message arrives, a fault is injected). A task with an owner belongs to a process and goes through the run queue,
 * where a task-order choice may move it ahead of up to fifteen others. Without choices the queue is FIFO.
 */
import { Schema } from "effect"
import { Heap, type Scheduled } from "#impl/sim/heap.ts"

export type Task = () => void
/** An entry of the run queue. A fired timer's task is read only when it runs, so it can still be cancelled. */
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

/** One simulated second contained more work than any valid run does: an endless loop or a message storm. */
export class Livelock extends Schema.TaggedError<Livelock>()("Livelock", {
  at_ms: Schema.Number,
  count: Schema.Number,
  of: Schema.Literals(["steps", "lines", "messages"]),
  /** The actors of the last sampled items and their counts, busiest first: "kubelet/worker-1 × 63". */
  running: Schema.Array(Schema.String)
}) {
  override get message(): string {
    return `${this.count} ${this.of} within one second of virtual time, at ${this.at_ms} ms; ` +
      `running: ${this.running.join(", ")}`
  }
}

/** The `cause` of work that no event caused. */
export const noCause = -1
/**
 * The number of queued tasks that a choice can select from. A choice is an integer, `16 * step + which`: at contested
 * step number `step` (a step with several queued tasks) the task at index `which` runs next. Each choice names its own
 * step, so removing one does not shift the others.
 */
const choiceRange = 16
/** Far above what 15,000 pods need in one simulated second (measured: 62,664 steps, 25,254 events). */
const stepsPerSecond_max = 2_000_000
const linesPerSecond_max = 1_000_000
/** Each delivery counts as a step, but a task that sends in an endless loop never lets a message be delivered. */
const messagesPerSecond_max = 1_000_000 // ASSUMED
const second_us = 1_000_000
/** The number of steps, events or messages just below the limit that are sampled to name a livelock's actors. */
const sampleSize = 1_000

/** Timers due within this time are mostly messages, disk syncs and raft heartbeats. The value does not affect runs. */
const soon_us = 150_000 // ASSUMED

const noOp: Task = () => {}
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
  /** A timer that has fired may still be in the run queue, for minutes if its process is paused. */
  cancel(): void {
    if (this.index >= 0) this.leave()
    else this.task = noOp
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
  /** The number of steps at which more than one task was queued. Choices refer to this count. */
  #contested = 0
  #nextChoiceAt: number
  /** The seq of the last journalled event in the current causal chain. */
  cause = noCause
  /** Most timers fire soon. In a single heap, inserting and removing each of them would traverse its full depth. */
  readonly #soon = new Heap<Timer>()
  readonly #later = new Heap<Timer>()
  /** True if the heaps may hold timers of dead owners. */
  #hasDeadTimers = false
  /** The number of steps at which `run` returns. */
  #stop = 0
  readonly #choices: ReadonlyArray<number>
  readonly #bound: number
  #order = 0
  /** Steps, events and messages in the current simulated second, and the time at which it ends. */
  #stepsThisSecond = 0
  #linesThisSecond = 0
  #messagesThisSecond = 0
  #secondEnds_us = second_us
  /** Set when a task was aborted for emitting too many events or messages. The next step ends the simulation. */
  #overrun: Livelock | undefined
  #sample: Record<Livelock["of"], Map<string, number>> | undefined
  // The run queue: three parallel ring buffers.
  #tasks = ring<Work | undefined>(1_024, undefined)
  #owners = ring<Owner | undefined>(1_024, undefined)
  #causes = ring(1_024, noCause)
  #head = 0
  #count = 0

  constructor(choices: ReadonlyArray<number> = [], stepsPerSecond = stepsPerSecond_max) {
    const effectiveChoices = choices.filter((choice) => choice % choiceRange !== 0)
    const choiceByStep = new Map(effectiveChoices.map((choice) => [this.#stepOf(choice), choice]))
    this.#choices = [...choiceByStep.values()].sort((a, b) => a - b)
    this.#nextChoiceAt = this.#stepOf(this.#choices[0])
    this.#bound = stepsPerSecond
  }

  #stepOf(choice: number | undefined): number {
    return choice === undefined ? -1 : Math.floor(choice / choiceRange)
  }

  get timersArmed(): number {
    this.#sweep()
    return this.#soon.size + this.#later.size
  }

  /** Runs a simulator task at the given time, before tasks scheduled later for the same time. */
  at(time_us: number, task: Task): Timer {
    return this.#arm(time_us, task, undefined)
  }

  /** Adds a process's task to the run queue at the given time. */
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

  /** Drops every timer and queued task, and with them the fibers that wait. */
  discardWork(): void {
    this.#rebuild(() => false)
    this.#tasks.fill(undefined)
    this.#owners.fill(undefined)
    this.#count = 0
  }

  /** Puts a task at the end of the run queue. */
  enqueue(task: Work, owner: Owner, cause: number = this.cause): void {
    if (this.#count === this.#tasks.length) this.#grow()
    const i = (this.#head + this.#count++) & (this.#tasks.length - 1)
    this.#tasks[i] = task
    this.#owners[i] = owner
    this.#causes[i] = cause
  }

  /** Notes that an owner has died. The timers of all dead owners are removed in one pass before time advances. */
  ownerDied(): void {
    this.#hasDeadTimers = true
  }
  #sweep(): void {
    if (!this.#hasDeadTimers) return
    this.#hasDeadTimers = false
    this.#rebuild(({ owner }) => owner?.dead !== true)
  }

  /** Reschedules the timers of the matching owners after a clock changed its rate. */
  retime(concerns: (owner: Owner) => boolean, time_us: (timer: Timer) => number): void {
    this.#rebuild((timer) => {
      if (timer.owner !== undefined && concerns(timer.owner)) timer.time_us = Math.max(time_us(timer), this.now_us)
      return true
    })
  }

  /**
   * Synchronously runs all work up to and including `until_us`, or about `steps` steps of it. Returns false if work
   * remains. Throws Livelock.
   */
  run(until_us: number, steps = Infinity): boolean {
    this.#stop = this.steps + steps
    for (;;) {
      this.#drain()
      if (this.steps >= this.#stop) return false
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

  /** Makes `run` return after the current task. The order of the tasks stays the same. */
  interrupt(): void {
    this.#stop = 0
  }

  /** No timer is due before this time. */
  get nextTimer_us(): number {
    return this.#first()?.time_us ?? Infinity
  }

  #goTo(time_us: number): void {
    this.now_us = time_us
    if (time_us < this.#secondEnds_us) return
    this.#secondEnds_us = time_us - time_us % second_us + second_us
    this.#stepsThisSecond = 0
    this.#linesThisSecond = 0
    this.#messagesThisSecond = 0
    this.#sample = undefined
  }

  /** Counts an event. Throws Livelock into the calling task once the per-second limit is reached. */
  wroteLine(actor: string): void {
    if (++this.#linesThisSecond <= linesPerSecond_max - sampleSize) return
    this.#mayOverrun(actor, "lines", this.#linesThisSecond, linesPerSecond_max)
  }

  /** Like `wroteLine`, for a message. Lost messages count too. */
  sentMessage(actor: string): void {
    if (++this.#messagesThisSecond <= messagesPerSecond_max - sampleSize) return
    this.#mayOverrun(actor, "messages", this.#messagesThisSecond, messagesPerSecond_max)
  }

  #mayOverrun(actor: string, of: Livelock["of"], count: number, bound: number): void {
    this.#overrun ??= this.#nearBound(actor, of, count, bound)
    if (this.#overrun !== undefined) throw this.#overrun
  }

  #runWorld(timer: Timer): void {
    this.#step("world")
    this.cause = timer.cause
    timer.task()
    this.cause = noCause
  }

  #drain(): void {
    while (this.#count > 0 && this.steps < this.#stop) {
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
    const chosen = choice % choiceRange % this.#count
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

  #step(actor: string): void {
    this.steps++
    if (this.#overrun !== undefined) throw this.#overrun
    if (++this.#stepsThisSecond <= this.#bound - sampleSize) return
    const livelock = this.#nearBound(actor, "steps", this.#stepsThisSecond, this.#bound)
    if (livelock !== undefined) throw livelock
  }

  /** Samples the actor, and returns a Livelock once the limit is reached. */
  #nearBound(actor: string, of: Livelock["of"], count: number, bound: number): Livelock | undefined {
    const sample = (this.#sample ??= { steps: new Map(), lines: new Map(), messages: new Map() })[of]
    sample.set(actor, (sample.get(actor) ?? 0) + 1)
    if (count < bound) return undefined
    const running = [...sample].sort((a, b) => b[1] - a[1]).slice(0, 8).map(([name, n]) => `${name} × ${n}`)
    return new Livelock({ at_ms: Math.floor(this.now_us / 1_000), count, of, running })
  }

  #grow(): void {
    const size = this.#tasks.length
    const unroll = <A>(buffer: Array<A>, empty: A): Array<A> =>
      [...buffer.slice(this.#head), ...buffer.slice(0, this.#head), ...ring(size, empty)]
    this.#tasks = unroll<Work | undefined>(this.#tasks, undefined)
    this.#owners = unroll<Owner | undefined>(this.#owners, undefined)
    this.#causes = unroll(this.#causes, noCause)
    this.#head = 0
  }
}
