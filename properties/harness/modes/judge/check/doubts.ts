/** Says how far the input of `judge` supports a verdict. */
import { count, plural, sumOf } from "#harness/counts.ts"
import type { Judged } from "#harness/modes/judge/check.ts"
import { type Accounted, skipReasons } from "#harness/recordings/read/account.ts"
import { lossesIn } from "#harness/recordings/read/losses.ts"

/** A file without a checked record is suspect, unless it repeats another or merely lies in a given directory. */
const isSuspect = ({ checked, isInDirectory, records, skipped }: Accounted): boolean =>
  checked === 0 &&
  (isInDirectory
    ? skipped.some(({ reason }) => skipReasons[reason][0] !== "irrelevant")
    : records === 0 || !skipped.some(({ reason }) => reason === "duplicate" || reason === "in-recording"))

const describeUncheckedFile = ({ file, form, records, skipped }: Accounted): string => {
  if (records === 0) return `${file} has no records`
  const isBodiless = skipped.some(({ reason }) => reason === "no-body")
  if (form === "audit log" && isBodiless) {
    return (
      `${plural(records, "audit event was", "audit events were")} read from ${file} and none has a body that ` +
      "can be checked; the audit policy must log writes at level RequestResponse"
    )
  }
  const reasons = skipped.map((one) => `${count(one.count)} ${skipReasons[one.reason][1]}`)
  return `no record of ${file} could be checked (${reasons.join(", ")})`
}

const skippedInGaps = ({ skipped }: Accounted): ReadonlyArray<string> =>
  skipped
    .filter(({ reason }) => reason === "gap")
    .map((one) => `${plural(one.count, "record")} within a gap could not be checked (first at ${one.first})`)

/** Why the input cannot support "held". */
export const doubtsOf = ({ inputs, undecided }: Judged): ReadonlyArray<string> => {
  const [checked, hidden] = [sumOf(inputs, (input) => input.checked), sumOf(inputs, (input) => input.hidden)]
  return [
    ...inputs.flatMap(lossesIn),
    ...inputs.filter(isSuspect).map(describeUncheckedFile),
    ...(checked > 0 && hidden > checked
      ? [
          `gaps, missing bodies or unreadable records hide ${count(hidden)} of ` +
            `${plural(checked + hidden, "relevant record")}`
        ]
      : []),
    ...inputs.flatMap(skippedInGaps),
    ...(undecided.length > 0 ? [`${plural(undecided.length, "check")} could not be completed`] : [])
  ]
}

/** What limits a verdict of "held". */
const caveatsOf = ({ gaps, incomplete, inputs, verdicts }: Judged): ReadonlyArray<string> => {
  const counted: ReadonlyArray<readonly [number, string, string?]> = [
    [sumOf(verdicts, ({ allowed = [] }) => allowed.length), "allowed violation"],
    [gaps.length, "gap"],
    [sumOf(inputs, ({ hidden }) => hidden), "record hidden", "records hidden"],
    [incomplete.length, "resource incomplete or skipped", "resources incomplete or skipped"],
    [inputs.filter(({ checked }) => checked === 0).length, "file unused", "files unused"]
  ]
  return counted.filter(([n]) => n > 0).map(([n, one, many]) => plural(n, one, many))
}

/** Completes "held: …". */
export const heldSentence = (judged: Judged): string => {
  const caveats = caveatsOf(judged)
  const other = judged.verdicts.some(({ verdict }) => verdict === "allowed") ? "other " : ""
  const scope = judged.isNarrowed === true ? " of a selected property" : ""
  const records = plural(
    sumOf(judged.inputs, ({ checked }) => checked),
    "checked record"
  )
  const sentence = `no ${other}violation${scope} in ${records}${caveats.length === 0 ? "" : ` (${caveats.join(", ")})`}`
  if (judged.ofApplication === undefined) return sentence
  return `${sentence}; judge checks the cluster, not the application's recorded violation of ${judged.ofApplication}`
}
