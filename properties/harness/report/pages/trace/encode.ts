/** Packs rows into the columns and chunks of a trace's page. */
import { encodeBlock, pageHtml } from "#harness/report/pages/html.ts"
import type { StateValue } from "#model/events.ts"
import { chunkName, type Columns, type Instance, rowsPerChunk, type TraceIndex } from "#traces/page-data/trace.ts"

export interface Row {
  readonly seq: number
  readonly at_ms: number
  readonly actor: string
  readonly chart: string
  readonly entity: string
  readonly type: string
  readonly subject: string
  readonly details: string
  readonly state: StateValue | undefined
  readonly taken: ReadonlyArray<number>
  /** A row, or -1. */
  readonly cause: number
  readonly isHeartbeat: boolean
  /** What the page shows as the whole event. */
  readonly whole: unknown
}

/** The paths of a state's leaves. */
export const leavesOf = (state: StateValue): ReadonlyArray<string> => typeof state === "string" ? [state]
  : Object.entries(state).flatMap(([key, inner]) => {
    const leaves = leavesOf(inner)
    return leaves.length === 0 ? [key] : leaves.map((leaf) => `${key}.${leaf}`)
  })

/** Numbers distinct keys in the order of their first use. */
const numbering = (numbers: Map<string, number>) => (key: string): number =>
  numbers.get(key) ?? numbers.set(key, numbers.size).size - 1

export const encodePage = (
  rows: ReadonlyArray<Row>, rest: Omit<TraceIndex, "columns" | "instances" | "strings">
): string => {
  const strings = new Map<string, number>()
  const [string, instanceNumber] = [numbering(strings), numbering(new Map())]
  const instances: Array<Instance> = []
  const columns: Columns = {
    seq: rows.map(({ seq }) => seq), at_ms: rows.map(({ at_ms }) => at_ms), cause: rows.map(({ cause }) => cause),
    instance: rows.map(({ actor, chart, entity }) => {
      const number = instanceNumber(`${actor}\0${chart}\0${entity}`)
      instances[number] ??= [string(actor), string(chart)]
      return number
    }),
    type: rows.map(({ type }) => string(type)), subject: rows.map(({ subject }) => string(subject)),
    details: rows.map(({ details }) => string(details)),
    state: rows.map(({ state }) => state === undefined ? -1 : string(leavesOf(state).join(" "))),
    taken: rows.map(({ taken }) => string(taken.join(" "))),
    isHeartbeat: rows.map(({ isHeartbeat }) => isHeartbeat ? 1 : 0)
  }
  const index: TraceIndex = { ...rest, columns, instances, strings: [...strings.keys()] }
  const blocks: Record<string, string> = { index: encodeBlock(index) }
  for (let row = 0; row < rows.length; row += rowsPerChunk) {
    blocks[chunkName(row)] = encodeBlock(rows.slice(row, row + rowsPerChunk).map(({ whole }) => whole))
  }
  return pageHtml({ application: "trace", title: `${rest.violation?.id ?? rest.title} · Plimsoll`, blocks })
}
