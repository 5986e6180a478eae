/** The result of a campaign against a real controller, as text, JSON and JUnit. */
import { groupBy } from "#properties/group-by.ts"
import type { CheckFlags } from "#properties/harness/modes/check-flags.ts"
import { commandText } from "#properties/harness/report/command-text.ts"
import { type Case, document } from "#properties/harness/report/junit-xml.ts"
import { factsText, type Labelled, listed, stepLines } from "#properties/harness/modes/manifests/manifests-report.ts"
import { type Verdict, writeText } from "#properties/harness/report/outcome.ts"
import { count, duration, plural, verdictLine } from "#properties/harness/report/terminal.ts"
import { violationText } from "#properties/harness/report/violation.ts"
import type { Campaign, Finding } from "#properties/harness/operator.ts"
import { faultText } from "#properties/harness/scenario/controller-faults.ts"
import type { Property } from "#properties/property.ts"

export interface WrittenFinding extends Finding {
  readonly trace: string
  readonly scenario: string
  readonly page: string | undefined
}

export interface OperatorSummary extends Campaign {
  readonly findings: ReadonlyArray<WrittenFinding>
  readonly seed: number
  readonly properties: ReadonlyArray<Property>
  /** The manifests, as arguments of `kubectl apply`. */
  readonly files: string
  readonly notes: ReadonlyArray<string>
  readonly isInterrupted: boolean
  readonly wall_ms: number
}

const unstableShown_max = 5

const findingText = (finding: WrittenFinding, files: string, command: ReadonlyArray<string>): string => {
  const { before, count: times, found_ms, page, repeated, scenario, trace, tries } = finding
  const { broken, log, plan: { faults, workload } } = finding.trial
  const hasExited = broken.id === "operator.keeps-running" || broken.id === "operator.converges"
  const rows: ReadonlyArray<Labelled | false> = [
    ["Fault", faults.length === 0 ? "none" : faults.map(faultText).join("\n")],
    ["Steps", stepLines(workload, files).map((text, i) => `${i + 1}. ${text}`).join("\n")],
    hasExited && log.length > 0 && ["Log", log.map((line) => line.slice(0, 200)).join("\n")],
    log.some((line) => line.includes("address already in use"))
      && ["Hint", "Trials run side by side. Let the controller open no fixed port, or pass --jobs 1."],
    faults.length === 0 && before.faults > 0 && ["Hint", "No fault had taken place. If the controller waits between " +
      "its writes, the trials without faults ended too early: raise --quiet-seconds."],
    ["Seen", `after ${duration(found_ms)}, in ${plural(times, "trial")}; the first had ${
      plural(before.steps, "step")} and ${plural(before.faults, "fault")}`],
    tries > 0 && ["Came back", `in ${repeated} of ${plural(tries, "try", "tries")} with the live process`],
    ["Trace", trace], page !== undefined && ["Page", page],
    ["Rerun", commandText(["check"], { filename: [scenario], command })]
  ]
  return violationText(broken, ...rows.filter((one) => one !== false)).join("\n")
}

const faultCounts = ({ injected }: Campaign): Readonly<Record<string, number>> =>
  Object.fromEntries([...groupBy(injected, ({ type }) => type)].map(([type, all]) => [type, all.length]))

const writesOf = ({ first }: Campaign): number => first.records.reduce((sum, { writes }) => sum + writes.length, 0)

const undecidedOf = (summary: OperatorSummary): string | undefined =>
  summary.isInterrupted ? "the campaign was interrupted"
    : writesOf(summary) === 0 ? "the controller wrote nothing, so there was nothing to check" : undefined

const factsOf = (summary: OperatorSummary) => {
  const { enumerated, enumeratedTried, first, missed, notes, properties, reference, seed, trials, wall_ms } = summary
  const unstable = [...reference?.unstable ?? []]
  const hasLease = first.records.some(({ holdsLease }) => holdsLease)
  const unchecked = hasLease && "lose-lease" in faultCounts(summary) ? []
    : [`operator.deposed-leader-stops: ${hasLease ? "no trial took the Lease away" : "the controller holds no Lease"}`]
  return [
    ...listed("Workload", [`${plural(first.plan.workload.steps.length + 1, "step")}, in which the controller made ${
      plural(writesOf(summary), "write")}`, ...notes]),
    ...listed("Trials", [`2 without faults and ${count(trials)} with faults (seed ${seed}) in ${duration(wall_ms)}`,
      ...enumerated === 0 ? [] : [`${count(enumeratedTried)} of ${plural(enumerated, "enumerated fault")}${
        trials > enumeratedTried ? `, and ${plural(trials - enumeratedTried, "random combination")}` : ""}`],
      ...missed === 0 ? [] : [`in ${count(missed)} the request that the fault was aimed at did not come`]]),
    ...listed("Faults", trials === 0 ? []
      : [Object.entries(faultCounts(summary)).map(([type, times]) => `${type} ${times}`).join(", ") || "none"]),
    ...listed("Checked", [plural(properties.length - unchecked.length, "property", "properties")]),
    ...listed("Not checked", unchecked),
    ...listed("Not compared", unstable.length === 0 ? [] : ["what differs between the two trials without faults:",
      ...unstable.slice(0, unstableShown_max),
      ...unstable.length > unstableShown_max ? [`and ${count(unstable.length - unstableShown_max)} more`] : []])
  ]
}

const jsonOf = (summary: OperatorSummary, verdict: Verdict): string => {
  const { enumerated, enumeratedTried, findings, missed, properties, reference, seed, trials, wall_ms } = summary
  return JSON.stringify({
    verdict, undecided: [undecidedOf(summary) ?? []].flat(), seed, trials, missed, enumerated, enumeratedTried, wall_ms,
    faults: faultCounts(summary), properties: properties.map(({ id }) => id),
      notCompared: [...reference?.unstable ?? []],
    findings: findings.map(({ trial: { broken: { id, kind, message, says }, log, plan }, ...rest }) =>
      ({ id, kind, says, message, faults: plan.faults, steps: plan.workload.steps, log, ...rest }))
  })
}

/** Prints the result, and returns its verdict. */
export const reportOperator = (summary: OperatorSummary, given: CheckFlags): Verdict => {
  const { files, findings, properties, seed } = summary
  const undecided = undecidedOf(summary)
  const verdict = findings[0]?.trial.broken.kind ?? (undecided === undefined ? "held" : "unknown")
  const texts = findings.map((one) => findingText(one, files, given.command))
  const ids = findings.map(({ trial }) => trial.broken.id)
  if (given.junit !== undefined) {
    writeText(given.junit, document(`plimsoll check --seed ${seed}`, [...properties.map(({ id, kind, says }): Case => {
      const i = ids.indexOf(id)
      return { name: id, group: kind, properties: { says },
        ...i >= 0 && { outcome: { as: "failure", message: findings[i]!.trial.broken.message, text: texts[i]! } } }
    }), { name: "the campaign is complete", group: "campaign",
      ...undecided && { outcome: { as: "error", message: undecided, text: undecided } } }]))
  }
  const violated = [...new Set(ids)]
  const sentence = ids.length > 0 ? `${violated.join(", ")} ${violated.length === 1 ? "does" : "do"} not hold`
    : undecided ?? "no property was violated"
  console.log(given.json ? jsonOf(summary, verdict)
    : [...texts, factsText(factsOf(summary), undefined), verdictLine(verdict, sentence)].join("\n\n"))
  return verdict
}
