/** Opens a trace that holds the input of a run in place of its events. */
import { inputLimits, overLimit } from "#harness/files/limits.ts"
import { computeEvents } from "#harness/saved/input-trace.ts"
import { traceIn } from "#harness/saved/stored.ts"
import { runYielding } from "#harness/processes/slices.ts"
import type { Opened } from "#harness/recordings/read/source.ts"
import { encodeFooter, encodeHeader } from "#traces/format.ts"

/** Computes the events, so that `judge` reads the file as a whole trace. Rejects with BadInput. */
export const openedWithEvents = async (opened: Opened, signal?: AbortSignal): Promise<Opened> => {
  const { input } = opened
  let stored = ""
  for await (const chunk of input.chunks()) {
    if (stored.length + chunk.length > inputLimits.wholeFile) throw overLimit("wholeFile", input.name)
    stored += chunk
  }
  const trace = traceIn(stored, input.name)
  const { header, note, text } = await runYielding(computeEvents(trace.header, input.name, signal))
  async function* chunks(): AsyncGenerator<string> {
    for (const line of [encodeHeader(header), ...text, encodeFooter(text.length)]) yield `${line}\n`
  }
  return { ...opened, note, firstRecords: [{ value: header, line: 1 }], input: { ...input, chunks } }
}
