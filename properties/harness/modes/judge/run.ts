/** plimsoll judge: checks recordings, audit logs, kubectl output and traces against the charts and properties. */
import { judgeInput, type Judgement } from "#harness/modes/judge/check.ts"
import type { Bounds } from "#harness/modes/judge/check/excerpts.ts"
import { evidenceOf } from "#harness/modes/judge/evidence.ts"
import { judgedFacts } from "#harness/modes/judge/facts.ts"
import type { JudgeFlags } from "#harness/modes/judge/flags.ts"
import { firstViolations, readJudgedTraces } from "#harness/modes/judge/judged-traces.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import { blameUser, loadChoice } from "#harness/options/user-properties.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import type { OutputDirectory } from "#harness/report/output-directory.ts"
import { writeTracePage } from "#harness/report/pages.ts"
import type { Report } from "#harness/report/report.ts"
import { openFiles } from "#harness/recordings/read/source.ts"
import { judgeStore } from "#harness/modes/judge/store/run.ts"
import { completeTrace } from "#harness/modes/judge/complete-trace.ts"
import { readingProgress } from "#harness/recordings/read/progress.ts"
import { type Paged, warnOfPage, writePageWithChain } from "#harness/report/write-pages.ts"
import { withFieldGaps } from "#harness/manifests/fields/verdict.ts"

const pages_max = 10
const bounds: Bounds = { events: 200_000, changes: 10_000, endsAtGaps: true }

/**
 * Writes a page for each of the first violated properties and charts, and returns them by their ids. Only its owner can
 * read a page, because it has a real cluster's objects. Never rejects.
 */
const writeJudgePages = async (judgement: Judgement, out: OutputDirectory): Promise<ReadonlyMap<string, Paged>> => {
  const pages = new Map<string, Paged>()
  await readJudgedTraces(judgement, firstViolations(judgement.judged).slice(0, pages_max), bounds, (trace) => {
    const { id } = trace.header.broke!
    const paged = writePageWithChain(out.pathsFor(`judge-${id}`).page, (path) => writeTracePage(path, trace, true))
    if (paged.page !== undefined) pages.set(id, paged)
  }).catch((error: unknown) => warnOfPage("a violation's page", error))
  return pages
}

export const runJudge = async (flags: JudgeFlags, { isVerbose, out, progress }: ModeContext): Promise<Report> => {
  const { ahead, covers, files, flag, rest, waivers } = flags
  if (files.length === 0) throw new BadInput({ message: "judge takes either files or --history FILE" })
  const choice = await loadChoice(flags)
  const opened = await openFiles(files, true)
  if (opened.length === 1 && opened[0]!.fileKind === "store history") return judgeStore(opened[0]!.input, flags)
  const judgement = await judgeInput(files, {
    ...choice,
    flags: flag,
    kubernetes: flags.kubernetes,
    ahead_ms: ahead * 1_000,
    ...(rest !== undefined && { rest_ms: rest * 1_000 }),
    allow: waivers,
    covers,
    opened,
    completeTrace,
    keepsContents: flags.keepContents,
    onProgress: readingProgress(progress)
  })
  const { judged } = judgement
  const violations = [...judged.unknownCharts, ...judged.verdicts.flatMap((verdict) => verdict.violations ?? [])]
  blameUser(violations, choice)
  const pages = violations.length === 0 ? new Map<string, never>() : await writeJudgePages(judgement, out)
  const report: Report = {
    ...evidenceOf(judged, choice, pages),
    warnings: judged.unusedAllowances.map(({ object, property, where }) => ({
      id: "judge.unused-allowance",
      message: `${where}: the --waivers entry for ${property} on ${object} matched no violation`
    })),
    facts: judgedFacts(judged, isVerbose),
    statistics: { runs: 1, events: judged.lines },
    input: judged.inputs[0]?.file,
    isPrivate: true,
    json: () => judged
  }
  const properties = choice.properties ?? []
  return withFieldGaps(report, { ...judgement.fields, sources: new Map(), properties, isScenario: true })
}
