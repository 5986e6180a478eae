/** The results of benchmarks, and how they are timed. */
export interface Range {
  readonly least?: number
  readonly most?: number
}

/** Its own range is the bound against regressions. */
export interface Measured extends Range {
  readonly name: string
  readonly value: number
  readonly unit: string
  /** The smallest and the largest measurement. */
  readonly spread?: readonly [number, number]
  /** What the value should reach. It may depend on the machine, so a miss is printed and fails nothing. */
  readonly goal?: Range | undefined
}

/**
 * The bound for a comparison with the last release in which the two do not share a core. Equal builds then differ by up
 * to a third, so it catches only a large loss. paired.ts has the exact comparison.
 */
export const slowdownInTurns_max = 4 / 3

/**
 * The CPU time of this thread during `task`, in ms. Unlike wall time it does not depend on other load. It excludes the
 * garbage collector's own threads.
 */
export const cost_ms = (task: () => void): number => {
  const began = process.threadCpuUsage()
  task()
  const { user, system } = process.threadCpuUsage(began)
  return (user + system) / 1_000
}

/** The same for an asynchronous task. */
export const costOfWaiting_ms = async (task: () => Promise<void>): Promise<number> => {
  const began = process.threadCpuUsage()
  await task()
  const { user, system } = process.threadCpuUsage(began)
  return (user + system) / 1_000
}

/** The median and the range of several measurements. */
export const measured = (values: ReadonlyArray<number>): Required<Pick<Measured, "value" | "spread">> =>
  ({ value: median(values), spread: [Math.min(...values), Math.max(...values)] })

/** The median of several measurements. */
export const median = (values: ReadonlyArray<number>): number => values.toSorted((a, b) => a - b)[values.length >> 1]!
