/** Joins sequences into the steps of one trial, so that they share its start. */
import type { ScriptObject, Step } from "#model/events/steps.ts"
import { inCreationOrder } from "#harness/modes/controller/trials/confirmation.ts"
import {
  intentAfter,
  intentOf,
  objectsOf,
  subjectOfTarget,
  touchedBetween
} from "#harness/modes/controller/trials/intent.ts"
import { apply, type Sequence } from "#harness/modes/controller/trials/sequences/sequence.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import type { ControllerFault } from "#harness/scenario/controller-faults.ts"

export interface Batch {
  /** The first creates the samples. */
  readonly steps: ReadonlyArray<Step>
  readonly faults: ReadonlyArray<ControllerFault>
  /** Each sequence with the number of its first step in the trial, whose step 1 installs the controller. */
  readonly placed: ReadonlyArray<{ readonly sequence: Sequence; readonly first: number }>
}

export const batchOf = (samples: ReadonlyArray<ScriptObject>, sequences: ReadonlyArray<Sequence>): Batch => {
  const base = intentOf([...sequences.flatMap(({ supports }) => supports), ...samples])
  const steps: Array<Step> = [apply(...inCreationOrder(objectsOf(base)))]
  const faults: Array<ControllerFault> = []
  const placed: Array<Batch["placed"][number]> = []
  for (const [index, sequence] of sequences.entries()) {
    const first = steps.length + 2
    placed.push({ sequence, first })
    steps.push(...sequence.steps)
    if (sequence.overlapAt !== undefined) faults.push({ type: "overlap", step: first + sequence.overlapAt })
    const intent = sequence.steps.reduce((earlier, step) => intentAfter(earlier, step, []), base)
    const changed = touchedBetween(base, intent).flatMap((subject) => base.get(subject) ?? [])
    const next = sequences[index + 1]?.steps[0]
    // An object that the next step deletes need not be put back.
    const isDeletedNext = (object: ScriptObject): boolean =>
      next?.type === "delete" && subjectOfTarget(next.target) === subjectOf(object) && intent.has(subjectOf(object))
    if (!changed.every(isDeletedNext)) steps.push(apply(...inCreationOrder(changed)))
  }
  return { steps, faults, placed }
}
