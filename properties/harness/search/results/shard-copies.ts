/** Chooses among the copies of a shard that was retried. */
import type { ResultLine, Results } from "#harness/search/results/format.ts"

const isFinished = ({ lines }: Results): boolean =>
  lines.some((line) => "end" in line && !line.end.isAborted && line.end.unfinished.length === 0)

const runsOf = ({ lines }: Results): ReadonlyArray<number> =>
  lines.flatMap((line) => ("ran" in line ? line.ran.run : []))

/** The results of the workers of one shard. */
type Copy = ReadonlyArray<Results>

/** A finished copy, or else the one with the most runs. */
const best = (copies: ReadonlyArray<Copy>, workersOf: (copy: Copy) => number): Copy => {
  const isWhole = (copy: Copy): number => Number(copy.length === workersOf(copy) && copy.every(isFinished))
  const size = (copy: Copy): number => copy.flatMap(runsOf).length
  return copies.toSorted((a, b) => isWhole(b) - isWhole(a) || size(b) - size(a))[0]!
}

/** The copies may come from machines with different numbers of workers. */
const copyOfShard = (all: ReadonlyArray<Results>): Copy => {
  const copies = [...Map.groupBy(all, ({ header }) => String(header.every)).values()].map((ofSize) =>
    [...Map.groupBy(ofSize, ({ header }) => String(header.first)).values()].flatMap((ofWorker) =>
      best(
        ofWorker.map((results) => [results]),
        () => 1
      )
    )
  )
  return best(copies, ([one]) => one!.header.every / one!.header.shards)
}

/** Each kind of run has its own numbers. A search with a time limit may give one number to different runs. */
const failuresIn = (copies: ReadonlyArray<Results>): ReadonlyMap<string, ResultLine> => {
  const failing = copies.flatMap(({ lines }) => lines.filter((line) => "ran" in line)).filter(({ ran }) => ran.broken)
  return new Map(failing.map((line) => [`${line.ran.kind} ${line.ran.run} ${line.ran.broken!.id}`, line]))
}

/** A copy that is left out may have reached a failing run that the chosen one has not. */
const withAllFailures = (copy: Copy, all: ReadonlyArray<Results>): Copy => {
  const known = failuresIn(copy)
  const others = [...failuresIn(all)].flatMap(([key, line]) => (known.has(key) ? [] : line))
  return copy.with(0, { ...copy[0]!, lines: [...copy[0]!.lines, ...others] })
}

/** One copy of each shard, in the order of the workers. */
export const oneCopyOfEach = (all: ReadonlyArray<Results>): ReadonlyArray<Results> =>
  [...Map.groupBy(all, ({ header }) => String(header.first % header.shards)).values()]
    .flatMap((ofShard) => withAllFailures(copyOfShard(ofShard), ofShard))
    .toSorted((a, b) => a.header.first - b.header.first)
