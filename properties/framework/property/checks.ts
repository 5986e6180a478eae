/** Turns declarations of `always`, `eventually` and `sometimes` properties into monitors. */
import type { Line } from "#model/events.ts"
import type { ApiObject, Resource } from "#model/kinds.ts"
import { actorAt, objectsAt } from "#properties/framework/event-objects.ts"
import { type History, isChange } from "#properties/framework/history.ts"
import { type ObjectRef, refOf } from "#properties/framework/object-ref.ts"
import {
  type Context, Contexts, type Declaration, described, type Each, type EventContext, exemptionOf, isResource, listOf,
  matcher, nameOf, type ObjectResource, type Subject, subjectOf, type Unless
} from "#properties/framework/property/declaration.ts"
import { type Dependent, Dependents } from "#properties/framework/property/dependents.ts"
import type {
  Always, CountExemption, Eventually, Exemption, MonitorResult, Reading, Sometimes
} from "#properties/framework/property/kinds.ts"
import { isViolation, type Violation } from "#properties/framework/property/violation.ts"

/**
 * True or undefined if the claim holds. A string is short for a violation with only `found`; the name of the object, or
 * the actor of the event, is put before that text. An exemption is counted instead of a result.
 */
export type Checked = boolean | string | Violation | Exemption | undefined

interface Claim<S, C extends Context> {
  /** The premise: subjects for which it is false are ignored. */
  readonly while?: (subject: S, context: C) => boolean
  /** Subjects for which the premise is true and the claim is not checked. */
  readonly unless?: ReadonlyArray<Unless<S, C>>
  readonly check: (subject: S, context: C) => Checked
}

export interface AlwaysDeclaration<in out E extends Each>
  extends Declaration, Claim<NoInfer<Subject<E>>, NoInfer<EventContext<E>>> {
  readonly each: E | ReadonlyArray<E>
}
export interface EventuallyDeclaration<in out R extends ObjectResource>
  extends Declaration, Claim<NoInfer<Subject<R>>, Context> {
  readonly each: R
}
export interface SometimesDeclaration<in out E extends Each> extends Declaration {
  readonly each: E | ReadonlyArray<E>
  /** The condition to reach. If absent, any such event reaches it. */
  readonly while?: NoInfer<(subject: Subject<E>, context: EventContext<E>) => boolean>
}

const requireCheck = ({ check, id }: Declaration & { readonly check: unknown }): void => {
  if (typeof check !== "function") throw new TypeError(`the property ${id} needs a function "check"`)
}

/** A violation that it returns does not name the subject yet. */
const evaluate = <S, C extends Context>(
  claim: Declaration & Claim<S, C>, subject: S, context: C
): Exclude<MonitorResult, string> => {
  if (claim.while !== undefined && !claim.while(subject, context)) return undefined
  const checked = exemptionOf(claim.unless, subject, context) ?? claim.check(subject, context)
  if (checked === true || checked === undefined) return 1
  if (checked === false) return { found: `violates "${claim.says}"` }
  return typeof checked === "string" ? { found: checked } : checked
}

const withSubject = (violation: Violation, name: string, objects: ReadonlyArray<ObjectRef>): Violation =>
  ({ ...violation, found: `${name} ${violation.found}`, objects: violation.objects ?? objects })

type Said = Exclude<MonitorResult, string>

/**
 * Evaluates the claim at each event that `each` names. For a user's claim, a bare resource names the state of each
 * object. So the claim is also evaluated when something else that it read changes, unless it read the event.
 */
const monitorOf = <E extends Each>(
  declaration: AlwaysDeclaration<E>, history: History, exempted?: CountExemption
): ((line: Line) => Said) & Reading => {
  const each = listOf(declaration.each)
  const [matches, isState] = [matcher(each), matcher(each.filter(isResource))]
  const contexts = new Contexts(declaration, history)
  const { reads } = contexts
  const dependents = reads && new Dependents<Subject<E>>(reads)

  const ofState = (dependent: Dependent<Subject<E>>): Said => {
    const { line, subject } = dependent
    const said = dependents!.evaluate(dependent, () =>
      evaluate(declaration, subject, contexts.at<E>(line, history.at_ms)))
    if (reads!.isAboutEvent) dependents!.forget(line.entity)
    return said
  }

  const ofEvent = (line: Line): Said => {
    const { actor, event } = line
    let said: Said
    if (matches(event)) {
      const subject = subjectOf<E>(each, event)
      said = dependents !== undefined && isState(event) ? ofState({ line, subject })
        : evaluate(declaration, subject, contexts.at<E>(line))
    }
    contexts.recall(line)
    if (!isViolation(said)) return said
    const name = isChange(event) ? nameOf(event.object as ApiObject) : actor
    return withSubject({ actor: actorAt(line), ...said }, name, objectsAt(history.now, line))
  }
  if (dependents === undefined) return ofEvent

  const ofEventAndDependents = (line: Line): Said => {
    if (line.event.type === "object.deleted") dependents.forget(line.entity)
    const own = ofEvent(line)
    const affected = dependents.affectedBy(line)
    if (affected.length === 0 || isViolation(own)) return own
    let cases = 0
    const count = (said: number | Exemption | undefined): void => {
      if (typeof said === "number") cases += said
      else if (said !== undefined) exempted?.(said)
    }
    count(own)
    for (const dependent of affected) {
      const said = ofState(dependent)
      const object = dependent.subject as ApiObject
      if (isViolation(said)) return withSubject(said, nameOf(object), [refOf(object)])
      count(said)
    }
    return cases
  }
  return Object.assign(ofEventAndDependents, { undeclared: reads!.undeclared })
}

export const declaredAlways = <E extends Each>(declaration: AlwaysDeclaration<E>): Always => {
  const named = described(declaration, listOf(declaration.each))
  requireCheck(declaration)
  return { kind: "always", ...named, make: (history, _, exempted) => monitorOf(declaration, history, exempted) }
}

export const declaredEventually = <R extends ObjectResource>(declaration: EventuallyDeclaration<R>): Eventually => {
  const named = described(declaration, listOf(declaration.each))
  if (!isResource(declaration.each)) throw new TypeError(`"each" of ${named.id} must be a resource, such as "pods"`)
  requireCheck(declaration)
  const isPerObject = named.needs!.length === 1 && named.optional === undefined
  return { kind: "eventually", ...named, ...isPerObject && { isPerObject }, make: (history, _, exempted) => {
    const contexts = new Contexts(declaration, history)
    const isSubject = (object: ApiObject): boolean =>
      declaration.while === undefined || declaration.while(object as Subject<R>, contexts.current())
    return {
      undeclared: contexts.reads?.undeclared,
      subjects: () => history.now[declaration.each as Resource].all().filter(isSubject),
      ...(declaration.recalls === undefined ? {} : { line: contexts.recall.bind(contexts) }),
      holds: () => {
        const context = contexts.current()
        let count = 0
        for (const object of history.now[declaration.each as Resource].all()) {
          const said = evaluate(declaration, object as Subject<R>, context)
          if (isViolation(said)) return withSubject(said, nameOf(object), [refOf(object)])
          if (typeof said === "number") count += said
          else if (said !== undefined) exempted?.(said)
        }
        return count
      }
    }
  } }
}

export const declaredSometimes = <E extends Each>(declaration: SometimesDeclaration<E>): Sometimes => {
  const named = described(declaration, listOf(declaration.each))
  return { kind: "sometimes", ...named, make: (history) => {
    const casesAt = monitorOf({ ...declaration, check: () => true }, history)
    return (line) => Boolean(casesAt(line))
  } }
}
