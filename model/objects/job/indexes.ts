/**
 * Completion indexes of an Indexed Job, as its status writes them: "1,3-5,7", in order, without overlap.
 * Source: kubernetes pkg/controller/job/indexed_job_utils.go, apis/batch/validation validateIndexesFormat, v1.36.
 */
export type Indexes = ReadonlySet<number>

/** The indexes below `completions`. Malformed intervals are skipped. */
export const indexesOf = (text: string, completions: number): Set<number> => {
  const found = new Set<number>()
  for (const interval of text === "" ? [] : text.split(",")) {
    const [from = NaN, to = from] = interval.split("-").map(Number)
    for (let index = from; index <= Math.min(to, completions - 1); index++) found.add(index)
  }
  return found
}

/** Writes two consecutive indexes as two numbers, and three or more as an interval. */
export const textOf = (indexes: Indexes): string => {
  const sorted = [...indexes].sort((a, b) => a - b)
  const intervals: Array<[from: number, to: number]> = []
  for (const index of sorted) {
    const last = intervals.at(-1)
    if (last !== undefined && last[1] === index - 1) last[1] = index
    else intervals.push([index, index])
  }
  return intervals.map(([from, to]) => from === to ? `${from}` : `${from}${to === from + 1 ? "," : "-"}${to}`).join(",")
}

type Interval = readonly [from: number, to: number]
const endOf = (text: string, completions: number): number | string =>
  !/^[+-]?\d+$/.test(text) ? `cannot convert string to integer for index: "${text}"`
    : Number(text) >= completions ? `too large index: "${text}"` : Number(text)

const intervalOf = (text: string, completions: number): Interval | string => {
  const ends = text.split("-")
  if (ends.length > 2) {
    return `the fragment "${text}" violates the requirement that an index interval can have at most two parts `
      + "separated by '-'"
  }
  const [from, to = from] = ends.map((end) => endOf(end, completions))
  if (typeof from === "string") return from
  if (typeof to === "string") return to
  return ends.length === 2 && from! >= to! ? `non-increasing order, previous: ${from}, current: ${to}` : [from!, to!]
}

/** The number of indexes, or an error message. */
export const countOf = (text: string, completions: number): number | string => {
  let count = 0
  let last = -Infinity
  for (const one of text === "" ? [] : text.split(",")) {
    const interval = intervalOf(one, completions)
    if (typeof interval === "string") return interval
    const [from, to] = interval
    if (last >= from) return `non-increasing order, previous: ${last}, current: ${from}`
    last = to
    count += to - from + 1
  }
  return count
}
