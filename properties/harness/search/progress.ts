/** Adds up the reports of a campaign's workers, and shows them as progress. */
import { Progress } from "#harness/report/progress.ts"
import type { Plan, Report, Worker } from "#harness/search/workers.ts"
import { count, duration, plural } from "#harness/report/terminal.ts"

export class CampaignProgress {
  /**
   * With a planted bug, the index of the earliest run with a violation: later runs are not needed. With --fail-fast,
   * -1 after any violation.
   */
  lastRun = Infinity
  readonly #plan: Plan
  readonly #total: number | undefined
  readonly #progress = new Progress()
  readonly #began_ms = performance.now()
  readonly #virtual_ms = new Map<Worker, number>()
  readonly #violated = new Set<string>()
  #finished = 0

  /** `total`: the number of runs on this machine, unless only time limits the campaign. */
  constructor(plan: Plan, total: number | undefined) {
    this.#plan = plan
    this.#total = total
  }

  add(report: Exclude<Report, { type: "unwritten" }>, worker: Worker): void {
    if (report.type === "progress") this.#virtual_ms.set(worker, report.virtual_ms)
    else {
      this.#finished++
      if (report.thrown !== undefined) this.#addException(report.thrown, report.name)
      else if (report.violated !== undefined) this.#addViolation(report.violated, report.run, report.name)
    }
    const minutes = this.#plan.minutes ?? this.#plan.search?.minutes ?? Infinity
    const done = Math.max(this.#finished / (this.#total ?? Infinity),
      (performance.now() - this.#began_ms) / (minutes * 60_000))
    const runs = this.#total === undefined ? plural(this.#finished, "run")
      : `${count(this.#finished)} of ${plural(this.#total, "run")}`
    const simulated = duration([...this.#virtual_ms.values()].reduce((sum, one) => sum + one, 0))
    const violations = this.#violated.size === 0 ? "no violation" : plural(this.#violated.size, "violation")
    this.#progress.update(done, `${runs}, ${simulated} simulated, ${violations}`)
  }

  clear(): void {
    this.#progress.clear()
  }

  /** A user's property that throws is bad input, so further runs would be wasted. */
  #addException(thrown: string, name: string): void {
    if (!this.#violated.has(thrown)) {
      this.#progress.clear()
      console.error(`${name}: ${thrown}`)
    }
    if (this.#plan.failFast === true || this.#plan.selected?.properties !== undefined) this.lastRun = -1
    this.#violated.add(thrown)
  }

  /** A campaign may go on for hours, so each violated property is named at once. */
  #addViolation(id: string, run: number, name: string): void {
    if (this.#plan.bug !== undefined) this.lastRun = Math.min(this.lastRun, run)
    else if (!this.#violated.has(id)) {
      this.#progress.clear()
      console.error(`${name} violated ${id}`)
    }
    if (this.#plan.failFast === true) this.lastRun = -1
    this.#violated.add(id)
  }
}
