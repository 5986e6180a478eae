/**
 * The request log of a served session: a header with the run's input, then one external input per line. Each line is
 * written before the cluster sees it, so the log has every answered request even if the process is killed.
 */
import type { ExternalInput, RunInput } from "#harness/generate/run-input.ts"
import { version } from "#harness/package-files.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { simulatorVersion } from "#harness/run/simulator-version.ts"
import { formatVersion, type Header } from "#traces/format.ts"

/** Format 2 added optional fields to the input, and format 3 the external input `heal`. */
const logFormat = 3
/** The safety phase of a log ends this long after its last input. */
const afterLast_ms = 1_000

export const requestLogHeader = (input: RunInput): string =>
  JSON.stringify({ plimsoll: "requests", format: logFormat, version, simulator: simulatorVersion, input })

/** The header of a trace with the log's input. An incomplete last line is ignored: its request was never handled. */
export const headerOfRequestLog = (text: string, name: string): Omit<Header, "broke"> => {
  const [first, ...external] = text.split("\n").slice(0, -1).map((line, i): object => {
    try {
      return Object(JSON.parse(line)) as object
    } catch {
      throw new BadInput({ message: `${name}:${i + 1} is not JSON: the file is damaged` })
    }
  })
  if (first === undefined) throw new BadInput({ message: `${name} is truncated: its header is incomplete` })
  const { format, input, simulator } = first as Pick<Header, "format" | "simulator"> & { readonly input?: object }
  if (![1, 2, logFormat].includes(format)) {
    throw new BadInput({
      message: `${name} has request log format ${String(format)}; this version reads formats 1 to ${logFormat}` })
  }
  const last_ms = Number((external.at(-1) as Partial<ExternalInput> | undefined)?.at_ms) || 0
  return {
    plimsoll: "trace", format: formatVersion, version, ...simulator === undefined ? {} : { simulator },
    why: "the requests of a session of plimsoll serve", input: { ...input, safety_ms: last_ms + afterLast_ms, external }
  }
}
