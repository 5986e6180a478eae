/** The text that `plimsoll record` prints: progress on stderr, and the summary on stdout. */
import { count, duration, plural, row } from "#harness/report/terminal.ts"
import type { MissingResource } from "#harness/modes/judge/record/kinds.ts"
import type { Progress, Recorded } from "#harness/modes/judge/record/recorder.ts"
import type { Tally } from "#harness/modes/judge/record/watch.ts"

/** The message of a 403, which names the resource and its group. */
const forbidden = /^.* is forbidden: (User ".*" cannot \w+) resource "\w+" in API group "[^"]*"/

/** One line per reason. */
const byReason = (items: ReadonlyArray<MissingResource>): ReadonlyArray<string> => {
  const resources = new Map<string, ReadonlyArray<string>>()
  for (const { resource, why } of items) {
    const reason = why.replace(forbidden, "$1 them")
    resources.set(reason, [...resources.get(reason) ?? [], resource])
  }
  return [...resources].map(([reason, names]) => `${names.join(", ")}: ${reason}`)
}

const failures = (kinds: Recorded["kinds"], only: (tally: Tally) => boolean): ReadonlyArray<string> =>
  byReason(Object.entries(kinds).flatMap(([resource, tally]) =>
    tally.trouble !== undefined && only(tally) ? [{ resource, why: tally.trouble }] : []))

const subjectOf = ({ context, namespace }: Progress | Recorded): string =>
  namespace === undefined ? context : `namespace ${namespace} of ${context}`

/** Updates one line on a terminal, and prints a line every 10 s elsewhere. Returns the function that ends it. */
export const showProgress = (progress: Progress, isQuiet: boolean): (() => void) => {
  const { lines, missing, notes, server, version, watches } = progress
  if (!isQuiet) {
    console.error(`Recording ${plural(watches.length, "resource")} from ${subjectOf(progress)} ` +
      `(${[server, version].filter((text) => text !== "").join(", ")}).` +
      `${progress.isSnapshot === true ? "" : " Press Ctrl-C to stop."}`)
  }
  for (const line of byReason(missing)) console.error(`plimsoll: not recorded: ${line}`)
  for (const note of notes) console.error(`plimsoll: ${note}`)
  if (isQuiet) return () => undefined
  const { isTTY } = process.stderr
  const timer = setInterval(() => {
    const failing = watches.filter(({ tally }) => tally.trouble !== undefined).length
    const text = `${plural(lines(), "line")} written${failing === 0 ? "" : `; ${plural(failing, "resource")} failing`}`
    // The cursor stays at the start of the line, so that a credential plugin's prompt replaces the text.
    process.stderr.write(isTTY ? `\x1b[K${text}\r` : `${text}\n`)
  }, isTTY ? 1_000 : 10_000).unref()
  return () => {
    clearInterval(timer)
    if (isTTY) process.stderr.write("\x1b[K")
  }
}

const hintFor = ({ kinds, namespace }: Recorded): ReadonlyArray<string> =>
  namespace === undefined && kinds["pods"]?.trouble?.includes("at the cluster scope") === true
    ? ["with permissions in one namespace only, use --namespace NAME"] : []

/** Why no resource was listed, or undefined if one was. */
export const whyEmpty = (recorded: Recorded): string | undefined =>
  Object.values(recorded.kinds).some(({ lists }) => lists > 0) ? undefined
    : [...failures(recorded.kinds, () => true), ...hintFor(recorded)].join("; ") ||
      "the recording was stopped before the first list arrived"

/** Why the file is no use as a snapshot, or undefined if it is one. */
export const whyNoSnapshot = (recorded: Recorded): string | undefined => {
  const { isInterrupted, kinds, missing } = recorded
  if (isInterrupted === true) return "the snapshot was interrupted before it had all its lists"
  const pods = kinds["pods"]
  if (pods !== undefined && pods.lists > 0) return undefined
  const why = pods?.trouble ?? missing.find(({ resource }) => resource === "pods")?.why ?? "--resources omits them"
  return [`a snapshot needs the pods, which were not listed: ${why}`, ...hintFor(recorded)].join("; ")
}

export const summary = (recorded: Recorded): string => {
  const { kinds, lasted_ms, lines, missing, out } = recorded
  const listed = Object.entries(kinds).filter(([, { lists }]) => lists > 0)
  const sum = (of: "changes" | "bookmarks" | "resumed"): number => listed.reduce((total, [, one]) => total + one[of], 0)
  const gaps = listed.filter(([, { lists }]) => lists > 1).map(([name, { lists }]) => `${name} ${count(lists - 1)}`)
  const rows: ReadonlyArray<readonly [string, ReadonlyArray<string>]> = [
    ["Recorded", [`${plural(listed.length, "resource")} from ${subjectOf(recorded)} for ${duration(lasted_ms)}`]],
    ["Events", [`${plural(sum("changes"), "change")}, ${plural(sum("bookmarks"), "bookmark")}; ` +
      `${plural(sum("resumed"), "watch", "watches")} resumed without loss`]],
    ["Gaps", gaps.length === 0 ? [] : [`listed again after the resourceVersion expired: ${gaps.join(", ")}`]],
    ["Not recorded", [...byReason(missing), ...failures(kinds, ({ lists }) => lists === 0), ...hintFor(recorded)]],
    ["Failing", failures(kinds, ({ lists }) => lists > 0)],
    ["File", [`${out} (${plural(lines, "line")})`]]
  ]
  return rows.filter(([, text]) => text.length > 0).map(([label, text]) => row(label, ...text)).join("\n")
}
