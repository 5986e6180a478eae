/** Records the events of a run as text immediately, so that later mutation cannot change them. */
import type { Line } from "#model/events.ts"
import { encodeFooter, encodeHeader, encodeLine, type Header } from "#traces/format.ts"

export interface Recorder {
  readonly line: (line: Line) => void
  readonly count: () => number
  /** The encoded events so far. */
  readonly lines: () => ReadonlyArray<string>
  /** The whole file: header, events and footer, each followed by a newline. */
  readonly trace: (header: Header) => string
}

export const make = (): Recorder => {
  const lines: Array<string> = []
  return {
    line: (line) => {
      lines.push(encodeLine(line))
    },
    count: () => lines.length,
    lines: () => lines,
    trace: (header) => [encodeHeader(header), ...lines, encodeFooter(lines.length)].join("\n") + "\n"
  }
}
