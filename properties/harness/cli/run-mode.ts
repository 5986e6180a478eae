/** Turns the flags of a command into its report. The command line and the library share it. */
import { existsSync } from "node:fs"
import { resolve } from "node:path"
import { checkForeignFlags, checkIdleFlags, type Given, selectedMode, valuesOf } from "#harness/cli/mode-flags.ts"
import { passVariables } from "#harness/external/program-environment.ts"
import { isBelow } from "#harness/files/paths.ts"
import { checkLimit } from "#harness/files/run-limits.ts"
import { releaseInFlag, statedReleaseDoubt } from "#harness/options/kubernetes-flag.ts"
import type { Mode, ModeContext, ValuesOf } from "#harness/options/mode.ts"
import { reportFlags } from "#harness/options/shared-flags.ts"
import { commandText, type Value } from "#harness/report/command-text.ts"
import { BadInput, probeDirectory, probeFile } from "#harness/report/outcome.ts"
import type { Concluded, Report } from "#harness/report/report.ts"
import { openOutlet } from "#harness/processes/outlet.ts"

export interface ModesOfCommand {
  readonly name: string
  /** The first is the default. A later mode takes precedence over an earlier one. */
  readonly modes: ReadonlyArray<Mode>
  /** Runs with the same value of this flag replace each other's files in --out. */
  readonly filesKey?: string
}

export interface Request {
  /** What the user has typed. */
  readonly typed: Given
  /** With the flags of a file of settings. */
  readonly given: Given
  /** The library's values for which the mode has no flag. */
  readonly extra?: object | undefined
}

/** The process in which the mode runs. */
export interface Host extends Pick<ModeContext, "began_ms" | "isInTest" | "progress" | "say"> {
  readonly stop: () => AbortSignal
}

export interface Reached extends Omit<Concluded, "conclusion">, Pick<ModeContext, "out"> {}

/** The command line without the flags that only choose reporters. */
const repeatingCommand = (name: string, mode: Mode, given: Given): string => {
  const words = [name]
  const flags: Record<string, Value> = {}
  for (const [key, spec] of Object.entries(mode.flags)) {
    if (spec.argument === undefined || key === "command") flags[key] = given[key] as Value
    else words.push(...[given[key] ?? []].flat().map(String))
  }
  return commandText(words, flags)
}

/** Helm and Kustomize read the YAML files of an input directory themselves. */
const isPartOf = (input: string, file: string): boolean =>
  resolve(input) === resolve(file) || (/\.(?:ya?ml|tpl)$/.test(file) && isBelow(resolve(file), resolve(input)))

/** Throws BadInput if a report cannot be written, or would replace an input. */
const probeReports = (options: ValuesOf<typeof reportFlags>, inputs: ReadonlyArray<string>): void => {
  for (const file of [options.junit, options.sarif, options.markdown]) {
    if (file === undefined) continue
    if (existsSync(file) && inputs.some((input) => isPartOf(input, file))) {
      throw new BadInput({ message: `${file} is an input of this command; name another file for the report` })
    }
    if (isBelow(resolve(file), resolve(options.out))) probeDirectory(options.out)
    probeFile(file)
  }
}

/** Rejects with BadInput. */
export const runMode = async (command: ModesOfCommand, request: Request, host: Host): Promise<Reached> => {
  const { extra, given, typed } = request
  const { stop, ...surroundings } = host
  const mode = selectedMode(command.modes, given)
  const options = valuesOf(reportFlags, given)
  const { OutputDirectory } = await import("#harness/report/output-directory.ts")
  checkForeignFlags(mode, command.modes, given)
  checkIdleFlags(mode, typed, given)
  const flags = valuesOf(mode.flags, given)
  checkLimit("jobs", Number(flags["jobs"] ?? 1), "--jobs")
  const inputs = Object.values(flags)
    .flat()
    .filter((value) => typeof value === "string")
  probeReports(options, inputs)
  passVariables([flags["env"] ?? []].flat().map(String))

  const owner = `${mode.name} ${given[command.filesKey ?? ""] ?? ""}`.trimEnd()
  const out = new OutputDirectory(options.out, owner, inputs)
  out.keepsSecretValues = flags["secretValues"] === true
  openOutlet(out.keepsSecretValues)
  if (host.isInTest !== true) out.retireEarlier()
  const { keepContentsInPages } = await import("#harness/report/page-contents.ts")
  keepContentsInPages(flags["keepContents"] === true)
  const context = {
    ...surroundings,
    flags,
    out,
    get signal() {
      return stop()
    },
    isVerbose: options.verbose,
    isJson: options.json
  }
  const withTraces = async (report: Report): Promise<Report> => {
    if (report.claims.every(({ paused }) => paused === undefined)) return report
    return (await import("#harness/saved/paused-waits.ts")).withPausedTraces(report, out)
  }
  const withRelease = (report: Report): Report => {
    const release = releaseInFlag(flags["kubernetes"] as string | undefined)
    const doubt = release && statedReleaseDoubt(release)
    return doubt === undefined ? report : { ...report, undecided: [...new Set([...report.undecided, doubt])] }
  }
  const report = await mode
    .run({ ...flags, ...extra }, context)
    .then(withTraces)
    .then(withRelease)
    .finally(() => {
      host.progress.clear()
      out.close()
    })
  return {
    report,
    mode: mode.name,
    command: repeatingCommand(command.name, mode, { seed: report.seed, ...given }),
    out
  }
}
