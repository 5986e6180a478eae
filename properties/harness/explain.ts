/** Explains a trace's violation, or one of its events or objects: the chain, the key events, and the caches. */
import { seenBy } from "#harness/explain/caches.ts"
import { harmIn } from "#harness/explain/harm.ts"
import type { Link } from "#harness/explain/link.ts"
import type { Moment, Timeline } from "#harness/explain/moment.ts"
import { chainOfObject, chainOfTrace } from "#harness/explain/subjects.ts"
import { type Cited, type Why, why } from "#traces/why.ts"

export interface Explanation extends Why {
  readonly chain: ReadonlyArray<Link>
  /** One sentence for each informer cache that matters. */
  readonly seen: ReadonlyArray<string>
}

const citedBy = (chain: ReadonlyArray<Link>): Cited => ({
  seqs: chain.flatMap(({ seq }) => seq ?? []),
  uids: chain.flatMap(({ object }) => object?.uid ?? [])
})

const completed = (events: Why, chain: ReadonlyArray<Link>, lines: Timeline["lines"]): Explanation => {
  const { resources, until } = events.caches
  return { ...events, chain, seen: seenBy(events.actors, lines.slice(0, until + 1), resources) }
}

/** The events are selected as if the chain's first object had violated liveness at the end of `lines`. */
const aboutFirstObject = (chain: ReadonlyArray<Link>, lines: Timeline["lines"]): Explanation => {
  const stuck = { kind: "liveness", message: chain[0]?.object?.uid ?? "" } as const
  return completed(why(stuck, lines, undefined, citedBy(chain)), chain, lines)
}

/** Explains the event `at`, or else the violation, or else the first failed request or outage, or what is stuck. */
export const explainTrace = (
  trace: Timeline,
  at?: number,
  chain: ReadonlyArray<Link> = at === undefined ? chainOfTrace(trace) : []
): Explanation => {
  const { header, lines } = trace
  const harm = harmIn(chain)
  if (harm !== undefined) {
    // No informer's cache decides where a request goes.
    return { ...why(undefined, lines, at ?? harm, citedBy(chain.slice(0, 2))), chain, seen: [] }
  }
  if (header.broke === undefined && chain[0] !== undefined) {
    // A chain of an earlier moment than the end begins with the event of that moment.
    return aboutFirstObject(chain, lines.slice(0, (chain[0].seq ?? Infinity) + 1))
  }
  return completed(why(header.broke, lines, at, citedBy(chain)), chain, lines)
}

export const explainObject = (trace: Timeline, uid: string, moment: Moment): Explanation =>
  aboutFirstObject(chainOfObject(uid, trace, moment), trace.lines.slice(0, moment.seq + 1))
