/** Writes the pages of the violations that `judge` found. */
import type { Judgement } from "#harness/modes/judge/check.ts"
import type { Bounds } from "#harness/modes/judge/check/excerpts.ts"
import { firstViolations, readJudgedTraces } from "#harness/modes/judge/judged-traces.ts"
import { writeTracePage } from "#harness/report/pages.ts"
import { type Paged, warnOfPage, writePageWithChain } from "#harness/report/write-pages.ts"
import type { OutputDirectory } from "#harness/report/output-directory.ts"

const pages_max = 10
const bounds: Bounds = { events: 200_000, changes: 10_000, endsAtGaps: true }

/**
 * Writes a page for each of the first violated properties and charts, and returns them by their ids. Only its
 * owner can read a page, because it has a real cluster's objects. Never rejects.
 */
export const writeJudgePages = async (
  judgement: Judgement, out: OutputDirectory
): Promise<ReadonlyMap<string, Paged>> => {
  const pages = new Map<string, Paged>()
  await readJudgedTraces(judgement, firstViolations(judgement.judged).slice(0, pages_max), bounds, (trace) => {
    const { id } = trace.header.broke!
    const paged = writePageWithChain(out.pathsFor(`judge-${id}`).page, (path) => writeTracePage(path, trace, true))
    if (paged.page !== undefined) pages.set(id, paged)
  }).catch((error: unknown) => warnOfPage("a violation's page", error))
  return pages
}
