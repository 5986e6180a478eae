/**
 * A component of a scope as a lazily filled table. Local states are numbered when they first occur, and each event's
 * effect in a state is computed once, by the chart's own guards and assignments.
 */
import type { Component, LocalStep, EventValue, Step, View } from "#model/cluster/scope.ts"
import { CompiledChart, type Instance } from "#harness/checks/conformance/compile.ts"

/** The result of an event: the next local state, and the step, from which channels take their messages. */
export interface Taken {
  readonly next: number
  readonly step: Step
  /** The step exceeded the component's bound. */
  readonly cut: boolean
}

export class ComponentTable {
  readonly views: Array<View> = []
  readonly urgent: Array<boolean> = []
  readonly #instances: Array<Instance> = []
  readonly #ids = new Map<string, number>()
  readonly #chart: CompiledChart
  readonly #component: Component
  readonly name: string
  readonly initial: number
  readonly #events: Array<EventValue> = []
  readonly #eventIds = new Map<string, number>()

  constructor(name: string, component: Component) {
    this.name = name
    this.#component = component
    this.#chart = new CompiledChart(component.chart, component.limits === undefined ? {} : { limits: component.limits })
    const instance = this.#chart.start()
    for (const event of component.begins ?? []) {
      if (!this.#chart.step(instance, this.#withEnvelope(event, 0))) {
        throw new Error(`${name} rejects the scope's initial event ${JSON.stringify(event)}`)
      }
    }
    this.initial = this.#intern(this.#canonical(instance, 0))
  }

  get size(): number {
    return this.views.length
  }

  /** Numbers an event that another component sends. */
  event(value: EventValue): number {
    const key = keyOf(value)
    let id = this.#eventIds.get(key)
    if (id === undefined) {
      id = this.#events.length
      this.#eventIds.set(key, id)
      this.#events.push(value)
    }
    return id
  }
  eventOf(id: number): EventValue {
    return this.#events[id]!
  }

  localSteps(local: number): ReadonlyArray<LocalStep> {
    return this.#component.does?.(this.views[local]!) ?? []
  }

  /** Returns undefined if the chart rejects the event. */
  take(local: number, event: EventValue, after_ms = 0): Taken | undefined {
    const instance = { ...this.#instances[local]! }
    if (!this.#chart.step(instance, this.#withEnvelope(event, after_ms))) return undefined
    const emitted = [...this.#chart.outputs]
    const canonical = this.#canonical(instance, after_ms)
    const after: View = { state: canonical.configuration.value, context: canonical.context }
    const step = { event, before: this.views[local]!, after, emitted }
    if (this.#component.within?.(after) === false) return { next: -1, step, cut: true }
    return { next: this.#intern(canonical), step, cut: false }
  }

  /** The local state after `by_ms` have passed. */
  later(local: number, by_ms: number): number {
    return this.#intern(this.#canonical(this.#instances[local]!, by_ms))
  }

  /** The local state after a crash: by the chart's own transition, or else the initial state. -1 if that is cut. */
  crash(local: number): number {
    const taken = this.take(local, { type: "process.crashed", process: this.#actor, reason: "killed" })
    return taken === undefined ? this.#intern(this.#canonical(this.#chart.start(), 0)) : taken.next
  }

  get #actor(): string {
    return this.#component.actor ?? this.name
  }
  #withEnvelope(event: EventValue, clock_ms: number): EventValue {
    return { ...event, seq: 0, at_ms: clock_ms, clock_ms, actor: this.#actor,
      entity: this.#component.entity ?? this.name }
  }

  #canonical(instance: Instance, by_ms: number): Instance {
    const { instants = [], horizon_ms = Infinity, canonical } = this.#component
    let context = instance.context
    if (instants.length > 0) {
      context = { ...context }
      for (const field of instants) {
        const instant = context[field]
        if (typeof instant === "number") context[field] = Math.max(instant - by_ms, -horizon_ms)
      }
    }
    if (canonical !== undefined) context = canonical(context, instance.configuration.value)
    return { configuration: instance.configuration, context }
  }

  #intern(instance: Instance): number {
    const key = `${instance.configuration.id} ${keyOf(instance.context)}`
    let id = this.#ids.get(key)
    if (id === undefined) {
      id = this.views.length
      this.#ids.set(key, id)
      this.#instances.push(instance)
      const view = { state: instance.configuration.value, context: instance.context }
      this.views.push(view)
      this.urgent.push(this.#component.urgent?.(view) ?? false)
    }
    return id
  }
}

/** A key that includes Maps and Sets. It depends on the order in which the chart writes fields. */
export const keyOf = (value: unknown): string => JSON.stringify(value, (_key, inner) =>
  inner instanceof Map ? { map: [...inner] } : inner instanceof Set ? { set: [...inner] }
    : inner === undefined ? "undefined" : inner === Infinity ? "infinity" : inner)
