/**
 * Adds what the recordings of the known defects and of the unsimulated features have shown to the report of a search.
 */
import { relative } from "node:path"
import { Struct } from "effect"
import { knownReleases } from "#model/kinds/releases.ts"
import { isInRelease, type KnownDefect } from "#properties/framework/property/known-defect.ts"
import { campaignFinding, sizeOf } from "#harness/counterexample/finding.ts"
import { plural } from "#harness/counts.ts"
import { headerOf } from "#harness/options/checks.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import { packageFile } from "#harness/package-files.ts"
import { commandText } from "#harness/report/command-text.ts"
import { writeText } from "#harness/report/outcome.ts"
import { writtenIfPossible } from "#harness/report/output-directory.ts"
import { type Finding, findingOf, listed, optionalRow, type Report } from "#harness/report/report.ts"
import { writePageBeside } from "#harness/report/write-pages.ts"
import { stepTexts } from "#harness/counterexample.ts"
import {
  type CheckedRecordings,
  checkRecordings,
  type Refutation,
  refuseUnknownWaivers,
  type Witness,
  waives
} from "#harness/search/known-defects/check.ts"
import type { Fact } from "#traces/page-data/campaign.ts"
import { disturbancesIn, excludingLines } from "#harness/checks/users/assumptions.ts"
import { make as makeRecorder } from "#traces/recorder.ts"
import type { RecordingsTask } from "#harness/search/known-defects/check.ts"
import type { RecordedDefects } from "#harness/search/report.ts"
import { allFeatures, type Recorded } from "#harness/search/known-defects/recorded.ts"

const namedDefects_max = 5

const releasesOf = (defect: KnownDefect): ReadonlyArray<string> =>
  knownReleases.filter((release) => isInRelease(defect, release))

const scenarioOf = ({ scenario }: Recorded): string => {
  const fromHere = relative(".", packageFile(scenario))
  return fromHere.startsWith("..") ? packageFile(scenario) : fromHere
}

const namesOf = (witnesses: ReadonlyArray<Witness>): string => {
  const names = witnesses.slice(0, namedDefects_max).map(({ shown }) => shown.name)
  return names.join(", ") + (witnesses.length > names.length ? ` and ${witnesses.length - names.length} more` : "")
}

const upstreamOf = ({ source, upstream }: KnownDefect): string => {
  const threads = [source.includes("#") ? source : undefined, upstream].filter((text) => text !== undefined)
  return threads.length > 0 ? threads.join("; ") : `no issue is known; the code is ${source}`
}

const titleOf = ({ defect, name }: Recorded): string => `the ${defect ? "known defect" : "unsimulated feature"} ${name}`

const featureRows = ({ recording, shown: { name, says } }: Witness): ReadonlyArray<Fact> => [
  [
    "Feature",
    `${name}, as recorded on ${recording.on}. In the simulator: ${says}`,
    `--waive ${name} accepts it, and --waive ${allFeatures} accepts all such features`
  ]
]

const defectRows = (defect: KnownDefect, { recording }: Witness): ReadonlyArray<Fact> => {
  const { fixedIn, name, says } = defect
  const fix = fixedIn === undefined ? "no release is known to have fixed it" : `${fixedIn} has fixed it`
  return [
    ["Defect", `${name}: ${says}`, `--waive ${name} accepts it`],
    ["Upstream", upstreamOf(defect)],
    ["Releases", `${releasesOf(defect).join(", ")}; ${fix}. The recording is of ${recording.on}`]
  ]
}

/** A recording also has behaviour that is not its defect's. */
const doubtOf = ({ witnesses: [first, ...others] }: Refutation): string | undefined => {
  const suspect = first!.shown.defect === undefined ? "the feature" : "the defect"
  if (others.length === 0) return undefined
  return `${suspect} may not be the cause: the recordings of ${namesOf(others)} violate it too`
}

/** The trace has no input, because a recording lacks the requests that a replay would need. */
const findingIn = (refutation: Refutation, task: RecordingsTask, context: ModeContext): Finding => {
  const witness = refutation.witnesses[0]!
  const { broken, recording, shown } = witness
  const { input } = recording
  const { kubernetes, module } = task
  const last = broken.line?.seq ?? recording.lines.findLastIndex(({ at_ms }) => at_ms <= broken.at_ms)
  const lines = recording.lines.slice(0, last + 1)
  const why = `plimsoll check found it in the recording of ${titleOf(shown)} on ${recording.on}`
  const header = Struct.omit(headerOf(input, broken, { why, ...(module && { module }) }), ["input", "simulator"])
  const recorder = makeRecorder()
  for (const line of lines) recorder.line(line)
  const file = context.out.pathsFor(broken.id).trace
  const trace = writtenIfPossible(file, () => writeText(file, recorder.trace(header)))
  const size = sizeOf(input)
  const found = { run: 0, count: 1, seed: input.seed, before: size, after: size, isMinimal: true, broken, lines, trace }
  const steps = input.script && { steps: stepTexts(input.script.objects, lines) }
  const finding = campaignFinding({ ...found, ...steps, ...(trace && writePageBeside(trace)) }, context.isVerbose)
  return {
    ...finding,
    runs: refutation.witnesses.length,
    details: [
      ...(shown.defect === undefined ? featureRows(witness) : defectRows(shown.defect, witness)),
      ...optionalRow("Note", doubtOf(refutation)),
      ...listed("Assume", excludingLines(disturbancesIn(recording.lines), refutation.property.assume))
    ],
    scenario: scenarioOf(shown),
    replay: commandText(["check"], { properties: module, only: [broken.id], runs: 0, kubernetes, waive: task.waived })
  }
}

const waivedFinding = ({ broken, shown }: Witness): Finding => ({
  ...findingOf(broken),
  scenario: scenarioOf(shown),
  waiver: `${titleOf(shown)} violates it, which --waive accepts`
})

const summaryOf = ({ count, features, on, refutations, skipped }: CheckedRecordings): ReadonlyArray<string> => [
  ...(count === 0
    ? []
    : [`${plural(count, "known defect")} and ${plural(features, "unsimulated feature")}, as recorded on ${on}`]),
  ...refutations.map(
    ({ property, waived, witnesses }) => `  ${property.id}: violated in ${namesOf([...witnesses, ...waived])}`
  ),
  ...skipped.map(({ id }) => `${id} was not checked on them, because it needs Leases or the components' own events`)
]

const jsonOf = ({ count, on, refutations, skipped }: CheckedRecordings): object => ({
  count,
  on,
  skipped: skipped.map(({ id }) => id),
  violations: refutations.flatMap(({ property, waived, witnesses }) =>
    [...witnesses, ...waived].map(({ shown }) => ({
      property: property.id,
      ...(shown.defect === undefined
        ? { feature: shown.name }
        : { defect: shown.name, upstream: upstreamOf(shown.defect), releases: releasesOf(shown.defect) }),
      scenario: scenarioOf(shown),
      isWaived: waived.some((witness) => witness.shown === shown)
    }))
  )
})

/** A counterexample of the search is shrunk and mostly has an everyday cause, so its property needs no recording. */
const withRecordings = (report: Report, task: RecordingsTask, context: ModeContext): Report => {
  const properties = task.properties.filter(({ id }) => !report.findings.some(({ property }) => property === id))
  if (properties.length === 0) return report
  const checked = checkRecordings({ ...task, properties })
  const { exceptions, refutations } = checked
  const isNews = ({ witnesses }: Refutation): boolean => witnesses.length > 0
  const waived = refutations.flatMap((refutation) => refutation.waived)
  // The recordings have not been checked for a property that the search has refuted.
  const unused = (properties.length < task.properties.length ? [] : task.waived).filter(
    (name) => !waived.some(({ shown }) => waives([name], shown))
  )
  const thrown = exceptions.map(
    ({ broken, shown }) =>
      `${broken.thrownBy} threw an exception on the recording of ${shown.name}: ${broken.found.split("\n")[0]}`
  )
  return {
    ...report,
    findings: [
      ...refutations.filter(isNews).map((refutation) => findingIn(refutation, task, context)),
      ...report.findings,
      ...waived.map(waivedFinding)
    ],
    undecided: [...report.undecided, ...thrown],
    warnings: [
      ...(report.warnings ?? []),
      ...unused.map((name) => ({ id: "check.unused-waiver", message: `--waive ${name} has accepted nothing` }))
    ],
    facts: [...listed("Recordings", summaryOf(checked)), ...report.facts],
    statistics: { ...report.statistics, events: (report.statistics.events ?? 0) + checked.events },
    json: (conclusion) => ({ ...report.json(conclusion), recordings: jsonOf(checked) })
  }
}

/** Throws BadInput. */
export const onRecordings = (task: RecordingsTask): RecordedDefects => {
  refuseUnknownWaivers(task.waived)
  return (report, context) => withRecordings(report, task, context)
}
