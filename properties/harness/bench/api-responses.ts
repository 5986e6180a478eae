/** Measures the share of a real kube-apiserver's responses that the simulated one also gives, by resource and verb. */
import type { Measured } from "#properties/harness/bench/measured.ts"
import { play, type Verdict } from "#properties/harness/fidelity/replay-requests.ts"
import { answers, audited } from "#properties/harness/fidelity/recorded-requests.ts"
import { agrees, report } from "#properties/harness/fidelity/report.ts"
import { fullAuditLogs } from "#traces/fixtures/real.ts"

/** The required agreement, among the requests whose feature is simulated. */
const agreement_min = 0.97

const share = (name: string, verdicts: ReadonlyArray<Verdict>): Measured => {
  const compared = verdicts.filter(({ later }) => later === undefined)
  return { name, value: compared.filter(agrees).length / compared.length, unit: "of 1", least: agreement_min }
}

/** `print` receives the lines of the report. */
export const answersBench = (print: (line: string) => void): ReadonlyArray<Measured> => {
  const requestVerdicts = play(answers())
  const auditVerdicts = fullAuditLogs.flatMap((file) => play(audited(file)))
  for (const [title, verdicts] of [["answers", requestVerdicts], ["audit logs", auditVerdicts]] as const) {
    print(`${title}:`)
    for (const line of report(verdicts)) print(`  ${line}`)
  }
  return [share("responses that match a kube-apiserver's", requestVerdicts),
    share("the same for writes in audit logs", auditVerdicts)]
}
