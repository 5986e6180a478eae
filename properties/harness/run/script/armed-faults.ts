/** The fault steps with `atWrite`. Each begins at that write of the run, wherever it stands among the steps. */
import type { Line } from "#model/events.ts"
import type { Step } from "#model/events/steps.ts"
import { endsQuiescence } from "#harness/checks/ends-quiescence.ts"
import type { FaultStep } from "#harness/run/script/faults.ts"

export const isArmed = (step: Step): step is FaultStep & { readonly atWrite: number } => "atWrite" in step

/** Counts the writes from the beginning of the deployment to that of the healed phase. */
export class WriteCounter {
  count = 0
  #isCounting = false

  /** Returns true for a write that counts. */
  onEvent(line: Line): boolean {
    const { entity, event } = line
    if (event.type === "step.began" && entity === "0") this.#isCounting = true
    else if (event.type === "phase.began" && event.phase === "healed") this.#isCounting = false
    const counts = this.#isCounting && endsQuiescence(line)
    if (counts) this.count++
    return counts
  }
}

interface Numbered {
  readonly step: FaultStep
  readonly number: number
}

export class ArmedFaults {
  readonly #writes = new WriteCounter()
  /** Those that have not begun. */
  #waiting: ReadonlyArray<Numbered>

  constructor(steps: ReadonlyArray<Step>) {
    this.#waiting = steps.flatMap((step, index) => (isArmed(step) ? { step, number: index + 1 } : []))
  }

  /** Returns the steps that begin at this event. */
  onEvent(line: Line): ReadonlyArray<Numbered> {
    if (this.#waiting.length === 0 || !this.#writes.onEvent(line)) return []
    const due = this.#waiting.filter(({ step }) => step.atWrite === this.#writes.count)
    this.#waiting = this.#waiting.filter((one) => !due.includes(one))
    return due
  }
}
