/** Finds a step by its id, and the steps that a condition, a kind of work or a property cites. */
import { stepsByComponent } from "#model/steps.ts"
import type { Step } from "#model/steps/step.ts"

export interface NumberedStep extends Step {
  readonly id: string
  /** The key of `stepsByComponent`. */
  readonly component: string
  /** "4", or "4.1" for a part of that step. It changes when steps are added. */
  readonly number: string
}

export const isPart = (id: string): boolean => id.split(".").length > 2

export const stepsOf = (component: string): ReadonlyArray<NumberedStep> => {
  let whole = 0
  let part = 0
  return Object.entries(stepsByComponent[component]?.steps ?? {}).map(([id, step]) => {
    part = isPart(id) ? part + 1 : 0
    if (part === 0) whole++
    return { ...step, id, component, number: part === 0 ? `${whole}` : `${whole}.${part}` }
  })
}

export const allSteps: ReadonlyMap<string, NumberedStep> = new Map(
  Object.keys(stepsByComponent).flatMap((component) => stepsOf(component).map((step) => [step.id, step]))
)

const idsWhere = (steps: Iterable<NumberedStep>, selects: (step: Step) => boolean | undefined): ReadonlyArray<string> =>
  [...steps].filter(selects).map(({ id }) => id)

const citableBy = (component: string): ReadonlyArray<NumberedStep> =>
  stepsOf(stepsByComponent[component]?.basedOn ?? component)

export const stepsOfCondition = (component: string, rule: string, condition: string): ReadonlyArray<string> =>
  [`${rule}.${condition}`, condition, rule]
    .map((name) => idsWhere(citableBy(component), ({ rules }) => rules?.includes(name)))
    .find((ids) => ids.length > 0) ?? []

export const stepsOfWork = (component: string, name: string): ReadonlyArray<string> =>
  idsWhere(citableBy(component), ({ work }) => work?.includes(name))
