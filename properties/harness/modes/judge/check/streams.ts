/** The result of the check that read/streams.ts makes of each watch in a recording. */
import type { Allowance } from "#harness/modes/judge/check/allow.ts"
import { Findings } from "#harness/modes/judge/check/findings.ts"
import { timestampOf, type Verdict } from "#harness/modes/judge/check/verdict.ts"
import { type Streams, watchOrder } from "#harness/recordings/read/streams.ts"

/** Empty if the input has no recording. */
export const ofStreams = (
  streams: ReadonlyArray<Streams>, allowances?: ReadonlyArray<Allowance>
): ReadonlyArray<Verdict> => {
  const findings = new Findings(watchOrder.id, allowances)
  for (const { breaches, times } of streams) {
    findings.times += times
    for (const { at_ms, ...breach } of breaches.values()) {
      const texts = { expected: watchOrder.says, found: breach.message }
      findings.add({ kind: "safety", at: timestampOf(at_ms), ...breach, ...texts })
    }
  }
  return streams.length === 0 ? [] : [{ ...watchOrder, kind: "always", invariants: [3, 4, 27], ...findings.result }]
}
