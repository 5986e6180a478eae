/** `show --scenario`: saves a served session as a scenario. */
import { existsSync } from "node:fs"
import { decodeRunInput } from "#properties/harness/engine/generators/run-input.ts"
import type { StoredTrace } from "#properties/harness/engine/mode/stored.ts"
import { commandText } from "#properties/harness/engine/report/command-text.ts"
import { BadInput, writeText } from "#properties/harness/engine/report/outcome.ts"
import { row } from "#properties/harness/engine/report/terminal.ts"
import { InputStandIns } from "#properties/harness/engine/run/input-stand-ins.ts"

/** The file is private, as the session's trace is. Resolves to the exit code. Rejects with BadInput. */
export const saveScenario = async (
  { header, lines }: StoredTrace,
  file: string,
  { json: isJson, secretValues = false }: { readonly json: boolean; readonly secretValues?: boolean }
): Promise<number> => {
  const { sessionScenarioText } = await import("#properties/harness/serve/session-scenario.ts")
  if (header.input === undefined) throw new BadInput({ message: "--scenario needs the trace of plimsoll serve" })
  if (existsSync(file)) throw new BadInput({ message: `${file} exists; name a new file with --scenario` })
  const written = secretValues ? lines : new InputStandIns().inSecrets(lines)
  writeText(file, sessionScenarioText(decodeRunInput(header.input), written), true)
  const rows = [row("Scenario", file), row("Run", commandText(["run", file], {}))]
  console.log(isJson ? JSON.stringify({ scenario: file }) : rows.join("\n"))
  return 0
}
