/**
 * The OOM killer. The kernel kills a container that exceeds its own limit or, when the total exceeds the machine's
 * memory, the container with the highest score. Pure: a program's usage is a function of its age, so both times can be
 * computed.
 * Source: linux mm/oom_kill.c oom_badness; pkg/kubelet/qos/policy.go.
 */
import { memoryOf, type Program } from "#model/objects/programs.ts"

const defaultOomScoreAdj = 1000
const minute_ms = 60_000

/** Time until a linearly growing usage exceeds the limit. NaN or Infinity if it never does. */
export const exceedsIn_ms = (usageAfter: (ms: number) => number, limit_bytes: number): number => {
  const usage_bytes = usageAfter(0)
  const growth_bytes = usageAfter(minute_ms) - usage_bytes
  return Math.max(0, Math.ceil((limit_bytes - usage_bytes) / growth_bytes * minute_ms) + 1)
}

/** What the OOM killer reads of a running container. */
interface Consumer {
  readonly of: { readonly oomScoreAdj?: number | undefined }
  readonly program: Program
  readonly started_ms: number
}

export interface Shortage<Running> {
  readonly at_ms: number
  readonly victim: Running
}

/**
 * The first time from `from_ms` on at which total usage exceeds the capacity. `endOf`: each container's own exit time.
 */
export const shortageOf = <Running extends Consumer>(
  running: Iterable<Running>, capacity_bytes: number, from_ms: number, endOf: (one: Running) => number
): Shortage<Running> | undefined => {
  const holders = [...running].map((one) => ({ one, end_ms: endOf(one) }))
  let since_ms = from_ms
  for (const until_ms of [...holders.map(({ end_ms }) => end_ms), Infinity].toSorted((a, b) => a - b)) {
    const survivors = holders.filter(({ end_ms }) => end_ms > since_ms).map(({ one }) => one)
    const at_ms = since_ms + exceedsIn_ms((ms) =>
      survivors.reduce((sum, { program, started_ms }) => sum + memoryOf(program, since_ms + ms - started_ms), 0),
    capacity_bytes)
    if (at_ms < until_ms) {
      const scoreOf = ({ of: { oomScoreAdj = defaultOomScoreAdj }, program, started_ms }: Running): number =>
        oomScoreAdj + 1000 * memoryOf(program, at_ms - started_ms) / capacity_bytes
      return { at_ms, victim: survivors.toSorted((a, b) => scoreOf(b) - scoreOf(a))[0]! }
    }
    since_ms = Math.max(since_ms, until_ms)
  }
  return undefined
}
