/**
 * What a campaign needs of the search for counterexamples. The search is in harness/falsify/. It generates scenarios,
 * so it lies above this folder, and a caller passes it in.
 */
import type { Property } from "#properties/framework/property.ts"
import type { Counterexample } from "#harness/counterexample/finding.ts"
import type { Campaign } from "#harness/search/results.ts"
import type { SearchPlan } from "#harness/search/guided/plan.ts"
import type { SearchTotals } from "#harness/search/results/search-totals.ts"
import type { Controls, Plan, Worker } from "#harness/search/workers.ts"
import type { Failed, Ran } from "#harness/search/tally.ts"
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

export interface Searcher {
  /** Throws BadInput. */
  readonly onRecordings: (task: RecordingsTask) => RecordedDefects
  /** Builds the real components. Rejects with BadInput. */
  readonly realComponents: (context: ModeContext) => Promise<NonNullable<SearchPlan["real"]>>
  readonly search: (task: SearchTask) => Promise<SearchTotals>
  /** Shrinks a violation of a user's property, and writes its files. */
  readonly counterexampleOf: (
    failed: Failed,
    campaign: Campaign,
    options: Options,
    budget_ms: number,
    context: ModeContext
  ) => Promise<Counterexample>
}

/** The search takes a moment to load, and most campaigns have none. */
export type LoadSearcher = () => Promise<Searcher>
