/** The summary that is printed after a served session. */
import { groupBy } from "#properties/group-by.ts"
import { commandText } from "#properties/harness/report/command-text.ts"
import { replacedRows } from "#properties/harness/modes/component/replaced-report.ts"
import { duration, plural, row, verdictLine } from "#properties/harness/report/terminal.ts"
import { sentenceOf, type SessionVerdict } from "#properties/harness/serve/verdict.ts"

export const releasedRows = (writes: number, objects: number): ReadonlyArray<string> => writes === 0 ? []
  : [row("Released", `${plural(objects, "object")} from the properties of their components, by ${
    plural(writes, "write")} of clients`)]

export const faultRows = (sessions: ReadonlyArray<SessionVerdict>): ReadonlyArray<string> => {
  const byType = groupBy(sessions.flatMap(({ faults = {} }) => Object.entries(faults)), ([type]) => type)
  return sessions.every(({ faults }) => faults === undefined) ? [] : [row("Faults", [...byType]
    .map(([type, all]) => `${type} ${all.reduce((sum, [, times]) => sum + times, 0)}`).join(", ") || "none")]
}

export const summaryOf = (session: SessionVerdict): string => [
  row("Session", `${plural(session.requests, "request")} in ${duration(session.session_ms)} of simulated time`),
  row("Quiescence", `${session.isQuiescent ? "reached" : "not reached"} ${
    session.replaced === undefined ? `${duration(session.after_ms)} after` : "by the end of"} the session`),
  row("Checked", plural(session.lines, "event")),
  ...session.replaced === undefined ? [] : replacedRows(session.replaced),
  ...faultRows([session]), ...releasedRows(session.foreignWrites, session.releasedObjects),
  row("Replay", commandText(["replay", session.trace], {})),
  row("Explain", commandText(["show", session.trace], { why: session.violations.length > 0 })),
  "", verdictLine(session.verdict, sentenceOf(session))
].join("\n")
