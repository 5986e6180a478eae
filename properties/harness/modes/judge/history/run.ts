/** plimsoll judge --history: the report on a Jepsen history. */
import type { Broken } from "#harness/modes/judge/history/linearizability.ts"
import { count, plural } from "#harness/counts.ts"
import type { HistoryFlags } from "#harness/modes/judge/history/flags.ts"
import { type JudgedHistory, judgeHistory } from "#harness/modes/judge/history/judge.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import { type Claim, type Finding, findingOf, type Report } from "#harness/report/report.ts"
import type { Fact } from "#traces/page-data/campaign.ts"

/** The most items of a list that a message has. The JSON has all. */
const shown_max = 8

const consistency = ({ model }: JudgedHistory): string =>
  model === "transactions" ? "strictly serializable" : "linearizable"

const subjectOf = (keys: ReadonlyArray<string>): string => {
  if (keys.length === 1) return keys[0] === "" ? "the history" : `the history of key ${keys[0]}`
  const more = keys.length > shown_max ? ` and ${count(keys.length - shown_max)} more` : ""
  return `the history of keys ${keys.slice(0, shown_max).join(", ")}${more}`
}

/** The claim about the object with these keys. The key "" stands for the whole history. */
const claimOf = (keys: ReadonlyArray<string>, judged: JudgedHistory): Claim => {
  const says = `${subjectOf(keys)} is ${consistency(judged)}`
  const id = `history.${consistency(judged).replace(" ", "-")}${keys[0] === "" ? "" : `:${keys[0]}`}`
  return { id, says, kind: "history", isRequested: true, premises: 0, exempted: {} }
}

/** One claim for each violated or undecided object, or else one for the whole history. */
const claimsOf = (judged: JudgedHistory): ReadonlyArray<Claim> => {
  const reason = "the search reached its limit, because too many operations are concurrent"
  const claims = [
    ...judged.broken.map(({ keys }) => claimOf(keys, judged)),
    ...judged.undecided.map((keys) => ({ ...claimOf(keys, judged), reason }))
  ]
  if (claims.length > 0) return claims
  return [
    {
      ...claimOf([""], judged),
      premises: judged.answered,
      reason: "no operation completed with :ok, so nothing was checked"
    }
  ]
}

const listOf = (title: string, items: ReadonlyArray<string>): ReadonlyArray<string> => {
  if (items.length === 0) return []
  const more = items.length > shown_max ? [`and ${count(items.length - shown_max)} more`] : []
  return [title, ...[...items.slice(-shown_max), ...more].map((item) => `  ${item}`)]
}

const historyFinding = (broken: Broken, judged: JudgedHistory): Finding => {
  const { answer, before, begun, held, isShortest, keys, underWay, unknown, unwritten } = broken
  const found = `No valid order includes ${answer} (invoked at ${begun}).`
  const lines = [found]
  if (unwritten !== undefined) lines.push(`No operation invoked by then writes ${unwritten}.`)
  if (unwritten !== undefined && judged.initial?.isAssumed === true) {
    lines.push(`The initial value was assumed to be nil. If registers start at ${unwritten}, pass it with --initial.`)
  }
  lines.push(
    isShortest
      ? "Every shorter prefix of the history is valid."
      : "A shorter prefix may be invalid too: the search reached its limit.",
    ...listOf("Possible states:", held),
    ...listOf("Completed before it:", before),
    ...listOf("Still in progress:", underWay),
    ...listOf("With unknown outcome:", unknown)
  )
  const { id, says } = claimOf(keys, judged)
  return findingOf({
    id,
    says,
    kind: "safety",
    invariants: [],
    objects: [],
    expected: says,
    found,
    message: lines.join("\n")
  })
}

const factsOf = ({
  answered,
  failed,
  initial,
  model,
  objects,
  skipped,
  unknown
}: JudgedHistory): ReadonlyArray<Fact> => {
  const facts: Array<Fact> = [
    ["Operations", `${count(answered)} ok, ${count(unknown)} with unknown outcome, ${count(failed)} failed`]
  ]
  const skips: Array<string> = []
  if (skipped.nemesis > 0) skips.push(plural(skipped.nemesis, "nemesis entry", "nemesis entries"))
  if (skipped.otherLines > 0) skips.push(`${plural(skipped.otherLines, "line")} without an operation`)
  if (skips.length > 0) facts.push(["Skipped", skips.join(", ")])
  facts.push(["Model", `${model}, ${plural(objects, "object")}`])
  if (initial !== undefined)
    facts.push(["Initial", initial.value + (initial.isAssumed ? " (assumed; --initial VALUE sets another)" : "")])
  return facts
}

export const historyReport = (judged: JudgedHistory, file: string): Report => {
  const { broken, model, objects, undecided } = judged
  const share = (part: number): string => `${count(part)} of ${plural(objects, "object")}`
  const extent = objects === 1 ? "" : ` for ${share(broken.length)}`
  return {
    claims: claimsOf(judged),
    findings: broken.map((object) => historyFinding(object, judged)),
    undecided: undecided.length === 0 ? [] : [`the search reached its limit for ${share(undecided.length)}`],
    notChecked: model === "transactions" ? ["isolation levels weaker than strict serializability"] : [],
    facts: factsOf(judged),
    statistics: { runs: 1 },
    input: file,
    sentences: {
      held: `the history is ${consistency(judged)}`,
      violated: `the history is not ${consistency(judged)}${extent}`
    },
    json: () => judged
  }
}

export const runHistory = async ({ history, initial }: HistoryFlags, context: ModeContext): Promise<Report> => {
  const report = historyReport(await judgeHistory(history!, initial, context), history!)
  if (!context.signal.aborted) return report
  const reason = "the search was interrupted"
  return { ...report, claims: report.claims.map((claim) => ({ ...claim, reason })), undecided: [reason] }
}
