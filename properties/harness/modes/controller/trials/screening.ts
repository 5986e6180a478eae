/** Plays workloads without faults in quick trials, and confirms what those find. */
import type { Baseline } from "#harness/modes/controller/trials/baseline.ts"
import { withTimeLimit } from "#harness/processes/signals.ts"
import { causeOf } from "#harness/modes/controller/trials/causes.ts"
import { confirmed, editedIntents, freshWorkload } from "#harness/modes/controller/trials/confirmation.ts"
import { keyOfIntent } from "#harness/modes/controller/trials/intent.ts"
import { runAll, type Session, tolerate } from "#harness/modes/controller/trials/session.ts"
import type { TrialPlan, TrialResult } from "#harness/modes/controller/trials/trial.ts"
import { type Failed, hasFailed } from "#harness/modes/controller/trials/trials.ts"
import type { Workload } from "#harness/modes/controller/trials/workload.ts"
import type { ControllerFault } from "#harness/scenario/controller-faults.ts"

/** A cause that has failed its confirmation this often comes from the haste of quick trials. */
const failures_max = 3
/** A long scenario is compared with a creation at its last edits only. */
const comparisons_max = 8

export class Screening {
  /** The messages of the suspicions that were given up, by cause. */
  readonly dismissed = new Map<string, string>()
  /** The same for those whose confirmation --minutes cut short. */
  readonly unfinished = new Map<string, string>()
  readonly #session: Session
  readonly #unstable: ReadonlySet<string>
  readonly #samples: Baseline["samples"]
  readonly #failures = new Map<string, { readonly times: number; readonly message: string }>()
  #shrink_ms: number

  constructor(session: Session, { reference, samples }: Baseline, shrink_ms: number) {
    this.#session = session
    this.#unstable = reference?.instability ?? new Set()
    this.#samples = samples
    this.#shrink_ms = shrink_ms
  }

  /** The messages of the suspicions that no trial has confirmed, also those that were not given up yet. */
  get unconfirmed(): ReadonlyArray<string> {
    const { sightings } = this.#session.tally
    return [...this.#failures].filter(([cause]) => !sightings.has(cause)).map(([, { message }]) => message)
  }

  planFor(workload: Workload, faults: ReadonlyArray<ControllerFault>, seed: number): TrialPlan {
    const known = new Set([...this.#session.tally.sightings.keys(), ...this.dismissed.keys()])
    const examined = { isQuick: true, unstable: this.#unstable, known }
    return {
      workload: { ...workload, isGenerated: true },
      seed,
      faults,
      examined,
      tolerated: new Set(this.dismissed.keys())
    }
  }

  /** Plays given steps. Their edits are compared with other trials, which create the same objects. */
  async examine(workload: Workload, faults: ReadonlyArray<ControllerFault>): Promise<void> {
    const session = this.#session
    const { seed, stop } = session
    const intents = editedIntents(workload, faults).slice(-comparisons_max)
    const plans = intents.map((intent) => ({
      workload: freshWorkload(workload, intent),
      seed,
      faults: [],
      isUnchecked: true
    }))
    const created = await runAll(session, plans, stop)
    const fresh = new Map(
      created.flatMap(({ isCut, records: [, record] }, index) =>
        record === undefined || isCut || record.refusals.length > 0
          ? []
          : [[keyOfIntent(intents[index]!), record] as const]
      )
    )
    for (let goesOn = true; goesOn && !stop.aborted;) {
      const plan = this.planFor(workload, faults, seed)
      const [trial] = await runAll(session, [{ ...plan, examined: { ...plan.examined!, fresh } }], stop)
      const tolerated = session.trials.tolerated.size + this.dismissed.size
      await this.conclude(trial!, true)
      goesOn = session.trials.tolerated.size + this.dismissed.size > tolerated
    }
  }

  /** `isFinal` gives a suspicion up after one failed confirmation, because a repetition would be the same. */
  async conclude(trial: TrialResult, isFinal = false): Promise<void> {
    const { tally } = this.#session
    tally.observe(trial)
    if (!hasFailed(trial) || this.dismissed.has(causeOf(trial.broken))) return
    if (tally.sightings.has(causeOf(trial.broken))) return tally.sighted(trial, Infinity)
    await this.#confirm(trial, isFinal)
  }

  async #confirm(suspected: Failed, isFinal: boolean): Promise<void> {
    const session = this.#session
    const cause = causeOf(suspected.broken)
    const began_ms = performance.now()
    session.onProgress(`confirming ${suspected.broken.id}`)
    const shrinking = withTimeLimit(session.signal, Math.min(this.#shrink_ms, session.left_ms() / 3))
    const found = await confirmed(session, { suspected, samples: this.#samples, shrinking })
    this.#shrink_ms -= performance.now() - began_ms
    if (found === undefined && session.signal.aborted) return void this.unfinished.set(cause, suspected.broken.message)
    if (found === undefined) {
      const times = (this.#failures.get(cause)?.times ?? 0) + 1
      this.#failures.set(cause, { times, message: suspected.broken.message })
      if (isFinal || times === failures_max) this.dismissed.set(cause, suspected.broken.message)
      return
    }
    session.tally.observe(found)
    session.tally.sighted(found, session.tally.sightings.size, {
      before: { steps: suspected.step, faults: suspected.injected.length }
    })
    tolerate(session, found.broken)
    session.onProgress("generated sequences")
  }
}
