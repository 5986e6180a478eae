/** The result of `judge --history` as text and as JUnit XML. */
import type { JudgedHistory } from "#properties/harness/modes/history/judge.ts"
import { type Case, document } from "#properties/harness/report/junit-xml.ts"
import { count, plural, row, verdictLine } from "#properties/harness/report/terminal.ts"
import type { Broken } from "#properties/harness/check/jepsen.ts"

/** The most items of a list, and the most objects, that the text shows. JSON and JUnit have all objects. */
const shown_max = 8

const consistency = ({ model }: JudgedHistory): string =>
  model === "transactions" ? "strictly serializable" : "linearizable"

const subject = (keys: ReadonlyArray<string>): string => {
  if (keys.length === 1) return keys[0] === "" ? "the history" : `the history of key ${keys[0]}`
  const more = keys.length > shown_max ? ` and ${count(keys.length - shown_max)} more` : ""
  return `the history of keys ${keys.slice(0, shown_max).join(", ")}${more}`
}

const list = (title: string, items: ReadonlyArray<string>): ReadonlyArray<string> => items.length === 0 ? [] : [
  title, ...items.slice(-shown_max).map((item) => `  ${item}`),
  ...items.length > shown_max ? [`  and ${count(items.length - shown_max)} more`] : []
]

const explanation = (broken: Broken, { initial }: JudgedHistory): ReadonlyArray<string> => [
  `No valid order includes ${broken.answer} (invoked at ${broken.begun}).`,
  ...broken.unwritten === undefined ? [] : [`No operation invoked by then writes ${broken.unwritten}.`],
  ...broken.unwritten === undefined || initial?.isAssumed !== true ? []
    : [`The initial value was assumed to be nil. If registers start at ${broken.unwritten}, pass it with --initial.`],
  broken.isShortest ? "Every shorter prefix of the history is valid."
    : "A shorter prefix may be invalid too: the search reached its limit.",
  ...list("Possible states:", broken.held), ...list("Completed before it:", broken.before),
  ...list("Still in progress:", broken.underWay), ...list("With unknown outcome:", broken.unknown)
]

const tooWide = "the search reached its limit, because too many operations are concurrent"
const nothingCompleted = "no operation completed with :ok, so nothing was checked"

const conclusion = (judged: JudgedHistory): string => {
  const { broken, objects, undecided, verdict } = judged
  if (verdict === "unknown") {
    return undecided.length === 0 ? nothingCompleted
      : `the search reached its limit for ${count(undecided.length)} of ${plural(objects, "object")}`
  }
  return verdict === "held" ? `the history is ${consistency(judged)}` : `the history is not ${consistency(judged)}` +
    (objects === 1 ? "" : ` for ${count(broken.length)} of ${plural(objects, "object")}`)
}

export const historyText = (judged: JudgedHistory): string => {
  const { answered, broken, failed, initial, model, objects, skipped, undecided, unknown } = judged
  const skips = [...skipped.nemesis === 0 ? [] : [plural(skipped.nemesis, "nemesis entry", "nemesis entries")],
    ...skipped.otherLines === 0 ? [] : [`${plural(skipped.otherLines, "line")} without an operation`]]
  const more = (all: ReadonlyArray<unknown>, label: string): ReadonlyArray<string> => all.length <= shown_max ? []
    : [row(label, `${plural(all.length - shown_max, "more object")} (--json lists all)`)]
  return [
    ...broken.slice(0, shown_max).map((one) =>
      `${row("Violated", `${subject(one.keys)} is not ${consistency(judged)}`, ...explanation(one, judged))}\n`),
    ...more(broken, "Violated"),
    ...undecided.slice(0, shown_max).map((keys) => row("Inconclusive", `${subject(keys)}: ${tooWide}`)),
    ...more(undecided, "Inconclusive"),
    row("Operations", `${count(answered)} ok, ${count(unknown)} with unknown outcome, ${count(failed)} failed`),
    ...skips.length === 0 ? [] : [row("Skipped", skips.join(", "))],
    row("Model", `${model}, ${plural(objects, "object")}` +
      (model === "transactions" ? "; isolation levels weaker than strict serializability are not checked" : "")),
    ...initial === undefined ? []
      : [row("Initial", `${initial.value}${initial.isAssumed ? " (assumed; --initial VALUE sets another)" : ""}`)],
    "", verdictLine(judged.verdict, conclusion(judged))
  ].join("\n")
}

/** One test case for each violated or inconclusive object, or else one for the whole history. */
export const historyJunit = (judged: JudgedHistory, file: string): string => {
  const caseOf = (name: string, outcome?: Case["outcome"]): Case =>
    ({ name: `${name} is ${consistency(judged)}`, group: "history", ...(outcome && { outcome }) })
  const cases = [
    ...judged.broken.map((one) => {
      const lines = explanation(one, judged)
      return caseOf(subject(one.keys), { as: "failure", message: lines[0]!, text: lines.join("\n") })
    }),
    ...judged.undecided.map((keys) => caseOf(subject(keys), { as: "error", message: tooWide, text: tooWide }))
  ]
  const overallCase = caseOf("the history", judged.verdict === "held" ? undefined
    : { as: "error", message: nothingCompleted, text: nothingCompleted })
  return document(`plimsoll judge --history ${file}`, cases.length > 0 ? cases : [overallCase])
}
