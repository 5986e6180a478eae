/** plimsoll check -f FILE -- COMMAND: runs the campaign against a real controller. */
import { availableParallelism } from "node:os"
import { scriptChecks } from "#properties/harness/application/checks.ts"
import { parseFaults, parseRequirements } from "#properties/harness/application/flags.ts"
import type { ControllerFlags } from "#properties/harness/modes/controller/flags.ts"
import { readControllerInput } from "#properties/harness/modes/controller/input.ts"
import { controllerReport } from "#properties/harness/modes/controller/report.ts"
import { refuseInvalid } from "#properties/harness/modes/manifests/sources.ts"
import type { ModeContext } from "#properties/harness/modes/mode.ts"
import { randomSeed } from "#properties/harness/modes/shared-flags.ts"
import { blameUser } from "#properties/harness/modes/user-properties.ts"
import { checkOperator } from "#properties/harness/operator.ts"
import { requirePosix } from "#properties/harness/processes/posix.ts"
import { parseFaultList } from "#properties/harness/read/fault-list.ts"
import { probeDirectory } from "#properties/harness/report/outcome.ts"
import { warn } from "#properties/harness/report/output-directory.ts"
import type { Report } from "#properties/harness/report/report.ts"
import { faultTypes } from "#properties/harness/scenario/controller-faults.ts"

/** ASSUMED: a trial waits for about two thirds of its time. */
const trialsPerCore = 3
const cores_max = 4

export const checkController = async (flags: ControllerFlags, context: ModeContext): Promise<Report> => {
  const { began_ms, out, progress } = context
  const { command, failFast, minutes = Infinity, quietSeconds, realTime, runs = Infinity } = flags
  requirePosix("checking a controller")
  const faultList = parseFaultList(flags.faults ?? "all", { faults: faultTypes })
  const requirements = parseRequirements(flags.expect, parseFaults())
  const input = await readControllerInput(flags)
  const { application, checks, choice, faults, steps } = input
  if (faults !== undefined && flags.faults !== undefined)
    warn("--faults has no effect on a scenario with controllerFaults")
  const requires = [...new Set([...(checks.requires ?? []), ...requirements.map(({ name }) => name)])]
  const { properties } = scriptChecks({ ...checks, requires, isLive: true }, choice)
  probeDirectory(out.path)

  const seed = flags.seed ?? input.seed ?? randomSeed()
  const campaign = await checkOperator({
    workload: {
      application,
      steps,
      checks,
      requirements,
      choice,
      command,
      quiet_ms: quietSeconds * 1_000,
      skipsTime: !realTime
    },
    seed,
    types: faultList.faults,
    faults,
    failFast,
    signal: context.signal,
    trials_max: runs,
    limit_ms: minutes * 60_000 - (performance.now() - began_ms),
    shrink_ms: flags.shrinkSeconds * 1_000,
    width: flags.jobs ?? trialsPerCore * Math.min(cores_max, availableParallelism()),
    progress: (done, text) => progress.update(done, text)
  })
  refuseInvalid(campaign.first, input)
  blameUser(
    campaign.findings.map(({ trial }) => trial.broken),
    choice
  )
  const namedFaults = faults === undefined ? faultList.named : []
  return controllerReport(
    { campaign, input, properties, requires, namedFaults, seed, wall_ms: performance.now() - began_ms },
    context
  )
}
