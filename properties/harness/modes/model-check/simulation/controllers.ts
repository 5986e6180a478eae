/**
 * Runs the controllers of a design as processes of the controller framework. Each process has informers for what its
 * controllers read, and a work queue of their subjects. A reconcile takes one step of one chart. Every change
 * enqueues every subject, but a controller with declared watches takes no step for a subject for which it is waiting.
 */
import type { Hosted } from "#impl/controller/custom.ts"
import { defineController, type ReconcileContext, type ReconcileResult } from "#impl/controller/custom/definition.ts"
import { type Cache, type Key, type Requests, textOfKey } from "#impl/controller/custom/requests.ts"
import type { ChartOutcome, ChartStep } from "#model/composition/chart-step.ts"
import type { Mover, Observed } from "#model/composition/mover.ts"
import type { Stored } from "#model/composition/requests.ts"
import type { RuleScope } from "#model/composition/scope.ts"
import { isDrained } from "#model/controllers/disruption/steps.ts"
import type { ChartMemory } from "#model/composition/design/chart-steps.ts"
import { waitEvent } from "#model/composition/design/declared-watches.ts"
import type { OpenObject } from "#model/kinds/catalogue.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive } from "#model/pod/phase.ts"
import { kindOf, resourceOf } from "#harness/model-check/explore/composition/reads.ts"
import { observedFrom } from "#harness/modes/model-check/simulation/committed.ts"
import { apiResourceOf, asDesigned, isOfScope } from "#harness/modes/model-check/simulation/objects.ts"
import { type Response, send, type Sender } from "#harness/modes/model-check/simulation/requests.ts"
import { hasMover } from "#harness/modes/model-check/simulation/topology.ts"

export interface Offer {
  readonly mover: Mover
  readonly subject: Stored
  readonly step: ChartStep
  /** By resource: the cached objects that the controller has read. */
  readonly read: ReadonlyMap<string, ReadonlyArray<Stored>>
}

export interface Taken extends Offer {
  readonly response: Response
  /** Undefined if the chart has kept its state. */
  readonly outcome: ChartOutcome | undefined
  readonly changesMemory: boolean
}

/** What the processes share with the run. */
export interface Host extends Omit<Sender, "client"> {
  readonly definitions: ReadonlyArray<object>
  /** False while a process has to wait with its next step. */
  readonly mayStep: boolean
  /** False while a delay has to go on, because the scope assumes that it outlasts the caches' lag. */
  readonly mayEndDelay: boolean
  /** By the key of a chart: when its last delay ends. The cluster is not quiescent before that. */
  readonly awaited: Map<string, number>
  /** While it is set, a process takes only the steps that it chooses. */
  chooser: ((offers: ReadonlyArray<Offer>) => Offer | undefined) | undefined
  /** A whole number below the bound. */
  random(bound: number): number
  onSend(offer: Offer): void
  onStep(taken: Taken): void
  onError(error: unknown): void
}

/** How a key's steps are spaced. The pauses grow with the steps of the process. */
interface Pace {
  notBefore_ms: number
  /** The steps since a cache or the key's memory last changed, and the offer with which they began. */
  attempts: number
  first: number
  /** How many of the last attempts have had a response that the chart took, without a change of its memory. */
  fruitless: number
  cacheChanges: number
}

interface Memory {
  /** By mover and uid. */
  readonly charts: Map<string, object>
  /** By the key of a chart and the event of a delay: when that ends. */
  readonly delayEnds: Map<string, number>
  readonly paces: Map<string, Pace>
  steps: number
}

interface Offers {
  readonly offers: ReadonlyArray<Offer>
  /** The steps with which the controllers would begin to wait, once they have nothing else to do. */
  readonly waitOffers: ReadonlyArray<Offer>
  /** The time until the next delay ends. */
  readonly wait_ms: number
}

const workers = 4
const poll_ms = 60
const pause_max_ms = 2_000 // ASSUMED: a chart that never rests then still makes a run of minutes short.
const retry_max_ms = 16_000 // ASSUMED: well below the time after which a cluster counts as quiescent.

const drainSteps = (objects: Observed, pod: Pod): ReadonlyArray<ChartStep> => {
  if (!isActive(pod) || !isDrained(objects, pod)) return []
  const sent = { memory: {}, says: `it evicts ${pod.metadata.name}` }
  const after: ChartStep["after"] = ({ type }) => (type === "accepted" ? sent : undefined)
  return [{ event: "drain", request: { type: "evict", target: pod }, sent, after }]
}

/** The user's controllers, and the drain, for which the simulator has no component. */
export const hostedMoversOf = (scope: RuleScope): ReadonlyArray<Mover> => {
  const own = scope.movers.filter(({ chartSteps }) => chartSteps !== undefined)
  const drain = { name: "the drain", process: "drain", of: "pods", initialMemory: {}, syncs: () => [] } as const
  return hasMover(scope, drain.name) ? [...own, { ...drain, chartSteps: drainSteps }] : own
}

/** The framework needs a DNS label. */
export const controllerNameOf = (process: string): string => {
  const words = process.toLowerCase().match(/[a-z0-9]+/g) ?? []
  const name = words.join("-").slice(0, 40).replace(/-$/, "")
  return /^[a-z]/.test(name) ? name : ["design", name].filter(Boolean).join("-")
}

export class DesignProcess {
  readonly name: string
  readonly hosted: Hosted
  /** The resources of its informers, by their names in the API. */
  readonly watched: ReadonlyArray<string>
  readonly #movers: ReadonlyArray<Mover>
  readonly #host: Host
  /** By the key of a chart: the step with which its controller has begun to wait. */
  readonly #waiting = new Map<string, Offer>()
  #cacheChanges = 0
  #enqueue: ((keys: (cache: Cache) => ReadonlyArray<Key>) => void) | undefined

  constructor(name: string, movers: ReadonlyArray<Mover>, host: Host) {
    this.name = name
    this.#movers = movers
    this.#host = host
    const declared = movers.flatMap(({ of, wakeUps }) => wakeUps?.resources ?? of)
    const resources = new Set([...declared, ...host.needs.of(`watched by ${name}`)])
    this.watched = Array.from(resources, apiResourceOf)
    // The events of a subject may depend on any object.
    const onChange = (object: OpenObject, cache: Cache): ReadonlyArray<Key> => {
      if (!isOfScope(object)) return []
      this.#cacheChanges++
      return this.#keysIn(cache)
    }
    const take = this.#reconcile.bind(this)
    const controller = defineController<Memory>({
      name,
      definitions: host.definitions,
      for: this.watched[0]!,
      watches: Object.fromEntries(this.watched.map((resource) => [resource, onChange])),
      workers,
      memory: () => {
        this.#waiting.clear()
        return { charts: new Map(), delayEnds: new Map(), paces: new Map(), steps: 0 }
      },
      *reconcile(key, context) {
        return yield* take(key, context)
      }
    })
    this.hosted = {
      controller,
      threw: (error) => host.onError(error),
      started: (enqueue) => (this.#enqueue = enqueue),
      ...(movers.some(({ wakeUps }) => wakeUps) && { changed: (before, after) => this.#endWaits(before, after) })
    }
  }

  /** Has every subject reconciled. It does not end a controller's wait. */
  wake(): void {
    this.#enqueue?.((cache) => this.#keysIn(cache))
  }

  /** Called in the middle of an informer's work, so it must not throw. */
  #endWaits(cachedBefore: OpenObject | undefined, cachedAfter: OpenObject | undefined): void {
    if (this.#waiting.size === 0 || !isOfScope((cachedAfter ?? cachedBefore)!)) return
    const served = this.#host.needs.of("served")
    const before = cachedBefore && asDesigned(cachedBefore, served)
    const after = cachedAfter && asDesigned(cachedAfter, served)
    const change = { resource: resourceOf((after ?? before)!), before, after }
    try {
      for (const [key, { mover, subject }] of this.#waiting) {
        if (mover.wakeUps!.wakes(change, subject)) this.#waiting.delete(key)
      }
    } catch (error) {
      this.#host.onError(error)
    }
  }

  #keysIn(cache: Cache): ReadonlyArray<Key> {
    const subjects = this.#movers.flatMap(({ of }) => cache.list(apiResourceOf(of)).filter(isOfScope))
    return subjects.map(({ metadata }) => metadata)
  }

  #observed(cache: Cache, read: Map<string, ReadonlyArray<Stored>>): Observed {
    const { needs } = this.#host
    return observedFrom((resource) => {
      if (kindOf(resource) === "Machine") return []
      if (!this.watched.includes(apiResourceOf(resource))) needs.require(`watched by ${this.name}`, resource)
      const cached = cache.list(apiResourceOf(resource)).filter(isOfScope)
      read.set(
        resource,
        cached.map((object) => asDesigned(object, needs.of("served")))
      )
      return read.get(resource)!
    })
  }

  /** The time until the step's delay ends. A delay begins with the first reconcile that finds it in the memory. */
  #remaining_ms({ mover, step, subject }: Offer, { memory, now_ms }: ReconcileContext<Memory>): number {
    if (step.delay === undefined) return 0
    const remaining_ms = memory.delayEnds.get(delayKey(mover, subject, step.delay.event))! - now_ms()
    return remaining_ms <= 0 && !this.#host.mayEndDelay ? 1_000 : remaining_ms
  }

  #offersFor(key: Key, context: ReconcileContext<Memory>): Offers {
    const { cache, memory, now_ms } = context
    const read = new Map<string, ReadonlyArray<Stored>>()
    const objects = this.#observed(cache, read)
    const waitOffers: Array<Offer> = []
    const all = this.#movers.flatMap((mover) => {
      const subject: Stored | undefined = Reflect.get(objects, mover.of).named(textOfKey(key))
      if (subject === undefined) return []
      // In the search a commit wakes a controller at once, so a step of its path may precede the watch event.
      if (this.#host.chooser === undefined && this.#waiting.has(chartKey(mover, subject))) return []
      const remembered = (memory.charts.get(chartKey(mover, subject)) ?? mover.initialMemory!) as ChartMemory
      for (const { duration_ms, event } of remembered.delays ?? []) {
        const id = delayKey(mover, subject, event)
        if (!memory.delayEnds.has(id)) memory.delayEnds.set(id, now_ms() + duration_ms)
      }
      const hasEffect = ({ request, sent }: ChartStep): boolean =>
        request !== undefined || !equal(sent!.memory, remembered)
      const steps = mover.chartSteps!(objects, subject as never, remembered).filter(hasEffect)
      // Only the response to a request shows whether its step has an effect.
      const mayBeDone = steps.every(({ request }) => request !== undefined)
      const waitStep = mayBeDone ? mover.wakeUps?.waitStep(objects, subject, remembered) : undefined
      if (waitStep !== undefined) waitOffers.push({ mover, subject, step: waitStep, read })
      return steps.map((step) => ({ mover, subject, step, read }))
    })
    const waits = all.map((offer) => this.#remaining_ms(offer, context)).filter((wait_ms) => wait_ms > 0)
    const awaitedKey = `${this.name} ${textOfKey(key)}`
    if (waits.length > 0) this.#host.awaited.set(awaitedKey, now_ms() + Math.max(...waits))
    else this.#host.awaited.delete(awaitedKey)
    const offers = all.filter((offer) => this.#remaining_ms(offer, context) <= 0)
    return { offers, waitOffers, wait_ms: Math.min(...waits) }
  }

  *#reconcile(key: Key, context: ReconcileContext<Memory>): Requests<ReconcileResult | void> {
    const host = this.#host
    // The charts get no event before the scope's objects exist.
    if (!host.hasBegun) return
    if (host.chooser !== undefined) {
      const { offers, wait_ms, waitOffers } = this.#offersFor(key, context)
      const chosen = host.chooser([...offers, ...waitOffers])
      if (chosen === undefined) return requeued(wait_ms)
      yield* this.#take(chosen, context)
      // The next reconcile begins the step's delays.
      return { requeueAfter_ms: 1 }
    }
    const { paces } = context.memory
    const pause_ms = Math.min(pause_max_ms, Math.ceil((1 + host.random(20)) * (1 + context.memory.steps / 20) ** 2))
    const fresh = { notBefore_ms: context.now_ms() + pause_ms, attempts: 0, first: 0, fruitless: 0, cacheChanges: -1 }
    const pace = paces.get(textOfKey(key)) ?? fresh
    paces.set(textOfKey(key), pace)
    if (context.now_ms() < pace.notBefore_ms) return { requeueAfter_ms: pace.notBefore_ms - context.now_ms() }
    const { offers, wait_ms, waitOffers } = this.#offersFor(key, context)
    // The first round of the offers may have had effects that the caches do not show yet.
    const isFruitless = pace.cacheChanges === this.#cacheChanges && pace.fruitless >= 2 * offers.length
    const waitOffer = waitOffers.find(({ mover }) => isFruitless || offers.every((offer) => offer.mover !== mover))
    if (offers.length === 0 && waitOffer === undefined) return requeued(wait_ms)
    if (!host.mayStep) return { requeueAfter_ms: poll_ms + host.random(poll_ms) }
    if (waitOffer !== undefined) {
      yield* this.#take(waitOffer, context)
      return { requeueAfter_ms: 1 }
    }
    if (pace.cacheChanges !== this.#cacheChanges) {
      const first = host.random(offers.length)
      Object.assign(pace, { attempts: 0, first, fruitless: 0, cacheChanges: this.#cacheChanges })
    }
    // Each offer gets its turn, because a request may be refused or change nothing.
    const offer = offers[(pace.first + pace.attempts++) % offers.length]!
    const { changesMemory, outcome } = yield* this.#take(offer, context)
    pace.fruitless = outcome === undefined ? 0 : pace.fruitless + 1
    if (changesMemory) pace.cacheChanges = -1
    context.memory.steps++
    pace.notBefore_ms = context.now_ms() + pause_ms
    const rounds = changesMemory ? 0 : Math.floor(pace.attempts / offers.length)
    return { requeueAfter_ms: Math.min(retry_max_ms, pause_ms * 4 ** rounds, Math.ceil(wait_ms)) }
  }

  /** After a failed request the chart keeps its state, and may try again. */
  *#take(offer: Offer, { client, memory }: ReconcileContext<Memory>): Requests<Taken> {
    const { mover, step, subject } = offer
    const { hasBegun, needs, uidOf } = this.#host
    const sender = { client, hasBegun, needs, uidOf }
    if (step.request?.type === "bind") needs.noteBindingBy(mover.name)
    if (step.event === waitEvent) this.#waiting.set(chartKey(mover, subject), offer)
    else this.#waiting.delete(chartKey(mover, subject))
    this.#host.onSend(offer)
    const response: Response = step.request === undefined ? { type: "accepted" } : yield* send(sender, step.request)
    const outcome = outcomeOf(step, response)
    for (const event of outcome?.started ?? []) memory.delayEnds.delete(delayKey(mover, subject, event))
    const remembered = memory.charts.get(chartKey(mover, subject)) ?? mover.initialMemory
    const changesMemory = outcome !== undefined && !equal(outcome.memory, remembered)
    if (changesMemory) memory.charts.set(chartKey(mover, subject), outcome.memory)
    const taken = { ...offer, response, outcome, changesMemory }
    this.#host.onStep(taken)
    return taken
  }
}

const chartKey = (mover: Mover, subject: Stored): string => `${mover.name} ${subject.metadata.uid}`

const delayKey = (mover: Mover, subject: Stored, event: string): string => `${chartKey(mover, subject)} ${event}`

const requeued = (wait_ms: number): ReconcileResult | undefined =>
  wait_ms === Infinity ? undefined : { requeueAfter_ms: Math.ceil(wait_ms) }

const outcomeOf = (step: ChartStep, response: Response): ChartOutcome | undefined => {
  if (response.type === "failed" || response.type === "invalid") return undefined
  return step.after(response.type === "refused" ? { type: "refused" } : response)
}

export const processesOf = (scope: RuleScope, host: Host): ReadonlyArray<DesignProcess> => {
  const byProcess = Map.groupBy(hostedMoversOf(scope), ({ process }) => controllerNameOf(process!))
  return Array.from(byProcess, ([name, movers]) => new DesignProcess(name, movers, host))
}
