/**
 * Reads a trace, of a simulated run or of another implementation. Liveness is checked for a run that reached its healed
 * phase, and for every external trace.
 */
import type { Line } from "#model/events.ts"
import { isTooDeep, overLimit } from "#harness/files/limits.ts"
import { linesOf } from "#harness/files/lines.ts"
import type { Sink } from "#harness/recordings/read/segments.ts"
import { BadInputFile } from "#harness/recordings/read/observations.ts"
import type { Facts } from "#harness/recordings/read/facts.ts"
import type { Source } from "#harness/recordings/read/source.ts"
import { isEarlyLine, migrateLine } from "#traces/early-shape.ts"
import { BadTrace, type Header, TraceReader } from "#traces/format.ts"
import { omitsEvents } from "#traces/format.ts"

const hasReplacement = ({ input }: Header): boolean => Object(input).topology?.replaced !== undefined

export const readTraceInto = async (
  { account, input }: Source, facts: Facts, sink: Sink, onEvent: (line: Line) => void,
  onHeader?: (header: Header) => void
): Promise<Header> => {
  let reader: TraceReader | undefined
  let last_ms = 0
  let isHealed = false
  let isEarly = false
  // The reader returns each event one line late, because the last line is the footer.
  let previous = 0
  const take = (text: string, where: string): void => {
    if (reader === undefined) {
      reader = new TraceReader(input.name, text, (value, at) => {
        if (isTooDeep(value)) throw overLimit("nesting", at)
      })
      if (omitsEvents(reader.header)) {
        throw new BadInputFile(`${input.name} has an input but no events: plimsoll replay --to FILE writes them`)
      }
      sink.begin(0)
      return onHeader?.(reader.header)
    }
    const stored = reader.take(text)
    if (stored === undefined) return
    last_ms = stored.at_ms
    account.read()
    isEarly ||= reader.header.format === 1 && isEarlyLine(stored)
    const line = isEarly ? migrateLine(stored) : stored
    if (line === undefined) return void account.skip("early-event", where)
    onEvent(line)
    sink.line(line, where)
    if (line.event.type !== "phase.began" || line.event.phase !== "healed") return
    isHealed = true
    sink.disturbed(line.at_ms, "healed")
  }
  try {
    for await (const piece of linesOf(input)) {
      for (const { number, text } of piece) {
        take(text, `${input.name}:${previous}`)
        previous = number
      }
    }
    reader ??= new TraceReader(input.name, undefined)
    reader.end()
  } catch (error) {
    throw error instanceof BadTrace ? new BadInputFile(error.message) : error
  }
  // A session with a replaced component may have no healed phase.
  const isCutOff = reader.header.input !== undefined && !isHealed && !hasReplacement(reader.header)
  if (isCutOff) facts.notes.push(`${input.name}: the run ended before its faults were healed; liveness was not checked`)
  sink.end(last_ms, undefined, !isCutOff)
  return reader.header
}
