/** The library's `judge()`: runs `plimsoll judge`, and resolves to its result whatever the verdict is. */
import { history, judge } from "#harness/cli/modes.ts"
import { callCommand } from "#harness/library/call-command.ts"
import { flagsIn, type OptionsOf, optionTypesOf } from "#harness/library/flag-options.ts"
import * as option from "#harness/library/options.ts"
import type { Judged } from "#harness/modes/judge/check.ts"
import type { Conclusion } from "#harness/modes/judge/evidence.ts"
import type { judgeFlags } from "#harness/modes/judge/flags.ts"
import type { historyFlags } from "#harness/modes/judge/history/flags.ts"
import { reasonsOf } from "#harness/report/conclude.ts"
import { type CommonReport, commonReportOf } from "#harness/report/json.ts"

/** Other names for `waivers`, `flag`, `keepContents`, `ahead` and `rest`. */
interface OtherNames {
  readonly allow?: string | undefined
  readonly flags?: ReadonlyArray<string> | undefined
  readonly keepsContents?: boolean | undefined
  readonly ahead_ms?: number | undefined
  readonly rest_ms?: number | undefined
}

export type JudgeOptions = OptionsOf<typeof judgeFlags | typeof historyFlags, "files"> & OtherNames
/**
 * It has the `verdict` and its `sentence`, the `doubts` that make it inconclusive, the `verdicts` of the claims, and
 * the `report`. A history has none of the keys of `Judged`.
 */
export type JudgeResult = Conclusion & Judged & { readonly report: CommonReport }

const caller = "judge()"
const command = { name: "judge", modes: [judge, history] }
const otherNames: option.OptionTypes<OtherNames> = {
  allow: option.text,
  flags: option.texts,
  keepsContents: option.boolean,
  ahead_ms: option.amount,
  rest_ms: option.amount
}

export const judgeInTest = async (
  files: string | ReadonlyArray<string>,
  options: JudgeOptions
): Promise<JudgeResult> => {
  option.validateValue(caller, "the first argument", files, option.either(option.text, option.texts))
  option.validateOptions(caller, options, { ...optionTypesOf(command.modes, "files"), ...otherNames })
  const { ahead_ms, allow, flags, keepsContents, rest_ms, ...named } = options
  const times = { ahead: ahead_ms && ahead_ms / 1_000, rest: rest_ms && rest_ms / 1_000 }
  const renamed: object = { files: [files].flat(), waivers: allow, flag: flags, keepContents: keepsContents, ...times }
  const concluded = await callCommand({ caller, command, typed: { ...flagsIn(renamed), ...flagsIn(named) } })
  const { conclusion, report } = concluded
  const { sentence, verdict } = conclusion
  const judged = report.json(conclusion) as Judged
  return { ...judged, verdict, sentence, doubts: reasonsOf(conclusion), report: commonReportOf(concluded) }
}
