/** Converts the input of `judge` to traces that open on its violations, for `judge`'s pages and for `show`. */
import type { Judged, Judgement } from "#harness/modes/judge/check.ts"
import { type Bounds, type Excerpt, readExcerpts, type Target } from "#harness/modes/judge/check/excerpts.ts"
import { type Breach, timestampOf, type Verdict } from "#harness/modes/judge/check/verdict.ts"
import { conformsTo } from "#harness/checks/violation.ts"
import { version } from "#harness/report/outcome.ts"
import type { StoredTrace } from "#harness/saved/stored.ts"
import { count, plural } from "#harness/report/terminal.ts"
import type { Timeline } from "#harness/explain/moment.ts"
import { formatVersion } from "#traces/format.ts"

export type JudgedTrace = StoredTrace & Timeline

/** The first violation of one property or chart. */
export type FirstViolation = Breach & Pick<Verdict, "id" | "says" | "invariants">

/** In the order of the input, so the first is the one that decides `judge`'s exit code. */
export const firstViolations = ({ unknownCharts, verdicts }: Judged): ReadonlyArray<FirstViolation> => [
  ...unknownCharts.map((breach) => {
    const id = breach.chart ?? "unknown-chart"
    return { ...breach, id, says: conformsTo(id), invariants: [] }
  }),
  ...verdicts.flatMap(({ breach, id, invariants, says }) =>
    breach === undefined ? [] : [{ ...breach, id, says, invariants }])
].sort((a, b) => (a.seq ?? Number.MAX_SAFE_INTEGER) - (b.seq ?? Number.MAX_SAFE_INTEGER))

const brokeOf = (
  { id, invariants, kind, message, objects, obligation, says, seq }: FirstViolation, excerpt: Excerpt,
  start_ms: number
): NonNullable<StoredTrace["header"]["broke"]> => {
  const at = excerpt.seqOf(seq) ?? (obligation === undefined ? excerpt.lastOfObject : undefined)
  const { seq: opened, ...owed } = obligation ?? { entity: "", since_ms: 0 }
  const openedAt = excerpt.seqOf(opened)
  return {
    kind, id, says, invariants, ...objects && { objects }, ...at !== undefined && { seq: at },
    message: message.replace(/(?<=\bevent )\d+/g, (number) => String(excerpt.seqOf(Number(number)) ?? number)),
    ...obligation !== undefined &&
      { obligation: { ...owed, since_ms: owed.since_ms - start_ms, ...openedAt !== undefined && { seq: openedAt } } }
  }
}

const titleOf = ({ header, judged }: Judgement, { from, to }: Excerpt, start_ms: number | undefined): string => {
  const { inputs, lines } = judged
  const used = inputs.filter(({ form }) => form !== "other")
  const named = used.length > 3 ? 1 : 3
  return [
    header?.why || used.slice(0, named).map(({ file, form }) => `${file} (${form})`).join(", ") +
      (used.length > named ? ` and ${plural(used.length - named, "more file")}` : ""),
    ...to - from + 1 >= lines || isSnapshotInput(judged) ? []
      : [`events ${count(from)} to ${count(to)} of ${count(lines)}` +
      (from === 0 ? "" : ", numbered again from 0")],
    ...start_ms === undefined ? [] : [`times count from ${timestampOf(start_ms)}`]
  ].join("; ")
}

export const isSnapshotInput = ({ inputs, isRecordedSnapshot }: Judged): boolean =>
  isRecordedSnapshot === true || inputs.every(({ form }) => form === "snapshot" || form === "other")

/** Only `at_ms` is shifted: charts compare `clock_ms` with the timestamps in objects. */
const traceOf = (judgement: Judgement, violation: FirstViolation | undefined, excerpt: Excerpt): JudgedTrace => {
  const { broke: _, ...header } = judgement.header ?? { plimsoll: "trace", format: formatVersion, version, why: "" }
  const forms = judgement.judged.inputs.map(({ form }) => form)
  const isTrace = forms.includes("trace")
  const start_ms = isTrace ? 0 : excerpt.lines[0]?.at_ms ?? 0
  const isSnapshot = isSnapshotInput(judgement.judged)
  const hasTimes = !isTrace && !forms.includes("watch") && forms.some((form) => /^(recording|audit log)$/.test(form))
  return {
    header: { ...header, why: titleOf(judgement, excerpt, hasTimes ? start_ms : undefined),
      ...violation !== undefined && { broke: brokeOf(violation, excerpt, start_ms) } },
    lines: isTrace ? excerpt.lines : excerpt.lines.map((line) => ({ ...line, at_ms: line.at_ms - start_ms })),
    text: [], segments: excerpt.segments.map((segment) => ({ ...segment, start_ms })), isSnapshot
  }
}

/** Calls `onTrace` for each violation; if none is given, once for the beginning of the input. Rejects with BadInput. */
export const readJudgedTraces = (
  judgement: Judgement, violations: ReadonlyArray<FirstViolation>, bounds: Bounds,
  onTrace: (trace: JudgedTrace) => void
): Promise<void> =>
  readExcerpts<Target>(judgement.readAgain, violations.length === 0 ? [{ seq: 0 }] : violations, bounds,
    (target, excerpt) => onTrace(traceOf(judgement, violations.find((one) => one === target), excerpt)))
