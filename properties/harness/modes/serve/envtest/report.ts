/** Joins the result of a test suite with the sessions of its API servers. */
import type { Selection } from "#harness/checks/selection.ts"
import { plural, sumOf } from "#harness/counts.ts"
import { type Session, blameProperties, sessionsReport, withSessionGaps } from "#harness/modes/serve/report.ts"
import { commandText } from "#harness/report/command-text.ts"
import { listed, type Report } from "#harness/report/report.ts"
import type { Report as ServerReport } from "#harness/external/server/verdict.ts"

export interface ServerResult extends ServerReport {
  /** A claim needs to be exercised in only one session of a suite, so the suite's verdict is computed from these. */
  readonly evidence?: Session
}

const missingVerdicts = (servers: ReadonlyArray<ServerResult>): ReadonlyArray<string> => {
  if (servers.length === 0) return ["the command started no API server through envtest, so nothing was checked"]
  if (servers.every(({ evidence }) => evidence?.requests === 0))
    return ["the suite sent no request, so nothing of it was checked"]
  const lost = servers.filter(({ evidence }) => evidence === undefined)
  return lost.map(({ error = "it was killed" }) => `an API server ended without a verdict: ${error}`)
}

/** Throws BadInput if a property of the user has thrown an exception. */
export const suiteReport = (
  suiteExitCode: number,
  servers: ReadonlyArray<ServerResult>,
  selection: Selection
): Report => {
  const sessions = servers.flatMap(({ evidence }) => evidence ?? [])
  blameProperties(sessions, selection)
  const common = sessionsReport(sessions, selection)
  const ignoredFlags = [...new Set(servers.flatMap((server) => server.ignoredFlags))]
  const suspects = sessions.filter(({ undecided }) => suiteExitCode !== 0 || undecided.length > 0)
  const requests = sumOf(sessions, (session) => session.requests)
  const report: Report = {
    ...common,
    suiteExitCode,
    undecided: [...common.undecided, ...missingVerdicts(servers)],
    facts: [
      ["Suite", suiteExitCode === 0 ? "passed" : `failed with exit code ${suiteExitCode}`],
      ["Sessions", `${plural(requests, "request")} to ${plural(sessions.length, "API server")}`],
      ...common.facts,
      ...listed("Ignored", ignoredFlags.length === 0 ? [] : [`kube-apiserver's --${ignoredFlags.join(", --")}`]),
      ...listed(
        "Explain",
        suspects.map(({ trace }) => commandText(["show", trace], {}))
      )
    ],
    sentences: { held: `no property was violated in ${plural(sessions.length, "session")}` },
    json: () => ({
      suiteExitCode,
      ignoredFlags,
      sessions: servers.flatMap(({ session }) => session ?? [])
    })
  }
  return withSessionGaps(report, sessions, selection)
}
