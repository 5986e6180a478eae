/** The steps `wait` and `expect`. They read the committed objects, so they work while the API server is unreachable. */
import { Effect } from "effect"
import type { Line } from "#model/events.ts"
import type { Selection } from "#model/events/expectation.ts"
import type { Step, StepOf } from "#model/events/steps.ts"
import type { ApiObject } from "#model/kinds.ts"
import { CostExceeded } from "#model/objects/cel/cost.ts"
import { unwrittenReasonIn } from "#properties/framework/expectations/event-reasons.ts"
import { hiddenValueTest } from "#properties/framework/expectations/hidden-values.ts"
import { Matches } from "#properties/framework/expectations/matches.ts"
import { isSelected, selectionText } from "#properties/framework/expectations/selection.ts"
import { claimsAbsence, sourceOf, type Test, testOf } from "#properties/framework/expectations/step-conditions.ts"
import { UnwrittenRead, UnwrittenReads } from "#harness/checks/unwritten-reads.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { type Ending, until } from "#harness/run/script/stage.ts"
import { isChange } from "#properties/framework/history.ts"
import { isExistential, isUniversal, missingFrom } from "#properties/framework/expectations/partial-kinds.ts"

type Claim = StepOf<"wait" | "expect">

type Result = ReturnType<Test> | CostExceeded | UnwrittenRead

const isUndecided = (result: Result): result is CostExceeded | UnwrittenRead =>
  result instanceof CostExceeded || result instanceof UnwrittenRead

const resume_ms = 100

/** True if the step would show that the selection is not misspelt: it applies such an object, or must find one. */
const confirms = (step: Step, select: Selection): boolean => {
  if ("select" in step) {
    return step.optional !== true && selectionText(step.select) === selectionText(select) && !claimsAbsence(step)
  }
  return step.type === "apply" && (step.objects ?? []).some((object) => {
    const labels = fieldOf(object, "spec.template.metadata.labels")
    const pods = labels ? [{ kind: "Pod", metadata: { namespace: object.metadata.namespace, labels } }] : []
    return [object, ...pods].some((candidate) => isSelected(select, candidate as ApiObject))
  })
}

export class Conditions {
  readonly #steps: Array<Step> = []
  /** The objects of the kinds that the steps select, by kind and uid. */
  readonly #objects = new Map<string, Map<string, ApiObject>>()
  readonly #matches = new Map<Selection, Matches>()
  /** If steps are added during the run: the last version of every object so far, by uid. */
  readonly #past: Map<string, { readonly object: ApiObject; readonly isDeleted: boolean }> | undefined
  readonly #reads = new UnwrittenReads()
  /** False if a program takes part, which may write any Event. */
  readonly #writesOwnEvents: boolean
  #onChange: ((kind: string) => void) | undefined

  /** Without `steps`, each step is added when it begins. */
  constructor(steps: ReadonlyArray<Step> | undefined, writesOwnEvents: boolean) {
    this.#writesOwnEvents = writesOwnEvents
    this.#past = steps === undefined ? new Map() : undefined
    for (const step of steps ?? []) this.add(step)
  }

  add(step: Step): void {
    this.#steps.push(step)
    if (!("select" in step)) return
    const matches = new Matches(step.select)
    const objects = new Map<string, ApiObject>()
    for (const [uid, { isDeleted, object }] of this.#past ?? []) {
      matches.observe(object)
      if (!isDeleted && object.kind === step.select.kind) objects.set(uid, object)
    }
    this.#matches.set(step.select, matches)
    this.#objects.set(step.select.kind, objects)
  }

  onEvent({ event }: Line): void {
    if ((this.#objects.size === 0 && this.#past === undefined) || !isChange(event)) return
    const object = event.object as ApiObject
    this.#past?.set(object.metadata.uid, { object, isDeleted: event.type === "object.deleted" })
    for (const matches of this.#matches.values()) matches.observe(object)
    if (event.type === "object.deleted") this.#objects.get(object.kind)?.delete(object.metadata.uid)
    else this.#objects.get(object.kind)?.set(object.metadata.uid, object)
    this.#onChange?.(object.kind)
  }

  expect(step: StepOf<"expect">, number: number): Ending {
    return this.#ending(step, number, this.#evaluate(step, testOf(step)))
  }

  /** Like a watch, it sees every change, so a condition that is true only for a moment ends it. */
  wait(step: StepOf<"wait">, number: number): Effect.Effect<Ending> {
    const test = testOf(step)
    let result = this.#evaluate(step, test)
    const isOver = (): boolean => result === undefined || isUndecided(result) || result.isFinal === true
    this.#onChange = (kind) => {
      if (!isOver() && kind === step.select.kind) result = this.#evaluate(step, test)
    }
    return Effect.map(until(isOver, step.timeout_ms, resume_ms), () => {
      this.#onChange = undefined
      return this.#ending(step, number, result)
    })
  }

  #evaluate(step: Claim, test: Test): Result {
    const { select } = step
    const selected = [...this.#objects.get(select.kind)!.values()].filter((object) => isSelected(select, object))
    const source = sourceOf(step) ?? ""
    const whyUnwritten = select.kind === "Event" && this.#writesOwnEvents ? unwrittenReasonIn(source) : undefined
    const why = whyUnwritten ?? selected.map(hiddenValueTest(source)).find(Boolean)
    if (why !== undefined) return new UnwrittenRead(why)
    try {
      return this.#reads.resultOf(() => test(selected.map((object) => this.#reads.watched(object))))
    } catch (error) {
      if (error instanceof CostExceeded) return error
      throw error
    }
  }

  /** An object that only a real cluster has may change the result. */
  #doubtAbout(step: Claim, isMet: boolean): string | undefined {
    const source = sourceOf(step)
    if (source === undefined || !this.#writesOwnEvents) return undefined
    return (isMet ? isExistential(source) : isUniversal(source)) ? undefined : missingFrom(step.select, source)
  }

  #ending(step: Claim, number: number, result: Result): Ending {
    const matches = this.#matches.get(step.select)!
    // Reports count the deployment as step 1.
    const unexercised = (why: string): Ending =>
      ({ outcome: "ok", unexercised: `step ${number + 1} (${step.type}) asserted nothing: ${why}` })
    if (isUndecided(result)) return unexercised(result.message)
    if (step.optional === true && !matches.hasMatched) return { outcome: "ok" }
    const { error, isFinal = false, ...unmet } = result ?? {}
    // A field that stays absent until the timeout is what a wait has waited for in vain.
    if (error === "other" || (error === "absent" && step.type === "expect")) return unexercised(result!.message)
    const doubt = this.#doubtAbout(step, result === undefined)
    if (doubt !== undefined) return unexercised(doubt)
    const timedOut = step.type === "wait" && !isFinal ? " (timed out)" : ""
    if (result !== undefined) return { outcome: "failed", ...unmet, message: result.message + timedOut + matches.hint }
    if (matches.hasMatched) return { outcome: "ok" }
    const isSpeltRight = matches.namesOnlyWhatExists || this.#steps.some((other) => confirms(other, step.select))
    return claimsAbsence(step) && isSpeltRight ? { outcome: "ok" } : unexercised(matches.whyUnmatched)
  }
}
