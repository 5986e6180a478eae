/**
 * Finds the objects that may be absent after the fault `merge-steps`, which hides one step from the controller. For
 * example, a user creates an object and deletes it again. A controller that sees both steps creates a StatefulSet,
 * whose PVCs remain after the deletion. A controller that sees neither step correctly creates no PVCs.
 */
import { type Intent, intentAfter, intentOf, touchedBetween } from "#harness/modes/controller/trials/intent.ts"
import type { StepRecord } from "#harness/modes/controller/trials/reference.ts"
import { nextChange, type Workload } from "#harness/modes/controller/trials/workload.ts"
import type { ControllerFault } from "#harness/scenario/controller-faults.ts"

/** The keys of the objects that a hidden step leaves behind without faults. `records` are those of such a trial. */
export const remnantsOfHiddenSteps = (
  { initial, steps }: Workload,
  injected: ReadonlyArray<ControllerFault>,
  records: ReadonlyArray<StepRecord>
): ReadonlySet<string> => {
  const intentAt = (step: number): Intent =>
    steps.slice(0, step - 1).reduce((intent, next) => intentAfter(intent, next, initial), intentOf(initial))
  const hasKey = (step: number, key: string): boolean =>
    records[step - 1]?.state.some((entry) => entry.key === key) === true
  const remnantsOf = (hidden: number): ReadonlyArray<string> => {
    const next = nextChange(steps, hidden)!
    const changed = touchedBetween(intentAt(hidden - 1), intentAt(next))
    const isUndone = !touchedBetween(intentAt(hidden - 1), intentAt(hidden)).some((subject) =>
      changed.includes(subject)
    )
    // The next step may change the edit without undoing it, as in scaling from 1 to 5 and then to 3. The controller
    // must then still create its children. Only PVCs may be absent, such as those of the fourth and fifth replicas.
    const entries = records[hidden - 1]?.state.filter(({ isCreated }) => isUndone || !isCreated) ?? []
    const candidates = entries.filter(({ ref }) => isUndone || ref.kind === "PersistentVolumeClaim")
    return candidates.map(({ key }) => key).filter((key) => !hasKey(hidden - 1, key) && hasKey(next, key))
  }
  return new Set(injected.filter(({ type }) => type === "merge-steps").flatMap(({ step }) => remnantsOf(step)))
}
