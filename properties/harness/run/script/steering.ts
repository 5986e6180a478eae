/**
 * Plays `steer` steps: it makes the components write in a given order, and decides their ties. It changes no rule of a
 * component. It delays syncs, scheduling cycles, requests and watch events, and it fails a delayed request that is in
 * the way of its own sender's turn.
 */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import type { Parts } from "#impl/cluster/options.ts"
import type { Slot } from "#impl/controllers/daemon-set/changes.ts"
import { victims } from "#impl/controllers/replica-set/ranking.ts"
import type { Request, ServerFrame } from "#impl/ports/api.ts"
import { best } from "#impl/scheduler/plugins.ts"
import { defaultQueueParts } from "#impl/scheduler/queue.ts"
import type { RequestGate } from "#impl/sim/network/request-gate.ts"
import type { World } from "#impl/sim/world.ts"
import { processes } from "#model/composition/mover.ts"
import type { Line } from "#model/events.ts"
import type { StepOf, Turn } from "#model/events/steps.ts"
import type { ApiObject } from "#model/kinds.ts"
import { isChange } from "#properties/framework/history.ts"
import { turnText } from "#harness/run/script/narration.ts"
import { ownerLabelOf } from "#harness/run/script/object-labels.ts"
import type { Ending } from "#harness/run/script/stage.ts"
import { type Attempt, type LabelOfNew, SteeredObjects } from "#harness/run/script/steered-objects.ts"

type Steer = StepOf<"steer">
type Crash = (process: string, restart_ms: number) => void

/** A turn that the caller takes itself. `take` gives the reason if it fails. */
export interface OwnTurn<Services = Client> extends Pick<Turn, "lacks"> {
  readonly do: "own"
  /** The component whose caches `lacks` is about. */
  readonly component?: string
  readonly take: Effect.Effect<string | undefined, never, Services>
}

interface Turns<Services = unknown> extends Pick<Steer, "ignoresLoad"> {
  readonly turns: ReadonlyArray<Turn | OwnTurn<Services>>
}

export interface Miss {
  readonly position: number
  readonly reason: string
}

/** For the replay of a user's design. */
interface Extension {
  readonly labelOf?: LabelOfNew
  /** True for a process whose requests are never held back. */
  readonly isFree?: (process: string) => boolean
  /** For a request that is no turn, and is held until `admitAllFor` all the same: the label of its object. */
  readonly heldFor?: (request: Request, process: string) => string | undefined
}

const componentOf = (turn: Turn | OwnTurn<unknown>): string => {
  if (turn.do === "own") return turn.component ?? "controller-manager"
  return turn.do === "bind" ? "scheduler" : "controller-manager"
}

/** Long enough for a commit to reach every cache. */
const tick_ms = 100
const restart_ms = 1_000
/** The scores that other workloads' pods can change. */
const loadPlugins: ReadonlyArray<string> = ["NodeResourcesFit", "NodeResourcesBalancedAllocation", "ImageLocality"]

/** The object whose sync takes the turn, if a controller's sync does. */
const syncOf = (turn: Turn | undefined): string | undefined => {
  if (turn?.do === "report") return turn.object
  return turn?.do === "create" || turn?.do === "scale" || turn?.do === "delete" ? ownerLabelOf(turn.object) : undefined
}

export class Steering {
  /** The override points through which it delays the components and breaks their ties. */
  readonly parts: Parts
  /** The label of an object that is synced or scheduled outside a turn. The requests that follow are still held. */
  released: string | undefined
  readonly #heldFor: NonNullable<Extension["heldFor"]>
  readonly #objects: SteeredObjects
  /** Without an `evict` turn, a drain is not steered. */
  readonly #hasEvictions: boolean
  readonly #isFreeProcess: (process: string) => boolean
  /** The components whose watches may be held. */
  readonly #components = new Set<string>(processes)
  #world!: World
  #crash!: Crash
  #gate!: RequestGate
  #isHolding = false
  #step: Turns | undefined
  /** The position of the current or next turn of the step. */
  #position = 0
  #turn: Turn | undefined
  #revision = 0
  /** By the position of a turn: the store's revision when it began. */
  #revisions: Array<number> = []
  /** What was tried in place of the current turn. */
  #instead: string | undefined
  #failures = 0

  constructor(
    steps: ReadonlyArray<Steer>,
    { heldFor = () => undefined, isFree = () => false, labelOf }: Extension = {}
  ) {
    this.#heldFor = heldFor
    this.#isFreeProcess = isFree
    this.#objects = new SteeredObjects(
      steps.flatMap(({ targets }) => targets),
      labelOf
    )
    this.#hasEvictions = steps.some(({ turns }) => turns.some((turn) => turn.do === "evict"))
    const maySync = (object: ApiObject): boolean =>
      this.#isFree(object) || this.#objects.labelOf(object) === syncOf(this.#turn)
    this.parts = {
      deployment: { maySync },
      statefulSet: { maySync },
      daemonSet: { maySync, order: (slots) => slots.toSorted((a, b) => this.#slotRank(a) - this.#slotRank(b)) },
      replicaSet: {
        maySync,
        victims: (pods, related, count, now_ms) => victims(pods, related, count, now_ms, this.#victimOrder(pods))
      },
      scheduler: {
        queue: { ...defaultQueueParts, mayPop: (pod) => this.#isFree(pod) || this.#bindingOf(pod) !== undefined },
        best: (plugins, pod, feasible, snapshot) => {
          const highest = best(plugins, pod, feasible, snapshot)
          const others = plugins.filter(({ name }) => !loadPlugins.includes(name))
          const tied =
            this.#step?.ignoresLoad === true ? [...highest, ...best(others, pod, feasible, snapshot)] : highest
          const chosen = tied.find(({ name }) => name === this.#bindingOf(pod.pod)?.node)
          return chosen === undefined ? highest : [chosen]
        }
      }
    }
  }

  attachTo(world: World, crash: Crash): void {
    this.#crash = crash
    this.#world = world
    this.#gate = world.gateRequests(
      (request, process) =>
        this.#isHolding && (this.#attemptOf(request, process) ?? this.#heldFor(request, process)) !== undefined
    )
  }

  onEvent({ event }: Line): void {
    if (!isChange(event)) return
    this.#revision = event.revision
    this.#objects.onChange(event.object as ApiObject, event.type)
    // No further sync may begin on the strength of a turn that is over.
    if (this.#turn !== undefined && this.#objects.shows(this.#turn)) this.#turn = undefined
  }

  /** From now on the targets' components act only in their turns. */
  hold(): void {
    this.#isHolding = true
  }

  release(): void {
    this.#isHolding = false
    this.#step = undefined
    this.#holdWatches()
    for (const request of this.#gate.held) request.release()
  }

  /** Undefined for an object that is not steered. */
  labelOf(uid: string): string | undefined {
    return this.#objects.labelOf({ metadata: { uid } })
  }

  /** Sends on the requests that are about this object. */
  admitAllFor(label: string): void {
    for (const held of this.#gate.held) {
      const { process, request } = held
      if ((this.#attemptOf(request, process)?.turn.object ?? this.#heldFor(request, process)) === label) held.release()
    }
  }

  /** A turn that does not happen within `limit_ms` ends the steering, and leaves the run inconclusive. */
  follow(step: Steer, limit_ms: number): Effect.Effect<Ending> {
    return Effect.map(this.followTurns<never>(step, limit_ms), (miss): Ending => {
      if (miss === undefined) {
        return { outcome: "ok", ...(this.#failures > 0 && { message: `failed requests: ${this.#failures}` }) }
      }
      const turn = `turn ${miss.position + 1}, in which ${turnText(step.turns[miss.position]!)}`
      const message = `the simulator did not take ${turn}${this.#insteadText}`
      return { outcome: "unsettled", message, unexercised: message }
    })
  }

  /** The first turn that is missed ends the steering. */
  followTurns<Services>(step: Turns<Services>, limit_ms: number): Effect.Effect<Miss | undefined, never, Services> {
    return Effect.gen({ self: this }, function* () {
      this.hold()
      this.#step = step
      for (const turn of step.turns) this.#components.add(componentOf(turn))
      this.#revisions = []
      this.#failures = 0
      for (const [position, turn] of step.turns.entries()) {
        this.#position = position
        this.#revisions[position] = this.#revision
        this.#holdWatches()
        yield* Effect.sleep(tick_ms)
        const reason = yield* turn.do === "own" ? turn.take : this.#takeOrExplain(turn, limit_ms)
        if (reason === undefined) continue
        this.release()
        return { position, reason }
      }
      this.#step = undefined
      this.#holdWatches()
      return undefined
    })
  }

  get #insteadText(): string {
    return this.#instead === undefined ? "" : `; instead, ${this.#instead}`
  }

  #takeOrExplain(turn: Turn, limit_ms: number): Effect.Effect<string | undefined> {
    const taken = turn.do === "crash" ? this.restart(`${turn.object}/0`) : this.#take(turn, limit_ms)
    return Effect.map(taken, (isTaken) =>
      isTaken ? undefined : `it does not happen that ${turnText(turn)}${this.#insteadText}`
    )
  }

  /** The requests that the process has had to hold back end with it. */
  restart(process: string): Effect.Effect<boolean> {
    this.#crash(process, restart_ms)
    for (const request of this.#gate.held.filter((held) => held.process === process)) request.fail()
    return Effect.as(Effect.sleep(2 * restart_ms), true)
  }

  #take(turn: Turn, limit_ms: number): Effect.Effect<boolean> {
    return Effect.gen({ self: this }, function* () {
      this.#instead = undefined
      for (let waited_ms = 0; !this.#objects.shows(turn) && waited_ms < limit_ms; waited_ms += tick_ms) {
        this.#turn = turn
        this.#admit(turn)
        yield* Effect.sleep(tick_ms)
      }
      this.#turn = undefined
      return this.#objects.shows(turn)
    })
  }

  /** Sends on one request that takes the turn. Without one, it clears the way for a new attempt. */
  #admit(turn: Turn): void {
    const attempts = this.#gate.held
      .map((held) => ({ held, attempt: this.#attemptOf(held.request, held.process) }))
      .filter(({ attempt, held }) => attempt !== undefined || this.#heldFor(held.request, held.process) === undefined)
    const wanted = attempts.find(({ attempt }) => attempt === undefined || this.#objects.takes(attempt, turn))
    if (wanted !== undefined) return wanted.held.release()
    const sender = this.#objects.senderOf(turn) ?? syncOf(turn)
    for (const { attempt, held } of attempts.filter((other) => other.attempt!.sender === sender)) {
      this.#instead = turnText(attempt!.turn)
      this.#failures++
      held.fail()
    }
  }

  #attemptOf(request: Request, process: string): Attempt | undefined {
    const attempt = this.#objects.attemptOf(request, process)
    const isSteered = attempt?.turn.do === "evict" ? this.#hasEvictions : !process.startsWith("user/")
    return isSteered && !this.#isFreeProcess(process) ? attempt : undefined
  }

  #isFree(object: ApiObject): boolean {
    const label = this.#objects.labelOf(object)
    return !this.#isHolding || label === undefined || label === this.released
  }

  #bindingOf(pod: ApiObject): Turn | undefined {
    return this.#turn?.do === "bind" && this.#turn.object === this.#objects.labelOf(pod) ? this.#turn : undefined
  }

  /** A DaemonSet's sync begins with the node that the turn is about. */
  #slotRank({ node, pods }: Slot): number {
    const isOfTurn = node === this.#turn?.node || pods.some((pod) => this.#objects.labelOf(pod) === this.#turn?.object)
    return this.#turn !== undefined && isOfTurn ? 0 : 1
  }

  /** Of the pods that tie, the one with the earliest turn is deleted first. */
  #victimOrder(pods: ReadonlyArray<ApiObject>): ReadonlyArray<string> {
    const turns = this.#step?.turns.slice(this.#position).filter((turn): turn is Turn => turn.do === "delete") ?? []
    return turns.flatMap((turn) => pods.find((pod) => this.#objects.labelOf(pod) === turn.object)?.metadata.uid ?? [])
  }

  /** Withholds from each process the events that one of its later turns must not have observed. */
  #holdWatches(): void {
    const later = this.#step?.turns.slice(this.#position) ?? []
    for (const component of this.#components) {
      const limits = new Map<string, number>()
      for (const { lacks = {} } of later.filter((turn) => componentOf(turn) === component)) {
        for (const [resource, number] of Object.entries(lacks)) {
          const revision = this.#revisions[number - 1]
          if (revision === undefined) continue
          limits.set(`watch ${resource}`, Math.min(revision, limits.get(`watch ${resource}`) ?? revision))
        }
      }
      const isHeld = (sent: object, kind: string): boolean => {
        const frame = sent as ServerFrame
        if (!limits.has(kind) || frame.type !== "event" || frame.event.type === "ERROR") return false
        const { event } = frame
        return (
          Number(event.type === "BOOKMARK" ? event.resourceVersion : event.object.metadata.resourceVersion) >
          limits.get(kind)!
        )
      }
      this.#world.holdFrames(component, limits.size === 0 ? undefined : isHeld)
    }
  }
}
