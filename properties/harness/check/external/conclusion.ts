/** The one conclusion from which `judge` derives its exit code, its last line, its JSON verdict and its JUnit. */
import { count, plural } from "#properties/harness/counts.ts"
import type { Judged } from "#properties/harness/check/external.ts"
import type { Breach } from "#properties/harness/check/external/verdict.ts"
import { type Accounted, skipReasons } from "#properties/harness/read/account.ts"

export interface Conclusion {
  readonly verdict: Breach["kind"] | "held" | "unknown"
  /** Completes "held: …", "violated: …" or "inconclusive: …". */
  readonly sentence: string
  /** Why the input cannot support "held". With a violation the verdict is that violation all the same. */
  readonly doubts: ReadonlyArray<string>
}

const sum = <T>(items: ReadonlyArray<T>, amountOf: (item: T) => number): number =>
  items.reduce((total, item) => total + amountOf(item), 0)

/** A file without a checked record is suspect, unless it repeats another or merely lies in a given directory. */
const isSuspect = ({ checked, isInDirectory, records, skipped }: Accounted): boolean => checked === 0 && (isInDirectory
  ? skipped.some(({ reason }) => skipReasons[reason][0] !== "irrelevant")
  : records === 0 || !skipped.some(({ reason }) => reason === "duplicate" || reason === "in-recording"))

const describeUncheckedFile = ({ file, form, records, skipped }: Accounted): string => {
  if (records === 0) return `${file} has no records`
  const isBodiless = skipped.some(({ reason }) => reason === "no-body")
  if (form === "audit log" && isBodiless) {
    return `${plural(records, "audit event was", "audit events were")} read from ${file} and none has a body that ` +
      "can be checked; the audit policy must log writes at level RequestResponse"
  }
  const reasons = skipped.map((one) => `${count(one.count)} ${skipReasons[one.reason][1]}`)
  return `no record of ${file} could be checked (${reasons.join(", ")})`
}

const doubtsOf = ({ inputs, undecided, verdicts }: Judged): ReadonlyArray<string> => {
  const [checked, hidden] = [sum(inputs, (input) => input.checked), sum(inputs, (input) => input.hidden)]
  const doubts = [
    ...inputs.filter(isSuspect).map(describeUncheckedFile),
    ...checked > 0 && hidden > checked ? [`gaps, missing bodies or unreadable records hide ${count(hidden)} of ` +
      `${plural(checked + hidden, "relevant record")}`] : [],
    ...undecided.length > 0 ? [`${plural(undecided.length, "check")} could not be completed`] : []
  ]
  const isExercised =
    verdicts.some(({ times, verdict }) => times > 0 || verdict === "allowed" || verdict === "broken")
  return doubts.length > 0 || isExercised ? doubts : ["the input has nothing that a property or chart applies to"]
}

/** What limits a verdict of "held". */
const caveatsOf = ({ gaps, incomplete, inputs, verdicts }: Judged): ReadonlyArray<string> => {
  const counted: ReadonlyArray<readonly [number, string, string?]> = [
    [sum(verdicts, ({ allowed = [] }) => allowed.length), "allowed violation"],
    [gaps.length, "gap"],
    [sum(inputs, ({ hidden }) => hidden), "record hidden", "records hidden"],
    [incomplete.length, "resource incomplete or skipped", "resources incomplete or skipped"],
    [inputs.filter(({ isCut }) => isCut).length, "file cut short", "files cut short"],
    [inputs.filter(({ checked }) => checked === 0).length, "file unused", "files unused"]
  ]
  return counted.filter(([n]) => n > 0).map(([n, one, many]) => plural(n, one, many))
}

/** With several violations, the earliest decides the exit code. A failure of Plimsoll outranks all. */
export const conclusionOf = (judged: Judged): Conclusion => {
  const { inputs, unknownCharts, verdicts } = judged
  const doubts = doubtsOf(judged)
  const breaches: ReadonlyArray<Breach> = [...unknownCharts, ...verdicts.flatMap(({ violations = [] }) => violations)]
  if (breaches.some(({ kind }) => kind === "crash")) {
    return { verdict: "crash", sentence: "a property threw an exception; please report this as a bug", doubts }
  }
  const last = Number.MAX_SAFE_INTEGER
  const [first] = breaches.toSorted((a, b) => (a.seq ?? last) - (b.seq ?? last))
  if (first !== undefined) {
    const violated = unknownCharts.length + verdicts.filter(({ verdict }) => verdict === "broken").length
    return { verdict: first.kind, doubts,
      sentence: `${plural(breaches.length, "violation")} of ${plural(violated, "property", "properties")}` }
  }
  if (doubts.length > 0) {
    const more = doubts.length > 1 ? ` (and ${plural(doubts.length - 1, "more reason")})` : ""
    return { verdict: "unknown", sentence: doubts[0] + more, doubts }
  }
  const caveats = caveatsOf(judged)
  const other = verdicts.some(({ verdict }) => verdict === "allowed") ? "other " : ""
  return { verdict: "held", doubts,
    sentence: `no ${other}violation${judged.isNarrowed === true ? " of a selected property" : ""} in ` +
    `${plural(sum(inputs, ({ checked }) => checked), "checked record")}` +
    (caveats.length === 0 ? "" : ` (${caveats.join(", ")})`) }
}
