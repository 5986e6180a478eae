/** Seeks a violation of an invariant on random paths. They reach a common end state long before a search does. */
import type { RuleProperty } from "#model/composition/scope.ts"
import type { Sliced } from "#harness/processes/slices.ts"
import type { RuleViolation } from "#harness/model-check/explore/composition/checker.ts"
import type { RuleModel } from "#harness/model-check/explore/composition/model.ts"
import { monitorOf } from "#harness/model-check/explore/composition/monitors.ts"
import { pathThrough } from "#harness/model-check/explore/composition/path.ts"

const steps_max = 2_000

/** The paths are the same in every call. Without a result, nothing is known of the property. */
export function* violationOnWalks(model: RuleModel, property: RuleProperty): Sliced<RuleViolation | undefined> {
  const monitor = monitorOf(model, property)
  let states = [model.initial]
  let random = 1
  for (let taken = 0; taken < steps_max; taken++) {
    const steps = model.stepsFrom(states.at(-1)!)
    const failure = monitor.visit(states.at(-1)!, steps)
    if (failure !== undefined) return { problem: failure.problem, path: pathThrough(model, states), loop: 0 }
    // This is the generator MINSTD.
    random = (random * 48_271) % 2_147_483_647
    if (steps.length > 0) states.push(steps[random % steps.length]!.to)
    else {
      states = [model.initial]
      yield
    }
  }
  return undefined
}
