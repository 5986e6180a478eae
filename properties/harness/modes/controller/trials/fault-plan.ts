/** The trials with faults of a campaign: those of its main workload, and those of the edits that it finds. */
import { sumOf } from "#harness/counts.ts"
import { type Edit, type EditQueue, editSteps } from "#harness/modes/controller/trials/edit-queue.ts"
import { firstTypes } from "#harness/modes/controller/trials/fault-sets.ts"
import { type FaultChoice, FaultTrials } from "#harness/modes/controller/trials/fault-trials.ts"
import { runAll, type Session } from "#harness/modes/controller/trials/session.ts"
import { type Compared, soundPart } from "#harness/modes/controller/trials/trials.ts"
import type { Workload } from "#harness/modes/controller/trials/workload.ts"
import type { FaultType } from "#harness/scenario/controller-faults.ts"

/** How much of the plan was done. */
export interface FaultCounts {
  readonly enumerated: number
  readonly enumeratedTried: number
  readonly enumeratedAlone: number
}

/** The trials that an edit gets beyond the plan. */
export const extraTrials = 12

/** The plan has all faults of the main workload, and the crashes and stale views of edits that create or delete. */
export class FaultPlan {
  /** Absent until the samples are known to work. */
  main: FaultTrials | undefined
  readonly #session: Session
  readonly #types: ReadonlyArray<FaultType>
  readonly #trials_max: number
  readonly #ofEdits: Array<FaultTrials> = []
  readonly #extras: Array<FaultTrials> = []
  /** The clean edits that have had only the faults of the plan. */
  readonly #begun: Array<Compared> = []

  constructor(session: Session, types: ReadonlyArray<FaultType>, trials_max: number) {
    this.#session = session
    this.#types = types
    this.#trials_max = trials_max
  }

  get trialsLeft(): number {
    return this.#trials_max - sumOf([...this.#planned, ...this.#extras], ({ planned }) => planned)
  }

  get counts(): FaultCounts {
    return {
      enumerated: sumOf(this.#planned, ({ listed }) => listed.length),
      enumeratedTried: sumOf(this.#planned, ({ tried }) => tried),
      enumeratedAlone: sumOf(this.#planned, ({ triedAlone }) => triedAlone)
    }
  }

  get #planned(): ReadonlyArray<FaultTrials> {
    return this.main === undefined ? [] : [this.main, ...this.#ofEdits]
  }

  get #isOver(): boolean {
    return this.trialsLeft <= 0 || this.#session.stop.aborted
  }

  begin({ reference, workload }: Compared, own?: FaultChoice["own"]): FaultTrials {
    return (this.main ??= new FaultTrials(this.#session, workload, reference, { types: this.#types, own }))
  }

  /** Takes the edits from their queue, and runs their sets of crashes and of stale views. */
  async addEdits(edits: Array<Edit>, goesOn: () => boolean = () => true): Promise<void> {
    const types = this.#types.filter((type) => firstTypes.includes(type))
    while (types.length > 0 && edits.length > 0 && !this.#isOver && goesOn()) {
      const { isClean, workload } = edits.shift()!
      const compared = await this.#compared(workload)
      if (compared === undefined) continue
      if (isClean) this.#begun.push(compared)
      this.#ofEdits.push(this.#trialsOfEdit(compared, { types }))
      await this.#ofEdits.at(-1)!.runSets(this.trialsLeft)
    }
  }

  /** Runs at most `count` trials of the plan for each workload. */
  async runListed(count: number, goesOn?: () => boolean): Promise<void> {
    for (const trials of this.#planned) await trials.runListed(Math.min(count, this.trialsLeft), goesOn)
  }

  /** Gives one edit a few trials with the faults that the plan lacks. */
  async runExtras({ novel, repeating, updating }: EditQueue): Promise<void> {
    const begun = this.#begun.shift()
    const types = this.#types.filter((type) => begun === undefined || !firstTypes.includes(type))
    if (types.length === 0 || this.#isOver) return
    const edit = begun === undefined ? (novel.shift() ?? repeating.shift() ?? updating.shift()) : undefined
    const compared = edit?.isClean === true ? await this.#compared(edit.workload) : begun
    if (compared === undefined) return
    this.#extras.push(this.#trialsOfEdit(compared, { types, seed: this.#extras.length + 1 }))
    await this.#extras.at(-1)!.runListed(Math.min(extraTrials, this.trialsLeft))
  }

  /** Only this shard has found the edit, so it runs all trials of it. */
  #trialsOfEdit({ reference, workload }: Compared, choice: FaultChoice): FaultTrials {
    const session = { ...this.#session, shard: { index: 1, count: 1 } }
    return new FaultTrials(session, workload, reference, { ...choice, steps: editSteps })
  }

  /** An edit is often sound although its reversal is not, so the workload ends before the first step that fails. */
  async #compared(workload: Workload): Promise<Compared | undefined> {
    const { onProgress, seed, stop } = this.#session
    onProgress("an edit without faults")
    const plans = [seed, seed + 1].map((own) => ({ workload, seed: own, faults: [] }))
    const trials = await runAll(this.#session, plans, stop)
    return soundPart(workload, trials, editSteps[0]!)
  }
}
