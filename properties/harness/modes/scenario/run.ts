/** plimsoll run: plays a scenario file. */
import type { ModeContext } from "#properties/harness/modes/mode.ts"
import type { ScenarioFlags } from "#properties/harness/modes/scenario/flags.ts"
import { playScenario } from "#properties/harness/modes/scenario/play.ts"
import { scenarioReport } from "#properties/harness/modes/scenario/report.ts"
import type { Report } from "#properties/harness/report/report.ts"
import { writePageBeside } from "#properties/harness/report/write-pages.ts"
import { readScenario } from "#properties/harness/scenario.ts"
import { withStandIns } from "#properties/harness/application/secrets.ts"
import { withHelm } from "#properties/harness/modes/scenario/with-helm.ts"

export const runScenario = async (flags: ScenarioFlags, context: ModeContext): Promise<Report> => {
  const { isVerbose, out, progress } = context
  const written = await withHelm((additions) => readScenario(flags.file!, { ...flags, ...additions }))
  const scenario = withStandIns(written, { keepsValues: flags.secretValues, files: written.modules })
  const played = await playScenario(scenario, {
    seed: flags.seed,
    seeds: flags.seeds,
    out,
    signal: context.signal,
    writePage: writePageBeside,
    progress: (done, text) => progress.update(done, text)
  })
  return scenarioReport(played, scenario, isVerbose)
}
