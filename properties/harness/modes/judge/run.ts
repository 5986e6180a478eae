/** Runs `plimsoll judge`. The text, the JSON, the JUnit and the exit code all come from one conclusion. */
import { completeTrace } from "#properties/harness/modes/judge/complete-trace.ts"
import type { JudgeFlags } from "#properties/harness/modes/judge/flags.ts"
import { BadInput, exitCodes, writeText } from "#properties/harness/report/outcome.ts"
import { Progress } from "#properties/harness/report/progress.ts"
import { count } from "#properties/harness/report/terminal.ts"
import type { Judged } from "#properties/harness/check/external.ts"

/** The JSON keys of the builds up to commit 36e60f8f. */
const earlyKeys = ({ verdicts }: Judged): object => ({
  judgedByCharts: verdicts.reduce((sum, { kind, times }) => sum + (kind === "chart" ? times : 0), 0),
  found: verdicts.flatMap(({ breach, kind, name }) => breach === undefined ? []
    : [{ by: kind === "chart" ? `conforms to ${name}` : name, seq: breach.seq, message: breach.message }])
    .sort((a, b) => (a.seq ?? Number.MAX_SAFE_INTEGER) - (b.seq ?? Number.MAX_SAFE_INTEGER))
})

/** Repeats the verdict of a merged property under each of its aliases, because programs look verdicts up by name. */
const withMerged = async (verdicts: Judged["verdicts"]): Promise<ReadonlyArray<object>> => {
  const [{ properties }, { recordedOnly }, { releasedName }] = await Promise.all([import("#properties/all.ts"),
    import("#properties/recorded-only.ts"), import("#properties/released-names.ts")])
  const aliasesById = new Map([...properties, ...recordedOnly].map(({ aliases = [], id }) => [id, aliases]))
  return verdicts.flatMap((verdict) => [verdict, ...(aliasesById.get(verdict.id) ?? []).map((id) =>
    ({ ...verdict, id, name: releasedName(id) ?? id, aliasOf: verdict.id }))])
}

const judgeHistoryFile = async (file: string, { initial, json, junit }: JudgeFlags): Promise<number> => {
  const [{ judgeHistory }, { historyJunit, historyText }] = await Promise.all([
    import("#properties/harness/modes/history/judge.ts"),
    import("#properties/harness/modes/history/run.ts")])
  const judged = await judgeHistory(file, initial)
  console.log(json ? JSON.stringify(judged) : historyText(judged))
  if (junit !== undefined) writeText(junit, historyJunit(judged, file))
  return exitCodes[judged.verdict]
}

const judgeClusterFiles = async (given: JudgeFlags): Promise<number> => {
  const { ahead, allow, files, flag, json, junit, out, rest, verbose } = given
  const { blameUser, loadChoice } = await import("#properties/harness/modes/user-properties.ts")
  const choice = await loadChoice(given)
  const [{ judgeInput }, { conclusionOf }, { reportOf }, { junitOfJudged }] = await Promise.all([
    import("#properties/harness/check/external.ts"), import("#properties/harness/check/external/conclusion.ts"),
    import("#properties/harness/modes/judge/facts.ts"), import("#properties/harness/modes/judge/junit.ts")])
  const progress = new Progress()
  const megabytes = (bytes: number): string => count(Math.round(bytes / 1e6))
  const judgement = await judgeInput(files, {
    ...choice, flags: flag, ahead_ms: ahead * 1_000, rest_ms: rest * 1_000, allow, keepsPipes: true, completeTrace,
    onProgress: (read, size) => progress.update(read > size ? 0 : read / size,
      `read ${megabytes(read)}${read > size ? "" : ` of ${megabytes(size)}`} MB`)
  }).finally(() => progress.clear())
  const { judged } = judgement
  blameUser(judged.verdicts.flatMap(({ violations = [] }) => violations), choice)
  const conclusion = conclusionOf(judged)
  const { doubts, sentence, verdict } = conclusion
  const pages = verdict === "held" || verdict === "unknown" ? new Map<string, string>()
    : await (await import("#properties/harness/modes/judge/pages.ts")).writeJudgePages(judgement, out)
  console.log(json ? JSON.stringify({ verdict, sentence, doubts, ...judged, ...earlyKeys(judged),
    verdicts: await withMerged(judged.verdicts), pages: Object.fromEntries(pages) })
    : reportOf(judged, conclusion, verbose, pages))
  if (junit !== undefined) writeText(junit, junitOfJudged(judged, conclusion, `plimsoll judge ${files.join(" ")}`))
  return exitCodes[verdict]
}

/** Resolves to the exit code. Rejects with BadInput. */
export const runJudge = async (given: JudgeFlags): Promise<number> => {
  const { files, history } = given
  if ((history !== undefined) === files.length > 0) {
    throw new BadInput({ message: "judge takes either files or --history FILE" })
  }
  if (history === undefined && given.initial !== undefined) {
    throw new BadInput({ message: "--initial needs --history FILE" })
  }
  const other = (["allow", "properties", "only", "skip"] as const).find((name) => (given[name]?.length ?? 0) > 0)
  if (history !== undefined && other !== undefined) {
    throw new BadInput({ message: `--${other} applies to a cluster's files, not to --history` })
  }
  for (const name of ["ahead", "rest"] as const) {
    if (given[name] < 0) throw new BadInput({ message: `--${name} ${given[name]}: must be at least 0` })
  }
  return history === undefined ? judgeClusterFiles(given) : judgeHistoryFile(history, given)
}
