/** Turns the search of --vary-values into its report. */
import { applicationProperties, propertyIds } from "#properties/application.ts"
import { count, plural } from "#harness/counts.ts"
import type { ManifestsFlags } from "#harness/manifests/flags.ts"
import { readSettings } from "#harness/manifests/settings.ts"
import type { ChartKeys } from "#harness/modes/manifests/values/chart-keys.ts"
import { ignoredValues } from "#harness/modes/manifests/values/ignored-values.ts"
import { type Found, valueClaims } from "#harness/modes/manifests/values/problems.ts"
import type { Search } from "#harness/modes/manifests/values/search.ts"
import { flagsText, keyText } from "#harness/modes/manifests/values/setting.ts"
import { reads, type Template } from "#harness/modes/manifests/values/templates.ts"
import { existingText } from "#harness/modes/manifests/waivers.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import { defaultRelease } from "#harness/manifests/render/helm.ts"
import { addedCases, claimsOf } from "#harness/report/claims.ts"
import { type Claim, type Finding, findingOf, listed, type Report, type Warning } from "#harness/report/report.ts"
import { limited } from "#harness/report/summary.ts"
import { duration } from "#harness/report/terminal.ts"
import { shellWord } from "#harness/shell-word.ts"
import { refOfText } from "#properties/framework/object-ref.ts"

export interface Searched {
  readonly chart: string
  readonly keys: ChartKeys
  readonly search: Search
  readonly changed: ReadonlyArray<Template>
  /** With an old version: the problems that it has too. */
  readonly existing: ReadonlySet<Found> | undefined
  readonly flags: ManifestsFlags
  readonly wall_ms: number
}

const idleKeys_max = 12

/** The user's own --set may hold secrets, so it is left out. */
const commandOf = ({ smallest }: Found, { chart, flags }: Searched): string => {
  const { namespace, release = defaultRelease, set, values } = flags
  const words = [
    "helm",
    "template",
    release,
    chart,
    ...(namespace ? ["-n", namespace] : []),
    ...values.flatMap((file) => ["--values", file])
  ]
  return [...words.map(shellWord), flagsText(smallest), set.length > 0 ? "# and your --set" : ""]
    .filter(Boolean)
    .join(" ")
}

const valuesText = ({ smallest }: Found): string => (smallest.length === 0 ? "the defaults" : flagsText(smallest))

const waiverOf = ({ problem: { id, subject } }: Found, { flags: { config } }: Searched): string | undefined => {
  const waivers = config === undefined ? [] : readSettings(config).waivers
  return waivers.find(({ object, property }) => property === id && object === subject)?.reason
}

const findingFor = (found: Found, searched: Searched): Finding => {
  const { field, id, message, simulated, source, subject } = found.problem
  const { failOn } = searched.flags
  const says = simulated ?? valueClaims[id as keyof typeof valueClaims] ?? "the rendered objects cause no such warning"
  const objects = subject === undefined ? [] : [refOfText(subject)]
  const kind = simulated === undefined ? "safety" : "liveness"
  const isExisting = searched.existing?.has(found)
  const command = commandOf(found, searched)
  return {
    ...findingOf({ id, kind, says, invariants: [], objects, expected: says, found: message, message }),
    field,
    source,
    isExisting,
    waiver: waiverOf(found, searched) ?? (isExisting === true && failOn === "new" ? existingText : undefined),
    details: [
      ["Values", valuesText(found)],
      ...listed("New", isExisting === undefined ? [] : [isExisting ? `no, ${existingText}` : "yes"])
    ],
    steps: [id === "values.renders" ? command : command.replace(/(?= # |$)/, " | npx plimsoll check -f -")]
  }
}

const warningFor = (found: Found): Warning => ({
  id: found.problem.id,
  source: found.problem.source,
  message: `with ${valuesText(found)}: ${found.problem.message}`
})

/** A run may confirm what a warning says about the same object under the same values. */
const withoutEchoes = (all: ReadonlyArray<Found>): ReadonlyArray<Found> => {
  const identityOf = (found: Found): string => `${found.problem.subject} ${valuesText(found)}`
  const confirmed = new Set(all.filter(({ problem }) => problem.simulated !== undefined).map(identityOf))
  return all.filter((found) => found.problem.id !== "values.reference" || !confirmed.has(identityOf(found)))
}

const claimsIn = ({ search }: Searched): ReadonlyArray<Claim> => {
  const { discarded, rendered, tried } = search.counts
  const premises = {
    "values.renders": tried - discarded,
    "values.accepted": search.validation.objects,
    "values.complete": rendered
  }
  const own = Object.entries(valueClaims).map(([id, says]): Claim => ({
    id,
    says,
    kind: "always",
    isRequested: false,
    premises: premises[id as keyof typeof premises],
    exempted: {}
  }))
  return [
    ...own,
    ...claimsOf(applicationProperties({}), addedCases(search.outcomes.map(({ cases }) => cases)), new Set())
  ]
}

export const valuesReport = (searched: Searched, { isVerbose, signal }: ModeContext): Report => {
  const { changed, chart, flags, keys, search, wall_ms } = searched
  const { counts, effects, outcomes } = search
  const isFinding = (found: Found): boolean =>
    found.isViolation || flags.strict || waiverOf(found, searched) !== undefined
  const idleKeys = [...effects.idle].filter(
    ({ isDeclared, path }) => isDeclared && !keys.templates.notes.some((use) => reads(use, path))
  )
  const idle = idleKeys.map(({ path }) => keyText(path)).toSorted()
  const all = [...withoutEchoes([...search.found.values()]), ...ignoredValues(keys, idleKeys)]
  const tried = `${count(counts.tried)} (seed ${flags.seed}) in ${duration(wall_ms)}`
  const results = `${count(counts.rendered)} rendered, ${count(counts.discarded)} refused by the chart`
  const varied = `${count(keys.keys.length)} with values to try, ${count(effects.tested.size)} tested for an effect`
  return {
    claims: claimsIn(searched),
    incidental: propertyIds,
    findings: all.filter(isFinding).map((found) => findingFor(found, searched)),
    warnings: all.filter((found) => !isFinding(found)).map(warningFor),
    undecided: signal.aborted ? ["the search was interrupted"] : [],
    notChecked: ["disruptions, faults and upgrades, which check -f runs without --vary-values"],
    facts: [
      ["Keys", `${varied}; ${plural(keys.tests.length, "file")} of test values`],
      ...listed("Changed", changed.length === 0 ? [] : [changed.map(({ file }) => file).join(", ")]),
      ["Combinations", `${tried}: ${results}, ${plural(outcomes.length, "deployment")} simulated`],
      ...listed("No effect", limited(idle, idleKeys_max, isVerbose))
    ],
    statistics: { runs: counts.tried },
    seed: flags.seed,
    input: `${chart}/Chart.yaml`,
    json: () => ({
      seed: flags.seed,
      combinations: counts,
      simulated: outcomes.length,
      withoutEffect: idle,
      findings: all.map(({ isViolation, problem: { id, message }, smallest }) => ({
        id,
        message,
        isViolation,
        values: flagsText(smallest)
      }))
    })
  }
}
