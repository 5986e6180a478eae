/** Follows the objects that an expectation selects through one run, and evaluates its expression for them. */
import type { Line } from "#model/events.ts"
import type { Selection } from "#model/events/expectation.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Expression } from "#properties/framework/expectations/cel.ts"
import { unknownField } from "#properties/framework/expectations/field-paths.ts"
import { Matches } from "#properties/framework/expectations/matches.ts"
import {
  errorText,
  foundText,
  isOfKind,
  isSelected,
  selectionText
} from "#properties/framework/expectations/selection.ts"
import { type History, isChange } from "#properties/framework/history.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import { hiddenValueTest } from "#properties/framework/expectations/hidden-values.ts"

export interface Compiled {
  readonly select: Selection
  readonly source: string
  readonly expression: Expression
  readonly where: string
  /** True if the claim is unmet for as long as no object has matched. */
  readonly needsObject: boolean
  /** True if the claim is checked only on input that has all objects of its kind. */
  readonly isKindRequired: boolean
}

/** The state of the expression for one object, or for the set. */
export interface Case {
  readonly entity: string
  readonly isTrue: boolean
  /** The empty set counts only for a claim of absence, so that `objects.all(p, ready(p))` lets pods start. */
  readonly wasEverTrue: boolean
  /** The event since which `isTrue` is unchanged. */
  readonly since: Line
  readonly objects: ReadonlyArray<ApiObject>
}

const setKey = ""

export class Cases {
  static readonly hears = ["object.", "step.began", "phase.began"]
  readonly #cases = new Map<string, Case>()
  readonly #objects = new Map<string, ApiObject>()
  readonly #compiled: Compiled
  readonly #history: History
  readonly #matches: Matches
  #first: Line | undefined
  /** A simulated cluster boots first, so its deadlines begin with the deployment, or else after the faults. */
  #start: Line | undefined
  #unknownField: string | undefined
  readonly #hiddenValueIn: (object: ApiObject) => string | undefined
  /** Why the expression cannot be decided for a selected object. The other objects are still checked. */
  whyHidden: string | undefined

  constructor(compiled: Compiled, history: History) {
    this.#compiled = compiled
    this.#history = history
    this.#matches = new Matches(compiled.select)
    this.#hiddenValueIn = hiddenValueTest(compiled.source)
  }

  /** Returns the case that the event changes. */
  onEvent(line: Line): Case | undefined {
    const { event } = line
    this.#first ??= line
    if (event.type === "step.began" || (event.type === "phase.began" && event.phase === "healed")) this.#start ??= line
    if (!isChange(event)) return this.#onAbsence(line)
    const { expression, select } = this.#compiled
    const object = event.object as ApiObject
    const { uid } = object.metadata
    this.#observe(object)
    const isListed = event.type === "object.seen"
    const endsList = isListed && isOfKind(select.kind, object) && this.#history.coverage.endsList(event.resource, uid)
    const completesSet = endsList && expression.isOverSet && this.#objects.size > 0
    if (event.type !== "object.deleted" && isSelected(select, object)) this.#objects.set(uid, object)
    else if (!this.#objects.delete(uid) && !completesSet) return this.#onAbsence(line)
    else if (!expression.isOverSet) return void this.#cases.delete(uid)
    const whyHidden = this.#objects.has(uid) ? this.#hiddenValueIn(object) : undefined
    if (whyHidden !== undefined) {
      this.whyHidden ??= whyHidden
      return void this.#cases.delete(expression.isOverSet ? setKey : uid)
    }
    if (this.#unknownField !== undefined || (expression.isOverSet && this.whyHidden !== undefined)) return undefined
    if (!expression.isOverSet) return this.#evaluate(uid, nameOf(object), [object], line)
    // A part of a list is no state that the cluster has had.
    if (isListed && !endsList) return undefined
    return this.#evaluate(setKey, selectionText(select), [...this.#objects.values()], line)
  }

  get all(): ReadonlyArray<Case> {
    if (this.#cases.size > 0 || this.whyHidden !== undefined) return [...this.#cases.values()]
    const initial = this.#unmetInitially()
    return initial === undefined ? [] : [initial]
  }

  /** Without the cases of single objects that the history does not list at present. */
  get listed(): ReadonlyArray<Case> {
    if (this.#compiled.expression.isOverSet) return this.all
    return this.all.filter(({ objects }) => objects.every(({ metadata }) => this.#history.lists(metadata.uid)))
  }

  /** The values that the expression read. */
  found({ objects }: Case): string {
    return foundText(this.#compiled.expression, objects) + this.#matches.hint
  }

  /** Why the expression was never evaluated for an object, if so. */
  get whyUnevaluated(): string | undefined {
    return this.#unknownField ?? (this.#matches.hasMatched ? undefined : this.#matches.whyUnmatched)
  }

  /** The fields of a kind that a client defines during the run cannot be checked earlier. */
  #observe(object: ApiObject): void {
    const before = this.#matches.kinds
    this.#matches.observe(object)
    const { kinds } = this.#matches
    if (kinds.length > before.length) this.#unknownField = unknownField(this.#compiled.expression, kinds)
  }

  /** False if the input may just lack the kind, as a recording of other kinds does. */
  get #seesKind(): boolean {
    if (this.#compiled.isKindRequired || this.#matches.hasSeenKind) return true
    return this.#start !== undefined && this.#matches.kinds.length > 0
  }

  #onAbsence(line: Line): Case | undefined {
    const { expression, select } = this.#compiled
    if (!expression.claimsAbsence || this.#cases.size > 0) return undefined
    if (!this.#seesKind || !this.#matches.namesOnlyWhatExists) return undefined
    return this.#evaluate(setKey, selectionText(select), [], line)
  }

  #unmetInitially(): Case | undefined {
    const { needsObject, select } = this.#compiled
    const since = this.#start ?? (this.#history.end_ms === undefined ? undefined : this.#first)
    if (!needsObject || !this.#seesKind || since === undefined || this.#unknownField !== undefined) return undefined
    return { entity: selectionText(select), isTrue: false, wasEverTrue: false, since, objects: [] }
  }

  #evaluate(key: string, entity: string, objects: ReadonlyArray<ApiObject>, line: Line): Case {
    const { expression, where } = this.#compiled
    let isTrue: boolean
    try {
      isTrue = expression.test(expression.isOverSet ? objects : objects[0]!)
    } catch (error) {
      const message = `${where}: cannot evaluate the expression for ${entity}: ${errorText(error, expression, objects)}`
      throw Object.assign(new Error(message), { stack: message })
    }
    const before = this.#cases.get(key) ?? this.#unmetInitially()
    const since = before?.isTrue === isTrue ? before.since : line
    const wasEverTrue = expression.claimsAbsence || before?.wasEverTrue === true || (isTrue && objects.length > 0)
    const current = { entity, isTrue, wasEverTrue, since, objects }
    this.#cases.set(key, current)
    return current
  }
}
