/** Adds up the runs of a search as they end. With a destination, it also writes them to a file that `merge` reads. */
import { type CaseCounts, Cases } from "#harness/checks/cases.ts"
import { addedCoverage, type CoverageCounts } from "#harness/checks/conformance/coverage.ts"
import type { SweepTotals } from "#harness/report/sweep-totals.ts"
import { type RunsByTarget, TargetCounts } from "#harness/search/campaign/target-counts.ts"
import { type Destination, ResultsFile } from "#harness/search/results/file.ts"
import type { Identity } from "#harness/search/results/format.ts"
import type { SearchTotals } from "#harness/search/results/search-totals.ts"
import type { ShardReport, ShardReports } from "#harness/search/results/shard-report.ts"
import { type Ran, type Summary, Tally } from "#harness/search/tally.ts"
import type { Finished } from "#harness/search/trial.ts"

export interface Campaign extends Pick<Identity, "about" | "basis" | "bug" | "kubernetes" | "selected"> {
  readonly summary: Summary
  readonly coverage: ReadonlyArray<CoverageCounts>
  /** Undefined for results of a format that has no premise counts. */
  readonly cases?: CaseCounts | undefined
  /** Undefined for results of a format that does not count the targets of the rules. */
  readonly targets?: RunsByTarget | undefined
  /** By shard: the totals of its search for counterexamples. */
  readonly searches?: ReadonlyArray<SearchTotals>
  readonly sweep?: SweepTotals | undefined
  /** For shards that store their reports in place of their runs. */
  readonly shards?: ShardReports | undefined
  /** For shards of `check -f`: what each has reported, with the waivers that it had. */
  readonly findings?: ShardReports["findings"] | undefined
  /** True if the runs are of a user's manifests. */
  readonly isOfManifests?: boolean
  /** True if the runs may be those of another simulator version, so that their failures may not reproduce. */
  readonly isOfOtherSimulator?: boolean
}

const totalsInterval_ms = 10_000 // ASSUMED: a kilobyte for each chart.

export class Results {
  readonly #identity: Identity
  readonly #file: ResultsFile | undefined
  readonly #tally: Tally
  readonly #cases = new Cases()
  readonly #targets = new TargetCounts()
  readonly #searches: Array<SearchTotals> = []
  readonly #unfinished: Array<string> = []
  #coverage: CoverageCounts = {}
  #sweep: SweepTotals | undefined
  #runs = 0
  #totalsWrittenAt_ms = performance.now()

  constructor(identity: Identity, destination?: Destination) {
    this.#identity = identity
    this.#file = destination && new ResultsFile(destination, identity)
    this.#tally = new Tally({ ...identity, isFocused: identity.about !== undefined })
  }

  add(ran: Ran, { cases, coverage = {}, targets = [] }: Pick<Finished, "cases" | "coverage" | "targets">): void {
    this.#runs++
    this.#tally.add(ran)
    this.#cases.add(cases)
    this.#targets.addRun(targets)
    this.#coverage = addedCoverage(this.#coverage, coverage)
    this.#file?.write({ ran: { ...ran, reached: ran.reached.map((id) => this.#identity.sometimes.indexOf(id)) } })
    if (performance.now() - this.#totalsWrittenAt_ms >= totalsInterval_ms) this.#writeTotals()
  }

  addSearch(search: SearchTotals): void {
    this.#searches.push(search)
    this.#file?.write({ search })
  }

  addSweep(sweep: SweepTotals): void {
    this.#sweep = sweep
    this.#file?.write({ sweep })
  }

  addReport(report: ShardReport): void {
    this.#file?.write({ report })
  }

  /** Records why the verdict cannot be *held*, such as a run that did not finish. */
  unfinished(reason: string): void {
    this.#unfinished.push(reason)
    this.#tally.unfinished(reason)
  }

  /** The runs so far. */
  get campaign(): Campaign {
    const { about, bug, kubernetes, selected, sweep } = this.#identity
    return {
      about,
      bug,
      kubernetes,
      selected,
      isOfManifests: sweep !== undefined,
      summary: this.#tally.summary(),
      coverage: [this.#coverage],
      cases: this.#cases.counts(),
      targets: this.#targets.counts(),
      searches: this.#searches,
      sweep: this.#sweep
    }
  }

  /** `isAborted` is true if the user has stopped the search. */
  end(isAborted: boolean): Campaign {
    if (isAborted) this.#tally.aborted()
    this.#writeTotals()
    this.#file?.write({ end: { unfinished: this.#unfinished, isAborted, runs: this.#runs } })
    this.#file?.close()
    return this.campaign
  }

  #writeTotals(): void {
    this.#file?.write({ coverage: this.#coverage })
    this.#file?.write({ cases: this.#cases.counts() })
    this.#file?.write({ targets: this.#targets.counts() })
    this.#totalsWrittenAt_ms = performance.now()
  }
}
