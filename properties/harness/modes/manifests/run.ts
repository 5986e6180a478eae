/** plimsoll check -f: reads the manifests, and runs the campaign. */
import { availableParallelism } from "node:os"
import { Effect } from "effect"
import { propertyIds } from "#properties/application.ts"
import { checkApplication } from "#properties/harness/application.ts"
import type { Plan } from "#properties/harness/application/plan.ts"
import { scriptChecks } from "#properties/harness/application/checks.ts"
import { parseFaults, parseRequirements } from "#properties/harness/application/flags.ts"
import type { ManifestsFlags } from "#properties/harness/modes/manifests/flags.ts"
import { readApplication } from "#properties/harness/modes/manifests/read-application.ts"
import { type Checked, manifestsReport } from "#properties/harness/modes/manifests/report.ts"
import { readSettings } from "#properties/harness/modes/manifests/settings.ts"
import { refuseInvalid } from "#properties/harness/modes/manifests/sources.ts"
import { runnerOf } from "#properties/harness/modes/manifests/worker.ts"
import type { ModeContext } from "#properties/harness/modes/mode.ts"
import { blameUser, loadChoice } from "#properties/harness/modes/user-properties.ts"
import { checkExpectationsFile } from "#properties/harness/read/expectations.ts"
import { probeDirectory } from "#properties/harness/report/outcome.ts"
import type { Report } from "#properties/harness/report/report.ts"
import { withStandIns } from "#properties/harness/application/secrets.ts"
import { suggestFixes } from "#properties/harness/application/suggest.ts"
import { upgradeStep } from "#properties/harness/application/upgrade-steps.ts"
import { readOldVersion } from "#properties/harness/modes/manifests/old-version.ts"
import { checkWaivers } from "#properties/harness/modes/manifests/waivers.ts"
import { BadInput } from "#properties/harness/read/files/bad-input.ts"
import { StandIns } from "#properties/harness/secrets/stand-ins.ts"

const defaultRuns = 20
const defaultJobs_max = 8

/** Rejects with BadInput. */
const readVersions = async (
  flags: ManifestsFlags
): Promise<Pick<Checked, "old" | "prepared"> & Pick<Plan, "upgrade">> => {
  const allowsExisting = flags.failOn === "new"
  if (allowsExisting && flags.from.length === 0) throw new BadInput({ message: "--fail-on new needs --from" })
  const secrets = { keepsValues: flags.secretValues, files: [flags.properties], standIns: new StandIns() }
  const current = await readApplication(flags)
  if (flags.values.length + flags.set.length > 0 && current.manifests.every(({ chart }) => chart === undefined)) {
    throw new BadInput({ message: "--values and --set need a Helm chart, and -f names none" })
  }
  const waivers = [...current.waivers, ...(flags.config === undefined ? [] : readSettings(flags.config).waivers)]
  const prepared = withStandIns({ ...current, waivers }, secrets)
  if (flags.from.length === 0) return { prepared, old: undefined }
  const old = withStandIns(await readOldVersion(flags.from, current), secrets)
  const uncheckedServices = [...old.application.uncheckedServices, ...prepared.application.uncheckedServices]
  const from = { ...old.application, uncheckedServices }
  return { prepared, old, upgrade: { from, to: prepared.application.objects, allowsExisting } }
}

export const checkManifests = async (flags: ManifestsFlags, context: ModeContext): Promise<Report> => {
  const { began_ms, out, progress } = context
  const { allProperties: checksCluster, failFast, minutes, only, seed, skip } = flags
  const jobs = flags.jobs ?? Math.min(defaultJobs_max, availableParallelism())
  const budget = parseFaults(flags.faults)
  const requirements = parseRequirements(flags.expect, budget)
  const { old, prepared, upgrade } = await readVersions(flags)
  const { application } = prepared
  checkExpectationsFile(flags.properties, { objects: application.objects, isComplete: true })
  const selected = { properties: flags.properties, only, skip }
  const choice = await loadChoice(selected)
  const requires = [...new Set(requirements.map(({ name }) => name))]
  const { properties } = scriptChecks({ checksCluster, requires, steps: upgrade ? [upgradeStep(upgrade)] : [] }, choice)
  checkWaivers(prepared.waivers, properties, propertyIds)
  probeDirectory(out.path)

  const plan: Omit<Plan, "run"> = {
    application,
    upgrade,
    waived: prepared.waivers,
    seed,
    budget,
    requirements,
    width: jobs,
    signal: context.signal,
    failFast,
    runs: flags.runs ?? (minutes === undefined ? defaultRuns : Infinity),
    limit_ms: (minutes ?? Infinity) * 60_000 - (performance.now() - began_ms),
    shrink_ms: flags.shrinkSeconds * 1000,
    progress: (done, text) => progress.update(done, text),
    traceFile: (name, folder) => out.pathsFor(name, folder).trace
  }
  const search = async (run: Plan["run"]): Promise<Pick<Checked, "result" | "strictExcept" | "suggestions">> => {
    const result = await checkApplication({ ...plan, run })
    const suggestions = flags.suggest ? await suggestFixes(result, { ...plan, run }, flags.suggestSeconds * 1000) : []
    if (!flags.strict) return { result, suggestions, strictExcept: undefined }
    const strictExcept = upgrade?.allowsExisting ? [...old!.warnings, ...(await result.baseline!.warnings())] : []
    return { result, suggestions, strictExcept }
  }
  const found = await runnerOf({ application, checksCluster, selected }, choice, jobs).pipe(
    Effect.flatMap((run) => Effect.promise(() => search(run))),
    Effect.scoped,
    Effect.runPromise
  )
  const { result } = found
  refuseInvalid(result.outcomes[0]!, prepared)
  if (old !== undefined) refuseInvalid(result.baseline!.deployed, old)
  blameUser(
    result.findings.map(({ broken }) => broken),
    choice
  )
  const wall_ms = performance.now() - began_ms
  const report = manifestsReport(
    {
      ...found,
      old,
      allowsExisting: flags.failOn === "new",
      prepared,
      properties,
      choice,
      requirements,
      budget,
      seed,
      wall_ms
    },
    context
  )
  if (result.unfinished === undefined || context.signal.aborted) return report
  return { ...report, undecided: [`--minutes ended the campaign during ${result.unfinished}`, ...report.undecided] }
}
