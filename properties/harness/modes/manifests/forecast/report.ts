/** Turns the runs of a forecast into its report, and writes their traces. */
import { gzipSync } from "node:zlib"
import {
  type ForecastClaim,
  requirableClaims,
  upgradeClaims,
  violationOfHarm
} from "#properties/application/forecast/claims.ts"
import type { HarmKind } from "#properties/application/forecast/harms.ts"
import type { Diagnosis } from "#properties/framework/diagnosis.ts"
import { refOfText } from "#properties/framework/object-ref.ts"
import type { Property } from "#properties/framework/property.ts"
import type { Broken } from "#harness/checks/violation.ts"
import { addedCounts, plural, sumOf } from "#harness/counts.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { headerOf } from "#harness/options/checks.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import { addedCases, claimsOf } from "#harness/report/claims.ts"
import { commandText } from "#harness/report/command-text.ts"
import { reasonsOf } from "#harness/report/conclude.ts"
import { writeBytes } from "#harness/report/outcome.ts"
import { refuseSecretValues } from "#harness/processes/outlet.ts"
import { writtenIfPossible } from "#harness/report/output-directory.ts"
import { type Claim, type Finding, findingOf, listed, optionalRow, type Report } from "#harness/report/report.ts"
import { duration } from "#harness/report/terminal.ts"
import { brokenId } from "#harness/run/script/left-alone.ts"
import type { Settings } from "#harness/modes/manifests/forecast/plan.ts"
import {
  claimsUnder,
  isDependency,
  isViolation,
  type PlayedDisruption,
  type Result,
  resultsOf,
  undecidedSubjects
} from "#harness/modes/manifests/forecast/results.ts"
import { causesOf, orderText, totalsOf, totalsText } from "#harness/modes/manifests/forecast/causes.ts"
import {
  assumptionsIn,
  factsOf,
  longestDrain,
  platformsOf,
  upgradedNodesOf
} from "#harness/modes/manifests/forecast/facts.ts"
import { causeRow, findingRow, fullRow, screenOf } from "#harness/modes/manifests/forecast/screen.ts"
import type { Fact } from "#traces/page-data/campaign.ts"
import type { Waiver } from "#harness/manifests/application/read-waivers.ts"
import type { LoadedSnapshot } from "#harness/manifests/snapshot.ts"
import { canDecide, type Gap, isOfInput } from "#harness/manifests/snapshot/assumptions.ts"
import { type Remedies, remedyKey } from "#harness/modes/manifests/forecast/played-remedies.ts"
import { notModelledId } from "#harness/checks/unmodelled-fields.ts"
import { encodeFooter, encodeHeader } from "#traces/format.ts"
import { snapshotCommand } from "#harness/manifests/snapshot/prepared.ts"
import { type Shown, type SnapshotFlags, withFiles } from "#harness/modes/manifests/forecast/finding-files.ts"

export interface Forecast {
  readonly loaded: LoadedSnapshot
  readonly settings: Settings
  readonly ran: ReadonlyArray<PlayedDisruption>
  /** The number of runs that --minutes, --fail-fast or a signal have left out. */
  readonly skipped: number
  readonly remedies: Remedies
  /** False for a claim that --only or --skip leaves out. */
  readonly isSelected: (id: string) => boolean
  readonly ownProperties: ReadonlyArray<Property>
  readonly waivers: ReadonlyArray<Waiver>
  readonly flags: SnapshotFlags
  readonly wall_ms: number
}

/** Each trace holds the whole snapshot, so a large one is compressed. */
const plainTrace_max = 2 ** 20
/** The time after which the run of a finding reports what is left. */
const healed_ms = 10_000

/** The trace has only the run's input. `show` and `replay` compute its events. */
const writeTrace = (
  name: string,
  input: RunInput,
  broken: Broken | undefined,
  { out }: ModeContext
): string | undefined => {
  const { input: _, ...header } = headerOf(input, broken, { why: `plimsoll check -f played ${name} on a snapshot` })
  const text = `${encodeHeader({ ...header, isInputOnly: true, input })}\n${encodeFooter(0)}\n`
  const isLarge = text.length > plainTrace_max
  const file = out.pathsFor(name).trace + (isLarge ? ".gz" : "")
  return writtenIfPossible(file, () => {
    refuseSecretValues(file, text)
    writeBytes(file, isLarge ? gzipSync(text, { level: 1 }) : text, true)
  })
}

const filesOf = (trace: string | undefined): Partial<Finding> => ({
  trace,
  replay: trace && commandText(["replay", trace], {})
})

const diagnosisOf = ({ harm, remedy }: Result): Diagnosis => {
  const { blames, cause, diagnosis, kind, reason = kind, subject } = harm
  return {
    object: refOfText(blames ?? subject),
    ...diagnosis,
    cause: { kind: reason, says: cause },
    remedy: remedy ?? { says: harm.remedy, patch: diagnosis?.remedy?.patch }
  }
}

const findingFor = (result: Result, context: ModeContext): Finding => {
  const { claim, disruption, harm, runs, waiver } = result
  const { id, kind, says } = claim!
  const { found, objects } = violationOfHarm(harm)
  const message = disruption.isUpgrade ? found : `${found}, under ${disruption.title}`
  const broken = {
    kind: kind === "always" ? "safety" : "liveness",
    id,
    says,
    invariants: [],
    objects,
    expected: says,
    found,
    message,
    at_ms: harm.at_ms
  } as Broken
  const { input } = disruption
  const sought = { ...input, healed_ms, script: { ...input.script!, sought: { property: id, object: harm.subject } } }
  const trace = waiver === undefined ? writeTrace(id, sought, broken, context) : undefined
  // A blocked drain lasts to the end of its trace, and so does what is missing in the end.
  const kubectl = trace && `${commandText(["show", trace], {})} -- kubectl get pods -A -o wide`
  return {
    ...findingOf(broken),
    ...filesOf(trace),
    waiver,
    cause: harm.blames ?? harm.reason ?? harm.cause,
    runs: runs[0],
    diagnosis: diagnosisOf(result),
    details: [...optionalRow("Order", orderText(result)), ...optionalRow("Inspect", kubectl)]
  }
}

/** A gate of rollouts matters only if one was played. */
const gapsOf = ({ loaded, ran }: Forecast): ReadonlyArray<Gap> => {
  const hasRollout = ran.some(({ disruption }) => disruption.conditions.includes("rollout"))
  return loaded.gaps.filter(({ about }) => about !== "rollouts" || hasRollout)
}

const dependencyText = ({ harm }: Result): string => `${harm.subject} depends on ${harm.dependsOn!.what}`

const claimsIn = (forecast: Forecast, dependencies: ReadonlyArray<Result>): ReadonlyArray<Claim> => {
  const { isSelected, loaded, ownProperties, ran, settings } = forecast
  const { requirements } = settings
  const unknown = undecidedSubjects(loaded, ran)
  const isRequired = ({ id }: ForecastClaim): boolean => requirements.some(({ name }) => id === `app.${name}`)
  const claims = [...upgradeClaims, ...requirableClaims.filter(isRequired)].filter(({ id }) => isSelected(id))
  const builtIn = claims.map((claim): Claim => {
    const { id, kind, says } = claim
    const runs = ran.filter(({ disruption }) => claimsUnder(disruption, requirements).includes(claim))
    const premises = sumOf(runs, ({ played }) => (id === "app.drain-finishes" ? played.drains.length : played.measured))
    const dependency = dependencies.find((result) => result.claim === claim)
    const unshown = runs
      .flatMap(({ played }) => played.harms)
      .find((harm) => claim.harms.includes(harm.kind) && (unknown.has(harm.subject) || unknown.has(harm.workload)))
    const undecided =
      gapsOf(forecast).find((gap) => canDecide(gap, id))?.message ??
      (dependency && dependencyText(dependency)) ??
      (unshown && (unknown.get(unshown.subject) ?? unknown.get(unshown.workload)))
    const lack = id === "app.drain-finishes" ? "no node was drained" : "no workload has a ready replica"
    const reason = runs.length === 0 ? "no run had a disruption that it applies to" : lack
    return { id, says, kind, isRequested: isRequired(claim), premises, exempted: {}, undecided, reason }
  })
  const requested = new Set(ownProperties.map(({ id }) => id))
  return [...builtIn, ...claimsOf(ownProperties, addedCases(ran.map(({ played }) => played.cases)), requested)]
}

const undecidedIn = (forecast: Forecast, claims: ReadonlyArray<Claim>): ReadonlyArray<string> => {
  const { loaded, ran, settings, skipped, waivers } = forecast
  const gaps = gapsOf(forecast).filter((gap) => claims.some(({ id }) => canDecide(gap, id)))
  const isWaived = (subject: string): boolean =>
    waivers.some(({ object, property }) => property === notModelledId && object === subject)
  const unplayed = settings.requirements.filter(
    ({ isNamed, under }) => isNamed && !ran.some(({ disruption }) => disruption.conditions.includes(under))
  )
  return [
    ...gaps.map(({ message }) => message),
    ...[...undecidedSubjects(loaded, ran)].flatMap(([subject, why]) => (isWaived(subject) ? [] : `${subject}: ${why}`)),
    ...ran.flatMap(({ played }) => played.undecided),
    ...(ran.some(({ played }) => played.drains.length > 0) ? [] : ["no node was drained, so no upgrade was played"]),
    ...(skipped > 0 ? [`${plural(skipped, "run")} did not take place`] : []),
    ...unplayed.map(({ name, under }) => `--expect ${name}:${under}: no run had this disruption`)
  ]
}

const heldSentence = (results: ReadonlyArray<Result>): string => {
  if (results.some(({ claim }) => claim !== undefined)) return "every violation and dependency is allowed"
  const countOf = (...kinds: ReadonlyArray<HarmKind>): number => {
    const harmed = results.filter(({ disruption, harm }) => disruption.isUpgrade && kinds.includes(harm.kind))
    return new Set(harmed.map(({ harm }) => harm.subject)).size
  }
  const harmed = countOf("lost", "data-lost", "job-failed", "down")
  const unprotected = countOf("at-risk", "unprotected")
  if (harmed > 0) {
    const clause = plural(harmed, "workload goes down or loses data", "workloads go down or lose data")
    return `the upgrade finishes, but ${clause}`
  }
  if (unprotected > 0)
    return `the upgrade finishes, but ${plural(unprotected, "workload")} without a budget may go down`
  return "the upgrade finishes, and no workload goes down"
}

/** The results with the user's waivers, and without the claims that are not selected. */
const selectedResults = ({ isSelected, loaded, ran, remedies, settings, waivers }: Forecast): ReadonlyArray<Result> =>
  resultsOf(loaded, ran, settings.requirements).map((found): Result => {
    const result = { ...found, remedy: remedies.get(remedyKey(found)) }
    const { claim, harm } = result
    if (claim === undefined || !isSelected(claim.id)) return { ...result, claim: undefined }
    const waiver = waivers.find(({ object, property }) => property === claim.id && object === harm.subject)
    return { ...result, waiver: waiver?.reason }
  })

/** The violations of the user's properties, and the simulator's own failures. */
const otherFindings = ({ ran }: Forecast, context: ModeContext): ReadonlyArray<Shown> => {
  const ofRuns = ran.flatMap(({ disruption, played }) => played.violations.map((broken) => ({ broken, disruption })))
  return ofRuns
    .filter(({ broken }, index) => ofRuns.findIndex((other) => other.broken.id === broken.id) === index)
    .map(({ broken, disruption }) => ({
      finding: { ...findingOf(broken), ...filesOf(writeTrace(broken.id, disruption.input, broken, context)) },
      input: disruption.input
    }))
}

const forecastJson = ({ loaded, ran, settings }: Forecast, results: ReadonlyArray<Result>): object => ({
  platforms: platformsOf(loaded, settings).map(({ title }) => title),
  longestDrain: longestDrain(ran),
  assumptions: assumptionsIn(loaded, ran),
  alreadyBroken: (ran[0]?.played.warnings ?? [])
    .filter(({ id }) => id === brokenId)
    .map(({ message, subject }) => ({ subject, message })),
  drains: ran[0]?.played.drains ?? [],
  harms: results.map((result) => ({
    ...result.harm,
    remedy: result.remedy?.says ?? result.harm.remedy,
    isRemedyVerified: result.remedy !== undefined,
    under: result.disruption.name,
    runs: result.runs[0],
    of: result.runs[1],
    violates: isViolation(result) ? result.claim!.id : undefined,
    mayViolate: isDependency(result) ? result.claim!.id : undefined
  }))
})

const fullInputRows = ({ gaps }: LoadedSnapshot): ReadonlyArray<Fact> =>
  gaps.some(isOfInput) ? [["Full input", `${snapshotCommand} takes a full snapshot`]] : []

const allowedText = ({ claim, harm, waiver }: Result): string => `${claim!.id} on ${harm.subject}: ${waiver}`

export const forecastReport = (forecast: Forecast, context: ModeContext): Report => {
  const { loaded, ran, settings, wall_ms } = forecast
  const { seed } = settings
  const results = selectedResults(forecast)
  const allowed = results.filter(({ waiver }) => waiver !== undefined)
  const dependencies = results.filter((result) => isDependency(result) && result.waiver === undefined)
  const dependencyTexts = dependencies.map(dependencyText)
  const others = otherFindings(forecast, context)
  const violations = new Map(results.filter(isViolation).map((result) => [result, findingFor(result, context)]))
  const ofHarms = [...violations].map(([{ disruption }, finding]) => ({ finding, input: disruption.input }))
  const shown = withFiles([...others, ...ofHarms], forecast.flags)
  const findings = shown.map(({ finding }) => finding)
  const claims = claimsIn(forecast, dependencies)
  const [first] = ran
  const trace = first && writeTrace("upgrade", first.disruption.input, undefined, context)
  const zoneOf = (node: string): string => loaded.topology.workers.find(({ name }) => name === node)?.zone ?? ""
  const commandAt = (at_ms: number): string | undefined =>
    trace && `${commandText(["show", trace], { at: `${Math.floor(at_ms / 1_000)}s` })} -- kubectl get pods -A -o wide`
  const causes = causesOf(results, (result) => violations.get(result)?.replay)
  const totals = totalsOf(results)
  const headline: Fact = ["Forecast", totalsText(totals)]
  const facts = [...factsOf(loaded, settings, ran), ...fullInputRows(loaded)]
  return {
    claims,
    findings,
    listsAllFindings: true,
    undecided: [...dependencyTexts, ...undecidedIn(forecast, claims)],
    screen: (conclusion) => {
      const reasons = reasonsOf(conclusion).filter((text) => ![...dependencyTexts, conclusion.sentence].includes(text))
      const rest = [...listed("Inconclusive", reasons), ...listed("Allowed", allowed.map(allowedText)), ...facts]
      return screenOf(headline, [...others.map(({ finding }) => findingRow(finding)), ...causes.map(causeRow)], rest)
    },
    // The findings stand for the violations.
    opening: [headline, ...causes.filter(({ tone }) => tone !== "bad").map(context.isVerbose ? fullRow : causeRow)],
    facts: [
      ...facts,
      ...listed("Accepted", allowed.filter(isDependency).map(allowedText)),
      ...optionalRow("Trace", trace),
      ["Simulated", `${duration(sumOf(ran, ({ played }) => played.virtual_ms))} in ${duration(wall_ms)}`]
    ],
    forecast: { totals: totalsText(totals), causes },
    upgrade: first && upgradedNodesOf(first, results, zoneOf, commandAt),
    caveat: loaded.caveat,
    sentences: { held: heldSentence(results) },
    statistics: { runs: ran.length, faults: addedCounts(ran.map(({ played }) => played.faults)) },
    seed,
    input: forecast.flags.filename[0],
    isPrivate: true,
    json: () => ({
      seed,
      runs: ran.length,
      wall_ms,
      omitted: forecast.skipped,
      notes: loaded.notes,
      notSimulated: [...loaded.unmodelled].map(([subject, why]) => `${subject}: ${why}`),
      forecast: { trace, totals, causes, ...forecastJson(forecast, results) }
    })
  }
}
