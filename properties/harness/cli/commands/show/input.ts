/** Reads the file of `show`: a trace of Plimsoll's own, or anything else that `judge` reads. */
import { statSync } from "node:fs"
import type { Bounds } from "#harness/modes/judge/check/excerpts.ts"
import { completeTrace } from "#harness/modes/judge/complete-trace.ts"
import { damagedText } from "#harness/recordings/read/damage.ts"
import type { Timeline } from "#harness/explain/moment.ts"
import { readTrace, type StoredTrace } from "#harness/saved/stored.ts"
import { BadInput, nameOf } from "#harness/files/bad-input.ts"
import { fileKindOf } from "#harness/files/file-kind.ts"
import { openInput } from "#harness/files/input.ts"
import { findFiles } from "#harness/files/paths.ts"
import { readText } from "#harness/files/text.ts"
import { plural, sumOf } from "#harness/counts.ts"
import { omitsEvents } from "#traces/format.ts"
import { readingProgress } from "#harness/recordings/read/progress.ts"
import { Progress } from "#harness/report/progress.ts"

export interface Shown extends StoredTrace, Pick<Timeline, "isSnapshot" | "segments"> {
  /** How the events differ from the file's. */
  readonly notes?: ReadonlyArray<string>
}

const bounds: Bounds = { events: 1_000_000, changes: 50_000, endsAtGaps: false }
/** A snapshot is in memory already. */
const ofSnapshot: Bounds = { events: Infinity, changes: Infinity, endsAtGaps: false, isLastSegment: true }

/** The trace of a run or of a search has its input or its violation in the header, and needs no check. */
const isOwnTrace = async (file: string): Promise<boolean> => {
  const [first] = findFiles([file])
  if (first?.path !== file) return false
  // `readText` keeps the text of a pipe, for whichever reader follows.
  const isFile = file !== "-" && statSync(file, { throwIfNoEntry: false })?.isFile() === true
  const head = isFile ? (await openInput(file)).head : readText(file)
  return fileKindOf(head) === "trace" && /^[^\n]*"(?:input|broke)"\s*:/.test(head.trimStart())
}

const readOwnTrace = async (file: string): Promise<Shown> => {
  const trace = readTrace(file)
  if (!omitsEvents(trace.header)) return trace
  const { withEvents } = await import("#harness/saved/input-trace.ts")
  return { ...withEvents(trace, file), notes: ["The file omits its events, so the simulator has computed them."] }
}

/** For `judge`'s inputs, the header has the first violation that `judge` finds, if any. Rejects with BadInput. */
export const readShown = async (
  file: string, covers: ReadonlyArray<string> = [], keepsContents = false
): Promise<Shown> => {
  if (await isOwnTrace(file)) return readOwnTrace(file)
  const [{ judgeInput }, { firstViolations, isSnapshotInput, readJudgedTraces }] = await Promise.all([
    import("#harness/modes/judge/check.ts"), import("#harness/modes/judge/judged-traces.ts")])
  const progress = new Progress()
  const options = { keepsPipes: true, completeTrace, covers, keepsContents, onProgress: readingProgress(progress) }
  const judgement = await judgeInput([file], options).finally(() => progress.clear())
  const { header, judged } = judgement
  if (judged.lines === 0 && header === undefined) {
    const { conclusionOf } = await import("#harness/modes/judge/evidence.ts")
    throw new BadInput({ message: `${nameOf(file)} has no event to show: ${conclusionOf(judged).sentence}` })
  }
  const isSnapshot = isSnapshotInput(judged)
  let shown: Shown | undefined
  await readJudgedTraces(judgement, firstViolations(judged).slice(0, 1), isSnapshot ? ofSnapshot : bounds, (trace) => {
    shown = trace
  })
  for (const why of judged.damaged) console.error(`plimsoll: warning: ${damagedText(why)}.`)
  const skipped = judged.inputs.flatMap((input) => input.skipped).filter(({ reason }) => reason === "not-stored")
  if (isSnapshot && skipped.length > 0) {
    const objects = plural(sumOf(skipped, ({ count }) => count), "object")
    const { first } = skipped[0]!
    console.error(`plimsoll: warning: ${objects} without a uid or a resourceVersion cannot be shown (${first}).`)
  }
  const isPart = !isSnapshot && shown!.lines.length < judged.lines
  return { ...shown!, notes: isPart ? [`Only a part of the file was read: ${shown!.header.why}.`] : [] }
}
