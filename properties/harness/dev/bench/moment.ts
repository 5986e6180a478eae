/** The time to open a trace for kubectl, against the time to parse it, at two sizes. */
import type { Line } from "#model/events.ts"
import { type Measured, median } from "#harness/dev/bench/measured.ts"
import { recorded } from "#harness/dev/bench/viewer.ts"
import { traceIn } from "#harness/saved/stored.ts"
import { PastCluster } from "#harness/modes/serve/past/cluster.ts"
import { encodeFooter, encodeHeader, encodeLine, formatVersion } from "#traces/format.ts"

const cpu_ms = (task: () => unknown): number => {
  globalThis.gc?.()
  const before = process.cpuUsage()
  task()
  const { system, user } = process.cpuUsage(before)
  return (system + user) / 1000
}

/** Opening lasts from the text of the file to the first list of pods. Parsing is JSON.parse of each line. */
const ratioFor = (lines: ReadonlyArray<Line>): Measured => {
  const header = encodeHeader({ plimsoll: "trace", format: formatVersion, version: "0.0.0", why: "bench" })
  const text = [header, ...lines.map(encodeLine), encodeFooter(lines.length)].join("\n")
  const parse = (): unknown => text.split("\n").map((line): unknown => JSON.parse(line))
  const open = (): unknown => new PastCluster(traceIn(text, "bench")).objectsAt("pods", lines.length - 1)
  const value = median(Array.from({ length: 3 }, () => cpu_ms(open) / cpu_ms(parse)))
  return {
    name: `opening ${lines.length.toLocaleString("en-US")} events, against parsing them`,
    value,
    unit: "times",
    most: 3
  }
}

export const momentBench = (): ReadonlyArray<Measured> => {
  const lines = recorded()
  return [ratioFor(lines.slice(0, lines.length / 10)), ratioFor(lines)]
}
