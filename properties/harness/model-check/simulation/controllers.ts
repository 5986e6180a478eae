/**
 * Runs the controllers of a design as processes of the controller framework. Each process has informers for what its
 * controllers read, and a work queue of their subjects. A reconcile takes one step of one chart.
 */
import type { Hosted } from "#impl/controller/custom.ts"
import { defineController, type ReconcileContext, type ReconcileResult } from "#impl/controller/custom/definition.ts"
import { type Cache, type Key, type Requests, textOfKey } from "#impl/controller/custom/requests.ts"
import type { ChartOutcome, ChartStep } from "#model/composition/chart-step.ts"
import type { Mover, Observed } from "#model/composition/mover.ts"
import type { Stored } from "#model/composition/requests.ts"
import type { RuleScope } from "#model/composition/scope.ts"
import { isDrained } from "#model/controllers/disruption/steps.ts"
import type { OpenObject } from "#model/kinds/catalogue.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive } from "#model/pod/phase.ts"
import { groupBy } from "#properties/framework/group-by.ts"
import { kindOf } from "#properties/harness/engine/search/composition/reads.ts"
import { observedFrom } from "#properties/harness/model-check/simulation/committed.ts"
import { apiResourceOf, asDesigned, isOfScope } from "#properties/harness/model-check/simulation/objects.ts"
import { type Response, send, type Sender } from "#properties/harness/model-check/simulation/requests.ts"
import { hasMover } from "#properties/harness/model-check/simulation/topology.ts"

export interface Offer {
  readonly mover: Mover
  readonly subject: Stored
  readonly step: ChartStep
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
  /** False until the objects of the first state exist. */
  readonly hasBegun: boolean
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
  cacheChanges: number
}

interface Memory {
  /** By mover and uid. */
  readonly charts: Map<string, object>
  readonly paces: Map<string, Pace>
  steps: number
}

const workers = 4
const pause_max_ms = 2_000 // ASSUMED: a chart that never rests then still makes a run of minutes short.
const retry_max_ms = 16_000 // ASSUMED: well below the time after which a cluster counts as quiescent.

const drainSteps = (objects: Observed, pod: Pod): ReadonlyArray<ChartStep> => {
  if (!isActive(pod) || !isDrained(objects, pod)) return []
  const after: ChartStep["after"] = ({ type }) =>
    type === "accepted" ? { memory: {}, says: `it evicts ${pod.metadata.name}` } : undefined
  return [{ event: "drain", request: { type: "evict", target: pod }, after }]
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
  #cacheChanges = 0
  #enqueue: ((keys: (cache: Cache) => ReadonlyArray<Key>) => void) | undefined

  constructor(name: string, movers: ReadonlyArray<Mover>, host: Host) {
    this.name = name
    this.#movers = movers
    this.#host = host
    const resources = new Set([...movers.map(({ of }) => of), ...host.needs.of(`watched by ${name}`)])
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
      memory: () => ({ charts: new Map(), paces: new Map(), steps: 0 }),
      *reconcile(key, context) {
        return yield* take(key, context)
      }
    })
    this.hosted = { controller, threw: (error) => host.onError(error), started: (enqueue) => (this.#enqueue = enqueue) }
  }

  /** Has every subject reconciled. */
  wake(): void {
    this.#enqueue?.((cache) => this.#keysIn(cache))
  }

  #keysIn(cache: Cache): ReadonlyArray<Key> {
    const subjects = this.#movers.flatMap(({ of }) => cache.list(apiResourceOf(of)).filter(isOfScope))
    return subjects.map(({ metadata }) => metadata)
  }

  #observed(cache: Cache): Observed {
    const { needs } = this.#host
    return observedFrom((resource) => {
      if (kindOf(resource) === "Machine") return []
      if (!this.watched.includes(apiResourceOf(resource))) needs.require(`watched by ${this.name}`, resource)
      const cached = cache.list(apiResourceOf(resource)).filter(isOfScope)
      return cached.map((object) => asDesigned(object, needs.of("served")))
    })
  }

  #offersFor(key: Key, { cache, memory }: ReconcileContext<Memory>): ReadonlyArray<Offer> {
    const objects = this.#observed(cache)
    return this.#movers.flatMap((mover) => {
      const subject: Stored | undefined = Reflect.get(objects, mover.of).named(textOfKey(key))
      if (subject === undefined) return []
      const remembered = memory.charts.get(chartKey(mover, subject)) ?? mover.initialMemory!
      const hasEffect = ({ after, request }: ChartStep): boolean =>
        request !== undefined || !equal(after({ type: "accepted" })!.memory, remembered)
      const steps = mover.chartSteps!(objects, subject as never, remembered).filter(hasEffect)
      return steps.map((step) => ({ mover, subject, step }))
    })
  }

  *#reconcile(key: Key, context: ReconcileContext<Memory>): Requests<ReconcileResult | void> {
    const host = this.#host
    if (host.chooser !== undefined) {
      // The charts get no event before the scope's objects exist.
      const chosen = host.hasBegun ? host.chooser(this.#offersFor(key, context)) : undefined
      if (chosen !== undefined) yield* this.#take(chosen, context)
      return
    }
    const { paces } = context.memory
    const pause_ms = Math.min(pause_max_ms, Math.ceil((1 + host.random(20)) * (1 + context.memory.steps / 20) ** 2))
    const fresh = { notBefore_ms: context.now_ms() + pause_ms, attempts: 0, first: 0, cacheChanges: -1 }
    const pace = paces.get(textOfKey(key)) ?? fresh
    paces.set(textOfKey(key), pace)
    if (context.now_ms() < pace.notBefore_ms) return { requeueAfter_ms: pace.notBefore_ms - context.now_ms() }
    const offers = this.#offersFor(key, context)
    if (offers.length === 0) return
    if (pace.cacheChanges !== this.#cacheChanges) {
      Object.assign(pace, { attempts: 0, first: host.random(offers.length), cacheChanges: this.#cacheChanges })
    }
    // Each offer gets its turn, because a request may be refused or change nothing.
    const changesMemory = yield* this.#take(offers[(pace.first + pace.attempts++) % offers.length]!, context)
    if (changesMemory) pace.cacheChanges = -1
    context.memory.steps++
    pace.notBefore_ms = context.now_ms() + pause_ms
    const rounds = changesMemory ? 0 : Math.floor(pace.attempts / offers.length)
    return { requeueAfter_ms: Math.min(retry_max_ms, pause_ms * 4 ** rounds) }
  }

  /** Returns true if the memory has changed. After a failed request the chart keeps its state, and may try again. */
  *#take(offer: Offer, { client, memory }: ReconcileContext<Memory>): Requests<boolean> {
    const { mover, step, subject } = offer
    const { isTerminating, needs, uidOf } = this.#host
    const sender = { client, isTerminating, needs, uidOf }
    this.#host.onSend(offer)
    const response: Response = step.request === undefined ? { type: "accepted" } : yield* send(sender, step.request)
    const outcome = response.type === "failed" || response.type === "invalid" ? undefined : step.after(response)
    const remembered = memory.charts.get(chartKey(mover, subject)) ?? mover.initialMemory
    const changesMemory = outcome !== undefined && !equal(outcome.memory, remembered)
    if (changesMemory) memory.charts.set(chartKey(mover, subject), outcome.memory)
    this.#host.onStep({ ...offer, response, outcome, changesMemory })
    return changesMemory
  }
}

const chartKey = (mover: Mover, subject: Stored): string => `${mover.name} ${subject.metadata.uid}`

export const processesOf = (scope: RuleScope, host: Host): ReadonlyArray<DesignProcess> => {
  const byProcess = groupBy(hostedMoversOf(scope), ({ process }) => controllerNameOf(process!))
  return Array.from(byProcess, ([name, movers]) => new DesignProcess(name, movers, host))
}
