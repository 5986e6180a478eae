/**
 * How fast `judge` reads, and how its time and memory grow with the length of the input. The shorter synthetic inputs
 * already cover more than the hour that `judge` remembers.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { gunzipSync } from "node:zlib"
import { asAuditLog, asRecording, churn, updates, writeLines } from "#harness/dev/bench/judge-inputs.ts"
import { cost_ms, costOfWaiting_ms, type Measured } from "#harness/dev/bench/measured.ts"
import { conclusionOf } from "#harness/modes/judge/evidence.ts"
import { type Given, judgeFiles } from "#harness/modes/judge/check.ts"
import { realFile, recordings } from "#traces/fixtures/real.ts"

const judge = async (file: string, given?: Given): Promise<void> => {
  const { sentence, verdict } = conclusionOf(await judgeFiles([file], given))
  if (verdict !== "held") throw new Error(`${file} did not hold: ${sentence}`)
}

/** The largest live heap at 40 points of the file. It is measured separately, because garbage collection takes time. */
const peakHeap_mb = async (file: string): Promise<number> => {
  let [peak, next] = [0, 0]
  await judge(file, { onProgress: (read, size) => {
    if (read < next) return
    next = read + size / 40
    globalThis.gc?.()
    peak = Math.max(peak, process.memoryUsage().heapUsed)
  } })
  return peak / 1e6
}

/** The time to read the file and parse its lines, which no checker can avoid. */
const parsing_ms = (file: string): number => cost_ms(() => {
  for (const line of readFileSync(file, "utf8").trimEnd().split("\n")) JSON.parse(line)
})

/** A rate depends on the machine, so the bound is relative to parsing. It allows for a third of noise. */
const overParsing_max = 17

export const cases = [
  { name: "recording of updates", changes: 50_000, records: (n: number) => asRecording(updates(n)) },
  { name: "recording of pod churn", changes: 12_000, records: (n: number) => asRecording(churn(n)) },
  { name: "audit log of pod churn", changes: 12_000, records: (n: number) => asAuditLog(churn(n)) }
]

export const growth = async (folder: string, one: (typeof cases)[number]): Promise<ReadonlyArray<Measured>> => {
  const { changes, name, records } = one
  const short = writeLines(join(folder, "short.ndjson"), records(changes))
  const long = writeLines(join(folder, "long.ndjson"), records(10 * changes))
  // These two also warm up the code.
  const [short_mb, long_mb] = [await peakHeap_mb(short), await peakHeap_mb(long)]
  const [short_ms, long_ms] = [await costOfWaiting_ms(() => judge(short)), await costOfWaiting_ms(() => judge(long))]
  return [
    { name, value: 10 * changes / (long_ms / 1_000), unit: "changes/s" },
    { name: `${name}: time / that of parsing it`, value: long_ms / parsing_ms(long), unit: "times",
      most: overParsing_max },
    { name: `${name}: time at 10 times the length`, value: long_ms / short_ms, unit: "times", most: 12 },
    { name: `${name}: heap at 10 times the length`, value: long_mb / short_mb, unit: "times", most: 1.5 }
  ]
}

const realThroughput = async (folder: string): Promise<ReadonlyArray<Measured>> => {
  const plain = recordings.map((name, i) => {
    const [file, text] = [join(folder, `${i}.ndjson`), gunzipSync(readFileSync(realFile(name)))]
    writeFileSync(file, text)
    return { file, bytes: text.length }
  })
  for (const { file } of plain) await judge(file)
  let [took_ms, bytes] = [0, 0]
  let parsed_ms = 0
  for (const one of [...plain, ...plain, ...plain]) {
    took_ms += await costOfWaiting_ms(() => judge(one.file))
    parsed_ms += parsing_ms(one.file)
    bytes += one.bytes
  }
  const name = `${plain.length} real recordings`
  return [
    { name, value: bytes / 1e6 / (took_ms / 1_000), unit: "MB/s" },
    { name: `${name}: time / that of parsing them`, value: took_ms / parsed_ms, unit: "times", most: overParsing_max }
  ]
}

export const judgeBench = async (): Promise<ReadonlyArray<Measured>> => {
  const folder = mkdtempSync(join(tmpdir(), "plimsoll-bench-"))
  try {
    const measured: Array<Measured> = []
    for (const one of cases) measured.push(...await growth(folder, one))
    return [...measured, ...await realThroughput(folder)]
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}
