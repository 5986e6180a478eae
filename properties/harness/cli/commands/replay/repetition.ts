/** Names the command that tests what a replay cannot: an external process, or manifests that have changed. */
import { existsSync, statSync } from "node:fs"
import type { StoredTrace } from "#harness/saved/stored.ts"
import { commandText } from "#harness/report/command-text.ts"
import { row } from "#harness/report/terminal.ts"
import { shellWord } from "#harness/shell-word.ts"
import { repeatedFiles } from "#traces/format.ts"

/** Every mode writes a counterexample's scenario beside its trace. */
const scenarioBeside = (trace: string): string => trace.replace(/(?:\.ndjson)?$/, ".scenario.yaml")

const modified_ms = (file: string): number => (existsSync(file) ? statSync(file).mtimeMs : Number.NaN)

export const repetitionRows = ({ repeat, source }: StoredTrace["header"], file: string): ReadonlyArray<string> => {
  const scenario = scenarioBeside(file)
  if (repeat !== undefined) {
    const command = repeat
      .replace(` -f ${repeatedFiles.trace}`, () => ` -f ${shellWord(file)}`)
      .replace(` -f ${repeatedFiles.scenario}`, () => ` -f ${shellWord(scenario)}`)
    return [
      row("Repeat", "The replay sends the recorded requests of the external process. This starts it again:", command)
    ]
  }
  if (source === undefined || !(modified_ms(source.file) > modified_ms(file))) return []
  const change = `${source.file} has changed, but the replay uses the trace's own copy.`
  if (!existsSync(scenario)) return [row("Repeat", `${change} Repeat the command that wrote the trace.`)]
  return [row("Repeat", `${change} This tests the new one:`, commandText(["run", scenario], {}))]
}
