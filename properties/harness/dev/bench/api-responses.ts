/** Measures the share of a real kube-apiserver's responses that the simulated one also gives, by resource and verb. */
import type { Measured } from "#harness/dev/bench/measured.ts"
import { play, type Verdict } from "#harness/dev/fidelity/replay-requests.ts"
import { answers, audited } from "#harness/dev/fidelity/recorded-requests.ts"
import { agrees, report } from "#harness/dev/fidelity/report.ts"
import { fullAuditLogs } from "#traces/fixtures/real.ts"

const agreement_min = 0.98

const share = (name: string, verdicts: ReadonlyArray<Verdict>): Measured =>
  ({ name, value: verdicts.filter(agrees).length / verdicts.length, unit: "of 1", least: agreement_min })

/** `print` receives the lines of the report. */
export const answersBench = async (print: (line: string) => void): Promise<ReadonlyArray<Measured>> => {
  const requestVerdicts = await play(answers())
  const auditVerdicts: Array<Verdict> = []
  for (const file of fullAuditLogs) auditVerdicts.push(...await play(audited(file)))
  for (const [title, verdicts] of [["answers", requestVerdicts], ["audit logs", auditVerdicts]] as const) {
    print(`${title}:`)
    for (const line of report(verdicts)) print(`  ${line}`)
  }
  return [share("responses that match a kube-apiserver's", requestVerdicts),
    share("the same for writes in audit logs", auditVerdicts)]
}
