/** The steps `wait` and `expect`. They read the committed objects, so they work while the API server is unreachable. */
import { Effect } from "effect"
import type { Line } from "#model/events.ts"
import type { Selection } from "#model/events/expectation.ts"
import type { Step, StepOf } from "#model/events/steps.ts"
import type { ApiObject } from "#model/kinds.ts"
import { isSelected } from "#properties/expectations/selection.ts"
import { testOf } from "#properties/expectations/step-conditions.ts"
import { until } from "#properties/harness/run/script/stage.ts"
import { isChange } from "#properties/history.ts"

const resume_ms = 100

export class Conditions {
  /** The objects of the kinds that the steps select, by kind and uid. */
  readonly #objects: ReadonlyMap<string, Map<string, ApiObject>>
  #onChange: ((kind: string) => void) | undefined

  constructor(steps: ReadonlyArray<Step>) {
    this.#objects = new Map(steps.flatMap((step) => "select" in step ? [[step.select.kind, new Map()] as const] : []))
  }

  onEvent({ event }: Line): void {
    if (this.#objects.size === 0 || !isChange(event)) return
    const object = event.object as ApiObject
    if (event.type === "object.deleted") this.#objects.get(object.kind)?.delete(object.metadata.uid)
    else this.#objects.get(object.kind)?.set(object.metadata.uid, object)
    this.#onChange?.(object.kind)
  }

  #selected(select: Selection): ReadonlyArray<ApiObject> {
    return [...this.#objects.get(select.kind)!.values()].filter((object) => isSelected(select, object))
  }

  /** Returns the message of a failure. */
  expect(step: StepOf<"expect">): string | undefined {
    return testOf(step)(this.#selected(step.select))
  }

  /** Like a watch, it sees every change, so a condition that is true only for a moment ends it. */
  wait(step: StepOf<"wait">): Effect.Effect<string | undefined> {
    const test = testOf(step)
    let unmet = test(this.#selected(step.select))
    this.#onChange = (kind) => {
      if (unmet !== undefined && kind === step.select.kind) unmet = test(this.#selected(step.select))
    }
    return Effect.map(until(() => unmet === undefined, step.timeout_ms, resume_ms), () => {
      this.#onChange = undefined
      return unmet && `${unmet} (timed out)`
    })
  }
}
