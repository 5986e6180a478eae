/** The result of a served session, as `plimsoll serve --json` prints it. */
import type { Broken, Verdict } from "#properties/harness/run.ts"

export interface SessionVerdict {
  readonly verdict: Verdict
  /** Why a session without a violation is inconclusive. */
  readonly undecided: ReadonlyArray<string>
  readonly isQuiescent: boolean
  readonly requests: number
  /** The first violation of each property. */
  readonly violations: ReadonlyArray<Pick<Broken, "id" | "kind" | "says" | "message" | "at_ms">>
  /** The writes of clients to what a component owns, and the objects that these released from its properties. */
  readonly foreignWrites: number
  readonly releasedObjects: number
  readonly session_ms: number
  /** The simulated time that was run after the session, for the cluster to become quiescent. */
  readonly after_ms: number
  readonly lines: number
  readonly trace: string
}

/** What an API server under envtest writes to "<pid>.json". At its end it adds its verdict, or why it has none. */
export interface Report {
  readonly ignoredFlags: ReadonlyArray<string>
  readonly session?: SessionVerdict
  readonly error?: string
}

export const sentenceOf = ({ undecided, violations: [first, ...others] }: SessionVerdict): string =>
  first === undefined ? undecided[0] ?? "no property was violated in this session"
    : `${first.id} does not hold${others.length === 0 ? "" : `, nor do ${others.length} more`}`
