/** plimsoll envtest: runs a suite with the simulator in place of envtest's binaries. */
import { resolve } from "node:path"
import { Effect } from "effect"
import { properties as builtIn } from "#properties/kubernetes/all.ts"
import { select, type Selection } from "#harness/checks/selection.ts"
import type { EnvtestFlags } from "#harness/modes/serve/envtest/flags.ts"
import { suiteReport } from "#harness/modes/serve/envtest/report.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import { loadChoice } from "#harness/options/user-properties.ts"
import { requirePosix } from "#harness/processes/posix.ts"
import { BadInput, probeDirectory } from "#harness/report/outcome.ts"
import type { Report } from "#harness/report/report.ts"
import { writeAssets } from "#harness/modes/serve/envtest/envtest-assets.ts"
import { runEnvtestSuite } from "#harness/modes/serve/envtest/envtest-suite.ts"
import { parseServedFaults } from "#harness/modes/serve/fault-flags.ts"
import { programNetwork } from "#harness/external/private-network.ts"

/** The flags of the API servers that the suite starts. */
const serverFlags = (given: EnvtestFlags, out: string): ReadonlyArray<string> => {
  const { faults, keepContents, profile, properties, secretValues, seed } = given
  const flags = [`--profile=${profile}`, `--seed=${seed}`, `--out=${resolve(out)}`]
  if (faults !== undefined) flags.push(`--faults=${faults}`)
  if (properties !== undefined) flags.push(`--properties=${resolve(properties)}`)
  if (secretValues) flags.push("--secret-values")
  if (keepContents) flags.push("--keep-contents")
  return flags
}

/** envtest hides the output of its API servers, so every mistake is reported before they start. */
const validatedSelection = async (flags: EnvtestFlags, out: string): Promise<Selection> => {
  if (flags.printPath === Boolean(flags.command[0])) {
    throw new BadInput({ message: "give either a command, as in plimsoll envtest -- go test ./..., or --print-path" })
  }
  requirePosix("plimsoll envtest")
  const selection = select(builtIn, await loadChoice({ properties: flags.properties }))
  parseServedFaults(flags.faults, { hasCommand: false, hasNodes: flags.profile === "cluster" })
  probeDirectory(out)
  return selection
}

/** Writes the directory of --print-path, and returns its path. */
export const writeLastingAssets = async (flags: EnvtestFlags, out: string): Promise<string> => {
  await validatedSelection(flags, out)
  const path = resolve(out, `envtest-${flags.profile}`)
  probeDirectory(path)
  writeAssets(path, serverFlags(flags, out), resolve(out, "verdicts"))
  return path
}

export const runSuite = async (flags: EnvtestFlags, { isJson, out, signal }: ModeContext): Promise<Report> => {
  const selection = await validatedSelection(flags, out.path)
  const network = await programNetwork(flags)
  const suite = { command: flags.command, flags: serverFlags(flags, out.path), keepsStdoutFree: isJson, signal }
  const { exitCode, reports } = await Effect.runPromise(runEnvtestSuite({ ...suite, network }))
  const report = suiteReport(exitCode, reports, selection)
  return signal.aborted ? { ...report, undecided: ["the suite was interrupted", ...report.undecided] } : report
}
