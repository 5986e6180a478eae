/**
 * The first trial with faults. It makes each opening edit and reverts it. After a step that has added an object, it
 * restarts the settled controller with a stale view of the step before. The controller has just decided to keep that
 * object, so a deletion of it is a violation. The sweep therefore needs no trials without faults to compare with.
 */
import type { ScriptObject, Step } from "#model/events/steps.ts"
import type { Baseline } from "#harness/modes/controller/trials/baseline.ts"
import { inCreationOrder } from "#harness/modes/controller/trials/confirmation.ts"
import { apply } from "#harness/modes/controller/trials/sequences/sequence.ts"
import type { Subject } from "#harness/modes/controller/trials/sequences/situations.ts"
import { runAll, type Session } from "#harness/modes/controller/trials/session.ts"
import type { TrialPlan } from "#harness/modes/controller/trials/trial.ts"
import { hasFailed } from "#harness/modes/controller/trials/trials.ts"
import { targetIn } from "#harness/modes/controller/trials/workload.ts"
import type { ControllerFault } from "#harness/scenario/controller-faults.ts"

/** A sample changes from one version to another. */
interface Move {
  readonly edit: Subject
  readonly from: ScriptObject
  readonly to: ScriptObject
}

/** Step 1 installs the controller, and step 2 creates the samples. */
const firstMoveStep = 3
/** The trials without faults have lower indexes, and the other trials with faults have higher ones. */
const firstIndex = 500

const planOf = (moves: ReadonlyArray<Move>, { samples, workload }: Baseline, seed: number): TrialPlan => {
  const { edit: firstEdit, from } = moves[0]!
  const versions = samples.map((sample) => (sample === firstEdit.sample ? from : sample))
  const supports = new Map(moves.flatMap(({ edit }) => edit.supports).map((object) => [JSON.stringify(object), object]))
  const steps: ReadonlyArray<Step> = [
    apply(...inCreationOrder([...supports.values(), ...versions])),
    ...moves.map(({ to }) => apply(to))
  ]
  const faults = moves.map(({ to }, index): ControllerFault => {
    const step = firstMoveStep + index
    const { resource } = targetIn(workload.application, to)
    return { type: "stale-restart", step, behind: step - 1, at: "end", resource }
  })
  return { workload: { ...workload, initial: [], steps, isGenerated: true }, seed, faults, isSweep: true }
}

/** Plays all edits in one trial. A violation ends that trial, so a new trial continues with the remaining edits. */
export const sweep = async (session: Session, baseline: Baseline, edits: ReadonlyArray<Subject>): Promise<void> => {
  const { onProgress, seed, stop, tally } = session
  let moves: ReadonlyArray<Move> = edits.flatMap((edit) => [
    { edit, from: edit.sample, to: edit.version },
    { edit, from: edit.version, to: edit.sample }
  ])
  while (moves.length > 0 && !stop.aborted) {
    onProgress("stale views of the opening edits")
    const trial = (await runAll(session, [planOf(moves, baseline, seed)], stop))[0]!
    if (trial.injected.length > 0) tally.countWithFaults(trial)
    const last = moves[trial.step - firstMoveStep]
    if (!hasFailed(trial) || last === undefined) return
    // An edit that fails without a fault is left to the sequences, which confirm and shrink it.
    if (trial.broken.id === "operator.no-extra-deletion") {
      tally.sighted(trial, firstIndex + tally.started++, { guess: planOf([last], baseline, seed) })
    }
    moves = moves.slice(moves.findLastIndex(({ edit }) => edit === last.edit) + 1)
  }
}
