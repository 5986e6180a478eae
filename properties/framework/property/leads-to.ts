/** Turns a declaration of a `leadsTo` property into a monitor that opens and closes its obligations. */
import type { Line } from "#model/events.ts"
import { type ApiObject, keyOf } from "#model/kinds.ts"
import type { CustomResource } from "#model/kinds/catalogue.ts"
import { objectsAt } from "#properties/framework/event-objects.ts"
import type { Referent } from "#properties/framework/object-ref.ts"
import { sourceOf } from "#properties/framework/required-events.ts"
import { type History, isChange } from "#properties/framework/history.ts"
import {
  type Context, Contexts, type Declaration, described, type Each, type EventContext, type EventType, followingReads,
  isResource, listOf, matcher, nameOf, type ObjectResource, processEnds, type Subject, subjectOf, type Unless
} from "#properties/framework/property/declaration.ts"
import { type Dependent, Dependents } from "#properties/framework/property/dependents.ts"
import type { LeadsTo, Obligation } from "#properties/framework/property/kinds.ts"

type Given<T, S> = T | ((subject: S, context: Context) => T)

interface Bound<S> extends Declaration {
  /** The responsible component: a process, "scheduler", "controller-manager" or "cloud-controller-manager". */
  readonly by?: Given<string, S>
  /** The resources whose informers that component needs for the work (default: the resource of `each`). */
  readonly reads?: ReadonlyArray<string>
  /** The time allowed. With `by`, only time in which that component was able to work counts. */
  readonly within_ms: Given<number, S>
  /**
   * If true, the deadline is plain simulated time. If false, a fault pauses it, and it then starts again. The default
   * is true, unless `by` is given.
   */
  readonly duringFaults?: boolean
  /** What a `within_ms` that is a function gives, for the exported specification. */
  readonly within?: string
  /**
   * The deadline is not counted before this simulated time, such as the end of a timer that the object sets. `since` is
   * the event that opened the obligation.
   */
  readonly from_ms?: (subject: S, context: Context, since: Line) => number
  /** The work queue whose retry backoff extends the deadline, and the key in it (default: the object's). */
  readonly queue?: string
  readonly queueKey?: (subject: S, context: Context) => string
  /** The deadline starts again when an exemption ends. */
  readonly unless?: ReadonlyArray<Unless<S>>
  /** States what was expected and what is found, for the message of a violation. */
  readonly detail?: (subject: S, context: Context) => string
}

/** No object stays in the state that `while` describes for longer than the deadline. */
export interface LeadsToDeclaration<in out R extends ObjectResource> extends Bound<NoInfer<Subject<R>>> {
  readonly each: R
  readonly while: NoInfer<(object: Subject<R>, context: Context) => boolean>
  /** True for an update that starts the deadline again, because it gives the component new work. */
  readonly restarts?: NoInfer<(object: Subject<R>, previous: Subject<R>) => boolean>
  /**
   * For each other resource or event that `while` and `unless` read: a function that returns the objects that such a
   * change or event affects. A resource includes its deletions. The built-in properties list these, which is faster
   * than following their reads. A user's property needs no such list.
   */
  readonly related?: NoInfer<{
    readonly [E in Each]?: E extends CustomResource ? (subject: any, context: any) => Iterable<Subject<R> | undefined>
      : (subject: Subject<E>, context: EventContext<E>) => Iterable<Subject<R> | undefined>
  }>
}

/**
 * Each event is followed by one of `until` with the same actor and entity, unless the actor exits first. An event of
 * `until` about a process, such as process.terminating, closes all obligations of that process.
 */
export interface FollowedByDeclaration<in out E extends EventType> extends Bound<NoInfer<Subject<E>>> {
  readonly each: E | ReadonlyArray<E>
  readonly while?: NoInfer<(event: Subject<E>, context: EventContext<E>) => boolean>
  readonly until: EventType | ReadonlyArray<EventType>
}

interface Open<S> {
  subject: S
  readonly entity: string
  /** The event at which the premise became true. */
  readonly since: Line
  /** By index in `unless`: when the exemption last ended; Infinity if it applied at the last evaluation. */
  readonly exemptUntil_ms: Array<number>
  /** True while it is no case yet, because `from_ms` lies in the future. */
  isWaiting?: boolean
}

const valueOf = <T extends string | number, S>(given: Given<T, S>, subject: S, context: Context): T =>
  typeof given === "function" ? given(subject, context) : given

/** Until when each exemption applies. */
const exemptUntil_ms = <S>({ unless = [] }: Bound<S>, open: Open<S>, context: Context): Array<number> =>
  unless.map(({ when }, i) => {
    const applies = when(open.subject, context)
    const known_ms = open.exemptUntil_ms[i] ?? -Infinity
    const ended_ms = known_ms === Infinity ? context.at_ms : known_ms
    return typeof applies === "number" ? Math.max(applies, ended_ms) : applies ? Infinity : ended_ms
  })

/** Changes nothing, so a deadline does not depend on when it is polled. */
const obligationOf = <S>(
  bound: Bound<S>, open: Open<S>, context: Context,
  defaults: { readonly reads: ReadonlyArray<string>; readonly key: () => string }, objects: ReadonlyArray<Referent>
): Obligation => {
  const { by, detail, from_ms, queue, queueKey, reads = defaults.reads, unless, within_ms } = bound
  const { entity, since, subject } = open
  const exempt = exemptUntil_ms(bound, open, context).map((until_ms, i) => ({ exemption: unless![i]!, until_ms }))
  return {
    entity, objects, seq: since.seq, since_ms: Math.max(since.at_ms, from_ms?.(subject, context, since) ?? -Infinity),
    within_ms: valueOf(within_ms, subject, context),
    get detail() {
      return detail?.(subject, context) ?? ""
    },
    ...(by === undefined ? {} : { by: valueOf(by, subject, context), reads }),
    ...(queue === undefined ? {} : { retry: { queue, key: queueKey?.(subject, context) ?? defaults.key() } }),
    ...(exempt.length === 0 ? {} : { exempt })
  }
}

/** Returns 1 at the first call by which the deadline has begun. For a built-in property, it begins at once. */
const newCases = <S>({ from_ms }: Bound<S>, open: Open<S> | undefined, contexts: Contexts): number => {
  if (open === undefined || open.isWaiting === false) return 0
  const context = from_ms !== undefined && contexts.reads !== undefined ? contexts.current() : undefined
  open.isWaiting = context !== undefined && from_ms!(open.subject, context, open.since) > context.at_ms
  return open.isWaiting ? 0 : 1
}

const ofObjects = <R extends ObjectResource>(declaration: LeadsToDeclaration<R>, history: History) => {
  type S = Subject<R>
  const { each, related = {}, restarts } = declaration
  const contexts = new Contexts(declaration, history)
  const relations = Object.entries(related).map(([name, affected]) => ({
    name: [name as Each], affected: affected as (subject: unknown, context: unknown) => Iterable<S | undefined>,
    matches: matcher(isResource(name) ? [name, `${name}.deleted`] : [name as Each])
  }))
  const open = new Map<string, Open<S>>()
  const dependents = contexts.reads && new Dependents<S>(contexts.reads)
  /** This and the next two return the number of new cases. */
  const close = (uid: string): number => {
    const cases = newCases(declaration, open.get(uid), contexts)
    open.delete(uid)
    return cases
  }
  const evaluate = (object: S, line: Line, context: Context): number => {
    const { uid } = object.metadata
    if (!declaration.while(object, context)) return close(uid)
    const one = open.get(uid)
      ?? { subject: object, entity: nameOf(object as ApiObject), since: line, exemptUntil_ms: [] }
    one.subject = object
    open.set(uid, one)
    if (declaration.unless !== undefined) Object.assign(one.exemptUntil_ms, exemptUntil_ms(declaration, one, context))
    return newCases(declaration, one, contexts)
  }
  const follow = (dependent: Dependent<S>, line: Line): number => {
    const callbacks = (): number => evaluate(dependent.subject, line, contexts.at(dependent.line, line.at_ms))
    return dependents === undefined ? callbacks() : dependents.evaluate(dependent, callbacks)
  }
  return {
    undeclared: contexts.reads?.undeclared,
    line: (line: Line): number => {
      const { entity, event } = line
      contexts.recall(line)
      let cases = 0
      if (isChange(event) && event.resource === each) {
        const isNew = event.type === "object.updated" && restarts?.(event.object as S, event.previous as S) === true
        if (event.type === "object.deleted" || isNew) cases += close(entity)
        if (event.type === "object.deleted") dependents?.forget(entity)
        else cases += follow({ line, subject: event.object as S }, line)
      }
      for (const dependent of dependents?.affectedBy(line) ?? []) cases += follow(dependent, line)
      for (const { affected, matches, name } of relations) {
        if (!matches(event)) continue
        const context = contexts.at(line)
        for (const object of affected(subjectOf(name, event), context)) {
          if (object !== undefined) cases += evaluate(object, line, context)
        }
      }
      return cases
    },
    open: function*(): Iterable<Obligation> {
      const context = contexts.current()
      for (const one of open.values()) {
        const object = one.subject as ApiObject
        yield obligationOf(declaration, one, context, { reads: [each], key: () => keyOf(object) }, [object])
      }
    }
  }
}

const ofEvents = <E extends EventType>(declaration: FollowedByDeclaration<E>, history: History) => {
  const contexts = new Contexts(declaration, history)
  const [opens, closes] = [matcher(listOf(declaration.each)), matcher(listOf(declaration.until))]
  const byActor = new Map<string, Map<string, Open<Subject<E>>>>()
  return {
    undeclared: contexts.reads?.undeclared,
    line: (line: Line): number => {
      const { actor, entity, event } = line
      let cases = 0
      if (event.type === "process.crashed" || event.type === "process.stopped") byActor.delete(event.process)
      if (closes(event) && "process" in event) byActor.delete(event.process)
      else if (closes(event)) {
        cases += newCases(declaration, byActor.get(actor)?.get(entity), contexts)
        byActor.get(actor)?.delete(entity)
      }
      const subject = event as Subject<E>
      const isOpened = opens(event) && byActor.get(actor)?.has(entity) !== true
        && (declaration.while === undefined || declaration.while(subject, contexts.at<E>(line)))
      contexts.recall(line)
      if (!isOpened) return cases
      const one = { subject, entity: `${entity} of ${actor}`, since: line, exemptUntil_ms: [] }
      byActor.set(actor, (byActor.get(actor) ?? new Map()).set(entity, one))
      return cases + newCases(declaration, one, contexts)
    },
    open: function*(): Iterable<Obligation> {
      const context = contexts.current()
      const expected = listOf(declaration.until).join(" or ")
      for (const [actor, own] of byActor) {
        for (const [entity, one] of own) {
          const detail = (): string => `${one.since.event.type} was not followed by ${expected}`
          const defaults = { reads: [], key: () => entity }
          const objects = objectsAt(history.now, one.since)
          yield { by: actor, ...obligationOf({ detail, ...declaration }, one, context, defaults, objects) }
        }
      }
    }
  }
}

const neverBegan =
  "its premise was never true, or its deadline never began: from_ms counts from the start of the run"

export const declaredLeadsTo = <R extends ObjectResource, E extends EventType>(
  declaration: LeadsToDeclaration<R> | FollowedByDeclaration<E>
): LeadsTo => {
  const { each, id, within_ms } = declaration
  if (typeof within_ms !== "function" && !(within_ms >= 0)) throw new TypeError(`the property ${id} needs "within_ms"`)
  const within = typeof within_ms === "number" ? within_ms : declaration.within
  const kind = {
    kind: "leadsTo", ...within !== undefined && { within },
    duringFaults: declaration.duringFaults ?? declaration.by === undefined,
    ...declaration.from_ms !== undefined && followingReads in declaration && { whyUnexercised: () => neverBegan }
  } as const
  if ("until" in declaration) {
    const named = described(declaration, [...listOf(declaration.each), ...listOf(declaration.until)], processEnds)
    return { ...kind, ...named, make: (history) => ofEvents(declaration, history) }
  }
  if (!isResource(declaration.each) || typeof declaration.while !== "function") {
    throw new TypeError(`the property ${id} needs a resource as "each" and a function "while", or events and "until"`)
  }
  const related = Object.keys(declaration.related ?? {}) as ReadonlyArray<Each>
  // What is declared optional does not become a need by being related.
  const isOptional = (name: Each): boolean => declaration.optional?.some((one) => one === sourceOf(name)) === true
  const named = described(declaration, [each as R, ...related.filter((name) => !isOptional(name))],
    related.filter(isOptional).map((name) => isResource(name) ? `${name}.` : name))
  return { ...kind, ...named, make: (history) => ofObjects(declaration, history) }
}
