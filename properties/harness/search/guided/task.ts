/** What a campaign gives to the guided search, and to the check on the recordings of known defects. */
import type { Property } from "#properties/framework/property.ts"
import type { SearchPlan } from "#harness/search/guided/plan.ts"
import type { Controls, Plan, Worker } from "#harness/search/workers.ts"
import type { Ran } from "#harness/search/tally.ts"
import type { CaseCounts } from "#harness/checks/cases.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import type { Report } from "#harness/report/report.ts"
import type { Options } from "#harness/run.ts"

/** One worker's part of the search. */
export interface SearchTask extends Pick<SearchPlan, "cost" | "isAlone" | "real" | "runs" | "stopsWithoutProgress"> {
  readonly plan: Plan
  readonly worker: Worker
  readonly controls: Controls
  readonly options: Options
  readonly wall_ms: number | undefined
  readonly isViolatedElsewhere: (id: string) => boolean
  readonly each: (ran: Ran, cases: CaseCounts) => void
}

export interface RecordingsTask {
  /** The user's properties that are selected. */
  readonly properties: ReadonlyArray<Property>
  /** The value of --properties. */
  readonly module: string | undefined
  readonly kubernetes: string | undefined
  /** The names of the known defects that the user accepts. */
  readonly waived: ReadonlyArray<string>
}

/** What the recordings of the known defects have shown. */
export interface RecordedDefects {
  /** The ids of the properties that need no search. */
  readonly refuted: ReadonlyArray<string>
  readonly addTo: (report: Report, context: ModeContext) => Report
}
