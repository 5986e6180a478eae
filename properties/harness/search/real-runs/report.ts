/** Adds what the shipped real runs have shown to the report of a search. */
import { relative } from "node:path"
import { Struct } from "effect"
import { knownReleases } from "#model/kinds/releases.ts"
import type { Property } from "#properties/framework/property.ts"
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
import { stepTexts, writeScenario } from "#harness/counterexample.ts"
import {
  type CheckedRecordings,
  checkRecordings,
  type Refutation,
  refuseUnknownWaivers,
  type Witness,
  waives
} from "#harness/search/real-runs/check.ts"
import type { Fact } from "#traces/page-data/campaign.ts"
import { disturbancesIn, excludingLines } from "#harness/checks/users/assumptions.ts"
import { make as makeRecorder } from "#traces/recorder.ts"
import type { RecordingsTask } from "#harness/search/real-runs/check.ts"
import type { RecordedDefects } from "#harness/search/report.ts"
import { allFeatures, type Recorded } from "#harness/search/real-runs/recorded.ts"
import { simulatedViolation, simulatorSeeds } from "#harness/search/real-runs/simulated.ts"

const named_max = 5

const releasesOf = (defect: KnownDefect): ReadonlyArray<string> =>
  knownReleases.filter((release) => isInRelease(defect, release))

const scenarioOf = ({ scenario }: Recorded): string => {
  const fromHere = relative(".", packageFile(scenario))
  return fromHere.startsWith("..") ? packageFile(scenario) : fromHere
}

const namesOf = (witnesses: ReadonlyArray<Witness>): string => {
  const names = witnesses.slice(0, named_max).map(({ recording }) => recording.name)
  return names.join(", ") + (witnesses.length > names.length ? ` and ${witnesses.length - names.length} more` : "")
}

const upstreamOf = ({ source, upstream }: KnownDefect): string => {
  const threads = [source.includes("#") ? source : undefined, upstream].filter((text) => text !== undefined)
  return threads.length > 0 ? threads.join("; ") : `no issue is known; the code is ${source}`
}

const titleOf = ({ recording: { name }, shown }: Witness): string => {
  if (shown === undefined) return `the real run ${name}`
  return `the ${shown.defect ? "known defect" : "unsimulated feature"} ${name}`
}

const ordinaryRows = ({ recording }: Witness, property: Property): ReadonlyArray<Fact> => [
  ["Real run", `${recording.name}, as recorded on ${recording.on}`],
  [
    "Simulator",
    simulatedViolation(recording, property) === undefined
      ? `lacks this behaviour: the property holds in ${plural(simulatorSeeds, "simulated run")} of the scenario`
      : "violates the property in this scenario too"
  ]
]

const featureRows = ({ name, says }: Recorded, { recording }: Witness): ReadonlyArray<Fact> => [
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
const doubtOf = ({ defect }: Recorded, others: ReadonlyArray<Witness>): string | undefined =>
  others.length === 0
    ? undefined
    : `the ${defect ? "defect" : "feature"} may not be the cause: the recordings of ${namesOf(others)} violate it too`

const rowsOf = ({ property, witnesses: [first, ...others] }: Refutation): ReadonlyArray<Fact> => {
  const { shown } = first!
  if (shown === undefined) return ordinaryRows(first!, property)
  return [
    ...(shown.defect === undefined ? featureRows(shown, first!) : defectRows(shown.defect, first!)),
    ...optionalRow("Note", doubtOf(shown, others))
  ]
}

/** The trace has no input, because a recording lacks the requests that a replay would need. */
const findingIn = (refutation: Refutation, task: RecordingsTask, context: ModeContext): Finding => {
  const witness = refutation.witnesses[0]!
  const { broken, recording, shown } = witness
  const { input } = recording
  const { kubernetes, module } = task
  const last = broken.line?.seq ?? recording.lines.findLastIndex(({ at_ms }) => at_ms <= broken.at_ms)
  const lines = recording.lines.slice(0, last + 1)
  const why = `plimsoll check found it in the recording of ${titleOf(witness)} on ${recording.on}`
  const header = Struct.omit(headerOf(input, broken, { why, ...(module && { module }) }), ["input", "simulator"])
  const recorder = makeRecorder()
  for (const line of lines) recorder.line(line)
  const paths = context.out.pathsFor(broken.id)
  const trace = writtenIfPossible(paths.trace, () => writeText(paths.trace, recorder.trace(header)))
  const size = sizeOf(input)
  const found = { run: 0, count: 1, seed: input.seed, before: size, after: size, isMinimal: true, broken, lines, trace }
  const steps = input.script && { steps: stepTexts(input.script.objects, lines) }
  const finding = campaignFinding({ ...found, ...steps, ...(trace && writePageBeside(trace)) }, context.isVerbose)
  return {
    ...finding,
    runs: refutation.witnesses.length,
    details: [
      ...rowsOf(refutation),
      ...listed("Assume", excludingLines(disturbancesIn(recording.lines), refutation.property.assume))
    ],
    scenario:
      shown === undefined
        ? writeScenario({ broken, paths, properties: module }, recording.scenario!, "run FILE --on-kubernetes")
        : scenarioOf(shown),
    replay: commandText(["check"], { properties: module, only: [broken.id], runs: 0, kubernetes, waive: task.waived })
  }
}

const waivedFinding = (witness: Witness): Finding => ({
  ...findingOf(witness.broken),
  scenario: witness.shown && scenarioOf(witness.shown),
  waiver: `${titleOf(witness)} violates it, which --waive accepts`
})

const summaryOf = ({ counts, on, premises, refutations, skipped }: CheckedRecordings): ReadonlyArray<string> => {
  const runs = `${plural(counts.ordinary, "ordinary run")}, ${plural(counts.defects, "known defect")}`
  const resultOf = ([id, count]: readonly [string, number]): string => {
    const refutation = refutations.find(({ property }) => property.id === id)
    if (refutation === undefined) return `  ${id}: held in ${plural(count, "run")} with its premise`
    return `  ${id}: violated in ${namesOf([...refutation.witnesses, ...refutation.waived])}`
  }
  return [
    ...(on === undefined ? [] : [`${runs} and ${plural(counts.features, "unsimulated feature")} of ${on}`]),
    ...Array.from(premises, resultOf),
    ...skipped.map(({ id }) => `${id} was not checked on them, because it needs Leases or the components' own events`)
  ]
}

/** For the line of a verdict *held*. */
const caveatOf = ({ premises, skipped }: CheckedRecordings): string | undefined => {
  const counts = [...premises.values(), ...skipped.map(() => 0)]
  if (counts.length === 0) return undefined
  const [least, most] = [Math.min(...counts), Math.max(...counts)]
  const range = least === most ? "" : `${least} to `
  return `${range}${plural(most, "recorded real run")} met ${counts.length === 1 ? "the" : "each"} premise`
}

const originOf = ({ recording: { name }, shown }: Witness): object => {
  if (shown === undefined) return { run: name }
  const { defect } = shown
  const own = defect ? { defect: name, upstream: upstreamOf(defect), releases: releasesOf(defect) } : { feature: name }
  return { ...own, scenario: scenarioOf(shown) }
}

const jsonOf = ({ counts, on, premises, refutations, skipped }: CheckedRecordings): object => ({
  count: counts.defects,
  runs: counts.ordinary + counts.defects + counts.features,
  on,
  premises: Object.fromEntries(premises),
  skipped: skipped.map(({ id }) => id),
  violations: refutations.flatMap(({ property, waived, witnesses }) =>
    [...witnesses, ...waived].map((witness) => ({
      property: property.id,
      ...originOf(witness),
      isWaived: waived.includes(witness)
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
    (name) => !waived.some((witness) => waives([name], witness))
  )
  const thrown = exceptions.map(
    ({ broken, recording }) =>
      `${broken.thrownBy} threw an exception on the recording of ${recording.name}: ${broken.found.split("\n")[0]}`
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
    caveat: [report.caveat, caveatOf(checked)].filter((text) => text !== undefined).join("; "),
    statistics: { ...report.statistics, events: (report.statistics.events ?? 0) + checked.events },
    json: (conclusion) => ({ ...report.json(conclusion), recordings: jsonOf(checked) })
  }
}

/** Throws BadInput. */
export const onRecordings = (task: RecordingsTask): RecordedDefects => {
  refuseUnknownWaivers(task.waived)
  return (report, context) => withRecordings(report, task, context)
}
