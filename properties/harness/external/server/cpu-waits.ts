/**
 * Finds the times at which a busy host kept a program from running. Linux counts how long each thread has waited for a
 * core (Documentation/scheduler/sched-stats.rst). On other systems no such time is found.
 */
import { readdirSync, readFileSync } from "node:fs"
import { request_ms, viewLag_ms } from "#properties/framework/history/bounds.ts"

export const sampleEvery_ms = 1_000

/** By thread, of the process and its descendants: how long it has waited since it began, in milliseconds. */
export const waitsOf = (pid: number | string, waits = new Map<string, number>()): ReadonlyMap<string, number> => {
  try {
    for (const thread of readdirSync(`/proc/${pid}/task`)) {
      const wordsOf = (file: string): ReadonlyArray<string> =>
        readFileSync(`/proc/${pid}/task/${thread}/${file}`, "utf8").match(/\d+/g) ?? []
      waits.set(thread, Number(wordsOf("schedstat")[1]) / 1e6)
      for (const child of wordsOf("children")) waitsOf(child, waits)
    }
  } catch {
    // The process has ended, or the system has no such files.
  }
  return waits
}

export class CpuWaits {
  /** The times by which a thread had waited for a third of the lag that a view may have. */
  readonly starved_ms: Array<number> = []
  #samples: Array<{ readonly at_ms: number; readonly waits: ReadonlyMap<string, number> }> = []

  add(at_ms: number, waits: ReadonlyMap<string, number>): void {
    const oldest = this.#samples.findLastIndex((sample) => at_ms - sample.at_ms >= viewLag_ms)
    const before = this.#samples[oldest]?.waits
    const isStarved = [...waits].some(([thread, waited_ms]) => waited_ms - (before?.get(thread) ?? 0) >= request_ms)
    if (isStarved) this.starved_ms.push(at_ms)
    this.#samples = [...this.#samples.slice(Math.max(0, oldest)), { at_ms, waits }]
  }
}
