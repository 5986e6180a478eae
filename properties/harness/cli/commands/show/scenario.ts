/** `show --scenario`: saves a served session as a scenario. */
import { existsSync } from "node:fs"
import { decodeRunInput } from "#harness/generate/run-input.ts"
import type { StoredTrace } from "#harness/saved/stored.ts"
import { commandText } from "#harness/report/command-text.ts"
import { BadInput, writeText } from "#harness/report/outcome.ts"
import { row } from "#harness/report/terminal.ts"
import { InputStandIns } from "#harness/run/input-stand-ins.ts"

/** The file is private, as the session's trace is. Resolves to the exit code. Rejects with BadInput. */
export const saveScenario = async (
  { header, lines }: StoredTrace,
  file: string,
  { json: isJson, secretValues = false }: { readonly json: boolean; readonly secretValues?: boolean }
): Promise<number> => {
  const { sessionScenarioText } = await import("#harness/modes/serve/session-scenario.ts")
  if (header.input === undefined) throw new BadInput({ message: "--scenario needs the trace of plimsoll serve" })
  if (existsSync(file)) throw new BadInput({ message: `${file} exists; name a new file with --scenario` })
  const written = secretValues ? lines : new InputStandIns().inSecrets(lines)
  writeText(file, sessionScenarioText(decodeRunInput(header.input), written), true)
  const rows = [row("Scenario", file), row("Run", commandText(["run", file], {}))]
  console.log(isJson ? JSON.stringify({ scenario: file }) : rows.join("\n"))
  return 0
}
