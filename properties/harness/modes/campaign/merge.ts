/** plimsoll merge: joins the shards of one campaign into one report. */
import type { MergeFlags } from "#harness/modes/campaign/flags.ts"
import { shrinkAndReport } from "#harness/check.ts"
import { read } from "#harness/search/results/read.ts"
import { distinctFindings, joinedReport } from "#harness/search/results/shard-report.ts"
import { onRecordings } from "#harness/search/real-runs/report.ts"
import { usersIn } from "#harness/search/guided/plan.ts"
import { judging } from "#harness/options/checks.ts"
import { statedReleaseDoubt } from "#harness/options/kubernetes-flag.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import { loadChoice } from "#harness/options/user-properties.ts"
import { BadInput, probeDirectory } from "#harness/report/outcome.ts"
import type { Report } from "#harness/report/report.ts"
import type { Campaign } from "#harness/search/results.ts"
import { refuseEdits } from "#harness/search/results/basis.ts"

/**
 * A shard of `check -f` has reported its own violations, and only it knows which of them the user allows. The other
 * violations are from a shard that was killed before its report.
 */
const withoutReported = (campaign: Campaign): Campaign => {
  const reported = new Set(campaign.findings?.map(({ property }) => property))
  const failures = campaign.summary.failures.filter(({ broken }) => !reported.has(broken.id))
  return { ...campaign, summary: { ...campaign.summary, failures } }
}

/** The values of --waive in the shards. */
const waivedIn = ({ basis }: Campaign): ReadonlyArray<string> =>
  basis?.flags.filter((_, index, words) => words[index - 1] === "--waive") ?? []

export const mergeShards = async (
  { change, directories, properties, shrinkSeconds, waive }: MergeFlags,
  context: ModeContext
): Promise<Report> => {
  const campaign = read(directories)
  const { basis, bug, findings = [], isOfManifests, kubernetes, searches = [], selected } = campaign
  probeDirectory(context.out.path)
  if (basis !== undefined) refuseEdits(basis, { change, properties })
  if (campaign.shards !== undefined) return joinedReport(campaign.shards, campaign.summary)
  for (const [flag, module] of [
    ["properties", properties],
    ["change", change]
  ] as const) {
    if (selected?.[flag] === undefined || module !== undefined) continue
    throw new BadInput({ message: `give --${flag} ${selected[flag]}, as the campaign had it` })
  }
  const choice = await loadChoice({ ...selected, properties, change })
  const own = usersIn(judging(undefined, choice).selection)
  const task = { properties: own, module: properties, kubernetes, waived: [...waivedIn(campaign), ...waive] }
  // The recordings have no manifests of the user, no planted bug and no change.
  const hasRecordings = searches.length > 0 && isOfManifests !== true && (bug ?? change) === undefined
  const recorded = hasRecordings ? onRecordings(task) : undefined
  const report = await shrinkAndReport(withoutReported(campaign), { shrinkSeconds, choice, recorded }, context)
  const isUnverified = basis === undefined && properties !== undefined
  const doubts = isUnverified ? [`the shards are too old to show that they checked this version of ${properties}`] : []
  const ofRelease = kubernetes && statedReleaseDoubt(kubernetes)
  return {
    ...report,
    findings: [...report.findings, ...distinctFindings(findings)],
    undecided: [...report.undecided, ...doubts, ...(ofRelease === undefined ? [] : [ofRelease])]
  }
}
