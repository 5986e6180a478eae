/** What the declarations of all four kinds share: their subjects, the context of their callbacks, and their needs. */
import { Event, type Line } from "#model/events.ts"
import type { Assumptions, Disturbance } from "#model/events/assumptions.ts"
import type { ApiObject } from "#model/kinds.ts"
import { builtInKind, type CustomResource, isOpenResource, type OpenObject } from "#model/kinds/catalogue.ts"
import type { StoredResource } from "#model/kinds/stored.ts"
import { type AnyObjects, type KeptResource, keptResources } from "#model/observed.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { type Need, sourceOf } from "#properties/framework/required-events.ts"
import { type History, isChange, type Part } from "#properties/framework/history.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"
import type { Exemption, Invariants, Named } from "#properties/framework/property/kinds.ts"
import { Reads } from "#properties/framework/property/reads.ts"
import { type Traits, traitsOf } from "#properties/framework/property/traits.ts"

export type EventType = Event["type"]
type Events = { readonly [E in Event as E["type"]]: E }
export interface LineOf<Type extends EventType> extends Omit<Line, "event"> {
  readonly event: Events[Type]
}

/** A table, because the compiler looks a key up much faster than it evaluates a conditional type for every event. */
type Subjects = Events & {
  readonly [R in KeptResource as R | `${R}.${"created" | "updated" | "deleted"}`]: AnyObjects[R]
} & {
  readonly [R in OpenResource as R | `${R}.${"created" | "updated" | "deleted"}`]: OpenObject
} & { readonly [resource: CustomResource]: OpenObject }
type OpenResource = Exclude<StoredResource, KeptResource>
export type { OpenObject }

/** Every version of the objects of a resource ("pods"), one sort of change ("pods.updated"), or an event type. */
export type Each = keyof Subjects

/** A resource whose objects the history keeps. */
export type ObjectResource = KeptResource | OpenResource | CustomResource

/** The object or the event that callbacks receive. */
export type Subject<E extends Each> = Subjects[E]

/** The second argument of every callback. */
export interface Context {
  readonly history: History
  /** The committed objects: `history.now`. */
  readonly now: History["now"]
  /** The simulated time. */
  readonly at_ms: number
  /**
   * The latest earlier event of a type listed in `recalls`, since its actor last started. `entity` and `actor` default
   * to those of the current event.
   */
  readonly last: <Type extends EventType>(type: Type, entity?: string, actor?: string) => LineOf<Type> | undefined
}
/** The context of a callback that is called for one event. */
export interface EventContext<E extends Each> extends Context {
  /** The event with its entry in the trace. */
  readonly line: Line
  /** The process that recorded the event. */
  readonly actor: string
  /** What the event is about. */
  readonly entity: string
  /** The object before an update. */
  readonly previous: E extends `${string}.updated` ? Subject<E> : Subject<E> | undefined
}

/** `when` returns true while the exemption applies, or the simulated time until which it applies. */
export interface Unless<S, C extends Context = Context> extends Exemption {
  readonly when: (subject: S, context: C) => boolean | number
}

export interface Declaration extends Traits {
  /** A stable identifier, for `--only` and the reports. */
  readonly id: string
  /** The property as one sentence. */
  readonly says: string
  readonly invariants?: Invariants
  readonly aliases?: ReadonlyArray<string>
  /** The kinds and sources that callbacks read beside `each`. An input that lacks one skips the property. */
  readonly needs?: ReadonlyArray<Need>
  /** Kinds that callbacks read and can do without. */
  readonly optional?: ReadonlyArray<Need>
  /** The event types that callbacks pass to `last`. */
  readonly recalls?: ReadonlyArray<EventType>
  /** Events after which `last` forgets their entity. Name them if entities are short-lived, as requests are. */
  readonly forgetsAt?: ReadonlyArray<EventType>
  /** The parts that callbacks get from `history.part`. */
  readonly uses?: ReadonlyArray<new (moment: Moment, history: History) => Part>
  /** True if it holds only in simulated runs. */
  readonly isOurs?: true
  /** True if the verdict may be "held" although no run exercised this property. */
  readonly isOptional?: true
  /** The faults that may happen, and what the user never does. Other runs are not judged. */
  readonly assume?: Assumptions
  /** The faults and actions that each run of the search has. */
  readonly require?: ReadonlyArray<Disturbance>
  /** A scenario that the search varies: its URL, or its path from the module of the property. */
  readonly around?: string | URL
}

/** The constructors that users get add this to a declaration. Its monitor then follows what the callbacks read. */
export const followingReads = Symbol("followingReads")

export const processEnds = ["process.crashed", "process.stopped"] as const

const resources: ReadonlySet<string> = new Set(keptResources)
export const isResource = (each: string): each is KeptResource => resources.has(each) || isOpenResource(each)

const eventTypes: ReadonlySet<string> = new Set(Event.members.map(({ fields }) => fields.type.schema.literal))
const isEach = (name: string): boolean =>
  eventTypes.has(name) || isResource(name.replace(/\.(created|updated|deleted)$/, ""))

export const listOf = <T extends string>(each: T | ReadonlyArray<T> | undefined): ReadonlyArray<T> =>
  typeof each === "string" ? [each] : each ?? []

/** Everything of a property but its kind and its monitor. `subscribed` is needed; `also` only serves exemptions. */
export const described = (
  declaration: Declaration & { readonly unless?: ReadonlyArray<Exemption> }, subscribed: ReadonlyArray<Each>,
  also: ReadonlyArray<string> = []
): Named => {
  const { aliases, forgetsAt = [], id, invariants = [], isOurs, needs = [], optional, recalls = [], says } = declaration
  if (typeof id !== "string" || typeof says !== "string") throw new TypeError('a property needs an "id" and a "says"')
  if (subscribed.length === 0) throw new TypeError(`the property ${id} needs an "each"`)
  const unknown = [...subscribed, ...recalls].find((each) => !isEach(each))
  if (unknown !== undefined) throw new TypeError(`the property ${id} names "${unknown}", which is no resource or event`)
  const prefixes = [...subscribed, ...recalls].map((each) => isResource(each) ? `${each}.` : each)
  return {
    id, says, invariants, ...traitsOf(declaration),
    hears: [...new Set([...prefixes, ...also, ...forgetsAt, ...recalls.length === 0 ? [] : processEnds])],
    needs: [...new Set([...prefixes.map(sourceOf), ...needs])],
    ...(followingReads in declaration && {
      followsReads: true, mayConcern: (object, history) => mayMeetPremise(declaration, object, history)
    }),
    ...(aliases === undefined ? {} : { aliases }), ...(optional === undefined ? {} : { optional }),
    ...(isOurs === undefined ? {} : { isOurs }), ...(declaration.isOptional && { isOptional: true }),
    ...(declaration.assume === undefined ? {} : { assume: declaration.assume }),
    ...(declaration.require === undefined ? {} : { require: declaration.require }),
    ...(declaration.around === undefined ? {} : { around: declaration.around }),
    ...(declaration.unless === undefined ? {} : { exemptions: declaration.unless })
  }
}

/** Returns a test for the events that `each` names. A bare resource names every change but a deletion. */
export const matcher = (each: ReadonlyArray<Each>): (event: Event) => boolean => {
  const changes = new Map<string, Set<string>>()
  for (const name of each) {
    const [resource, change] = name.split(/\.(?=(?:created|updated|deleted)$)/) as [string, string?]
    if (!isResource(resource)) continue
    const types = (change === undefined ? ["created", "seen", "updated"] : [change]).map((one) => `object.${one}`)
    changes.set(resource, new Set([...changes.get(resource) ?? [], ...types]))
  }
  const types: ReadonlySet<string> = new Set(each)
  return (event) =>
    types.has(event.type) || (isChange(event) && changes.get(event.resource)?.has(event.type) === true)
}

/** "Pod default/web-1". */
export const nameOf = ({ kind, metadata: { name, namespace } }: ApiObject): string =>
  `${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`

/** The state of one declaration in one run: it creates the contexts and stores the events that `last` returns. */
export class Contexts {
  /** Present for a user's declaration. */
  readonly reads: Reads | undefined
  readonly #history: History
  readonly #recalled: ReadonlyMap<string, ByActor<Line>>
  readonly #forgetsAt: ReadonlyArray<string>
  readonly #id: string
  #line: Line | undefined

  constructor(declaration: Declaration & { readonly each?: string | ReadonlyArray<string> }, history: History) {
    const { each, forgetsAt = [], id, needs = [], optional = [], recalls = [], uses = [] } = declaration
    this.reads = followingReads in declaration
      ? new Reads(history, [...listOf(each).map(sourceOf), ...needs, ...optional]) : undefined
    this.#history = history
    this.#id = id
    this.#forgetsAt = forgetsAt
    this.#recalled = new Map(recalls.map((type) => [type, new ByActor()]))
    for (const part of uses) history.part(part)
  }

  readonly #last = ((type: string, entity = this.#line?.entity, actor = this.#line?.actor): unknown => {
    const recalled = this.#recalled.get(type)
    if (recalled === undefined) throw new TypeError(`${this.#id} must list "${type}" in recalls`)
    return recalled.get(actor ?? "", entity ?? "")
  }) as Context["last"]

  /** Call after the callbacks have processed the event. */
  recall(line: Line): void {
    if (this.#recalled.size === 0) return
    const { actor, entity, event } = line
    this.#recalled.get(event.type)?.set(actor, entity, line)
    if (this.#forgetsAt.includes(event.type)) for (const one of this.#recalled.values()) one.take(actor, entity)
    if (event.type !== "process.crashed" && event.type !== "process.stopped") return
    for (const recalled of this.#recalled.values()) recalled.forget(event.process)
  }

  current(): Context {
    const history = this.#history
    const context = { history, now: history.now, at_ms: history.at_ms, last: this.#last }
    return this.reads?.of(context) ?? context
  }

  /** `at_ms` is later than the event if an unchanged object is evaluated again. */
  at<E extends Each>(line: Line, at_ms = line.at_ms): EventContext<E> {
    const history = this.#history
    const { actor, entity, event } = this.#line = line
    const previous = (event.type === "object.updated" ? event.previous : undefined) as EventContext<E>["previous"]
    const context = { history, now: history.now, at_ms, last: this.#last, line, actor, entity, previous }
    return this.reads?.of(context) ?? context
  }
}

/** The object of a change, unless `each` names the event type itself. */
export const subjectOf = <E extends Each>(each: ReadonlyArray<Each>, event: Event): Subject<E> =>
  (isChange(event) && !each.includes(event.type) ? event.object : event) as Subject<E>

/**
 * Evaluates the premise for an object that does not exist. It counts as true if `each` names changes or events, or if
 * it throws.
 */
const mayMeetPremise = (
  declaration: Declaration & { readonly each?: string | ReadonlyArray<string>; readonly while?: unknown },
  object: ApiObject, history: History
): boolean => {
  const { each, while: premise } = declaration
  const isAlone = (declaration.needs ?? []).length + (declaration.optional ?? []).length === 0
  if (!isAlone || typeof each !== "string" || !isResource(each)) return true
  if (builtInKind(each)?.kind !== object.kind) return each !== "pods" && each !== "jobs"
  try {
    return typeof premise !== "function" || Boolean(premise(object, new Contexts(declaration, history).current()))
  } catch {
    return true
  }
}

/** The first exemption that applies to the subject at the context's time. */
export const exemptionOf = <S, C extends Context>(
  unless: ReadonlyArray<Unless<S, C>> | undefined, subject: S, context: C
): Exemption | undefined => unless?.find(({ when }) => {
  const applies = when(subject, context)
  return typeof applies === "number" ? context.at_ms < applies : applies
})
